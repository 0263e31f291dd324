#!/usr/bin/env bash
# A file system does not recover if a rank fails while another is being added
#
# An MDS that is creating or starting its rank ignores the failures of other ranks. The monitor still lets it become active, and the
# recovering rank then waits for it without end, or makes it abort with `FAILED ceph_assert(rejoin_gather.count(from))`.
#
# Monclave: src/service/mdsmap/tick.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_file_system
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
