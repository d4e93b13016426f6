# shellcheck shell=bash
# Finds the tools that building and testing need, and installs the missing ones.
# Sourced by scripts that define fail() and set -euo pipefail.

build_tools=${BASH_SOURCE[0]%/*}
[[ $build_tools == /* ]] || build_tools=$PWD/$build_tools

# shellcheck source=tools/build/jdk.sh
. "$build_tools/jdk.sh"

# lock DESCRIPTOR HOLDER: waits for an exclusive lock on an open file, on systems that have flock.
lock() {
  if command -v flock >/dev/null && ! flock -n "$1"; then
    printf 'Waiting for %s to finish\n' "$2" >&2
    flock "$1" || true # some network file systems have no locks
  fi
}

# Debian's package for each thing that may be missing.
package_of() {
  case $1 in
    jdk) echo openjdk-25-jdk-headless ;;
    mvn) echo 'unzip curl ca-certificates' ;; # for the Maven wrapper
    cc) echo 'gcc libc6-dev' ;;
    ps) echo procps ;;
    ip) echo iproute2 ;;
    nft) echo nftables ;;
    zlib) echo zlib1g-dev ;;
    etcd) echo etcd-server ;;
    etcdctl) echo etcd-client ;;
    promtool) if has_package promtool; then echo promtool; else echo prometheus; fi ;;
    *) echo "$1" ;;
  esac
}

# Prints the version that .mvn/maven.config sets.
product_version() {
  sed -n 's/^-Drevision=//p' "$build_tools/../../.mvn/maven.config"
}

# An installed Maven 3.10 or later is preferred, because its settings may name the only reachable mirror.
has_installed_maven() {
  local supported='Maven 3\.[1-9][0-9]'
  [[ $(JAVA_HOME=$(find_jdk25) MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -B -v 2>/dev/null) =~ $supported ]]
}

# Reads $install of require. Without unzip, the wrapper downloads another archive than the pinned one.
can_use_wrapper() {
  if [ "${install:-yes}" = yes ] && is_there unzip &&
    [[ ! -e /etc/debian_version || -e /etc/ssl/certs/ca-certificates.crt ]]; then return 0; fi
  local properties=$build_tools/../../.mvn/wrapper/maven-wrapper.properties name='(apache-maven-[0-9.]+)-bin'
  [[ -r $properties && $(<"$properties") =~ $name ]] &&
    compgen -G "${MAVEN_USER_HOME:-${HOME:-}/.m2}/wrapper/dists/${BASH_REMATCH[1]}/*/bin/mvn" >/dev/null
}

maven_program() {
  if has_installed_maven; then command -v mvn; else echo "$build_tools/../../mvnw"; fi
}

is_there() {
  case $1 in
    jdk) is_jdk25 "$(find_jdk25)" ;;
    mvn) can_use_wrapper || has_installed_maven ;;
    qemu-user-static) [ -e /usr/lib/binfmt.d/qemu-aarch64.conf ] ;;
    zlib) [ -e /usr/include/zlib.h ] ;;
    default-jre-headless) [ -x /usr/lib/jvm/default-java/bin/java ] ;;
    nft) command -v nft >/dev/null || [ -x /usr/sbin/nft ] ;;
    python3-etcd3) [ -d /usr/lib/python3/dist-packages/etcd3 ] ;;
    *) command -v "$1" >/dev/null ;;
  esac
}

# Asks for a password only on a terminal.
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

# Some packages start a service when they are installed; the tests start their own.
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

# Whether require can provide a JDK by downloading it.
can_download_jdk() {
  [ -z "${KEELSON_JAVA_HOME:-}" ] && [ -n "$(pinned_jdks)" ]
}

# remedy THING INSTALL: prints how to get a missing tool.
remedy() {
  if [ "$1" = mvn ]; then
    echo '  mvn: install Maven 3.10 or later'
    echo '    Without --no-install, Maven is downloaded if unzip is present: apt-get install unzip'
  elif [ "$1" != jdk ]; then
    printf '  %s: apt-get install %s\n' "$1" "$(package_of "$1")"
  elif [ -n "${KEELSON_JAVA_HOME:-}" ]; then
    printf '  a JDK 25: KEELSON_JAVA_HOME=%s has no compiler. Unset it, or set it to a JDK\n' "$KEELSON_JAVA_HOME"
  else
    echo '  a JDK 25: apt-get install openjdk-25-jdk-headless (Debian 13 and later), or set JAVA_HOME to one'
    if can_download_jdk; then
      echo '    Without --no-install, a JDK is downloaded once the other tools are present.'
    fi
  fi
}

missing_things() {
  local thing
  for thing in "$@"; do
    is_there "$thing" || printf '%s\n' "$thing"
  done
}

# require [--no-install] THING...: installs the missing tools, or exits with one message that lists them.
require() {
  local install=yes missing thing
  if [ "${1:-}" = --no-install ]; then
    install=no
    shift
  fi
  case " $* " in *' jdk '*) find_jdk25 >/dev/null ;; esac # reports a wrong KEELSON_JAVA_HOME
  missing=$(missing_things "$@")
  [ -n "$missing" ] || return 0
  if [ "$install" = yes ] && may_install; then
    (lock 9 'another installation' && install_missing "$@" 9<&-) 9<"$build_tools/machine.sh" || exit
    missing=$(missing_things "$@")
  fi
  if [ "$install" = yes ] && [ "$missing" = jdk ] && can_download_jdk; then
    if is_there curl || is_there wget; then
      download_jdk || exit
      return 0
    fi
  fi
  [ -n "$missing" ] || return 0
  if [[ $missing == *jdk* ]] && can_download_jdk && ! is_there curl && ! is_there wget; then
    missing="$missing curl"
  fi
  fail "required tools are missing:
$(for thing in $missing; do remedy "$thing"; done)"
}

# install_missing THING...: installs the Debian packages that exist for the missing tools. If there is
# none for the JDK, installs the tools that download it.
install_missing() {
  local missing thing package packages=()
  missing=$(missing_things "$@")
  [ -n "$missing" ] || return 0
  as_root apt-get update -qq >&2 || true
  for thing in $missing; do
    if [ "$thing" = jdk ] && [ -n "${KEELSON_JAVA_HOME:-}" ]; then
      continue
    elif [ "$thing" = jdk ] && ! has_package "$(package_of jdk)"; then
      thing=$(download_packages)
    else
      thing=$(package_of "$thing")
    fi
    for package in $thing; do
      if has_package "$package"; then packages+=("$package"); fi
    done
  done
  [ ${#packages[@]} -gt 0 ] || return 0
  printf 'Installing with apt-get: %s\n' "${packages[*]}" >&2
  without_services as_root env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null ||
    fail "apt-get failed to install ${packages[*]}"
}

# maven [--no-install] ARGUMENT...: runs Maven on the JDK 25, so that the compiler can run in its process.
maven() {
  local no_install='' jdk options store
  if [ "${1:-}" = --no-install ]; then
    no_install=$1
    shift
  fi
  require ${no_install:+"$no_install"} jdk mvn
  jdk=$(find_jdk25)
  # The first two options silence the JDK's warnings about Maven's own libraries.
  options="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"
  # Like an installed JDK, a downloaded one must trust the system's CAs, such as that of a company's proxy.
  if [[ $jdk == *keelson/jdks/jdk-* ]]; then
    for store in /etc/ssl/certs/java/cacerts /etc/pki/java/cacerts; do
      [ ! -r "$store" ] || options="$options -Djavax.net.ssl.trustStore=$store"
    done
    [[ $options == *trustStore* ]] || trust_local_cas "$jdk"
  fi
  # With the default code cache and metaspace, a build spends a tenth of its time in full collections.
  local tuning='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m'
  [[ $OSTYPE != linux* ]] || tuning+=' -XX:+UseTransparentHugePages -Xlog:pagesize=off'
  JAVA_HOME=$jdk JAVA25_HOME=$jdk MAVEN_OPTS="$options ${MAVEN_OPTS:-$tuning}" \
    "$(maven_program)" -B -ntp "$@"
}
