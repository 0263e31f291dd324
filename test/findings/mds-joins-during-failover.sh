#!/usr/bin/env bash
# A file system does not recover if a rank fails while another is being added
#
# An MDS that is creating or starting its rank ignores the failures of other ranks. The monitor still lets it become active, and the
# recovering rank then waits for it without end, or makes it abort with `FAILED ceph_assert(rejoin_gather.count(from))`.
#
# Monclave: src/service/mdsmap/tick.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster a mon_tick_interval=1 paxos_propose_interval=0.1 mds_beacon_grace=600 osd_pool_default_size=1 osd_crush_chooseleaf_type=0
printf '%s\n' '[global]' "log_file=$DIR/\$id.log" "osd_data=$DIR/osd" osd_objectstore=memstore osd_op_queue=wpq mds_beacon_interval=1 >>"$CEPH_CONF"
start_daemon() {
  (cd / && exec "ceph-$1" -f -i "$2" &>/dev/null) &
  pid[$2]=$!
}
has_state() { [[ $(ceph fs dump 2>/dev/null) =~ mds\.$1\{[^}]*\}\ state\ up:($2) ]]; }

start a
mkdir "$DIR/osd"
{ ceph osd new "${uuid:=$(</proc/sys/kernel/random/uuid)}" && ceph-osd -i 0 --mkfs --osd-uuid "$uuid"; } &>/dev/null
start_daemon osd 0
{ ceph osd pool create metadata 1 && ceph osd pool create data 1 && ceph fs new files metadata data; } &>/dev/null
start_daemon mds x && eventually has_state x active
start_daemon mds y && eventually has_state y standby

pause y
ceph fs set files max_mds 2
eventually has_state y creating
start_daemon mds z && eventually has_state z standby
stop x && ceph mds fail x 2>/dev/null
eventually has_state z 'replay|resolve|reconnect|rejoin|active'
resume y

for _ in {1..30}; do has_state z active || sleep 1; done
ceph mds stat
is_broken() { ! has_state z active || logged y FAILED; }
shown_if is_broken
