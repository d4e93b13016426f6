#!/usr/bin/env bash
# test-summary.sh FILE CPU_REPORT: summarizes the test reports that are newer than FILE, and the lines of
# CpuTimeReport. Prints the most expensive modules and classes, the reasons for failed and skipped tests,
# and the totals. Fails if a test failed.
set -euo pipefail

mapfile -t reports < <(find ./* -path '*/surefire-reports/TEST-*.xml' -newer "${1:?usage: test-summary.sh FILE CPU_REPORT}")
if [ ${#reports[@]} -eq 0 ]; then
  echo 'no test ran' >&2
  exit 1
fi

# One line for each class: name, tests, failed, skipped.
classes=$(awk '
  function attribute(name) {
    return match(tag, " " name "=\"[^\"]*\"") ? substr(tag, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : 0
  }
  /<testsuite / {
    tag = $0
    while (tag !~ />/ && (getline) > 0) { tag = tag " " $0 }
    print attribute("name"), attribute("tests"), attribute("errors") + attribute("failures"), attribute("skipped")
    nextfile
  }' "${reports[@]}")

# most_expensive FIELDS: adds up the times of the lines whose first FIELDS fields are equal.
most_expensive() {
  awk -v fields="$1" '
    { name = fields == 1 ? $1 : $1 " " $2; cpu[name] += $3; elapsed[name] += $5 - $4 }
    END { for (name in cpu) printf "%5d s %5d s  %s\n", cpu[name] / 1000, elapsed[name] / 1000, name }' "$cpu_report" |
    sort -rn | sed -n 1,25p
}

cpu_report=${2:?}
printf '\n== modules: CPU and elapsed time of their classes, several of which run at once\n'
most_expensive 1
printf '\n== classes: CPU and elapsed time\n'
most_expensive 2
echo
# The causes come last, where they are found in a long or truncated log.
awk '/<(failure|error)[ >]/ && shown++ < 10 { left = 6 } left-- > 0 { print substr($0, 1, 500) }' "${reports[@]}"
awk '$(NF - 1) > 0 { print "FAILED " $1 }' <<<"$classes"
grep -ho '<skipped message="[^"]*"' "${reports[@]}" | sort | uniq -c |
  sed 's/ *\([0-9]*\) <skipped message="\(.*\)"/skipped \1: \2/' || true
awk '{ tests += $(NF - 2); failed += $(NF - 1); skipped += $NF }
  END {
    printf "%d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped
    exit failed > 0
  }' <<<"$classes"
