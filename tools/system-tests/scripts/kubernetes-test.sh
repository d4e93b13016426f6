#!/usr/bin/env bash
# Runs the Kubernetes API server on three Keelson members. The members use kubeadm's certificates, flags and
# join procedure, and all connections use mutual TLS.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)

usage() {
  cat <<'TXT'
Usage: tools/system-tests/scripts/kubernetes-test.sh [COMMAND]

  test [VERSION]  write objects of every kind while leaders are killed, stopped and paused
                  (the default command; VERSION defaults to the newest tested Kubernetes)
  chart           only install the Helm chart's variants, which test also does at its end
  up              keep the members and the API server running for kubectl until Ctrl-C
  programs        only install the Kubernetes binaries
  storage         run Kubernetes' own storage tests from a newer API server
  k3s             test kine, which k3s uses to connect and to store its bootstrap data

The binaries come from the PATH, or from conda-forge through micromamba. The commands storage and k3s
compile Go code, which takes minutes the first time.
Exit codes: 0 passed, 1 failed, 77 skipped because this machine cannot run the test.
Set PORT_BASE=N to use the ports N to N+32 (default 23790, or 23830 with another VERSION).
TXT
}

say() { printf 'kubernetes-test: %s\n' "$1" >&2; }

skip() {
  say "skipped: $1"
  exit 77
}

fail() {
  say "$1"
  if [ -n "$state" ]; then
    tail -n 20 "$state"/*.log >&2 || true
  fi
  exit 1
}

keelson=${NATIVE_PROGRAM:-$root/keelson}
newest=1.34.3
release=${2:-$newest}
go_tests=$root/.keelson/kubernetes-${1:-test}
place=$root/.keelson/kubernetes-$release
# Two versions may be tested at once.
if [ "$release" = "$newest" ]; then
  base=${PORT_BASE:-23790}
else
  base=${PORT_BASE:-23830}
fi
api_port=$((base + 2))
state=
endpoints=
types=
# By the number of the member; 0 is the API server, 4 a watch, 5 the controller manager.
processes=()

# --- Programs

has_programs() {
  local program
  for program in kube-apiserver kube-controller-manager kubeadm kubectl; do
    command -v "$program" >/dev/null || return 1
  done
}

programs() {
  if [ "$release" = "$newest" ] && has_programs; then
    return
  fi
  export PATH=$place/bin:$PATH
  if [ -d "$place" ] && has_programs; then
    return
  fi
  command -v micromamba >/dev/null ||
    skip 'needs the Kubernetes binaries on the PATH, or micromamba to install them'
  say "installing Kubernetes $release from conda-forge"
  mkdir -p "$root/.keelson"
  if ! micromamba create -y -q -p "$place" --override-channels -c conda-forge \
    "kubernetes-server=$release" "kubernetes-client=$release" >"$place.log" 2>&1; then
    rm -rf --one-file-system "${place:?}"
    skip "failed to install Kubernetes with micromamba: $(tail -n 1 "$place.log")"
  fi
  has_programs || fail "kubernetes-server $release is missing a required binary"
}

# compile_go_tests MODULE
compile_go_tests() {
  command -v go >/dev/null || skip 'needs Go'
  mkdir -p "$root/.keelson"
  cd "$root/tools/system-tests/kubernetes/$1"
  go list -m >"$go_tests.log" 2>&1 || skip "needs a different Go version: $(tail -n 1 "$go_tests.log")"
  CGO_ENABLED=0 go test -c -ldflags='-s -w' -o "$go_tests" . || fail "the tests of $1 do not compile"
  cd "$root"
}

# Where the machine allows it, in a network of its own: its ports are free there, and nothing leaves it.
own_network() {
  local rights=()
  [ "$(id -u)" -eq 0 ] || rights=(--map-root-user)
  if unshare --net "${rights[@]}" ip link set lo up 2>/dev/null; then
    # shellcheck disable=SC2016 # For the shell inside.
    OWN_NETWORK=1 exec unshare --net "${rights[@]}" \
      bash -c 'ip link set lo up && exec "$@"' network "$0" "$@"
  fi
}

# --- Certificates

# A node of its own address on loopback. Its ports differ too: all members listen on 127.0.0.1 as well.
address() { printf '127.0.1.%s' "$1"; }
client_url() { printf 'https://%s:%s' "$(address "$1")" "$((base + 10 * $1))"; }
peer_url() { printf 'https://%s:%s' "$(address "$1")" "$((base + 10 * $1 + 1))"; }
metrics_port() { printf '%s' "$((base + 10 * $1 + 2))"; }

kubeadm_config() {
  # 192.0.2.1 is for documentation: it gets into certificates, and is never called.
  cat <<TXT
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1, bindPort: $api_port}
nodeRegistration: {name: m$1, criSocket: unix:///nowhere.sock}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$release
certificatesDir: $state/m$1/pki
controlPlaneEndpoint: 127.0.0.1:$api_port
etcd:
  local:
    serverCertSANs: [$(address "$1")]
    peerCertSANs: [$(address "$1")]
TXT
}

# The first node has the authorities. Others get them as kubeadm's guide says, and own certificates.
certificates() {
  local number node
  for number in 1 2 3; do
    node=$state/m$number
    mkdir -p "$node/pki/etcd"
    kubeadm_config "$number" >"$node/kubeadm.yaml"
    if [ "$number" = 1 ]; then
      kubeadm init phase certs all --config "$node/kubeadm.yaml"
      kubeadm init phase kubeconfig super-admin --config "$node/kubeadm.yaml" --kubeconfig-dir "$state"
    else
      cp "$state"/m1/pki/etcd/ca.* "$node/pki/etcd/"
      kubeadm init phase certs etcd-server --config "$node/kubeadm.yaml"
      kubeadm init phase certs etcd-peer --config "$node/kubeadm.yaml"
    fi
  done >"$state/kubeadm.log" 2>&1 || fail 'kubeadm failed to create certificates'
}

# --- Members

# member NUMBER INITIAL_CLUSTER [FLAG...]: starts it with the flags of kubeadm's pod, and with backups.
member() {
  local number=$1 cluster=$2 node=$state/m$1 port=$((base + 10 * $1))
  local pki=$node/pki/etcd
  shift 2
  etcd \
    --advertise-client-urls="$(client_url "$number")" \
    --backup-dir="$state/backups" \
    --cert-file="$pki/server.crt" \
    --client-cert-auth=true \
    --data-dir="$node/etcd" \
    --feature-gates=InitialCorruptCheck=true \
    --initial-advertise-peer-urls="$(peer_url "$number")" \
    --initial-cluster="$cluster" \
    "$@" \
    --key-file="$pki/server.key" \
    --listen-client-urls="https://127.0.0.1:$port,$(client_url "$number")" \
    --listen-metrics-urls="http://127.0.0.1:$(metrics_port "$number")" \
    --listen-peer-urls="$(peer_url "$number")" \
    --name="m$number" \
    --peer-cert-file="$pki/peer.crt" \
    --peer-client-cert-auth=true \
    --peer-key-file="$pki/peer.key" \
    --peer-trusted-ca-file="$pki/ca.crt" \
    --snapshot-count=10000 \
    --trusted-ca-file="$pki/ca.crt" \
    --watch-progress-notify-interval=5s \
    >>"$state/m$number.log" 2>&1 &
  processes[number]=$!
}

# As kubeadm calls it: as the client of its health checks.
ctl() { client etcdctl "$@"; }

# client PROGRAM ARGUMENT...: on a busy machine, the TLS handshake of a new JVM exceeds the default timeouts.
client() {
  local pki=$state/m1/pki/etcd program=$1
  shift
  "$program" --endpoints="$endpoints" --cacert="$pki/ca.crt" --cert="$pki/healthcheck-client.crt" \
    --key="$pki/healthcheck-client.key" --dial-timeout=1m --command-timeout=1m "$@"
}

ask() { curl -sS --noproxy '*' --max-time 5 "http://127.0.0.1:$(metrics_port "$1")/$2"; }

is_ready() { ask "$1" readyz | grep -qx ok; }

# Refused until all before it have been connected for five seconds.
add_learner() {
  ctl member add "m$1" --learner --peer-urls="$(peer_url "$1")" >"$state/added"
}

promote() {
  local id
  id=$(ctl member list | awk -F', ' -v url="$(peer_url "$1")" '$4 == url { print $1 }')
  ctl member promote "$id"
}

# The first member is a cluster of its own; each other one joins as a learner, and is promoted.
members() {
  local number cluster
  endpoints=$(client_url 1)
  member 1 "m1=$(peer_url 1)"
  within 60 is_ready 1
  for number in 2 3; do
    within 60 add_learner "$number"
    cluster=$(sed -n 's/^ETCD_INITIAL_CLUSTER="\(.*\)"$/\1/p' "$state/added")
    member "$number" "$cluster" --initial-cluster-state=existing
    within 60 promote "$number"
    within 60 is_ready "$number"
  done
  endpoints=$(client_url 1),$(client_url 2),$(client_url 3)
  say "three members are ready: $endpoints"
}

# Prints the number of the member that leads; fails while none does.
leader() {
  local number
  for number in 1 2 3; do
    # Read to the end: curl would fail otherwise.
    if ask "$number" metrics 2>/dev/null | grep '^etcd_server_is_leader 1' >/dev/null; then
      echo "$number"
      return
    fi
  done
  return 1
}

# --- Kubernetes

# api_server [FLAG...]
# shellcheck disable=SC2120 # kubernetes-migration-test.sh passes flags.
api_server() {
  local pki=$state/m1/pki
  kube-apiserver \
    --advertise-address=192.0.2.1 \
    --bind-address=127.0.0.1 \
    --allow-privileged=true \
    --authorization-mode=Node,RBAC \
    --client-ca-file="$pki/ca.crt" \
    --enable-admission-plugins=NodeRestriction \
    --etcd-cafile="$pki/etcd/ca.crt" \
    --etcd-certfile="$pki/apiserver-etcd-client.crt" \
    --etcd-keyfile="$pki/apiserver-etcd-client.key" \
    --etcd-servers="$endpoints" \
    --event-ttl=20s \
    --feature-gates=WatchList=true \
    --secure-port="$api_port" \
    --service-account-issuer=https://kubernetes.default.svc.cluster.local \
    --service-account-key-file="$pki/sa.pub" \
    --service-account-signing-key-file="$pki/sa.key" \
    --service-cluster-ip-range=10.96.0.0/12 \
    --tls-cert-file="$pki/apiserver.crt" \
    --tls-private-key-file="$pki/apiserver.key" \
    "$@" \
    >"$state/kube-apiserver.log" 2>&1 &
  processes[0]=$!
  # Not only its first answer: the controller manager gives up after ten seconds.
  within 90 kube get --raw /readyz
  say "the API server is ready: KUBECONFIG=$state/super-admin.conf"
}

controllers() {
  local pki=$state/m1/pki
  kube-controller-manager \
    --kubeconfig="$state/super-admin.conf" \
    --leader-elect=false \
    --root-ca-file="$pki/ca.crt" \
    --secure-port=0 \
    --service-account-private-key-file="$pki/sa.key" \
    --use-service-account-credentials=true \
    >"$state/kube-controller-manager.log" 2>&1 &
  processes[5]=$!
}

kube() {
  kubectl --kubeconfig="$state/super-admin.conf" --cache-dir="$state/cache" --request-timeout=20s "$@"
}

# May be repeated when its answer was lost.
write() { kube patch configmap survivor -p "{\"data\":{\"value\":\"$1\"}}"; }

saw() { grep -qx "survivor $1" "$state/watched.log"; }

objects() {
  local number
  for number in $(seq 20); do
    printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"o%s","labels":{"of":"test"}}}\n' "$number"
  done | kube create --validate=false -f - >"$state/created.log" 2>&1 || fail 'failed to create objects'
  # In pages of seven.
  [ "$(kube get configmaps -l of=test --chunk-size=7 -o name | wc -l)" = 20 ] || fail 'a list is incomplete'
  kube delete configmaps -l of=test --wait=false >/dev/null
  [ -z "$(kube get configmaps -l of=test -o name)" ] || fail 'deleted objects are still listed'
  kube create configmap survivor >/dev/null || fail 'failed to create an object'
  ! kube create configmap survivor >/dev/null 2>&1 || fail 'creating a duplicate object succeeded'
}

# Prints what kubectl tells of the types whose objects can be written and listed.
types() { kube api-resources --verbs=create,list "$@"; }

# listed TEMPLATE: a line for each object of every type. The API server answers from its caches.
listed() {
  kube get "$types" --all-namespaces --chunk-size=0 -o "jsonpath={range .items[*]}$1{\"\\n\"}{end}"
}

# Those of tools/system-tests/kubernetes/objects.yaml whose kinds this version has.
known_objects() {
  kube api-resources --no-headers | awk '
    function value(name) {
      return match($0, name ": [^ ,\n]+") ? substr($0, RSTART + length(name) + 2, RLENGTH - length(name) - 2) : ""
    }
    NR == FNR { known[$(NF - 2) " " $NF]; next }
    value("apiVersion") ~ /^example.com/ || value("apiVersion") " " value("kind") in known { print "---\n" $0 }
  ' - RS='---\n' "$root/tools/system-tests/kubernetes/objects.yaml"
}

all_kinds_are_listed() {
  local wanted missing
  wanted=$(types --no-headers | awk '{ print $NF }' | sort -u)
  missing=$(comm -23 <(echo "$wanted") <(listed '{.kind}' | sort -u) | paste -s -d,)
  [ -z "$missing" ] || echo "no objects are listed for $missing"
  [[ -n $wanted && -z $missing ]]
}

kinds() {
  local objects=$state/objects.yaml streamed
  known_objects >"$objects" || fail 'the API server does not list its kinds'
  within 60 kube apply --server-side -f "$objects"
  types=$(types -o name | paste -s -d,)
  # Controllers create some of them, such as the Deployment's ReplicaSet.
  within 60 all_kinds_are_listed
  # A field belongs to who has applied it.
  if sed 's/first/second/' "$objects" | kube apply --server-side --field-manager=other -f - >"$state/tried" 2>&1; then
    fail 'server-side apply overwrote a field that another manager owns'
  fi
  grep -Eq 'conflicts? with "kubectl"' "$state/tried" || fail "no conflict was reported: $(tail -n 1 "$state/tried")"
  # As a stream, which tells where the list ends and goes on with changes.
  streamed=$(kube get --raw "/api/v1/secrets?watch=true&sendInitialEvents=true&allowWatchBookmarks=true\
&resourceVersionMatch=NotOlderThan&timeoutSeconds=1")
  [ "$(grep -c '"type":"ADDED"' <<<"$streamed")" = "$(kube get secrets --all-namespaces -o name | wc -l)" ] ||
    fail 'a streamed list is incomplete'
  grep -q 'k8s.io/initial-events-end' <<<"$streamed" || fail 'a streamed list has no end bookmark'
}

# Compares what the API server lists with the members' keys, by the revision of the last change: each
# object has its own. Some keys are no objects.
caches_are_right() {
  ctl get /registry/ --prefix --keys-only -w fields | awk -F ' : ' '
    $1 == "\"Key\"" { object = $2 !~ "^\"/registry/(ranges|masterleases)/" }
    $1 == "\"ModRevision\"" && object { print $2 }' | sort >"$state/stored"
  listed '{.metadata.resourceVersion}' | sort -u >"$state/listed"
  [ -s "$state/stored" ] && diff "$state/stored" "$state/listed"
}

# fault KIND: of the member that leads, so that each of them has its turn.
fault() {
  local kind=$1 victim from=$SECONDS cluster
  cluster=m1=$(peer_url 1),m2=$(peer_url 2),m3=$(peer_url 3)
  victim=$(leader) || fail 'no leader found'
  case $kind in
    killed) end "$victim" ;;
    stopped)
      kill "${processes[victim]}"
      wait "${processes[victim]}" || true
      ;;
    paused) kill -STOP "${processes[victim]}" ;;
  esac
  within 60 write "$kind"
  say "m$victim, the leader, was $kind; writes resumed within $((SECONDS - from)) s"
  if [ "$kind" = paused ]; then
    kill -CONT "${processes[victim]}"
  else
    within 30 saw "$kind"
    within 30 caches_are_right
    member "$victim" "$cluster"
  fi
  within 60 is_ready "$victim"
  within 60 saw "$kind"
  within 30 caches_are_right
}

create_shop() {
  {
    kube create namespace shop &&
      kube -n shop create deployment web --image=nginx --replicas=2 &&
      kube -n shop create service clusterip web --tcp=80 &&
      kube -n shop create secret generic password --from-literal=password=swordfish
  } >"$state/tried" 2>&1 || fail "$(tail -n 1 "$state/tried")"
}

# shop KINDS: each object with its UID, and with its address or data if it has any.
shop() {
  kube -n shop get "$1" -o "jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid} \
{.spec.clusterIP}{.data.password}{\"\n\"}{end}"
}

# Without objects that have an owner: the garbage collector remembers deleted owners, and controllers
# may see an owner first, so Kubernetes may replace those.
shop_objects() {
  kube get namespace shop -o 'jsonpath={.metadata.uid} {.status.phase}{"\n"}' &&
    shop deployments,services,secrets
}

shop_has_pods() { [ "$(shop pods | wc -l)" -ge 2 ]; }

shop_is_back() { shop_objects | diff "$state/shop" -; }

revision() {
  within 30 ctl get none -w fields
  awk '$1 == "\"Revision\"" { print $3 }' "$state/tried"
}

# At a revision of its own, so that it can be repeated.
compact() {
  local written
  written=$(ctl put compacted now -w fields | awk '$1 == "\"Revision\"" { print $3 }') &&
    ctl compaction "$written"
}

# undo_shop REVISION: after a compaction, so that only the backups have the objects.
undo_shop() {
  within 30 compact
  client "$keelson" undo '/registry/**/shop/' /registry/namespaces/shop --to="$1" --yes >"$state/undo.log" 2>&1 ||
    fail 'keelson undo failed'
  grep -q 'Reading the backups' "$state/undo.log" || fail 'keelson undo did not read the backups'
  within 60 shop_is_back
  [ "$(grep -c /registry/pods/shop/ "$state/undo.log")" -ge 2 ] || fail 'keelson undo did not restore the pods'
  grep -q /registry/replicasets/shop/ "$state/undo.log" || fail 'keelson undo did not restore the ReplicaSet'
  say 'a deleted namespace came back from the backups, with the same UIDs, service address and secret'
}

use() {
  local kind before
  [ "$(kube get --raw /readyz/etcd)" = ok ] || fail 'the API server reports the members as unhealthy'
  objects
  kinds
  create_shop
  # As a list: for one named object, kubectl drops a change made between its read and its watch.
  kubectl --kubeconfig="$state/super-admin.conf" --cache-dir="$state/cache" get configmaps --watch \
    --field-selector=metadata.name=survivor \
    -o 'jsonpath={.metadata.name} {.data.value}{"\n"}' >"$state/watched.log" 2>"$state/watch.log" &
  processes[4]=$!
  within 30 write before
  within 30 saw before
  within 30 caches_are_right
  say "$(wc -l <"$state/listed") objects of $(tr , '\n' <<<"$types" | wc -l) types were written and listed"
  runaway_resource
  for kind in killed stopped paused; do
    fault "$kind"
  done
  within 60 event_has_ended
  within 60 shop_has_pods
  shop_objects >"$state/shop"
  before=$(revision)
  kube delete namespace kinds shop --timeout=90s >"$state/tried" 2>&1 || fail "$(tail -n 1 "$state/tried")"
  [[ $(ctl get /registry/ --prefix --keys-only) != */kinds* ]] || fail 'keys remain after a namespace was deleted'
  say 'an event expired with its lease, and a namespace was deleted with its content'
  undo_shop "$before"
}

# Without Helm, the rest of the test still counts.
install_chart() {
  local result=0
  "$root/tools/system-tests/scripts/helm-test.sh" install "$state/super-admin.conf" || result=$?
  [ "$result" = 0 ] || [ "$result" = 77 ] || fail 'the Helm chart failed its test'
}

# ships NAME COUNT: creates custom resources.
ships() {
  local number
  for number in $(seq "$2"); do
    printf '{"apiVersion":"example.com/v1","kind":"Ship","metadata":{"name":"%s%s"}}\n' "$1" "$number"
  done | kube create --validate=false -f -
}

# The steps of "Stop a runaway resource" in docs/start/kubernetes.md.
runaway_resource() {
  client "$keelson" quota set '/registry/*/' --bytes=1GiB --keys=500000 >"$state/tried" 2>&1 || fail "$(cat "$state/tried")"
  client "$keelson" quota set /registry/example.com/ships/ --keys=10 >"$state/tried" 2>&1 || fail "$(cat "$state/tried")"
  ! ships runaway 20 >"$state/tried" 2>&1 || fail 'a custom resource exceeded its quota'
  grep -m 1 'prefix "/registry/example.com/ships/" uses 10 of 10 keys' "$state/tried" >&2 ||
    fail "the error does not name the quota: $(tail -n 1 "$state/tried")"
  [ "$(kube get ships --all-namespaces -o name | wc -l)" = 10 ] || fail 'the quota did not stop at 10 objects'
  [ -z "$(ctl alarm list)" ] || fail 'a quota raised an alarm'
  within 60 kube run during-runaway --image=none
  # With a finalizer, a delete first makes the object larger.
  kube patch ship runaway1 --type=merge -p '{"metadata":{"finalizers":["example.com/hold"]}}' >/dev/null
  kube delete ships --all --wait=false >/dev/null || fail 'failed to delete objects at their quota'
  kube patch ship runaway1 --type=merge -p '{"metadata":{"finalizers":null}}' >/dev/null
  [ -z "$(kube get ships -o name)" ] || fail 'objects remain after they were deleted at their quota'
  ships later 1 >/dev/null || fail 'deleting objects did not free the quota'
  say 'a runaway resource was stopped at its quota, while a pod was created and its objects were deleted'
}

run_go_tests() {
  local pki=$state/m1/pki
  ETCDCTL_ENDPOINTS=$endpoints ETCDCTL_CACERT=$pki/etcd/ca.crt ETCDCTL_CERT=$pki/apiserver-etcd-client.crt \
    ETCDCTL_KEY=$pki/apiserver-etcd-client.key "$go_tests" -test.v >"$state/go.log" 2>&1 ||
    fail "$(grep -e '--- FAIL' -A 9 "$state/go.log")"
  say "tests that passed: $(grep -c -e '--- PASS' "$state/go.log")"
}

event_has_ended() { ! kube get event one --namespace=kinds; }

# --- The whole

# end NUMBER: kills a process, without the shell's word about it.
end() {
  kill -9 "${processes[$1]}" 2>/dev/null || true
  wait "${processes[$1]}" 2>/dev/null || true
}

# within SECONDS COMMAND...: waits for a command to succeed.
within() {
  local seconds=$1 began=$SECONDS waited
  shift
  for ((waited = 0; waited < 2 * seconds; waited++)); do
    if "$@" >"$state/tried" 2>&1; then
      return
    fi
    sleep 0.5
  done
  fail "timed out after $((SECONDS - began)) s: $*: $(tail -n 1 "$state/tried")"
}

stop() {
  local number
  for number in "${!processes[@]}"; do
    end "$number"
  done
  rm -rf --one-file-system "${state:?}"
}

start_store() {
  state=$(mktemp -d)
  trap stop EXIT
  trap 'exit 130' INT TERM
  mkdir "$state/bin"
  ln -s "$keelson" "$state/bin/etcd"
  ln -s "$keelson" "$state/bin/etcdctl"
  PATH=$state/bin:$PATH
  certificates
  members
}

start() {
  start_store
  api_server
  controllers
}

case ${1:-test} in
  programs) programs ;;
  up)
    programs
    start
    say 'press Ctrl-C to stop'
    wait
    ;;
  test | chart)
    programs
    if [ -z "${OWN_NETWORK:-}" ]; then
      "$root/tools/system-tests/scripts/helm-test.sh" programs || true
      own_network "$@"
    fi
    start
    [ "${1:-}" = chart ] || use
    [ "$release" != "$newest" ] || install_chart
    say 'passed'
    ;;
  storage | k3s)
    programs
    if [ -z "${OWN_NETWORK:-}" ]; then
      compile_go_tests "$1"
      own_network "$@"
    fi
    start_store
    run_go_tests
    ;;
  -h | --help | help) usage ;;
  *) usage >&2 && fail "unknown command $1" ;;
esac
