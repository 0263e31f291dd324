----------------------------- MODULE PaxosFacts -----------------------------
(* The facts of PaxosAssumptions follow from its assumptions. *)
EXTENDS PaxosAssumptions, FiniteSetTheorems

LEMMA RankSets ==
  /\ Size \in Nat /\ Size > 1 /\ IsFiniteSet(Ranks) /\ Cardinality(Ranks) = Size
  /\ \A S \in SUBSET Ranks : IsFiniteSet(S) /\ Cardinality(S) \in Nat
<1>1. Size \in Nat /\ Size > 1 BY PaxosAssumptions DEF SizeFits
<1>2. IsFiniteSet(Ranks) /\ Cardinality(Ranks) = Size BY <1>1, FS_Interval DEF Ranks
<1> QED BY <1>1, <1>2, FS_Subset, FS_CardinalityType

LEMMA QuorumFacts == QuorumsAreRanks /\ QuorumsMeet /\ MoreIsMajority
<1>1. QuorumsAreRanks BY RankSets, FS_Singleton DEF QuorumsAreRanks, Quorums, Majority
<1>2. ASSUME NEW P \in SUBSET Ranks, NEW Q \in SUBSET Ranks, Majority(P), Majority(Q) PROVE P \cap Q # {}
  <2>1. Cardinality(P) + Cardinality(Q) > Cardinality(Ranks) BY <1>2, RankSets DEF Majority
  <2> QED BY <2>1, RankSets, FS_MajoritiesIntersect
<1>3. QuorumsMeet BY <1>2 DEF QuorumsMeet, Quorums
<1>4. MoreIsMajority BY RankSets, FS_Subset DEF MoreIsMajority, Quorums, Majority
<1> QED BY <1>1, <1>3, <1>4

\* There is no least number that is missing.
LEMMA InductionHolds == Induction
<1> SUFFICES ASSUME NEW S, NEW n \in Nat, Inductive(S, n), NEW k \in 0 .. n, k \notin S PROVE FALSE BY DEF Induction
<1> DEFINE T == {i \in 0 .. n : i \notin S}
           R == OpToRel(<, Nat)
<1> T \subseteq Nat /\ k \in T OBVIOUS
<1>1. \A i \in T : i - 1 \in T BY DEF Inductive
<1>2. \A i \in Nat : i - 1 \in Nat => <<i - 1, i>> \in R BY DEF OpToRel
<1> IsWellFoundedOn(R, Nat) BY NatLessThanWellFounded
<1> HIDE DEF T, R
<1> PICK x \in T : \A y \in T : ~ (<<y, x>> \in R) BY WFMin
<1>3. x - 1 \in T BY <1>1
<1>4. <<x - 1, x>> \in R BY <1>2, <1>3
<1> QED BY <1>3, <1>4

THEOREM PaxosFactsHold == Facts
BY QuorumFacts, InductionHolds DEF Facts
=============================================================================
