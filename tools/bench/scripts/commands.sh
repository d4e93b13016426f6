#!/usr/bin/env bash
# Measures how long the client's commands take, from exec to exit, and prints the medians.
# `commands.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/commands.sh [options]

Runs each command of the client in turn, round after round, against a cluster that runs already, and
prints the median, the fastest and the slowest of its runs in milliseconds. For example:

  ./keelson up                  # in another terminal
  tools/bench/scripts/commands.sh

  --endpoints E,...  the cluster (127.0.0.1:2379)
  --rounds N         rounds (25)
  --keelson FILE     the launcher to run (./keelson); etcdctl works as well, but for `status`
TXT
}

fail() {
  echo "commands: $*" >&2
  exit 1
}

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
endpoints=127.0.0.1:2379 rounds=25 keelson=$repository/keelson
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
  esac
  [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options"
  case "$1" in
    --endpoints) endpoints=$2 ;;
    --rounds) rounds=$2 ;;
    --keelson) keelson=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done
[[ $rounds =~ ^[1-9][0-9]*$ ]] || fail "--rounds=$rounds: must be a number from 1 on"

export ETCDCTL_ENDPOINTS=$endpoints
txn=$'version("bench/ctl") > "0"\n\nget bench/ctl\n\n\n'
commands=(
  "put bench/ctl value"
  "get bench/ctl"
  "txn"
  "del bench/none"
  "watch bench/ctl --rev=REVISION -- false"
  "lease grant 60"
  "lease list"
  "lock bench/lock true"
  "member list"
  "status"
)

"$keelson" put bench/ctl value >/dev/null || fail "the cluster at $endpoints does not take a put"
revision=$("$keelson" get bench/ctl -w json | sed 's/.*"mod_revision":\([0-9]*\).*/\1/')
times=$(mktemp)
trap 'rm -f "$times"' EXIT
for ((round = 0; round <= rounds; round++)); do
  for number in "${!commands[@]}"; do
    read -ra words <<<"${commands[number]/REVISION/$revision}"
    start=${EPOCHREALTIME/[.,]/}
    "$keelson" "${words[@]}" <<<"$txn" >/dev/null 2>&1 || true
    took=$((${EPOCHREALTIME/[.,]/} - start))
    # The first round fills the caches of the machine.
    [ "$round" = 0 ] || echo "$number $took" >>"$times"
  done
done

printf '%7s %8s %8s\n' median fastest slowest
for number in "${!commands[@]}"; do
  grep "^$number " "$times" | sort -n -k 2 | awk -v command="${commands[number]}" '
    { took[NR] = $2 / 1000 }
    END { printf "%7.0f %8.0f %8.0f  %s\n", took[int((NR + 1) / 2)], took[1], took[NR], command }'
done
