# shellcheck shell=bash
# Chooses test classes and shards. Sourced by .ci/run, which sets $since to a commit or to nothing.

extended_shards=60

# These need containers or a bare system, and run in shards of their own instead of the rotating ones.
container_tests=(ComposeTest GuideTest KeelsonContainerTest ServiceConnectionTest)
package_tests=(DistributionPackageTest)

test_classes() {
  git ls-files '*/src/test/java/*Test.java' ':!examples/outside' ':!tools/system-tests/released'
}

# Converts the paths on standard input to a value for Surefire's -Dtest.
as_test_list() {
  sed 's,.*/src/test/java/,,' | paste -sd,
}

# every_nth N K: the lines K, K + N, K + 2N and so on.
every_nth() {
  awk -v n="$1" -v k="$2" 'NR % n == k % n'
}

# The classes that do more in the extended tier, directly or through the contract that they extend.
extended_classes() {
  local more='Tag\("extended"\)|Seeds\.of\(|\.sample\(|Tier\.' contracts separate
  contracts=$(git grep -lE "$more" -- '*Contract.java' | sed 's,.*/,,; s,\.java,,' | paste -sd'|')
  separate=$(IFS='|' && echo "${container_tests[*]}|${package_tests[*]}")
  test_classes | xargs grep -lE "$more|extends ($contracts)\b" | grep -vE "/($separate)\.java"
}

# Changes with every six hours of commit time, so that the fix of a failure usually reruns its shard.
rotating_shard() {
  echo "extended-$(($(git log -1 --format=%ct) / 21600 % extended_shards + 1))"
}

has_changed() {
  [ -z "${since:-}" ] || ! git diff --quiet "$since" -- .ci pom.xml tools/build "$@"
}

# The classes of the full tier. Tests of the tools and integrations whose paths have not changed are
# left out, unless they are safety tests.
full_classes() {
  local unchanged='^$'
  has_changed tools/bench tools/bench-extra || unchanged+='|^tools/bench'
  has_changed integrations client common/api || unchanged+='|^integrations/spring-boot-starter/'
  has_changed examples client || unchanged+='|^examples/'
  test_classes | grep -vE "$unchanged|/ComposeScenarioTest"
  test_classes | grep -E "$unchanged" | xargs -r grep -lE 'Tag\("safety"\)|extends \w+Contract' || true
}

shards_of_changed_paths() {
  ! has_changed common/console || echo console-extended
  ! has_changed deploy/helm cli/src/main/java/dev/keelson/cli/pod || echo helm
  ! has_changed deploy/package deploy/package.sh cli/src/main/dist || echo packages
  ! has_changed Dockerfile 'docker-compose*' deploy/compose.sh integrations/testcontainers || echo containers
  ! has_changed examples/outside integrations/spring-boot-starter || echo libraries
}
