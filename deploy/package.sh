#!/usr/bin/env bash
# Builds a tarball and a Debian package, with their own Java runtime or with the native program.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root"
umask 022

usage() {
  cat <<'TXT'
deploy/package.sh [--native [--quick] | --arm64=DIR] [--unpacked] [--public-cas] [built]

Creates target/package/keelson-VERSION-linux-ARCH.tar.gz and, if dpkg-deb is installed, a .deb.

  --native  create target/package/keelson-VERSION-native-linux-x64.tar.gz instead, a .deb, a tarball
            with etcd's layout and, if Docker is running, the image keelson:native; see docs/operate/native.md
  --quick   skip most optimizations of the native program, which then runs slower
  --arm64=DIR
            also create a JVM tarball for ARM64 from the JMOD files in DIR, which must be those of
            this JDK's version for ARM64
  --unpacked
            create only the directory of this machine's package, and no archives or image of it
  --public-cas
            include Mozilla's CA certificates instead of the JDK's, to which this machine may have
            added private ones; downloads Debian's current package ca-certificates
  built     use the existing build instead of building Keelson first
TXT
}

say() { printf 'package: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit 1
}

# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh

# What a member and the commands need, and the commands to look into a running JVM.
modules=java.base,java.logging,java.management,java.naming,java.sql,java.xml,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.zipfs

# What the distribution says it is: sets version, commit and the commit's time in seconds.
identify() {
  local text
  text=$("$jdk/bin/java" -cp "$dist/lib/*" dev.keelson.cli.Main version)
  version=$(sed -n 's/^keelson //p' <<<"$text")
  commit=$(sed -n 's/^commit \(.*\) of .*/\1/p' <<<"$text")
  committed=$(sed -n 's/^commit .* of //p' <<<"$text")
  # Sources without their history are as old as what was made of them.
  [ "$committed" != unknown ] || committed=$(date -u -r "$dist/complete" +%FT%TZ)
  committed=$(date -d "$committed" +%s)
}

link_programs() {
  local program
  for program in etcd etcdctl etcdutl; do
    ln -s keelson "$home/bin/$program"
  done
}

add_documents() {
  mkdir "$home/share"
  deploy/package/write-documents "$home/bin/keelson" "$(date -u -d "@$committed" +%F)" "$home/share"
  deploy/package/write-notices "$home"
  cp deploy/package/keelson.{service,yml,default} "$home/share"
  find "$home" -newermt "@$committed" -exec touch -h -d "@$committed" {} +
}

# The store has no password, like the JDK's own.
write_public_cas() {
  local certificate number=0 download=$root/target/public-cas
  rm -rf "$public_cas" "$download"
  mkdir "$download"
  # The installed package can be years old.
  as_root apt-get update -qq >&2 || say 'cannot update all package lists, so the CA certificates may be outdated'
  (cd "$download" && apt-get download -qq ca-certificates && dpkg-deb -x ./*.deb .) || fail 'cannot download ca-certificates'
  say "including the CA certificates of ca-certificates $(dpkg-deb -f "$download"/*.deb Version)"
  for certificate in "$download"/usr/share/ca-certificates/mozilla/*.crt; do
    # OpenJDK or Mozilla removed these roots after the eMudhra compromise (CVE-2026-91403). Debian still has some.
    case ${certificate##*/} in emSign_* | Comodo_AAA_Services_root.crt) continue ;; esac
    number=$((number + 1))
    "$jdk/bin/keytool" -J-XX:TieredStopAtLevel=1 -J-Dkeystore.pkcs12.{certProtection,mac}Algorithm=NONE -importcert -noprompt \
      -keystore "$public_cas" -storepass changeit -alias "mozilla-$number" <"$certificate" 2>/dev/null ||
      fail "cannot import the CA certificate $certificate"
  done
}

# add_runtime [OPTION...]: the files that depend on the processor. The options are for jlink.
add_runtime() {
  mkdir "$home/natives"
  cp "$dist"/natives/*"$rocksdb"*.so "$dist"/natives/libnetty_*"$netty"*.so "$home/natives"
  "$jdk/bin/jlink" "$@" --no-header-files --no-man-pages --add-modules "$modules" \
    --output "$home/runtime" ||
    fail "cannot create a Java runtime from $jdk. Set KEELSON_JAVA_HOME to a JDK 25 that supports jlink, such as Temurin"
  [ -z "$public_cas" ] || cp --remove-destination "$public_cas" "$home/runtime/lib/security/cacerts"
  chmod -R u=rwX,go=rX "$home"
  # One time for all files, that of the commit. The AOT caches know the jars by theirs.
  find "$home" -exec touch -h -d "@$committed" {} +
}

lay_out() {
  mkdir "$home"
  cp -r "$dist/bin" "$dist/lib" "$dist"/*.jvm "$home"
  link_programs
  add_runtime
  "$home/runtime/bin/java" -cp "$home/lib/*" \
    dev.keelson.cli.distribution.FinishDistribution "$home" false
  rm "$home/complete" "$home"/*.aot.lock
  add_documents
}

# It has no AOT caches, which contain machine code for the processor that has created them.
arm64_tarball() {
  local original=$home name=keelson-$version-linux-arm64 rocksdb=linux-aarch64 netty=aarch_64
  local home=$out/$name
  cp -a "$original" "$home"
  rm -rf "$home"/{runtime,natives,*.aot}
  add_runtime --module-path "$arm64_modules"
  grep -q ld-linux-aarch64 "$home/runtime/bin/java" || fail "the JMOD files in $arm64_modules are not for Linux on ARM64"
  # The SBOM is that of the original.
  grep -qxF "$(grep JAVA_VERSION= "$original/runtime/release")" "$home/runtime/release" ||
    fail "the JMOD files in $arm64_modules are not of the same Java version as $jdk"
  tarball
}

lay_out_native() {
  # Maven writes to target/quick unless it also runs the static checks.
  local jar=tools/native/target/quick/keelson-native-$version.jar
  [ ! "${jar/\/quick/}" -nt "$jar" ] || jar=${jar/\/quick/}
  [ -e "$jar" ] || fail 'the module tools/native is not built: run ./dev package --native'
  tools/native/build ${quick:+--quick} "$root/$jar" "$home" ${public_cas:+"-J-Djavax.net.ssl.trustStore=$public_cas"}
  link_programs
  chmod -R u=rwX,go=rX "$home"
  add_documents
}

image() {
  local base=${KEELSON_RUN_IMAGE:-debian:stable-slim}
  # deploy/compose.sh creates this base image on a machine without access to a registry.
  if [ -z "${KEELSON_RUN_IMAGE:-}" ] && docker image inspect keelson-base:local >/dev/null 2>&1; then
    base=keelson-base:local
  fi
  tar -c --transform "s,^$name,keelson,S" -C "$out" "$name" -C "$root/deploy/image" health package.Dockerfile |
    docker build -q -f package.Dockerfile --platform linux/amd64 --build-arg "RUN_IMAGE=$base" -t keelson:native - >/dev/null ||
    fail "cannot build the image from $base; KEELSON_RUN_IMAGE selects another base image. The tarball is complete"
  docker run --rm --network none keelson:native version >/dev/null ||
    fail "the program does not run in $base; set KEELSON_RUN_IMAGE to an image with this machine's glibc or a newer one"
  say 'built the image keelson:native'
}

tarball() {
  tar -C "$out" --sort=name --owner=0 --group=0 --numeric-owner -c "$name" |
    gzip -n >"$out/$name.tar.gz"
}

# Installers unpack this by etcd's names, and copy, move or extract single files, which fails with links.
etcd_tarball() {
  local name program
  name=etcd-v$("$home/bin/etcd" --version | sed -n 's/^etcd Version: //p')-linux-$debian
  mkdir "$out/$name"
  for program in etcd etcdctl etcdutl; do
    cp -p "$home/bin/keelson" "$out/$name/$program"
  done
  ln "$out/$name"/{etcd,keelson}
  cp -p "$home"/share/{sbom.cdx.json,THIRD-PARTY-NOTICES.txt} "$out/$name"
  touch -d "@$committed" "$out/$name"
  tarball
  rm -r "${out:?}/$name"
}

# Both variants are the package "keelson", so that one replaces the other like any upgrade.
deb() {
  local tree=$out/deb file glibc variant=-jvm contents='its own Java runtime'
  command -v dpkg-deb >/dev/null || { say 'skipping the Debian package: dpkg-deb is not installed' && return; }
  [ -z "$native" ] || variant='' contents='the native program'
  glibc=$(find "$home" -type f \( -name keelson -o -name '*.so' \) -exec cat {} + | grep -aoE 'GLIBC_2\.[0-9]+' | sort -V | tail -n 1)
  # A snapshot is older than its release, and younger than the snapshots before it.
  local number=${version/-SNAPSHOT/~$(date -u -d "@$committed" +%Y%m%d%H%M%S).$commit}
  rm -rf "$tree"
  mkdir -p "$tree"/{DEBIAN,etc/default,etc/keelson,usr/bin,usr/lib/systemd/system}
  cp -a "$home" "$tree/usr/lib/keelson"
  # Their places on Debian are below.
  rm -r "$tree/usr/lib/keelson/share"
  ln -s ../lib/keelson/bin/keelson "$tree/usr/bin/keelson"
  install -m 644 deploy/package/keelson.yml "$tree/etc/keelson/keelson.yml"
  install -m 644 deploy/package/keelson.default "$tree/etc/default/keelson"
  install -m 644 deploy/package/keelson.service "$tree/usr/lib/systemd/system/keelson.service"
  install -D -m 644 "$home/share/keelson.bash" \
    "$tree/usr/share/bash-completion/completions/keelson"
  install -D -m 644 -t "$tree/usr/share/doc/keelson" "$home"/share/{sbom.cdx.json,THIRD-PARTY-NOTICES.txt}
  install -d "$tree/usr/share/man/man1"
  gzip -n -9 <"$home/share/keelson.1" >"$tree/usr/share/man/man1/keelson.1.gz"
  install -m 755 deploy/package/debian/{postinst,prerm,postrm} "$tree/DEBIAN"
  install -m 644 deploy/package/debian/conffiles "$tree/DEBIAN"
  cat >"$tree/DEBIAN/control" <<TXT
Package: keelson
Version: $number
Architecture: $debian
Maintainer: Keelson <keelson@localhost>
Installed-Size: $(du -sk "$tree" | cut -f1)
Depends: libc6 (>= ${glibc#*_}), libstdc++6, zlib1g, passwd
Suggests: etcd-client
Section: database
Priority: optional
Description: etcd-compatible, strongly consistent key-value store
 Three or five members replicate every write with Raft and respond once a
 majority has stored it on disk. Includes $contents.
TXT
  find "$tree" -newermt "@$committed" -exec touch -h -d "@$committed" {} +
  file=$out/keelson${variant}_${number}_$debian.deb
  # More compression takes minutes and saves a tenth.
  SOURCE_DATE_EPOCH=$committed dpkg-deb --root-owner-group -Zxz -z1 --build "$tree" "$file" >/dev/null
  rm -r "$tree"
}

native='' quick='' built='' public_cas='' arm64_modules='' unpacked=''
for word; do
  case $word in
    --native) native=yes ;;
    --quick) quick=yes ;;
    --public-cas) public_cas=$root/target/public-cas.p12 ;;
    --arm64=?*) arm64_modules=${word#*=} ;;
    --unpacked) unpacked=yes ;;
    built) built=yes ;;
    -h | --help) usage && exit ;;
    *) usage >&2 && exit 2 ;;
  esac
done
[ -z "$quick" ] || [ -n "$native" ] || fail '--quick needs --native'
if [ -n "$arm64_modules" ]; then
  [[ -z $native && $(uname -m) == x86_64 ]] || fail '--arm64 needs an x86-64 machine, and cannot be combined with --native'
  [ -e "$arm64_modules/java.base.jmod" ] || fail "--arm64: cannot find $arm64_modules/java.base.jmod"
fi
dist=$root/cli/target/dist
[ -z "$native" ] || tools/native/build --check
require jdk jq unzip
jdk=$(find_jdk25)
if [ -z "$built" ]; then
  say 'building'
  ./dev build ${native:+-pl tools/native}
fi
[[ -e $dist/complete && -e $dist/bin/keelson ]] || fail 'the distribution is not built: run ./dev build'

case $(uname -m) in
  x86_64) arch=x64 debian=amd64 rocksdb=linux64 netty=x86_64 ;;
  aarch64) arch=arm64 debian=arm64 rocksdb=linux-aarch64 netty=aarch_64 ;;
  *) fail "cannot package for $(uname -m): only x86_64 and aarch64 are supported" ;;
esac
identify
name=keelson-$version${native:+-native}-linux-$arch
out=$root/target/package
home=$out/$name
mkdir -p "$out"
say "assembling $name, commit $commit"
[ -z "$public_cas" ] || write_public_cas
if [ -n "$native" ]; then
  rm -rf "$out"/{*-native-*,keelson_*,etcd-v*}
  lay_out_native
  [ -z "$unpacked" ] || exit 0
  tarball
  etcd_tarball
  deb
  if docker info >/dev/null 2>&1; then
    image
  else
    say 'skipping the image: Docker is not running'
  fi
else
  find "$out" -mindepth 1 -maxdepth 1 ! -name '*-native-*' ! -name 'keelson_*' ! -name 'etcd-v*' -exec rm -rf {} +
  lay_out
  [ -z "$arm64_modules" ] || arm64_tarball
  [ -z "$unpacked" ] || exit 0
  tarball
  deb
fi
find "$out" -maxdepth 1 -type f -exec ls -lh {} + >&2
