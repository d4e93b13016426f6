#!/usr/bin/env bash
# Compiles the libraries of the released commit from git, without the checks of its build. The libraries
# of others are those of the given class path. With `programs` also the command line, which needs more.
#
#   tools/system-tests/scripts/released-classes.sh DIRECTORY CLASS_PATH [programs]    leaves a complete directory alone
#
# Needs JAVA_HOME and Maven. Exit codes: 0 compiled, 1 an error, 3 the clone lacks the commit.
set -euo pipefail

readonly released=915c460
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
classes=$1
others=$(tr : '\n' <<<"$2" | grep -v '/dev/keelson/\|/keelson-' | paste -sd:)

[ ! -e "$classes/complete" ] || exit 0
git -C "$root" cat-file -e "$released^{commit}" 2>/dev/null || exit 3
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$root" archive "$released" | tar -x -C "$work"

# Protobuf's classes come from Maven.
(cd "$work" && mvn -B -q -ntp -Dmaven.repo.local="${MAVEN_REPOSITORY:-$HOME/.m2/repository}" \
  compile -pl api -Dformat.skip -Dcheckstyle.skip)
rm -rf "$classes"
mkdir -p "$classes"
cp -R "$work/api/target/classes/." "$classes"

modules=(raft storage lease server client embedded testkit)
left_out=(! -name module-info.java)
if [ "${3:-}" = programs ]; then
  modules+=(bench conformance cli)
else
  left_out+=(! -path '*/observe/*') # the observers need libraries that a project may lack
fi
(cd "$work" && find "${modules[@]/%//src/main/java}" -name '*.java' "${left_out[@]}") >"$work/sources"
(cd "$work" && "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -nowarn -d "$classes" \
  -cp "$classes:$others" "@$work/sources")
for module in "${modules[@]}"; do
  [ ! -d "$work/$module/src/main/resources" ] || cp -R "$work/$module/src/main/resources/." "$classes"
  # Maven would put the version into these.
  [ ! -d "$work/$module/src/main/filtered" ] || cp -R "$work/$module/src/main/filtered/." "$classes"
done
touch "$classes/complete"
