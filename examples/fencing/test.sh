#!/usr/bin/env bash
# Pauses the leading worker until the other one has taken over, and then resumes it.
# Passes if the ledger rejects the late write of the old leader.
set -euo pipefail
chaos=$(dirname "$0")/../../deploy/compose-chaos

compose() {
  if docker compose version >/dev/null 2>&1; then docker compose "$@"; else docker-compose "$@"; fi
}

ledger=$(compose ps -q ledger)
[ -n "$ledger" ] || { echo 'ERROR: the ledger is not running' >&2 && exit 2; }

# The ledger logs "accepted NAME" or "rejected NAME" for each write.
writes() { docker logs "$ledger" 2>/dev/null; }

# await SECONDS PATTERN: prints the first matching write after line $seen.
await() {
  local end=$((SECONDS + $1)) found
  while ((SECONDS < end)); do
    found=$(writes | awk -v seen="$seen" -v pattern="$2" 'NR > seen && $0 ~ pattern && !found++')
    [ -z "$found" ] || { echo "$found" && return; }
    sleep 0.2
  done
  return 1
}

skip_earlier_writes() { seen=$(writes | wc -l); }

give_up() {
  echo "ERROR: $1" >&2
  exit 2
}

# If the pause falls between two jobs, the worker notices in time that it no longer leads.
for _ in 1 2 3 4 5; do
  skip_earlier_writes
  before=$(await 120 '^accepted ') || give_up 'no worker writes to the ledger'
  old=$(echo "$before" | cut -d ' ' -f 2)
  if [ "$old" = worker-a ]; then new=worker-b; else new=worker-a; fi

  trap '"$chaos" heal' EXIT
  "$chaos" pause "$old"
  takeover=$(await 120 "^accepted $new ") || give_up "$new did not take over"
  skip_earlier_writes
  "$chaos" heal
  trap - EXIT

  late=$(await 15 "^[a-z]+ $old ") || continue
  printf 'ledger: %s\n' "$before" "$takeover" "$late"
  if [[ $late == accepted* ]]; then
    echo "FAILED: split brain: $old wrote after $new had become the leader"
    exit 1
  fi
  echo "PASSED: the ledger rejected the late write of $old"
  exit
done
give_up 'the old leader never attempted a late write'
