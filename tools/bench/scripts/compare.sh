#!/usr/bin/env bash
# Measures etcd and Keelson side by side: the same load on three members each, in turn, for several
# rounds, and prints medians and ratios. `compare.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/compare.sh [options] [-- options of `keelson bench`]

Starts three members of each system on loopback, then runs every load on both by turns; the order
changes with every round. Both have the same flags, the same disk, and sync every write. Prints the
median of each figure and Keelson's ratio to etcd.

  --rounds N         rounds (3); a single round is a smoke test, not a measurement
  --loads "L ..."    put get range mixed txn lease-keepalive watch kubernetes ("put get mixed txn")
  --systems "S ..."  etcd keelson (those that are there)
  --conns N          connections (64)
  --clients N        clients (256)
  --value-size N     bytes (256)
  --warmup N         seconds (15: the generator's own code is compiled by then)
  --first-warmup N   seconds before each system's first run, while its code is compiled (--warmup); a third
                     of it in the first round of each further load
  --fresh            a new cluster for each system and round, with nothing else running beside it
  --seconds N        seconds measured (10)
  --etcd FILE        the etcd to run (etcd)
  --keelson FILE     the launcher to run (./keelson)
  --restarts         the longest put while members restart: 50 a second to the leader, each system in new
                     members; after --warmup a follower is stopped and started, and the other one stopped
                     8 s later. Options after it may change the load
  --busy N           so many other processes that take all the CPU they get during each load (0)
  --tls              mutual TLS for clients and between members
  --data-dir DIR     where the members' data lives while they run (/var/tmp)
  --etcd-port N      first of nine ports, below the range for outgoing connections (23790)
  --keelson-port N   likewise (24790)
  --out FILE         one JSON line a run; must not exist (tools/bench/target/compare-TIME.jsonl)
  --summary FILE     measure nothing, print the table of such a file

Needs Linux. KEELSON_BENCH may hold another command for the load generator. Without a launcher the
generator runs from the compiled module (mvn and a JDK 25 are needed then).
TXT
}

fail() {
  echo "compare: $*" >&2
  exit 1
}

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
all_loads="put get range mixed txn lease-keepalive watch kubernetes"
rounds=3 loads="put get mixed txn" systems="" conns=64 clients=256 value_size=256 warmup=15 first_warmup="" seconds=10
etcd=etcd keelson=$repository/keelson data_parent=/var/tmp etcd_port=23790 keelson_port=24790
out="" summary="" fresh="" tls="" restarts="" busy=0 bench_options=()

while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
    --) shift && bench_options=("$@") && break ;;
    --fresh) fresh=yes && shift && continue ;;
    --tls) tls=yes && shift && continue ;;
    --restarts)
      restarts=yes fresh=yes loads=put conns=4 clients=16 value_size=500 seconds=25 bench_options=(--rate 50)
      shift && continue
      ;;
    --*) [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options" ;;
  esac
  case "$1" in
    --rounds) rounds=$2 ;;
    --busy) busy=$2 ;;
    --loads) loads=$2 ;;
    --systems) systems=$2 ;;
    --conns) conns=$2 ;;
    --clients) clients=$2 ;;
    --value-size) value_size=$2 ;;
    --warmup) warmup=$2 ;;
    --first-warmup) first_warmup=$2 ;;
    --seconds) seconds=$2 ;;
    --etcd) etcd=$2 ;;
    --keelson) keelson=$2 ;;
    --data-dir) data_parent=$2 ;;
    --etcd-port) etcd_port=$2 ;;
    --keelson-port) keelson_port=$2 ;;
    --out) out=$2 ;;
    --summary) summary=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done

# Medians over the rounds, with the least and the greatest, and the ratio of the medians.
summarize() {
  awk "$(cat "$repository/tools/bench/scripts/medians.awk")"'
    function cell(key,   n, middle) {
      if (!count[key]) return "-"
      middle = median(key)
      n = count[key]
      return sprintf(form, middle) " (" sprintf(form, sorted[1]) ".." sprintf(form, sorted[n]) ")"
    }
    BEGIN {
      figures = split("opsPerSecond p50Micros p99Micros p999Micros maxMicros serverCpuMicrosPerOp " \
        "serverResidentMiB generatorCpuMicrosPerOp othersCpuShare errors", names, " ")
      split("ops/s|p50 ms|p99 ms|p99.9 ms|longest ms|server CPU us/op|server RSS MiB|generator CPU us/op|" \
        "other CPU %|errors", titles, "|")
      split("1 .001 .001 .001 .001 1 1 1 100 1", scales, " ")
      split("%.0f %.2f %.2f %.2f %.2f %.1f %.0f %.1f %.0f %.0f", forms, " ")
    }
    {
      label = text("label"); load = text("workload")
      if (!(load in known)) { known[load] = 1; order[++loads] = load }
      for (i = 1; i <= figures; i++) {
        value = figure(names[i])
        if (value == "") continue
        key = label SUBSEP load SUBSEP i
        values[key, ++count[key]] = value * scales[i]
        if (names[i] == "othersCpuShare" && value > noise) noise = value
        if (count[key] > rounds) rounds = count[key]
      }
    }
    END {
      printf "%-7s %-20s %28s %28s %8s\n", "load", "median (least..most)", "etcd", "keelson", "ratio"
      for (l = 1; l <= loads; l++) {
        for (i = 1; i <= figures; i++) {
          form = forms[i]
          a = "etcd" SUBSEP order[l] SUBSEP i
          b = "keelson" SUBSEP order[l] SUBSEP i
          ratio = "-"
          if (i <= 7 && count[a] && count[b] && median(a) > 0) {
            ratio = sprintf("%.2f", median(b) / median(a))
          }
          printf "%-7s %-20s %28s %28s %8s\n", order[l], titles[i], cell(a), cell(b), ratio
        }
        print ""
      }
      printf "Rounds: %d\n", rounds
      if (rounds < 3) print "Fewer than three rounds: this shows that it runs, not how fast."
      if (noise > .1) {
        printf "The machine was not quiet: other processes took up to %.0f %% of it.\n", noise * 100
      }
    }' "$1"
}

if [ -n "$summary" ]; then
  [ -s "$summary" ] || fail "no runs in $summary"
  summarize "$summary"
  exit 0
fi

first_warmup=${first_warmup:-$warmup}
for number in "$busy" "$first_warmup" "$rounds" "$conns" "$clients" "$value_size" "$warmup" "$seconds" "$etcd_port" "$keelson_port"; do
  [[ "$number" =~ ^[0-9]{1,6}$ ]] || fail "'$number' is not a number in range; --help lists the options"
done
[ "$rounds" -ge 1 ] || fail "--rounds must be at least 1"
[ "$busy" -le 256 ] || fail "--busy must be at most 256"
for load in $loads; do
  [[ " $all_loads " == *" $load "* ]] || fail "unknown load '$load': one of $all_loads"
done
[ -d "$data_parent" ] || fail "no directory $data_parent"
[ -r /proc/self/stat ] || fail "needs Linux: processes are metered by /proc"

if [ -z "$systems" ]; then
  command -v "$etcd" > /dev/null && systems="etcd"
  [ -x "$keelson" ] && systems="$systems keelson"
fi
for system in $systems; do
  case "$system" in
    etcd) command -v "$etcd" > /dev/null || fail "no $etcd: on Debian, apt-get install etcd-server" ;;
    keelson) [ -x "$keelson" ] || fail "no launcher $keelson" ;;
    *) fail "unknown system '$system': etcd or keelson" ;;
  esac
done
[ -n "${systems// /}" ] || fail "neither etcd nor Keelson is here"

out=${out:-$repository/tools/bench/target/compare-$(date +%Y%m%d-%H%M%S).jsonl}
[ ! -e "$out" ] || fail "$out exists already"
mkdir -p "$(dirname "$out")"
out=$(cd "$(dirname "$out")" && pwd)/$(basename "$out")

# What --keelson names may be installed, or older than that command.
[[ $systems != *keelson* || $keelson != "$repository/keelson" ]] || "$keelson" prepare

work=$(mktemp -d "$data_parent/keelson-compare.XXXXXX")
started=() # servers of this script
members=() # of the cluster that was started last
declare -A endpoints_of pids_of
loader=""

# The process that serves: what was started, or the child of a launcher that stayed in between.
server_of() {
  local pid=$1 child=""
  if [[ "$(readlink "/proc/$pid/exe")" =~ /(bash|sh|dash)$ ]]; then
    read -r child _ < "/proc/$pid/task/$pid/children" || true
  fi
  echo "${child:-$pid}"
}

# server_pids PROCESS...: those that serve, joined by commas
server_pids() {
  local pid pids=""
  for pid; do pids+="${pids:+,}$(server_of "$pid")"; done
  echo "$pids"
}

stop_members() {
  local pid deadline=$((SECONDS + 15)) all=()
  for pid in "${started[@]}"; do all+=("$(server_of "$pid")" "$pid"); done
  for pid in "${all[@]}"; do kill -TERM "$pid" 2> /dev/null || true; done
  for pid in "${all[@]}"; do
    while kill -0 "$pid" 2> /dev/null; do
      if [ "$SECONDS" -ge "$deadline" ]; then
        kill -KILL "$pid" 2> /dev/null || true
        break
      fi
      sleep 0.1
    done
    wait "$pid" 2> /dev/null || true
  done
  started=()
}

finish() {
  if [ -n "$loader" ]; then kill -TERM "$loader" 2> /dev/null || true; fi
  stop_members
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# The generator: given, launched, or from the compiled module.
if [ -n "${KEELSON_BENCH:-}" ]; then
  read -r -a generator <<< "$KEELSON_BENCH"
elif [ -x "$keelson" ]; then
  generator=("$keelson" bench)
else
  echo "compiling the load generator"
  (cd "$repository" && mvn -q compile dependency:build-classpath -pl tools/bench -am \
    -Dmdep.outputFile="$work/classpath" -Dformat.skip -Dcheckstyle.skip) || fail "the generator does not build"
  java=""
  for candidate in "${JAVA_HOME:-/none}"/bin/java /usr/lib/jvm/*/bin/java java; do
    if "$candidate" -version 2>&1 | grep -q 'version "25'; then java=$candidate && break; fi
  done
  [ -n "$java" ] || fail "no JDK 25 found: install one or set JAVA_HOME"
  generator=("$java" -XX:+UseSerialGC -Xmx512m --enable-native-access=ALL-UNNAMED
    -Dslf4j.internal.verbosity=ERROR
    -cp "$repository/tools/bench/target/classes:$(cat "$work/classpath")" dev.keelson.bench.Main)
fi

# ask PORT PATH: what the member answers there
ask() {
  timeout 2 bash -c "exec 3<>/dev/tcp/127.0.0.1/$1 \
    && printf 'GET /$2 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 && cat <&3" 2> /dev/null || true
}

# health PORT: whether the member there says that it serves
health() { [[ "$(ask "$1" health)" == *'"health":"true"'* ]]; }

leads() { [[ "$(ask "$1" metrics)" == *$'\netcd_server_is_leader 1'* ]]; }

# With --tls: one certificate for all members, and the options that name it.
scheme=http secured=()
if [ -n "$tls" ]; then
  "$keelson" certificates "$work/tls" m0 >"$work/tls.log" 2>&1 ||
    fail "no certificates: $(tail -n 1 "$work/tls.log")"
  scheme=https
  secured=(--cert-file "$work/tls/m0.crt" --key-file "$work/tls/m0.key" --trusted-ca-file "$work/tls/ca.crt"
    --peer-cert-file "$work/tls/m0.crt" --peer-key-file "$work/tls/m0.key"
    --peer-trusted-ca-file "$work/tls/ca.crt" --client-cert-auth --peer-client-cert-auth)
  bench_options+=(--cacert "$work/tls/ca.crt" --cert "$work/tls/root.crt" --key "$work/tls/root.key")
fi

# start_member SYSTEM PORT NUMBER: on PORT+3*NUMBER.., in turn for clients, peers and health
start_member() {
  local system=$1 first=$2 number=$3 i command client peer cluster=""
  for i in 0 1 2; do cluster+="${cluster:+,}m$i=$scheme://127.0.0.1:$((first + 3 * i + 1))"; done
  if [ "$system" = etcd ]; then command=("$etcd" --logger zap); else command=("$keelson" server); fi
  client=$scheme://127.0.0.1:$((first + 3 * number))
  peer=$scheme://127.0.0.1:$((first + 3 * number + 1))
  "${command[@]}" --name "m$number" --data-dir "$work/data/$system-m$number" --log-level warn \
    --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster "$cluster" --initial-cluster-state new --initial-cluster-token "compare-$system" \
    --listen-metrics-urls "http://127.0.0.1:$((first + 3 * number + 2))" ${secured[@]+"${secured[@]}"} \
    --quota-backend-bytes 8589934592 >> "$work/$system-m$number.log" 2>&1 < /dev/null &
  members[number]=$!
  started+=($!)
}

# await_member SYSTEM PORT NUMBER: until it serves
await_member() {
  local deadline=$((SECONDS + 60))
  until health $(($2 + 3 * $3 + 2)); do
    if ! kill -0 "${members[$3]}" 2> /dev/null || [ "$SECONDS" -ge "$deadline" ]; then
      tail -n 20 "$work/$1-m$3.log" >&2
      fail "$1's member m$3 does not serve"
    fi
    sleep 0.2
  done
}

# start_members SYSTEM PORT: three members on PORT..PORT+8
start_members() {
  local system=$1 port=$2 i endpoints=""
  for i in 0 1 2 3 4 5 6 7 8; do
    if (: <> "/dev/tcp/127.0.0.1/$((port + i))") 2> /dev/null; then fail "port $((port + i)) is in use"; fi
  done
  members=()
  for i in 0 1 2; do
    endpoints+="${endpoints:+,}127.0.0.1:$((port + 3 * i))"
    start_member "$system" "$port" "$i"
  done
  for i in 0 1 2; do await_member "$system" "$port" "$i"; done
  endpoints_of[$system]=$endpoints
  pids_of[$system]=$(server_pids "${members[@]}")
}

# stop_member NUMBER: in order, and only when it has ended its process is forgotten
stop_member() {
  local pid=${members[$1]} other left=()
  kill -TERM "$(server_of "$pid")" 2> /dev/null || true
  wait "$pid" || true
  for other in "${started[@]}"; do [ "$other" = "$pid" ] || left+=("$other"); done
  started=("${left[@]}")
}

# Leaves the number of the leader in `leader`, and those of the others in `followers`.
find_leader() {
  local i port=$1 deadline=$((SECONDS + 30))
  leader=""
  while [ -z "$leader" ]; do
    [ "$SECONDS" -lt "$deadline" ] || fail "no member leads"
    for i in 0 1 2; do if leads $((port + 3 * i + 2)); then leader=$i; fi; done
  done
  followers=($(((leader + 1) % 3)) $(((leader + 2) % 3)))
}

# restart_followers SYSTEM PORT: commits soon depend on the first one, which has just started
restart_followers() {
  stop_member "${followers[0]}"
  start_member "$1" "$2" "${followers[0]}"
  await_member "$1" "$2" "${followers[0]}"
  sleep 8
  stop_member "${followers[1]}"
}

# measure SYSTEM LOAD WARMUP
measure() {
  local system=$1 load=$2 warm=$3 port=$keelson_port leader followers metered i
  echo "round $round of $rounds  $system  $load"
  metered=(--server-pids "${pids_of[$system]}")
  if [ -n "$restarts" ]; then
    if [ "$system" = etcd ]; then port=$etcd_port; fi
    find_leader "$port"
    endpoints_of[$system]=127.0.0.1:$((port + 3 * leader))
    metered=() # not of processes that end
  fi
  # Beyond warm-up and measurement: connecting, writing the keys, the last answers.
  timeout $((warm + seconds + 180)) "${generator[@]}" "$load" --endpoints "${endpoints_of[$system]}" \
    --conns "$conns" --clients "$clients" --value-size "$value_size" --warmup "$warm" \
    --seconds "$seconds" --seed "$round" ${metered[@]+"${metered[@]}"} --label "$system" --json "$out" \
    "${bench_options[@]}" > "$work/report" 2> "$work/report.err" &
  loader=$!
  for ((i = 0; i < busy; i++)); do
    while kill -0 "$loader" 2> /dev/null; do :; done &
  done
  if [ -n "$restarts" ]; then
    sleep $((warm + 3))
    restart_followers "$system" "$port"
    kill -0 "$loader" 2> /dev/null || fail "the load ended before the members had restarted: raise --seconds"
  fi
  wait "$loader" || { cat "$work/report" "$work/report.err" >&2 && fail "$load on $system failed"; }
  loader=""
  grep -E '^(all|errors|others)' "$work/report" | sed 's/^/  /'
}

start_system() {
  mkdir -p "$work/data"
  if [ "$1" = etcd ]; then start_members etcd "$etcd_port"; else start_members keelson "$keelson_port"; fi
}

# in_turn ROUND: the systems in the order of that round
in_turn() {
  if [ $(($1 % 2)) -eq 1 ]; then
    echo "$systems"
  else
    tr ' ' '\n' <<< "$systems" | tac | tr '\n' ' '
  fi
}

stop_all() {
  stop_members
  rm -rf "$work/data"
  sync # what one system left to write must not burden the next
}

echo "$(date -u +%Y-%m-%dT%H:%MZ)  $(nproc) processors ($(sed -n 's/^model name.*: //p' /proc/cpuinfo | head -1))," \
  "$(awk '/MemTotal/ {printf "%.0f GiB", $2 / 1048576}' /proc/meminfo), Linux $(uname -r)," \
  "data on $(stat -f -c %T "$data_parent"), load average $(cut -d' ' -f1 /proc/loadavg)"
case "$(stat -f -c %T "$data_parent")" in
  tmpfs | ramfs) echo "warning: $data_parent is memory: syncing costs nothing there. --data-dir names a disk." ;;
esac
if [ -n "$fresh" ]; then
  for ((round = 1; round <= rounds; round++)); do
    for system in $(in_turn "$round"); do
      start_system "$system"
      for load in $loads; do measure "$system" "$load" "$first_warmup"; done
      stop_all
    done
  done
else
  for system in $systems; do start_system "$system"; done
  warm=$first_warmup
  for load in $loads; do
    for ((round = 1; round <= rounds; round++)); do
      for system in $(in_turn "$round"); do measure "$system" "$load" "$warm"; done
      warm=$warmup
    done
    warm=$((first_warmup / 3 > warmup ? first_warmup / 3 : warmup))
  done
  stop_all
fi
echo
summarize "$out"
echo "runs: $out"
