---------------------------- MODULE MCMonLease -----------------------------
(* Properties that MonLease must have, and states that must be reachable. *)
EXTENDS MonLease, TLC

CONSTANTS
  a, b, c, d, e,  \* monitors
  Schedule,       \* selects the possible elections
  Clocks          \* selects the possible speeds of their clocks

\* "any": any elections. "lost": the others continue without the first leader. "one shared": of five monitors, two quorums
\* that share one. "all first": a leads a quorum of all monitors, then any election. "changing": a quorum without c, one with
\* it, then any with a.
MCElections(number) ==
  CASE Schedule = "any" -> Monitors \X SUBSET Monitors
    [] Schedule = "lost" -> IF number = 1 THEN {<<a, {a, b, c}>>} ELSE {<<b, {b, c}>>}
    [] Schedule = "one shared" -> IF number = 1 THEN {<<a, {a, b, c}>>} ELSE {c, d} \X {{c, d, e}}
    [] Schedule = "all first" -> IF number = 1 THEN {<<a, Monitors>>} ELSE Monitors \X SUBSET Monitors
    [] Schedule = "changing" ->
         <<{<<a, {a, b}>>}, {<<b, {b, c}>>}, {<<a, {a, b}>>, <<b, {a, b}>>, <<a, {a, c}>>}, {}>>[number]

\* "any": each clock has any speed, chosen again in each Tick. "apart": the clocks of a and b are always slow, the others
\* always fast.
MCRates ==
  IF Clocks = "any" THEN [Monitors -> Slowest .. Drift]
  ELSE {[m \in Monitors |-> IF m \in {a, b} THEN Slowest ELSE Drift]}

\* Monitors of one kind are interchangeable, except those that the schedule names: ranks do not matter here.
Interchangeable ==
  { p \in Permutations(Monitors) :
      CASE Schedule = "any" -> \A m \in Old : p[m] \in Old
        [] Schedule \in {"lost", "one shared", "changing"} -> \A m \in Monitors : p[m] = m
        [] Schedule = "all first" -> p[a] = a }

Times == 0 .. WaitFor(Larger(Longest, CephLength))

TypeOK ==
  /\ newest \in 0 .. MaxVersion
  /\ \A m \in Monitors :
       LET s == mon[m]
       IN  /\ s.version \in 0 .. MaxVersion
           /\ s.accepted - s.version \in 0 .. 1
           /\ s.lease \in Times /\ s.asked \in Times /\ s.caution \in Times
           /\ \A n \in Monitors : s.hold[n] \in Times /\ s.heard[n] \in Times
           /\ s.leads => m \in s.quorum /\ Majority(s.quorum)

\* S3. A monitor that may read has the newest version that any client can know of.
NoStaleRead == \A m \in Monitors : CanRead(m) => mon[m].version = newest

\* Why that holds: for as long as a monitor may read by the slowest clock, every quorum without it has a member that waits for
\* it by the fastest one; under Ceph's rule, a member that keeps Ceph's timers in force.
Backs(n, m) ==
  IF mon[m].ceph THEN mon[n].old \/ mon[n].ceph \/ mon[n].caution >= LeastWait(mon[m].lease)
  ELSE mon[n].hold[m] >= LeastWait(mon[m].lease)
LeaseIsBacked == \A m \in Monitors : Majority({m} \cup { n \in Monitors : Backs(n, m) })

\* A restart waits as long as the monitor would have waited without it.
RestartWaitsEnough ==
  \A m \in Monitors : \A n \in Monitors : mon[m].hold[n] <= Wait(mon[m].length)
-----------------------------------------------------------------------------
(* Where TLC stops: MaxVersion is committed, no election is left, and no monitor can read an older version any more *)

HasDone(m) ==
  \/ mon[m].version = MaxVersion
  \/ mon[m].epoch = 0
  \/ mon[m].accepted = MaxVersion /\ ~ mon[m].leads
Open == newest < MaxVersion \/ epoch < MaxEpoch \/ \E m \in Monitors : ~ HasDone(m)
-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

Witness_AllRead == ~ \A m \in Monitors : CanRead(m)
\* A new quorum exists, and the old leader may still read.
Witness_OldLeaderReads == ~ \E m \in Monitors : mon[m].leads /\ mon[m].epoch < epoch /\ CanRead(m)
\* A leader cannot accept a value yet, because a monitor outside its quorum may still read.
Witness_Waits == ~ \E l \in Monitors : mon[l].leads /\ newest = 0 /\ mon[l].version = 0 /\ ~ MayAccept(l)

\* TLC's registers record which names have been printed.
ASSUME \A i \in 1 .. 3 : TLCSet(i, FALSE)
Reached(i, name, never) == never \/ TLCGet(i) \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_AllRead", Witness_AllRead)
  /\ Reached(2, "Witness_OldLeaderReads", Witness_OldLeaderReads)
  /\ Reached(3, "Witness_Waits", Witness_Waits)
=============================================================================
