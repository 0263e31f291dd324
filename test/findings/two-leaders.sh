#!/usr/bin/env bash
# Two monitors win the same election
#
# A monitor may change its vote to a better candidate, and both candidates count the vote. The voter follows only the leader whose
# VICTORY message arrives first, so only that leader gets replies from its whole quorum, and the other leader commits nothing.
# But both monitors consider themselves the leader of the same epoch.
#
# Model: MonElection-two-leaders
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster 'a b c' mon_election_timeout=15
start b && start c
eventually logged b 'handle_ack from mon.2'
pause b
start a
eventually logged a 'handle_ack from mon.2'
pause c # both candidates have its vote, and wait for their timers
eventually logged a 'win_election'
pause a && resume b
eventually logged b '(win|lose)_election'

for name in a b; do echo "mon.$name: $(grep -m 1 -oE 'win_election epoch [0-9]+ quorum [0-9,]+' "$DIR/$name.log")"; done
both_won() { logged a 'win_election epoch 2 ' && logged b 'win_election epoch 2 '; }
shown_if both_won
