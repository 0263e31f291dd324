-------------------------- MODULE LeaseAssumptions --------------------------
(* All that the proofs about MonLease and MonRead assume, and the facts about constants that follow from it. *)
EXTENDS LeaseInvariant

\* There are monitors and lease lengths, and finitely many of each.
Finite == IsFiniteSet(Monitors) /\ Monitors # {} /\ IsFiniteSet(Lengths) /\ Lengths # {}

\* Times are natural numbers, and no clock is more than Drift / Slowest times as fast as another.
Clocks ==
  /\ Slowest \in Nat /\ Slowest > 0 /\ Drift \in Nat /\ Drift >= Slowest
  /\ Lengths \subseteq Nat /\ Rates \subseteq [Monitors -> Slowest .. Drift]

\* A wait is at least Drift / Slowest times as long as its lease, and no shorter for a longer lease. LeaseWait proves this of
\* the code's formula.
IsLongEnough(W(_)) ==
  /\ \A t \in Nat : W(t) \in Nat /\ W(t) * Slowest >= t * Drift
  /\ \A s, t \in Nat : s <= t => W(s) <= W(t)
Waits == IsLongEnough(WaitFor)

\* All monitors follow the strict rule, every message may be late, and no bug is injected.
Strict == Old = {} /\ Prompt = FALSE /\ MutantId = "none"

ASSUME Assumptions == Finite /\ Clocks /\ Waits /\ Strict

-----------------------------------------------------------------------------
(* LeaseFacts proves these with the library of TLAPS. The other modules take them as a hypothesis, because the library in
   their context would double the time of each step. *)

MajoritySets == Monitors \in Majorities /\ \A Q \in Majorities : Q \subseteq Monitors
MajoritiesMeet == \A P, Q \in Majorities : \E n \in Monitors : n \in P /\ n \in Q
HasLargest == \A Q \in Majorities : \A f \in [Q -> Int] : \E m \in Q : \A n \in Q : f[n] <= f[m]
Extremes == Longest \in Nat /\ Shortest \in Nat
WaitType == \A t \in Nat : Wait(t) \in Nat /\ LeastWait(t) \in Nat /\ LeastWait(t) <= Wait(t) /\ (t > 0 => LeastWait(t) > 0)
WaitGrows == \A s, t \in Nat : s <= t => Wait(s) <= Wait(t) /\ LeastWait(s) <= LeastWait(t)

\* A wait on the fastest clock outlasts a lease on the slowest.
WaitOutlasts ==
  \A h, t \in Nat : \A r, s \in Slowest .. Drift : h >= LeastWait(t) => Remaining(h, r) >= LeastWait(Remaining(t, s))

Facts ==
  /\ Clocks /\ Strict
  /\ MajoritySets /\ MajoritiesMeet /\ HasLargest /\ Extremes /\ WaitType /\ WaitGrows /\ WaitOutlasts
=============================================================================
