# shellcheck shell=bash
# What building and testing need of a machine: found, or installed after saying so.
# Sourced by ./keelson, ./dev and .ci/run, which define fail() and set -euo pipefail.

readonly JDK_PLACES='KEELSON_JAVA_HOME, JAVA_HOME, the java on the path, /usr/lib/jvm, /opt, ~/.sdkman, ~/.jdks'

# The release file tells the version without the cost of starting a JVM. Each command asks, so no other
# program is started for it either.
is_jdk25() {
  local line
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  while read -r line; do
    case $line in
      'JAVA_VERSION="25"'* | 'JAVA_VERSION="25.'*) return ;;
    esac
  done <"$1/release"
  return 1
}

# Prints the home of the first JDK 25, or nothing.
find_jdk25() {
  local candidate on_path user=${HOME:-/nowhere}
  if [ -n "${KEELSON_JAVA_HOME:-}" ]; then
    is_jdk25 "$KEELSON_JAVA_HOME" || fail "KEELSON_JAVA_HOME=$KEELSON_JAVA_HOME is no JDK 25"
    printf '%s\n' "$KEELSON_JAVA_HOME"
    return
  fi
  on_path=$(command -v java || true)
  if [ -n "$on_path" ]; then
    on_path=$(readlink -f "$on_path" 2>/dev/null || printf '%s' "$on_path")
    on_path=${on_path%/bin/java}
  fi
  for candidate in "${JAVA_HOME:-/nowhere}" "${on_path:-/nowhere}" \
    /usr/lib/jvm/* /opt/java/* /opt/jdk* "$user"/.sdkman/candidates/java/* "$user"/.jdks/* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    if is_jdk25 "$candidate"; then
      printf '%s\n' "$candidate"
      return
    fi
  done
}

# Debian's package for each thing that may be missing.
package_of() {
  case $1 in
    jdk) echo openjdk-25-jdk-headless ;;
    mvn) echo maven ;;
    cc) echo 'gcc libc6-dev' ;;
    etcd) echo etcd-server ;;
    etcdctl) echo etcd-client ;;
    *) echo "$1" ;;
  esac
}

is_there() {
  case $1 in
    jdk)
      local home
      home=$(find_jdk25)
      [ -n "$home" ] && [ -x "$home/bin/javac" ]
      ;;
    python3-etcd3) [ -d /usr/lib/python3/dist-packages/etcd3 ] ;;
    *) command -v "$1" >/dev/null ;;
  esac
}

# How to become root without a question that nobody can answer; fails where there is no way.
as_root() {
  if [ "$(id -u)" -eq 0 ]; then
    "$@"
  elif [ -t 0 ] && [ -t 2 ]; then
    sudo "$@"
  else
    sudo -n "$@"
  fi
}

may_install() {
  command -v apt-get >/dev/null || return 1
  [ "$(id -u)" -eq 0 ] && return
  command -v sudo >/dev/null || return 1
  { [ -t 0 ] && [ -t 2 ]; } || sudo -n true 2>/dev/null
}

# Some packages start a service when they are installed; what is tested starts its own.
without_services() {
  local policy=/usr/sbin/policy-rc.d status=0
  if [ -e "$policy" ]; then
    "$@"
    return
  fi
  printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null
  as_root chmod 755 "$policy"
  "$@" || status=$?
  as_root rm -f "$policy"
  return "$status"
}

has_package() {
  [ -n "$(apt-cache show "$1" 2>/dev/null)" ]
}

# What to do about a thing that is missing.
remedy() {
  case $1 in
    jdk)
      printf '  %s\n' "a JDK 25: apt-get install openjdk-25-jdk-headless (Debian 13 and later), or unpack" \
        "  Temurin 25 (https://adoptium.net) below /opt or ~/.jdks, or name its folder in JAVA_HOME" \
        "  (looked for in $JDK_PLACES)"
      ;;
    *) printf '  %s: apt-get install %s\n' "$1" "$(package_of "$1")" ;;
  esac
}

missing_things() {
  local thing
  for thing in "$@"; do
    is_there "$thing" || printf '%s\n' "$thing"
  done
}

# require [--no-install] THING...: returns once all are there, else ends with one message that lists
# all that is missing.
require() {
  local install=yes missing packages
  if [ "${1:-}" = --no-install ]; then
    install=no
    shift
  fi
  missing=$(missing_things "$@")
  [ -n "$missing" ] || return 0
  if [ "$install" = yes ] && may_install; then
    packages=$(for thing in $missing; do package_of "$thing"; done)
    install_packages "$packages"
    missing=$(missing_things "$@")
    [ -n "$missing" ] || return 0
  fi
  fail "missing on this machine:
$(for thing in $missing; do remedy "$thing"; done)"
}

# Installs nothing where one is unknown: what is missing is then told as a whole.
install_packages() {
  local package
  # One name a line, and no name has a space.
  # shellcheck disable=SC2086
  set -- $1
  as_root apt-get update -qq >&2 || true
  for package in "$@"; do
    has_package "$package" || return 0
  done
  printf 'Installing with apt-get: %s\n' "$*" >&2
  without_services as_root env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -qq --no-install-recommends "$@" >/dev/null ||
    fail "apt-get could not install $*"
}

# maven ARGUMENT...: runs Maven on the JDK 25, so that the compiler can run in Maven's process.
# A first argument of --no-install is passed on to require.
maven() {
  local no_install=
  if [ "${1:-}" = --no-install ]; then
    no_install=$1
    shift
  fi
  require ${no_install:+"$no_install"} jdk mvn
  local jdk
  jdk=$(find_jdk25)
  # The last two options silence the JDK's warnings about Maven's own libraries.
  JAVA_HOME=$jdk JAVA25_HOME=$jdk MAVEN_OPTS=${MAVEN_OPTS:--XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED} mvn -B -ntp "$@"
}
