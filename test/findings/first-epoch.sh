#!/usr/bin/env bash
# A vote in the first election is forgotten at a restart
#
# Every election epoch is stored before it is used, except the first. A monitor that restarts during a cluster's first
# election votes again in that election, even for a worse candidate, which never happens in other epochs.
#
# Model: MonElection-mutant-FirstEpochNotStored
# Monclave: src/consensus/election/handler.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster 'a b c' mon_election_timeout=60
vote() { eventually logged c 'defer to' && last_logged c 'electionLogic\([0-9]+\) defer to [0-9]'; }
start a && start c
first=$(vote)
stop a && stop c
start b && start c
second=$(vote)

echo "mon.c before its restart: $first; after it: $second"
shown_if [ "$first, $second" = 'electionLogic(1) defer to 0, electionLogic(1) defer to 1' ]
