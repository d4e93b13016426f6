# shellcheck shell=bash
# Debian 13 with its current security updates, for the images of a release. Needs root and Docker.
# Sourced after machine.sh by scripts that define $root.

binfmt=/proc/sys/fs/binfmt_misc
registered_qemu=

# Lets the kernel run ARM64 programs, also in containers. With systemd, installing QEMU has done so.
start_emulation() {
  require qemu-user-static
  [ -e $binfmt/register ] || mount -t binfmt_misc binfmt_misc $binfmt || fail 'cannot run ARM64 programs: binfmt_misc is not available'
  [ ! -e $binfmt/qemu-aarch64 ] || return 0
  cat /usr/lib/binfmt.d/qemu-aarch64.conf >$binfmt/register
  registered_qemu=yes
}

stop_emulation() { [ -z "$registered_qemu" ] || echo -1 >$binfmt/qemu-aarch64; }

# base_image ARCHITECTURE: the tests' base image lacks security updates, and has this machine's settings and logs.
base_image() {
  # Without its list of Debian's releases, mmdebstrap would omit the security updates.
  require mmdebstrap arch-test distro-info
  # shellcheck disable=SC2016 # for the hook's shell
  mmdebstrap --quiet --variant=minbase "--architectures=$1" --include=libstdc++6,ca-certificates,passwd \
    --customize-hook='rm -f "$1/etc/resolv.conf" "$1/etc/hostname"' trixie - </dev/null |
    docker import --platform "linux/$1" - "keelson-base:release-$1" >/dev/null
}

builder_image() { docker build -q --network host -t keelson-builder:release - <"${root:?}/deploy/image/builder.Dockerfile" >/dev/null; }

# in_builder DIRECTORY COMMAND...: runs in this checkout, with DIRECTORY as target/package. Maven needs the
# settings and the CA certificates of this machine.
in_builder() {
  docker run --rm --init --network host -v "$root:$root" -v "$1:$root/target/package" -w "$root" -e LANG=C.UTF-8 \
    -e http_proxy -e https_proxy -v "$HOME/.m2:/root/.m2" -v "$(find_jdk25)/lib/security/cacerts:/etc/ssl/certs/java/cacerts:ro" \
    keelson-builder:release "${@:2}"
}
