#!/usr/bin/env bash
# Tests the Helm chart without running its pods. kubernetes-test.sh calls it with its API server, and
# "kubeadm-test.sh helm" tests real pods.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
cd "$root"

usage() {
  cat <<'TXT'
Usage: tools/system-tests/scripts/helm-test.sh [COMMAND]

  check               lint the chart, and test the values that it refuses (the default command)
  install KUBECONFIG  also install each variant into this API server, which must be disposable
  programs            only install Helm 3 and 4 from conda-forge, with micromamba

Exit codes: 0 passed, 1 failed, 77 skipped because this machine cannot run the test.
TXT
}

say() { printf 'helm-test: %s\n' "$1" >&2; }

skip() {
  say "skipped: $1"
  exit 77
}

fail() {
  say "$1"
  exit 1
}

older=3.19.0 newest=4.2.0
version=$newest
chart=deploy/helm/keelson
inputs=tools/system-tests/helm

programs() {
  local release place
  for release in "$older" "$newest"; do
    place=$root/.keelson/helm-$release
    [ ! -x "$place/bin/helm" ] || continue
    command -v micromamba >/dev/null || skip 'needs micromamba to install Helm'
    mkdir -p "$root/.keelson"
    if ! micromamba create -y -q -p "$place" --override-channels -c conda-forge \
      "kubernetes-helm=$release" >"$place.log" 2>&1; then
      rm -rf --one-file-system "${place:?}"
      skip "failed to install Helm with micromamba: $(tail -n 1 "$place.log")"
    fi
  done
}

helm() { "$root/.keelson/helm-$version/bin/helm" --namespace charts "$@"; }

kube() { kubectl --cache-dir="$state/cache" --namespace charts --warnings-as-errors "$@"; }

# quietly COMMAND...: fails on Kubernetes' warnings too, such as those of the pod security profile.
quietly() {
  if ! "$@" >"$state/out" 2>"$state/err" || grep -Eqi 'violat|unknown field' "$state/err"; then
    fail "$*: $(cat "$state/out" "$state/err" | tail -n 20)"
  fi
}

# refused REASON COMMAND...
refused() {
  ! "${@:2}" >"$state/out" 2>&1 || fail "not refused: ${*:2}"
  grep -qF -- "$1" "$state/out" || fail "${*:2}: expected \"$1\", but got: $(cat "$state/out")"
}

# expect TEXT COMMAND...
expect() {
  quietly "${@:2}"
  grep -qF -- "$1" "$state/out" || fail "${*:2}: expected \"$1\", but got: $(tail -n 20 "$state/out")"
}

# lacks TEXT COMMAND...
lacks() {
  quietly "${@:2}"
  ! grep -F -- "$1" "$state/out" || fail "${*:2}: did not expect \"$1\""
}

# first_job OPTION...: the Job that runs before an upgrade.
first_job() { helm template store "$chart" -s templates/hooks.yaml "$@" | awk '/^kind: Job/ { jobs++ } jobs == 1'; }

# Without lookup, as in Argo CD, the first Job may run before the members' account exists.
accounts() {
  local create values
  for create in true false; do
    values=serviceAccount.create=$create,serviceAccount.name=members
    expect 'serviceAccountName: "members"' first_job --set "$values,restore.from=/a"
    lacks serviceAccountName first_job --set "$values"
    lacks serviceAccountName first_job --set "$values,restore.from=/a,restore.check=false"
    expect 'serviceAccountName: "members"' helm template store "$chart" -s templates/hooks.yaml --set "$values"
  done
}

platforms() {
  local render=(helm template store "$chart") file text
  expect 'runAsUser: 10001' "${render[@]}"
  lacks 10001 "${render[@]}" -a security.openshift.io/v1
  expect 'runAsUser: 7' "${render[@]}" -a security.openshift.io/v1 --set podSecurityContext.runAsUser=7
  for file in hooks.yaml rollback.yaml tests/check.yaml; do
    for text in 'mesh: a' unmeshed 'serviceAccountName: "puller"' nodeAffinity; do
      expect "$text" "${render[@]}" -s "templates/$file" --set hooks.podLabels.mesh=a,hooks.podAnnotations.b=unmeshed \
        --set hooks.serviceAccountName=puller --set-json 'affinity={"nodeAffinity":{"a":"b"}}'
    done
  done
  accounts
  expect 'port: 2381' "${render[@]}" -s templates/services.yaml
  expect pub-key=/etc/keelson/token/public.pem "${render[@]}" --set auth.token.type=jwt,auth.token.signMethod=ES256 \
    --set auth.token.privateKey.existingSecret=jwt,auth.token.privateKey.publicFilename=public.pem
  expect restore-flag=--history=ab "${render[@]}" --set restore.from=/a,restore.history=ab
  expect restore-flag=--history=ab "${render[@]}" --set restore.from=/a,restore.timeline=ab
}

check() {
  local version line
  cmp -s deploy/prometheus/alerts.yml "$chart/files/alerts.yml" ||
    fail "the alert rules differ: run cp deploy/prometheus/alerts.yml $chart/files/"
  for version in "$older" "$newest"; do
    quietly helm lint --strict "$chart"
  done
  while IFS= read -r line; do
    refused "${line#* | }" helm template store "$chart" --set "${line% | *}"
  done <"$inputs/refusals.txt"
  refused from helm template store "$chart" --set-string $'restore.from=/a\nreplicas=1'
  quietly helm install store "$chart" --dry-run=client \
    --set auth.client.secureTransport=true,auth.client.existingSecret=tls,auth.client.caFilename=ca.crt
  ! grep 'authentication is disabled' "$state/out" || fail 'the notes ignore client certificates'
  expect '< 5' helm template store "$chart" -s templates/monitoring.yaml --set metrics.podMonitor.enabled=true,replicaCount=5
  [ "$(grep -c ' severity: ' "$state/out")" = "$(grep -c ' alert: ' "$state/out")" ] || fail 'an alert rule has no severity'
  # Scaling and restoring must not restart the pods one by one.
  quietly helm template store "$chart" -s templates/statefulset.yaml
  grep -v ' replicas: ' "$state/out" >"$state/before"
  quietly helm template store "$chart" -s templates/statefulset.yaml --set replicaCount=5,restore.from=/a
  grep -v ' replicas: ' "$state/out" | diff "$state/before" - || fail 'replicaCount or restore changes the pods'
  platforms
  say "Helm $older and $newest accept the chart, and it refuses $(wc -l <"$inputs/refusals.txt") unsafe values"
}

# The operators' kinds, without their schemas.
definitions() {
  local entry group kind
  for entry in cert-manager.io/{Issuer,Certificate} monitoring.coreos.com/{PodMonitor,PrometheusRule}; do
    group=${entry%/*} kind=${entry#*/}
    cat <<TXT
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${kind,,}s.$group}
spec:
  group: $group
  scope: Namespaced
  names: {kind: $kind, plural: ${kind,,}s}
  versions:
    - {name: v1, served: true, storage: true,
       schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
TXT
  done
  cat <<TXT
---
apiVersion: v1
kind: Namespace
metadata:
  name: charts
  labels: {pod-security.kubernetes.io/enforce: restricted, pod-security.kubernetes.io/warn: restricted}
TXT
}

field() { kube get "$1" -o "jsonpath=$2"; }

variants() {
  local file name
  for file in "$inputs"/variants/*.yaml; do
    name=$(basename "$file" .yaml)
    quietly helm install "$name" "$chart" -f "$file"
    helm get hooks "$name" >>"$state/hooks.yaml"
  done
  # The StatefulSet controller's pods pass admission, and so do those of the hooks and the test.
  quietly kube wait --for=create --timeout=120s pod/default-keelson-2
  quietly kube create --dry-run=server -f "$state/hooks.yaml"
  # shellcheck disable=SC2016 # For Kubernetes, which turns $$ into $.
  expect '--backup-dir=s3://bucket/a "b": $$(HOME) {{ c }} #d --backup-encrypt-to' \
    field statefulset/secrets-keelson '{.spec.template.spec.containers[0].args[*]}'
  expect restore-flag=--revision=12345678 field configmap/secrets-keelson-settings '{.data.settings}'
  quietly field prometheusrule/operators-keelson '{range .spec.groups[0].rules[*]}{.expr}{"\n"}{end}'
  [ "$(grep -cF '{keelson_cluster="charts/operators-keelson"}' "$state/out")" = \
    "$(grep -c -- '- alert:' "$chart/files/alerts.yml")" ] || fail 'an alert rule is missing, or not limited to its release'
}

installation() { field configmap/operators-keelson-settings '{.data.settings}' | grep '^installation=.'; }

upgrades() {
  local password id upgrade=(helm upgrade operators "$chart" -f "$inputs/variants/operators.yaml" --no-hooks)
  password=$(field secret/operators-keelson '{.data.etcd-root-password}')
  id=$(installation) || fail 'the installation has no ID'
  quietly "${upgrade[@]}" --set replicaCount=5,commonLabels.new=label
  expect "$password" field secret/operators-keelson '{.data.etcd-root-password}'
  expect "$id" installation
  refused 'peer URLs would change' "${upgrade[@]}" --set auth.peer.secureTransport=false
  refused 'peer URLs would change' "${upgrade[@]}" --set fullnameOverride=other
  refused 'cannot change its volumes' "${upgrade[@]}" --set persistence.enabled=false
  # Without lookup, as in Argo CD, a new random password must not replace the one in use.
  helm template operators "$chart" --set auth.rbac.create=true -s templates/secret.yaml >"$state/secret.yaml"
  refused immutable kube replace -f "$state/secret.yaml"
  quietly helm uninstall operators
  quietly helm install operators "$chart" -f "$inputs/variants/operators.yaml"
  lacks "$id" installation
}

parent() {
  local version=$older objects
  cp -r "$inputs/parent" "$state/parent"
  mkdir "$state/parent/charts"
  cp -r "$chart" "$state/parent/charts/"
  quietly helm install shop "$state/parent"
  read -ra objects <<<"$(field configmap/expected '{.data.objects}')"
  quietly kube get "${objects[@]}"
  # shellcheck disable=SC2016 # The password's own text.
  expect "$(printf 'a"b $(c)' | base64)" \
    field "secret/$(field configmap/expected '{.data.secret}')" '{.data.etcd-root-password}'
  expect ".$(field configmap/expected '{.data.host}')" \
    field statefulset/shop-etcd '{.spec.template.spec.containers[0].args}'
  quietly kube annotate statefulset/shop-etcd keelson.dev/peer-url-
  refused 'from another chart' helm upgrade shop "$state/parent" --no-hooks
}

install() {
  definitions >"$state/definitions.yaml"
  quietly kube create -f "$state/definitions.yaml"
  quietly kube wait --for=condition=Established --timeout=120s crd --all
  variants
  upgrades
  parent
  say 'each variant and a parent chart were installed under the restricted profile'
}

case ${1:-check}:$# in
  programs:1) programs && exit ;;
  check:[01] | install:2) programs ;;
  -h:* | --help:* | help:*) usage && exit ;;
  *) usage >&2 && fail "unknown command $*" ;;
esac
state=$(mktemp -d)
trap 'rm -rf --one-file-system "${state:?}"' EXIT
export KUBECONFIG=${2:-$state/none} KUBECACHEDIR=$state/cache HELM_{CACHE,CONFIG,DATA}_HOME="$state/helm"
check
[ $# -lt 2 ] || install
