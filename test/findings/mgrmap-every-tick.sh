#!/usr/bin/env bash
# A cluster that never had a manager commits a new mgrmap at every tick
#
# When `mon_mgr_mkfs_grace` has expired, the leader proposes the same map repeatedly, by default every five seconds.
#
# Monclave: src/service/mgr/health.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

# The warning is about a cluster with OSDs.
make_cluster a mon_mgr_mkfs_grace=1 mon_tick_interval=1
start a
ceph osd create >/dev/null
sleep 3
before=$(ceph mgr stat | field epoch)
sleep 10
after=$(ceph mgr stat | field epoch)

echo "the mgrmap's epoch: $before, and ten ticks later $after"
shown_if [ "$after" -gt $((before + 1)) ]
