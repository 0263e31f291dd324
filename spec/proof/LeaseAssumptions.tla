-------------------------- MODULE LeaseAssumptions --------------------------
(* All that the proofs about MonLease and MonRead assume, and the facts about constants that follow from it. *)
EXTENDS LeaseInvariant

\* There are monitors and lease lengths, and finitely many of each.
Finite == IsFiniteSet(Monitors) /\ Monitors # {} /\ IsFiniteSet(Lengths) /\ Lengths # {}

\* Times are natural numbers, and no clock is more than Drift times as fast as another.
Clocks == Drift \in Nat /\ Drift > 0 /\ Lengths \subseteq Nat /\ Rates \subseteq [Monitors -> 1 .. Drift]

\* All monitors follow the strict rule, every message may be late, and no bug is injected.
Strict == Old = {} /\ Prompt = FALSE /\ MutantId = "none"

ASSUME Assumptions == Finite /\ Clocks /\ Strict

-----------------------------------------------------------------------------
(* LeaseFacts proves these with the library of TLAPS. The other modules take them as a hypothesis, because the library in
   their context would double the time of each step. *)

MajoritySets == Monitors \in Majorities /\ \A Q \in Majorities : Q \subseteq Monitors
MajoritiesMeet == \A P, Q \in Majorities : \E n \in Monitors : n \in P /\ n \in Q
HasLargest == \A Q \in Majorities : \A f \in [Q -> Int] : \E m \in Q : \A n \in Q : f[n] <= f[m]
Extremes == Longest \in Nat /\ Shortest \in Nat
WaitType == Wait(0) = 0 /\ \A t \in Nat : Wait(t) \in Nat /\ (t > 0 => Wait(t) > 0)
WaitGrows == \A s, t \in Nat : s <= t => Wait(s) <= Wait(t)

\* A wait on the fastest clock outlasts a lease on the slowest.
WaitOutlasts == \A h, t \in Nat : \A r, s \in 1 .. Drift : h >= Wait(t) => Remaining(h, r) >= Wait(Remaining(t, s))

Facts ==
  /\ Clocks /\ Strict
  /\ MajoritySets /\ MajoritiesMeet /\ HasLargest /\ Extremes /\ WaitType /\ WaitGrows /\ WaitOutlasts
=============================================================================
