#!/usr/bin/env bash
# Installs control planes on Keelson with kubeadm and the files in docs/start/kubernetes.md. The nodes are
# containers with containerd and a kubelet, on an isolated network. Needs root.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
cd "$root"

usage() {
  cat <<'TXT'
Usage: tools/system-tests/scripts/kubeadm-test.sh [STEP...]     (default: external stacked)

  external  install one node with three external members, then kill the leader
  stacked   install three nodes with one member each: init, join, kill the leader, upgrade, reset
  helm      run the Helm chart on one node: install, scale, delete pods and volumes, upgrade, restore
            (HELM_VERSION=3.19.0 selects Helm 3)
  chart     only install the Helm chart, and write to it (one pod then runs each image in OTHER_IMAGES)
  restores  restore with the chart after lost volumes, namespaces and rollbacks, and upgrade the released chart
            (CASES selects cases of kubeadm-restores.sh)

The default steps take about 15 minutes, helm about 6, and restores about 20.
Requires Docker (deploy/compose.sh install daemon) and micromamba.
Exit codes: 0 passed, 1 failed, 77 skipped because this machine cannot run the test.
Set KEEP=1 to keep the containers for inspection. The next run removes them.
Set CHART=DIR/keelson to test an unpacked chart instead of deploy/helm/keelson.
Set IMAGE=NAME to test an existing image instead of building keelson:local.
Set IMAGE=source to build the image with Maven inside Docker.
TXT
}

say() { printf 'kubeadm-test: %s\n' "$1" >&2; }

skip() {
  say "skipped: $1"
  exit 77
}

fail() {
  say "$1"
  exit 1
}

older=1.33.4 newest=1.34.3
page=docs/start/kubernetes.md
name=keelson-kubeadm
# Of RFC 2544. Members of their own end in 11 to 13, nodes in 21 to 23.
subnet=198.18.9
registry=localhost/kubernetes
# The name under which the newest kubeadm looks for it; containerd.toml has it too.
pause=$registry/pause:3.10.1
token=abcdef.0123456789abcdef
certificate_key=$(printf '%064d' 1)
# What a container lacks of a machine.
ignored='[SystemVerification, Swap, NumCPU, FileContent--proc-sys-net-ipv4-ip_forward]'

# --- The page

# block WORD: the file of the page that has this word.
block() {
  awk -v word="$1" '
    /^ *```yaml/ { text = ""; inside = index($0, "`"); next }
    /^ *```/ && inside { inside = 0; if (index(text, word)) { printf "%s", text; exit } }
    inside { text = text substr($0, inside) "\n" }' "$page" | grep . || fail "$page has no code block that contains $1"
}

# The names that the page gives to Keelson's image: the first build, then the next.
tags() { sed -n 's/^ *docker tag keelson:local //p' "$page"; }

# --- Images

# component_image IMAGE FOLDER PROGRAM
component_image() {
  printf '%s\n' 'FROM keelson-base:local' "COPY $3 /usr/local/bin/" >"$state/Dockerfile"
  tar -c -C "$state" Dockerfile -C "$2" "$3" | quietly docker build -t "$1" -
}

# All that the nodes run, in one file.
images() {
  local release program tag all=("$pause")
  if [ -n "${IMAGE:-}" ]; then quietly deploy/compose.sh base; else quietly deploy/compose.sh images; fi
  quietly docker build --network host -t "$name-node:local" tools/system-tests/kubernetes/node
  printf '%s\n' 'FROM keelson-base:local' 'CMD ["sleep", "infinity"]' | quietly docker build -t "$pause" -
  for release in "${releases[@]}"; do
    tools/system-tests/scripts/kubernetes-test.sh programs "$release"
    [ -d ".keelson/kubernetes-$release" ] || skip 'needs Kubernetes from conda-forge, not from the PATH'
    for program in kube-apiserver kube-controller-manager kube-scheduler; do
      all+=("$registry/$program:v$release")
      component_image "${all[-1]}" "$root/.keelson/kubernetes-$release/bin" "$program"
    done
  done
  for tag in $(tags); do
    docker tag "${IMAGE:-keelson:local}" "$tag"
    all+=("$tag")
  done
  docker save -o "$state/images.tar" "${all[@]}"
  tags | xargs docker rmi >/dev/null
}

# --- Machines

# run NUMBER OPTION... IMAGE [ARGUMENT...]
run() {
  local number=$1
  shift
  quietly docker run -d --name "$name-$number" --hostname "n$number" --label "$name" --network "$name" \
    --ip "$subnet.$number" --dns 127.0.0.1 -v "$state:/shared:ro" "$@"
}

# on NUMBER COMMAND...
on() { docker exec -i "$name-$1" "${@:2}"; }

# As a package manager would.
install_release() {
  on "$1" ln -sf "/programs/kubernetes-$2/bin/"{kubeadm,kubelet,kubectl} /usr/local/bin/
}

# node NUMBER RELEASE
node() {
  run "$1" --cap-add={SYS_ADMIN,NET_ADMIN,SYS_PTRACE} --security-opt={seccomp,apparmor}=unconfined \
    --cgroupns private --init --tmpfs /run:exec -v "$root/.keelson:/programs:ro" "$name-node:local"
  install_release "$1" "$2"
  within 30 on "$1" ctr version
  quietly on "$1" ctr -n k8s.io images import /shared/images.tar
}

remove_machines() {
  docker ps -aq --filter "label=$name" | xargs -r docker rm -f -v >/dev/null
}

# --- kubeadm

# Of one node, in the file for init or for join.
registration() { echo "nodeRegistration: {imagePullPolicy: Never, ignorePreflightErrors: $ignored}"; }

# for_this_test RELEASE: the page's file, with what only this test needs: no image comes from outside.
for_this_test() {
  local line
  while IFS= read -r line; do
    echo "$line"
    case $line in
      'kind: InitConfiguration')
        registration
        echo "bootstrapTokens: [{token: $token}]"
        echo "certificateKey: '$certificate_key'"
        echo 'skipPhases: [addon]'
        ;;
      'kind: ClusterConfiguration')
        echo "kubernetesVersion: v$1"
        echo "imageRepository: $registry"
        echo "controlPlaneEndpoint: $subnet.21:6443"
        echo 'proxy: {disabled: true}'
        echo 'dns: {disabled: true}'
        ;;
    esac
  done
  cat tools/system-tests/kubernetes/node/kubelet.yaml
}

# By the file on standard input.
init() {
  on 21 tee /etc/kubeadm.yaml >/dev/null
  quietly on 21 kubeadm init --config /etc/kubeadm.yaml --upload-certs
}

join() {
  on "$1" tee /etc/kubeadm.yaml >/dev/null <<TXT
$(block JoinConfiguration)
$(registration)
discovery: {bootstrapToken: {apiServerEndpoint: "$subnet.21:6443", token: $token, unsafeSkipCAVerification: true}}
controlPlane: {certificateKey: '$certificate_key'}
TXT
  quietly on "$1" kubeadm join --config /etc/kubeadm.yaml
}

kube() { on 21 kubectl --kubeconfig /etc/kubernetes/admin.conf "$@" </dev/null; }

are_ready() { [ "$(kube get deployment web -o 'jsonpath={.status.readyReplicas}')" = "$1" ]; }

deploy() {
  within 60 kube taint nodes --all node-role.kubernetes.io/control-plane-
  quietly kube create deployment web --image "$pause" --replicas 2
  within 120 are_ready 2
}

scale() {
  within 60 kube scale deployment web --replicas "$1"
  within 120 are_ready "$1"
}

# leader NUMBER...: the machine whose member leads.
leader() {
  local number
  for number in "$@"; do
    # shellcheck disable=SC2016 # For the shell inside.
    if on "$number" bash -c 'exec 3<>/dev/tcp/127.0.0.1/2381 && printf "GET /metrics HTTP/1.0\r\n\r\n" >&3 &&
      grep -q "^etcd_server_is_leader 1" <&3' </dev/null 2>/dev/null; then
      echo "$number"
      return
    fi
  done
  return 1
}

# --- Members of their own

external() {
  local number keys cluster=m1=https://$subnet.11:2380,m2=https://$subnet.12:2380,m3=https://$subnet.13:2380
  quietly ./keelson certificates "$state/certs" "m1=$subnet.11" "m2=$subnet.12" "m3=$subnet.13"
  chown -R 10001 "$state/certs"
  for number in 1 2 3; do
    keys=/shared/certs/m$number
    run "1$number" -e HEALTH_PORT=2381 "${IMAGE:-keelson:local}" server "--name=m$number" "--initial-cluster=$cluster" \
      --{listen,advertise}-client-urls="https://$subnet.1$number:2379" \
      --{listen,initial-advertise}-peer-urls="https://$subnet.1$number:2380" \
      --{,peer-}cert-file="$keys.crt" --{,peer-}key-file="$keys.key" --{,peer-}trusted-ca-file=/shared/certs/ca.crt \
      --{,peer-}client-cert-auth --listen-metrics-urls=http://127.0.0.1:2381 --watch-progress-notify-interval=5s
  done
  node 21 "$newest"
  on 21 install -D /shared/certs/ca.crt /etc/kubernetes/pki/etcd/ca.crt
  on 21 install /shared/certs/root.crt /etc/kubernetes/pki/apiserver-etcd-client.crt
  on 21 install /shared/certs/root.key /etc/kubernetes/pki/apiserver-etcd-client.key
  { printf 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n---\n' && block 'external:'; } |
    sed "s/10\.0\.0\./$subnet.1/g" | for_this_test "$newest" | init
  deploy
  say "kubeadm $newest installed a node with external members, and pods are running"
  number=$(leader 11 12 13) || fail 'no leader found'
  docker kill "$name-$number" >/dev/null
  scale 4
  say 'the leader was killed, and new pods are running'
}

# --- A member on each node

ctl() {
  local pki=/etc/kubernetes/pki/etcd
  kube exec -n kube-system etcd-n21 -- etcdctl --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key \
    --endpoints https://127.0.0.1:2379 "$@"
}

voters_are() { [ "$(ctl member list | grep -c ', started, .*, false$')" = "$1" ]; }

# members_run IMAGE: each of the three pods has it, and is ready.
members_run() {
  [ "$(kube get pods -n kube-system -l component=etcd \
    -o 'jsonpath={range .items[*]}{.spec.containers[0].image} {.status.containerStatuses[0].ready}{"\n"}{end}' |
    grep -cxF "$1 true")" = 3 ]
}

upgrade() {
  local image=$1 number
  kube get configmap -n kube-system kubeadm-config -o yaml |
    sed "s/imageTag: .*/imageTag: ${image##*:}/" >"$state/changed.yaml"
  quietly kube replace -f /shared/changed.yaml
  install_release 21 "$newest"
  # There is no CoreDNS, and the pause image lacks the program that kubeadm's health check runs.
  quietly on 21 kubeadm upgrade apply "v$newest" --yes --patches /etc/kubernetes/patches \
    --ignore-preflight-errors CoreDNSUnsupportedPlugins,CoreDNSMigration,CreateJob
  for number in 22 23; do
    install_release "$number" "$newest"
    quietly on "$number" kubeadm upgrade node --patches /etc/kubernetes/patches
  done
}

stacked() {
  local number id first next
  { read -r first && read -r next; } < <(tags) || fail "$page does not name two builds of the image"
  for number in 21 22 23; do
    node "$number" "$older"
    on "$number" mkdir -p /etc/kubernetes/patches
    block securityContext | on "$number" tee /etc/kubernetes/patches/etcd.yaml >/dev/null
  done
  block 'local:' | for_this_test "$older" | init
  join 22
  join 23
  within 60 voters_are 3
  within 120 members_run "$first"
  deploy
  say "kubeadm $older installed three nodes with one member each, and pods are running"

  number=$(leader 21 22 23) || fail 'no leader found'
  id=$(kube get pod -n kube-system "etcd-n$number" -o 'jsonpath={.status.containerStatuses[0].containerID}')
  on "$number" ctr -n k8s.io tasks kill --signal KILL "${id##*/}"
  scale 4
  within 120 members_run "$first"
  say 'the leader was killed, new pods are running, and its kubelet restarted it'

  upgrade "$next"
  within 120 members_run "$next"
  scale 5
  say "kubeadm upgraded the nodes to $newest, and their members to $next"

  quietly kube drain n23 --ignore-daemonsets --timeout 120s
  quietly on 23 kubeadm reset --force
  within 60 voters_are 2
  scale 6
  say 'kubeadm reset a node and removed its member'
}

# --- The Helm chart

# shellcheck source=tools/system-tests/scripts/kubeadm-helm.sh
. tools/system-tests/scripts/kubeadm-helm.sh
# shellcheck source=tools/system-tests/scripts/kubeadm-restores.sh
. tools/system-tests/scripts/kubeadm-restores.sh

# --- The whole

# quietly COMMAND...: its output is shown if it fails.
quietly() {
  "$@" >"$state/tried" 2>&1 || fail "$*: $(tail -n 20 "$state/tried")"
  cat "$state/tried" >>"$state/log"
}

# within SECONDS COMMAND...: waits for a command to succeed.
within() {
  local end=$((SECONDS + $1))
  until "${@:2}" >"$state/tried" 2>&1 </dev/null; do
    ((SECONDS < end)) || fail "timed out after $1 s: ${*:2}: $(tail -n 1 "$state/tried")"
    sleep 1
  done
}

remove_all() {
  remove_machines
  docker network rm "$name" >/dev/null 2>&1 || true
  rm -rf --one-file-system "${state:?}"
}

[ $# -gt 0 ] || set -- external stacked
releases=("$newest")
for step in "$@"; do
  case $step in
    external | helm | chart | restores) ;;
    stacked) releases=("$older" "$newest") ;;
    -h | --help | help) usage && exit ;;
    *) usage >&2 && fail "unknown step $step" ;;
  esac
done
[ "$(id -u)" -eq 0 ] || skip 'needs root'
docker info >/dev/null 2>&1 || skip 'needs Docker; run deploy/compose.sh install daemon'

# All clones use the same names of containers.
exec 6>"/run/lock/$name"
flock -n 6 || { say 'waiting for another run of this script' && flock 6; }

export DOCKER_BUILDKIT=0
state=$root/.keelson/kubeadm
remove_all
[ -n "${KEEP:-}" ] || trap remove_all EXIT
trap 'exit 130' INT TERM
mkdir -p "$state"
if [ "${IMAGE:-}" = source ]; then
  quietly deploy/compose.sh base
  source_image
  IMAGE=keelson:source
fi
images
docker network create --internal --subnet "$subnet.0/24" "$name" >/dev/null
for step in "$@"; do
  remove_machines
  case $step in
    helm) helm_chart ;;
    chart) mixed_images ;;
    *) "$step" ;;
  esac
done
say 'passed'
