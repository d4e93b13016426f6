#!/usr/bin/env bash
# Builds every artifact of a release, and installs and runs a copy of each outside the checkout. Publishes nothing.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root"
umask 022

usage() {
  cat <<'TXT'
./dev release [--rehearsal]

Writes the tarballs, the Debian packages, the images, the Helm chart, a Maven repository and the
manual to target/release, with checksums, SBOMs and third-party notices. The directory appears
only after each artifact has been installed and run.
Needs root on Debian for x86-64.

The gate must have passed on this commit's files, and every other shard of .ci/run --all since the
version was set. TESTS.txt lists the later commits that a shard has not tested.

The images and the ARM64 tarball contain Debian 13's JDK, and the other packages contain this
machine's, or that in KEELSON_JAVA_HOME. If that JDK lacks the security updates that
docs/operate/security.md names, its packages are written to target/rehearsal instead, and must not be
published.

  --rehearsal  require no shards and no security updates, and write everything to target/rehearsal
TXT
}

say() { printf 'release: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit "${2:-1}"
}

# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh
# shellcheck source=tools/build/debian-images.sh
. tools/build/debian-images.sh
# shellcheck source=.ci/programs.sh
. .ci/programs.sh

version=$(product_version)
name=keelson-$version

check_release() {
  local pending
  [[ $version != *-SNAPSHOT ]] || fail "$version is a snapshot version; set the version in .mvn/maven.config"
  grep -qE "^## $version( |\$)" CHANGELOG.md || fail "CHANGELOG.md has no section for $version"
  pending=$(.ci/run --pending)
  [ -z "$pending" ] || fail "these shards must pass before this commit is released: ${pending//$'\n'/ }
Run .ci/run --all"
}

# is_patched ARTIFACT VERSION REMEDY: records a warning if it is not.
is_patched() {
  local minimum
  minimum=$(sed -n 's/.* MINIMUM = "\(.*\)";/\1/p' server/src/main/java/dev/keelson/server/support/JavaRuntime.java)
  [ -n "$2" ] || fail "cannot determine the Java version of the $1"
  ! printf '%s\n' "${minimum:?}" "$2" | sort -CV || return 0
  warnings+="DO NOT PUBLISH the $1: Java $2 is older than $minimum, and has published security flaws. $3"$'\n'
  return 1
}

java_version() { sed -n 's/^JAVA_VERSION="\(.*\)"/\1/p'; }

# The native program contains the class library of its builder. The assembled builder uses the JDK's.
check_runtimes() {
  local java builder remedy='Set KEELSON_JAVA_HOME to a newer JDK 25; see tools/build/jdks.txt'
  java=$(in_builder "$work" cat /usr/lib/jvm/java-25-openjdk-amd64/release | java_version)
  is_patched 'images and the ARM64 tarball' "$java" "Wait for Debian's update" || [[ $destination == */rehearsal ]] || fail "$warnings"
  java=$(java_version <"$(find_jdk25)/release")
  is_patched 'JVM tarball and Debian package for x86-64' "$java" "$remedy" ||
    unpatched+=("$name-linux-x64.*" "$name.cdx.json" 'keelson-jvm_*')
  builder=$(tools/native/build --version)
  if [[ $builder != *'assembled from'* ]]; then
    java=$(sed -n 's/.*Runtime Environment.*(build \([0-9.]*\).*/\1/p' <<<"$builder")
    remedy='Set GRAALVM_HOME to a newer GraalVM or Mandrel 25'
  fi
  is_patched 'native tarballs and Debian package' "$java" "$remedy" ||
    unpatched+=("$name-native-linux-x64.*" "$name-native.cdx.json" 'keelson_*' 'etcd-v*')
  printf %s "$warnings" >&2
}

prepare_machine() {
  [ "$(id -u)" -eq 0 ] || fail 'installing the artifacts on test systems needs root'
  require jdk mvn cc zlib unzip jq debootstrap etcdctl etcd age openssl curl ip skopeo
  tools/native/build --check
  start_emulation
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
  cp target/package/{*.deb,etcd-v*.tar.gz} "$out"
}

build_base_images() {
  base_image amd64
  base_image arm64
  builder_image
}

build_images() { deploy/image/build "$out"; }

build_chart() {
  local helms=(.keelson/helm-*/bin/helm)
  cp -rL deploy/helm/keelson "$work"
  # In the checkout, the chart uses the image that is built from source.
  sed -i "s/^  tag: local\$/  tag: \"$version\"/" "$work/keelson/values.yaml"
  "${helms[-1]}" package "$work/keelson" --version "$version" --app-version "$version" --destination "$out" >/dev/null
}

build_manual() {
  ./dev docs
  git archive "--prefix=$name-manual/" HEAD ./*.md docs ':!docs/SUMMARY.md' deploy/{grafana,prometheus,helm} examples \
    common/api/src/main/proto tools/build/jdks.txt | tar -x -C "$work"
  cp -r target/docs "$work/$name-manual/site"
  archive -C "$work" "$name-manual" >"$out/$name-manual.tar.gz"
}

test_artifacts() { "$scripts/release-test.sh" "$out" "$version"; }

# finish DIRECTORY DESTINATION
finish() {
  {
    git log -1 --format="${2##*/} of commit %H"
    printf %s "$warnings"
    .ci/run --list
  } >"$1/TESTS.txt"
  (cd "$1" && sha256sum -- * >"$work/SHA256SUMS")
  mv "$work/SHA256SUMS" "$1"
  rm -rf "$2"
  mv "$1" "$2"
  say "wrote $2:"
  ls -lh "$2"
}

withhold_unpatched_packages() {
  local pattern
  [[ $destination == */release && ${#unpatched[@]} -gt 0 ]] || return 0
  mkdir "$work/unpatched"
  for pattern in "${unpatched[@]}"; do
    find "$out" -name "$pattern" -exec mv -t "$work/unpatched" {} +
  done
  warnings+='These packages are only in target/rehearsal.'$'\n'
  finish "$work/unpatched" "$root/target/rehearsal"
}

clean_up() {
  [ -z "$stage" ] || say "failed to ${stage//_/ }; ${destination#"$root"/} was not written"
  stop_emulation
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
commit=$(git rev-parse HEAD)

export DOCKER_BUILDKIT=0
started_docker='' stage='' warnings='' unpatched=() out=$destination.incomplete work=$(mktemp -d)
trap clean_up EXIT
rm -rf "$out"
mkdir -p "$out"
for stage in prepare_machine build_base_images check_runtimes build_libraries build_images build_packages build_chart \
  build_manual test_artifacts; do
  say "${stage//_/ } (after $SECONDS s)"
  "$stage"
done
stage=
[[ $(git rev-parse HEAD) == "$commit" && -z $(git status --porcelain) ]] || fail 'the files changed during the build'
withhold_unpatched_packages
finish "$out" "$destination"
say "built and tested $version in $SECONDS s: $destination"
printf %s "$warnings" >&2
