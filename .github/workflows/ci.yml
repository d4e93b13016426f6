# All logic is in .ci/run, so that a failure can be repeated on any Debian machine.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shards:
    runs-on: ubuntu-24.04
    outputs:
      all: ${{ steps.list.outputs.all }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        shell: bash
        run: .ci/run --list | jq -Rnr '"all=\([inputs | select(startswith(" ") | not) | "--shard " + split(" ")[0]])"' >>"$GITHUB_OUTPUT"

  # A commit runs .ci/run without arguments. The nightly run has one job for each shard of .ci/run --all.
  test:
    needs: shards
    strategy:
      fail-fast: false
      matrix:
        arguments: ${{ fromJSON(needs.shards.outputs.all || '[""]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:trixie
      # The tests mount file systems, create namespaces and start a Docker daemon.
      options: --privileged --init
      volumes: [/var/lib/docker]
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y git ca-certificates && git config --system safe.directory "$PWD"
      - uses: actions/checkout@v4
        with:
          # The compatibility tests compile the earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - run: .ci/run ${{ matrix.arguments }}
