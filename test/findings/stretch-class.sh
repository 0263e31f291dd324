#!/usr/bin/env bash
# A stretch cluster whose rule names a device class stops when it loses a site
#
# In degraded stretch mode, every PG needs an OSD in the surviving site's bucket. But OSDs look for that bucket below the rule's
# root, where a rule with a class has only shadow buckets, so no PG peers. Ceph's manual advises against such rules, but the
# monitor accepts them without a warning. The script starts no OSDs: it compares the two buckets.
#
# Monclave: src/service/osdmap/stretch/peering-bucket.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

lose_site default host ssd
required=$(ceph osd dump -f json | grep -oE 'mandatory_member": ?-[0-9]+' | sed -n '1s/.*: *//p')
below_rule=$(ceph osd crush tree --show-shadow | awk '$NF == "east~ssd" { print $1 }')
echo "PGs require bucket $required, and OSDs find bucket $below_rule"
shown_if [ "$required" != "$below_rule" ]
