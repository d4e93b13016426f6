#!/usr/bin/env bash
# How long an API server of Kubernetes needs to start over many objects, on etcd and on Keelson.
# `large-cluster.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/large-cluster.sh [options]

Starts kube-apiserver by turns on three members of each system that hold the same objects: pods, secrets,
config maps and events, copied from one of each that an API server has written. Prints medians of all
rounds after a first one:

  ready      seconds until /readyz says ok
  lists      seconds until the API server has all pods, secrets and config maps in its caches
  store CPU  seconds of all three members until then

  --objects N       in all (150000)
  --rounds N        (5)
  --systems "S ..." both, or one of them (etcd keelson)
  --saved FILE      a snapshot with the objects, made if it is not there: saves the writing next time
  --etcd FILE       the etcd to run (etcd)
  --etcdctl FILE    its client (etcdctl)
  --etcdutl FILE    what restores its files (etcdutl)
  --kubernetes DIR  where kube-apiserver is (that of `tools/system-tests/scripts/kubernetes-test.sh programs`, or the path)

Needs Linux, curl, openssl, a JDK 25, a built Keelson, a quiet machine and 4 GB in /var/tmp.
TXT
}

fail() {
  echo "large-cluster: $*" >&2
  exit 1
}

cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh
objects=150000 rounds=5 systems="etcd keelson" saved="" etcd=etcd etcdctl=etcdctl etcdutl=etcdutl
kubernetes=$(echo .keelson/kubernetes-*.*/bin | awk '{ print $NF }')
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
  esac
  [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options"
  case "$1" in
    --objects) objects=$2 ;;
    --rounds) rounds=$2 ;;
    --systems) systems=$2 ;;
    --saved) saved=$2 ;;
    --etcd) etcd=$2 ;;
    --etcdctl) etcdctl=$2 ;;
    --etcdutl) etcdutl=$2 ;;
    --kubernetes) kubernetes=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done
PATH=$kubernetes:$PATH
etcdctl=$(command -v "$etcdctl") || fail "no such etcdctl: --etcdctl names one"
if [[ " $systems " == *" etcd "* ]]; then
  etcd=$(command -v "$etcd") || fail "no such etcd: --etcd names one"
  etcdutl=$(command -v "$etcdutl") || fail "no such etcdutl: --etcdutl names one"
fi
command -v kube-apiserver >/dev/null || fail "no kube-apiserver: --kubernetes names its directory"

jdk=$(find_jdk25)
[ -n "$jdk" ] || fail "no JDK 25 in $JDK_PLACES"

./keelson prepare
work=$(mktemp -d /var/tmp/keelson-large-cluster.XXXXXX)
saved=${saved:-$work/saved}
declare -A server=() first_port=([etcd]=26990 [keelson]=27000)
api_port=27010

# end NAME: the launcher may stay beside the process that serves
end() {
  local pid=${server[$1]}
  kill "$(served_by "$pid")" "$pid" 2>/dev/null || true
  wait "$pid" 2>/dev/null || true
  unset "server[$1]"
}

served_by() {
  local child=""
  read -r child _ 2>/dev/null <"/proc/$1/task/$1/children" || true
  echo "${child:-$1}"
}

finish() {
  local name
  for name in "${!server[@]}"; do end "$name"; done
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

client() { echo "http://127.0.0.1:$((${first_port[$1]} + 2 * $2))"; }
peer() { echo "http://127.0.0.1:$((${first_port[$1]} + 2 * $2 + 1))"; }

# cluster SYSTEM COUNT: its members, as the flag wants them
cluster() {
  local number list=""
  for ((number = 0; number < $2; number++)); do list+=",m$number=$(peer "$1" "$number")"; done
  echo "${list#,}"
}

# start SYSTEM NUMBER COUNT: a member of so many
start() {
  local command=(./keelson server)
  [ "$1" = keelson ] || command=("$etcd")
  "${command[@]}" --name "m$2" --data-dir "$work/$1-m$2" --log-level warn --quota-backend-bytes 8589934592 \
    --listen-client-urls "$(client "$1" "$2")" --advertise-client-urls "$(client "$1" "$2")" \
    --listen-peer-urls "$(peer "$1" "$2")" --initial-advertise-peer-urls "$(peer "$1" "$2")" \
    --initial-cluster "$(cluster "$1" "$3")" >>"$work/log" 2>&1 </dev/null &
  server[$1-m$2]=$!
}

# within SECONDS COMMAND...: waits for a command to succeed
within() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@" >"$work/tried" 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "waited in vain: $*: $(tail -n 2 "$work/tried" "$work/log")"
    sleep 0.05
  done
}

serves() { "$etcdctl" --endpoints "$1" --command-timeout 1s get key; }

ask() {
  local path=$1
  shift
  curl -sSkf --max-time 60 -H 'Authorization: Bearer measure' "https://127.0.0.1:$api_port$path" "$@"
}

# api_server SYSTEM COUNT
api_server() {
  local number urls=""
  for ((number = 0; number < $2; number++)); do urls+=",$(client "$1" "$number")"; done
  kube-apiserver --etcd-servers="${urls#,}" --secure-port="$api_port" --bind-address=127.0.0.1 \
    --advertise-address=192.0.2.1 --cert-dir="$work/certificates" --token-auth-file="$work/tokens" \
    --authorization-mode=AlwaysAllow --disable-admission-plugins=ServiceAccount \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file="$work/key" \
    --service-account-signing-key-file="$work/key" --service-cluster-ip-range=10.96.0.0/16 \
    >"$work/api-server.log" 2>&1 </dev/null &
  server[api]=$!
}

create() { ask "/api/v1/namespaces/default/$1" -H 'Content-Type: application/json' -d "@$work/object"; }

text() { head -c "$1" /dev/zero | tr '\0' "$2"; }

# Writes the object of a kind that is copied.
example() {
  local meta='"metadata":{"name":"'$1'-000000","labels":{"app":"web","tier":"front"}}'
  case $1 in
    pods)
      cat <<TXT
{"apiVersion":"v1","kind":"Pod",$meta,"spec":{"nodeName":"node-1","containers":[{"name":"web",
"image":"registry.example/web:1.2.3","args":["--port=8080","--verbose"],"ports":[{"containerPort":8080}],
"env":[{"name":"MODE","value":"production"},{"name":"SETTINGS","value":"$(text 500 s)"}],
"resources":{"requests":{"cpu":"100m","memory":"128Mi"},"limits":{"memory":"256Mi"}},
"readinessProbe":{"httpGet":{"path":"/ready","port":8080}},
"volumeMounts":[{"name":"settings","mountPath":"/etc/web"}]}],
"volumes":[{"name":"settings","configMap":{"name":"web"}}]}}
TXT
      ;;
    secrets) echo "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",$meta,\"stringData\":{\"token\":\"$(text 900 t)\"}}" ;;
    configmaps) echo "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",$meta,\"data\":{\"web\":\"$(text 900 c)\"}}" ;;
    events)
      echo "{\"apiVersion\":\"v1\",\"kind\":\"Event\",$meta,\"involvedObject\":{\"kind\":\"Pod\"," \
        "\"namespace\":\"default\",\"name\":\"web\"},\"reason\":\"Pulled\",\"type\":\"Normal\"," \
        "\"message\":\"Successfully pulled the image in 1.2 s\",\"count\":1}"
      ;;
  esac
}

# Of ten objects four are pods, two secrets, two config maps, and two events.
make_objects() {
  local kind url
  url=$(client keelson 0)
  start keelson 0 1
  within 60 serves "$url"
  api_server keelson 1
  within 120 ask /readyz
  within 60 ask /api/v1/namespaces/default
  for kind in pods secrets configmaps events; do
    example "$kind" >"$work/object"
    within 20 create "$kind"
  done
  end api
  copy pods $((objects * 4 / 10))
  copy secrets $((objects * 2 / 10))
  copy configmaps $((objects * 2 / 10))
  copy events $((objects * 2 / 10))
  ./keelson snapshot save "$saved" --endpoints "$url" >>"$work/log" 2>&1 || fail "$(tail -n 3 "$work/log")"
  end keelson-m0
  rm -rf "$work/keelson-m0"
}

copy() {
  "$jdk/bin/java" tools/bench/scripts/Copies.java "$(client keelson 0)" "/registry/$1/default/$1-000000" "$2" >>"$work/log" 2>&1 ||
    fail "$(tail -n 3 "$work/log")"
}

# restore SYSTEM: three members with the objects
restore() {
  local number command=(./keelson snapshot restore)
  [ "$1" = keelson ] || command=("$etcdutl" snapshot restore)
  for number in 0 1 2; do
    "${command[@]}" "$saved" --data-dir "$work/$1-m$number" --name "m$number" \
      --initial-cluster "$(cluster "$1" 3)" --initial-advertise-peer-urls "$(peer "$1" "$number")" \
      >>"$work/log" 2>&1 || fail "$1: $(tail -n 3 "$work/log")"
  done
  for number in 0 1 2; do start "$1" "$number" 3; done
  for number in 0 1 2; do within 120 serves "$(client "$1" "$number")"; done
}

# In hundredths of a second.
cpu() {
  local number all=0 used
  for number in 0 1 2; do
    used=$(awk '{ print $14 + $15 }' "/proc/$(served_by "${server[$1-m$number]}")/stat")
    all=$((all + used))
  done
  echo "$all"
}

has_lists() {
  local kind metrics
  metrics=$(ask /metrics)
  for kind in pods secrets configmaps; do
    grep -q "^apiserver_watch_cache_initializations_total{.*resource=\"$kind\"" <<<"$metrics" || return 1
  done
}

since() { echo $((${EPOCHREALTIME/[.,]/} - $1)) | awk '{ printf "%.2f\n", $1 / 1000000 }'; }

# measure SYSTEM
measure() {
  local begin cpu_before
  cpu_before=$(cpu "$1")
  begin=${EPOCHREALTIME/[.,]/}
  api_server "$1" 3
  within 300 ask /readyz
  since "$begin" >>"$work/$1.ready"
  within 300 has_lists
  since "$begin" >>"$work/$1.lists"
  awk -v ticks=$(($(cpu "$1") - cpu_before)) 'BEGIN { print ticks / 100 }' >>"$work/$1.cpu"
  end api
  echo "$(date +%T)  $1: $(tail -qn 1 "$work/$1".{ready,lists,cpu} | paste -sd ' ')" >&2
}

median() { sort -n "$1" | awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'; }

echo measure,measure,1 >"$work/tokens"
openssl genrsa -out "$work/key" 2048 2>>"$work/log"
[ -s "$saved" ] || make_objects
for system in $systems; do restore "$system"; done
# The first start of all reads the API server's program from the disk.
for ((round = 0; round <= rounds; round++)); do
  for system in $systems; do measure "$system"; done
  [ "$round" -gt 0 ] || rm "$work"/*.{ready,lists,cpu}
  systems=$(tr ' ' '\n' <<<"$systems" | tac | paste -sd ' ')
done
echo "| $objects objects | ready s | lists s | store CPU s |"
echo "|---|---|---|---|"
for system in $systems; do
  printf '| %s |' "$system"
  for figure in ready lists cpu; do printf ' %s |' "$(median "$work/$system.$figure")"; done
  echo
done
