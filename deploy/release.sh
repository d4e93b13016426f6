#!/usr/bin/env bash
# Builds every artifact of a release, and installs and runs a copy of each outside the checkout. Publishes nothing.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root"
umask 022

usage() {
  cat <<'TXT'
./dev release [--rehearsal]

Writes the tarballs, the Debian package, the images, the Helm chart, a Maven repository and the
manual to target/release, with checksums, SBOMs and third-party notices. The directory appears
only after each artifact has been installed and run.
Needs root on Debian for x86-64.

Every shard of .ci/run --all must have passed on this product code, and Java must have the security
updates that docs/operate/security.md names.

  --rehearsal  require neither, and write to target/rehearsal
TXT
}

say() { printf 'release: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit "${2:-1}"
}

# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh
# shellcheck source=.ci/results.sh
. .ci/results.sh
# shellcheck source=.ci/programs.sh
. .ci/programs.sh

version=$(product_version)
name=keelson-$version

check_release() {
  local pending
  [[ $version != *-SNAPSHOT ]] || fail "$version is a snapshot version; set the version in .mvn/maven.config"
  grep -qE "^## $version( |\$)" CHANGELOG.md || fail "CHANGELOG.md has no section for $version"
  pending=$(.ci/run --pending)
  [ -z "$pending" ] || fail "these shards have not passed on this product code: ${pending//$'\n'/ }
Run .ci/run --all"
  [[ -s docs/results.md && $(<docs/results.md) != *'Not yet measured'* ]] || fail 'the results page is incomplete; run ./dev results'
}

# check_java ARTIFACT VERSION REMEDY
check_java() {
  local minimum problem
  minimum=$(sed -n 's/.* MINIMUM = "\(.*\)";/\1/p' server/src/main/java/dev/keelson/server/support/JavaRuntime.java)
  [ -n "$2" ] || fail "cannot determine the Java version of the $1"
  ! printf '%s\n' "${minimum:?}" "$2" | sort -CV || return 0
  problem="$1: Java $2 is older than $minimum, and has published security flaws"
  [[ $destination == */rehearsal ]] || fail "cannot release the $problem. $3"
  warnings+="DO NOT PUBLISH the $problem"$'\n'
}

# The native program contains the class library of its builder. The assembled builder uses the JDK's.
check_runtimes() {
  local java builder
  java=$(sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p' "$(find_jdk25)/release")
  check_java 'JVM packages' "$java" 'Set KEELSON_JAVA_HOME to a newer JDK 25; see tools/build/jdks.txt'
  builder=$(tools/native/build --version)
  [[ $builder == *'assembled from'* ]] || java=$(sed -n 's/.*Runtime Environment.*(build \([0-9.]*\).*/\1/p' <<<"$builder")
  check_java 'native program' "$java" 'Set GRAALVM_HOME to a newer GraalVM or Mandrel 25'
  printf %s "$warnings" >&2
}

prepare_machine() {
  [ "$(id -u)" -eq 0 ] || fail 'installing the artifacts on test systems needs root'
  require jdk mvn cc zlib unzip jq debootstrap etcdctl etcd age openssl curl ip
  check_runtimes
  "$scripts/install-test.sh" able
  require_micromamba
  "$scripts/helm-test.sh" programs
  without_services deploy/compose.sh install
  docker info >/dev/null 2>&1 || started_docker=yes
  deploy/compose.sh daemon base
}

archive() { tar --sort=name --owner=0 --group=0 --numeric-owner "--mtime=@$(git log -1 --format=%ct)" -c "$@" | gzip -n; }

# Also builds the distribution, so that the packages and the repository contain the same jars.
build_libraries() {
  local libraries
  libraries=$(sed -n 's,^ *<artifactId>\(keelson-.*\)<.*,:\1,p' integrations/bom/pom.xml | paste -sd,)
  # A deleted resource would remain in the output of an earlier build.
  maven -q clean -Dquick
  maven -q verify org.apache.maven.plugins:maven-deploy-plugin:3.2.0:deploy -T 2 -Dquick -Dproduct -Djavadoc -Daot.skip=true \
    -pl "$libraries,cli,tools/native" -am "-DaltDeploymentRepository=release::file:$work/$name-maven"
  # No library needs these at run time.
  rm -r "$work/$name-maven/dev/keelson"/keelson-{cli,native,bench,conformance,test-seeds,*-testing}
  find "$work/$name-maven" -name '*-tests.jar*' -delete
  archive -C "$work" "$name-maven" >"$out/$name-maven.tar.gz"
}

build_packages() {
  local variant
  deploy/package.sh --public-cas built
  # Never the shards' program: doctor reports members of different commits as an unfinished upgrade.
  deploy/package.sh --native --public-cas built
  for variant in '' -native; do
    cp "target/package/$name$variant-linux-x64.tar.gz" "$out"
    cp "target/package/$name$variant-linux-x64/share/sbom.cdx.json" "$out/$name$variant.cdx.json"
  done
  cp target/package/{*.deb,etcd-v*.tar.gz} "target/package/$name-native-linux-x64/share/THIRD-PARTY-NOTICES.txt" "$out"
}

# The tests' base image lacks security updates, and has this machine's settings and logs. The export
# has only one layer, in which Docker has emptied the host name and the DNS settings.
build_base_image() {
  [ -z "${KEELSON_RUN_IMAGE:-}" ] || return 0
  # shellcheck disable=SC2016 # for the container's shell
  container=$(docker create --network host -e DEBIAN_FRONTEND=noninteractive keelson-base:local sh -ec '
    sed -n "s,/debian/* \([a-z]*\) ,/debian-security \1-security ,p" /etc/apt/sources.list >/etc/apt/sources.list.d/security.list
    apt-get update -qq --error-on=any
    apt-get purge -y -qq --autoremove systemd
    apt-get upgrade -y -qq
    apt-get clean
    find /etc/machine-id /var/log /var/lib/apt/lists -type f -delete')
  docker start -a "$container" >"$work/base.log" 2>&1 || fail "cannot update the base image: $(tail "$work/base.log")"
  docker export "$container" | docker import - keelson-base:release >/dev/null
}

build_images() {
  local variant base=${KEELSON_RUN_IMAGE:-keelson-base:release}
  for variant in '' -native; do
    # In an image, the launcher expects the Java runtime in jre.
    tar -c --transform "s,^$name$variant-linux-x64,keelson,S;s,^keelson/runtime,keelson/jre,S" \
      -C target/package "$name$variant-linux-x64" \
      -C "$root/deploy/image" health package.Dockerfile |
      docker build -q -f package.Dockerfile --build-arg "RUN_IMAGE=$base" -t "keelson:$version$variant" \
        --label "org.opencontainers.image.version=$version" - >/dev/null
    docker save "keelson:$version$variant" | gzip -n >"$out/$name$variant-image.tar.gz"
    # The test must load the archive.
    docker rmi "keelson:$version$variant" >/dev/null
  done
}

build_chart() {
  local helms=(.keelson/helm-*/bin/helm)
  cp -rL deploy/helm/keelson "$work"
  # In the checkout, the chart uses the image that is built from source.
  sed -i "s/^  tag: local\$/  tag: \"$version\"/" "$work/keelson/values.yaml"
  "${helms[-1]}" package "$work/keelson" --version "$version" --app-version "$version" --destination "$out" >/dev/null
}

build_manual() {
  git archive "--prefix=$name-manual/" -o "$out/$name-manual.tar.gz" HEAD ./*.md docs deploy/{grafana,prometheus,helm} examples \
    common/api/src/main/proto tools/build/jdks.txt
}

write_checksums() {
  {
    git log -1 --format="${destination##*/} of commit %H"
    printf %s "$warnings"
    .ci/run --list
  } >"$out/TESTS.txt"
  (cd "$out" && sha256sum -- * >"$work/SHA256SUMS")
  mv "$work/SHA256SUMS" "$out"
}

test_artifacts() { "$scripts/release-test.sh" "$out" "$version"; }

clean_up() {
  [ -z "$stage" ] || say "failed to ${stage//_/ }; ${destination#"$root"/} was not written"
  [ -z "$container" ] || docker rm -f "$container" >/dev/null
  [ -z "$started_docker" ] || deploy/compose.sh stop
  rm -rf "$work"
}

case $#:${1:-} in
  0:) destination=$root/target/release ;;
  1:--rehearsal) destination=$root/target/rehearsal ;;
  1:-h | 1:--help) usage && exit ;;
  *) fail "unknown arguments '$*'; see ./dev release --help" 2 ;;
esac
[ -e .git ] || fail 'a release needs a git clone'
[ -z "$(git status --porcelain)" ] || fail "commit or remove these changes first:"$'\n'"$(git status --short)"
[ $# -gt 0 ] || check_release

export DOCKER_BUILDKIT=0
started_docker='' container='' stage='' warnings='' out=$destination.incomplete work=$(mktemp -d)
trap clean_up EXIT
rm -rf "$out"
mkdir -p "$out"
for stage in prepare_machine build_libraries build_packages build_base_image build_images build_chart build_manual \
  write_checksums test_artifacts; do
  say "${stage//_/ } (after $SECONDS s)"
  "$stage"
done
stage=
[ "$(product_hash)" = "$product" ] || fail 'the files changed during the build'
rm -rf "$destination"
mv "$out" "$destination"
ls -lh "$destination"
say "built and tested $version in $SECONDS s: $destination"
printf %s "$warnings" >&2
