-------------------------- MODULE MembershipStores --------------------------
(* The invariant is kept when a store changes, and when an abstention ends. *)
EXTENDS MembershipViews

LEMMA StoreChangeIsSafe ==
  ASSUME NEW g, NEW T, NEW s, NEW t, NEW k \in Monitors, Safe(g, T, s), OnlyChanges(s, t, k), StoreChange(g, s[k], t[k])
  PROVE  Safe(g, T, t)
<1> WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s) BY DEF Safe
<1> Basics(g, T, s) BY BasicsHold
<1> USE DEF OnlyChanges, SameAccepted, NeedsAfter
<1> /\ ~ t[k].leads /\ (t[k].term = 0 \/ (t[k].term = s[k].term /\ t[k].promise = s[k].promise))
    /\ t[k].pn = -1 \/ (t[k].len = s[k].len /\ SameAccepted(s[k], t[k]))
  BY DEF StoreChange
<1>1. \A l, m \in Monitors : Follows(t, m, l) => Follows(s, m, l) /\ t[l] = s[l] BY DEF Follows, Basics
<1>2. \A l \in Monitors : (IsWhole(t, l) => IsWhole(s, l) /\ l # k) /\ (CanCommit(t, l) => CanCommit(s, l) /\ l # k)
  BY DEF IsWhole, CanCommit, Basics
<1>3. WellFormed(g, T, t)
  <2>1. t[k].epoch \in EpochAt(g, t[k].len) .. LastEpoch(g) BY DEF WellFormed, StoreChange, MapIsChosen, Ordered, LastEpoch
  <2>2. InRange(g, T, t[k]) BY <2>1 DEF InRange, Basics, StoreChange
  <2>3. Accepted(g, T, t) /\ Leaders(g, t) BY DEF WellFormed, Accepted, AcceptedFits, Leaders, LeaderFits
  <2>4. Terms(t)
    <3>1. \A l, m \in Monitors : Follows(t, m, l) => t[m].promise = s[m].promise /\ (t[m].leads => s[m].leads) BY DEF Follows, Basics
    <3> QED BY <1>1, <3>1 DEF WellFormed, Terms
  <2> QED BY <2>2, <2>3, <2>4 DEF WellFormed, Ranges, Maps, StoreChange
<1>4. OnlyValuesStay(g, s, t) BY DEF OnlyValuesStay, OnlyValue
<1>5. t[k].term = 0 => \A l \in Monitors : ~ Follows(t, k, l) BY DEF Follows, Basics
<1>6. VotesStay(g, s, t) BY <1>1, <1>5 DEF VotesStay, KeepsVote, StoreChange, Basics
<1>7. PromisesStay(g, s, t) BY <1>1, <1>5 DEF PromisesStay, KeepsPromise, StoreChange, Basics
<1>8. Decided(g, t) BY <1>4, <1>6, DecidedStays
<1>9. Pending(g, t) BY <1>2, <1>4, <1>6, PendingStays DEF Pending
<1>10. Promised(g, t) BY <1>7, PromisedStays DEF Votes, Promised, Basics
<1>11. Highest(g, t) BY <1>2 DEF Votes, Highest, HasHighest, Basics
<1>12. Repeated(g, t) /\ Current(g, t) BY <1>2 DEF Votes, Repeated, Current
<1> QED BY <1>3, <1>8, <1>9, <1>10, <1>11, <1>12 DEF Safe, Votes

LEMMA NothingIsForgotten ==
  ASSUME NEW g, NEW T, NEW s, NEW m \in Monitors, NEW l \in Monitors, Safe(g, T, s), MayVote(g, s, m, l)
  PROVE  /\ \A i \in 0 .. Last(g) : m \in MembersAt(g, i) /\ (Follows(s, m, l) => RecoversPast(g, s[l], i)) => s[m].len > i
         /\ m \in LastMembers(g) => Follows(s, m, l) /\ ~ NeverRecovers(g, s[l])
<1> WellFormed(g, T, s) /\ Current(g, s) BY DEF Safe
<1>1. CASE Follows(s, m, l) /\ s[m].len = s[l].len BY <1>1 DEF MayVote, RecoversPast, NeverRecovers
<1>2. CASE IsWhole(s, l) /\ s[m].epoch = s[l].epoch /\ s[m].epoch = EpochAt(g, s[m].len) /\ m \notin s[m].members
  <2>1. s[m].epoch = LastEpoch(g) BY <1>2 DEF MayVote, Current, IsCurrent, NeverRecovers
  <2>2. m \notin LastMembers(g) BY <1>2, <2>1, MembersOfEpoch
  <2>3. s[m].len \in 0 .. Last(g) /\ Ordered(g) BY DEF WellFormed, Ranges, InRange
  <2>4. ASSUME NEW i \in 0 .. Last(g), ~ (s[m].len > i) PROVE EpochAt(g, i) = LastEpoch(g)
    <3>1. s[m].len <= i /\ i <= Last(g) /\ Last(g) \in 0 .. Last(g) BY <2>3, <2>4, BasicsHold DEF Basics
    <3> QED BY <1>2, <2>1, <2>3, <3>1, EpochBetween DEF LastEpoch
  <2> QED BY <2>2, <2>3, <2>4 DEF Ordered, LastEpoch, LastMembers
<1> QED BY <1>1, <1>2 DEF MayVote

LEMMA VotingAgainIsSafe ==
  ASSUME NEW g, NEW T, NEW s, NEW t, NEW k \in Monitors, NEW j \in Monitors, Safe(g, T, s),
         MayVote(g, s, k, j), OnlyChanges(s, t, k), VotesAgain(s[k], t[k])
  PROVE  Safe(g, T, t)
<1> WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s) BY DEF Safe
<1> Basics(g, T, s) BY BasicsHold
<1> USE DEF SameLog, SameRole, SameAccepted
<1> \A m \in Monitors : /\ SameLog(s[m], t[m]) /\ SameRole(s[m], t[m]) /\ SameAccepted(s[m], t[m]) /\ t[m].acks = s[m].acks
                        /\ t[m].needs = IF m = k THEN 0 ELSE s[m].needs
  BY DEF OnlyChanges, VotesAgain
<1>1. \A l, m \in Monitors : Follows(t, m, l) => Follows(s, m, l) BY DEF Follows
<1>2. \A l \in Monitors : (IsWhole(t, l) => IsWhole(s, l)) /\ (CanCommit(t, l) => CanCommit(s, l)) BY DEF IsWhole, CanCommit
<1>3. WellFormed(g, T, t)
  <2>1. Ranges(g, T, t) /\ Maps(g, t) BY DEF WellFormed, Ranges, InRange, Maps
  <2>2. Accepted(g, T, t) /\ Leaders(g, t) BY DEF WellFormed, Accepted, AcceptedFits, Leaders, LeaderFits
  <2> QED BY <1>1, <2>1, <2>2 DEF WellFormed, Terms
<1>4. OnlyValuesStay(g, s, t) BY DEF OnlyValuesStay, OnlyValue, Recovering
<1>5. /\ \A l \in Monitors : NeverRecovers(g, s[l]) => NeverRecovers(g, t[l])
      /\ \A i : \A l \in Monitors : RecoversPast(g, s[l], i) => RecoversPast(g, t[l], i)
  BY DEF NeverRecovers, RecoversPast, Recovering
<1>6. VotesStay(g, s, t) BY <1>1, <1>5, NothingIsForgotten DEF VotesStay, KeepsVote
<1>7. PromisesStay(g, s, t) BY <1>1, <1>5, NothingIsForgotten DEF PromisesStay, KeepsPromise
<1>8. Decided(g, t) BY <1>4, <1>6, DecidedStays
<1>9. Pending(g, t) BY <1>2, <1>4, <1>6, PendingStays DEF Pending
<1>10. Promised(g, t) BY <1>7, PromisedStays DEF Votes, Promised, Basics
<1>11. Highest(g, t) BY <1>2 DEF Votes, Highest, HasHighest
<1>12. Repeated(g, t) /\ Current(g, t) BY <1>2, <1>5 DEF Votes, Repeated, Current, IsCurrent, Recovering
<1> QED BY <1>3, <1>8, <1>9, <1>10, <1>11, <1>12 DEF Safe, Votes
=============================================================================
