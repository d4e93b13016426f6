# shellcheck shell=bash disable=SC2154 # Sourced by kubeadm-test.sh, which sets the variables.
# The step "helm": the chart's pods on one node, with CoreDNS, MinIO and local volumes.

helm_version=${HELM_VERSION:-4.2.0}
namespace=charts
domain=charts.svc.cluster.local
# The node's address in the pods' network.
gateway=198.18.10.1

helm_programs() {
  local place=$root/.keelson/coredns
  tools/system-tests/scripts/helm-test.sh programs
  tools/system-tests/scripts/bucket-server.sh
  command -v etcdctl >/dev/null || skip "needs etcd's etcdctl"
  cp "$(command -v etcdctl)" "$(command -v minio || echo .keelson/minio/bin/minio)" "$state/"
  [ -x "$place/bin/coredns" ] ||
    micromamba create -y -q -p "$place" --override-channels -c conda-forge coredns=1.8.4 >"$place.log" 2>&1 ||
    skip "failed to install CoreDNS with micromamba: $(tail -n 1 "$place.log")"
  cp -r "${CHART:-deploy/helm/keelson}" tools/system-tests/helm/{pods.yaml,restores.yaml,writer} "$state/"
}

# certificate NAME EXTENSION: signed by the test's CA.
certificate() {
  quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" \
    -keyout "$state/$1.key" -out "$state/$1.crt" -CA "$state/ca.crt" -CAkey "$state/ca.key" \
    -addext basicConstraints=CA:FALSE -addext "$2"
}

charts() { kube --namespace "$namespace" "$@"; }

helm() {
  on 21 "/programs/helm-$helm_version/bin/helm" --kubeconfig /etc/kubernetes/admin.conf --namespace "$namespace" "$@" </dev/null
}

volumes() {
  local number
  for number in $(seq "$1"); do
    on 21 mkdir -p "/var/lib/volumes/$number" </dev/null
    cat <<TXT
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  storageClassName: local
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /var/lib/volumes/$number}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/os, operator: Exists}]}]}
TXT
  done
}

# helm_node VOLUMES
helm_node() {
  node 21 "$newest"
  on 21 mkdir -p /etc/kubernetes/patches /var/lib/minio/backups
  block securityContext | on 21 tee /etc/kubernetes/patches/etcd.yaml >/dev/null
  # Without leader elections, the control plane survives an overloaded machine.
  { block 'local:' | for_this_test "$newest" && printf 'clusterDNS: [%s]\nsyncFrequency: 5s\n' "$gateway"; } |
    sed -e '/^kind: ClusterConfiguration/a scheduler: {extraArgs: [{name: leader-elect, value: "false"}]}' \
      -e '/^kind: ClusterConfiguration/a controllerManager: {extraArgs: [{name: leader-elect, value: "false"}]}' | init
  within 60 kube taint nodes --all node-role.kubernetes.io/control-plane-
  printf '%s\n' '.:53 {' 'kubernetes cluster.local {' 'kubeconfig /etc/kubernetes/admin.conf' '}' '}' >"$state/Corefile"
  docker exec -d "$name-21" /programs/coredns/bin/coredns -conf /shared/Corefile
  docker exec -d -e MINIO_ROOT_USER=tester -e MINIO_ROOT_PASSWORD=test-secret -e MINIO_UPDATE=off -e MINIO_BROWSER=off \
    "$name-21" sh -c 'echo $$ >/run/minio.pid && exec /shared/minio server /var/lib/minio'
  echo 'nameserver 127.0.0.1' | on 21 tee /etc/resolv.conf >/dev/null
  volumes "$1" >"$state/volumes.yaml"
  quietly kube create -f /shared/volumes.yaml
  quietly kube create namespace charts
  quietly kube label namespace charts pod-security.kubernetes.io/enforce=restricted
  quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=ca \
    -keyout "$state/ca.key" -out "$state/ca.crt"
  certificate member "subjectAltName=DNS:*.store-keelson-headless.$domain,DNS:store-keelson.$domain"
  certificate root extendedKeyUsage=clientAuth
  quietly charts create secret generic tls \
    --from-file={cert.pem=/shared/member.crt,key.pem=/shared/member.key,ca.crt=/shared/ca.crt}
  quietly charts create secret generic s3 --from-literal={AWS_ACCESS_KEY_ID=tester,AWS_SECRET_ACCESS_KEY=test-secret}
}

# as_client COMMAND...: on the node, with the variables for etcdctl.
as_client() {
  on 21 env ETCDCTL_{"ENDPOINTS=https://store-keelson.$domain:2379",CACERT=/shared/ca.crt,CERT=/shared/root.crt} \
    ETCDCTL_{KEY=/shared/root.key,DIAL_TIMEOUT=10s,COMMAND_TIMEOUT=10s} "$@" </dev/null
}

start_writer() {
  on 21 rm -f /run/stop /run/stopped
  as_client setsid --fork sh -c "exec /shared/writer $1 >/dev/null 2>&1"
}

stop_writer() {
  on 21 touch /run/stop
  within 60 on 21 test -e /run/stopped
}

# release install|upgrade IMAGE [OPTION...]
release() {
  quietly helm "$1" store /shared/keelson -f /shared/pods.yaml --timeout 15m --wait \
    --set "image.repository=${2%:*}" --set-string "image.tag=${2##*:}" "${@:3}"
}

pod_ids() { charts get pod store-keelson-{0,1,2} -o 'jsonpath={.items[*].status.containerStatuses[0].containerID}'; }

pods_ready() { [ "$(charts get pods -l app.kubernetes.io/component=etcd --no-headers | grep -c '1/1 *Running')" = "$1" ]; }

has_more_writes() { [ "$(on 21 wc -l /run/acknowledged | cut -d' ' -f1)" -gt "$acknowledged" ]; }

# verify MEMBERS WHAT: the writer makes progress, and each member has every acknowledged write.
verify() {
  local number lost
  within 600 pods_ready "$1"
  within 120 has_more_writes
  on 21 sort /run/acknowledged </dev/null | sort >"$state/acknowledged"
  acknowledged=$(wc -l <"$state/acknowledged")
  for ((number = 0; number < $1; number++)); do
    within 120 as_client "ETCDCTL_ENDPOINTS=https://store-keelson-$number.store-keelson-headless.$domain:2379" \
      /shared/etcdctl get written/ --prefix --keys-only
    lost=$(sort "$state/tried" | comm -23 "$state/acknowledged" -)
    [ -z "$lost" ] || fail "$2: pod $number lacks acknowledged writes: $lost"
  done
  within 60 as_client /shared/etcdctl member list
  [ "$(wc -l <"$state/tried")" = "$1" ] || fail "$2: expected $1 members: $(cat "$state/tried")"
  say "$2: $1 members have all $acknowledged acknowledged writes"
}

scale_chart() {
  local before
  before=$(pod_ids)
  release upgrade "$1" --set replicaCount=5
  verify 5 'scaled up'
  release upgrade "$1"
  verify 3 'scaled down'
  quietly helm rollback store --timeout 15m --wait
  verify 5 'rolled back over the old volumes'
  release upgrade "$1"
  verify 3 'scaled down again'
  [ "$(pod_ids)" = "$before" ] || fail 'scaling restarted a remaining member'
}

delete_first_volume() {
  local before
  before=$(charts get pvc data-store-keelson-0 -o 'jsonpath={.spec.volumeName}')
  quietly charts delete pvc data-store-keelson-0 --wait=false
  quietly charts delete pod store-keelson-0
  within 600 pods_ready 3
  [ "$(charts get pvc data-store-keelson-0 -o 'jsonpath={.spec.volumeName}')" != "$before" ] ||
    fail 'the pod still has its old volume'
}

is_backed_up() {
  charts exec store-keelson-1 -- keelson snapshot status s3://backups/store -w json | grep -Eq "\"lastRevision\": ?$1\b"
}

restore_chart() {
  local revision
  stop_writer
  quietly as_client /shared/etcdctl del written/ --prefix -w fields
  revision=$(awk '$1 == "\"Revision\"" { print $3 }' "$state/tried")
  within 300 is_backed_up "$revision"
  release upgrade "$1" --set "restore.generation=1,restore.revision=$((revision - 1))"
  start_writer restored
  verify 3 'restored to before all keys were deleted'
  delete_first_volume
  verify 3 'deleted a volume while the restore values are set'
  quietly helm rollback store --timeout 15m --wait
  quietly charts delete pods -l app.kubernetes.io/component=etcd
  verify 3 'rolled back and restarted all pods after the restore'
}

install_chart() {
  acknowledged=0
  { read -r first && read -r next; } < <(tags) || fail "$page does not name two builds of the image"
  helm_programs
  helm_node 6
  release install "$first"
  quietly helm test store --timeout 10m
  start_writer first
  verify 3 "installed with Helm $helm_version"
}

has_replaced_image() {
  charts get pod store-keelson-2 -o json | jq -e --arg old "$1" '.status.containerStatuses[0] | .ready and .imageID != $old'
}

# A pod gets another program when it moves to a node with another processor.
mixed_images() {
  local first next acknowledged image old
  install_chart
  for image in ${OTHER_IMAGES:-}; do
    docker save "$image" | quietly on 21 ctr -n k8s.io images import --all-platforms -
    old=$(charts get pod store-keelson-2 -o 'jsonpath={.status.containerStatuses[0].imageID}')
    quietly charts set image pod/store-keelson-2 "*=$image"
    within 600 has_replaced_image "$old"
    verify 3 "pod 2 runs $image on $(charts exec store-keelson-2 -- uname -m)"
  done
}

helm_chart() {
  local first next acknowledged
  install_chart
  scale_chart "$first"
  quietly charts delete pod store-keelson-1
  verify 3 'deleted a pod'
  release upgrade "$next"
  quietly charts rollout status statefulset/store-keelson --timeout 15m
  verify 3 "upgraded to $next"
  restore_chart "$next"
  quietly helm test store --timeout 10m
  stop_writer
}
