# shellcheck shell=bash
# Chooses test classes and shards. Sourced by .ci/run.

# These need containers or a bare system, and run in shards of their own.
container_tests=(ComposeTest ComposeFaultsTest ComposeTutorialTest GuideTest KeelsonContainerTest ServiceConnectionTest)
package_tests=(DistributionPackageTest)

test_classes() {
  git ls-files '*/src/test/java/*Test.java' ':!examples/outside' ':!tools/system-tests/released'
}

# Converts the paths on standard input to a value for Surefire's -Dtest.
as_test_list() {
  sed 's,.*/src/test/java/,,' | paste -sd,
}

# classes_using PATTERN: the test classes that match, directly or through a contract or helper class.
classes_using() {
  local helpers
  helpers=$(git grep -lE "$1" -- '*/src/test/*.java' ':!*Test.java' | sed 's,.*/,,; s,\.java,,' | paste -sd'|') || true
  test_classes | xargs -r grep -lE "$1${helpers:+|\\b($helpers)\\b}" || true
}

randomized_classes() { classes_using 'Seeds\.(of|one|sample)\(' | grep -vE '/Compose(Scenario|Faults)Test'; }

# The classes that do more in the extended tier.
extended_classes() {
  local separate
  separate=$(IFS='|' && echo "${container_tests[*]}|${package_tests[*]}")
  classes_using 'Tag\("extended"\)|Seeds\.of\(|\.sample\(|Tier\.' | grep -vE "/($separate)\.java"
}

# classes_of SHARD: the extended tier is divided by module, so that each shard is short.
classes_of() {
  local class part
  for class in $(extended_classes); do
    case $class in
      raft/* | lease/* | storage/* | common/* | tools/test-support/* | tools/simulation/*) part=core ;;
      server/*) part=server ;;
      chaos-tests/* | tools/conformance/*) part=chaos ;;
      tools/system-tests/*/Distribution*) part=distribution ;;
      tools/system-tests/*) part=members ;;
      *) part=clients ;;
    esac
    [ "$1" != "extended-$part" ] || echo "$class"
  done
}

# Prints a pattern of the test sources that have not changed since the newest release, if they passed
# the same Error Prone there. It takes most of the compiler's time. Product code is always checked.
released_test_sources() {
  local release changed
  release=$(awk 'END { print $1 }' tools/system-tests/released/releases.txt)
  git diff --quiet -G'<(errorprone|nullaway)\.version>' "$release" -- pom.xml 2>/dev/null || { echo none && return; }
  changed=$({ git diff --name-only "$release" && git ls-files -o --exclude-standard; } |
    sed -n 's,.*/src/test/java/.*/\(.*\)\.java$,\1,p' | paste -sd'|')
  echo ".*/src/test/java/(?!.*/($changed)[.]java).*"
}

# has_changed COMMIT PATH...: a change to the build or to CI counts as a change to every path.
has_changed() {
  ! git diff --quiet "$1" -- "${@:2}" .ci .mvn pom.xml tools/build ':!.ci/results.txt'
}

# shards_of_changed_paths COMMIT: the shards that the changes since that commit need, besides the gate.
shards_of_changed_paths() {
  ! has_changed "$1" raft storage || echo extended-core
  ! has_changed "$1" common/console || echo console-extended
  ! has_changed "$1" deploy/helm cli/src/main/java/dev/keelson/cli/pod || echo helm
  ! has_changed "$1" deploy/package deploy/package.sh cli/src/main/dist || echo packages
  ! has_changed "$1" Dockerfile 'docker-compose*' deploy/compose.sh integrations/faults integrations/testcontainers \
    deploy/compose-chaos deploy/chaos examples/fencing chaos-tests/src/main || echo containers
  ! has_changed "$1" examples/outside integrations/client-shaded integrations/spring-boot-starter || echo libraries
  ! has_changed "$1" tools/native || printf '%s\n' native-{build,commands,members}
}
