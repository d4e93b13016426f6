# shellcheck shell=bash
# Runs the steps of a shard, in turn or in parallel lanes, and counts those that fail or are skipped.

lanes=()

# step NAME COMMAND...: exit code 77 means that the command has printed why it cannot run here.
step() {
  local name=$1
  shift
  printf '\n== %s\n' "$name"
  timed "$name" "$@"
}

# timed NAME COMMAND...: prints the elapsed and CPU time, and adds them to the file $step_times.
timed() {
  local name=$1 result=0 TIMEFORMAT="== $1: %0R s (CPU: %0U s user, %0S s system)" times
  shift
  times=$(mktemp)
  { time "$@" 2>&1 || result=$?; } 2>"$times"
  count_exit_code "$result"
  [[ $result =~ ^(0|77)$ ]] || printf '== %s FAILED\n' "$name" >>"$times"
  tee -a "${step_times:-/dev/null}" <"$times"
  rm "$times"
}

count_exit_code() {
  case $1 in
    0) ;;
    77) skipped_steps=$((skipped_steps + 1)) ;;
    *) failed_steps=$((failed_steps + 1)) ;;
  esac
}

# lane NAME COMMAND...: runs the command's steps in parallel with what follows, until await_lanes.
# Each line of its output starts with the lane's name.
lane() {
  (
    # A background job would ignore Ctrl-C.
    trap - INT QUIT
    run_lane "$@" | sed -u "s/^/[$1] /"
  ) &
  lanes+=($!)
}

run_lane() {
  failed_steps=0 skipped_steps=0
  timed "lane $1" lane_steps "${@:2}"
  result_of_steps
}

lane_steps() { "$@" && result_of_steps; }

result_of_steps() { return $((failed_steps ? 1 : skipped_steps ? 77 : 0)); }

await_lanes() {
  local job
  for job in "${lanes[@]}"; do
    wait "$job" || count_exit_code $?
  done
  lanes=()
}
