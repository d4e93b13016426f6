# shellcheck shell=bash
# Bare Debian systems as folders, by debootstrap. Sourced by scripts that define $root, say() and skip().

trees=${root:?}/.keelson/trees

require_trees() {
  [ "$(id -u)" -eq 0 ] || skip 'needs root'
  command -v debootstrap >/dev/null || skip 'needs debootstrap: apt-get install debootstrap'
}

# What debootstrap makes is kept for the next one. Two tests may want it at one time.
make_tree() {
  local suite=$1 made=$trees/$1.made
  mkdir -p "$trees"
  exec 7>"$trees/$suite.lock"
  flock 7
  if [ ! -e "$trees/$suite.tar" ]; then
    say "making a tree of Debian $suite (some minutes)"
    rm -rf --one-file-system "${made:?}"
    debootstrap --variant=minbase --include=libstdc++6,systemd "$suite" "$made" \
      >"$trees/$suite.log" 2>&1 7>&- ||
      skip "debootstrap failed: $(tail -1 "$trees/$suite.log"); all of it is in $trees/$suite.log"
    tar -C "$made" --exclude='./var/cache/apt/*.bin' --exclude='./var/lib/apt/lists/*' \
      --exclude='./var/cache/apt/archives/*.deb' -cf "$trees/$suite.part" .
    rm -rf --one-file-system "${made:?}"
    mv "$trees/$suite.part" "$trees/$suite.tar"
  fi
  exec 7>&-
}

# unpack_tree SUITE TREE: a fresh system in the folder TREE
unpack_tree() {
  local suite=$1 tree=$2
  make_tree "$suite"
  rm -rf --one-file-system "${tree:?}"
  mkdir "$tree"
  tar -C "$tree" -xf "$trees/$suite.tar"
}
