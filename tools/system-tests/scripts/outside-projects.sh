#!/usr/bin/env bash
# Builds and runs the projects in examples/outside as their users do, and runs a program that was
# compiled against a release with this build's libraries. Checks whose tools are missing are skipped.
#
#   tools/system-tests/scripts/outside-projects.sh [--all | --measure] [--built | --repository=DIR | GIT_URL]
#
#   --all     adds the older releases, Gradle, JUnit 5, the Spring Boot projects, the client on Java 25
#             and on the class paths of Spring Boot and Quarkus, and the test kit on Java 17 and 21
#   --measure only prints the size and the time to the first response of both client artifacts, as --all does
#   --built   uses the jars that were built in this tree, instead of the manual's install command
#   --repository=DIR  uses the Maven repository of a release, and adds JUnit 5 and the frameworks
#   GIT_URL   runs the install command in a clone of that repository, instead of in this tree
#
# Exit codes: 0 success, 1 a check failed, 2 wrong usage or the libraries could not be installed,
# 77 a check was skipped despite --all or --repository.
set -uo pipefail

all=false measure=false built=false origin='' packaged=''
for argument; do
  case $argument in
    --all) all=true ;;
    --measure) measure=true ;;
    --built) built=true ;;
    --repository=*) packaged=${argument#*=} ;;
    -*)
      echo "outside-projects.sh: unknown option $argument" >&2
      exit 2
      ;;
    *) origin=$argument ;;
  esac
done

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)

# shellcheck disable=SC2317 # called by machine.sh
fail() {
  echo "outside-projects.sh: $1" >&2
  exit 2
}

# shellcheck source=tools/build/machine.sh
. "$root/tools/build/machine.sh"
# shellcheck source=tools/system-tests/scripts/client-conflicts.sh
. "$root/tools/system-tests/scripts/client-conflicts.sh"
mvn=$(maven_program)
work=$(mktemp -d)
repository=$work/repository
passed=0 failed=0 skipped=0
cluster=
source=$root
junit5='<dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>5.12.2</version>'
junit5+='<type>pom</type><scope>import</scope></dependency>'
class_path_goal=org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath
# These JVMs exit too soon to benefit from the optimizing compiler.
export JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=128m'

finish() {
  exec 3>&-
  [ -z "$cluster" ] || wait "$cluster"
  rm -rf "$work"
}
trap finish EXIT

jdk() {
  local home
  for home in "$(find_jdk25)" "${JAVA_HOME:-/nowhere}" /usr/lib/jvm/* /opt/java/* /opt/jdk* \
    "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* "$root"/.keelson/conda-jdk-*/lib/jvm; do
    if [ -x "$home/bin/javac" ] && grep -qs "^JAVA_VERSION=\"$1[\".]" "$home/release"; then
      printf '%s\n' "$home"
      return
    fi
  done
}

install_jdks() {
  local version
  for version; do
    [ -n "$(jdk "$version")" ] || ! command -v micromamba >/dev/null ||
      micromamba create -y -q -p "$root/.keelson/conda-jdk-$version" -c conda-forge "openjdk=$version"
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
  "$mvn" -B -q -ntp -Dstyle.color=never "-Dmaven.repo.local=$repository" "$@"
}

# No daemon: nothing of this is to be left.
with_gradle() {
  gradle --no-daemon --console=plain -q "-Dmaven.repo.local=$repository" "$@"
}

# With the flag that docs/start/java-client.md names.
on_module_path() {
  local path
  maven "$class_path_goal" -Dmdep.outputFile=target/path && path=$(<target/path) || return
  echo 'module app { requires dev.keelson.client; }' >target/module-info.java
  "$JAVA_HOME/bin/javac" -d target/app -p "$path" target/module-info.java src/main/java/com/example/Service.java &&
    "$JAVA_HOME/bin/java" -p "target/app:$path" --add-modules ALL-MODULE-PATH -m app/com.example.Service "${endpoints%% *}"
}

# run_released COMMIT: compiles the tests against that release, and runs them with the installed libraries.
run_released() {
  local class_path release sources=(src/test/java)
  # Each release may have a directory with tests of the APIs that it added.
  for release in "${releases[@]}"; do
    [ ! -d "src/$release" ] || sources+=("src/$release")
    [ "$release" != "$1" ] || break
  done
  rm -rf target/test-classes
  class_path=$(MAVEN_REPOSITORY=$repository "$root/tools/system-tests/scripts/released-classes.sh" libraries "$1") &&
    find "${sources[@]}" -name '*.java' -exec "$jdk25/bin/javac" -proc:none -d target/test-classes -cp "$class_path" {} + &&
    maven surefire:test '-Dtest=Released*Test'
}

try_released() {
  local name="program compiled against $1, Java 25"
  if [ ! -e "$root/cli/target/dist/complete" ]; then
    skip "$name" 'needs the distribution; run ./dev build'
  elif ! git -C "$root" cat-file -e "$1^{commit}" 2>/dev/null; then
    skip "$name" 'this clone lacks the released commit'
  else
    expect "$name" '' "$jdk25" released run_released "$1"
  fi
}

# Does what `mvn install` does with the pom and the jar of each module.
install_built() {
  local version pom artifact target jar
  version=$(product_version)
  for pom in "$root"/pom.xml "$root"/*/pom.xml "$root"/{common,integrations}/*/pom.xml; do
    artifact=$(sed -n 's,^  <artifactId>\(.*\)</artifactId>,\1,p' "$pom")
    target=$repository/dev/keelson/$artifact/$version/$artifact-$version
    install -D -m 644 "$pom" "$target.pom" && sed -i "s/\${revision}/$version/" "$target.pom" || return
    # A -Dquick build has its own directory. The newer jar wins.
    for jar in "${pom%pom.xml}"target/{,quick/}"$artifact-$version.jar"; do
      [ ! "$jar" -nt "$target.jar" ] || cp -p "$jar" "$target.jar" || return
    done
  done
  [ -f "$repository/dev/keelson/keelson-testkit/$version/keelson-testkit-$version.jar" ] || {
    echo 'outside-projects.sh: --built needs the jars of "mvn package"' >&2
    return 1
  }
}

# A deployed snapshot has a timestamp in its file names, and one in a local repository does not.
install_packaged() {
  local file
  cp -R "$packaged/." "$repository" || return
  for file in "$repository"/dev/keelson/*/*-SNAPSHOT/*; do
    [[ $file =~ -[0-9]{8}\.[0-9]{6}-[0-9]+ ]] || continue
    mv "$file" "${file/"${BASH_REMATCH[0]}"/-SNAPSHOT}" || return
  done
}

install_libraries() {
  # Reuse Maven's downloads, but not earlier builds of Keelson.
  if [ -d "$HOME/.m2/repository" ]; then
    mkdir "$repository"
    cp -al "$HOME/.m2/repository/." "$repository" 2>/dev/null ||
      cp -a "$HOME/.m2/repository/." "$repository"
    rm -rf "$repository/dev/keelson"
  fi
  if [ -n "$packaged" ]; then
    install_packaged
    return
  fi
  if $built; then
    install_built
    return
  fi
  if [ -n "$origin" ]; then
    source=$work/keelson
    git clone -q "$origin" "$source" || return
  fi
  (cd "$source" && JAVA_HOME=$jdk25 \
    maven install -Dquick -Dproduct -am \
      -pl :keelson-bom,:keelson-client-shaded,:keelson-testkit,:keelson-testcontainers,:keelson-spring-boot-starter)
}

run_cluster() {
  if $all; then
    JAVA_HOME=$jdk25 MAVEN_OPTS=--enable-native-access=ALL-UNNAMED maven compile exec:java
  else
    "$jdk25/bin/java" --enable-native-access=ALL-UNNAMED \
      -cp "target/classes:$(cat "$work/class-path")" com.example.Cluster
  fi
}

# Runs the example with three embedded members until file descriptor 3 is closed.
start_cluster() {
  mkfifo "$work/input"
  (cd "$work/cluster" && run_cluster <"$work/input" >"$work/endpoints" 2>"$work/cluster.log") &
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

try_older_java() {
  local version home
  cp -R "$root/examples/outside/cluster" "$work/older-java"
  cp "$root/tools/system-tests/older-java/OlderJavaTest.java" "$work/older-java/src/test/java/com/example"
  for version in 17 21; do
    home=$(jdk "$version")
    if [ -z "$home" ]; then
      skip "test kit, Java $version" 'no such JDK is installed'
    else
      expect "test kit, Maven, Java $version" '' "$home" older-java env "KEELSON_JAVA_HOME=$jdk25" \
        "$mvn" -B -q -ntp "-Dmaven.repo.local=$repository" test
    fi
  done
}

# run_main CLASS ARGUMENT...: runs a class of tools/system-tests/frameworks.
run_main() {
  local libraries
  libraries=$(cat "$work/class-path")
  "$jdk25/bin/javac" -proc:none -d classes -cp "$libraries" src/*.java &&
    "$jdk25/bin/java" --enable-native-access=ALL-UNNAMED -cp "classes:$libraries" "com.example.$1" "${@:2}"
}

# Each argument is an executable jar, or a file that contains a class path.
run_frameworks() { run_main Frameworks "$@"; }

try_frameworks() { maven "$class_path_goal" -Dmdep.outputFile=class-path && run_frameworks ./*/class-path; }

# Runs the service of the Spring Boot guide, with a namespace of its own, and calls it.
try_spring_guide() {
  local service port status=0 end=$((SECONDS + 600))
  SERVER_ADDRESS=127.0.0.1 SERVER_PORT=0 KEELSON_ENDPOINTS=${endpoints// /,} KEELSON_NAMESPACE=${PWD##*/}/ \
    MANAGEMENT_ENDPOINT_HEALTH_SHOWCOMPONENTS=always \
    "$mvn" -B -q -ntp "-Dmaven.repo.local=$repository" spring-boot:run >service.log 2>&1 &
  service=$!
  until grep -qs 'Started Shop' service.log || [ $SECONDS -ge $end ] || ! kill -0 "$service"; do
    sleep 0.2
  done
  port=$(sed -n 's/.*Tomcat started on port \([0-9]*\).*/\1/p' service.log)
  [ -n "$port" ] && curl -fsS -m 60 -X POST "127.0.0.1:$port/visits" &&
    curl -fsS -m 60 "127.0.0.1:$port/actuator/health" | grep -F '"keelson":{"status":"UP"' || status=1
  kill "$service"
  wait "$service"
  cat service.log
  return "$status"
}

jdk25=$(jdk 25)
if [ -z "$jdk25" ]; then
  echo 'outside-projects.sh: JDK 25 is required but was not found' >&2
  exit 2
fi
since=$SECONDS
if ! install_libraries; then
  echo 'outside-projects.sh: failed to install the libraries' >&2
  exit 2
fi
printf 'installed in %s s\n' $((SECONDS - since))
cp -R "$root/examples/outside/." "$root"/tools/system-tests/{released,frameworks} "$work"

# expect_gradle: like expect, but only with --all, and only if a suitable Gradle is installed.
expect_gradle() {
  local version
  $all || return 0
  version=$(gradle --version 2>/dev/null | sed -n 's/^Gradle //p')
  case $version in
    '') skip "$1" 'Gradle is not installed' ;;
    [1-8].* | 9.0*) skip "$1" "Gradle $version does not run on Java 25" ;;
    *) expect "$@" ;;
  esac
}

list_libraries() {
  expect 'dependencies of all libraries, Maven' '' "$jdk25" released \
    maven "$class_path_goal" "-Dmdep.outputFile=$work/class-path"
}

print_measurements() {
  expect 'size and first response of both clients' '' "$jdk25" frameworks measure_clients
  sed -n 's/^measured: /         /p' "$work/log"
}

if $measure; then
  list_libraries
  print_measurements
  exit $((failed > 0))
fi

mapfile -t releases < <(awk '!/^#/ { print $1 }' "$work/released/releases.txt")
# No Debian release has both older JDKs.
if $all; then install_jdks 17 21; elif [ -n "$packaged" ]; then install_jdks 17; fi
versions=(17)
if $all || [ -z "$(jdk 17)" ]; then
  versions+=(25)
fi

expect 'test kit, Maven, Java 25' '' "$jdk25" cluster maven test
expect_gradle 'test kit, Gradle, Java 25' '' "$jdk25" cluster with_gradle test
if $all; then
  try_older_java
fi

list_libraries
for release in "${releases[@]}"; do
  if $all || [ "$release" = "${releases[-1]}" ]; then
    try_released "$release"
  fi
done

if $all || [ -n "$packaged" ]; then
  cp -R "$root/examples/outside/cluster" "$work/junit-5"
  sed -i "0,/<dependencies>/s,,&$junit5," "$work/junit-5/pom.xml"
  expect 'test kit, JUnit 5' '' "$jdk25" junit-5 maven test
  expect 'client under Spring Boot and Quarkus, without keelson-bom' '4 class paths passed' "$jdk25" frameworks try_frameworks
  expect 'third-party notices of the shaded client' '' "$jdk25" frameworks check_shaded_notices
  expect 'clients beside other gRPC users, Maven' '12 class paths passed' "$jdk25" frameworks try_conflicts maven
  expect 'clients beside other gRPC users, fat jars' '12 class paths passed' "$jdk25" frameworks try_fat_jars
  expect_gradle 'clients beside other gRPC users, Gradle' '12 class paths passed' "$jdk25" frameworks try_conflicts gradle
  expect 'Spring Boot 4 guide, test' '' "$jdk25" spring-boot maven test
  expect 'Spring Boot 4 guide, shaded client' '' "$jdk25" spring-boot try_shaded_starter
  expect 'Spring Boot 4 rolling restart, gateway' '' "$jdk25" spring-discovery maven test -P gateway
fi
if $all; then
  print_measurements
  for project in spring-boot spring-service spring-discovery; do
    cp -R "$root/examples/outside/$project" "$work/$project-3"
    sed -i 's,<version>4[.0-9]*<,<version>3.5.16<,; s,-webmvc<,-web<,; s,<version>2026[.0-9]*<,<version>2025.0.3<,' "$work/$project-3/pom.xml"
  done
  for stack in mvc mvc,webflux webflux gateway; do
    [ "$stack" = gateway ] || expect "Spring Boot 4 rolling restart, $stack" '' "$jdk25" spring-discovery maven test -P "$stack"
    expect "Spring Boot 3.5 rolling restart, $stack" '' "$jdk25" spring-discovery-3 maven test -P "$stack" -Dnetty.version=4.2.22.Final
  done
  expect 'Spring Boot 3.5 guide, test' '' "$jdk25" spring-boot-3 maven test -Dnetty.version=4.2.22.Final
  expect 'Spring Boot 4 service through outages' '' "$jdk25" spring-service maven verify
  expect 'Spring Boot 3.5 service through outages' '' "$jdk25" spring-service-3 maven verify -Dnetty.version=4.2.22.Final
fi

if start_cluster; then
  printf 'ok       embedded cluster, Java 25\n'
  passed=$((passed + 1))
  for version in "${versions[@]}"; do
    home=$(jdk "$version")
    greeting="hello from Java $version"
    if [ -z "$home" ]; then
      skip "client, Java $version" 'no such JDK is installed'
      continue
    fi
    expect "client, Maven, Java $version" "$greeting" "$home" service \
      maven compile exec:java "-Dexec.args=$endpoints"
    expect "client, module path, Java $version" "$greeting" "$home" service on_module_path
    expect_gradle "client, Gradle, Java $version" "$greeting" "$home" service \
      with_gradle run "--args=$endpoints"
  done
  if $all; then
    home=$(jdk 17)
    expect 'Spring Boot 4 guide, service' 'Hello, visitor 1' "$jdk25" spring-boot try_spring_guide
    expect 'Spring Boot 3.5 guide, service' 'Hello, visitor 1' "${home:-$jdk25}" spring-boot-3 try_spring_guide
  fi
else
  printf 'FAILED   embedded cluster, Java 25\n'
  failed=$((failed + 1))
fi

printf 'outside: %s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
[ "$failed" -eq 0 ] || exit 1
if $all || [ -n "$packaged" ]; then [ "$skipped" -eq 0 ] || exit 77; fi
