#!/usr/bin/env bash
# Compiles the tests of a project against the libraries of a released commit, and checks that this
# build's libraries still have all public classes and members of that release.
#
#   tools/system-tests/scripts/compile-released.sh COMMIT PROJECT CLASS_PATH
#
# CLASS_PATH holds this build's libraries, and all third-party libraries of the project and the
# distribution. The classes are written to PROJECT/target/test-classes.
#
# Needs JAVA_HOME. Exit codes: 0 compatible, 1 error, 3 the clone lacks the commit.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
commit=$1 project=$2 today=$3
packages=(api/status client embedded testkit testcontainers tls)
quick_jvm=(-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC)

others=$(tr : '\n' <<<"$today" | awk '!/\/keelson-[^\/]*\.jar$/ || /\/keelson-api-[^\/]*$/' | paste -sd:)
"$root/tools/system-tests/scripts/released-classes.sh" "$commit" "$others"
product=$root/target/released/$commit

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$root" archive "$commit" {embedded,testkit,testcontainers}/src/main/java | tar -x -C "$work"
classes=$project/target/test-classes
rm -rf "$classes"
{
  find "$work" "$project/src/test/java" -name '*.java'
  # Tests of the APIs that this release added.
  [ ! -d "$project/src/$commit" ] || find "$project/src/$commit" -name '*.java'
} >"$work/sources"
"$JAVA_HOME/bin/javac" "${quick_jvm[@]}" -proc:none -nowarn -d "$classes" -cp "$product:$others" "@$work/sources"
# The tests must not find the released libraries at run time.
mv "$classes/dev" "$work"

# public_api CLASS_PATH: one line for each public class and for each of its public and protected members
public_api() {
  "$JAVA_HOME/bin/javap" "${quick_jvm[@]}" -protected -cp "$1" "${names[@]}" 2>/dev/null | awk '
    /^[^ }C]/ {
      name = $0
      sub(/^.*(class|interface) /, "", name)
      sub(/[ <{].*/, "", name)
      outer = name
      shown[name] = /^public/ && (!sub(/\$[^$]*$/, "", outer) || shown[outer])
      if (shown[name]) print name
    }
    /^ / && shown[name] { print name ":" $0 }' | LC_ALL=C sort
}
# Sorted, so that a class precedes its nested classes.
mapfile -t names < <(for package in "${packages[@]}"; do
  find "$product" "$work" -path "*/dev/keelson/$package/*.class"
done | sed 's,^.*/dev/keelson/,dev/keelson/,; s/\.class$//; s,/,.,g' | LC_ALL=C sort)
public_api "$work:$product:$others" >"$work/released"
# javap fails for internal classes that no longer exist.
gone=$(LC_ALL=C comm -23 "$work/released" <(public_api "$today"))
if [ -n "$gone" ]; then
  printf 'released in %s, but missing from this build:\n%s\n' "$commit" "$gone"
  exit 1
fi
printf 'all %s public classes and members of %s exist\n' "$(wc -l <"$work/released")" "$commit"
