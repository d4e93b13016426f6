# shellcheck shell=bash
# Installs the programs that the tests and the manual need. Source it after tools/build/machine.sh.

scripts=tools/system-tests/scripts

# A safety test fails if its program is missing, so a failed download needs no check here.
install_programs() {
  require jdk mvn etcdctl etcd cc shellcheck debootstrap curl openssl age chromium promtool ip ps jq nft
  # Not every Debian release has this package.
  ! has_package python3-etcd3 || require python3-etcd3
  require_micromamba || true
  require_go || true
  require_version node 26 nodejs || true
  require_version python3 "$(<.python-version)" python || true
  "$scripts/kubernetes-test.sh" programs || true
  "$scripts/helm-test.sh" programs || true
  "$scripts/bucket-server.sh" || true
}

# Debian does not package micromamba. KEELSON_MICROMAMBA_URL names a mirror of the pinned program.
require_micromamba() {
  local url=https://github.com/mamba-org/micromamba-releases/releases/download/2.9.0-0/micromamba-linux-64
  local program=$PWD/.keelson/micromamba/bin/micromamba
  PATH=$PATH:${program%/*}
  ! command -v micromamba >/dev/null || return 0
  if [ "$(uname -sm)" = 'Linux x86_64' ] && mkdir -p "${program%/*}" &&
    fetch "${KEELSON_MICROMAMBA_URL:-$url}" "$program.part" && is_pinned_micromamba "$program.part"; then
    chmod 755 "$program.part" && mv "$program.part" "$program"
  else
    echo 'Cannot download a micromamba with the pinned checksum for this machine. Install one on the PATH' >&2
    return 1
  fi
}

is_pinned_micromamba() { [[ $(sha256sum <"$1") == 366cd9cd8be14df1ab8ed50352a82111082a36686b2d389fdb79a92c3fafb3e3* ]]; }

# require_version PROGRAM VERSION PACKAGE: installs conda-forge's package if the program is older, as Debian's are.
require_version() {
  local place=$PWD/.keelson/$3 found
  PATH=$place/bin:$PATH
  found=$({ "$1" --version || "$1" version; } 2>/dev/null | grep -oE '[0-9]+\.[0-9]+' | sed -n 1p) || true
  printf '%s\n' "$2" "${found:-0}" | sort -VC && return
  micromamba create -y -q -p "$place" --override-channels -c conda-forge "$3>=$2" && hash -r
}

# The X.509 oracle needs at least the Go that etcd is built with. That Go downloads the one that go.mod names.
require_go() {
  export PATH=$PATH:/usr/local/go/bin GOTOOLCHAIN=auto
  require_version go 1.26 go-nocgo
}

require_python_linters() {
  local place=$PWD/.keelson/python-lint
  [ -x "$place/bin/pip" ] || python3 -m venv "$place" || return
  "$place/bin/pip" install -q --no-compile --disable-pip-version-check ruff==0.17.9 mypy==2.5.0 types-grpcio==1.86.1.20261226 \
    -r examples/first-client/requirements.txt
}

# Installed programs are used only if they have the pinned versions.
require_docs_tools() {
  local mdbook=0.5.2 lychee=0.23.0
  local prefix=$PWD/.keelson/docs-$mdbook-$lychee
  PATH=$prefix/bin:$PATH
  [ "$(mdbook --version 2>&1), $(lychee --version 2>&1)" != "mdbook v$mdbook, lychee $lychee" ] || return 0
  echo "Installing mdBook $mdbook and lychee $lychee, which are not on the PATH" >&2
  require curl && require_micromamba &&
    micromamba create -y -q -p "$prefix" --override-channels -c conda-forge "mdbook=$mdbook" "lychee=$lychee"
}

require_rust() {
  PATH=$PATH:${CARGO_HOME:-$HOME/.cargo}/bin
  require_version cargo 1.100 rust
}

# from_conda PROGRAM [VERSION]: puts conda-forge's build on the PATH, unless the program is installed.
from_conda() {
  PATH=$PATH:$PWD/.keelson/$1/bin
  ! command -v "$1" >/dev/null || return 0
  command -v micromamba >/dev/null || { echo "skipped: needs $1 or micromamba" && return 77; }
  micromamba create -y -q -p "$PWD/.keelson/$1" --override-channels -c conda-forge "$1${2:-}"
}
