#!/usr/bin/env bash
# Compares the built jars of all libraries in keelson-bom with the newest release, using japicmp. Fails
# if a program that was written against that release would no longer link or compile.
#
#   tools/system-tests/scripts/api-compatibility.sh [--all]
#
#   --all  also compares them with the earlier releases
#
# Needs the jars and the distribution of "mvn package". Exit codes: 0 compatible, 1 otherwise.
set -euo pipefail

fail() {
  printf 'api-compatibility.sh: %s\n' "$1" >&2
  exit 1
}

case $* in
  '') lines=1 ;;
  --all) lines=+1 ;;
  *) fail 'usage: api-compatibility.sh [--all]' ;;
esac
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh
require --no-install jdk
jdk=$(find_jdk25)

# Only protoc's own classes implement these interfaces, which gain methods with every new field. A
# removed method is still reported, for the message and its builder.
excluded='dev.keelson.api.*OrBuilder'
# japicmp takes a new annotation element for an abstract method, even if it has a default value.
# ReleasedTlsApiTest fails if this element is removed.
excluded+=';dev.keelson.testkit.KeelsonCluster#tls()'
# The server is not a library. Internal classes of keelson-embedded implement its interfaces, which move.
internal='dev\.keelson\.(server|storage|raft|machine)\..*'

libraries=
while read -r name; do
  newest=
  # A -Dquick build has its own directory. The newer jar wins.
  for jar in {.,common,integrations}/"$name"/target/{,quick/}keelson-"$name"-"$(product_version)".jar; do
    [ ! "$jar" -nt "$newest" ] || newest=$jar
  done
  [ -n "$newest" ] || fail "the jar of keelson-$name is missing; run mvn package"
  libraries+=${libraries:+;}$newest
done < <(sed -n '/-shaded/d; s,^    *<artifactId>keelson-\(.*\)<.*,\1,p' integrations/bom/pom.xml)

quick_jvm=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)

# compare OLD_JAR NEW_JARS CLASS_PATH: prints the incompatibilities, and fails if there are any.
compare() {
  # In japicmp 0.27, --only-incompatible hides source incompatibilities even from the exit code, and
  # an option after --ignore-missing-classes-by-regex causes a hang.
  "$jdk/bin/java" "${quick_jvm[@]}" -Xms256m -cp "$3" japicmp.JApiCmp \
    --old "$1" --old-classpath "$3" --new "$2" --new-classpath "$3" \
    --exclude "$excluded" --only-modified --error-on-binary-incompatibility --error-on-source-incompatibility \
    --ignore-missing-classes-by-regex "$internal" 2>&1 >/dev/null | sed -E 's/(:[A-Z_]+),/\1\n/g'
}

# check_detection CLASS_PATH: the options above must not hide a change that only breaks compilation.
check_detection() (
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  for side in old new; do
    members=
    [ "$side" = old ] || members='void added();'
    echo "package dev.keelson.client; public interface Listener { $members }" >"$work/Listener.java"
    "$jdk/bin/javac" "${quick_jvm[@]/#/-J}" -d "$work/$side" "$work/Listener.java"
    "$jdk/bin/jar" --create --file "$work/$side.jar" -C "$work/$side" .
  done
  if report=$(compare "$work/old.jar" "$work/new.jar" "$1") || [[ $report != *METHOD_ADDED_TO_INTERFACE* ]]; then
    fail "japicmp did not report a new abstract method: $report"
  fi
)

status=0
while read -r release _; do
  class_path=$(tools/system-tests/scripts/released-classes.sh libraries "$release" </dev/null) || exit 1
  if report=$(compare "${class_path%%:*}" "$libraries" "${class_path#*:}"); then
    printf 'ok       libraries are compatible with %s\n' "$release"
  else
    printf 'FAILED   libraries are incompatible with %s\n%s\n' "$release" "$report"
    status=1
  fi
done < <(grep -v '^#' tools/system-tests/released/releases.txt | tail -n "$lines")
check_detection "${class_path#*:}"
exit "$status"
