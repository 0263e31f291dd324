#!/usr/bin/env bash
# `osd crush swap-bucket` leaves wrong sums in a weight set
#
# When the command swaps the OSDs of two hosts, the hosts' CRUSH weights are updated, but their weights in the balancer's weight
# set keep the old values until some weight is changed. Data placement uses the weight set.
#
# Monclave: src/ceph/map/crush/swap.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

make_cluster a
start a
{
  ceph osd create && ceph osd create
  ceph osd crush add osd.0 1 host=small root=default
  ceph osd crush add osd.1 5 host=large root=default
  ceph osd crush weight-set create-compat
  ceph osd crush swap-bucket small large --yes-i-really-mean-it
} &>/dev/null

ceph osd crush tree | tee "$DIR/tree"
shown_if awk '/host/ && $2 != $3 { differs = 1 } END { exit !differs }' "$DIR/tree"
