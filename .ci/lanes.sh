# shellcheck shell=bash
# Divides the full tier among lanes that run at the same time, because most tests mostly wait.
# The lanes should end together. More JVMs than the processors need would waste CPU time, because the
# heartbeats and clients of each test then run for longer.

full_tier() {
  lane server server_tests
  lane clients group_tests clients 2
  lane members group_tests members 2 -Dtest.compilers=1
  lane deployments deployment_tests
  lane core group_tests core 1
  await_lanes
}

deployment_tests() {
  # With an empty build cache, the tutorial's command would time out.
  step 'Go tutorial: build' env CGO_ENABLED=0 go build -C examples/first-client -o /dev/null .
  step 'distribution and manual' group_tests distribution 1
  step 'console: browser tests' common/console/check.sh test
  # Not in parallel: Chromium aborts its requests when Docker adds a network interface.
  step 'a chaos scenario in containers' with_docker group_tests compose 1 -Dkeelson.compose=true -Dtest.compilers=1
}

server_tests() {
  step 'server and integrations' group_tests server 2
  step 'projects that use the libraries' "${scripts:?}/outside-projects.sh" --built
  step 'API compatibility' "$scripts/api-compatibility.sh"
  step 'manual: site and links' ./dev docs --built
}

# group_tests GROUP JVMS [OPTION...]: tests the classes of a group, one module at a time.
group_tests() {
  threads=1 java_tests full 'full & !extended' "$(classes_of_group "$1" | as_test_list)" \
    "-Dtest.forks=$2" "-DtempDir=surefire-$1" "${@:3}"
}

classes_of_group() {
  local class group
  for class in $(test_classes); do
    case $class in
      */ComposeScenarioTest.java | */ComposeFaultsTest.java) group=compose ;;
      server/* | integrations/*) group=server ;;
      cli/* | client/* | examples/*) group=clients ;;
      chaos-tests/* | tools/system-tests/*/processes/*) group=members ;;
      tools/system-tests/*) group=distribution ;;
      *) group=core ;;
    esac
    [ "$group" != "$1" ] || echo "$class"
  done
}
