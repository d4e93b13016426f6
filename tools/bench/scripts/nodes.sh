#!/usr/bin/env bash
# What the nodes of a Kubernetes cluster cost etcd and Keelson. `nodes.sh --help` says how.
set -euo pipefail

usage() {
  cat <<'TXT'
tools/bench/scripts/nodes.sh [options]

Loads three members of each system, one after the other, with what two API servers send for so many
nodes, and writes its section of docs/results.md.

  --nodes "N ..."  numbers of nodes (10000 15000 25000 50000)
  --systems "S ..." both, or one of them (etcd keelson)
  --warmup N       seconds before (45: a Keelson member optimizes its code in its first minutes)
  --seconds N      seconds measured (15)
  --etcd FILE      the etcd to run (etcd)
  --runs FILE      one JSON line a run; what it has already is not measured again
                   (tools/bench/target/nodes-TIME.jsonl)
  --out FILE       only the text of the section, into this file

Needs Linux and a quiet machine. Each system takes two or three minutes for each number. With the same --runs
and another --warmup, the table gets more rows.
TXT
}

fail() {
  echo "nodes: $*" >&2
  exit 1
}

cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
scripts=tools/bench/scripts all="10000 15000 25000 50000" systems="etcd keelson" warmup=45 seconds=15 etcd=etcd out=""
runs=tools/bench/target/nodes-$(date +%Y%m%d-%H%M%S).jsonl
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage && exit 0 ;;
  esac
  [ $# -ge 2 ] || fail "$1 needs a value; --help lists the options"
  case "$1" in
    --nodes) all=$2 ;;
    --systems) systems=$2 ;;
    --warmup) warmup=$2 ;;
    --seconds) seconds=$2 ;;
    --etcd) etcd=$2 ;;
    --runs) runs=$2 ;;
    --out) out=$2 ;;
    *) fail "unknown option $1; --help lists the options" ;;
  esac
  shift 2
done
text=$(mktemp -d)
trap 'rm -rf "$text"' EXIT
mkdir -p "$(dirname "$runs")"
touch "$runs"

# measure SYSTEM NODES: one that cannot even write the objects, or answers none, is a result, too.
measure() {
  if grep "\"label\":\"$1\"" "$runs" | grep -E "\"warmup\":${warmup}[,.}]" |
    grep -qE "\"nodes\":$2[,}]"; then
    return
  fi
  echo "$(date +%H:%M:%S)  $1, $2 nodes"
  if "$scripts/compare.sh" --fresh --rounds 1 --systems "$1" --loads kubernetes --etcd "$etcd" \
    --first-warmup "$warmup" --seconds "$seconds" --out "$text/run" -- --nodes "$2" >"$text/log" 2>&1; then
    cat "$text/run" >>"$runs"
  else
    tail -n 5 "$text/log" >&2
    echo "{\"label\":\"$1\",\"nodes\":$2,\"warmup\":$warmup}" >>"$runs"
  fi
  rm -f "$text/run"
}

for nodes in $all; do
  for system in $systems; do measure "$system" "$nodes"; done
done

{
  cat <<TXT
What two API servers send for so many nodes with five pods each, to three new members of one system at a time, measured
after so many seconds of the same load. Pairs are etcd / Keelson; – was not measured. With a median of seconds the members
fall behind, and with more answers than were sent they catch up. Both systems write smaller batches as long as there
is CPU left, so that members which share a small machine take nearly all of it at each size. One run each.
Written by \`tools/bench/scripts/nodes.sh\` at $(git rev-parse --short HEAD) on $(date -u +%F).

| nodes | after s | ops/s sent | answered | p50 ms | p99 ms | CPU, cores | memory MiB |
|---|---|---|---|---|---|---|---|
TXT
  awk "$(cat "$scripts/medians.awk")"'
    function cell(label, name, form,   value) {
      value = found[label, row, name]
      return value != "" ? sprintf(form, value) : (label, row) in tried ? "fails" : "–"
    }
    function pair(name, form) { return cell("etcd", name, form) " / " cell("keelson", name, form) }
    {
      label = text("label")
      row = sprintf("| %d | %d |", figure("nodes"), figure("warmup"))
      if (!(row in known)) { known[row]; order[++rows] = row }
      tried[label, row]
      if (figure("opsPerSecond") == "") next
      sent[row] = sprintf("%.0f", figure("rate"))
      found[label, row, "ops"] = figure("opsPerSecond")
      found[label, row, "p50"] = figure("p50Micros") / 1000
      found[label, row, "p99"] = figure("p99Micros") / 1000
      found[label, row, "cores"] = figure("serverCpuMicrosPerOp") * figure("opsPerSecond") / 1000000
      found[label, row, "memory"] = figure("serverResidentMiB")
    }
    END {
      for (i = 1; i <= rows; i++) {
        row = order[i]
        print row, (row in sent ? sent[row] : "–"), "|", pair("ops", "%.0f"), "|", pair("p50", "%.0f"), "|",
          pair("p99", "%.0f"), "|", pair("cores", "%.2f"), "|", pair("memory", "%.0f"), "|"
      }
    }' "$runs" | sort -t '|' -k 2n -k 3n
} >"$text/section"

if [ -n "$out" ]; then
  cp "$text/section" "$out"
else
  awk -v section="$text/section" '
    /^## / { inside = $0 == "## Nodes of a Kubernetes cluster" }
    !inside { print }
    inside && /^## / {
      print $0 "\n"
      while ((getline line < section) > 0) print line
      print ""
    }' docs/results.md >"$text/page"
  cp "$text/page" docs/results.md
fi
echo "runs: $runs"
