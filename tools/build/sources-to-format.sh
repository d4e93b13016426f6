#!/bin/sh
# Lists in target/java-files the sources that changed since the formatter last ended well; all of them if
# the build's own file did. The build calls it, at its root.
set -eu
mkdir -p target
touch target/formatted.next
changed=
if [ -e target/formatted ] && [ -z "$(find pom.xml -newer target/formatted)" ]; then
  changed='-newer target/formatted'
fi
# shellcheck disable=SC2086 # two words, or none
find ./* -name target -prune -o -name '*.java' -path '*/src/*' $changed -print | sort > target/java-files
# The formatter takes no empty list.
[ -s target/java-files ] || find ./* -name package-info.java -path '*/src/*' | head -n 1 > target/java-files
