#!/usr/bin/env bash
# Installs what deploy/package.sh has made on bare Debian systems and uses it there. Each is a tree by
# debootstrap in which systemd runs as process 1, in namespaces of its own. Needs root.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)

usage() {
  cat <<'TXT'
tools/system-tests/scripts/install-test.sh [suite ...]     default: bookworm trixie
tools/system-tests/scripts/install-test.sh able            only check whether this machine can run the test

PACKAGES names the directory of the packages, instead of target/package.
If NATIVE_PROGRAM is set, the native packages are installed instead of the JVM packages.
Exits with 0 on success, 1 on failure, and 77 if this machine cannot run the test.
The Debian systems are kept in .keelson/trees for the next run.
TXT
}

say() { printf 'install-test: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit 1
}

skip() {
  say "skipped: $1"
  exit 77
}

# shellcheck source=tools/build/trees.sh
. "$root/tools/build/trees.sh"

packages=${PACKAGES:-$root/target/package}
# Of the second generation; beside the first one where the machine has both.
groups=$(awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts)
group=$groups/keelson-install-test.$$
machine=

require_rights() {
  require_trees
  [ -n "$groups" ] || skip 'needs a mounted cgroup2'
  unshare --mount --pid --net --fork mount --make-rprivate / 2>/dev/null ||
    skip 'this machine forbids namespaces'
  mkdir "$group" 2>/dev/null || skip 'this machine forbids control groups'
}

require_packages() {
  local pattern=${NATIVE_PROGRAM:+'keelson-*-native-*.tar.gz'}
  [ -n "$(find "$packages" -name "${pattern:-keelson-jvm_*.deb}" 2>/dev/null)" ] ||
    fail "no packages found: run ./dev package${NATIVE_PROGRAM:+ --native}"
}

# Starts systemd in the tree, with a network, processes and mounts of its own: all end with it.
boot() {
  local tree=$1 waited
  mkdir "$tree/packages"
  (
    echo "$BASHPID" >"$group/cgroup.procs"
    # shellcheck disable=SC2016 # For the shell inside.
    exec unshare --mount --pid --net --uts --ipc --cgroup --fork --kill-child bash -euc '
      tree=$1 packages=$2
      ip link set lo up
      hostname keelson-install-test
      mount --make-rprivate /
      mount --bind "$tree" "$tree"
      mount --bind "$packages" "$tree/packages"
      cd "$tree"
      mount -t proc proc proc
      mount --bind proc/sys proc/sys
      mount -o remount,bind,ro proc/sys
      mount -t sysfs -o ro sysfs sys
      mount -t cgroup2 cgroup2 sys/fs/cgroup
      mount -t tmpfs -o mode=755 tmpfs run
      mount -t tmpfs -o mode=755 tmpfs dev
      for device in null zero full random urandom tty; do
        touch dev/$device
        mount --bind /dev/$device dev/$device
      done
      mkdir dev/shm dev/pts
      mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
      ln -s pts/ptmx dev/ptmx
      ln -s /proc/self/fd dev/fd
      mkdir -p outside
      pivot_root . outside
      umount -l /outside
      exec env -i container=other PATH=/usr/sbin:/usr/bin:/sbin:/bin \
        /lib/systemd/systemd --system --unit=multi-user.target
    ' boot "$tree" "$packages"
  ) </dev/null >"$tree.boot.log" 2>&1 &
  machine=$!
  for ((waited = 0; waited < 300; waited++)); do
    # "degraded" where a service of Debian's own has failed, as that for kernel modules does here.
    case $(inside systemctl is-system-running 2>/dev/null || true) in
      running | degraded) return ;;
    esac
    kill -0 "$machine" 2>/dev/null || break
    sleep 0.2
  done
  skip "systemd does not start in a namespace here; see $tree.boot.log"
}

# Runs a command on the machine, by the namespaces of its process 1.
inside() {
  local first
  first=$(<"/proc/$machine/task/$machine/children") || return 1
  nsenter --target "${first%% *}" --mount --pid --net --uts --ipc --cgroup \
    env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"
}

shut_down() {
  if [ -n "$machine" ]; then
    kill -9 "$machine" 2>/dev/null || true
    wait "$machine" 2>/dev/null || true
    machine=
  fi
}

clean_up() {
  local tries
  shut_down
  # Busy until the kernel has let go of the last process.
  for ((tries = 0; tries < 50; tries++)); do
    [ -d "$group" ] || return 0
    find "$group" -depth -type d -exec rmdir {} \; 2>/dev/null || sleep 0.1
  done
}

try() {
  local suite=$1
  local tree=$trees/installed-$suite
  unpack_tree "$suite" "$tree"
  install -m 755 "$root/tools/system-tests/scripts/try-installed" "$tree/usr/local/bin/"
  boot "$tree"
  say "Debian $suite:"
  inside /usr/local/bin/try-installed /packages ${NATIVE_PROGRAM:+native} || fail "failed on Debian $suite"
  shut_down
  rm -rf --one-file-system "${tree:?}"
}

case ${1:-} in
  -h | --help | help)
    usage
    exit
    ;;
esac
[ $# -gt 0 ] || set -- bookworm trixie
trap clean_up EXIT
require_rights
[ "$1" != able ] || exit 0
require_packages
for suite in "$@"; do
  try "$suite"
done
say 'passed'
