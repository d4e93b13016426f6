#!/usr/bin/env bash
# Builds and runs the projects of examples/outside as their users do: with the libraries that the
# guides' command installs, with Maven and Gradle, on Java 17 and 25. What is missing here is skipped.
#
#   tools/system-tests/scripts/outside-projects.sh [GIT_URL]     from this tree, or from a clone of that repository
#
# Exit codes: 0 all that could be tried works, 1 a project fails, 2 the libraries cannot be installed.
set -uo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
work=$(mktemp -d)
repository=$work/repository
passed=0 failed=0 skipped=0
cluster=

finish() {
  exec 3>&-
  [ -z "$cluster" ] || wait "$cluster"
  rm -rf "$work"
}
trap finish EXIT

jdk() {
  local home
  for home in "${JAVA_HOME:-/nowhere}" /usr/lib/jvm/* /opt/java/* /opt/jdk* \
    "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/*; do
    if [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"$1[\".]" "$home/release"; then
      printf '%s\n' "$home"
      return
    fi
  done
}

skip() {
  printf 'skipped  %s: %s\n' "$1" "$2"
  skipped=$((skipped + 1))
}

# A name, what must be printed ("" for anything), the JDK, the project, a command.
expect() {
  local name=$1 wanted=$2 home=$3 project=$4 since=$SECONDS log=$work/log
  shift 4
  if (cd "$work/$project" && JAVA_HOME=$home "$@") </dev/null >"$log" 2>&1 &&
    { [ -z "$wanted" ] || grep -qF -e "$wanted" "$log"; }; then
    printf 'ok       %s (%s s)\n' "$name" $((SECONDS - since))
    passed=$((passed + 1))
  else
    printf 'FAILED   %s\n' "$name"
    tail -n 40 "$log"
    failed=$((failed + 1))
  fi
}

maven() {
  mvn -B -q -ntp -Dstyle.color=never "-Dmaven.repo.local=$repository" "$@"
}

# No daemon: nothing of this is to be left.
with_gradle() {
  gradle --no-daemon --console=plain -q "-Dmaven.repo.local=$repository" "$@"
}

# What was compiled against the release runs with the libraries that are installed here.
try_released() {
  local name='program of the release, Java 25' project=$work/released status=0
  {
    (cd "$project" && JAVA_HOME=$jdk25 \
      maven org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath \
      "-Dmdep.outputFile=$work/class-path") &&
      JAVA_HOME=$jdk25 MAVEN_REPOSITORY=$repository "$root/tools/system-tests/scripts/compile-released.sh" \
        "$project" "$(cat "$work/class-path")"
  } >"$work/log" 2>&1 || status=$?
  case $status in
    0) expect "$name" '' "$jdk25" released maven surefire:test -Dtest=ReleasedApiTest ;;
    3) skip "$name" 'this clone lacks the released commit' ;;
    *)
      printf 'FAILED   %s\n' "$name"
      tail -n 40 "$work/log"
      failed=$((failed + 1))
      ;;
  esac
}

install_libraries() {
  local source=$root
  if [ $# -gt 0 ]; then
    source=$work/keelson
    git clone -q "$1" "$source" || return
  fi
  # What Maven has already need not come again; what it has of ours would hide what is built now.
  if [ -d "$HOME/.m2/repository" ]; then
    mkdir "$repository"
    cp -al "$HOME/.m2/repository/." "$repository" 2>/dev/null ||
      cp -a "$HOME/.m2/repository/." "$repository"
    rm -rf "$repository/dev/keelson"
  fi
  (cd "$source" && maven install -Dquick -Dproduct -pl :keelson-bom,:keelson-testkit,:keelson-testcontainers -am)
}

# Three members in a program of somebody's, until the descriptor 3 is closed.
start_cluster() {
  mkfifo "$work/input"
  (cd "$work/cluster" && JAVA_HOME=$jdk25 MAVEN_OPTS=--enable-native-access=ALL-UNNAMED \
    maven compile exec:java <"$work/input" >"$work/endpoints" 2>"$work/cluster.log") &
  cluster=$!
  exec 3>"$work/input"
  local end=$((SECONDS + 120))
  until grep -q 127.0.0.1 "$work/endpoints"; do
    if [ $SECONDS -ge $end ] || ! kill -0 "$cluster" 2>/dev/null; then
      cat "$work/endpoints" "$work/cluster.log"
      return 1
    fi
    sleep 0.2
  done
  endpoints=$(grep -o '127\.0\.0\.1:.*' "$work/endpoints")
}

jdk25=$(jdk 25)
if [ -z "$jdk25" ]; then
  echo 'outside-projects.sh: no JDK 25 found, which builds the libraries' >&2
  exit 2
fi
since=$SECONDS
if ! install_libraries "$@"; then
  echo 'outside-projects.sh: the libraries cannot be installed' >&2
  exit 2
fi
printf 'installed in %s s\n' $((SECONDS - since))
cp -R "$root/examples/outside/." "$root/tools/system-tests/released" "$work"

gradle_version=$(gradle --version 2>/dev/null | sed -n 's/^Gradle //p')
no_gradle=
case $gradle_version in
  '') no_gradle='Gradle is not installed' ;;
  [1-8].* | 9.0*) no_gradle="Gradle $gradle_version does not run on Java 25" ;;
esac

expect 'test kit, Maven, Java 25' '' "$jdk25" cluster maven test
if [ -n "$no_gradle" ]; then
  skip 'test kit, Gradle, Java 25' "$no_gradle"
else
  expect 'test kit, Gradle, Java 25' '' "$jdk25" cluster with_gradle test
fi

try_released

if start_cluster; then
  printf 'ok       embedded cluster, Maven, Java 25\n'
  passed=$((passed + 1))
  for version in 17 25; do
    home=$(jdk "$version")
    greeting="hello from Java $version"
    if [ -z "$home" ]; then
      skip "client, Java $version" 'no such JDK is installed'
      continue
    fi
    expect "client, Maven, Java $version" "$greeting" "$home" service \
      maven compile exec:java "-Dexec.args=$endpoints"
    if [ -n "$no_gradle" ]; then
      skip "client, Gradle, Java $version" "$no_gradle"
    else
      expect "client, Gradle, Java $version" "$greeting" "$home" service \
        with_gradle run "--args=$endpoints"
    fi
  done
else
  printf 'FAILED   embedded cluster, Maven, Java 25\n'
  failed=$((failed + 1))
fi

printf 'outside: %s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
[ "$failed" -eq 0 ]
