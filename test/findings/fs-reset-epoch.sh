#!/usr/bin/env bash
# `fs reset` sets the epoch of the file system's map back to 0
#
# Subscribers get only maps whose epoch is higher than their current epoch, so they are not notified of the reset.
#
# Monclave: src/service/mdsmap/command/fs-reset.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster a
start a
for pool in meta data; do ceph osd pool create $pool 1 2>/dev/null; done
ceph fs new home meta data 2>/dev/null
before=$(ceph fs get home -f json | field epoch)
ceph fs reset home --yes-i-really-mean-it
after=$(ceph fs get home -f json | field epoch)

echo "the epoch of the file system: $before before the reset, $after after it"
shown_if [ "$after" -lt "$before" ]
