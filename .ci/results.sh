# shellcheck shell=bash
# Records which shards have passed on which commits, and decides which runs count for HEAD.
# Sourced by .ci/run.

local_results=.keelson/ci/runs.txt
saved_results=.ci/results.txt

# Prints HEAD, or nothing if a file differs from that commit.
clean_commit() {
  [ -n "$(git status --porcelain -- . ":!$saved_results")" ] || git rev-parse HEAD
}

# is_ancestor OLD NEW: also true for the same commit, and false for one that this clone lacks.
is_ancestor() { git merge-base --is-ancestor "$1" "$2" 2>/dev/null; }

is_of_this_version() { is_ancestor "$version_commit" "$1" && is_ancestor "$1" HEAD; }

last_line_of() { awk -v shard="$1" '$2 == shard { last = $0 } END { if (last) print last }' "$2" 2>/dev/null || true; }

checksum_of_saved() { last_line_of "$1" "$saved_results" | cksum | cut -d' ' -f1; }

# last_run SHARD: prints "COMMIT SHARD RESULT". A local run records which saved run it followed. If
# another has been saved since, their order is unknown, so the local run counts only if it did not pass.
last_run() {
  local at followed result
  read -r at _ followed result <<<"$(last_line_of "$1" "$local_results")"
  if [[ -n $at && ($result != passed* || $followed == "$(checksum_of_saved "$1")") ]]; then
    echo "$at $1 $result"
  else
    last_line_of "$1" "$saved_results"
  fi
}

# still_counts SHARD COMMIT: once a release's version is set, a later change needs only the gate and
# the shards that test the changed paths.
still_counts() {
  [ -n "$commit" ] && is_of_this_version "$2" || return 1
  if [[ " ${gate_shards[*]:?} " == *" $1 "* || $(product_version) == *-SNAPSHOT ]]; then
    ! has_changed "$2" .
  else
    [[ $'\n'$(shards_of_changed_paths "$2")$'\n' != *$'\n'"$1"$'\n'* ]]
  fi
}

result_of() {
  local at result
  read -r at _ result <<<"$(last_run "$1")"
  if [ -z "$at" ]; then
    echo 'not run'
  elif still_counts "$1" "$at"; then
    echo "$result at ${at:0:12}"
  else
    echo "outdated: $result at ${at:0:12}"
  fi
}

# Prints the commits that the last run of a shard did not test.
later_commits() {
  local at
  read -r at _ <<<"$(last_run "$1")"
  is_of_this_version "$at" || return 0
  git log --full-history --reverse --abbrev=12 --format='    not tested: %h %s' "$at..HEAD" -- . ":!$saved_results"
}

# record_result SHARD RESULT: a failure counts even if the files have changed during the run.
record_result() {
  if [[ -n $commit && ($2 == FAILED* || $(clean_commit) == "$commit") ]]; then
    mkdir -p "${local_results%/*}"
    echo "$commit $1 $(checksum_of_saved "$1") $2" >>"$local_results"
  else
    echo "The result of $1 is not recorded, because the working tree has changes."
  fi
}

# save_results SHARD...
save_results() {
  local name results
  results=$(
    echo '# Written by .ci/run --save: commit, shard and result.'
    for name; do last_run "$name"; done
  )
  echo "$results" >"$saved_results"
  echo "Commit $saved_results."
}

commit=$(clean_commit)
version_commit=$(git log -1 --format=%H -G'^-Drevision=' -- .mvn/maven.config)
