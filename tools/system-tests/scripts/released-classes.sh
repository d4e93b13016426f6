#!/usr/bin/env bash
# Compiles a released commit from git, and prints a class path whose first entry is the result.
#
#   tools/system-tests/scripts/released-classes.sh program|libraries COMMIT
#
#   program     the server and the commands, with the main class dev.keelson.cli.Main
#   libraries   the modules in the release's keelson-bom; the class path also has japicmp
#
# The other entries are third-party libraries and this build's keelson-api. To save time, protobuf
# classes are generated only for the .proto files that have changed since the release.
# Results are cached in ${XDG_CACHE_HOME:-~/.cache}/keelson/releases, which you can delete.
#
# Needs the distribution, and the protoc that the build has downloaded to MAVEN_REPOSITORY
# (~/.m2/repository). Exit codes: 0 compiled, 1 error, 3 the clone lacks the commit.
set -euo pipefail
shopt -s inherit_errexit

fail() {
  printf 'released-classes.sh: %s\n' "$1" >&2
  exit "${2:-1}"
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
# shellcheck source=tools/build/machine.sh
. "$root/tools/build/machine.sh"

case $#:${1:-} in
  2:program | 2:libraries) part=$1 commit=$2 ;;
  *) fail 'usage: released-classes.sh program|libraries COMMIT' ;;
esac
cache=${XDG_CACHE_HOME:-$HOME/.cache}/keelson/releases
distribution=$root/cli/target/dist
protos=$root/common/api/src/main/proto
dependencies_pom=$root/tools/system-tests/released/dependencies/pom.xml
quick_jvm=(-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-XX:ReservedCodeCacheSize=240m -J-XX:MetaspaceSize=128m)

git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null ||
  fail "this clone lacks the release $commit; run git fetch --unshallow" 3
[ -e "$distribution/complete" ] || fail 'the distribution is missing; run ./dev build'
require --no-install jdk
jdk=$(find_jdk25)

# cached NAME FUNCTION: prints the cache entry NAME. If it is missing, FUNCTION creates "result" in an
# empty directory. Concurrent callers wait, and the rename keeps incomplete results out of the cache.
cached() (
  mkdir -p "$cache"
  exec 9>"$cache/$1.lock"
  lock 9 "another process that creates $1"
  if [ ! -e "$cache/$1" ]; then
    work=$(mktemp -d "$cache/incomplete.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    cd "$work"
    "$2" >&2
    mv result "$cache/$1"
  fi
  printf '%s\n' "$cache/$1"
)

checksum() { cksum | cut -d' ' -f1; }

# shellcheck disable=SC2317 # called by cached
download_dependencies() {
  maven --no-install -q -f "$dependencies_pom" "-DoutputDirectory=$PWD/result" \
    org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
}

# Prints the release's .proto files that differ from today's, relative to their source directory.
changed_protos() {
  local hash path name
  git -C "$root" ls-tree -r "$commit" api/src/main/proto common/api/src/main/proto |
    while read -r _ _ hash path; do
      name=${path#*/src/main/proto/}
      git -C "$root" cat-file blob "$hash" | cmp -s - "$protos/$name" || printf '%s\n' "$name"
    done
}

property() { sed -n "s,.*<$1>\(.*\)</$1>.*,\1,p" "$root/pom.xml" "$root/common/api/pom.xml"; }

# module NAME: prints the directory of a module, if the release has it. Modules have moved.
# shellcheck disable=SC2317 # called by compile
module() {
  local directory
  for directory in {.,common,integrations,tools}/"$1"; do
    [ ! -d "$directory/src/main" ] || printf '%s\n' "$directory"
  done
}

# shellcheck disable=SC2317 # called by compile
generate_protobuf_classes() {
  local repository=${MAVEN_REPOSITORY:-$HOME/.m2/repository} api
  api=$(module api)/src/main
  # Maven stores these programs without execute permission.
  install "$repository/com/google/protobuf/protoc/$(property protoc.version)/"*.exe protoc
  install "$repository/io/grpc/protoc-gen-grpc-java/$(property grpc-generator.version)/"*.exe protoc-gen-grpc-java
  xargs ./protoc "-I$api/proto" "--java_out=$api/java" "--plugin=$PWD/protoc-gen-grpc-java" \
    "--grpc-java_out=@generated=omit:$api/java" <<<"$changed"
}

# shellcheck disable=SC2317 # called by cached
compile() {
  local program=(api machine tls etcd-files console raft storage lease server client bench conformance cli)
  local names=("${program[@]}") name directory version source_path=
  git -C "$root" archive "$commit" | tar -x
  [ -z "$changed" ] || generate_protobuf_classes
  if [ "$part" = libraries ]; then
    mapfile -t names < <(find . -path '*/bom/pom.xml' -exec sed -n '/-shaded/d; s,^    *<artifactId>keelson-\(.*\)<.*,\1,p' {} +)
    # keelson-embedded needs the server's signatures, which javac reads without compiling the server.
    for name in "${program[@]}"; do
      source_path+=${source_path:+:}$(module "$name")/src/main/java
    done
  fi
  mkdir classes
  for name in "${names[@]}"; do
    directory=$(module "$name")
    if [ -n "$directory" ]; then
      [ ! -d "$directory/src/main/java" ] || find "$directory/src/main/java" -name '*.java'
      [ ! -d "$directory/src/main/resources" ] || cp -R "$directory/src/main/resources/." classes
    elif [ "$part" = libraries ]; then
      fail "cannot find the sources of keelson-$name in $commit"
    fi
  done >sources
  # The program does not use the client's ShedLock provider, so the distribution lacks ShedLock.
  [ "$part" = libraries ] || sed -i /shedlock/d sources
  "$jdk/bin/javac" "${quick_jvm[@]}" -J-Xms512m -parameters -proc:none -nowarn -Xlint:none -implicit:none \
    -d classes -sourcepath "$source_path" -cp "$class_path" @sources
  # The first release has no build ID.
  if [ -x tools/build/write-version ]; then
    version=$(sed -n 's/^-Drevision=//p' .mvn/maven.config 2>/dev/null) || true
    tools/build/write-version "${version:-0.1.0-SNAPSHOT}" classes/dev/keelson/server/cluster/version/build.properties
  elif [ -x build-rules/write-version ]; then
    build-rules/write-version 0.1.0-SNAPSHOT classes/dev/keelson/server/version/build.properties
  fi
  "$jdk/bin/jar" "${quick_jvm[@]}" --create --no-compress --file result -C classes .
}

class_path=$(awk -v lib="$distribution/lib/" '!/^keelson-/ || /^keelson-api-/ { print lib $0 }' \
  "$distribution/class-path" | paste -sd:)
if [ "$part" = libraries ]; then
  dependencies=$(cached "dependencies-$(checksum <"$dependencies_pom")" download_dependencies)
  class_path+=$(printf ':%s' "$dependencies"/*.jar)
fi
changed=$(changed_protos)
inputs=$({ property protoc.version && property grpc-generator.version && cat "${BASH_SOURCE[0]}" - <<<"$changed"; } | checksum)
jar=$(cached "$commit-$part-$inputs.jar" compile)
printf '%s:%s\n' "$jar" "$class_path"
