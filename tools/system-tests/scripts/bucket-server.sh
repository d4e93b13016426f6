#!/usr/bin/env bash
# Installs MinIO, which Debian does not package, for the S3 backup test. Prints the reason and exits with 77
# if that is not possible.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

place=$PWD/.keelson/minio # where External in tools/test-support/processes looks for it

skip() {
  printf 'skipping the S3 backup test: %s\n' "$1"
  exit 77
}

if command -v minio >/dev/null || [ -x "$place/bin/minio" ]; then
  exit 0
fi
command -v micromamba >/dev/null || skip 'needs minio, or micromamba to install it'
mkdir -p .keelson
if ! micromamba create -y -q -p "$place" --override-channels -c conda-forge \
  minio-server=2025.01.20.14.49.07 >"$place.log" 2>&1; then
  rm -rf --one-file-system "${place:?}"
  skip "failed to install minio with micromamba: $(tail -n 1 "$place.log")"
fi
