# Settings of this member. Each is a flag of `keelson server` without its dashes;
# `keelson server --help` names them all. Variables in /etc/default/keelson win over this file.

data-dir: /var/lib/keelson/data

# One member for this machine alone needs no more. For three machines, on each of them: a name of
# its own, its own address four times, and the same list of all.
#
#name: a
#listen-client-urls: http://10.0.0.1:2379,http://127.0.0.1:2379
#advertise-client-urls: http://10.0.0.1:2379
#listen-peer-urls: http://10.0.0.1:2380
#initial-advertise-peer-urls: http://10.0.0.1:2380
#initial-cluster: a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380
#
# The settings that begin with "initial" matter until the member has data. After the first start
# of a cluster of several members, enable this one: members whose disks are missing then never
# start a new, empty cluster.
#initial-cluster-state: existing

# Largest store; 0 is two fifths of the disk.
#quota-backend-bytes: 8GiB

# Keep the history of the last hour; 0 keeps all until a client compacts it.
#auto-compaction-retention: 1h
