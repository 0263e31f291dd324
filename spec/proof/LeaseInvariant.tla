--------------------------- MODULE LeaseInvariant ---------------------------
(***************************************************************************)
(* An inductive invariant of MonLease under the strict rule. LeaseProof    *)
(* proves it, and TLC checks it in MCLeaseInvariant.                       *)
(*                                                                         *)
(* The argument: a majority waits for every lease (Backing). So when a     *)
(* quorum commits, no monitor of an earlier epoch has a lease or can get   *)
(* one. A monitor of a later epoch learned in its election of every value  *)
(* that an earlier leader can still commit (Currency).                     *)
(***************************************************************************)
EXTENDS MonLease

Majorities == {Q \in SUBSET Monitors : Majority(Q)}

-----------------------------------------------------------------------------
(* Types. Fields that the argument does not use may have any value. *)

MonitorFields ==
  {"old", "version", "accepted", "length", "hold", "unsure", "caution", "ceph", "lease", "epoch", "quorum", "leads",
   "again", "acceptedBy", "asked", "ackedBy", "heard"}
MessageFields == {"op", "from", "to", "epoch", "newest", "time", "length"}

\* Monitors and messages are records with these fields, and each monitor follows the strict rule.
Shape ==
  /\ DOMAIN mon = Monitors
  /\ \A m \in Monitors : /\ DOMAIN mon[m] = MonitorFields
                         /\ DOMAIN mon[m].heard = Monitors
                         /\ \A n \in Monitors : mon[m].heard[n] \in Nat
                         /\ mon[m].old = FALSE /\ mon[m].ceph = FALSE
  /\ \A g \in net : DOMAIN g = MessageFields

\* Versions, epochs and times are natural numbers. A message belongs to an epoch that has begun.
Types ==
  /\ newest \in Nat /\ epoch \in Nat
  /\ \A m \in Monitors : /\ mon[m].version \in Nat /\ mon[m].accepted \in Nat /\ mon[m].epoch \in Nat
                         /\ mon[m].lease \in Nat /\ mon[m].asked \in Nat /\ mon[m].length \in Nat
                         /\ mon[m].quorum \subseteq Monitors /\ mon[m].ackedBy \subseteq Monitors
                         /\ \A n \in Monitors : mon[m].hold[n] \in Nat
  /\ \A g \in net : /\ g.from \in Monitors /\ g.to \in Monitors /\ g.length \in Nat
                    /\ g.epoch \in Nat /\ g.epoch > 0 /\ g.epoch <= epoch
                    /\ g.op # "LEASE" => g.time \in Nat

-----------------------------------------------------------------------------
(* Terms: epochs, quorums and leaders *)

\* A monitor is in no quorum, which is epoch 0, or it is a member of a majority.
InMajority ==
  \A m \in Monitors : /\ mon[m].epoch <= epoch
                      /\ mon[m].epoch > 0 => m \in mon[m].quorum /\ mon[m].quorum \in Majorities
                      /\ mon[m].epoch = 0 => mon[m].quorum = {} /\ ~ mon[m].leads

\* An epoch has one quorum and at most one leader.
OneQuorum ==
  \A m, n \in Monitors : mon[m].epoch = mon[n].epoch =>
    mon[m].quorum = mon[n].quorum /\ (mon[m].leads /\ mon[n].leads => m = n)

\* A member leaves its quorum only for a later one, or by a restart.
NoReturn == \A m, n \in Monitors : n \in mon[m].quorum => mon[n].epoch >= mon[m].epoch \/ mon[n].epoch = 0

Terms == InMajority /\ OneQuorum /\ NoReturn

-----------------------------------------------------------------------------
(* Values *)

\* A monitor knows only of real commits, and has accepted at most one value more.
InOrder ==
  \A m \in Monitors : /\ mon[m].version <= newest
                      /\ mon[m].version <= mon[m].accepted /\ mon[m].accepted <= mon[m].version + 1

\* No member is ahead of its leader, and each has accepted what the leader has committed.
WithLeader ==
  \A l, m \in Monitors : mon[l].leads /\ mon[m].epoch = mon[l].epoch =>
    mon[m].version <= mon[l].version /\ mon[l].version <= mon[m].accepted

\* A monitor that a leader counts for its next value is of its quorum, and still has that value or a later one.
AcceptsAreKept ==
  \A l \in Monitors : /\ mon[l].acceptedBy \subseteq mon[l].quorum
                      /\ \A n \in Monitors : mon[l].leads /\ n \in mon[l].acceptedBy => mon[n].accepted > mon[l].version

\* A majority has accepted the newest version.
NewestIsKept == \E Q \in Majorities : \A n \in Q : mon[n].accepted >= newest

Values == InOrder /\ WithLeader /\ AcceptsAreKept /\ NewestIsKept

-----------------------------------------------------------------------------
(* Backing: a majority waits for every lease *)

\* A restart waits at least as long as the monitor would have waited without it.
LengthCovers == \A m, n \in Monitors : mon[m].hold[n] <= Wait(mon[m].length)

\* Only members have leases, only leaders ask for them, and only peons get grants. A leader counts on no more time than its
\* last LEASE names.
Roles ==
  /\ \A m \in Monitors : (mon[m].epoch = 0 => mon[m].lease = 0) /\ (~ mon[m].leads => mon[m].asked = 0)
  /\ \A g \in net : /\ g.op = "GRANT" /\ g.epoch = mon[g.to].epoch => ~ mon[g.to].leads
                    /\ g.op = "LEASE" /\ g.newest /\ g.epoch = mon[g.from].epoch => g.length >= mon[g.from].asked

\* Monitor n waits for a lease of time t of each other monitor in the epoch, and has accepted no value of a later epoch that
\* is still being proposed.
Guards(n, ep, t) ==
  \/ t = 0
  \/ /\ \A m \in Monitors : m # n /\ mon[m].epoch = ep => mon[n].hold[m] >= LeastWait(t)
     /\ \A l \in Monitors : mon[l].epoch > ep => n \notin mon[l].acceptedBy
Guarded(ep, t) == \E Q \in Majorities : \A n \in Q : Guards(n, ep, t)

\* A majority guards each lease, and each grant in transit.
LeasesAreGuarded == \A m \in Monitors : Guarded(mon[m].epoch, mon[m].lease)
GrantsAreGuarded == \A g \in net : g.op = "GRANT" /\ g.epoch = mon[g.to].epoch => Guarded(g.epoch, g.time)

\* A monitor that has acknowledged the last LEASE guards it, whether or not its acknowledgement has arrived.
AcksGuard ==
  /\ \A l \in Monitors : \A n \in mon[l].ackedBy : Guards(n, mon[l].epoch, mon[l].asked)
  /\ \A g \in net : g.op = "LEASE_ACK" /\ g.newest /\ g.epoch = mon[g.to].epoch => Guards(g.from, g.epoch, mon[g.to].asked)

Backing == Roles /\ LeasesAreGuarded /\ GrantsAreGuarded /\ AcksGuard

-----------------------------------------------------------------------------
(* Currency: a monitor that may read, now or later, is not behind *)

\* Monitor n has acknowledged the last LEASE of leader l, or can acknowledge the next one.
Supports(n, l) ==
  \/ mon[n].epoch = mon[l].epoch
  \/ /\ mon[l].asked > 0
     /\ \/ n \in mon[l].ackedBy
        \/ \E g \in net : g.op = "LEASE_ACK" /\ g.newest /\ g.from = n /\ g.to = l /\ g.epoch = mon[l].epoch

\* Leader l has a lease, or can still get one.
MayLease(l) == mon[l].lease > 0 \/ \E Q \in Majorities : \A n \in Q : Supports(n, l)

\* Peon p has a lease, or one is in transit to it.
HasGrant(p) == mon[p].lease > 0 \/ \E g \in net : g.op = "GRANT" /\ g.to = p /\ g.epoch = mon[p].epoch /\ g.time > 0

\* Leader l can still commit its next value.
MayCommit(l) == \A n \in mon[l].quorum : n \in mon[l].acceptedBy \/ mon[n].epoch = mon[l].epoch

\* The oldest version that monitor m can read in its epoch; see CanRead.
ReadsFrom(m) ==
  IF ~ mon[m].leads THEN mon[m].accepted ELSE IF mon[m].again THEN mon[m].version + 1 ELSE mon[m].version

\* A monitor that has a lease, or can get one without a further grant, reads no version before the newest.
ReadersAreCurrent ==
  \A m \in Monitors : (IF mon[m].leads THEN MayLease(m) ELSE HasGrant(m)) => newest <= ReadsFrom(m)

\* That stays true if the leader of an earlier epoch commits once more.
LateCommitsAreKnown ==
  \A l, m \in Monitors :
    mon[l].leads /\ MayCommit(l) /\ mon[m].epoch > mon[l].epoch /\ (mon[m].leads \/ HasGrant(m))
      => mon[l].version < ReadsFrom(m)

Currency == ReadersAreCurrent /\ LateCommitsAreKnown

-----------------------------------------------------------------------------

LeaseInv == Shape /\ Types /\ Terms /\ Values /\ LengthCovers /\ Backing /\ Currency
=============================================================================
