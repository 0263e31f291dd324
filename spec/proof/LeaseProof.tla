----------------------------- MODULE LeaseProof -----------------------------
(* No monitor of MonLease returns a stale read, under the assumptions of LeaseAssumptions. *)
EXTENDS LeaseSteps, QuorumSteps, LeaseFacts

\* As in the module TLAPS, whose other definitions would slow down each step.
WithLS4 == TRUE (*{ by (prover:"ls4") }*)

\* As in MCMonLease.
NoStaleRead == \A m \in Monitors : CanRead(m) => mon[m].version = newest

LEMMA NextKeeps == ASSUME Facts, LeaseInv, [Next]_vars PROVE LeaseInv'
\* These actions need Ceph's rule or an injected bug.
<1>1. \A l, p \in Monitors : ~ TakeLeaseAgain(l, p) /\ ~ Reset(l, p) /\ ~ CephLease(l) /\ ~ Leave(l)
  BY DEF TakeLeaseAgain, Reset, CephLease, Leave, Facts, Strict, Mutant, LeaseInv, Shape
<1>2. \A l, p \in Monitors : TakeLease(l, p) \/ TakeAck(l, p) \/ TakeGrant(l, p) => LeaseInv'
  BY OnLeaseKeeps, OnAckKeeps, OnGrantKeeps DEF TakeLease, TakeAck, TakeGrant, Facts, Strict
<1>3. Lengths \subseteq Nat BY DEF Facts, Clocks
<1> QED BY <1>1, <1>2, <1>3, ElectKeeps, AskLeaseKeeps, GrantKeeps, LearnRuleKeeps, AcceptKeeps, LearnKeeps, RestartKeeps,
           LowerKeeps, TickKeeps, StutterKeeps DEF Next

LEMMA InvariantSuffices == ASSUME Facts, LeaseInv PROVE NoStaleRead
BY DEF Facts, Strict, Mutant, LeaseInv, Types, Values, InOrder, Currency, ReadersAreCurrent, MayLease, HasGrant, ReadsFrom,
       NoStaleRead, CanRead

THEOREM LeasesAreSafe == Spec => []NoStaleRead
<1>1. Init => LeaseInv BY FactsHold, InitHolds
<1>2. LeaseInv /\ [Next]_vars => LeaseInv' BY FactsHold, NextKeeps
<1>3. LeaseInv => NoStaleRead BY FactsHold, InvariantSuffices
<1> QED BY <1>1, <1>2, <1>3, WithLS4 DEF Spec
=============================================================================
