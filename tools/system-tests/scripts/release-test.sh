#!/usr/bin/env bash
# release-test.sh DIRECTORY VERSION [CHECK...]: installs and runs a copy of each artifact that ./dev release has built.
# Needs root and a running Docker daemon. A check that cannot run counts as a failure.
set -euo pipefail
scripts=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
version=${2:?usage: release-test.sh DIRECTORY VERSION [CHECK...]}
root=${scripts%/*/*/*}
name=keelson-$version

say() { printf 'release-test: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit 1
}

# shellcheck source=tools/build/machine.sh
. "$root/tools/build/machine.sh"
# shellcheck source=tools/build/debian-images.sh
. "$root/tools/build/debian-images.sh"

# expect_version COMMAND...
expect_version() {
  local printed
  printed=$("$@")
  [ "${printed%%$'\n'*}" = "keelson $version" ] || fail "$* printed: $printed"
}

# Also copies the program of each image to images/.
unpack() {
  local file variant
  for file in "$name"*-linux-*.tar.gz; do tar -xf "$file"; done
  mkdir images
  for variant in native jvm arm64; do
    docker load -q -i "$name-$variant-image.tar.gz"
    container=$(docker create "keelson:$version-$variant" 2>/dev/null)
    docker cp "$container:/opt/keelson" "images/$variant"
    remove_container
  done
}

remove_container() {
  [ -z "$container" ] || docker rm -fv "$container" >/dev/null
  container=
}

packages() {
  local variant commit
  for variant in '' -native; do
    expect_version "$name$variant-linux-x64/bin/keelson" version
    cmp "$name$variant.cdx.json" "$name$variant-linux-x64/share/sbom.cdx.json"
  done
  commit=$("$name-linux-x64/bin/keelson" version | grep ^commit) || fail 'the package names no commit'
  [ "$("$name-native-linux-x64/bin/keelson" version | grep ^commit)" = "$commit" ] || fail 'the packages are from different commits'
  PACKAGES=$PWD NATIVE_PROGRAM='' "$scripts/install-test.sh" "$suite"
  PACKAGES=$PWD NATIVE_PROGRAM=yes "$scripts/install-test.sh" "$suite"
}

# contains FILE CERTIFICATE
contains() {
  openssl x509 -in "$2" -outform DER -out certificate.der || fail "cannot read $2"
  perl -0777 -e '($file, $certificate) = <>; exit(index($file, $certificate) < 0)' "$1" certificate.der
}

# Users must not trust the private CAs of the build machine.
trusted_cas() {
  local file certificate public=(/usr/share/ca-certificates/mozilla/ISRG_*.crt)
  local stores=({"$name"-linux-{x64,arm64}/runtime,images/{jvm,arm64}/jre}/lib/security/cacerts)
  ! grep -qE 'emSign|AAA Certificate Services' "${stores[@]}" || fail 'a distrusted CA is included'
  for file in "${stores[@]}" {"$name-native-linux-x64",images/native}/bin/keelson; do
    contains "$file" "${public[0]}" || fail "$file lacks the public CA ${public[0]}"
    while read -r certificate; do
      ! contains "$file" "$certificate" || fail "$file contains this machine's CA $certificate"
    done < <(find /usr/local/share/ca-certificates -name '*.crt')
  done
}

# The shards have tested another build of the same code. The image's program also has another JDK and glibc.
native_features() {
  NATIVE_PROGRAM=$PWD/$name-native-linux-x64/bin/keelson "$scripts/native-test.sh" features
  in_builder "$PWD/images" env "NATIVE_PROGRAM=$root/target/package/native/bin/keelson" "$scripts/native-test.sh" \
    features memory damage migration
}

await_health() {
  local end=$((SECONDS + 600))
  until docker exec "$container" health >/dev/null 2>&1; do
    ((SECONDS < end)) || fail "the member is not healthy: $(docker logs "$container" 2>&1 | tail)"
    sleep 0.2
  done
}

# check_layers ARCHIVE: a later layer can only hide a file, so this reads all of them.
check_layers() {
  local layers layer leaked
  layers=$(tar -xOf "$1" manifest.json | jq -er '.[].Layers[]') || fail "$1 lists no layers"
  for layer in $layers; do
    leaked=$(tar -xOf "$1" "$layer" | tar -tv |
      awk '$3 > 0 && $6 ~ "^(./)?(etc/(resolv.conf|hostname|machine-id)$|var/log/bootstrap)" { print $6 }')
    [ -z "$leaked" ] || fail "$1 has files of the build machine: ${leaked//$'\n'/ }"
  done
}

check_updates() {
  docker run --rm --network host --user 0 --entrypoint bash "$1" -ec \
    'apt-get update -qq --error-on=any; apt-cache policy | grep -q -e -security; ! apt-get -s upgrade | grep ^Inst' ||
    fail "$1 lacks updates of Debian"
}

# Each image continues with the data of the one before, and gets an option that only a JVM knows.
images() {
  local variant previous=
  install -d -o 10001 volume
  for variant in jvm native arm64; do
    if [ -z "${KEELSON_RUN_IMAGE:-}" ]; then
      check_layers "$name-$variant-image.tar.gz"
      check_updates "keelson:$version-$variant"
    fi
    container=$(docker run -d --network none --read-only --memory 512m -v "$PWD/volume:/var/lib/keelson" \
      -e KEELSON_JAVA_OPTS=-XX:TieredStopAtLevel=1 -e ETCDCTL_COMMAND_TIMEOUT=2m -e ETCDCTL_DIAL_TIMEOUT=2m "keelson:$version-$variant")
    await_health
    expect_version docker exec "$container" keelson version
    [ $variant != jvm ] || docker exec -e KEELSON_JAVA_OPTS=-XX:AOTMode=on "$container" keelson server --version >/dev/null ||
      fail 'the AOT cache is not valid in the image'
    [ "$(docker exec "$container" etcdctl get writer --print-value-only)" = "$previous" ] || fail "the $variant image lost a write"
    docker exec "$container" etcdctl put writer $variant >/dev/null
    remove_container
    previous=$variant
  done
}

# expect_image TAG ARCHITECTURE VARIANT: a node with this processor gets this variant.
expect_image() {
  local selected
  selected=$(skopeo --override-arch "$2" inspect --config "oci-archive:$name-images.oci.tar:$1" | jq -c '[.architecture, .rootfs.diff_ids]')
  [ "$selected" = "$(docker image inspect "keelson:$version$3" | jq -c --arg expected "$2" '[$expected, .[0].RootFS.Layers]')" ] ||
    fail "on $2, the tag $1 is not the image keelson:$version$3"
}

platforms() {
  expect_image "$version" amd64 ''
  expect_image "$version" amd64 -native
  expect_image "$version" arm64 -arm64
  expect_image "$version-jvm" amd64 -jvm
  expect_image "$version-jvm" arm64 -arm64
}

# Loads each library that depends on the processor, and reads the snapshot on x86-64.
arm64_tarball() {
  local native=$name-native-linux-x64/bin/keelson url=https://127.0.0.1:2378
  local keelson=$name-linux-arm64/bin/keelson options=('--dial-timeout=2m' '--command-timeout=2m')
  "$native" certificates tls member=127.0.0.1 >/dev/null
  container=$(docker run -d --network none -v "$PWD:/test" -w /test \
    -v "$root/deploy/image/health:/usr/local/bin/health:ro" keelson-base:release-arm64 "$keelson" server \
    --{listen,advertise}-client-urls=$url,http://127.0.0.1:2379 --cert-file=tls/member.crt --key-file=tls/member.key)
  await_health
  docker exec "$container" "$keelson" put greeting hello "${options[@]}" --endpoints=$url --cacert=tls/ca.crt
  docker restart -t 0 "$container" >/dev/null
  await_health
  docker exec "$container" "$keelson" defrag "${options[@]}"
  # Without TLS: under QEMU, a handshake at this command's low priority can exceed the member's timeout.
  docker exec "$container" "$keelson" snapshot save arm64.db "${options[@]}"
  [ "$(docker exec "$container" cat /proc/1/maps | grep -oE 'lib(rocksdbjni|netty_tcnative|netty_transport)' | sort -u | wc -l)" = 3 ] ||
    fail 'the ARM64 member has not loaded all native libraries'
  remove_container
  "$native" snapshot status arm64.db -w json | jq -e '.revision == 2' >/dev/null || fail 'the ARM64 member lost a write'
}

chart() {
  tar -xf "$name.tgz"
  grep -qxF "  tag: \"$version\"" keelson/values.yaml || fail "the chart's default image is not keelson:$version"
  CHART=$PWD/keelson IMAGE=keelson:$version OTHER_IMAGES="keelson:$version-arm64 keelson:$version-jvm" "$scripts/kubeadm-test.sh" chart
}

libraries() {
  local jar
  tar -xf "$name-maven.tar.gz"
  # The file names of a snapshot version have a timestamp.
  for jar in "$name-maven"/dev/keelson/*/"$version"/*.jar; do
    [[ $jar != *-sources.jar && $jar != *-javadoc.jar ]] || continue
    [ -s "${jar%.jar}-sources.jar" ] || fail "${jar##*/} lacks its sources"
    [[ -s ${jar%.jar}-javadoc.jar || $(unzip -Z1 "$jar") != *.class* ]] || fail "${jar##*/} lacks its Javadoc"
  done
  "$scripts/outside-projects.sh" "--repository=$PWD/$name-maven"
}

manual() {
  local links page target
  tar -xf "$name-manual.tar.gz"
  [ -s "$name-manual/site/index.html" ] || fail 'the manual lacks its site'
  links=$(grep -roP --include='*.md' '\]\(\K[^)#: ]+(?=[)#])' "$name-manual") || fail 'the manual has no links'
  while IFS=: read -r page target; do
    [ -e "${page%/*}/$target" ] || fail "$page links to $target, which is not in the archive"
  done <<<"$links"
}

# The native program needs the build machine's glibc or a newer one.
suite=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
container='' copy=$(mktemp -d)
trap 'remove_container; stop_emulation; rm -rf "$copy"' EXIT
start_emulation
chmod 755 "$copy"
cp "$1"/* "$copy"
cd "$copy"
shift 2
[ $# -gt 0 ] || set -- manual trusted_cas platforms images arm64_tarball chart packages native_features libraries
for check in unpack "$@"; do
  say "$check"
  "$check"
done
say passed
