#!/usr/bin/env bash
# limited.sh MIB COMMAND...: runs a command under a limit of memory, as in a container. Needs root.
set -euo pipefail

fail() {
  echo "limited: $*" >&2
  exit 1
}

if [ $# -lt 2 ] || ! [[ $1 =~ ^[1-9][0-9]{0,6}$ ]]; then
  sed -n '2s/^# //p' "$0" >&2
  exit 2
fi

# In version 1 of cgroups inside the caller's own group, whose limits hold on. In version 2 a group with
# processes has no limited children.
own=$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)
if [ -n "$own" ]; then
  parent=/sys/fs/cgroup/memory$own limit=memory.limit_in_bytes
else
  parent=/sys/fs/cgroup limit=memory.max
fi

# The command takes this process's place, so the next call removes its group.
for left in "$parent"/keelson-limited-*; do
  [ -e "/proc/${left##*-}" ] || rmdir "$left" 2>/dev/null || true
done
group=$parent/keelson-limited-$$
{ mkdir -p "$group" && echo $(($1 << 20)) >"$group/$limit" && echo $$ >"$group/cgroup.procs"; } 2>/dev/null ||
  fail "cannot make a control group in $parent: that takes root"
shift
exec "$@"
