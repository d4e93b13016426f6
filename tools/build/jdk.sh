# shellcheck shell=bash
# Finds a JDK 25, or downloads one that jdks.txt pins. Sourced by machine.sh, which sets $build_tools.

# Where a downloaded JDK is kept: in the user's cache or, if that is not writable, in the source tree.
jdk_caches=()
if [[ ${XDG_CACHE_HOME:-} == /* ]]; then
  jdk_caches+=("$XDG_CACHE_HOME/keelson/jdks")
elif [ -n "${HOME:-}" ]; then
  jdk_caches+=("$HOME/.cache/keelson/jdks")
fi
jdk_caches+=("${build_tools:?}/../../.keelson/jdks")

# Every command runs this, so it reads the release file and starts no process.
is_java25() {
  local line
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  while read -r line; do
    case $line in
      'JAVA_VERSION="25"'* | 'JAVA_VERSION="25.'*) return 0 ;;
    esac
  done <"$1/release"
  return 1
}

is_jdk25() { [ -x "$1/bin/javac" ] && is_java25 "$1"; }

# Prints "SHA-256 URL" for each JDK that is pinned for this platform.
pinned_jdks() {
  local platform system processor pin
  platform=$(uname -sm)
  while read -r system processor pin; do
    [ "$system $processor" != "$platform" ] || printf '%s\n' "$pin"
  done <"$build_tools/jdks.txt"
}

# Prints the home of a downloaded JDK; fails if there is none.
cached_jdk() {
  local sum url cache
  while read -r sum url; do
    for cache in "${jdk_caches[@]}"; do
      if is_jdk25 "$cache/jdk-${sum:0:12}"; then
        (cd "$cache/jdk-${sum:0:12}" && pwd -P)
        return 0
      fi
    done
  done <<<"$(pinned_jdks)"
  return 1
}

# Prints the homes in which an installed Java 25 may be, in order of preference.
installed_javas() {
  local on_path user=${HOME:-/nowhere}
  on_path=$(command -v java || true)
  if [ -n "$on_path" ]; then
    on_path=$(readlink -f "$on_path" 2>/dev/null || printf '%s' "$on_path")
  fi
  printf '%s\n' "${JAVA_HOME:-/nowhere}" "${on_path%/bin/java}" /usr/lib/jvm/* /opt/java/* /opt/jdk* \
    "$user"/.sdkman/candidates/java/* "$user"/.jdks/* /Library/Java/JavaVirtualMachines/*/Contents/Home
}

# Prints the home of the first JDK 25, else of a JRE 25 (which can run a finished build), else nothing.
find_jdk25() {
  local candidate jre=
  if [ -n "${KEELSON_JAVA_HOME:-}" ]; then
    is_java25 "$KEELSON_JAVA_HOME" || fail "KEELSON_JAVA_HOME=$KEELSON_JAVA_HOME is not a Java 25 installation"
    printf '%s\n' "$KEELSON_JAVA_HOME"
    return
  fi
  while IFS= read -r candidate; do
    if [ -n "$candidate" ] && is_java25 "$candidate"; then
      if [ -x "$candidate/bin/javac" ]; then
        printf '%s\n' "$candidate"
        return
      fi
      jre=${jre:-$candidate}
    fi
  done <<<"$(installed_javas)"
  cached_jdk || printf '%s' "$jre"
}

# Prints the Debian packages that downloading a pinned JDK needs and this machine lacks.
download_packages() {
  command -v curl >/dev/null || command -v wget >/dev/null || echo curl
  [ -e /etc/ssl/certs/ca-certificates.crt ] || echo ca-certificates
  case $(pinned_jdks) in *.conda*) missing_things unzip zstd ;; esac
}

# fetch URL FILE: gives up on a server that is silent for a minute.
fetch() {
  if command -v curl >/dev/null; then
    curl --fail --silent --show-error --location --retry 2 --connect-timeout 20 --speed-limit 1 \
      --speed-time 60 --output "$2" --url "$1"
  else
    wget --no-verbose --tries=3 --timeout=60 --output-document="$2" -- "$1"
  fi
}

sha256_of() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi <"$1"
}

# unpack_jdk ARCHIVE DIRECTORY: prints the home of the unpacked JDK.
unpack_jdk() {
  local candidate
  case $1 in
    *.conda) unzip -p "$1" 'pkg-*.tar.zst' | zstd -dc ;;
    *) gzip -dc "$1" ;;
  esac | (cd "$2" && tar -xof -) || return 1
  for candidate in "$2"/lib/jvm "$2"/*/Contents/Home "$2"/*; do
    if is_jdk25 "$candidate"; then
      printf '%s\n' "$candidate"
      return 0
    fi
  done
  return 1
}

# install_jdk SHA-256 URL CACHE SCRATCH: reports why it failed. The JDK appears in the cache by a single
# rename, so an interrupted or concurrent download never leaves half of one there.
install_jdk() {
  local sum=$1 url=$2 cache=$3 scratch=$4 name=jdk-${1:0:12} archive=$4/${2##*/} actual unpacked problem
  [ -z "${KEELSON_JDK_MIRROR:-}" ] || url=${KEELSON_JDK_MIRROR%/}/${url##*/}
  # Do not print a password that is part of the mirror's URL.
  local shown=${url/\/\/*@///}
  if [[ $url == *.conda && -n $(missing_things unzip zstd) ]]; then
    printf 'Skipping %s: unpacking it needs unzip and zstd\n' "$shown" >&2
    return 1
  fi
  printf 'Downloading a JDK 25 into %s from %s\n' "$cache" "$shown" >&2
  rm -rf "${scratch:?}"/* && mkdir "$scratch/unpacked" || return 1
  if ! fetch "$url" "$archive"; then
    problem='the download failed'
  elif ! actual=$(sha256_of "$archive") || [ "${actual%% *}" != "$sum" ]; then
    problem="its SHA-256 is ${actual%% *}, but must be $sum"
  elif ! unpacked=$(unpack_jdk "$archive" "$scratch/unpacked"); then
    problem="unpacking failed; check the free disk space in $cache"
  elif ! actual=$("$unpacked/bin/java" -version 2>&1); then
    problem="it does not run on this system: $actual"
  else
    is_jdk25 "$cache/$name" || rm -rf "${cache:?}/$name"
    mv "$unpacked" "$scratch/$name" && mv "$scratch/$name" "$cache/" 2>/dev/null
    ! is_jdk25 "$cache/$name" || return 0
    problem="moving it to $cache/$name failed"
  fi
  printf 'Cannot use %s: %s\n' "$shown" "$problem" >&2
  return 1
}

# Downloads the first pinned JDK that works, or exits.
download_jdk() (
  local cache scratch sum url
  for cache in "${jdk_caches[@]}" ''; do
    [ -n "$cache" ] || fail "cannot download a JDK 25: ${jdk_caches[0]} is not writable. \
Set XDG_CACHE_HOME to a writable directory"
    if mkdir -p "$cache" 2>/dev/null && [ -w "$cache" ]; then break; fi
  done
  cache=$(cd "$cache" && pwd -P)
  exec 8<"$cache"
  if command -v flock >/dev/null; then
    lock 8 'another JDK download'
    rm -rf "$cache"/download.* # left by a download that was killed
  fi
  ! cached_jdk >/dev/null || exit 0
  scratch=$(mktemp -d "$cache/download.XXXXXX")
  # shellcheck disable=SC2064 # The local variable is gone when the trap runs.
  trap "rm -rf $(printf '%q' "$scratch")" EXIT
  while read -r sum url; do
    if install_jdk "$sum" "$url" "$cache" "$scratch" </dev/null 8<&-; then exit 0; fi
  done <<<"$(pinned_jdks)"
  fail "cannot download a JDK 25. Try again, set KEELSON_JDK_MIRROR to a mirror, or install a JDK 25 and set JAVA_HOME"
)

# trust_local_cas JDK: imports the CA certificates that an administrator has added to a Debian system.
# Debian converts them for Java only if one of its own Java packages is installed.
trust_local_cas() {
  local certificate name
  for certificate in /usr/local/share/ca-certificates/{,*/}*.crt; do
    [ -r "$certificate" ] || continue
    name=local-ca-$(sha256_of "$certificate" | cut -c1-16)
    [ ! -e "$1/$name" ] || continue
    if "$1/bin/keytool" -importcert -noprompt -cacerts -storepass changeit -alias "$name" -file "$certificate" >/dev/null 2>&1; then
      touch "$1/$name"
    else
      printf 'Cannot add the CA certificate %s to the JDK in %s\n' "$certificate" "$1" >&2
    fi
  done
}
