#!/usr/bin/env bash
# Runs the black-box suites against the native program. Missing metadata fails only at run time, so a
# native package must pass them before it is shipped.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
scripts=tools/system-tests/scripts
parts=(features commands members memory damage migration pods installers backups chaos console kubernetes service image)

usage() {
  cat <<TXT
Usage: $scripts/native-test.sh [PART...]

Tests the program that ./dev package --native has built, or the one in NATIVE_PROGRAM. By default all parts run.

  features    conformance, a cluster of JVM and native members, tracing, JWT, encrypted backups, history, bench
  commands    the client commands, up, and a member's signals and logs
  members     crashes, full disks, TLS and upgrades from the last release
  memory      small heaps, memory limits and misbehaving clients
  damage      corrupt files, and their repair
  migration   a migration from etcd and back, and an attempt at a rolling one
  pods        the commands that the Helm chart runs, as plain processes
  installers  etcd's flags and files as kubeadm, RKE2 and other installers use them
  backups     backups to S3, and restores
  chaos       the chaos scenarios
  console     the web console in a browser
  kubernetes  a Kubernetes control plane
  service     the tarball and the systemd service on a bare system of this Debian release; needs root
  image       the image keelson:native in containers with memory and CPU limits

Exits with 1 if a part failed or a safety test lacks a program, and otherwise with 77 if a part
cannot run on this machine.
TXT
}

say() { printf 'native-test: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit "${2:-1}"
}

java_tests() {
  local IFS=,
  ./dev test "$1" "${*:2}" -Dsurefire.reportNameSuffix=native -Dkeelson.strict=true
}

run_part() {
  case $1 in
    features) java_tests system-tests NativeProgramTest ;;
    commands)
      java_tests cli CommandLineProcessTest EtcdProcessTest ServiceManagerTest UnreadLogTest UpProcessTest \
        RejoinProcessTest RecoverProcessTest EtcdctlProcessTest EtcdctlTranscriptTest SecureTranscriptTest \
        dev.keelson.cli.ctl.TranscriptTest EtcdutlTest SecurityTest AgeProgramTest ReleasedBackupsTest DataDirectoryRestoreTest \
        QuotaCommandTest UsageCommandsTest SnapshotUsageTest HistoryCommandsTest UndoTerminalTest MigrateTest \
        KeelsonTransferTest EditCommandTest ClientQuotaTest SignalExitTest
      ;;
    members)
      java_tests system-tests KillAndRestartTest LaggingFollowerTest FullDiskTest SecureClientsTest StrangersTest \
        RollingUpgradeTest PrivateFilesTest ConnectionFloodTest
      ;;
    memory) java_tests system-tests LargeRequestTest MemoryLimitTest LargeDeleteTest ClientMemoryTest GreedyRequestsTest ;;
    damage) java_tests system-tests DamagedDataTest CorruptionOracleTest RepairOracleTest ;;
    migration) java_tests system-tests MigrationOracleTest RollingImageChangeTest ;;
    pods) java_tests cli PodProcessTest ReconcileProcessTest ;;
    installers) java_tests system-tests DistributionStartersTest ;;
    backups) java_tests system-tests BucketBackupTest BucketAccessTest RestoreDrillTest ;;
    chaos) java_tests chaos-tests ScenarioTest ;;
    console) common/console/check.sh test ;;
    kubernetes) "$scripts/kubernetes-test.sh" ;;
    service) "$scripts/install-test.sh" "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" ;;
    image) "$scripts/native-image-test.sh" ;;
  esac
}

for part; do
  case $part in -h | --help | help) usage && exit ;; esac
  [[ " ${parts[*]} " == *" $part "* ]] || fail "unknown part '$part'; choose from: ${parts[*]}" 2
done
[ $# -gt 0 ] || set -- "${parts[@]}"

packaged=("$PWD"/target/package/keelson-*-native-linux-x64/bin/keelson)
export NATIVE_PROGRAM=${NATIVE_PROGRAM:-${packaged[0]}}
[[ $NATIVE_PROGRAM == /* && -x $NATIVE_PROGRAM ]] ||
  fail 'cannot find the program: run ./dev package --native, or set NATIVE_PROGRAM to its absolute path'
"$NATIVE_PROGRAM" version | grep '^native program' >&2 || fail "$NATIVE_PROGRAM is not a native program"

status=0
summary=()
for part; do
  say "$part"
  SECONDS=0 result=0
  run_part "$part" || result=$?
  case $result in
    0) summary+=("$part: passed in $SECONDS s") ;;
    77) summary+=("$part: skipped") && status=$((status == 1 ? 1 : 77)) ;;
    *) summary+=("$part: FAILED after $SECONDS s") && status=1 ;;
  esac
done
printf 'native-test: %s\n' "${summary[@]}" >&2
exit "$status"
