#!/usr/bin/env bash
# compare-damage.sh [-D...]: runs the seeds of CorruptionOracleTest. Called by ./dev results.
# ./dev test would also rebuild the distribution and the jars, which a measurement is using.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
cd "$root"

# shellcheck source=tools/build/first-build.sh
. tools/build/first-build.sh

maven -q test -Dquick -pl tools/system-tests -am -Dsystem.tests.phase=test -Dexec.skip \
  -Dtest='CorruptionOracleTest#memberReturnsWithEveryWrite' -Dsurefire.failIfNoSpecifiedTests=false "$@"
