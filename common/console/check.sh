#!/usr/bin/env bash
# Checks the web console. The build and the product need none of these tools.
#   check.sh               Biome and TypeScript, and that the libraries are those of package.json
#   check.sh fix           format, and apply Biome's safe fixes
#   check.sh test [--all]  unit and browser tests against cli/target/dist; --all adds the extended
#                          scenarios and the screenshots. KEELSON_SEED repeats the random tests
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

fail() {
  printf 'check.sh: %s\n' "$1" >&2
  exit "${2:-1}"
}

pages=src/main/resources/dev/keelson/console

install_tools() {
  node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null || fail 'Node.js 26 or later is required'
  cmp -s package-lock.json node_modules/installed-lock.json && return
  npm ci --no-audit --no-fund --loglevel=error
  cp package-lock.json node_modules/installed-lock.json
}

# The type checker reads the npm packages, so they must be the versions that members serve.
check_libraries() {
  local name version file
  for name in htm preact uplot; do
    version=$(node -p "require('./package.json').devDependencies.$name")
    grep -A1 "<artifactId>$name<" pom.xml | grep -qF ">$version<" || fail "pom.xml does not have $name $version"
    grep -qF "/$name/$version/" "$pages/libraries.properties" || fail "libraries.properties does not have $name $version"
  done
  for file in diff/array.js diff/base.js util/yield.js; do
    cmp "$pages/vendor/diff/$file" "node_modules/diff/libesm/$file"
  done
  ! grep -q '"resolved"' package-lock.json || fail 'package-lock.json must not name a registry'
}

# One report for each file, where tools/build/test-summary.sh counts it.
run_tests() {
  local name status=0
  [ -e ../../cli/target/dist/complete ] || fail 'build the distribution first: ./dev build'
  mkdir -p target/surefire-reports
  for name in "$@"; do
    node --test --test-reporter=spec --test-reporter-destination=stdout --test-reporter=junit \
      "--test-reporter-destination=target/surefire-reports/TEST-$name.xml" "src/test/js/$name.test.js" || status=1
  done
  return "$status"
}

install_tools
case $* in
  '')
    check_libraries
    node_modules/.bin/biome ci --error-on-warnings
    node_modules/.bin/tsc
    ;;
  fix) node_modules/.bin/biome check --write ;;
  test) run_tests bytes writes changes console incident ;;
  'test --all') EXTENDED=true run_tests bytes writes changes console incident screenshots ;;
  *) fail "unknown arguments '$*'; usage: check.sh [fix | test [--all]]" 2 ;;
esac
