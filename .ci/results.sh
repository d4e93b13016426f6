# shellcheck shell=bash
# Records which shards have passed on which product code. Sourced from the root of the repository.

local_results=.keelson/ci/results.txt
saved_results=.ci/results.txt

# Everything is product code, except the manual, the tests and the tools that are not shipped. No shard
# uses what the release script builds; that script tests its output on every run.
product_paths=(. ':!*.md' ':!docs' ':!.ci' ':!.github' ':!*/src/test/*' ':!chaos-tests' ':!deploy/release.sh'
  ':!tools/'{bench-extra,checks,simulation,system-tests,test-support})

is_committed() { [ -z "$(git status --porcelain -- . ":!$saved_results")" ]; }

# Prints a hash of the product code, or nothing if any file differs from the commit.
product_hash() {
  ! is_committed || git ls-files -s -- "${product_paths[@]}" | git hash-object --stdin | cut -c1-16
}

# Prints "PRODUCT SHARD RESULT" for the last run of each shard on $product. A local run overrides a saved one.
last_results() {
  { cat "$saved_results" "$local_results" 2>/dev/null || true; } |
    awk -v product="$product" '$1 "" == product && NF > 2 { last[$2] = $0 } END { for (shard in last) print last[shard] }' | sort -V
}

# The extended shards divide a list of classes, so their results are valid only for that list.
shard_id() { if [[ $1 == extended-* ]]; then echo "$1@${extended_list:-}"; else echo "$1"; fi; }

result_of() {
  last_results | sed -n "s/^$product $(shard_id "$1") //p" | grep . || echo 'not run'
}

# record_result SHARD RESULT: does nothing if the files have changed during the run.
record_result() {
  [[ -n $product && $(product_hash) == "$product" ]] || return 0
  mkdir -p "${local_results%/*}"
  echo "$product $(shard_id "$1") $2 at $(git rev-parse --short=12 HEAD)" >>"$local_results"
}

save_results() {
  local results
  results=$(last_results)
  printf '%s\n' '# Written by .ci/run --save: hash of the product code, shard, result and commit.' "$results" >"$saved_results"
}

product=$(product_hash)
