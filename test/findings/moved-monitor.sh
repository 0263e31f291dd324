#!/usr/bin/env bash
# A monitor whose address was changed concludes that it has been removed
#
# After `ceph mon set-addrs`, a monitor finds its name at the new address in the monmap. Unless it keeps one of its old
# addresses, it exits with "removed from monmap".
#
# Monclave: src/monitor/quorum/bootstrap.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster 'a b c' mon_election_timeout=2 mon_lease=2
start a && start b && start c
eventually in_quorum 0,1,2
ceph mon set-addrs c "[v2:127.0.0.1:$((PORT + 3))]"
eventually logged c 'removed from monmap|respawning'

echo "mon.c: $(last_logged c 'removed from monmap.*|respawning')"
shown_if logged c 'removed from monmap'
