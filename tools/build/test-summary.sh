#!/usr/bin/env bash
# Summarizes the test reports that are newer than FILE: the slowest classes, the reasons for failed and
# skipped tests, and the totals. Fails if a test failed.
set -euo pipefail

mapfile -t reports < <(find ./* -path '*/surefire-reports/TEST-*.xml' -newer "${1:?usage: test-summary.sh FILE}")
if [ ${#reports[@]} -eq 0 ]; then
  echo 'no test ran' >&2
  exit 1
fi

# One line for each class: seconds, name, tests, failed, skipped.
classes=$(awk '
  function attribute(name) {
    return match(tag, " " name "=\"[^\"]*\"") ? substr(tag, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : 0
  }
  /<testsuite / {
    tag = $0
    while (tag !~ />/ && (getline) > 0) { tag = tag " " $0 }
    seconds = attribute("time")
    gsub(/,/, "", seconds)
    print int(seconds), attribute("name"), attribute("tests"), attribute("errors") + attribute("failures"), attribute("skipped")
    nextfile
  }' "${reports[@]}")

printf '\n== slowest test classes (elapsed time; several run at once)\n'
sort -rn <<<"$classes" | awk 'NR <= 20 { printf "%5d s  %s\n", $1, $2 }'
echo
# The causes come last, where they are found in a long or truncated log.
awk '/<(failure|error)[ >]/ && shown++ < 10 { left = 6 } left-- > 0 { print substr($0, 1, 500) }' "${reports[@]}"
awk '$(NF - 1) > 0 { print "FAILED " $2 }' <<<"$classes"
grep -ho '<skipped message="[^"]*"' "${reports[@]}" | sort | uniq -c |
  sed 's/ *\([0-9]*\) <skipped message="\(.*\)"/skipped \1: \2/' || true
awk '{ tests += $(NF - 2); failed += $(NF - 1); skipped += $NF }
  END {
    printf "%d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped
    exit failed > 0
  }' <<<"$classes"
