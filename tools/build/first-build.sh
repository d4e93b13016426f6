# shellcheck shell=bash
# Builds a module when a command first needs it. Sourced by ./keelson and run-tool, which set $root.

home=${root:?}/cli/target/dist
no_install=

fail() {
  printf 'keelson: %s\n' "$1" >&2
  exit "${2:-1}"
}

# shellcheck source=tools/build/machine.sh
. "$root/tools/build/machine.sh"

show_progress() {
  local line module='^\[INFO\] Building (Keelson.*) [0-9][^ ]* +\[([0-9]+)/([0-9]+)\]$'
  while IFS= read -r line; do
    if [[ $line =~ $module ]]; then
      printf '  %s of %s  %s\n' "${BASH_REMATCH[2]}" "${BASH_REMATCH[3]}" "${BASH_REMATCH[1]}" >&2
    fi
  done
}

# build MODULE RESULT [OPTION...]: builds the module and its dependencies, unless the file RESULT exists.
build() {
  local module=$1 result=$2 log=$root/target/build.log
  shift 2
  [ ! -e "$result" ] || return 0
  if ! mkdir -p "$root/target" 2>/dev/null || ! [ -w "$root/target" ] || ! [ -w "$root/$module" ]; then
    fail "cannot build: user $(id -un) cannot write to $root. Copy the directory to one that you own, \
or ask its owner to run ./dev build"
  fi
  require ${no_install:+"$no_install"} jdk mvn
  (
    lock 8 'another build'
    [ ! -e "$result" ] || exit 0
    echo 'keelson: building from source; the first build takes a minute or two' >&2
    cd "$root" || exit
    if ! maven package -Dquick -DskipTests -Daot.skip=true "$@" -pl "$module" -am 2>&1 8>&- |
      tee "$log" | show_progress; then
      grep -m 20 -E '^\[(ERROR|FATAL)\]' "$log" >&2 || tail -20 "$log" >&2
      fail "the build failed; see $log"
    fi
  ) 8>"$root/target/build.lock"
}

# Builds the distribution if necessary, and sets $jdk to the Java that runs it.
require_distribution() {
  build cli "$home/complete" -Dproduct
  jdk=$(find_jdk25)
  if [ -z "$jdk" ]; then
    require ${no_install:+"$no_install"} jdk
    jdk=$(find_jdk25)
  fi
  # A member would warn of an unknown variable.
  unset KEELSON_JDK_MIRROR
}
