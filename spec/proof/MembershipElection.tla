------------------------- MODULE MembershipElection -------------------------
(* The invariant is kept by an election. *)
EXTENDS MembershipViews

LEMMA IntactMember ==
  ASSUME Facts, NEW g, NEW s, NEW q, NEW l, NEW b, IsQuorum(s, q, l, b), EnoughIntact(g, s, q, l), NEW Q, IsMajority(Q, s[l].members)
  PROVE  \E m \in Monitors : m \in Q /\ m \in q /\ s[m].needs = 0
<1>1. IsHalf(Intact(s, q), s[l].members) BY DEF Facts, MajorityIsHalf, IsQuorum, EnoughIntact
<1>2. \E m \in Monitors : m \in Q /\ m \in Intact(s, q) BY <1>1 DEF Facts, HalfMeets
<1> QED BY <1>2 DEF Intact

\* The view r is past i, or has accepted x there.
Has(r, i, x) == r.len > i \/ (r.len = i /\ r.pn >= 0 /\ r.value = x)

LEMMA BestHasValue ==
  ASSUME NEW g, NEW T, NEW s, NEW q, NEW l, NEW b \in Monitors, Basics(g, T, s), IsQuorum(s, q, l, b), NEW i \in Nat, NEW x, NEW pn \in Nat,
         OnlyValue(g, s, i, x, pn), NEW m \in Monitors, m \in q, s[m].needs = 0, KeepsVote(g, s, m, i, pn)
  PROVE  Has(s[b], i, x)
BY DEF Basics, IsQuorum, OnlyValue, KeepsVote, Has

\* The most recent member r of a quorum has all of g, or the change that ends its monmap, as committed or as accepted.
Found(g, r) ==
  /\ r.len < Last(g) => r.pn >= 0 /\ r.value = ValueAfter(g, r.len)
  /\ r.epoch = EpochAt(g, r.len) \/ (r.len < Last(g) /\ r.epoch = EpochAt(g, r.len + 1))
  /\ \/ r.epoch = LastEpoch(g) /\ r.len + 1 >= Last(g)
     \/ /\ r.len < Last(g) /\ r.epoch = EpochAt(g, r.len) /\ r.value.members # MembersAt(g, r.len)
        /\ \A i \in 0 .. Last(g) : r.epoch = EpochAt(g, i) => i <= r.len

LEMMA QuorumFinds ==
  ASSUME Facts, NEW g, NEW T, NEW s, NEW q \in SUBSET Monitors, NEW l \in Monitors, NEW b \in Monitors, Safe(g, T, s),
         IsQuorum(s, q, l, b), EnoughIntact(g, s, q, l)
  PROVE  Found(g, s[b])
<1> DEFINE n == s[b].len
           e == s[l].epoch
<1> WellFormed(g, T, s) /\ Decided(g, s) /\ Ordered(g) /\ Linked(g) BY DEF Safe, Votes, WellFormed
<1> Basics(g, T, s) BY BasicsHold
<1> Last(g) \in Nat /\ n \in 0 .. Last(g) /\ s[b].epoch = e /\ IsMajority(q, s[l].members) BY DEF Basics, IsQuorum
<1> e \in EpochAt(g, n) .. LastEpoch(g) BY DEF WellFormed, Ranges, InRange
<1>1. \A i \in 0 .. Last(g) : e = EpochAt(g, i) => s[l].members = MembersAt(g, i) BY MembersOfEpoch
<1>2. ASSUME NEW i \in 0 .. Last(g) - 1, e = EpochAt(g, i) \/ (e = EpochAt(g, i + 1) /\ Intact(s, q) = q)
      PROVE  Has(s[b], i, ValueAfter(g, i))
  <2>1. PICK Q \in SUBSET Monitors, pn \in Nat : IsMajority(Q, MembersAt(g, i)) /\ Voted(g, s, i, ValueAfter(g, i), pn, Q)
    BY DEF Decided, DecidedAt, Numbers
  <2>2. PICK m \in Monitors : m \in Q /\ m \in q /\ s[m].needs = 0
    <3>1. CASE e = EpochAt(g, i) BY <1>1, <2>1, <3>1, IntactMember
    <3>2. CASE e = EpochAt(g, i + 1) /\ Intact(s, q) = q
      <4>1. LinkedAt(g, i) BY DEF Linked
      <4>2. IsAdjacent(MembersAt(g, i), s[l].members) BY <1>1, <3>2, <4>1 DEF LinkedAt
      <4>3. \E m \in Monitors : m \in Q /\ m \in Intact(s, q) BY <2>1, <3>2, <4>2 DEF Facts, AdjacentMeet
      <4> QED BY <4>3 DEF Intact
    <3> QED BY <1>2, <3>1, <3>2
  <2>3. i \in Nat /\ OnlyValue(g, s, i, ValueAfter(g, i), pn) /\ KeepsVote(g, s, m, i, pn) BY <2>1, <2>2 DEF Voted
  <2> QED BY <2>2, <2>3, BestHasValue
<1>3. ASSUME e # EpochAt(g, n) PROVE n < Last(g) /\ e = EpochAt(g, n + 1) /\ Has(s[b], n, ValueAfter(g, n))
  <2>1. \A m \in q : s[m].len \in 0 .. n BY DEF IsQuorum, Basics
  <2>2. \A j \in 0 .. n : EpochAt(g, j) # e BY <1>3 DEF Ordered
  <2>3. Intact(s, q) = q BY <2>1, <2>2 DEF EnoughIntact
  <2>4. PICK j \in 0 .. Last(g) : e = EpochAt(g, j) BY DEF WellFormed, Maps, MapIsChosen
  <2>5. PICK i \in 0 .. Last(g) - 1 : Begins(g, i, e) BY <2>2, <2>4 DEF Linked
  <2>6. e = EpochAt(g, i + 1) BY <2>5 DEF Begins
  <2>7. Has(s[b], i, ValueAfter(g, i)) BY <1>2, <2>3, <2>6
  <2> QED BY <2>2, <2>6, <2>7 DEF Has
<1>4. CASE n = Last(g) BY <1>3, <1>4 DEF Found, LastEpoch
<1>5. CASE n \in 0 .. Last(g) - 1
  <2>1. Has(s[b], n, ValueAfter(g, n)) BY <1>2, <1>3, <1>5
  <2>2. CASE e = EpochAt(g, n + 1)
    <3>1. n + 1 \in 0 .. Last(g) - 1 => Has(s[b], n + 1, ValueAfter(g, n + 1)) BY <1>2, <2>2
    <3>2. n + 1 = Last(g) BY <1>5, <3>1 DEF Has
    <3> QED BY <2>1, <2>2, <3>2 DEF Found, Has, LastEpoch
  <2>3. CASE e # EpochAt(g, n + 1)
    <3>1. LinkedAt(g, n) BY <1>5 DEF Linked
    <3>2. e = EpochAt(g, n) /\ n + 1 \in 0 .. Last(g) BY <1>3, <1>5, <2>3
    <3>3. ASSUME NEW i \in 0 .. Last(g), e = EpochAt(g, i) PROVE i <= n
      <4>1. n <= n + 1 /\ (i <= n \/ n + 1 <= i) OBVIOUS
      <4> QED BY <2>3, <3>2, <3>3, <4>1, EpochBetween
    <3> QED BY <2>1, <2>3, <3>1, <3>2, <3>3 DEF Found, Has, LinkedAt
  <2> QED BY <2>2, <2>3
<1> QED BY <1>4, <1>5

LEMMA NumberIsHigher ==
  ASSUME Facts, NEW g, NEW T, NEW s, NEW q, NEW l \in Monitors, NEW b, NEW pn \in Nat, Basics(g, T, s),
         IsQuorum(s, q, l, b), EnoughIntact(g, s, q, l), IsNewNumber(s, q, l, pn), \A m \in q : pn >= s[m].promise,
         s[l].members = LastMembers(g), s[l].members # {l}, NEW old \in Nat, IsPromised(g, s, old)
  PROVE  old < pn
<1>1. l \in LastMembers(g) BY DEF IsQuorum, IsMajority
<1>2. PICK Q : IsMajority(Q, s[l].members) /\ (\A m \in Q : KeepsPromise(g, s, m, old)) /\ (Owns(l, s[l].members, old) => l \in Q)
  BY <1>1 DEF IsPromised
<1>3. PICK m \in Monitors : m \in Q /\ m \in q /\ s[m].needs = 0 BY <1>2, IntactMember
<1>4. s[m].promise >= old /\ (Owns(l, s[l].members, old) => s[l].promise >= old \/ s[l].needs > 0) BY <1>2, <1>3 DEF KeepsPromise, Basics
<1> QED BY <1>3, <1>4 DEF IsNewNumber, Basics

LEMMA ElectionIsWellFormed ==
  ASSUME NEW g, NEW T, NEW s, NEW t, NEW q, NEW l \in Monitors, NEW b \in Monitors, NEW pn \in Nat, WellFormed(g, T, s),
         IsQuorum(s, q, l, b), Found(g, s[b]), Elects(T, s, t, q, l, b, pn)
  PROVE  WellFormed(g, T + 1, t)
<1> Basics(g, T, s) BY BasicsHold
<1>1. s[l].epoch = LastEpoch(g) => l \in LastMembers(g) BY MembersOfEpoch DEF IsQuorum, IsMajority
<1> USE DEF WellFormed, IsQuorum, Elects, Joins, SameAccepted, NeedsAfter
<1>2. Ranges(g, T + 1, t) BY DEF Ranges, InRange
<1>3. Maps(g, t) BY DEF Maps
<1>4. Accepted(g, T + 1, t) BY <1>1 DEF Accepted, AcceptedFits, Basics
<1>5. LeaderFits(g, l, t[l]) BY DEF LeaderFits, Found, Ranges
<1>6. Leaders(g, t) BY <1>5 DEF Leaders, LeaderFits
<1>7. Terms(t)
  <2>1. \A k, m \in Monitors : Follows(t, m, k) => IF m \in q THEN k = l ELSE Follows(s, m, k) /\ t[k] = s[k] BY DEF Follows, Basics
  <2> QED BY <2>1 DEF Terms
<1> QED BY <1>2, <1>3, <1>4, <1>6, <1>7

LEMMA ElectionIsSafe ==
  ASSUME Facts, NEW g, NEW T, NEW s, NEW t, NEW q \in SUBSET Monitors, NEW l \in Monitors, NEW b \in Monitors, NEW pn \in Nat,
         Safe(g, T, s), IsQuorum(s, q, l, b), EnoughIntact(g, s, q, l), IsNewNumber(s, q, l, pn), Elects(T, s, t, q, l, b, pn)
  PROVE  Safe(g, T + 1, t)
<1> WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s) BY DEF Safe
<1> Found(g, s[b]) BY QuorumFinds
<1> WellFormed(g, T + 1, t) BY ElectionIsWellFormed
<1> Basics(g, T, s) /\ Basics(g, T + 1, t) BY BasicsHold
<1> USE DEF Joins, SameAccepted, NeedsAfter
<1> DEFINE isLast == s[l].epoch = LastEpoch(g)
<1> isLast => s[l].members = LastMembers(g) BY MembersOfEpoch
<1> /\ l \in q /\ t[l].len = s[b].len /\ t[l].epoch = s[l].epoch /\ s[b].epoch = s[l].epoch /\ t[l].promise = pn /\ t[l].acks = {}
    /\ IF s[b].pn >= 0 THEN t[l].pn = pn /\ t[l].value = s[b].value ELSE t[l].pn = -1
  BY DEF Elects, IsQuorum
<1> Last(g) \in Nat /\ s[b].len \in 0 .. Last(g) /\ (s[b].len = Last(g) => isLast) BY DEF Basics
<1> s[b].pn >= 0 => Recovering(t[l]) BY DEF WellFormed, Accepted, AcceptedFits, Ranges, Elects, Recovering
<1>1. \A m \in Monitors : m # l => /\ t[m].leads => t[m] = s[m]
                                   /\ t[m].pn = -1 \/ (t[m].len = s[m].len /\ SameAccepted(s[m], t[m]))
  BY DEF Elects
<1>2. \A k, m \in Monitors : Follows(t, m, k) => IF m \in q THEN k = l ELSE Follows(s, m, k) /\ t[k] = s[k] BY DEF Follows, Elects, Basics
<1>3. ASSUME NEW k \in Monitors, k # l, IsWhole(t, k)
      PROVE  IsWhole(s, k) /\ t[k] = s[k] /\ s[k].leads /\ \A m \in q : m \notin s[k].quorum
  BY <1>3 DEF IsWhole, Elects, Basics
<1>4. ASSUME NEW k \in Monitors, k # l, CanCommit(t, k)
      PROVE  CanCommit(s, k) /\ t[k] = s[k] /\ s[k].leads /\ \A m \in q : m \in s[k].quorum => m \in s[k].acks
  BY <1>4 DEF CanCommit, Elects, Basics
<1>5. ASSUME NEW k \in Monitors, s[k].leads, s[k].epoch = LastEpoch(g), isLast
      PROVE  \E m \in Monitors : m \in s[k].quorum /\ m \in q /\ s[m].needs = 0
  <2>1. IsMajority(s[k].quorum, s[l].members) BY <1>5, LastQuorum
  <2> QED BY <2>1, IntactMember
<1>6. \/ isLast /\ s[b].len + 1 >= Last(g)
      \/ NeverRecovers(g, t[l]) /\ \A i \in 0 .. Last(g) : s[l].epoch = EpochAt(g, i) => i <= s[b].len
  <2>1. t[l].epoch = EpochAt(g, s[b].len) => t[l].members = MembersAt(g, s[b].len) BY MembersOfEpoch
  <2> QED BY <2>1 DEF Found, NeverRecovers
<1>7. s[b].len < Last(g) => s[b].pn >= 0 /\ s[b].value = ValueAfter(g, s[b].len) BY DEF Found
<1>8. ASSUME NEW i \in Nat, NEW x, NEW p \in Nat, OnlyValue(g, s, i, x, p),
             Has(s[b], i, x) \/ (s[b].len < i /\ NeverRecovers(g, t[l]) /\ s[l].epoch # EpochAt(g, i))
      PROVE  OnlyValue(g, t, i, x, p) /\ \A m \in Monitors : KeepsVote(g, s, m, i, p) => KeepsVote(g, t, m, i, p)
  <2>1. OnlyValue(g, t, i, x, p) BY <1>1, <1>8 DEF OnlyValue, Has
  <2>2. RecoversPast(g, t[l], i) BY <1>8 DEF RecoversPast, Has
  <2>3. ASSUME NEW m \in Monitors, KeepsVote(g, s, m, i, p) PROVE KeepsVote(g, t, m, i, p)
    <3>1. /\ s[m].len > i \/ (s[m].len = i /\ s[m].pn >= p) => t[m].len > i \/ (t[m].len = i /\ t[m].pn >= p)
          /\ s[m].needs > i => t[m].needs > i \/ t[m].len > i
      BY DEF Elects, IsQuorum, Basics
    <3> QED BY <1>2, <2>2, <2>3, <3>1 DEF KeepsVote
  <2> QED BY <2>1, <2>3
<1>9. Decided(g, t)
  <2> SUFFICES ASSUME NEW i \in 0 .. Last(g) - 1 PROVE DecidedAt(g, t, i) BY DEF Decided
  <2>1. PICK Q \in SUBSET Monitors, p \in Nat : IsMajority(Q, MembersAt(g, i)) /\ Voted(g, s, i, ValueAfter(g, i), p, Q)
    BY DEF Votes, Decided, DecidedAt, Numbers
  <2>2. Has(s[b], i, ValueAfter(g, i)) \/ (s[b].len < i /\ NeverRecovers(g, t[l]) /\ s[l].epoch # EpochAt(g, i)) BY <1>6, <1>7 DEF Has
  <2>3. Voted(g, t, i, ValueAfter(g, i), p, Q) BY <1>8, <2>1, <2>2 DEF Voted
  <2> QED BY <2>1, <2>3 DEF DecidedAt, Numbers
<1>10. ASSUME isLast PROVE HasHighest(g, t, l)
  <2>1. CASE s[l].members = {l}
    <3>1. \A m \in Monitors : t[m].leads /\ t[m].epoch = LastEpoch(g) => m \in LastMembers(g) BY LastQuorum
    <3>2. \A m \in Monitors : t[m].len = Last(g) /\ t[m].pn >= 0 => m \in LastMembers(g) BY DEF WellFormed, Accepted, AcceptedFits
    <3> QED BY <1>10, <2>1, <3>1, <3>2 DEF HasHighest, Basics
  <2>2. CASE s[l].members # {l}
    <3>1. \A m \in q : pn >= s[m].promise BY DEF Elects
    <3>2. \A old \in Nat : IsPromised(g, s, old) => old < pn BY <1>10, <2>2, <3>1, NumberIsHigher
    <3> QED BY <1>1, <3>2 DEF HasHighest, Votes, Promised, Basics
  <2> QED BY <2>1, <2>2
<1>11. Highest(g, t)
  <2> SUFFICES ASSUME NEW k \in Monitors, k # l, IsWhole(t, k), t[k].epoch = LastEpoch(g) PROVE HasHighest(g, t, k) BY <1>10 DEF Highest
  <2>1. ~ isLast /\ t[k] = s[k] /\ HasHighest(g, s, k) BY <1>3, <1>5 DEF Votes, Highest
  <2> QED BY <1>1, <2>1 DEF HasHighest, Basics
<1>12. Pending(g, t)
  <2>1. t[l].len = Last(g) /\ t[l].pn >= 0 => OnlyValue(g, t, Last(g), t[l].value, t[l].promise) BY <1>10, HighestIsOnly
  <2> DEFINE Kept(u, k) == /\ OnlyValue(g, u, Last(g), u[k].value, u[k].promise)
                           /\ \A m \in Monitors : m \in u[k].quorum /\ m \in u[k].acks => KeepsVote(g, u, m, Last(g), u[k].promise)
  <2> SUFFICES ASSUME NEW k \in Monitors, k # l, CanCommit(t, k), t[k].len = Last(g), t[k].pn >= 0 PROVE Kept(t, k) BY <2>1 DEF Pending
  <2>2. t[k] = s[k] /\ Kept(s, k) BY <1>4 DEF Votes, Pending
  <2>3. s[k].promise \in Nat /\ s[k].epoch = LastEpoch(g) BY <2>2 DEF Basics
  <2>4. ASSUME isLast PROVE Has(s[b], Last(g), s[k].value)
    <3>1. PICK m \in Monitors : m \in q /\ s[m].needs = 0 /\ KeepsVote(g, s, m, Last(g), s[k].promise) BY <1>4, <1>5, <2>2, <2>3, <2>4
    <3> QED BY <2>2, <2>3, <3>1, BestHasValue
  <2> QED BY <1>6, <1>8, <2>2, <2>3, <2>4 DEF LastEpoch
<1>13. Promised(g, t)
  <2>1. ASSUME isLast PROVE IsPromised(g, t, pn)
    <3>1. \A m \in q : KeepsPromise(g, t, m, pn) BY DEF KeepsPromise, Elects
    <3>2. l \in LastMembers(g) /\ LastMembers(g) \in SUBSET Monitors BY <2>1 DEF IsQuorum, IsMajority
    <3>3. \A m \in LastMembers(g) : Owns(m, LastMembers(g), pn) => m = l BY <2>1, <3>2 DEF Facts, OneOwner, IsNewNumber
    <3> QED BY <2>1, <3>1, <3>3 DEF IsPromised, IsQuorum
  <2>2. ASSUME NEW p \in Nat, IsPromised(g, s, p) PROVE IsPromised(g, t, p)
    <3>1. ASSUME isLast PROVE pn >= p
      <4>1. PICK Q : IsMajority(Q, s[l].members) /\ \A m \in Q : KeepsPromise(g, s, m, p) BY <2>2, <3>1 DEF IsPromised
      <4>2. PICK m \in Monitors : m \in q /\ s[m].needs = 0 /\ KeepsPromise(g, s, m, p) BY <4>1, IntactMember
      <4> QED BY <4>2 DEF KeepsPromise, Elects, Basics
    <3>2. \A m \in Monitors : KeepsPromise(g, s, m, p) => KeepsPromise(g, t, m, p) BY <1>2, <1>6, <3>1 DEF KeepsPromise, Elects, Basics
    <3> QED BY <2>2, <3>2 DEF IsPromised
  <2> QED BY <1>1, <2>1, <2>2 DEF Votes, Promised, Basics
<1>14. Repeated(g, t) BY <1>4, <1>7 DEF Votes, Repeated
<1>15. IsCurrent(g, t[l]) BY <1>6, <1>7 DEF IsCurrent
<1> QED BY <1>3, <1>9, <1>11, <1>12, <1>13, <1>14, <1>15 DEF Safe, Votes, Current
=============================================================================
