#!/usr/bin/env bash
# Runs a released commit, and saves the files that it writes for ReleasedFormatsTest.
#
#   tools/system-tests/scripts/write-released-data.sh COMMIT
#
# The archive has a data directory for each format of the state record, a plain and an encrypted backup
# location, a snapshot and an export. Each NAME.jsonl holds JSON gateway requests, with the responses that the
# release gave for that state.
#
# Needs the distribution, age-keygen, curl, jq and zip. The members listen on 127.0.0.1, on PORT
# (default 23790) and the next two ports.
set -euo pipefail
shopt -s inherit_errexit

fail() {
  printf 'write-released-data.sh: %s\n' "$1" >&2
  exit 1
}

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd -P)
# shellcheck source=tools/build/machine.sh
. "$root/tools/build/machine.sh"
[ $# -eq 1 ] || fail 'usage: write-released-data.sh COMMIT'
require --no-install jdk age-keygen curl jq zip
jdk=$(find_jdk25)
class_path=$("$root/tools/system-tests/scripts/released-classes.sh" program "$1")
archive=$root/cli/src/test/resources/dev/keelson/cli/ctl/released-$1.zip
port=${PORT:-23790}
url=http://127.0.0.1:$port peer_url=http://127.0.0.1:$((port + 1)) debugger=127.0.0.1:$((port + 2))
java=("$jdk/bin/java" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED
  "-Djava.library.path=$root/cli/target/dist/natives" -cp "$class_path")
member='' token=''

work=$(mktemp -d)
trap '[ -z "$member" ] || kill -KILL "$member"; rm -rf "$work"' EXIT
cd "$work"
mkdir out

# await DESCRIPTION COMMAND...
await() {
  local end=$((SECONDS + 180))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "timed out waiting for $1: $(tail -n 20 ./*.log)"
    sleep 0.2
  done
}

# call PATH JQ_EXPRESSION: sends a request. In the expression, b encodes text as base64.
call() {
  jq -nc "def b: @base64; $2" |
    curl -sS --fail-with-body -m 120 --noproxy '*' ${token:+-H "Authorization: $token"} -d @- "$url/v3/$1"
}

send() { call "$@" >response || fail "$1 failed: $(cat response)"; }
put() { send kv/put "{key: (\"$1\" | b), value: (\"$2\" | b), lease: ${3:-0}}"; }
log_in() { token=$(token='' call auth/authenticate '{name: "root", password: "root"}' | jq -r .token); }

start() {
  "${java[@]}" "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=$debugger" dev.keelson.cli.Main \
    server --data-dir=data --bcrypt-cost=4 "--listen-client-urls=$url" "--advertise-client-urls=$url" \
    "--listen-peer-urls=$peer_url" "--initial-advertise-peer-urls=$peer_url" \
    "--initial-cluster=default=$peer_url" "$@" >member.log 2>&1 &
  member=$!
  await 'the member' curl -f -m 10 --noproxy '*' "$url/readyz"
}

stop() {
  kill "-$1" "$member"
  wait "$member" 2>/dev/null || true
  member=
}

keelson() { "${java[@]}" dev.keelson.cli.Main "$@" "--endpoints=$url" --user=root:root --dial-timeout=60s; }

# add_user NAME PREFIX: a user whose password is its name, and a role that reads the prefix.
add_user() {
  send auth/role/add "{name: \"$1\"}"
  send auth/role/grant "{name: \"$1\", perm: {key: (\"$2/\" | b), range_end: (\"${2}0\" | b)}}"
  send auth/user/add "{name: \"$1\", password: \"$1\"}"
  send auth/user/grant "{user: \"$1\", role: \"$1\"}"
}

# write_round N: every kind of change. The next round overwrites and deletes some of the keys.
write_round() {
  local i
  send lease/grant "{ID: $1, TTL: 86400}"
  send lease/grant "{ID: 1$1, TTL: 90000}"
  for i in 1 2 3 4; do
    put "/tenants/$1/$i" "value $i"
    put "/shared/$i" "round $1" $((i % 2 * $1))
  done
  put "/revoked/$1" gone "1$1"
  send lease/revoke "{ID: 1$1}"
  send kv/txn "{success: [{request_put: {key: \"AP8$1\", value: \"/wAB\"}}, {request_put: {key: (\"/empty\" | b)}},
    {request_delete_range: {key: (\"/tenants/$(($1 - 1))/2\" | b)}}]}"
  add_user "user$1" "/tenants/$1"
}

set_quota() {
  await 'the feature level' call keelson/quota/set "{rule: $1}"
  await 'the count' is_counted
}
is_counted() { call keelson/quota/list '{}' | jq -e 'all(.quotas[]; .counting | not)'; }

# Leaves a stopped member that has compacted history, leases and users.
create_cluster() {
  rm -rf data
  token=
  start
  add_user root /
  send auth/enable '{}'
  log_in
  write_round 1
  write_round 2
  send kv/compaction '{revision: 6, physical: true}'
  [ "$1" != quotas ] || set_quota '{pattern: "/tenants/*/", max_keys: 4, max_bytes: 4096}'
  [ "$1" != quotas ] || keelson quota set --client=user1 --write-rate=5
  stop TERM
}

# note PATH JQ_EXPRESSION: prints a request and its response, without what differs between members.
note() {
  call "$@" | jq -c --arg path "$1" "def b: @base64;
    {path: \$path, request: ($2), response: (del(.header, .TTL) + {header: {revision: .header.revision}})}"
}

# record NAME [journal]: only a data directory holds the journal.
record() {
  local revision at name all='key: "AA==", range_end: "AA=="'
  revision=$(call kv/range '{key: "AA=="}' | jq -r .header.revision)
  {
    for at in 6 15 0; do
      note kv/range "{key: \"AA==\", range_end: (\"wide\" | b), revision: $at}"
    done
    note kv/range "{$all, count_only: true}"
    note kv/range "{$all, count_only: true, revision: $((revision - 1))}"
    note maintenance/hashkv "{revision: $revision}"
    note auth/status '{}'
    note auth/user/list '{}'
    note auth/role/list '{}'
    for name in $(call auth/user/list '{}' | jq -r '.users[]'); do
      note auth/user/get "{name: \"$name\"}"
      note auth/role/get "{role: \"$name\"}"
    done
    note lease/leases '{}'
    for name in $(call lease/leases '{}' | jq -r '.leases[].ID'); do
      note lease/timetolive "{ID: $name, keys: true}"
    done
    note keelson/quota/list '{}'
    for at in ${2:+6 15 30 "$revision"}; do
      note keelson/inspect/revision "{revision: $at}"
    done
  } >"out/$1.jsonl"
}

# Deletes more than fits into one batch (ADR 16). The debugger holds the member after the first part
# and flushes the store, because a crash rarely happens at that moment.
crash_during_large_delete() {
  local i jdb
  for i in $(seq 24); do
    send kv/put "{key: (\"wide/$i\" + \"x\" * 262144 | b)}"
  done
  rm -f commands
  mkfifo commands
  "$jdk/bin/jdb" -attach "$debugger" <commands >jdb.log 2>&1 &
  jdb=$!
  exec 3>commands
  echo 'stop in dev.keelson.storage.mvcc.PendingBatch.spilled' >&3
  await 'the debugger' grep 'Set breakpoint' jdb.log
  call kv/deleterange '{key: ("wide/" | b), range_end: ("wide0" | b)}' >/dev/null 2>&1 &
  await 'the first part' grep 'line=' jdb.log
  printf 'up\neval this.engine.flush()\n' >&3
  await 'the flush' grep 'void value' jdb.log
  stop KILL
  exec 3>&-
  wait "$jdb" $! || true
}

# write_data quotas|plain FINISHED_FORMAT UNFINISHED_FORMAT: both have more in the WAL than in the store.
write_data() {
  create_cluster "$1"
  start
  log_in
  write_round 3
  record "state-format-$2" journal
  stop KILL
  cp -R data "out/state-format-$2"
  start
  log_in
  crash_during_large_delete
  cp -R data "out/state-format-$3"
  start
  grep -q 'rolling back a large write' member.log || fail 'the store was not left unfinished'
  log_in
  record "state-format-$3" journal
  stop TERM
}

is_saved() { curl -m 10 --noproxy '*' "$url/metrics" | grep -E '^keelson_backup_last_saved_change_age_seconds 0(\.0)?$'; }
has_full_backup() { compgen -G "out/$1/keelson-*.db" || compgen -G "out/$1/keelson-*.db.age"; }

# write_backups NAME FLAG...: a full backup, and two rounds that only the change files hold.
write_backups() {
  create_cluster quotas
  start "--backup-dir=out/$1" "${@:2}"
  log_in
  await 'the full backup' has_full_backup "$1"
  set_quota '{pattern: "/shared/", writes_per_second: 1000, warn_only: true}'
  # Backup format 4 saves differences once the users and roles exceed 2 KiB.
  add_user large "/$(printf '%02500d' 0)"
  write_round 3
  put /last middle
  record "$1-earlier"
  put /last newest
  write_round 4
  put /last newest
  record "$1"
  await 'the change files' is_saved
}

write_data plain 3 4
write_data quotas 5 6

age-keygen -o out/identity.txt 2>/dev/null
write_backups encrypted-backups "--backup-encrypt-to=$(age-keygen -y out/identity.txt)"
stop TERM
write_backups backups
keelson snapshot save out/snapshot.db
record snapshot.db
stop TERM

start
log_in
put /lines 'one\ntwo\r\n\u00e4'
keelson export '' --include-leased >out/export.json
note kv/range '{key: "AA==", range_end: "AA=="}' |
  jq -c '.response |= {kvs: [.kvs[] | with_entries(select(.key == "key" or .key == "value"))]}' >out/export.json.jsonl
stop TERM

# RocksDB's own logs describe this machine.
find out -name 'LOG*' -delete
rm -f "$archive"
(cd out && zip -q -r -9 -X "$archive" .)
printf 'wrote %s\n' "$archive"
