----------------------------- MODULE LoosePaxos -----------------------------
(***************************************************************************)
(* MonPaxos with more steps, so that its safety depends on no property of  *)
(* the election except that a leader's quorum is a majority. In particular *)
(* two monitors may win the same epoch.                                    *)
(***************************************************************************)
EXTENDS PaxosInvariant

Alone(m, step) == ApplyStep(m, step, net, outbox[m]) /\ UNCHANGED disk /\ UNCHANGED Bounds

\* A monitor outside any quorum begins to lead any majority that it is in, in any epoch. The others need not know.
Lead(m, e, quorum) == mon[m].mode = "electing" /\ m \in quorum /\ Alone(m, LeaderInit(m, mon[m], e, quorum))

\* It follows any monitor, in any epoch.
Follow(m, e, leader, quorum) == mon[m].mode = "electing" /\ Alone(m, PeonInit(mon[m], e, leader, quorum))

\* The messages in a queue are lost, repeated, or put in another order.
Shuffle(m, n) ==
  /\ \E queue \in Seq({ net[m][n][i] : i \in 1 .. Len(net[m][n]) }) : net' = [net EXCEPT ![m][n] = queue]
  /\ UNCHANGED <<mon, disk, outbox, chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* Also, a monitor leaves its quorum at any time, and a crash keeps any number of unfinished writes.
LooseNext ==
  \/ Next
  \/ \E m \in Ranks, e \in Nat, quorum \in Quorums : Lead(m, e, quorum)
  \/ \E m, leader \in Ranks, e \in Nat, quorum \in Quorums : Follow(m, e, leader, quorum)
  \/ \E m, n \in Ranks : Shuffle(m, n)
  \/ \E m \in Ranks : Bootstrap(m)
  \/ \E m \in Ranks, kept \in Nat : Crash(m, kept)

LooseSpec == Init /\ [][LooseNext]_vars
=============================================================================
