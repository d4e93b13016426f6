# shellcheck shell=bash
# Runs both client artifacts in projects that have other versions of gRPC, Netty, protobuf and Guava.
# Sourced by outside-projects.sh. The functions run in a copy of tools/system-tests/frameworks.

# When you change these, update docs/start/java-client.md.
neighbors=(
  io.etcd:jetcd-core:0.8.5
  net.devh:grpc-client-spring-boot-starter:3.1.0.RELEASE
  com.google.protobuf:protobuf-java-util:3.11.4
)

# Prints a project name and its two dependencies, for each artifact, neighbor and order.
conflict_cases() {
  local artifact neighbor client name
  for artifact in keelson-client keelson-client-shaded; do
    client=dev.keelson:$artifact:$(product_version)
    for neighbor in "${neighbors[@]}"; do
      name=$(cut -d : -f 2 <<<"$neighbor")
      echo "$artifact-before-$name $client $neighbor"
      echo "$artifact-after-$name $neighbor $client"
    done
  done
}

# maven_pom NAME XML
maven_pom() {
  echo "<project><modelVersion>4.0.0</modelVersion><groupId>com.example</groupId>"
  echo "<artifactId>$1</artifactId><version>1</version>$2</project>"
}

# maven_project DIRECTORY DEPENDENCY...
maven_project() {
  local coordinates group artifact version xml=''
  for coordinates in "${@:2}"; do
    IFS=: read -r group artifact version <<<"$coordinates"
    xml+="<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
  done
  mkdir -p "$1"
  maven_pom "${1##*/}" "<dependencies>$xml</dependencies>" >"$1/pom.xml"
}

maven_class_paths() {
  local name first second modules=''
  while read -r name first second; do
    maven_project "maven/$name" "$first" "$second"
    modules+="<module>$name</module>"
  done < <(conflict_cases)
  maven_pom conflicts "<packaging>pom</packaging><modules>$modules</modules>" >maven/pom.xml
  maven -f maven "${class_path_goal:?}" -Dmdep.outputFile=class-path
}

gradle_class_paths() {
  local name first second
  mkdir gradle
  touch gradle/settings.gradle
  {
    echo 'plugins { id("java") }'
    echo 'repositories { mavenLocal { content { includeGroup("dev.keelson") } }; mavenCentral() }'
    while read -r name first second; do
      mkdir "gradle/$name"
      echo "sourceSets.create('$name').with { set ->"
      echo "  ['$first', '$second'].each { dependencies.add(set.implementationConfigurationName, it) }"
      echo "  file('$name/class-path').text = configurations[set.runtimeClasspathConfigurationName].asPath }"
    done < <(conflict_cases)
  } >gradle/build.gradle
  with_gradle -p gradle help
}

# try_conflicts maven|gradle
try_conflicts() {
  "$1_class_paths" && run_frameworks "$1"/*/class-path
}

# Packs each of Maven's class paths into an executable jar that merges no files: the first file wins.
try_fat_jars() {
  local project jar jars
  mkdir fat
  for project in maven/*/; do
    project=${project%/}
    cp -R classes unpacked && IFS=: read -ra jars <<<"$(<"$project/class-path")" || return
    for jar in "${jars[@]}"; do
      unzip -qn "$jar" -d unpacked || return
    done
    # Fat jar tools drop these too.
    rm -f unpacked/{,META-INF/versions/*/}module-info.class unpacked/META-INF/{INDEX.LIST,*.{MF,SF,RSA,DSA}}
    "$JAVA_HOME/bin/jar" -c -0 -f "fat/${project#*/}.jar" -e com.example.ClientCheck -C unpacked . || return
    rm -r unpacked
  done
  run_frameworks fat/*.jar && rm -r fat
}

# Compares both artifacts in projects that have no other dependency.
measure_clients() {
  local artifact
  for artifact in keelson-client keelson-client-shaded; do
    maven_project "only/$artifact" "dev.keelson:$artifact:$(product_version)"
    maven -f "only/$artifact" "${class_path_goal:?}" -Dmdep.outputFile=class-path || return
  done
  # Users run with the default JVM options.
  JAVA_TOOL_OPTIONS='' run_main FirstResponse only/keelson-client{,-shaded}/class-path
}

# The notices must name each third-party package in the shaded jar.
check_shaded_notices() {
  local version jar notices packages package
  version=$(product_version)
  jar=${repository:?}/dev/keelson/keelson-client-shaded/$version/keelson-client-shaded-$version.jar
  notices=$(unzip -p "$jar" META-INF/keelson-client-shaded/THIRD-PARTY-NOTICES.txt) &&
    packages=$(unzip -Z1 "$jar" | grep -oP '^(dev/keelson/shaded/)?\K(?!dev/|api/|tls/)(com/google|[a-z]+)/[a-z]+(?=/)') || return
  for package in $(sort -u <<<"$packages" | tr / . | grep -vx com.google); do
    grep -qF "$package" <<<"$notices" || { echo "the notices lack $package" && return 1; }
  done
}

# Runs in a Spring Boot project. The exclusion is the one in docs/start/java-client.md.
try_shaded_starter() {
  local shaded="<groupId>dev.keelson</groupId><artifactId>keelson-client-shaded</artifactId>"
  local plain="<groupId>dev.keelson</groupId><artifactId>keelson-client</artifactId>"
  sed "0,/<dependencies>/s,,&<dependency>$shaded<version>$(product_version)</version></dependency>,
    s,<artifactId>keelson-spring-boot-starter</artifactId>,&<exclusions><exclusion>$plain</exclusion></exclusions>," \
    pom.xml >shaded.xml && maven -f shaded.xml test
}
