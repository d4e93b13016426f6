#!/usr/bin/env bash
# results-page.sh RUN PAGE: fills results.template with the figures in the folder of a run of results.sh.
set -euo pipefail

if [ $# -ne 2 ] || [ ! -d "$1/facts" ]; then
  sed -n '2s/^# //p' "$0" >&2
  exit 2
fi
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
scripts=$root/tools/bench/scripts
work=$(cd "$1" && pwd) page=$(realpath -- "$2")
facts=$(mktemp -d)
trap 'rm -rf "$facts"' EXIT
cp "$work"/facts/* "$facts"

# middle FILE: the median of its numbers
middle() {
  sort -n "$1" | awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'
}

# row NAME LOAD TITLE: that load as a row of the table, if the run has it
row() {
  [ -e "$work/$1.txt" ] || return 0
  awk -v load="$2" -v title="$3" '
    function number(text,   grouped) {
      if (text !~ /^[0-9][0-9][0-9][0-9]+$/) return text
      while (length(text) > 3) {
        grouped = "," substr(text, length(text) - 2) grouped
        text = substr(text, 1, length(text) - 3)
      }
      return text grouped
    }
    $1 == load {
      gsub(/ \([^)]*\)/, "") # the least and the greatest
      name = $2
      for (i = 3; i <= NF - 3; i++) name = name " " $i
      pair[name] = number($(NF - 2)) " / " number($(NF - 1))
      ratio[name] = $NF
    }
    END {
      printf "| %s | %s | %s | %s | %s | %s | %s |\n", title, pair["ops/s"], ratio["ops/s"],
        pair["p50 ms"], pair["p99 ms"], pair["server CPU us/op"], pair["server RSS MiB"]
    }' "$work/$1.txt"
}

cd "$facts"
sed -n 's/^The machine was not quiet: \(.*\)/**The machine was not quiet**: \1/p' "$work"/*.txt "$work/suite.log" | sort -r | head -1 >noise
{
  sed -n '3,/^$/{/^|/p}' "$work/suite/results.md"
  row secure put 'puts, over mutual TLS'
  row secure get 'gets, over mutual TLS'
} >beside
sed '1,/^$/d' "$work/suite/results.md" >singles
{
  echo "| the first after a build | $(middle "$work/first") |"
  echo "| a new cluster | $(middle "$work/new") |"
  echo "| the same cluster again | $(middle "$work/again") |"
} >starts
sed -n '2,$s/^ *\([0-9]*\) *\([0-9]*\) *\([0-9]*\)  \(.*\)/| `\4` | \1 | \2 | \3 |/p' "$work/commands.log" >commands
awk '
  /^median/ { inside = 1; next }
  inside && /^[a-z]/ { name = $1; unit = $2 }
  inside { sub(/^  /, name ", "); n = split($0, word, " +"); title = word[1]
    for (i = 2; i <= n - 3; i++) title = title " " word[i]
    printf "| %s | %s | %s | %s |\n", title, word[n - 2], word[n - 1], word[n] }' "$work/clients.log" >clients
awk '
  /^--rate/ { title = /watchers/ ? "100,000 watchers of other keys" : "none" }
  /^  p50 ms/ { median = $3 }
  /^  p99 ms/ { printf "| %s | %s | %s |\n", title, median, $3 }' "$work/watchers.log" >watchers
awk '
  BEGIN {
    title["disk"] = "the leader loses its disk"
    title["quorum"] = "two of three lose their disks, the third goes on alone"
    title["space"] = "the leader has no room: on its disk; within its quota for etcd"
  }
  $1 in title && $2 == "etcd" { etcd = substr($0, 19) }
  $1 in title && $2 == "keelson" { printf "| %s | %s | %s |\n", title[$1], etcd, substr($0, 19) }' "$work/outages.log" >beside-outages
{ grep '^| [0-9,]* seeds' "$work/simulation.log" || echo '| **a seed failed** |'; } | sed 's/ | `.*/ |/' >simulation
sed -n 's/^keelson: runs {\(.*\)}, \(.*\)/\2; runs: \1/p' "$work/chaos.log" >chaos
sed -n '/^| `/s/ ms |$/ |/p' "$work/chaos.log" >outages
[ -s chaos ] || echo '**the run ended without a verdict**' >chaos

awk -v from="$facts/" '
  # The file that a placeholder names, without its last line end.
  function content(name,   text, line, lines) {
    while ((getline line < (from name)) > 0) text = text (lines++ ? "\n" : "") line
    close(from name)
    return text
  }
  {
    whole = $0
    while (match($0, /\{\{[a-z-]+\}\}/)) {
      $0 = substr($0, 1, RSTART - 1) content(substr($0, RSTART + 2, RLENGTH - 4)) substr($0, RSTART + RLENGTH)
    }
    # A placeholder alone on its line may have nothing to say.
    if ($0 != "" || whole == "") print
  }' "$scripts/results.template" >"$facts/page"
mv "$facts/page" "$page"
if [ "$page" = "$root/docs/results.md" ]; then
  # The headline figures stand in the README, too.
  speed=$(awk -F ' *[|/] *' '
    $2 == "puts" { puts = $4 " puts a second (" $5 }
    $2 == "gets, linearizable" { gets = $4 " linearizable reads (" $5 }
    END { print puts " times etcd\x27s) and " gets " times)" }' beside)
  sed -i "s/^- \*\*Speed\*\*: .*/- **Speed**: $speed, all members on one machine of $(nproc) cores./" "$root/README.md"
fi
echo "written: $page from $work"
