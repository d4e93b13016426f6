# shellcheck shell=bash
# What each shard runs. A shard builds what it needs. Split one that takes over 30 minutes on two cores.
# Sourced by .ci/run.

# shellcheck source=.ci/programs.sh
. .ci/programs.sh
# shellcheck source=.ci/steps.sh
. .ci/steps.sh
# shellcheck source=.ci/lanes.sh
. .ci/lanes.sh

gate_shards=(quick full)
# shellcheck disable=SC2034 # read by .ci/run
mapfile -t all_shards < <(
  printf '%s\n' "${gate_shards[@]}" extended-{core,server,clients,chaos,members,distribution}
  printf '%s\n' console-extended newest-etcd older-java libraries containers packages debian-12 debian-13 helm \
    helm-restores native-{build,commands,members,deployments,helm}
)

shard() {
  [ "$1" = quick ] || require_build
  case $1 in
    quick)
      rm -f cli/target/dist/complete
      # Some modules compile on one core, so the linters use the other.
      lane lint lint
      lane build testing_all_modules ./dev test --checks -Dformat.skip -Dcheckstyle.skip \
        -Dkeelson.tier=full -Dkeelson.strict=true "-Dkeelson.cpu.report=${cpu_report:-}" \
        "-Derrorprone.excluded=$(released_test_sources)"
      await_lanes
      built=yes
      ;;
    full) full_tier ;;
    extended-*)
      [ "$1" != extended-members ] || ! has_package runsc || require runsc
      step "extended tier: ${1#*-}" java_tests extended 'any() | none()' "$(classes_of "$1" | as_test_list)"
      ;;
    console-extended) step 'console: all browser tests' common/console/check.sh test --all ;;
    newest-etcd)
      step 'comparisons with the newest etcd' newest_etcd
      step 'Kubernetes API server with a hung disk' "$scripts/kubernetes-stall-test.sh"
      ;;
    older-java) step 'the client on an older JVM' older_java ;;
    libraries)
      step 'all projects that use the libraries' all_projects
      step 'API compatibility with all releases' "$scripts/api-compatibility.sh" --all
      ;;
    containers) step 'container tests' with_docker run_container_tests ;;
    packages) step 'packages on bare systems' installed_packages ;;
    debian-12) step 'README on a bare Debian 12, with all quick tests' "$scripts/source-test.sh" --all-tests bookworm ;;
    debian-13) step 'README on a bare Debian 13' "$scripts/source-test.sh" trixie ;;
    helm-restores) step 'Helm chart: restores with real pods' with_docker "$scripts/kubeadm-test.sh" restores ;;
    helm)
      step 'Helm chart with real pods' with_docker "$scripts/kubeadm-test.sh" helm
      step 'Helm chart: image built from source' with_docker env IMAGE=source CASES=former_volumes "$scripts/kubeadm-test.sh" restores
      ;;
    native-build) step 'native package' require_native_program ;;
    native-commands) step 'native program: commands' native_tests features commands pods migration installers console ;;
    native-members) step 'native program: members' native_tests members memory damage backups chaos ;;
    native-deployments) step 'native program: deployments' with_native_image "$scripts/native-test.sh" kubernetes service image ;;
    native-helm) step 'Helm chart with native pods' with_native_image "$scripts/kubeadm-test.sh" helm restores ;;
  esac
}

lint() {
  # The build is longer, and must not wait for this work.
  renice -n 19 -p "$BASHPID" >/dev/null
  # Checkstyle's parser runs long enough to gain from the C2 compiler.
  MAVEN_OPTS='-XX:+UseSerialGC -Xmn256m' step 'Java format and Checkstyle' maven -q -N validate
  step 'shell scripts' lint_scripts
  step 'hosted workflow' lint_workflows
  step 'console: lint and types' common/console/check.sh
  step 'manual: style sheet' common/console/node_modules/.bin/biome ci --error-on-warnings --indent-style=space tools/docs/manual.css
  step 'Go: format, vet and tests' lint_go tools/bench/src/main/go/stall
  step 'Python: format, lint and types' lint_python tools/bench/src/main/go/stall
  step 'Go tutorial: format and vet' lint_go examples/first-client
  step 'Python tutorial: format, lint and types' lint_python examples/first-client
  step 'Rust: format and Clippy' lint_rust tools/bench/src/main/rust/tonic-client/Cargo.toml
}

lint_workflows() {
  from_conda actionlint && actionlint
}

all_projects() {
  from_conda gradle '>=9.1' && "$scripts/outside-projects.sh" --all "$PWD"
}

# The test class only skips itself on a machine that cannot run it, which must not count as passed.
installed_packages() {
  "$scripts/install-test.sh" able && java_tests extended extended "${package_tests[*]:?}"
}

lint_go() {
  go mod download -C "$1" || return 77
  ! gofmt -l "$1" | grep . && CGO_ENABLED=0 go vet -C "$1" ./... && CGO_ENABLED=0 go test -C "$1" ./...
}

lint_python() {
  local bin=.keelson/python-lint/bin
  require_python_linters || return 77
  "$bin/ruff" format --no-cache --check "$1" && "$bin/ruff" check --no-cache "$1" && "$bin/mypy" --strict --cache-dir=/dev/null "$1"
}

lint_rust() {
  { require_rust && cargo fetch -q --locked --manifest-path "$1"; } || return 77
  cargo fmt --check --manifest-path "$1" && cargo clippy -q --locked --manifest-path "$1" --target-dir .keelson/tonic -- -D warnings
}

require_build() {
  if [ -z "${built:-}" ]; then
    rm -f cli/target/dist/complete
    step build maven -q package -T 2 -DskipTests -Dformat.skip -Dcheckstyle.skip
    built=yes
  fi
  [ -e cli/target/dist/complete ] || fail 'the build failed, so no further tests can run'
}

lint_scripts() {
  git ls-files -z ':!*.java' ':!mvnw' | xargs -0 awk 'FNR == 1 && /^#!.*sh$|^# shellcheck shell/ { print FILENAME }' |
    xargs shellcheck -x
}

# Keeps a failed test from stopping Maven, so that later modules are still built and tested. Maven logs
# every failed test and every crashed JVM as an error.
testing_all_modules() {
  local log result=0
  log=$(mktemp)
  "$@" -Dmaven.test.failure.ignore | tee "$log" || result=$?
  ! grep -qF '[ERROR]' "$log" || result=1
  grep -q 'Tests run: [1-9]' "$log" || { echo 'no test ran' && result=1; }
  rm "$log"
  return "$result"
}

# java_tests TIER TAGS CLASSES [OPTION...]: tests the classes and the distribution that are built.
java_tests() {
  testing_all_modules maven test -T "${threads:-2}" -Dbuilt -Dsystem.tests.phase=test "-Dkeelson.tier=$1" "-Dtest.groups=$2" \
    "-Dtest=$3" -Dsurefire.failIfNoSpecifiedTests=false "-Dsurefire.reportNameSuffix=$1" -Dkeelson.strict=true \
    "-Dkeelson.cpu.report=${cpu_report:-}" "${@:4}"
}

# Every commit is compared with Debian's etcd, which is older than the version that Keelson implements.
newest_etcd() {
  local place=$PWD/.keelson/etcd-3.7 module=go.etcd.io/etcd
  rm -rf "$place" && mkdir -p "$place" || return
  (
    cd "$place" && export CGO_ENABLED=0 GOFLAGS=-mod=mod && go mod init newest &&
      go get "$module/server/v3@v3.7" "$module/etcdctl/v3@v3.7" "$module/etcdutl/v3@v3.7" &&
      go build -o etcd "$module/server/v3" && go build -o etcdctl "$module/etcdctl/v3" &&
      go build -o etcdutl "$module/etcdutl/v3" && ./etcd --version
  ) || return
  java_tests full safety '*ComparedTest,KeelsonComparisonTest,SpellingDifferentialTest,TakeoverOracleTest' \
    "-Dkeelson.etcd=$place/etcd" "-Dkeelson.etcdctl=$place/etcdctl" "-Dkeelson.etcdutl=$place/etcdutl"
}

# Debian's default JVM is older than 25.
older_java() {
  local java=/usr/lib/jvm/default-java/bin/java
  (require default-jre-headless) || return
  testing_all_modules maven test -Dbuilt -pl client -am '-Dtest.groups=none() & any()' "-Dolder.java=$java" &&
    java_tests extended safety 'KeelsonMatrixTest,KeelsonAdapterMatrixTest' -pl :keelson-spring-boot-starter -am \
      "-Djvm=$java" '-Dtest.jvm.args=-Xmx512m -XX:+UseSerialGC' -Djunit.jupiter.extensions.autodetection.enabled=false
}

run_container_tests() {
  deploy/compose.sh images plugin &&
    java_tests extended 'extended | safety' "$(IFS=, && echo "${container_tests[*]:?}")" -Dkeelson.compose=true
}

# The daemon needs privileges that many containers lack. It is stopped only if it was started here.
with_docker() {
  local result=0
  without_services deploy/compose.sh install || return
  deploy/compose.sh daemon || { echo 'skipped: the Docker daemon cannot start on this machine' && return 77; }
  { deploy/compose.sh base && "$@"; } || result=$?
  deploy/compose.sh stop
  return "$result"
}

# Builds the program once for all shards that test the same sources.
require_native_program() {
  local stamp=target/package/keelson-native-commit
  [ "$(uname -m)" = x86_64 ] || { echo 'skipped: the native program needs x86_64' && return 77; }
  [ ! -s "$stamp" ] || [ -z "${commit:-}" ] || has_changed "$(<"$stamp")" . || return 0
  rm -f "$stamp"
  (require cc zlib unzip) || return
  local result=0 build=(./dev package --native --public-cas built)
  with_docker "${build[@]}" || result=$?
  # Without Docker, the package has no image.
  if [ "$result" -eq 77 ]; then "${build[@]}" || return; elif [ "$result" -ne 0 ]; then return "$result"; fi
  printf %s "${commit:-}" >"$stamp"
}

native_tests() {
  require_native_program && "$scripts/native-test.sh" "$@"
}

with_native_image() { require_native_program && with_docker env IMAGE=keelson:native "$@"; }
