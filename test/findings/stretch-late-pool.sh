#!/usr/bin/env bash
# A pool that is created while a site is lost keeps half its size
#
# When the site is back, the pool's PGs need both sites again, but still have two copies. The usual rule puts both into one
# site, so the PGs become inactive. The script starts no OSDs, and forces the end of degraded stretch mode.
#
# Monclave: src/service/osdmap/stretch/new-pool.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

lose_site default host
ceph osd pool create late 1 1 replicated sites &>/dev/null
start b
# The commands report success even if they had no effect. The end of degraded stretch mode causes an election, and if that misses `b`,
# the cluster is degraded again. So both commands are repeated.
heal() {
  in_quorum 0,1,2 || return
  ceph osd force_recovery_stretch_mode --yes-i-really-mean-it &>/dev/null
  ceph osd force_healthy_stretch_mode --yes-i-really-mean-it &>/dev/null
  is_degraded 0
}
eventually heal

old=$(ceph osd pool get old size -f json | field size)
late=$(ceph osd pool get late size -f json | field size)
echo "the old pool has size $old, and the late one size $late"
shown_if [ "$late" -lt "$old" ]
