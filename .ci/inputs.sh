# shellcheck shell=bash
# The files that can change the result of each shard. Sourced by .ci/run.

# with_dependencies MODULE...: prints the main sources of these modules and of all that they depend on,
# and the tests of those whose test jar one of the named modules uses.
with_dependencies() {
  # shellcheck disable=SC2016 # for awk
  sed -n 's,.*<module>\(.*\)</module>,\1/pom.xml,p' pom.xml | xargs -r awk -F '[<>]' -v named="$*" '
    function visit(module,   artifact) {
      if (visited[module]++) return
      print module "/src/main"
      for (artifact in directory) if ((module, artifact) in uses) visit(directory[artifact])
    }
    FNR == 1 { current = substr(FILENAME, 1, length(FILENAME) - 8) }
    /^  <artifactId>/ { directory[$3] = current }
    /^    +<artifactId>/ { last = $3; uses[current, last] }
    /<type>test-jar/ { uses_tests[current, last] }
    END {
      for (i = split(named, modules, " "); i > 0; i--) {
        visit(modules[i])
        for (jar in directory) if ((modules[i], jar) in uses_tests) print directory[jar] "/src/test"
      }
    }'
}

paths() { printf '%s\n' "$@"; }

tests_of() { paths "$@" tools/test-support && with_dependencies "$@"; }

# The sources of the packages and images.
distribution() {
  with_dependencies cli | grep -vE '/src/test$|^tools/test-support/'
  paths deploy/{package,package.sh,image,compose.sh} Dockerfile .dockerignore
}

# Prints one pathspec on each line. A shard that is not listed here depends on every file.
inputs_of() {
  local modules scripts=(tools/system-tests/{scripts,kubernetes})
  paths .ci .mvn .gitattributes mvnw dev keelson tools/build '*pom.xml'
  if [[ $1 == extended-* ]]; then
    mapfile -t modules < <(classes_of "$1" | sed 's,/src/test/.*,,' | sort -u)
    tests_of "${modules[@]}"
  fi
  case $1 in
    extended-core | extended-chaos | extended-members) ;;
    extended-server) paths docs/operate/monitor.md ;;
    extended-clients) paths deploy/release.sh .gitignore docs/start/frameworks.md "${scripts[@]}" ;;
    extended-distribution) paths deploy 'docs/start/kubernetes*' ;;
    console-and-compose) distribution && tests_of chaos-tests common/console && paths 'docker-compose*' ;;
    console-extended) distribution && tests_of common/console && paths docs/operate/console ;;
    newest-etcd) tests_of cli tools/conformance && paths "${scripts[@]}" ;;
    older-java) tests_of client integrations/spring-boot-starter && paths docs/start examples ;;
    libraries) distribution && paths integrations examples/outside tools/system-tests ':!tools/system-tests/src' ;;
    containers)
      tests_of chaos-tests integrations/{testcontainers,spring-boot-starter}
      distribution && paths deploy 'docker-compose*' docs/start
      ;;
    packages) distribution && tests_of tools/system-tests ;;
    *helm*) distribution && paths deploy/helm tools/native "${scripts[@]}" tools/system-tests/helm docs/start/kubernetes.md ;;
    native-build) distribution && paths tools/native ':!tools/native/src/test' ;;
    native-commands) distribution && tests_of cli tools/system-tests common/console integrations/testkit && paths tools/native ;;
    native-members) distribution && tests_of chaos-tests tools/system-tests && paths tools/native ;;
    native-deployments) distribution && paths tools/native "${scripts[@]}" 'docs/start/kubernetes*' ;;
    *) paths . ;;
  esac
}
