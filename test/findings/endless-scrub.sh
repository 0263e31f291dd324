#!/usr/bin/env bash
# A scrub may never reach the osdmap
#
# Monitors compare their stores in chunks of `mon_scrub_max_keys` keys. The manager's command list is stored under a key whose
# name is empty. When a chunk ends with that key, the next chunk starts at the beginning of the store again, in a busy loop. By
# default this affects about one scrub in a hundred; the script uses chunks of one key.
#
# Monclave: src/monitor/commit/scrub/scrub.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster 'a b' mon_scrub_max_keys=1
start a
start b
eventually in_quorum 0,1
ceph mon scrub

checks_of() { grep -cE "log_channel.*scrub ok .*keys \{$1=" "$DIR/a.log" || true; }
has_ended_or_repeats() { (($(checks_of osdmap) > 0 || $(checks_of mgr_command_descs) >= 3)); }
eventually has_ended_or_repeats

echo "checks of the manager's commands: $(checks_of mgr_command_descs); of the osdmap: $(checks_of osdmap)"
shown_if [ "$(checks_of osdmap)" -eq 0 ]
