----------------------------- MODULE LeaseFacts -----------------------------
(* The facts of LeaseAssumptions follow from its assumptions. *)
EXTENDS LeaseWait, FiniteSetTheorems

LEMMA Sizes == Cardinality(Monitors) \in Nat \ {0} /\ \A S \in SUBSET Monitors : IsFiniteSet(S) /\ Cardinality(S) \in Nat
BY Assumptions, FS_Subset, FS_CardinalityType, FS_EmptySet DEF Finite

LEMMA Meeting == MajoritiesMeet
<1> SUFFICES ASSUME NEW P \in SUBSET Monitors, NEW Q \in SUBSET Monitors, Majority(P), Majority(Q) PROVE P \cap Q # {}
  BY DEF MajoritiesMeet, Majorities
<1>1. Cardinality(P) + Cardinality(Q) > Cardinality(Monitors) BY Sizes DEF Majority
<1> QED BY <1>1, Assumptions, FS_MajoritiesIntersect DEF Finite

\* The element with the smallest set of larger elements has none.
LEMMA Largest == ASSUME NEW S, IsFiniteSet(S), S # {}, NEW f \in [S -> Int]
                 PROVE \E x \in S : \A y \in S : f[y] <= f[x]
<1> DEFINE Above(x) == {y \in S : f[y] > f[x]}
           T == {Above(x) : x \in S}
<1>1. \A x \in S : Above(x) \in SUBSET S OBVIOUS
<1>2. \A x, y \in S : f[y] > f[x] => Above(y) \subseteq Above(x) /\ y \in Above(x) /\ y \notin Above(y) OBVIOUS
<1> HIDE DEF Above
<1>3. T \subseteq FiniteSubsetsOf(S) BY <1>1, FS_Subset DEF FiniteSubsetsOf
<1>4. T # {}
  <2> PICK x \in S : TRUE OBVIOUS
  <2> Above(x) \in T OBVIOUS
  <2> QED OBVIOUS
<1>5. \E A \in T : \A B \in T : ~ (<<B, A>> \in StrictSubsetOrdering(S))
  <2> HIDE DEF T
  <2> QED BY <1>3, <1>4, FS_StrictSubsetOrderingWellFounded, WFMin
<1>6. PICK x \in S : \A y \in S : ~ (<<Above(y), Above(x)>> \in StrictSubsetOrdering(S)) BY <1>5
<1>7. ASSUME NEW y \in S, f[y] > f[x] PROVE FALSE BY <1>1, <1>2, <1>6, <1>7 DEF StrictSubsetOrdering
<1> QED BY <1>7

LEMMA LengthsHaveExtremes == Extremes
<1> DEFINE up == [x \in Lengths |-> x]
           down == [x \in Lengths |-> -x]
<1>1. Lengths \subseteq Nat /\ IsFiniteSet(Lengths) /\ Lengths # {} BY Assumptions DEF Finite, Clocks
<1>2. up \in [Lengths -> Int] /\ down \in [Lengths -> Int] BY <1>1
<1>3. /\ \E x \in Lengths : \A y \in Lengths : up[y] <= up[x]
      /\ \E x \in Lengths : \A y \in Lengths : down[y] <= down[x]
  <2> HIDE DEF up, down
  <2> QED BY <1>1, <1>2, Largest
<1>4. (\E x \in Lengths : \A y \in Lengths : x >= y) /\ (\E x \in Lengths : \A y \in Lengths : x <= y) BY <1>1, <1>3
<1> QED BY <1>1, <1>4 DEF Extremes, Longest, Shortest, Max

THEOREM FactsHold == Facts
<1>1. MajoritySets BY Sizes DEF MajoritySets, Majorities, Majority
<1>2. \A Q \in Majorities : IsFiniteSet(Q) /\ Q # {} BY Sizes, Meeting DEF Majorities, MajoritiesMeet
<1>3. HasLargest BY <1>2, Largest DEF HasLargest
<1> QED BY <1>1, <1>3, Assumptions, Meeting, LengthsHaveExtremes, Waiting DEF Facts
=============================================================================
