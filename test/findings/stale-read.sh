#!/usr/bin/env bash
# A leader that is cut off replies with an old value
#
# A leader renews its own lease without waiting for a reply, until it times out after 10 to 13 s. If another monitor calls an
# election at once, for example because it has been restarted, the other monitors have a new leader after 5 s. Until the old
# leader times out, its clients do not see writes that have been acknowledged.
#
# Monclave: src/monitor/lease/lease.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

# Ceph's proportions, but three times as long, so that a slow machine starts its clients in time.
make_cluster 'a b c' mon_lease=15 mon_election_timeout=15 clog_to_monitors=false mon_mgr_mkfs_grace=3600 mon_tick_interval=3600
start a && start b && start c
eventually in_quorum 0,1,2
at() {
  ceph --mon-host-override "v2:127.0.0.1:$((PORT + $1))" --connect-timeout 10 --rados-mon-op-timeout 10 "${@:2}" 2>/dev/null
}
at 0 config-key set key old
# A leader that waits for replies to a proposal renews no lease.
proposals() { grep -c 'begin for' "$DIR/a.log"; }
is_idle() { before=$(proposals) && sleep 4 && (($(proposals) == before)); }
eventually is_idle

ceph --admin-daemon "$DIR/a.asok" config set ms_blackhole_mon true >/dev/null # drops all messages from and to monitors
stop c && start c
eventually logged b 'win_election epoch [0-9]+ quorum 1,2 '
at 1 config-key set key new
from_b=$(at 1 config-key get key)
from_a=$(at 0 config-key get key) || from_a='no reply'

echo "after the write was acknowledged, mon.b: $from_b; mon.a: $from_a"
shown_if [ "$from_b $from_a" = 'new old' ]
