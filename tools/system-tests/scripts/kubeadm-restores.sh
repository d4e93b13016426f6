# shellcheck shell=bash disable=SC2154 # Sourced by kubeadm-test.sh, which sets the variables.
# The step "restores": the chart never serves older or empty data. It uses the node of kubeadm-helm.sh.

cases=(two_timelines lost_password former_volumes encrypted first_chart latest_chart)

# The guide's "docker build", with a local image in place of Maven's. The build needs no network.
source_image() {
  ./keelson --version >/dev/null
  local home
  home=$(bash -c '. tools/build/machine.sh && maven -v' | sed -n 's/^Maven home: //p')
  printf '%s\n' 'FROM keelson-jdk:local' "COPY ${home##*/} /opt/maven" 'RUN ln -s /opt/maven/bin/mvn /usr/local/bin' \
    'COPY repository /root/.m2/repository' >"$state/Dockerfile"
  tar -ch --exclude=_remote.repositories -C "$state" Dockerfile -C "${home%/*}" "${home##*/}" -C "$HOME/.m2" repository |
    quietly docker build --network host -t "$name-maven:local" -
  quietly docker build --network none -t keelson:source --build-arg "BUILD_IMAGE=$name-maven:local" \
    --build-arg RUN_IMAGE=keelson-base:local .
}

# Extracts the released chart, and loads its image into the node.
released_programs() {
  local tag=localhost/keelson:$released
  rm -rf "$state/released"
  mkdir "$state/released"
  git archive "$released" | tar -x -C "$state/released"
  if ! docker image inspect "$tag" >/dev/null 2>&1; then
    quietly "$state/released/keelson" --version
    quietly docker build -t "$tag" --build-arg={DISTRIBUTION=built,BUILD_IMAGE=keelson-jdk:local} \
      --build-arg RUN_IMAGE=keelson-base:local "$state/released"
  fi
  docker save "$tag" | quietly on 21 ctr -n k8s.io images import -
}

# enter NAMESPACE: its release has a backup location of the same name.
enter() {
  namespace=$1
  quietly kube create namespace "$1"
  quietly kube label namespace "$1" pod-security.kubernetes.io/enforce=restricted
  quietly charts create secret generic s3 --from-literal={AWS_ACCESS_KEY_ID=tester,AWS_SECRET_ACCESS_KEY=test-secret}
}

leave() { quietly kube delete namespace "$namespace" --timeout 5m; }

# store install|upgrade VALUES [OPTION...]
store() {
  helm "$1" store "$chart" -f /shared/restores.yaml --timeout 10m --set "backup.location=s3://backups/$namespace" \
    --set "image.repository=${image%:*}" --set-string "image.tag=${image##*:}" ${2:+--set "$2"} "${@:3}"
}

in_pod() { charts exec "store-keelson-$1" -- keelson "${@:2}"; }

put() { within 120 in_pod 0 put "$1" ''; }

is_saved() {
  charts exec store-keelson-0 -- keelson snapshot status "s3://backups/$2" -w json | grep -Eq "\"lastRevision\": ?$1\b"
}

# save KEY [LOCATION]: writes the key, and waits until the backups have it.
save() {
  within 120 in_pod 0 put "$1" '' -w fields
  within 180 is_saved "$(awk '$1 == "\"Revision\"" { print $3 }' "$state/tried")" "${2:-$namespace}"
}

# holds KEYS [POD...]: exactly these keys, in order.
holds() {
  local pod keys pods=("${@:2}")
  for pod in "${pods[@]:-0}"; do
    within 300 in_pod "$pod" get '' --prefix --keys-only
    keys=$(xargs <"$state/tried")
    [ "$keys" = "$1" ] || fail "pod $pod in $namespace has \"$keys\" instead of \"$1\""
  done
}

lose_volumes() {
  quietly charts delete pvc --all --wait=false
  quietly charts delete pods -l app.kubernetes.io/component=etcd
}

has_logged() { charts logs "$1" | grep -F -- "$2"; }

# refused REASON VALUES: the first hook stops this upgrade.
refused() {
  ! store upgrade "$2" >"$state/tried" 2>&1 || fail "not refused: $2"
  quietly has_logged job/store-keelson-before "$1"
}

two_timelines() {
  local timeline
  enter own
  quietly store install '' --wait
  save a
  quietly store upgrade restore.generation=1
  save b
  quietly store upgrade '' --reset-values
  quietly helm rollback store --timeout 10m
  holds 'a b'
  say 'a rollback to the values of a completed restore left the data unchanged'
  timeline=$(in_pod 0 snapshot status s3://backups/own -w json 2>/dev/null |
    grep -Eo '"history": ?"[0-9a-f]+", ?"parent": ?"[0-9a-f]' | cut -d'"' -f4 | tail -n 1) ||
    fail 'the backups have no timeline with a parent'
  leave
  enter other
  quietly store install restore.from=s3://backups/own
  within 300 has_logged store-keelson-0 'set restore.timeline'
  quietly store upgrade restore.from=s3://backups/own --set-string "restore.timeline=$timeline"
  holds 'a b'
  say 'a restore from a location with two timelines asked for one, and included its writes'
  save c
  quietly store upgrade ''
  lose_volumes
  within 300 has_logged store-keelson-0 'set restore.generation=2'
  quietly store upgrade restore.generation=2
  holds 'a b c'
  say 'no empty cluster started next to the backups of a restored one'
  leave
}

lost_password() {
  local values=auth.rbac.create=true
  enter lost
  quietly store install $values --wait
  save a
  leave
  enter found
  quietly store install $values,restore.from=s3://backups/lost --wait
  holds a
  quietly helm test store --timeout 10m
  say 'the backups sufficed after a generated password was lost with its namespace'
  save b
  lose_volumes
  within 300 has_logged store-keelson-0 'set restore.generation=2, and remove restore.from'
  refused 'left over' $values,restore.from=s3://backups/lost,restore.generation=2
  quietly store upgrade $values,restore.generation=2
  holds 'a b'
  say 'the source of a completed restore was not restored again'
  leave
}

former_volumes() {
  enter former
  quietly store install backup.location=,replicaCount=3 --wait
  put old
  quietly helm uninstall store --wait
  quietly charts delete pvc data-store-keelson-0
  quietly store install backup.location= --wait
  put new
  quietly store upgrade backup.location=,replicaCount=3
  holds new 0 1 2
  say 'pods with the volumes of a former installation joined the new cluster'
  leave
}

requests_restore() { charts get configmap store-keelson-settings -o 'jsonpath={.data.settings}' | grep -x "generation=$1"; }

signal_bucket() { on 21 bash -c "kill -$1 \$(cat /run/minio.pid)" </dev/null; }

# slow_restore VALUES: the bucket stalls from after the check until Helm has begun to roll back.
slow_restore() {
  local upgrade flag=--rollback-on-failure
  [[ $helm_version != 3.* ]] || flag=--atomic
  store upgrade "$1,restore.generation=2,restore.revision=2,hooks.waitSeconds=15" $flag >"$state/upgrade" 2>&1 &
  upgrade=$!
  within 300 requests_restore 2
  signal_bucket STOP
  within 400 requests_restore 1
  signal_bucket CONT
  ! wait "$upgrade" || fail 'the restore did not time out'
  quietly grep 'has been rolled back' "$state/upgrade"
}

has_encrypted_backup() { on 21 find /var/lib/minio/backups/encrypted -name 'keelson-*.db.age' </dev/null | grep .; }

encrypted() {
  local values key
  enter encrypted
  for key in right wrong; do
    quietly age-keygen -o "$state/$key.key"
    quietly charts create secret generic $key --from-file=identity=/shared/$key.key
  done
  values="replicaCount=3,backup.encryptTo={$(age-keygen -y "$state/right.key")}"
  quietly store install "$values" --wait
  put a
  put b
  within 180 has_encrypted_backup
  key=$(pod_ids)
  refused 'refusing to stop the members' "$values,restore.generation=1,restore.identitySecret=wrong"
  [ "$(pod_ids)" = "$key" ] || fail 'a restore with the wrong key stopped a member'
  values+=,restore.identitySecret=right
  quietly store upgrade "$values,restore.generation=1" --wait
  holds 'a b' 0 1 2
  say 'a wrong key stopped no member, and the right one was mounted during the restore'
  put c
  slow_restore "$values"
  quietly helm test store --timeout 10m
  holds 'a b c' 0 1 2
  say 'a restore that Helm rolled back never completed'
  leave
}

first_chart() {
  released_chart bd29d172 /restore-1
  lose_volumes
  within 300 has_logged store-keelson-0 'set restore.generation=2'
  quietly store upgrade replicaCount=3,restore.generation=2
  holds 'a b c d e' 0 1 2
  say 'it was restored after the loss of all volumes'
  leave
}

# Its backups now have two timelines, whose restore is the case two_timelines.
latest_chart() {
  released_chart 0526de03
  leave
}

# released_chart COMMIT [FOLDER]: that chart writes the backups after a restore to this folder.
released_chart() {
  local released=$1
  local old=localhost/keelson:$released values=replicaCount=3,restore.generation=1
  released_programs
  enter "released-$released"
  chart=/shared/released/deploy/helm/keelson image=$old quietly store install replicaCount=3 --wait
  save a
  chart=/shared/released/deploy/helm/keelson image=$old quietly store upgrade $values --wait
  save b "$namespace${2:-}"
  quietly store upgrade $values --wait
  put c
  quietly helm rollback store --timeout 10m --wait
  put d
  quietly store upgrade $values --wait
  save e
  holds 'a b c d e' 0 1 2
  say "a restored release of $released was upgraded, rolled back and upgraded"
}

restores() {
  local chart=/shared/keelson image case
  command -v age-keygen >/dev/null || skip 'needs age'
  image=$(tags | sed -n 1p)
  helm_programs
  helm_node 30
  for case in ${CASES:-${cases[*]}}; do
    "$case"
  done
}
