#!/usr/bin/env bash
# Memstore returns wrong data for snapshots after a PG has moved
#
# This is a fault of OSDs, with any monitor. Recovery copies the ranges that two snapshots of an object share from one to the other, and
# with memstore the result is wrong if the object has grown between them. RBD's snapshots then read as other data, without an error.
# `osd_recover_clone_overlap = false` avoids it, and the memstore OSDs of test clusters have that default.
#
# Seen in: 16 18 20
# Monclave: src/toolkit/launch/daemon/create-daemons.ts
source "$(dirname "$0")/cluster.bash"

make_cluster a '[global]' osd_pool_default_size=1 '[osd]' "osd_data=$DIR/osd.\$id" "log_file=$DIR/osd.\$id.log" osd_objectstore=memstore \
  osd_op_queue=wpq public_addr=127.0.0.1 cluster_addr=127.0.0.1
start a
for id in 0 1; do
  uuid=$(</proc/sys/kernel/random/uuid)
  mkdir "$DIR/osd.$id"
  ceph osd new "$uuid" $id >/dev/null
  ceph-osd -i $id --mkfs --osd-uuid "$uuid" &>/dev/null
  ceph-osd -i $id -f --crush-location "root=default host=h$id" &>/dev/null &
  pid[osd$id]=$!
done
are_up() { [[ $(ceph osd stat -f json | field num_up_osds) == 2 ]]; }
eventually are_up
ceph osd pool create images 1 2>/dev/null
/usr/bin/python3 "$(dirname "$0")/memstore-snapshots.py" | tee "$DIR/result"
shown_if grep -q 'after the move: \[.s' "$DIR/result"
