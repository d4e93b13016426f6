#!/usr/bin/env bash
# Compiles the tests of a project against the libraries of the released commit, which are built from
# git, and compares the public API of those with that of the libraries on the class path.
#
#   tools/system-tests/scripts/compile-released.sh PROJECT CLASS_PATH      the classes go to PROJECT/target/test-classes
#
# Needs JAVA_HOME and Maven. Exit codes: 0 compiled, 1 an error, 3 the clone lacks the commit.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
project=$1 today=$2
libraries=(client embedded testkit)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
classes=$work/classes
"$root/tools/system-tests/scripts/released-classes.sh" "$classes" "$today"
others=$(tr : '\n' <<<"$today" | grep -v /dev/keelson/ | paste -sd:)

mkdir -p "$project/target/test-classes"
find "$project/src/test/java" -name '*.java' >"$work/tests"
"$JAVA_HOME/bin/javac" -proc:none -nowarn -d "$project/target/test-classes" \
  -cp "$classes:$others" "@$work/tests"

# public_api CLASS_PATH: a line for each public member of a public class
public_api() {
  "$JAVA_HOME/bin/javap" -public -cp "$1" "${names[@]}" 2>/dev/null | awk '
    /^[^ }C]/ {
      name = $0
      sub(/^.*(class|interface) /, "", name)
      sub(/[ <{].*/, "", name)
      outer = name
      shown[name] = /^public/ && (!sub(/\$[^$]*$/, "", outer) || shown[outer])
    }
    /^ / && shown[name] { print name ":" $0 }' | LC_ALL=C sort
}
# A class comes before those within it.
mapfile -t names < <(cd "$classes" && for library in "${libraries[@]}"; do
  find "dev/keelson/$library" -name '*.class'
done | sed 's/\.class$//; s,/,.,g' | LC_ALL=C sort)
gone=$(LC_ALL=C comm -23 <(public_api "$classes:$others") <(public_api "$today"))
if [ -n "$gone" ]; then
  printf 'released, and gone since:\n%s\n' "$gone"
  exit 1
fi
