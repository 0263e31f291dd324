#!/usr/bin/env bash
# A full store sync can roll back a Paxos promise
#
# A monitor that syncs a whole store gets the provider's `accepted_pn` instead of its own. A leader does not write its own
# proposal number to `accepted_pn`, so the synced store can have a lower number than the monitor has promised.
# We know of no run in which this loses a value.
#
# Monclave: src/monitor/commit/sync/drop.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

# Few versions are kept, so that mon.c soon needs a whole store.
make_cluster 'a b c' mon_election_timeout=2 mon_lease=2 paxos_min=2 paxos_trim_min=1 paxos_propose_interval=0.1
start a && start b && start c
eventually in_quorum 0,1,2
ceph config-key set some value 2>/dev/null
stop c
promised=$(last_logged c 'accepting pn [0-9]+')
for n in 1 2 3 4 5 6; do ceph config-key set some $n 2>/dev/null; done
stop b # so that the leader provides the copy
start c
eventually logged c 'sync_finish'
eventually logged c 'electing'

copied=$(last_logged c 'accepted_pn: [0-9]+')
echo "mon.c before the copy: $promised; after it: $copied"
shown_if [ "${copied##* }" -lt "${promised##* }" ]
