#!/usr/bin/env bash
# How long snapshots take on etcd and on Keelson, and what puts notice of them. `snapshots.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/snapshots.sh [options]

Fills a member of each system, and prints as a table

  save       seconds of `etcdctl snapshot save`, `keelson snapshot save`
  restore    seconds from the start of the restore to the first read that a member serves
  puts       p99 in ms of 1,000 puts a second
  meanwhile  the same while snapshots are saved, one after the other, on the same disk

  --keys N          of a store (1000000)
  --value-size N    bytes of a value (256)
  --rounds N        of which the medians are taken (5)
  --systems "S ..." some of them (etcd keelson paced); paced is Keelson with
                    --snapshot-save-rate-bytes=50000000
  --memory MIB      limits each program of a system, as a container does; needs root
  --etcd FILE       the etcd to run (etcd)
  --etcdctl FILE    its client (etcdctl)
  --etcdutl FILE    what restores its files (etcdutl)

Needs Linux, a built Keelson and a quiet machine; for 1,000,000 keys 15 GB in /var/tmp.
TXT
}

fail() {
  echo "snapshots: $*" >&2
  exit 1
}

cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
keys=1000000 size=256 rounds=5 systems="etcd keelson paced" memory="" etcd=etcd etcdctl=etcdctl etcdutl=etcdutl
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
  esac
  [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options"
  case "$1" in
    --keys) keys=$2 ;;
    --value-size) size=$2 ;;
    --rounds) rounds=$2 ;;
    --systems) systems=$2 ;;
    --memory) memory=$2 ;;
    --etcd) etcd=$2 ;;
    --etcdctl) etcdctl=$2 ;;
    --etcdutl) etcdutl=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done
for system in $systems; do
  [[ $system =~ ^(etcd|keelson|paced)$ ]] || fail "unknown system '$system': etcd, keelson or paced"
done
etcdctl=$(command -v "$etcdctl") || fail "no such etcdctl: --etcdctl names one"
if [[ " $systems " == *" etcd "* ]]; then
  etcd=$(command -v "$etcd") || fail "no such etcd: --etcd names one"
  etcdutl=$(command -v "$etcdutl") || fail "no such etcdutl: --etcdutl names one"
fi

./keelson prepare
work=$(mktemp -d /var/tmp/keelson-snapshots.XXXXXX)
server="" saver="" port=26890
endpoint=127.0.0.1:$port peer=http://127.0.0.1:$((port + 1))

stop() {
  [ -z "$server" ] || { kill "$server" 2>/dev/null || true; wait "$server" 2>/dev/null || true; }
  server=""
}

end() {
  touch "$work/enough"
  [ -z "$saver" ] || wait "$saver" || true
  stop
  rm -rf "$work"
}
trap end EXIT
trap 'exit 130' INT TERM

# limited COMMAND...: for a subshell, whose place the command takes
limited() {
  [ -z "$memory" ] || exec tools/bench/scripts/limited.sh "$memory" "$@"
  exec "$@"
}

# start SYSTEM DIRECTORY: until it serves a read
start() {
  local command=(./keelson server) deadline=$((SECONDS + 300))
  case $1 in
    etcd) command=("$etcd") ;;
    paced) command+=(--snapshot-save-rate-bytes=50000000) ;;
  esac
  limited "${command[@]}" --name a --data-dir "$2" --log-level warn --quota-backend-bytes 64000000000 \
    --listen-client-urls "http://$endpoint" --advertise-client-urls "http://$endpoint" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "a=$peer" \
    >>"$work/log" 2>&1 </dev/null &
  server=$!
  until "$etcdctl" --endpoints "$endpoint" --command-timeout 1s get key >/dev/null 2>&1; do
    kill -0 "$server" 2>/dev/null || fail "$1 does not start: $(tail -n 3 "$work/log")"
    [ "$SECONDS" -lt "$deadline" ] || fail "$1 does not serve"
  done
}

# save SYSTEM FILE
save() {
  if [ "$1" != etcd ]; then
    ./keelson snapshot save "$2" --endpoints "$endpoint"
  else
    "$etcdctl" --endpoints "$endpoint" snapshot save "$2"
  fi >>"$work/log" 2>&1 || fail "$1: $(tail -n 3 "$work/log")"
}

# restore SYSTEM FILE DIRECTORY
restore() {
  local command=(./keelson snapshot restore)
  [ "$1" != etcd ] || command=("$etcdutl" snapshot restore)
  (limited "${command[@]}" "$2" --data-dir "$3" --name a --initial-cluster "a=$peer" \
    --initial-advertise-peer-urls "$peer") >>"$work/log" 2>&1 || fail "$1: $(tail -n 3 "$work/log")"
}

# timed FILE COMMAND...: adds to FILE how many seconds it took.
timed() {
  local file=$1 begin=${EPOCHREALTIME/[.,]/}
  shift
  "$@"
  echo $((${EPOCHREALTIME/[.,]/} - begin)) | awk '{ printf "%.2f\n", $1 / 1000000 }' >>"$file"
}

# put FILE: adds to it the p99 of puts in ms.
put() {
  ./keelson bench put --endpoints "$endpoint" --no-prefill --keys "$keys" --value-size "$size" --rate 1000 \
    --conns 16 --clients 64 --warmup 3 --seconds 10 --json "$work/run" >>"$work/log" 2>&1 ||
    fail "$(tail -n 3 "$work/log")"
  sed 's/.*"p99Micros":\([0-9]*\).*/\1/' "$work/run" | awk '{ printf "%.1f\n", $1 / 1000 }' >>"$1"
  rm "$work/run"
}

# Files are deleted later: on many disks that holds up all syncs for a moment.
save_on() {
  local i
  for ((i = 0; i < 10 * rounds; i++)); do
    [ ! -e "$work/enough" ] || return 0
    save "$1" "$work/meanwhile.$i"
  done
}

restore_and_start() {
  restore "$1" "$work/saved" "$work/restored"
  start "$1" "$work/restored"
}

# measure SYSTEM
measure() {
  local out=$work/$1 round
  mkdir "$out"
  start "$1" "$work/data"
  ./keelson bench get --endpoints "$endpoint" --keys "$keys" --value-size "$size" --warmup 0 --seconds 1 \
    >>"$work/log" 2>&1 || fail "$(tail -n 3 "$work/log")"
  # Nothing is deleted before the last put, and the first ones only wait for what the filling has left to do.
  put "$out/warmup"
  for ((round = 0; round < rounds; round++)); do put "$out/puts"; done
  for ((round = 0; round < rounds; round++)); do timed "$out/save" save "$1" "$work/saved.$round"; done
  save_on "$1" &
  saver=$!
  for ((round = 0; round < rounds; round++)); do put "$out/meanwhile"; done
  touch "$work/enough"
  wait "$saver"
  saver=""
  mv "$work/saved.0" "$work/saved"
  rm -f "$work"/saved.* "$work"/meanwhile.* "$work/enough"
  sync
  stop
  rm -rf "$work/data"
  for ((round = 0; round < rounds; round++)); do
    timed "$out/restore" restore_and_start "$1"
    stop
    rm -rf "$work/restored"
  done
  rm "$work/saved"
}

median() { sort -n "$1" | awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'; }

cat <<TXT
One member of each system, at $(git rev-parse --short HEAD) on $(date -u +%F) (\`tools/bench/scripts/snapshots.sh\`, whose \`--help\` tells what the
columns are):

TXT
echo "| $keys keys of $size bytes | save s | restore s | puts, p99 ms | meanwhile |"
echo "|---|---|---|---|---|"
for system in $systems; do
  measure "$system"
  printf '| %s |' "$system"
  for figure in save restore puts meanwhile; do printf ' %s |' "$(median "$work/$system/$figure")"; done
  echo
done
