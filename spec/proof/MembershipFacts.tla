--------------------------- MODULE MembershipFacts --------------------------
(* The facts of MembershipAssumptions follow from its assumptions. *)
EXTENDS MembershipAssumptions, FiniteSetTheorems

LEMMA MonitorSets == ASSUME NEW S \in SUBSET Monitors PROVE IsFiniteSet(S) /\ Cardinality(S) \in Nat
<1>1. IsFiniteSet(Monitors) BY MembershipAssumptions DEF ConstantsFit
<1> QED BY <1>1, FS_Subset, FS_CardinalityType

LEMMA SmallerSet == ASSUME NEW S \in SUBSET Monitors, NEW R \in SUBSET S PROVE R = S \/ Cardinality(R) < Cardinality(S)
<1>1. IsFiniteSet(S) /\ Cardinality(S) \in Nat /\ Cardinality(R) \in Nat BY MonitorSets
<1> QED BY <1>1, FS_Subset

LEMMA SetsMeet ==
  ASSUME NEW M \in SUBSET Monitors, NEW P \in SUBSET M, NEW Q \in SUBSET M, Cardinality(P) + Cardinality(Q) > Cardinality(M)
  PROVE  \E m \in Monitors : m \in P /\ m \in Q
<1>1. P \cap Q # {} BY MonitorSets, FS_MajoritiesIntersect
<1> QED BY <1>1

LEMMA MajoritiesMeet ==
  ASSUME NEW P, NEW Q, NEW M, NEW x, IsMajority(P, M), IsMajority(Q, M \cup {x}) PROVE \E m \in Monitors : m \in P /\ m \in Q
<1> DEFINE N == M \cup {x}
<1>1. M \in SUBSET Monitors /\ N \in SUBSET Monitors /\ P \in SUBSET N /\ Q \in SUBSET N BY DEF IsMajority
<1>2. IsFiniteSet(M) /\ Cardinality(M) \in Nat /\ Cardinality(P) \in Nat /\ Cardinality(Q) \in Nat BY <1>1, MonitorSets
<1>3. Cardinality(N) = IF x \in M THEN Cardinality(M) ELSE Cardinality(M) + 1 BY <1>2, FS_AddElement
<1>4. Cardinality(P) + Cardinality(Q) > Cardinality(N) BY <1>2, <1>3 DEF IsMajority
<1> QED BY <1>1, <1>4, SetsMeet

LEMMA MajorityFacts == MajorityIsHalf /\ HalfMeets /\ AdjacentMeet /\ AloneIsAll
<1>1. MajorityIsHalf BY MonitorSets DEF MajorityIsHalf, IsMajority, IsHalf
<1>2. ASSUME NEW P, NEW Q, NEW M, IsMajority(P, M), IsHalf(Q, M) PROVE \E m \in Monitors : m \in P /\ m \in Q
  <2>1. M \in SUBSET Monitors /\ P \in SUBSET M /\ Q \in SUBSET M BY <1>2 DEF IsMajority, IsHalf
  <2>2. Cardinality(M) \in Nat /\ Cardinality(P) \in Nat /\ Cardinality(Q) \in Nat BY <2>1, MonitorSets
  <2> QED BY <1>2, <2>1, <2>2, SetsMeet DEF IsMajority, IsHalf
<1>3. ASSUME NEW S \in SUBSET Monitors, NEW x \in S, Cardinality(S) <= 1 PROVE S = {x}
  <2>1. Cardinality({x}) = 1 BY FS_Singleton
  <2>2. {x} \in SUBSET S /\ Cardinality(S) \in Nat BY MonitorSets
  <2> QED BY <1>3, <2>1, <2>2, SmallerSet
<1>4. ASSUME NEW P, NEW Q, NEW M, NEW N, IsMajority(P, M), IsMajority(Q, N), IsAdjacent(M, N), M # N
      PROVE  \E m \in Monitors : m \in P /\ m \in Q
  <2> DEFINE D == (N \ M) \cup (M \ N)
  <2>1. D \in SUBSET Monitors /\ Cardinality(D) <= 1 BY <1>4 DEF IsMajority, IsAdjacent
  <2>2. PICK x : x \in D BY <1>4, WithZenon
  <2>3. D = {x} BY <1>3, <2>1, <2>2
  <2>4. N = M \cup {x} \/ M = N \cup {x} BY <2>3
  <2> QED BY <1>4, <2>4, MajoritiesMeet
<1>5. ASSUME NEW m, NEW M, IsMajority({m}, M) PROVE M = {m}
  <2>1. Cardinality({m}) = 1 BY FS_Singleton
  <2>2. M \in SUBSET Monitors /\ m \in M /\ Cardinality(M) <= 1 BY <1>5, <2>1, MonitorSets DEF IsMajority
  <2> QED BY <1>3, <2>2
<1> QED BY <1>1, <1>2, <1>4, <1>5 DEF MajorityIsHalf, HalfMeets, AdjacentMeet, AloneIsAll

LEMMA RanksDiffer == \A M \in SUBSET Monitors : \A m, n \in M : Rank(m, M) = Rank(n, M) => m = n
<1> Monitors \subseteq Nat BY MembershipAssumptions DEF ConstantsFit
<1>1. ASSUME NEW M \in SUBSET Monitors, NEW a \in M, NEW b \in M, a < b PROVE Rank(a, M) # Rank(b, M)
  <2> DEFINE A == {n \in M : n < a}
             B == {n \in M : n < b}
  <2>1. B \in SUBSET Monitors /\ A \in SUBSET B /\ a \in B /\ a \notin A BY <1>1
  <2>2. Rank(a, M) = Cardinality(A) /\ Rank(b, M) = Cardinality(B) BY DEF Rank
  <2> HIDE DEF A, B
  <2> QED BY <2>1, <2>2, SmallerSet
<1> QED BY <1>1

LEMMA LeastExists == ASSUME NEW S \in SUBSET Nat, S # {} PROVE \E x \in S : \A y \in S : y >= x
<1> DEFINE R == OpToRel(<, Nat)
<1> IsWellFoundedOn(R, Nat) /\ \A x, y \in S : y < x => <<y, x>> \in R BY NatLessThanWellFounded DEF OpToRel
<1> HIDE DEF R
<1> PICK x \in S : \A y \in S : ~ (<<y, x>> \in R) BY WFMin
<1> QED OBVIOUS

LEMMA MaxOfTwo == MaxIsLarger
<1> SUFFICES ASSUME NEW a \in Nat, NEW b \in Nat PROVE Max({a, b}) \in Nat /\ Max({a, b}) >= a /\ Max({a, b}) >= b BY DEF MaxIsLarger
<1>1. a <= a /\ b <= b /\ (a <= b \/ b <= a) OBVIOUS
<1>2. Max({a, b}) \in {a, b} /\ \A y \in {a, b} : y <= Max({a, b}) BY <1>1, WithZenon DEF Max
<1> QED BY <1>2

LEMMA LimitFits == RankLimit \in Nat /\ RankLimit > 0 /\ RankLimit >= Cardinality(Monitors)
<1>1. Cardinality(Monitors) \in Nat BY MonitorSets
<1> QED BY <1>1, MaxOfTwo DEF RankLimit, MaxIsLarger

LEMMA RankFits == ASSUME NEW M \in SUBSET Monitors, NEW m \in M PROVE Rank(m, M) \in 0 .. RankLimit - 1
<1> DEFINE A == {n \in M : n < m}
<1>1. A \in SUBSET Monitors /\ Monitors \in SUBSET Monitors /\ m \notin A /\ Rank(m, M) = Cardinality(A) BY DEF Rank
<1> HIDE DEF A
<1> QED BY <1>1, LimitFits, SmallerSet, MonitorSets

\* The only steps with products of variables.
LEMMA Multiples ==
  ASSUME NEW d \in Nat, d > 0, NEW k \in Nat
  PROVE  Times(0, d) = 0 /\ Times(k, d) \in Nat /\ Times(k, d) >= k /\ \A j \in Nat : j < k => Times(j, d) + d <= Times(k, d)
<1>1. \A a, b \in Int : Times(a, b) \in Int /\ Times(0, b) = 0 BY ONLY TRUE DEF Times
<1>2. \A a, b \in Int : a >= 0 /\ b > 0 => Times(a, b) >= a BY ONLY TRUE DEF Times
<1>3. \A a, b \in Int : Times(a + 1, b) = Times(a, b) + b BY ONLY TRUE DEF Times
<1>4. \A c, a, b \in Int : c > 0 /\ a <= b => Times(a, c) <= Times(b, c) BY ONLY TRUE DEF Times
<1>5. ASSUME NEW j \in Nat, j < k PROVE Times(j, d) + d <= Times(k, d)
  <2>1. j \in Int /\ j + 1 \in Int /\ k \in Int /\ d \in Int /\ j + 1 <= k BY <1>5
  <2> QED BY <1>3, <1>4, <2>1, WithZenon
<1> QED BY <1>1, <1>2, <1>5

LEMMA NextCountFits == ASSUME NEW pn \in Nat PROVE NextCount(pn) \in Nat /\ pn < Times(NextCount(pn), RankLimit)
<1> DEFINE S == {k \in Nat : pn < Times(k, RankLimit)}
<1>1. Times(0, RankLimit) = 0 /\ \A k \in Nat : Times(k, RankLimit) \in Nat /\ Times(k, RankLimit) >= k BY LimitFits, Multiples
<1>2. S \in SUBSET Nat /\ pn + 1 \in S BY <1>1
<1>3. PICK k \in S : \A j \in S : j >= k BY <1>2, LeastExists, WithZenon
<1>4. k \in 1 .. pn + 1 /\ k - 1 \in Nat /\ k - 1 \notin S BY <1>1, <1>2, <1>3
<1>5. Times(k - 1, RankLimit) <= pn /\ pn < Times(k, RankLimit) BY <1>1, <1>4
<1>6. NextCount(pn) \in 1 .. pn + 1 /\ pn < Times(NextCount(pn), RankLimit) BY <1>4, <1>5, WithZenon DEF NextCount, Times
<1> QED BY <1>6

LEMMA NumberFacts == OneOwner /\ NumbersGrow
<1> RankLimit \in Nat /\ RankLimit > 0 BY LimitFits
<1>1. ASSUME NEW M \in SUBSET Monitors, NEW m \in M, NEW n \in M, NEW pn, Owns(m, M, pn), Owns(n, M, pn) PROVE Rank(m, M) = Rank(n, M)
  <2>1. PICK j \in Nat, k \in Nat : Times(j, RankLimit) + Rank(m, M) = Times(k, RankLimit) + Rank(n, M) BY <1>1 DEF Owns, Counts
  <2>2. Rank(m, M) \in 0 .. RankLimit - 1 /\ Rank(n, M) \in 0 .. RankLimit - 1 BY RankFits
  <2> QED BY <2>1, <2>2, Multiples
<1>2. ASSUME NEW M \in SUBSET Monitors, NEW m \in M, NEW pn \in Nat
      PROVE  NumberAbove(pn, m, M) \in Nat /\ NumberAbove(pn, m, M) > pn /\ Owns(m, M, NumberAbove(pn, m, M))
  <2>1. NextCount(pn) \in Nat /\ pn < Times(NextCount(pn), RankLimit) BY NextCountFits
  <2>2. Times(NextCount(pn), RankLimit) \in Nat /\ Rank(m, M) \in Nat BY <2>1, Multiples, RankFits
  <2> QED BY <2>1, <2>2 DEF NumberAbove, Owns, Counts
<1> QED BY <1>1, <1>2, RanksDiffer DEF OneOwner, NumbersGrow

\* A member with the fewest members above it has none.
LEMMA HighestExists ==
  ASSUME NEW c, NEW q \in SUBSET Monitors, q # {}, \A m \in q : c[m].promise \in Nat
  PROVE  \E m \in q : \A n \in q : c[n].promise <= c[m].promise
<1> DEFINE Above(m) == {n \in q : c[n].promise > c[m].promise}
           S == {Cardinality(Above(m)) : m \in q}
<1>1. \A m \in q : Above(m) \in SUBSET Monitors OBVIOUS
<1>2. \A m, n \in q : c[n].promise > c[m].promise => Above(n) \in SUBSET Above(m) /\ n \in Above(m) /\ n \notin Above(n) OBVIOUS
<1> HIDE DEF Above
<1>3. \A m \in q : Cardinality(Above(m)) \in Nat BY <1>1, MonitorSets
<1>4. S \in SUBSET Nat /\ S # {} BY <1>3
<1>5. PICK x \in S : \A y \in S : y >= x BY <1>4, LeastExists, WithZenon
<1>6. PICK m \in q : \A n \in q : Cardinality(Above(n)) >= Cardinality(Above(m)) BY <1>5
<1>7. \A n \in q : c[n].promise > c[m].promise => Cardinality(Above(n)) < Cardinality(Above(m)) BY <1>1, <1>2, SmallerSet
<1> QED BY <1>3, <1>6, <1>7

LEMMA TopFacts == TopExists
<1> SUFFICES ASSUME NEW c, NEW q \in SUBSET Monitors, q # {}, \A m \in q : c[m].promise \in Nat
             PROVE  Top(c, q) \in Nat /\ \A m \in q : c[m].promise <= Top(c, q)
  BY DEF TopExists
<1> DEFINE S == {c[m].promise : m \in q}
<1>1. PICK m \in q : \A n \in q : c[n].promise <= c[m].promise BY HighestExists
<1>2. c[m].promise \in S /\ \A y \in S : y <= c[m].promise BY <1>1
<1> HIDE DEF S
<1>3. Max(S) \in S /\ \A y \in S : y <= Max(S) BY <1>2 DEF Max
<1> QED BY <1>3 DEF Top, S

LEMMA EpochFacts == FirstEpoch /\ AppendExtends
<1>1. FirstEpoch BY DEF FirstEpoch, EpochAt
<1> SUFFICES ASSUME NEW g \in Logs, NEW x \in Values, x.epoch = EpochAfter(g, Last(g), x.members), NEW h, h = Append(g, x)
             PROVE  Extends(g, h, x)
  BY <1>1 DEF AppendExtends
<1> DEFINE n == Last(g)
<1>2. /\ n \in Nat /\ Last(h) = n + 1 /\ ValueAfter(h, n) = x /\ MembersAt(h, n + 1) = x.members /\ EpochAt(h, n + 1) = x.epoch
      /\ \A i \in 0 .. n : MembersAt(h, i) = MembersAt(g, i) /\ EpochAt(h, i) = EpochAt(g, i)
      /\ \A i \in 0 .. n - 1 : ValueAfter(h, i) = ValueAfter(g, i)
  BY DEF Logs, Last, ValueAfter, MembersAt, EpochAt
<1> QED BY <1>2 DEF Extends, EpochAfter

THEOREM MembershipFactsHold == Facts
BY MajorityFacts, MaxOfTwo, NumberFacts, TopFacts, EpochFacts DEF Facts
=============================================================================
