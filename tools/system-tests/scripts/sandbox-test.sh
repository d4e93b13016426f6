#!/bin/bash
# Runs three members through large writes, a backup, a snapshot, a repair and a restore, inside a
# sandbox that has a network of its own. SandboxTest runs it under gVisor:
#
#   runsc --network=none do sandbox-test.sh EMPTY_DIRECTORY /usr/bin/keelson
set -euo pipefail
cd "$1"
program=("${@:2}")
cluster=m1=http://127.0.0.1:23801,m2=http://127.0.0.1:23802,m3=http://127.0.0.1:23803
pids=()

finish() {
  local code=$?
  kill -9 "${pids[@]}" 2>/dev/null || true
  [ "$code" = 0 ] || tail -n 30 ./*.log
}
trap finish EXIT

# at MEMBER COMMAND...
at() { "${program[@]}" --endpoints="127.0.0.1:2379$1" --command-timeout=120s "${@:2}"; }

identity() { echo "--name=m$1 --initial-cluster=$cluster --initial-advertise-peer-urls=http://127.0.0.1:2380$1"; }

# start MEMBER DATA_DIR FLAG...
start() {
  # shellcheck disable=SC2046
  "${program[@]}" server $(identity "$1") --data-dir="$2" --listen-peer-urls="http://127.0.0.1:2380$1" \
    --listen-client-urls="http://127.0.0.1:2379$1" --advertise-client-urls="http://127.0.0.1:2379$1" \
    "${@:3}" >"m$1.log" 2>&1 &
  pids[$1]=$!
}

stop() {
  kill "${pids[$1]}"
  wait "${pids[$1]}" || [ $? = 143 ]
  unset "pids[$1]"
}

# await_log MEMBER PATTERN
await_log() {
  for _ in $(seq 600); do
    ! grep -q "$2" "m$1.log" || return 0
    kill -0 "${pids[$1]}"
    sleep 0.5
  done
  echo "m$1 has not logged: $2"
  return 1
}

digest() { at "$1" get --prefix large/ | sha256sum; }

expect_data() {
  await_log "$1" 'ready to serve client requests'
  [ "$(digest "$1")" = "$written" ]
}

echo 'large writes'
for m in 1 2 3; do start $m data$m --backup-dir=backups; done
for m in 1 2 3; do await_log $m 'ready to serve client requests'; done
for key in $(seq 12); do head -c 1400000 /dev/urandom | at 1 put "large/$key" >/dev/null; done
for m in 1 2 3; do at $m defrag; done # flushes and merges the store
written=$(digest 1)
at 1 lock job true

echo 'snapshot'
at 2 snapshot save snapshot.db

echo 'repair'
stop 3
table=$(find data3 -name '*.sst' -size +2M | tail -n 1)
truncate -s 1M "$table"
start 3 data3 --backup-dir=backups
expect_data 3
grep 'replaced the store with that of a peer' m3.log

echo 'restore'
for m in 1 2 3; do stop $m; done
"${program[@]}" snapshot restore backups --data-dir=from-backups
for m in 1 2 3; do
  # shellcheck disable=SC2046
  "${program[@]}" snapshot restore snapshot.db $(identity $m) --data-dir=restored$m
  start $m restored$m
done
for m in 1 2 3; do expect_data $m; done
for m in 1 2 3; do stop $m; done
echo 'passed'
