#!/usr/bin/env bash
# Checks that the image keelson:native serves, and fits itself to a container's limits. Exits with 77
# if Docker is not running.
set -euo pipefail

fail() {
  printf 'native-image-test: %s\n' "$1" >&2
  exit "${2:-1}"
}

docker info >/dev/null 2>&1 || fail 'skipped: Docker is not running' 77
docker image inspect keelson:native >/dev/null 2>&1 || fail 'there is no image: run ./dev package --native'

container=
remove() { [ -z "$container" ] || docker rm -fv "$container" >/dev/null; }
trap remove EXIT

inside() { docker exec "$container" "$@"; }

# start ARGUMENT...: the arguments of `docker run`
start() {
  local waited
  remove
  container=$(docker run -d --network none --read-only "$@")
  for ((waited = 0; waited < 300; waited++)); do
    ! inside health >/dev/null 2>&1 || return 0
    sleep 0.2
  done
  fail "the member does not become healthy: $(docker logs "$container" 2>&1 | tail)"
}

# expect TEXT: the member's start logs this text
expect() {
  [[ $(docker logs "$container" 2>&1) == *"$1"* ]] || fail "the log lacks '$1': $(docker logs "$container" 2>&1 | head -n 3)"
}

# stop CODE
stop() {
  docker stop -t 60 "$container" >/dev/null
  [ "$(docker inspect -f '{{.State.ExitCode}}' "$container")" = "$1" ] || fail "a stopped member did not exit with $1"
}

start --memory 400m --cpus 0.5 keelson:native
expect ' heap_mib=200 processors=1'
inside test -d /var/lib/keelson/data/member || fail 'the data is not on the volume'
inside etcdctl put greeting hello >/dev/null
stop 143

start -e KEELSON_JAVA_OPTS=-Xmx2g keelson:native /usr/local/bin/etcd
expect '"heap_mib":2048,'
stop 0

refusal=$(docker run --rm --network none --memory 300m keelson:native 2>&1) && fail 'a member started in 300 MiB'
[[ $refusal == *'300 MiB is below the minimum of 360 MiB'* ]] || fail "unexpected refusal: $refusal"
echo 'native-image-test: passed' >&2
