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

maven_class_paths() {
  local name first second coordinates group artifact version xml modules=''
  while read -r name first second; do
    xml=''
    for coordinates in "$first" "$second"; do
      IFS=: read -r group artifact version <<<"$coordinates"
      xml+="<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId><version>$version</version></dependency>"
    done
    mkdir -p "maven/$name"
    maven_pom "$name" "<dependencies>$xml</dependencies>" >"maven/$name/pom.xml"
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

# Unpacks each class path with jetcd into one directory, as a fat jar that merges no files: the first file wins.
fat_class_paths() {
  local project jar
  for project in maven/*-jetcd-core; do
    mkdir -p "fat/${project#*/}"
    for jar in $(tr : ' ' <"$project/class-path"); do
      unzip -qn "$jar" -d "fat/${project#*/}/classes" || return
    done
    echo "$PWD/fat/${project#*/}/classes" >"fat/${project#*/}/class-path"
  done
}

# try_conflicts maven|gradle|fat
try_conflicts() {
  "$1_class_paths" && run_frameworks "$1"/*/class-path
}

# Runs in a Spring Boot project. The exclusion is the one in docs/start/java-client.md.
try_shaded_starter() {
  local shaded="<groupId>dev.keelson</groupId><artifactId>keelson-client-shaded</artifactId>"
  local plain="<groupId>dev.keelson</groupId><artifactId>keelson-client</artifactId>"
  sed "0,/<dependencies>/s,,&<dependency>$shaded<version>$(product_version)</version></dependency>,
    s,<artifactId>keelson-spring-boot-starter</artifactId>,&<exclusions><exclusion>$plain</exclusion></exclusions>," \
    pom.xml >shaded.xml && maven -f shaded.xml test
}
