#!/usr/bin/env bash
# Compiles the server, the client and the commands of a released commit from git into
# target/released/COMMIT. The result is cached, and concurrent callers wait for each other.
#
#   tools/system-tests/scripts/released-classes.sh COMMIT CLASS_PATH
#
# CLASS_PATH holds the third-party libraries and this build's keelson-api, and no other Keelson module.
# Append it to the result at run time too: protobuf classes are generated only for the .proto files
# that have changed since the release.
#
# Needs JAVA_HOME, and the protoc that the build has downloaded to MAVEN_REPOSITORY (~/.m2/repository).
# Exit codes: 0 compiled, 1 error, 3 the clone lacks the commit.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
commit=$1 class_path=$2
classes=$root/target/released/$commit
protos=$root/common/api/src/main/proto

git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null || exit 3
mkdir -p "$root/target/released"
exec 9>"$classes.lock"
flock 9
inputs=$(find "$protos" "${BASH_SOURCE[0]}" -type f -exec cat {} + | cksum)
[ "$(cat "$classes/complete" 2>/dev/null)" != "$inputs" ] || exit 0

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$root" archive "$commit" | tar -x -C "$work"
rm -rf "$classes"
mkdir -p "$classes"

# generator NAME GROUP_PATH VERSION_PROPERTY: Maven stores these programs without execute permission.
generator() {
  local version
  version=$(sed -n "s,.*<$3>\(.*\)</$3>.*,\1,p" "$root/pom.xml" "$root/common/api/pom.xml")
  install "${MAVEN_REPOSITORY:-$HOME/.m2/repository}/$2/$1/$version/"*.exe "$work/$1"
}

cd "$work/api/src/main/proto"
mapfile -t changed < <(find . -name '*.proto' ! -exec cmp -s {} "$protos/{}" \; -print)
if [ ${#changed[@]} -gt 0 ]; then
  generator protoc com/google/protobuf protoc.version
  generator protoc-gen-grpc-java io/grpc grpc-generator.version
  "$work/protoc" -I. --java_out=../java "--plugin=$work/protoc-gen-grpc-java" \
    --grpc-java_out=@generated=omit:../java "${changed[@]}"
fi

cd "$work"
for module in api machine tls etcd-files raft storage lease server client bench conformance cli; do
  [ ! -d "$module" ] || find "$module/src/main/java" -name '*.java' ! -name module-info.java
  [ ! -d "$module/src/main/resources" ] || cp -R "$module/src/main/resources/." "$classes"
done >sources
"$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -J-Xms512m -proc:none -nowarn \
  -d "$classes" -cp "$class_path" @sources
# The first release has no build ID.
if [ -x build-rules/write-version ]; then
  build-rules/write-version 0.1.0-SNAPSHOT "$classes/dev/keelson/server/version/build.properties"
fi
printf '%s\n' "$inputs" >"$classes/complete"
