-------------------------- MODULE PaxosAssumptions --------------------------
(* All that the proof about MonPaxos assumes, and the facts that need the library of TLAPS. *)
EXTENDS LoosePaxos

\* A proposal number has two digits for the rank of its owner. A monitor alone uses no proposal numbers.
SizeFits == Size \in 2 .. 100

NoBug == MutantId = "none"

ASSUME PaxosAssumptions == SizeFits /\ NoBug

-----------------------------------------------------------------------------
(* PaxosFacts proves these. The other modules take them as a hypothesis, because the library in their context would slow
   down each step. *)

QuorumsAreRanks == \A Q \in Quorums : Q \subseteq Ranks /\ \A m \in Ranks : Q # {m}
QuorumsMeet == \A P, Q \in Quorums : \E n \in Ranks : n \in P /\ n \in Q
MoreIsMajority == \A Q \in Quorums : \A S \in SUBSET Ranks : Q \subseteq S => Majority(S)

Inductive(S, n) == 0 \in S /\ \A i \in 1 .. n : i - 1 \in S => i \in S
Induction == \A S : \A n \in Nat : Inductive(S, n) => \A i \in 0 .. n : i \in S

Facts == QuorumsAreRanks /\ QuorumsMeet /\ MoreIsMajority /\ Induction
=============================================================================
