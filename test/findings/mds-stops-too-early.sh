#!/usr/bin/env bash
# A rank that is stopped right after it was added can abort, or stay `stopping`
#
# A new rank asks rank 0 for the root directory when it becomes active. If rank 0 replies late, for example because its monitor hangs,
# and the new rank has closed its journal by then, it aborts or never finishes stopping. Clients that are referred to it then hang.
#
# Monclave: src/service/mdsmap/tick.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_file_system debug_mds=7
pause x
ceph fs set files max_mds 2
eventually has_state y active
ceph fs set files max_mds 1
eventually logged y 'capping the (md)?log'
resume x

for _ in {1..30}; do ! logged y FAILED && has_state y stopping && sleep 1; done
ceph mds stat
is_broken() { has_state y stopping || logged y FAILED; }
shown_if is_broken
