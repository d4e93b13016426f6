#!/usr/bin/env bash
# Measures all that docs/results.md tells, on the commit that is checked out, and writes that page.
# `results.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/results.sh [options]

Builds Keelson and measures it on this machine: beside etcd by `keelson bench suite`, its starts, its
commands, its Java client beside jetcd, and short runs of the simulator and of chaos. Then it
writes the whole page. It says first how long it will take.

  --minutes N     about how long (63), but for snapshots, 20 GB and Kubernetes. Five rounds from 63
                  on, three from 30; below that a single one, which only shows that all works
  --etcd FILE     the etcd to compare with (etcd): take its newest release
  --etcdctl FILE  its client (etcdctl)
  --etcdutl FILE  what restores its snapshots (etcdutl)
  --out FILE      the page (docs/results.md)

Needs Linux and a quiet machine. All files of the run stay in tools/bench/target/results-TIME; from them
results-page.sh writes the page anew after a change of its template.
TXT
}

fail() {
  echo "results: $*" >&2
  exit 1
}

cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
scripts=tools/bench/scripts minutes=63 etcd=etcd etcdctl=etcdctl etcdutl=etcdutl page=docs/results.md
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
  esac
  [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options"
  case "$1" in
    --minutes) minutes=$2 ;;
    --etcd) etcd=$2 ;;
    --etcdctl) etcdctl=$2 ;;
    --etcdutl) etcdutl=$2 ;;
    --out) page=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done
[[ $minutes =~ ^[1-9][0-9]{0,3}$ ]] || fail "--minutes=$minutes: must be a number from 1 on"
etcd=$(realpath -- "$(command -v "$etcd")") || fail "no such etcd: --etcd names one"
etcdctl=$(realpath -- "$(command -v "$etcdctl")") || fail "no such etcdctl: --etcdctl names one"
etcdutl=$(realpath -- "$(command -v "$etcdutl")") || fail "no such etcdutl: --etcdutl names one"

# Two thirds of it for the suite, and a unit of load in seconds so that all other steps take the rest. Most of
# what does not grow with it is starts of servers and generators.
rounds=$((minutes >= 63 ? 5 : minutes >= 30 ? 3 : 1))
suite=$((minutes * 2 / 3))
((suite >= 6)) || suite=6
fixed=$((rounds * 73 + 170)) for_unit=$((rounds * 52 + 90))
unit=$(((minutes * 20 - fixed + for_unit / 2) / for_unit))
((unit >= 1)) || unit=1
echo "This takes about $((suite + (fixed + unit * for_unit + 30) / 60)) minutes, up to 5 more to build," \
  "and $((50 + 4 * rounds)) for snapshots, 20 GB and Kubernetes."

work=$PWD/tools/bench/target/results-$(date +%Y%m%d-%H%M%S)
mkdir -p "$work/facts"
port=17000
endpoints=127.0.0.1:$port,127.0.0.1:$((port + 20000)),127.0.0.1:$((port + 30000))
cluster="" # the process of `keelson up`, while it runs

stop_cluster() {
  if [ -n "$cluster" ]; then
    kill -TERM "$cluster" 2>/dev/null || true
    wait "$cluster" 2>/dev/null || true
    cluster=""
  fi
}
trap stop_cluster EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# logged NAME COMMAND...: its output goes to NAME.log.
logged() {
  local log=$work/$1.log
  echo "$(date +%H:%M:%S)  $1"
  shift
  "$@" >"$log" 2>&1 || {
    tail -n 20 "$log" >&2
    fail "$* failed; its output is in $log"
  }
}

# start_cluster FILE: adds to FILE how many milliseconds three members took to serve.
start_cluster() {
  local begin=${EPOCHREALTIME/[.,]/} deadline=$((SECONDS + 120))
  ./keelson up --port-base "$port" --data-dir "$work/data" >"$work/up.log" 2>&1 &
  cluster=$!
  until grep -q 'members serve' "$work/up.log"; do
    kill -0 "$cluster" 2>/dev/null || fail "the cluster does not start: $work/up.log"
    ((SECONDS < deadline)) || fail "the cluster does not serve: $work/up.log"
    sleep 0.05
  done
  echo $(((${EPOCHREALTIME/[.,]/} - begin) / 1000)) >>"$1"
}

# compare NAME OPTION...: a load on both systems by turns
compare() {
  local name=$1
  shift
  logged "$name" "$scripts/compare.sh" --rounds "$rounds" --warmup $((4 * unit)) --seconds $((2 * unit)) \
    --etcd "$etcd" --out "$work/$name.jsonl" "$@"
  "$scripts/compare.sh" --summary "$work/$name.jsonl" >"$work/$name.txt"
}

commit=$(git rev-parse --short HEAD)
[ -z "$(git status --porcelain --untracked-files=no -- . ':!docs' ':!README.md')" ] || commit="$commit with changes"
# The launcher builds these only where they are missing.
rm -f {client-bench,examples,simulation,chaos-tests}/target/quick/class-path
for tool in bench-clients bench-control-plane simulate chaos; do logged "build-$tool" ./keelson "$tool" --help; done
logged build ./dev build
# The first start after a build has no caches yet, and makes them.
rm -f cli/target/dist/*.aot
start_cluster "$work/first"
echo "$(date +%H:%M:%S)  caches for later starts"
deadline=$((SECONDS + 300))
until [ -e cli/target/dist/keelson.aot ] && [ -e cli/target/dist/command.aot ]; do
  ((SECONDS < deadline)) || fail 'the first start has made no caches within 5 minutes'
  sleep 1
done
stop_cluster

logged suite ./keelson bench suite --peer "'$etcd'" --minutes "$suite" --rounds "$rounds" --out "$work/suite"
compare secure --loads 'put get' --tls --first-warmup $((20 * unit))

logged large ./keelson bench suite --loads large --rounds 1 --out "$work/large"
sed '1,/^$/d' "$work/large/results.md" >"$work/facts/large"
logged control-plane ./keelson bench-control-plane --peer "'$etcd'" --rounds "$rounds"
sed -n '/^|/{s/| peer |/| etcd |/;p;}' "$work/control-plane.log" >"$work/facts/control-plane"
logged nodes "$scripts/nodes.sh" --etcd "$etcd" --runs "$work/nodes.jsonl" --out "$work/facts/nodes"
logged nodes-later "$scripts/nodes.sh" --etcd "$etcd" --runs "$work/nodes.jsonl" --out "$work/facts/nodes" \
  --nodes 10000 --warmup 360 --seconds 30
logged objects "$scripts/large-cluster.sh" --rounds "$rounds" --etcd "$etcd" --etcdctl "$etcdctl" --etcdutl "$etcdutl"
sed -n '/^|/p' "$work/objects.log" >"$work/facts/objects"

echo "$(date +%H:%M:%S)  starts"
for ((round = 0; round < rounds; round++)); do
  rm -rf "$work/data"
  start_cluster "$work/new"
  stop_cluster
  start_cluster "$work/again"
  [ "$round" = $((rounds - 1)) ] || stop_cluster
done
logged commands "$scripts/commands.sh" --endpoints "$endpoints" --rounds $((rounds * 3))
logged clients ./keelson bench-clients --endpoints "$endpoints" --rounds "$rounds" --warmup $((unit + 1)) --seconds "$unit"
logged watchers "$scripts/alternate.sh" --endpoints "$endpoints" --rounds "$rounds" --warmup $((2 * unit)) \
  --seconds $((2 * unit)) --out "$work/watchers.jsonl" put '--rate 2000' '--rate 2000 // --watchers 100000 --streams 100'
stop_cluster
rm -rf "$work/data"

logged outages "$scripts/outages.sh" --etcd "$etcd" --etcdctl "$etcdctl"
logged snapshots "$scripts/snapshots.sh" --rounds "$rounds" --etcd "$etcd" --etcdctl "$etcdctl" --etcdutl "$etcdutl"
sed -n '/^One member/,$p' "$work/snapshots.log" >"$work/facts/snapshots"

simulation=(./keelson simulate --seed 0 --replay 100 --threads 2 --minutes "$((unit / 3)).$((unit * 10 / 3 % 10))")
chaos=(./keelson chaos --scenario register --minutes "$((unit / 2)).$((unit * 5 % 10))")
# A run that finds a fault is a result, too: the page has it.
(logged simulation "${simulation[@]}") || true
(logged chaos "${chaos[@]}" --report "$work/chaos") || true

# What else the page names, each in a file.
cd "$work/facts"
date -u +%F >./date
echo "$commit" >commit
"$etcd" --version | sed -n 's/^etcd Version: //p' >./etcd
echo "$rounds" >rounds
echo "$(nproc) cores of $(sed -n 's/^model name.*: //p' /proc/cpuinfo | head -1)," \
  "$(awk '/MemTotal/ { printf "%.0f GiB", $2 / 1048576 }' /proc/meminfo), Linux $(uname -r | cut -d. -f1,2)," \
  "$(df --output=fstype /var/tmp | tail -n 1)" >hardware
echo "tools/bench/scripts/results.sh --minutes $minutes" >./command
echo "${simulation[*]}" >simulate-command
echo "${chaos[*]}" >chaos-command
cd - >/dev/null

"$scripts/results-page.sh" "$work" "$page"
