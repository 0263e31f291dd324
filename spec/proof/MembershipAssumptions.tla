------------------------ MODULE MembershipAssumptions -----------------------
(* All that the proof about MonMembership assumes, and the facts that need the library of TLAPS. *)
EXTENDS MonMembership

ConstantsFit ==
  /\ Monitors \subseteq Nat /\ IsFiniteSet(Monitors)
  /\ Founders \subseteq Monitors /\ Monmaps \subseteq SUBSET Monitors
  /\ MaxVersion \in Nat

\* A store that was rolled back or cloned does not know it, and an injected monmap overrides what was committed.
FaultsAreKnown == Faults \subseteq {"sync", "wipe", "damage"}

NoBug == MutantId = "none"

ASSUME MembershipAssumptions == ConstantsFit /\ FaultsAreKnown /\ NoBug

-----------------------------------------------------------------------------
\* As in the module TLAPS, whose other definitions would slow down each step.
WithZenon == TRUE (*{ by (prover:"zenon") }*)
WithLS4 == TRUE (*{ by (prover:"ls4") }*)

Values == [term : Nat, epoch : Nat, members : SUBSET Monitors]
Logs == Seq(Values)
Last(g) == Len(g)
Prefix(g, i) == SubSeq(g, 1, i)
ValueAfter(g, i) == g[i + 1]

IsMajority(Q, M) == M \subseteq Monitors /\ Q \subseteq M /\ 2 * Cardinality(Q) > Cardinality(M)
IsHalf(Q, M) == Q \subseteq M /\ 2 * Cardinality(Q) >= Cardinality(M)
IsAdjacent(M, N) == Cardinality((N \ M) \cup (M \ N)) <= 1
Counts == Nat   \* TLC replaces it with a finite set
Times(k, d) == k * d
Owns(m, M, pn) == \E k \in Counts : pn = Times(k, RankLimit) + Rank(m, M)
NumberAbove(pn, m, M) == Times(NextCount(pn), RankLimit) + Rank(m, M)

\* The log h is g with the value x.
Extends(g, h, x) ==
  /\ Last(h) = Last(g) + 1 /\ ValueAfter(h, Last(g)) = x /\ MembersAt(h, Last(h)) = x.members
  /\ EpochAt(h, Last(h)) = EpochAt(g, Last(g)) + IF x.members = MembersAt(g, Last(g)) THEN 0 ELSE 1
  /\ \A i \in 0 .. Last(g) : EpochAt(h, i) = EpochAt(g, i) /\ MembersAt(h, i) = MembersAt(g, i)
  /\ \A i \in 0 .. Last(g) - 1 : ValueAfter(h, i) = ValueAfter(g, i)

-----------------------------------------------------------------------------
(* MembershipFacts proves these. The other modules take them as a hypothesis, because the library in their context would slow
   down each step. *)

MajorityIsHalf == \A Q, M : IsMajority(Q, M) => IsHalf(Q, M)
HalfMeets == \A P, Q, M : IsMajority(P, M) /\ IsHalf(Q, M) => \E m \in Monitors : m \in P /\ m \in Q
AdjacentMeet ==
  \A P, Q, M, N : IsMajority(P, M) /\ IsMajority(Q, N) /\ IsAdjacent(M, N) => \E m \in Monitors : m \in P /\ m \in Q
AloneIsAll == \A m, M : IsMajority({m}, M) => M = {m}
OneOwner == \A M \in SUBSET Monitors : \A m, n \in M : \A pn \in Nat : Owns(m, M, pn) /\ Owns(n, M, pn) => m = n
NumbersGrow ==
  \A M \in SUBSET Monitors : \A m \in M, pn \in Nat :
    NumberAbove(pn, m, M) \in Nat /\ NumberAbove(pn, m, M) > pn /\ Owns(m, M, NumberAbove(pn, m, M))
MaxIsLarger == \A a, b \in Nat : Max({a, b}) \in Nat /\ Max({a, b}) >= a /\ Max({a, b}) >= b

Top(c, q) == Max({c[m].promise : m \in q})
TopExists ==
  \A c : \A q \in SUBSET Monitors :
    q # {} /\ (\A m \in q : c[m].promise \in Nat) => Top(c, q) \in Nat /\ \A m \in q : c[m].promise <= Top(c, q)

FirstEpoch == EpochAt(<<>>, 0) = 1
AppendExtends == \A g \in Logs, x \in Values : x.epoch = EpochAfter(g, Last(g), x.members) => Extends(g, Append(g, x), x)

Facts ==
  /\ MajorityIsHalf /\ HalfMeets /\ AdjacentMeet /\ AloneIsAll /\ OneOwner /\ NumbersGrow /\ TopExists
  /\ MaxIsLarger /\ FirstEpoch /\ AppendExtends
=============================================================================
