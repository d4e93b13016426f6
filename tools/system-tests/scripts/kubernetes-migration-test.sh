#!/usr/bin/env bash
# Runs the guides of docs/start/kubernetes-migration.md under a Kubernetes API server, and prints how long its writes pause.
# Usage: kubernetes-migration-test.sh [events] [move [back]], by default all three. Set ETCD to choose etcd's binary.
# Exit codes: 0 passed, 1 failed, 77 skipped because this machine cannot run the test.
# shellcheck disable=SC2154 # kubernetes-test.sh sets the variables.
set -euo pipefail
export PORT_BASE=${PORT_BASE:-23870}
# shellcheck source=/dev/null
source "$(dirname "${BASH_SOURCE[0]}")/kubernetes-test.sh" programs

page=$root/docs/start/kubernetes-migration.md
maps=/api/v1/namespaces/default/configmaps
# Indexes in $processes. etcd's members have 1 to 3, and Keelson's 11 to 13.
proxy=4 watch=5 writer=6 migrate=7

# localize NODE: moves the addresses, ports and directories of the page to this machine.
localize() {
  sed "s|https://127.0.0.1:2379,||; s|10\.0\.0\.|127.0.1.|g; s|/etc/kubernetes|$state/m$1|g; s|/var/lib|$state/m$1|g
    s|:12379|:$((base + 3))|g; s|:12380|:$((base + 4))|g; s|:22379|:$((base + 5))|g; s|:2379\b|:$((base + 6))|g; s|:2380\b|:$((base + 7))|g"
}

# block TEXT: the first code block of the page that contains the text.
block() {
  awk -v wanted="$1" '
    /^ *```./ { text = ""; inside = 1; next }
    /^ *```/ && inside { inside = 0; if (index(text, wanted)) { printf "%s", text; exit } }
    inside { text = text $0 "\n" }' "$page" | grep . || fail "$page has no code block that contains $1"
}

# script NODE COMMANDS: the commands with the page's variables, for that node.
script() {
  # A migration does not retry its first call to the old cluster, and a new JVM is slow on a busy machine.
  echo 'export ETCDCTL_COMMAND_TIMEOUT=20s ETCDCTL_DIAL_TIMEOUT=20s'
  printf 'cd %s; NAME=m%s IP=10.0.0.%s\n%s\n%s\n' "$state" "$1" "$1" "$(block PKI=)" "$2" | localize "$1"
}

variable() { block PKI= | sed -n "s/^$1=//p" | localize 1; }

# run NODE TEXT
run() { bash -e <(script "$1" "$(block "$2")") >>"$state/commands.log" 2>&1 || fail "'$2' failed on m$1"; }

# launch INDEX NODE COMMAND
launch() {
  : >"$state/process-$1.log"
  bash -c "$(script "$2" "exec $3")" >"$state/process-$1.log" 2>&1 &
  processes[$1]=$!
  echo $! >"$state/process-$1.pid"
}

has_printed() { grep -q "$1" "$state/process-$migrate.log"; }

# Stands in for the static pod.
# shellcheck disable=SC2016 # The node's shell expands the variables.
start_etcd() {
  launch "$1" "$1" 'etcd --name=$NAME --data-dir=/var/lib/etcd $SERVER_TLS --initial-cluster=${PEERS//:12380/:2380} \
    --listen-peer-urls=https://$IP:2380 --initial-advertise-peer-urls=https://$IP:2380 \
    --listen-client-urls=https://$IP:2379 --advertise-client-urls=https://$IP:2379'
}

start_keelson() {
  local node
  for node in 1 2 3; do launch $((10 + node)) "$node" "$(block 'keelson server')"; done
}

install_programs() {
  local etcd=${ETCD:-$(command -v etcd)}
  mkdir "$state/bin"
  ln -s "$keelson" "$state/bin/keelson"
  ln -s "$etcd" "$state/bin/etcd"
  # etcd 3.4 has no etcdutl, and its etcdctl has the same command.
  ln -s "$(find "$(dirname "$etcd")"/etcd{utl,ctl} -maxdepth 0 2>/dev/null | head -n 1)" "$state/bin/etcdutl"
  cat >"$state/bin/ssh" <<TXT
#!/bin/sh
case \$2 in
  *pkill*) kill -KILL "\$(cat "$state/process-\${1##*.}.pid")" ;;
  *systemctl*) kill -TERM "\$(cat "$state/process-1\${1##*.}.pid")" ;;
  *) exit 127 ;;
esac
TXT
  chmod +x "$state/bin/ssh"
  PATH=$state/bin:$PATH
}

api() { curl -s --noproxy '*' --unix-socket "$state/api" "${@:2}" "http://localhost$1"; }

# Prints the time and the name of each acknowledged create. Unlike kubectl, curl never retries.
create_forever() {
  local number
  for ((number = 0; number < 100000; number++)); do
    api "$maps" --fail --max-time 30 -o /dev/null -H 'Content-Type: application/json' \
      -d "{\"metadata\":{\"name\":\"map-$number\"}}" && echo "${EPOCHREALTIME/,/.} map-$number"
    sleep 0.05
  done
}

start_clients() {
  kubectl --kubeconfig="$state/super-admin.conf" proxy --unix-socket="$state/api" >"$state/proxy.log" 2>&1 &
  processes[proxy]=$!
  within 60 api "$maps" --fail
  curl -sN --noproxy '*' --unix-socket "$state/api" "http://localhost$maps?watch=true&timeoutSeconds=3000" >"$state/watched" &
  processes[watch]=$!
  create_forever >>"$state/created" &
  processes[writer]=$!
}

has_created() { (($(wc -l <"$state/created") >= $1)); }

await_creates() { within 120 has_created $(($(wc -l <"$state/created") + 20)); }

# contains_all FILE: whether it names every object in the file "acknowledged".
contains_all() {
  local missing
  missing=$({ grep -o '"name":"map-[0-9]*"' "$1" || true; } | cut -d'"' -f4 | sort | comm -13 - "$state/acknowledged")
  [ -z "$missing" ] || { echo "missing: $missing" | head -n 5 && return 1; }
}

# verify TITLE FIRST_LINE
verify() {
  await_creates
  cut -d' ' -f2 "$state/created" | sort >"$state/acknowledged"
  within 60 contains_all "$state/watched"
  # From the store itself, because the API server lists from its cache.
  client keelson get /registry/configmaps/default/ --prefix --keys-only | sed 's|.*/\(.*\)|"name":"\1"|' >"$state/stored"
  contains_all "$state/stored" || fail "$1: acknowledged objects are missing in the store"
  kill -0 "${processes[0]}" || fail "$1: the API server has exited"
  kill -0 "${processes[watch]}" || fail "$1: the watch has ended"
  ! grep -o '"name":"map-[0-9]*"' "$state/watched" | sort | uniq -d | grep . || fail "$1: the watch repeated events"
  say "$1: $(tail -n "+$2" "$state/created" | awk '
    NR > 1 && $1 - last > longest { longest = $1 - last } { last = $1 }
    END { printf "%d creates, none lost; writes paused for %.1f s", NR, longest }')"
}

# has_event ENDPOINTS
has_event() { endpoints=$1 client keelson get /registry/events/default/probe --keys-only | grep -q probe; }

events() {
  local node
  start_keelson
  api_server "$(block overrides | tr -d ' ' | localize 1)"
  echo '{"apiVersion":"v1","kind":"Event","metadata":{"name":"probe"},"involvedObject":{"namespace":"default"}}' >"$state/event"
  within 60 kube create --validate=false -f "$state/event"
  has_event "$(variable NEW)" || fail 'the Event is not in Keelson'
  ! has_event "$endpoints" || fail 'the Event is in etcd'
  end 0
  for node in 1 2 3; do
    end $((10 + node))
    rm -rf --one-file-system "${state:?}/m$node/keelson"
  done
  say 'events: stored in Keelson, and not in etcd'
}

move() {
  local node from
  api_server
  start_clients
  await_creates
  launch "$migrate" 1 "$(block 'keelson migrate')"
  within 120 has_printed 'restore the new members'
  for node in 1 2 3; do run "$node" 'keelson snapshot restore'; done
  start_keelson
  within 120 has_printed 'revisions.* behind'
  kill -TERM "${processes[migrate]}"
  wait "${processes[migrate]}" || true
  from=$(wc -l <"$state/created")
  run 1 pkill
  grep 'switch clients' "$state/commands.log" >&2
  verify move "$from"
}

back() {
  local node from
  launch "$migrate" 1 "$(block systemctl)"
  within 120 has_printed 'restore the new members'
  from=$(wc -l <"$state/created")
  for node in 1 2 3; do run "$node" etcdutl; done
  for node in 1 2 3; do launch "$node" "$node" "$(block 'etcd --name')"; done
  within 120 has_printed 'switch clients'
  for node in 1 2 3; do
    end "$node"
    start_etcd "$node"
  done
  verify back "$from"
}

[ -n "${ETCD:-}" ] || command -v etcd >/dev/null || skip 'needs etcd'
[ $# -gt 0 ] || set -- events move back
[ -n "${OWN_NETWORK:-}" ] || own_network "$@"
state=$(mktemp -d)
trap stop EXIT
trap 'exit 130' INT TERM
install_programs
certificates
endpoints=$(variable OLD)
for node in 1 2 3; do start_etcd "$node"; done
for step in "$@"; do
  case $step in
    events | move | back) "$step" ;;
    *) fail "unknown step $step" ;;
  esac
done
say 'passed'
