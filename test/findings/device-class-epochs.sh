#!/usr/bin/env bash
# Setting an OSD's device class to its current value creates a new osdmap epoch
#
# Every OSD sends this command when it starts. The unchanged CRUSH map is committed again, and every daemon and client has
# to fetch it.
#
# Monclave: src/service/osdmap/crush/command/crush-set-device-class.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster a
start a
ceph osd create >/dev/null
epoch_after_command() { ceph osd crush set-device-class hdd 0 2>/dev/null && ceph osd stat -f json | field epoch; }
first=$(epoch_after_command) second=$(epoch_after_command) third=$(epoch_after_command)

echo "the osdmap's epoch after the same command, three times: $first, $second, $third"
shown_if [ "$first" -lt "$second" -a "$second" -lt "$third" ]
