# shellcheck shell=bash
# Bare Debian systems made by debootstrap, shared by the base image and the installation tests.
# Sourced by scripts that define $root, say() and skip().

trees=${root:?}/.keelson/trees

require_trees() {
  [ "$(id -u)" -eq 0 ] || skip 'needs root'
  command -v debootstrap >/dev/null || skip 'needs debootstrap: apt-get install debootstrap'
}

# make_tree SUITE: creates $trees/SUITE.tar, unless it exists. Concurrent callers wait for the first.
make_tree() {
  local suite=$1 made=$trees/$1.made
  mkdir -p "$trees"
  exec 7>"$trees/$suite.lock"
  flock 7
  if [ ! -e "$trees/$suite.tar" ]; then
    say "bootstrapping Debian $suite; this takes a few minutes"
    rm -rf --one-file-system "${made:?}"
    debootstrap --variant=minbase --include=libstdc++6,ca-certificates,systemd "$suite" "$made" \
      >"$trees/$suite.log" 2>&1 7>&- ||
      skip "debootstrap failed: $(tail -1 "$trees/$suite.log"); see $trees/$suite.log"
    tar -C "$made" --exclude='./var/cache/apt/*.bin' --exclude='./var/lib/apt/lists/*' \
      --exclude='./var/cache/apt/archives/*.deb' -cf "$trees/$suite.part" .
    rm -rf --one-file-system "${made:?}"
    mv "$trees/$suite.part" "$trees/$suite.tar"
  fi
  exec 7>&-
}

# unpack_tree SUITE TREE: a fresh system in the directory TREE
unpack_tree() {
  local suite=$1 tree=$2
  make_tree "$suite"
  rm -rf --one-file-system "${tree:?}"
  mkdir "$tree"
  tar -C "$tree" -xf "$trees/$suite.tar"
  # The tree is discarded after the test, so dpkg need not sync it.
  echo force-unsafe-io >"$tree/etc/dpkg/dpkg.cfg.d/unsafe-io"
}
