--------------------------- MODULE MembershipRound --------------------------
(* The invariant is kept when a value is proposed, accepted and committed. *)
EXTENDS MembershipViews

LEMMA ProposalIsSafe ==
  ASSUME NEW g, NEW T, NEW s, NEW t, NEW k \in Monitors, Safe(g, T, s), OnlyChanges(s, t, k), Proposes(g, s[k], t[k])
  PROVE  Safe(g, T, t)
<1> WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s) BY DEF Safe
<1> Basics(g, T, s) BY BasicsHold
<1> USE DEF OnlyChanges, Proposes, SameLog, SameRole
<1> s[k].acks = {} /\ s[k].epoch = EpochAt(g, s[k].len) /\ ~ Recovering(s[k]) BY DEF WellFormed, Leaders, LeaderFits, Basics, Recovering
<1>1. \A l, m \in Monitors : Follows(t, m, l) => Follows(s, m, l) BY DEF Follows
<1>2. \A l \in Monitors : (IsWhole(t, l) => IsWhole(s, l)) /\ (CanCommit(t, l) => CanCommit(s, l)) BY DEF IsWhole, CanCommit
<1>3. WellFormed(g, T, t)
  <2>1. Ranges(g, T, t) /\ Maps(g, t) BY DEF WellFormed, Ranges, InRange, Maps
  <2>2. s[k].epoch = LastEpoch(g) => k \in LastMembers(g) BY LastQuorum
  <2>3. AcceptedFits(g, T, k, t[k]) BY <2>2 DEF AcceptedFits, Basics
  <2>4. Leaders(g, t) BY DEF WellFormed, Leaders, LeaderFits
  <2> QED BY <1>1, <2>1, <2>3, <2>4 DEF WellFormed, Terms, Accepted
<1>4. OnlyValuesStay(g, s, t) BY DEF OnlyValuesStay, OnlyValue, Basics
<1>5. ~ NeverRecovers(g, s[k]) /\ \A i : RecoversPast(g, s[k], i) => RecoversPast(g, t[k], i) BY DEF NeverRecovers, RecoversPast
<1>6. VotesStay(g, s, t) BY <1>1, <1>5 DEF VotesStay, KeepsVote
<1>7. PromisesStay(g, s, t) BY <1>1, <1>5 DEF PromisesStay, KeepsPromise
<1>8. Decided(g, t) BY <1>4, <1>6, DecidedStays
<1>9. Highest(g, t) BY <1>2 DEF Votes, Highest, HasHighest, Basics
<1>10. Pending(g, t)
  <2>1. ASSUME CanCommit(t, k), t[k].len = Last(g), t[k].pn >= 0 PROVE OnlyValue(g, t, Last(g), t[k].value, t[k].promise)
    <3>1. HasHighest(g, t, k) BY <1>9, <2>1 DEF Highest, CanCommit, IsWhole, LastEpoch
    <3> QED BY <1>3, <2>1, <3>1, BasicsHold, HighestIsOnly
  <2> QED BY <1>2, <1>4, <1>6, <2>1, PendingStays DEF Pending
<1>11. Promised(g, t) BY <1>7, PromisedStays DEF Votes, Promised, Basics
<1>12. Repeated(g, t) /\ Current(g, t) BY <1>2, <1>5 DEF Votes, Repeated, Current, IsCurrent
<1> QED BY <1>3, <1>8, <1>9, <1>10, <1>11, <1>12 DEF Safe, Votes

LEMMA AcceptIsSafe ==
  ASSUME NEW g, NEW T, NEW s, NEW t, NEW k \in Monitors, NEW p \in Monitors, Safe(g, T, s), Accepts(s, t, k, p) PROVE Safe(g, T, t)
<1> WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s) BY DEF Safe
<1> Basics(g, T, s) BY BasicsHold
<1> USE DEF Accepts, SameLog, SameRole, SameAccepted
<1> s[k].leads /\ ~ s[p].leads /\ p \in s[k].quorum /\ s[p].promise = s[k].promise /\ s[k].pn = s[k].promise
  BY DEF WellFormed, Terms, Follows, Basics
<1>1. \A l, m \in Monitors : Follows(t, m, l) => Follows(s, m, l) /\ l # p BY DEF Follows
<1>2. \A l \in Monitors : (IsWhole(t, l) => IsWhole(s, l) /\ l # p) /\ (CanCommit(t, l) => CanCommit(s, l) /\ l # p)
  BY DEF IsWhole, CanCommit, Follows
<1>3. WellFormed(g, T, t)
  <2>1. Ranges(g, T, t) /\ Maps(g, t) BY DEF WellFormed, Ranges, InRange, Maps
  <2>2. s[k].len = Last(g) => p \in LastMembers(g) BY LastQuorum DEF Basics
  <2>3. Accepted(g, T, t) BY <2>2 DEF WellFormed, Accepted, AcceptedFits
  <2>4. Leaders(g, t) BY DEF WellFormed, Leaders, LeaderFits
  <2> QED BY <1>1, <2>1, <2>3, <2>4 DEF WellFormed, Terms
<1>4. OnlyValuesStay(g, s, t) BY DEF OnlyValuesStay, OnlyValue, Recovering
<1>5. /\ \A l \in Monitors : l # p /\ NeverRecovers(g, s[l]) => NeverRecovers(g, t[l])
      /\ \A i : \A l \in Monitors : l # p /\ RecoversPast(g, s[l], i) => RecoversPast(g, t[l], i)
  BY DEF NeverRecovers, RecoversPast, Recovering
<1>6. VotesStay(g, s, t) BY <1>1, <1>5 DEF VotesStay, KeepsVote, Basics
<1>7. PromisesStay(g, s, t) BY <1>1, <1>5 DEF PromisesStay, KeepsPromise
<1>8. Decided(g, t) BY <1>4, <1>6, DecidedStays
<1>9. Highest(g, t) BY <1>2 DEF Votes, Highest, HasHighest
<1>10. Pending(g, t)
  <2>1. KeepsVote(g, t, p, s[k].len, s[k].promise) BY DEF KeepsVote, Basics
  <2> QED BY <1>2, <1>4, <1>6, <2>1, PendingStays DEF Pending
<1>11. Promised(g, t) BY <1>7, PromisedStays DEF Votes, Promised, Basics
<1>12. Repeated(g, t) /\ Current(g, t) BY <1>2, <1>5 DEF Votes, Repeated, Current, IsCurrent, Recovering
<1> QED BY <1>3, <1>8, <1>9, <1>10, <1>11, <1>12 DEF Safe, Votes

-----------------------------------------------------------------------------
(* The commit of a new value has two parts: g gets the value, and then the leader k, like one that is behind. Between them, this holds. *)
SafeBeforeCommit(g, T, s, k) ==
  /\ WellFormed(g, T, s) /\ Votes(g, s) /\ s[k].len < Last(g) /\ s[k].value = ValueAfter(g, s[k].len)
  /\ \A l \in Monitors : IsWhole(s, l) => IsCurrent(g, s[l]) \/ (l = k /\ s[k].len + 1 = Last(g))

LEMMA OldValueIsSafe ==
  ASSUME NEW g, NEW T, NEW s, NEW k \in Monitors, Safe(g, T, s), HasAllAcks(k, s[k]), s[k].len < Last(g)
  PROVE  SafeBeforeCommit(g, T, s, k)
<1>1. CanCommit(s, k) BY DEF CanCommit, HasAllAcks
<1> QED BY <1>1 DEF Safe, SafeBeforeCommit, Votes, Repeated, Current

LEMMA LongerLog ==
  ASSUME NEW g, NEW h, NEW x, Ordered(g), Linked(g), Extends(g, h, x), Last(g) < MaxVersion,
         x.members \in SUBSET Monitors, IsAdjacent(LastMembers(g), x.members)
  PROVE  Ordered(h) /\ Linked(h)
<1> USE DEF Extends
<1> Last(g) \in Nat /\ EpochAt(g, Last(g)) \in Nat BY DEF Ordered
<1>1. Last(g) \in 0 .. Last(g) /\ \A i \in 0 .. Last(h) : i = Last(h) \/ i \in 0 .. Last(g) OBVIOUS
<1>2. Ordered(h)
  <2>1. MaxVersion \in Nat /\ \A i \in 0 .. Last(g) : EpochAt(g, i) \in Nat /\ MembersAt(g, i) \in SUBSET Monitors BY DEF Ordered
  <2> DEFINE Pair(f, i, j) == /\ i <= j => EpochAt(f, i) <= EpochAt(f, j)
                              /\ EpochAt(f, i) = EpochAt(f, j) => MembersAt(f, i) = MembersAt(f, j)
  <2>2. ASSUME NEW i \in 0 .. Last(h), NEW j \in 0 .. Last(h) PROVE Pair(h, i, j)
    <3> DEFINE a == IF i = Last(h) THEN Last(g) ELSE i
               b == IF j = Last(h) THEN Last(g) ELSE j
    <3>1. a \in 0 .. Last(g) /\ b \in 0 .. Last(g) BY <1>1, WithZenon
    <3> HIDE DEF a, b
    <3>2. Pair(g, a, b) /\ Pair(g, b, a) BY <3>1, WithZenon DEF Ordered
    <3> QED BY <2>1, <3>1, <3>2 DEF a, b
  <2>3. Last(h) \in 0 .. MaxVersion /\ \A i \in 0 .. Last(h) : EpochAt(h, i) \in Nat /\ MembersAt(h, i) \in SUBSET Monitors
    <3> HIDE DEF Extends
    <3>1. Last(h) = Last(g) + 1 /\ MembersAt(h, Last(h)) = x.members /\ EpochAt(h, Last(h)) \in Nat BY DEF Extends
    <3>2. \A i \in 0 .. Last(g) : EpochAt(h, i) = EpochAt(g, i) /\ MembersAt(h, i) = MembersAt(g, i) BY DEF Extends
    <3> QED BY <2>1, <3>1, <3>2
  <2> QED BY <2>1, <2>2, <2>3, WithZenon DEF Ordered
<1>3. ASSUME NEW i \in 0 .. Last(g) - 1 PROVE LinkedAt(h, i) /\ \A e : Begins(g, i, e) => Begins(h, i, e)
  <2>1. LinkedAt(g, i) BY DEF Linked
  <2>2. i \in 0 .. Last(g) /\ i + 1 \in 0 .. Last(g) OBVIOUS
  <2> QED BY <2>1, <2>2 DEF LinkedAt, Begins
<1>4. LinkedAt(h, Last(g)) /\ (EpochAt(h, Last(h)) = EpochAt(g, Last(g)) \/ Begins(h, Last(g), EpochAt(h, Last(h))))
  BY DEF LinkedAt, Begins, LastMembers
<1>5. ASSUME NEW j \in 0 .. Last(g), EpochAt(g, j) # EpochAt(g, 0) PROVE \E i \in 0 .. Last(h) - 1 : Begins(h, i, EpochAt(g, j))
  <2>1. PICK i \in 0 .. Last(g) - 1 : Begins(g, i, EpochAt(g, j)) BY <1>5 DEF Linked
  <2> QED BY <1>3, <2>1
<1>6. \A i \in 0 .. Last(h) - 1 : LinkedAt(h, i) BY <1>3, <1>4
<1>7. \A j \in 0 .. Last(h) : EpochAt(h, j) = EpochAt(h, 0) \/ \E i \in 0 .. Last(h) - 1 : Begins(h, i, EpochAt(h, j)) BY <1>1, <1>4, <1>5
<1> QED BY <1>2, <1>6, <1>7 DEF Linked

LEMMA LongerLogIsWellFormed ==
  ASSUME NEW g, NEW h, NEW T, NEW s, NEW k \in Monitors, WellFormed(g, T, s), s[k].pn >= 0, s[k].len = Last(g),
         s[k].value.members \in SUBSET Monitors, Extends(g, h, s[k].value)
  PROVE  WellFormed(h, T, s)
<1> Basics(g, T, s) BY BasicsHold
<1> USE DEF WellFormed
<1>1. Ordered(h) /\ Linked(h) BY LongerLog DEF Accepted, AcceptedFits, LastMembers
<1> USE DEF Extends
<1>2. ASSUME NEW m \in Monitors
      PROVE  InRange(h, T, s[m]) /\ MapIsChosen(h, s[m].epoch, s[m].members) /\ AcceptedFits(h, T, m, s[m]) /\ LeaderFits(h, m, s[m])
  <2> InRange(g, T, s[m]) /\ MapIsChosen(g, s[m].epoch, s[m].members) /\ AcceptedFits(g, T, m, s[m]) /\ LeaderFits(g, m, s[m])
    BY DEF Ranges, Maps, Accepted, Leaders
  <2> Last(g) \in Nat /\ s[m].len \in 0 .. Last(g) /\ LastEpoch(g) \in Nat BY DEF Basics
  <2>1. MapIsChosen(h, s[m].epoch, s[m].members) BY DEF MapIsChosen
  <2>2. EpochAfter(h, s[m].len, s[m].value.members) = EpochAfter(g, s[m].len, s[m].value.members) BY DEF EpochAfter
  <2> QED BY <2>1, <2>2 DEF InRange, AcceptedFits, LeaderFits, LastEpoch
<1> QED BY <1>1, <1>2 DEF Ranges, Maps, Accepted, Leaders

LEMMA NewValueIsSafe ==
  ASSUME NEW g, NEW h, NEW T, NEW s, NEW k \in Monitors, Safe(g, T, s), HasAllAcks(k, s[k]), s[k].len = Last(g),
         s[k].value.members \in SUBSET Monitors, Extends(g, h, s[k].value)
  PROVE  SafeBeforeCommit(h, T, s, k)
<1> WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s) BY DEF Safe
<1> Basics(g, T, s) BY BasicsHold
<1> /\ CanCommit(s, k) /\ s[k].leads /\ s[k].pn >= 0 /\ s[k].pn = s[k].promise /\ s[k].promise \in Nat
    /\ s[k].epoch = LastEpoch(g) /\ Last(g) \in Nat
  BY DEF CanCommit, HasAllAcks, Basics
<1> /\ Last(h) = Last(g) + 1 /\ ValueAfter(h, Last(g)) = s[k].value /\ LastMembers(h) = s[k].value.members
    /\ LastEpoch(h) = LastEpoch(g) + IF LastMembers(h) = LastMembers(g) THEN 0 ELSE 1
  BY DEF Extends, LastEpoch, LastMembers
<1>1. WellFormed(h, T, s) BY LongerLogIsWellFormed
<1>2. \A l \in Monitors : NeverRecovers(h, s[l]) <=> NeverRecovers(g, s[l]) BY DEF NeverRecovers, Extends, Basics
<1>3. Voted(g, s, Last(g), s[k].value, s[k].promise, s[k].quorum)
  <2>1. KeepsVote(g, s, k, Last(g), s[k].promise) BY DEF KeepsVote
  <2> QED BY <2>1 DEF Votes, Pending, Voted, HasAllAcks
<1>4. Decided(h, s)
  <2> SUFFICES ASSUME NEW i \in 0 .. Last(g) PROVE DecidedAt(h, s, i) BY DEF Decided
  <2>1. EpochAt(h, i) = EpochAt(g, i) /\ MembersAt(h, i) = MembersAt(g, i) BY DEF Extends
  <2>2. \A x, pn, Q : Voted(g, s, i, x, pn, Q) => Voted(h, s, i, x, pn, Q) BY <1>2, <2>1 DEF Voted, OnlyValue, KeepsVote, RecoversPast
  <2>3. CASE i = Last(g)
    <3>1. IsMajority(s[k].quorum, LastMembers(g)) BY LastQuorum
    <3>2. s[k].quorum \in SUBSET Monitors BY <3>1 DEF IsMajority
    <3> QED BY <1>3, <2>1, <2>2, <2>3, <3>1, <3>2 DEF DecidedAt, Numbers, LastMembers
  <2>4. CASE i \in 0 .. Last(g) - 1
    <3>1. DecidedAt(g, s, i) /\ ValueAfter(h, i) = ValueAfter(g, i) BY <2>4 DEF Votes, Decided, Extends
    <3> QED BY <2>1, <2>2, <3>1 DEF DecidedAt
  <2> QED BY <2>3, <2>4
<1>5. ASSUME NEW l \in Monitors, l # k, IsWhole(s, l), s[l].epoch = LastEpoch(g)
      PROVE  s[l].len = Last(g) /\ s[l].pn >= 0 /\ Recovering(s[l]) /\ s[l].value = s[k].value
  <2>1. s[k].promise < s[l].promise BY <1>5 DEF Votes, Highest, HasHighest
  <2> QED BY <1>3, <1>5, <2>1 DEF Voted, OnlyValue, Basics, IsWhole
<1>6. Repeated(h, s)
  <2>1. ASSUME NEW l \in Monitors, CanCommit(s, l), s[l].len = Last(g) PROVE s[l].pn >= 0 /\ s[l].value = s[k].value
    <3>1. s[l].epoch = LastEpoch(g) /\ s[l].promise \in Nat BY <2>1 DEF Basics
    <3>2. s[l].pn = s[l].promise \/ IsWhole(s, l) BY <2>1 DEF WellFormed, Leaders, LeaderFits, CanCommit, IsWhole
    <3>3. CASE s[l].pn = s[l].promise
      <4>1. OnlyValue(g, s, Last(g), s[l].value, s[l].promise) BY <2>1, <3>1, <3>3 DEF Votes, Pending
      <4> QED BY <1>3, <2>1, <3>1, <3>3, <4>1 DEF Voted, OnlyValue
    <3> QED BY <1>5, <3>1, <3>2, <3>3
  <2> QED BY <2>1 DEF Votes, Repeated, Extends, Basics
<1>7. \A m \in Monitors :
        s[m].len # Last(h) /\ (s[m].epoch = LastEpoch(h) => LastEpoch(h) = LastEpoch(g) /\ LastMembers(h) = LastMembers(g))
  BY DEF Basics
<1>8. Pending(h, s) /\ Highest(h, s) BY <1>7 DEF Pending, Votes, Highest, HasHighest
<1>9. Promised(h, s)
  <2>1. \A m, pn : KeepsPromise(g, s, m, pn) => KeepsPromise(h, s, m, pn) BY <1>2 DEF KeepsPromise
  <2>2. \A pn : LastMembers(h) = LastMembers(g) /\ IsPromised(g, s, pn) => IsPromised(h, s, pn) BY <2>1 DEF IsPromised
  <2> QED BY <1>7, <2>2 DEF Votes, Promised
<1>10. ASSUME NEW l \in Monitors, l # k, IsWhole(s, l) PROVE IsCurrent(h, s[l])
  <2>1. s[l].epoch = LastEpoch(g) => s[l].members = LastMembers(g) BY MembersOfEpoch
  <2>2. IsCurrent(g, s[l]) /\ LastEpoch(g) \in Nat BY <1>10 DEF Current, Basics
  <2> QED BY <1>2, <1>5, <1>10, <2>1, <2>2 DEF IsCurrent, NeverRecovers, LastEpoch
<1> QED BY <1>1, <1>4, <1>6, <1>8, <1>9, <1>10 DEF SafeBeforeCommit, Votes

LEMMA CommitIsSafe ==
  ASSUME NEW g, NEW T, NEW s, NEW t, NEW k \in Monitors, SafeBeforeCommit(g, T, s, k), s[k].leads,
         OnlyChanges(s, t, k), Commits(g, s[k], t[k])
  PROVE  Safe(g, T, t)
<1> WellFormed(g, T, s) /\ Votes(g, s) BY DEF SafeBeforeCommit
<1> Basics(g, T, s) BY BasicsHold
<1> USE DEF OnlyChanges, Commits, Grows, SameRole, NeedsAfter
<1> /\ t[k].len \in 0 .. Last(g) /\ t[k].epoch = EpochAt(g, t[k].len) /\ t[k].epoch \in 0 .. LastEpoch(g)
    /\ t[k].leads => ~ NeverRecovers(g, s[k])
  <2>1. s[k].len \in 0 .. Last(g) - 1 /\ s[k].len \in 0 .. Last(g) /\ t[k].len \in 0 .. Last(g) BY DEF Basics
  <2>2. LinkedAt(g, s[k].len) /\ LeaderFits(g, k, s[k]) /\ Ordered(g) BY <2>1 DEF WellFormed, Linked, Leaders
  <2>3. t[k].epoch = EpochAt(g, t[k].len) /\ t[k].epoch \in 0 .. LastEpoch(g) BY <2>1, <2>2 DEF LeaderFits, Ordered, LastEpoch
  <2>4. \A i \in 0 .. Last(g) : s[k].epoch = EpochAt(g, i) => s[k].members = MembersAt(g, i) BY MembersOfEpoch
  <2> QED BY <2>1, <2>2, <2>3, <2>4 DEF NeverRecovers, LinkedAt, SafeBeforeCommit
<1>1. \A l, m \in Monitors : Follows(t, m, l) => Follows(s, m, l) /\ t[l].leads BY DEF Follows, Basics
<1>2. \A l \in Monitors : (IsWhole(t, l) => IsWhole(s, l) /\ t[l].leads) /\ (CanCommit(t, l) => CanCommit(s, l))
  BY DEF IsWhole, CanCommit, Basics
<1>3. WellFormed(g, T, t)
  <2>1. InRange(g, T, t[k]) /\ AcceptedFits(g, T, k, t[k]) BY DEF InRange, AcceptedFits, Basics
  <2>2. MapIsChosen(g, EpochAt(g, t[k].len), MembersAt(g, t[k].len)) BY DEF MapIsChosen
  <2>3. Leaders(g, t) BY DEF WellFormed, Leaders, LeaderFits
  <2>4. Terms(t) BY <1>1 DEF WellFormed, Terms
  <2> QED BY <2>1, <2>2, <2>3, <2>4 DEF WellFormed, Ranges, Maps, Accepted
<1>4. OnlyValuesStay(g, s, t) BY DEF OnlyValuesStay, OnlyValue, Basics
<1>5. \A i \in 0 .. Last(g) : t[k].leads /\ RecoversPast(g, s[k], i) => RecoversPast(g, t[k], i) BY DEF RecoversPast, Basics
<1>6. VotesStay(g, s, t) BY <1>1, <1>5 DEF VotesStay, KeepsVote, Basics
<1>7. PromisesStay(g, s, t) BY <1>1 DEF PromisesStay, KeepsPromise, Basics
<1>8. Decided(g, t) BY <1>4, <1>6, DecidedStays
<1>9. Highest(g, t) BY <1>2 DEF Votes, Highest, HasHighest, Basics
<1>10. Pending(g, t) BY <1>2, <1>4, <1>6, PendingStays DEF Pending
<1>11. Promised(g, t) BY <1>7, PromisedStays DEF Votes, Promised, Basics
<1>12. Repeated(g, t) /\ Current(g, t)
  <2>1. IsWhole(t, k) => t[k].len = Last(g) /\ IsCurrent(g, t[k]) BY <1>2 DEF SafeBeforeCommit, IsCurrent, Basics
  <2>2. CanCommit(t, k) => IsWhole(t, k) BY DEF CanCommit, IsWhole
  <2> QED BY <1>2, <2>1, <2>2 DEF Votes, Repeated, Current, SafeBeforeCommit
<1> QED BY <1>3, <1>8, <1>9, <1>10, <1>11, <1>12 DEF Safe, Votes
=============================================================================
