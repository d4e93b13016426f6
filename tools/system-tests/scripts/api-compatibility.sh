#!/usr/bin/env bash
# Compares the built jars of all libraries in keelson-bom with every release, using japicmp. Fails if
# a program that was written against a release would no longer link or compile.
#
#   tools/system-tests/scripts/api-compatibility.sh
#
# Needs the jars and the distribution of "mvn package". Exit codes: 0 compatible, 1 otherwise.
set -euo pipefail

fail() {
  printf 'api-compatibility.sh: %s\n' "$1" >&2
  exit 1
}

cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh
require --no-install jdk
jdk=$(find_jdk25)

# Only protoc's own classes implement these interfaces, which gain methods with every new field. A
# removed method is still reported, for the message and its builder.
excluded='dev.keelson.api.*OrBuilder'
# The server is not a library. Internal classes of keelson-embedded implement its interfaces, which move.
internal='dev\.keelson\.(server|storage|raft|machine)\..*'

libraries=
while read -r name; do
  newest=
  # A -Dquick build has its own directory. The newer jar wins.
  for jar in {.,common,integrations}/"$name"/target/{,quick/}keelson-"$name"-*-SNAPSHOT.jar; do
    [ ! "$jar" -nt "$newest" ] || newest=$jar
  done
  [ -n "$newest" ] || fail "the jar of keelson-$name is missing; run mvn package"
  libraries+=${libraries:+;}$newest
done < <(sed -n 's,^    *<artifactId>keelson-\(.*\)<.*,\1,p' integrations/bom/pom.xml)

status=0
while read -r release _; do
  class_path=$(tools/system-tests/scripts/released-classes.sh libraries "$release" </dev/null) || exit 1
  others=${class_path#*:}
  # japicmp 0.27 hangs if another option follows --ignore-missing-classes-by-regex.
  if report=$("$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms256m -cp "$others" japicmp.JApiCmp \
    --old "${class_path%%:*}" --old-classpath "$others" --new "$libraries" --new-classpath "$others" \
    --exclude "$excluded" --only-incompatible --error-on-binary-incompatibility --error-on-source-incompatibility \
    --ignore-missing-classes-by-regex "$internal" 2>&1); then
    printf 'ok       libraries are compatible with %s\n' "$release"
  else
    printf 'FAILED   libraries are incompatible with %s\n%s\n' "$release" "$report"
    status=1
  fi
done < <(grep -v '^#' tools/system-tests/released/releases.txt)
exit "$status"
