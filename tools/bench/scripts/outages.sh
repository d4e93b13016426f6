#!/usr/bin/env bash
# How long no write succeeds, on etcd and on Keelson, while members lose their disks.
# `outages.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/outages.sh [--etcd FILE] [--etcdctl FILE] [--out FILE]

Three members of a system on loopback; a client puts without a pause, to any member that answers. Prints
the longest time between two acknowledged puts, in milliseconds, while

  disk     the leader is killed and its data deleted, and it comes back: Keelson's by itself, etcd's by
           `member remove` and `member add`
  quorum   two members are killed and their data deleted, and the third goes on alone: Keelson's by
           `keelson recover`, etcd's by `--force-new-cluster`
  space    the leader has no room: Keelson's on a full disk, which needs root to mount a tmpfs; etcd's at a
           quota of 16 MiB, until its keys are compacted, defragmented and the alarm is disarmed

All steps follow each other at once: a person takes longer. Needs Linux, curl and a built Keelson.
TXT
}

fail() {
  echo "outages: $*" >&2
  exit 1
}

cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
etcd=etcd etcdctl=etcdctl out=""
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
  esac
  [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options"
  case "$1" in
    --etcd) etcd=$2 ;;
    --etcdctl) etcdctl=$2 ;;
    --out) out=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done
etcd=$(command -v "$etcd") || fail "no such etcd: --etcd names one"
etcdctl=$(command -v "$etcdctl") || fail "no such etcdctl: --etcdctl names one"

work=$(mktemp -d /var/tmp/keelson-outages.XXXXXX)
port=26790
declare -A server=()
writer="" mounted="" leader="" took="" value=eA==

# The launcher may stay beside the process that serves.
kill_member() {
  local pid=${server[$1]} child=""
  read -r child _ <"/proc/$pid/task/$pid/children" || true
  kill -KILL ${child:+"$child"} "$pid" 2>/dev/null || true
  wait "$pid" 2>/dev/null || true
  unset "server[$1]"
}

stop_writer() {
  [ -z "$writer" ] || { kill "$writer" 2>/dev/null || true; wait "$writer" 2>/dev/null || true; }
  writer=""
}

stop_all() {
  local member
  stop_writer
  for member in "${!server[@]}"; do kill_member "$member"; done
  [ -z "$mounted" ] || umount "$mounted"
  mounted=""
  rm -rf "$work"/m? "$work"/*.log
}
trap 'stop_all; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

client() { echo "http://127.0.0.1:$((port + 2 * $1))"; }
peer() { echo "http://127.0.0.1:$((port + 2 * $1 + 1))"; }

# start SYSTEM MEMBER [FLAG...]: the last of two equal flags counts
start() {
  local system=$1 member=$2 command=(./keelson server)
  shift 2
  [ "$system" = keelson ] || command=("$etcd")
  "${command[@]}" --name "m$member" --data-dir "$work/m$member/data" --log-level warn \
    --listen-client-urls "$(client "$member")" --advertise-client-urls "$(client "$member")" \
    --listen-peer-urls "$(peer "$member")" --initial-advertise-peer-urls "$(peer "$member")" \
    --initial-cluster "m0=$(peer 0),m1=$(peer 1),m2=$(peer 2)" "$@" >>"$work/m$member.log" 2>&1 </dev/null &
  server[$member]=$!
}

# until_true SECONDS COMMAND...
until_true() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || { tail -n 5 "$work"/*.log >&2; fail "waited in vain: $*"; }
    sleep 0.05
  done
}

serves() { curl -s --max-time 1 "$(client "$1")/health" | grep -q '"health":"true"'; }
leads() { [[ $(curl -s --max-time 2 "$(client "$1")/metrics") == *$'\netcd_server_is_leader 1'* ]]; }
stands_aside() { curl -s --max-time 1 "$(client "$1")/health" | grep -q 'room on its disk'; }
has_alarm() { "$etcdctl" --endpoints "$(client 0)" alarm list 2>/dev/null | grep -q NOSPACE; }

find_leader() {
  local member
  for member in 0 1 2; do if leads "$member"; then leader=$member && return 0; fi; done
  return 1
}

# Notes the time of each acknowledged put.
write() {
  local member=0
  while :; do
    if curl -sf --max-time 0.5 "$(client "$member")/v3/kv/put" -d "@$work/put" 2>/dev/null | grep -q revision; then
      echo "${EPOCHREALTIME/[.,]/}"
    else
      member=$(((member + 1) % 3))
    fi
  done
}

begin() {
  local member
  for member in 0 1 2; do start "$1" "$member" "${@:2}"; done
  for member in 0 1 2; do until_true 60 serves "$member"; done
  until_true 30 find_leader
  printf '{"key":"aw==","value":"%s"}' "$value" >"$work/put"
  write >"$work/acks" &
  writer=$!
  sleep 2
}

# Leaves the longest time between two puts in `took`.
finish() {
  sleep 2
  stop_writer
  took=$(awk 'NR > 1 && $1 - last > most { most = $1 - last } { last = $1 }
    END { printf "%.0f", most / 1000 }' "$work/acks")
  stop_all
}

lost_disk() {
  begin "$1"
  local others=$(((leader + 1) % 3)) id
  kill_member "$leader"
  rm -rf "$work/m$leader/data"
  if [ "$1" = keelson ]; then
    start keelson "$leader"
  else
    id=$("$etcdctl" --endpoints "$(client "$others")" member list | sed -n "s/^\([0-9a-f]*\), .*, m$leader, .*/\1/p")
    until_true 30 "$etcdctl" --endpoints "$(client "$others")" member remove "$id" >/dev/null 2>&1
    until_true 30 "$etcdctl" --endpoints "$(client "$others")" member add "m$leader" \
      --peer-urls "$(peer "$leader")" >/dev/null 2>&1
    start etcd "$leader" --initial-cluster-state existing
  fi
  until_true 60 serves "$leader"
  finish
}

lost_quorum() {
  begin "$1"
  local left=$(((leader + 1) % 3)) last=$(((leader + 2) % 3))
  kill_member "$leader"
  kill_member "$last"
  rm -rf "$work/m$leader/data" "$work/m$last/data"
  kill_member "$left"
  if [ "$1" = keelson ]; then
    ./keelson recover "$work/m$left/data" --without="m$leader,m$last" >"$work/recover.log" 2>&1 ||
      fail "$(tail -n 3 "$work/recover.log")"
    start keelson "$left"
  else
    start etcd "$left" --force-new-cluster
  fi
  until_true 60 serves "$left"
  finish
}

no_space() {
  if [ "$1" = keelson ]; then
    mkdir -p "$work/m0"
    mount -t tmpfs -o size=384m keelson-outages "$work/m0" 2>/dev/null || { took="needs root" && return; }
    mounted=$work/m0
    begin keelson
    until_true 30 "$etcdctl" --endpoints "$(client "$leader")" move-leader "$(member_id 0)" >/dev/null 2>&1
    head -c $((($(df --output=avail -B1 "$work/m0" | tail -n 1)) - (48 << 20))) /dev/zero >"$work/m0/ballast"
    until_true 60 stands_aside 0
    sleep 5
    rm "$work/m0/ballast"
    until_true 60 serves 0
  else
    local value
    value=$(head -c 98304 /dev/zero | base64 -w 0)
    begin etcd --quota-backend-bytes 16777216
    until_true 120 has_alarm
    local revision
    revision=$("$etcdctl" --endpoints "$(client 0)" get k -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')
    "$etcdctl" --endpoints "$(client 0)" compact "$revision" >/dev/null
    "$etcdctl" --endpoints "$(client 0),$(client 1),$(client 2)" defrag >/dev/null
    "$etcdctl" --endpoints "$(client 0)" alarm disarm >/dev/null
  fi
  finish
}

member_id() {
  "$etcdctl" --endpoints "$(client "$1")" member list | sed -n "s/^\([0-9a-f]*\), .*, m$1, .*/\1/p"
}

./keelson prepare
echo "longest time without a write, ms"
for fault in disk quorum space; do
  for system in etcd keelson; do
    case $fault in
      disk) lost_disk "$system" ;;
      quorum) lost_quorum "$system" ;;
      space) no_space "$system" ;;
    esac
    printf '%-8s %-8s %s\n' "$fault" "$system" "$took" | tee -a "${out:-/dev/null}"
  done
done
