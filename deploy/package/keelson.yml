# Configuration of this member. Each key is a flag of `keelson server` without the leading dashes;
# `keelson server --help` lists them. Variables in /etc/default/keelson override this file.

data-dir: /var/lib/keelson/data

# A single local member needs nothing else. For a cluster, give each member its own name and
# addresses, and all members the same initial-cluster.
#
#name: a
#listen-client-urls: http://10.0.0.1:2379,http://127.0.0.1:2379
#advertise-client-urls: http://10.0.0.1:2379
#listen-peer-urls: http://10.0.0.1:2380
#initial-advertise-peer-urls: http://10.0.0.1:2380
#initial-cluster: a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380
#
# The "initial" settings apply only while the member has no data. After the first start of a cluster
# of several members, enable the next line, so that members whose volumes are missing never
# bootstrap a new, empty cluster.
#initial-cluster-state: existing

# Storage quota. 0 means 40% of the disk.
#quota-backend-bytes: 8GiB

# How much history to keep. 0 keeps all revisions until a client compacts them.
#auto-compaction-retention: 1h
