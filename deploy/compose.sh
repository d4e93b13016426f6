#!/usr/bin/env bash
# Runs three members in containers on a Debian machine without access to an image registry: installs and
# starts Docker, builds the images, then starts, tests and stops the members. Needs root.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root"

usage() {
  cat <<'TXT'
deploy/compose.sh [step ...]     default: install daemon images up smoke down

  install    install docker, docker-compose, debootstrap, network tools and etcdctl from Debian
  daemon     start dockerd, unless it is running
  tree       only download the Debian system for `base`, which needs no daemon
  base       create the base images, if missing: Debian, and Debian with this machine's JDK 25
  images     build Keelson if necessary, then its image
  plugin     install `docker compose` 2 from conda-forge, for DOCKER_CONFIG=.keelson/compose
  prometheus build an image with Debian's Prometheus, for `up`
  up         start three members and wait until they are healthy; KEELSON_MONITORING=1 adds Prometheus
  smoke      test writes, reads, failover and a restart with etcdctl
  down       stop the members and delete their data
  stop       stop the dockerd that `daemon` started

Containers, networks and volumes belong to the Compose project keelson-smoke, unless you set
COMPOSE_PROJECT_NAME.
TXT
}

say() { printf 'compose: %s\n' "$1" >&2; }

fail() {
  say "$1"
  exit 1
}

skip() { fail "$1"; }

# shellcheck source=tools/build/machine.sh
. tools/build/machine.sh
# shellcheck source=tools/build/trees.sh
. tools/build/trees.sh

export COMPOSE_PROJECT_NAME=${COMPOSE_PROJECT_NAME:-keelson-smoke}
export KEELSON_BUILD_IMAGE=${KEELSON_BUILD_IMAGE:-keelson-jdk:local}
export KEELSON_RUN_IMAGE=${KEELSON_RUN_IMAGE:-keelson-base:local}
export KEELSON_DISTRIBUTION=${KEELSON_DISTRIBUTION:-built}
export ETCDCTL_API=3
state=$root/.keelson/docker
endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379

# The builder that Debian's docker has; it needs nothing from a registry.
export DOCKER_BUILDKIT=0

compose() {
  if docker compose version >/dev/null 2>&1; then
    docker compose "$@"
  else
    docker-compose "$@"
  fi
}

require_root() { [ "$(id -u)" -eq 0 ] || fail "$1 needs root"; }

install() {
  local packages=()
  command -v dockerd >/dev/null || packages+=(docker.io iptables)
  docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null ||
    packages+=(docker-compose)
  command -v nft >/dev/null || packages+=(nftables)
  command -v tc >/dev/null || packages+=(iproute2)
  command -v ping >/dev/null || packages+=(iputils-ping)
  command -v debootstrap >/dev/null || packages+=(debootstrap)
  command -v etcdctl >/dev/null || packages+=(etcd-client)
  command -v docker >/dev/null || packages+=(docker-cli)
  if [ ${#packages[@]} -eq 0 ]; then
    return
  fi
  require_root install
  command -v apt-get >/dev/null || fail "required packages are missing: ${packages[*]}"
  apt-get update -qq
  # Before Debian 13, the client is part of docker.io.
  has_package docker-cli || packages=("${packages[@]/docker-cli/docker.io}")
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
    "${packages[@]}" >/dev/null
}

daemon() {
  if docker info >/dev/null 2>&1; then
    return
  fi
  require_root daemon
  mkdir -p "$state"
  # Its networks too are of RFC 2544, which no machine has elsewhere.
  nohup dockerd --pidfile "$state/dockerd.pid" --bip 198.18.0.1/24 \
    --default-address-pool base=198.19.0.0/16,size=24 >"$state/dockerd.log" 2>&1 &
  local daemon=$! waited
  for ((waited = 0; waited < 60; waited++)); do
    if docker info >/dev/null 2>&1; then
      say "dockerd started; its log is $state/dockerd.log"
      return
    fi
    kill -0 "$daemon" 2>/dev/null || break
    sleep 1
  done
  fail "docker cannot run on this machine: $(grep -E 'level=(error|fatal)|failed' \
    "$state/dockerd.log" | tail -1)"
}

# Waits for the exit, because the next daemon cannot start before it.
stop() {
  local daemon waited
  [ -e "$state/dockerd.pid" ] || return 0
  daemon=$(<"$state/dockerd.pid")
  kill "$daemon"
  for ((waited = 0; waited < 60; waited++)); do
    [ -e "$state/dockerd.pid" ] || { say 'dockerd stopped' && return; }
    sleep 1
  done
  fail "dockerd (process $daemon) did not stop within 60 s"
}

has_image() { docker image inspect "$1" >/dev/null 2>&1; }

# Sets $suite.
tree() {
  require_root base
  # shellcheck disable=SC1091 # Debian's own.
  suite=$(. /etc/os-release && echo "${VERSION_CODENAME:-bookworm}")
  make_tree "$suite"
}

base() {
  if ! has_image keelson-base:local; then
    tree
    docker import "$trees/$suite.tar" keelson-base:local >/dev/null
  fi
  if ! has_image keelson-jdk:local; then
    local jdk context
    require jdk
    jdk=$(find_jdk25)
    context=$(mktemp -d)
    # shellcheck disable=SC2016 # For the Dockerfile, not for this shell.
    printf '%s\n' 'FROM keelson-base:local' 'COPY jdk /opt/jdk' \
      'ENV JAVA_HOME=/opt/jdk PATH=/opt/jdk/bin:$PATH' >"$context/Dockerfile"
    # With what its links point at: packages keep the certificates elsewhere. Debian's src.zip is a dangling link.
    tar -ch --exclude=./lib/src.zip --transform 's,^\./,jdk/,' -C "$context" Dockerfile -C "$jdk" . |
      docker build -q -t keelson-jdk:local - >/dev/null
    rm -r "$context"
  fi
}

images() {
  [ "$KEELSON_RUN_IMAGE" != keelson-base:local ] || base
  if [ "$KEELSON_DISTRIBUTION" = built ]; then
    ./keelson --version >/dev/null
  fi
  compose build --quiet m1
}

plugin() {
  local place=$root/.keelson/compose
  [ ! -e "$place/cli-plugins/docker-compose" ] || return 0
  micromamba create -y -q -p "$place" --override-channels -c conda-forge 'docker-compose=2'
  mkdir -p "$place/cli-plugins"
  ln -s ../bin/docker-compose "$place/cli-plugins/"
}

prometheus() {
  base
  printf '%s\n' 'FROM keelson-base:local' \
    'RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends prometheus >/dev/null' \
    'RUN install -d -o 65534 -g 65534 /prometheus' \
    'USER 65534:65534' 'ENTRYPOINT ["/usr/bin/prometheus"]' |
    docker build -q --network host -t keelson-prometheus:local - >/dev/null
}

container() {
  docker ps -aq --filter "label=com.docker.compose.project=$COMPOSE_PROJECT_NAME" \
    --filter "label=com.docker.compose.service=$1"
}

# Waits in seconds for a command to succeed.
within() {
  local seconds=$1 waited
  shift
  for ((waited = 0; waited < seconds; waited++)); do
    if "$@" >/dev/null 2>&1; then
      return
    fi
    sleep 1
  done
  fail "timed out after $seconds s waiting for: $*"
}

is_healthy() { [ "$(docker inspect -f '{{.State.Health.Status}}' "$(container "$1")")" = healthy ]; }

up() {
  local services=(m1 m2 m3) member
  if [ "${KEELSON_MONITORING:-}" = 1 ]; then
    services+=(prometheus)
    export PROMETHEUS_IMAGE=${PROMETHEUS_IMAGE:-keelson-prometheus:local}
  fi
  compose up -d --no-build "${services[@]}"
  for member in m1 m2 m3; do
    within 120 is_healthy "$member"
  done
  say "three healthy members: $endpoints"
}

ctl() { etcdctl --endpoints="$endpoints" --command-timeout=30s "$@"; }

# The service whose member leads.
leader() {
  local member
  for member in m1 m2 m3; do
    if docker exec "$(container "$member")" health >/dev/null 2>&1 &&
      ctl_of "$member" endpoint status -w fields | grep -q leads; then
      echo "$member"
    fi
  done
}

port_of() {
  case $1 in
    m1) echo 2379 ;;
    m2) echo 22379 ;;
    m3) echo 32379 ;;
  esac
}

# Prints "leads" if the member's own id is that of the leader it names.
ctl_of() {
  local member=$1
  shift
  etcdctl --endpoints="127.0.0.1:$(port_of "$member")" --command-timeout=10s "$@" |
    awk -F' : ' '/"MemberID"/ { id = $2 } /"Leader"/ { leader = $2 } { print }
      END { if (id != "" && id == leader) print "leads" }'
}

has_leader() { [ -n "$(leader)" ]; }

reads() { [ "$(ctl get --print-value-only "$1")" = "$2" ]; }

smoke() {
  local victim id
  ctl put greeting hello >/dev/null
  reads greeting hello || fail 'a read did not return the value that was written'
  id=$(docker exec "$(container m1)" id -u)
  [ "$id" = 10001 ] || fail "a member runs as user $id"
  if docker exec "$(container m1)" touch /opt/keelson/x 2>/dev/null; then
    fail 'the root file system is writable'
  fi

  within 30 has_leader
  victim=$(leader)
  docker kill "$(container "$victim")" >/dev/null
  within 60 ctl put after-the-kill of-the-leader
  reads greeting hello || fail 'a write was lost when the leader was killed'
  docker start "$(container "$victim")" >/dev/null
  within 120 is_healthy "$victim"

  within 30 has_leader
  victim=$(leader)
  docker stop -t 60 "$(container "$victim")" >/dev/null
  id=$(docker inspect -f '{{.State.ExitCode}}' "$(container "$victim")")
  [ "$id" = 143 ] || fail "a stopped member exited with code $id instead of 143"
  docker start "$(container "$victim")" >/dev/null
  within 120 is_healthy "$victim"
  reads after-the-kill of-the-leader || fail 'a write was lost in a restart'

  if [ -n "$(container prometheus)" ]; then
    within 60 scraped
  fi
  say 'smoke: passed'
}

# Prometheus has heard of all three.
scraped() {
  docker exec "$(container prometheus)" promtool query instant http://127.0.0.1:9090 \
    'sum(etcd_server_has_leader)' | grep -q '=> 3 '
}

down() { compose down -v --remove-orphans; }

[ $# -gt 0 ] || set -- install daemon images up smoke down
for step in "$@"; do
  case $step in
    install | daemon | tree | base | images | plugin | prometheus | up | smoke | down | stop) "$step" ;;
    -h | --help | help) usage ;;
    *) usage >&2 && fail "unknown step '$step'" ;;
  esac
done
