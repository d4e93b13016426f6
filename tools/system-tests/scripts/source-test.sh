#!/usr/bin/env bash
# Runs the README's two commands in a fresh clone on bare Debian systems: on Debian 12 as a user who may
# install nothing, on others as root. Needs root, and the package registries.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)

usage() {
  cat <<'TXT'
tools/system-tests/scripts/source-test.sh [suite ...]     without suites: bookworm trixie

Ends with 0 if all worked, with 1 if something did not, and with 77 and one line if this machine
cannot run it. Debian 12 has no JDK 25: there the one of this machine is put into /opt.
TXT
}

say() { printf 'source-test: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit 1
}

skip() {
  say "skipped: $1"
  exit 77
}

# shellcheck source=tools/system-tests/scripts/trees.sh
. "$root/tools/system-tests/scripts/trees.sh"
# shellcheck source=tools/build/machine.sh
. "$root/tools/build/machine.sh"

# The machine's names, certificates and registries: what a bare machine has from its network.
copy_network() {
  local tree=$1 file
  for file in /etc/hosts /etc/resolv.conf /usr/local/share/ca-certificates /etc/apt/apt.conf.d/99*; do
    [ ! -e "$file" ] || cp -rL --no-target-directory "$file" "$tree$file"
  done
}

# inside TREE COMMAND...: as root in the tree; its processes and mounts end with it.
inside() {
  local tree=$1
  shift
  # shellcheck disable=SC2016 # For the shell inside.
  unshare --mount --pid --fork --kill-child bash -euc '
    tree=$1
    shift
    mount --make-rprivate /
    mount --bind "$tree" "$tree"
    mount -t proc proc "$tree/proc"
    mount --rbind /dev "$tree/dev"
    if [ -d "$tree/opt/jdk-25" ]; then
      mount --bind "$JDK" "$tree/opt/jdk-25"
    fi
    exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root chroot "$tree" "$@"
  ' inside "$tree" "$@"
}

try() {
  local suite=$1 who=as_root
  local tree=$trees/source-$suite
  unpack_tree "$suite" "$tree"
  copy_network "$tree"
  git clone -q --no-hardlinks "$root" "$tree/home/keelson"
  install -m 755 "$root/tools/system-tests/scripts/try-source" "$tree/usr/local/bin/"
  if [ "$suite" = bookworm ]; then
    mkdir "$tree/opt/jdk-25"
    who=as_newcomer
  fi
  say "Debian $suite:"
  inside "$tree" /usr/local/bin/try-source "$who" || fail "on Debian $suite it does not work"
  rm -rf --one-file-system "${tree:?}"
}

case ${1:-} in
  -h | --help | help)
    usage
    exit
    ;;
esac
[ $# -gt 0 ] || set -- bookworm trixie
JDK=$(find_jdk25)
export JDK
require_trees
for suite in "$@"; do
  try "$suite"
done
say 'passed'
