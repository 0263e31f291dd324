#!/usr/bin/env bash
# A write takes effect twice when the leader is replaced
#
# The new leader commits the value that the old leader has proposed. The request is also resent, and is executed a
# second time. Most commands can be repeated without harm, unless another client has written in between. Here one
# `ceph osd create` creates two OSDs.
#
# Model: MonRequest-mutant-OwnTermOnly
# Monclave: src/monitor/client/request/once.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

# Long leases, and no proposals of the cluster log.
make_cluster 'a b c' mon_lease=60 clog_to_monitors=false mon_mgr_mkfs_grace=3600 mon_tick_interval=3600
start a && start b && start c
eventually in_quorum 0,1,2
ceph osd set noout 2>/dev/null
sleep 3

accepted() { grep -c 'accepting value' "$DIR/b.log"; }
has_accepted_more() { (($(accepted) > before)); }
before=$(accepted)
pause c # so that nothing can be committed
ceph osd create >"$DIR/answer" &
client=$!
eventually has_accepted_more
stop a && start a && resume c
wait $client

osds=$(ceph osd ls | xargs)
echo "ceph osd create: $(<"$DIR/answer"); ceph osd ls: $osds"
shown_if [ "$osds" = '0 1' ]
