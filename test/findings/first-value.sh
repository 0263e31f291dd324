#!/usr/bin/env bash
# Monitors commit different bytes as version 1
#
# A leader prepends a write of `first_committed` to a cluster's first Paxos value, and does so again when it recovers the value
# from an earlier leader. The write is idempotent, so the stores are equivalent; but Paxos has chosen two values for one version.
#
# Model: MonPaxos-mutant-FirstValueTwice
# Monclave: src/consensus/paxos/begin.ts
# Seen in: 16 18 20
source "$(dirname "$0")/cluster.bash"

# The disk of mon.a takes a random time for a commit, in which the peons are killed. That time may be too short.
for _ in 1 2 3 4 5; do
  make_cluster 'a b c' mon_election_timeout=2
  start a --mon-inject-transaction-delay-probability 1 --mon-inject-transaction-delay-max 10
  start b
  eventually logged a 'commit_start 1'
  stop b
  logged a 'sending commit' || break
done
eventually logged a 'sending commit'
stop a
start b && start c
eventually in_quorum 1,2
stop b && stop c

bytes() { ceph-kvstore-tool rocksdb "$DIR/$1/store.db" get paxos 1 out "$DIR/$1.value" &>/dev/null && wc -c <"$DIR/$1.value"; }
a=$(bytes a) b=$(bytes b)
echo "version 1 has $a bytes on mon.a, $b bytes on mon.b"
shown_if [ "$a" != "$b" ]
