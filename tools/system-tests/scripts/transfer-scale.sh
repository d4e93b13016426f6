#!/usr/bin/env bash
# Imports and exports KEYS / 10 and then KEYS keys of 100 bytes, with fixed heaps, and prints the CPU time of each
# command. Fails if an export differs from the imported file, or if ten times the keys take more than twelve times
# the CPU. Usage: transfer-scale.sh [KEYS], by default a million.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
keelson=$root/cli/target/dist/bin/keelson
keys=${1:-1000000}
port=${PORT:-23790}
work=$(mktemp -d)

"$keelson" server --data-dir="$work/data" --listen-client-urls="http://127.0.0.1:$port" \
  --advertise-client-urls="http://127.0.0.1:$port" --listen-peer-urls="http://127.0.0.1:$((port + 1))" \
  --initial-advertise-peer-urls="http://127.0.0.1:$((port + 1))" >"$work/server.log" 2>&1 &
server=$!
trap 'kill "$server" && wait "$server" || true; rm -rf "$work"' EXIT
for _ in $(seq 600); do
  grep -q 'ready to serve' "$work/server.log" && break
  kill -0 "$server" || { cat "$work/server.log" && exit 1; }
  sleep 0.1
done

# measure HEAP COMMAND...: the command's own messages are shown only if it fails.
measure() {
  local TIMEFORMAT="$count keys, $2, heap $1: %R s, CPU %U s user and %S s system"
  time KEELSON_JAVA_OPTS=-Xmx$1 "$keelson" "${@:2}" --endpoints="127.0.0.1:$port" --command-timeout=60s 2>"$work/log" ||
    { cat "$work/log" >&2 && exit 1; }
}

for count in $((keys / 10)) "$keys"; do
  awk -v n="$count" 'BEGIN {
    printf "{\n  \"keelson_export\": 1,\n  \"prefix\": \"/%d/\",\n  \"keys\": [", n
    for (i = 1; i <= n; i++) printf "%s\n    {\"key\": \"/%d/%09d\", \"value\": \"%0100d\"}", (i > 1 ? "," : ""), n, i, i
    printf "\n  ]\n}\n"
  }' >"$work/in.json"
  measure 192m import "$work/in.json" --yes >/dev/null
  measure 48m export "/$count/" >"$work/out.json"
  cmp "$work/in.json" "$work/out.json"
done 2>&1 | awk '{ print } /CPU/ { cpu = $9 + $13 }
  /CPU/ && first[$3] { printf "%s %.1f times the CPU\n", $3, cpu / first[$3]; failed += cpu > 12 * first[$3] }
  /CPU/ { first[$3] = cpu } END { exit failed }'
