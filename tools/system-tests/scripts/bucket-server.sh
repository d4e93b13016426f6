#!/usr/bin/env bash
# Gets a server with S3's protocol, which Debian has not, for the test of backups in a bucket. Ends with 77
# and one line where that cannot be.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

place=$PWD/.keelson/minio # where External of member-testing looks for it

skip() {
  printf 'the test of backups in a bucket is skipped: %s\n' "$1"
  exit 77
}

if command -v minio >/dev/null || [ -x "$place/bin/minio" ]; then
  exit 0
fi
command -v micromamba >/dev/null || skip 'needs minio, or micromamba to get it'
mkdir -p .keelson
if ! micromamba create -y -q -p "$place" --override-channels -c conda-forge \
  minio-server=2025.01.20.14.49.07 >"$place.log" 2>&1; then
  rm -rf --one-file-system "${place:?}"
  skip "micromamba cannot get minio: $(tail -n 1 "$place.log")"
fi
