--------------------------- MODULE MembershipViews --------------------------
(* The steps of MonMembership as changes of the views from s to t, and lemmas that several of them need. *)
EXTENDS MembershipInvariant

SameLog(r, u) == u.len = r.len /\ u.epoch = r.epoch /\ u.members = r.members
SameRole(r, u) == u.term = r.term /\ (u.leads <=> r.leads) /\ u.quorum = r.quorum /\ u.promise = r.promise
SameAccepted(r, u) == u.pn = r.pn /\ u.value = r.value
OnlyChanges(s, t, m) == \A n \in Monitors : n # m => t[n] = s[n]
NeedsAfter(r, u) == u.needs = r.needs \/ (u.needs = 0 /\ u.len >= r.needs)

\* A monitor learns values or a monmap, empties its store for a sync, or loses its store. It does not lead afterwards.
StoreChange(g, r, u) ==
  /\ u.len \in 0 .. Last(g) /\ u.needs \in Nat /\ MapIsChosen(g, u.epoch, u.members) /\ u.epoch >= EpochAt(g, u.len) /\ ~ u.leads
  /\ \/ /\ u.promise = r.promise /\ (u.term = 0 \/ u.term = r.term) /\ NeedsAfter(r, u)
        /\ (u.len = r.len /\ SameAccepted(r, u)) \/ (u.len > r.len /\ u.pn = -1)
     \/ u.promise = r.promise /\ u.term = 0 /\ u.pn = -1 /\ u.needs >= r.needs /\ u.needs >= r.len /\ (r.pn >= 0 => u.needs > r.len)
     \/ u.promise = 0 /\ u.term = 0 /\ u.pn = -1 /\ u.needs > MaxVersion

\* EndAbstention and JoinAsNew.
MayVote(g, s, m, l) ==
  /\ ~ Recovering(s[l])
  /\ \/ Follows(s, m, l) /\ s[m].len = s[l].len
     \/ IsWhole(s, l) /\ s[m].epoch = s[l].epoch /\ s[m].epoch = EpochAt(g, s[m].len) /\ m \notin s[m].members
VotesAgain(r, u) == SameLog(r, u) /\ SameRole(r, u) /\ SameAccepted(r, u) /\ u.acks = r.acks /\ u.needs = 0

Proposes(g, r, u) ==
  /\ r.leads /\ r.pn = -1 /\ r.len < MaxVersion /\ IsAdjacent(MembersAt(g, r.len), u.value.members)
  /\ SameLog(r, u) /\ SameRole(r, u) /\ u.acks = r.acks /\ u.needs = r.needs /\ u.pn = r.promise /\ u.value.term = r.term
  /\ u.value.epoch = EpochAfter(g, r.len, u.value.members)

Accepts(s, t, l, p) ==
  /\ Follows(s, p, l) /\ p # l /\ s[l].pn >= 0 /\ s[p].len = s[l].len /\ SameAccepted(s[l], t[p]) /\ t[l].acks = s[l].acks \cup {p}
  /\ \A m \in Monitors : /\ SameLog(s[m], t[m]) /\ SameRole(s[m], t[m]) /\ t[m].needs = s[m].needs
                         /\ m # p => SameAccepted(s[m], t[m])
                         /\ m # l => t[m].acks = s[m].acks

HasAllAcks(l, r) == r.leads /\ r.pn >= 0 /\ \A m \in r.quorum : m = l \/ m \in r.acks

\* The log grows to the length i.
Grows(g, r, u, i) ==
  /\ u.len = i /\ u.pn = -1 /\ u.acks = {} /\ u.promise = r.promise /\ NeedsAfter(r, u)
  /\ IF EpochAt(g, i) > r.epoch THEN u.epoch = EpochAt(g, i) /\ u.members = MembersAt(g, i) /\ u.term = 0 /\ ~ u.leads
     ELSE u.epoch = r.epoch /\ u.members = r.members /\ SameRole(r, u)

\* Here g has the value already.
Commits(g, r, u) == r.len < Last(g) /\ Grows(g, r, u, r.len + 1)

\* An election of the quorum q with the leader l, in which b has the most recent log and accepted value.
Intact(s, q) == {m \in q : s[m].needs = 0}
EnoughIntact(g, s, q, l) ==
  Intact(s, q) = q \/ (IsHalf(Intact(s, q), s[l].members) /\ \E m \in q : EpochAt(g, s[m].len) = s[l].epoch)
IsQuorum(s, q, l, b) ==
  /\ l \in q /\ b \in q /\ IsMajority(q, s[l].members)
  /\ \A m \in q : s[m].epoch = s[l].epoch /\ s[m].len <= s[b].len /\ (s[m].len = s[b].len => s[m].pn <= s[b].pn)
IsNewNumber(s, q, l, pn) ==
  \/ s[l].members = {l}
  \/ Owns(l, s[l].members, pn) /\ pn > s[l].promise /\ (s[l].needs > 0 => \A m \in q : pn > s[m].promise)
Joins(r, u, term, len, pn) ==
  u.term = term /\ u.len = len /\ u.promise = pn /\ pn >= r.promise /\ u.epoch = r.epoch /\ u.members = r.members /\ NeedsAfter(r, u)
Elects(T, s, t, q, l, b, pn) ==
  /\ t[l].leads /\ t[l].quorum = q /\ t[l].acks = {}
  /\ IF s[b].pn >= 0 THEN t[l].pn = pn /\ t[l].value = s[b].value ELSE t[l].pn = -1
  /\ \A m \in Monitors :
       IF m \notin q THEN t[m] = s[m]
       ELSE /\ Joins(s[m], t[m], T + 1, s[b].len, pn)
            /\ m # l => ~ t[m].leads /\ IF s[m].len = s[b].len THEN SameAccepted(s[m], t[m]) ELSE t[m].pn = -1

-----------------------------------------------------------------------------
\* What most steps need of WellFormed. It has no quantifier over pairs.
Basics(g, T, s) ==
  /\ T \in Nat /\ MaxVersion \in Nat /\ Last(g) \in 0 .. MaxVersion /\ LastEpoch(g) \in Nat /\ LastEpoch(g) = EpochAt(g, Last(g))
  /\ \A m \in Monitors :
       /\ s[m].len \in 0 .. Last(g) /\ s[m].promise \in Nat /\ s[m].pn \in -1 .. s[m].promise /\ s[m].needs \in Nat
       /\ s[m].term \in 0 .. T /\ s[m].epoch \in 0 .. LastEpoch(g) /\ (s[m].len = Last(g) => s[m].epoch = LastEpoch(g))
       /\ s[m].leads => s[m].term # 0 /\ (s[m].pn = -1 \/ s[m].pn = s[m].promise)

LEMMA BasicsHold == ASSUME NEW g, NEW T, NEW s, WellFormed(g, T, s) PROVE Basics(g, T, s)
<1>1. \A m \in Monitors : s[m].leads => s[m].term # 0 /\ (s[m].pn = -1 \/ s[m].pn = s[m].promise) BY DEF WellFormed, Leaders, LeaderFits
<1>2. MaxVersion \in Nat /\ Last(g) \in 0 .. MaxVersion /\ \A i \in 0 .. Last(g) : EpochAt(g, i) \in Nat BY DEF WellFormed, Ordered
<1> QED BY <1>1, <1>2 DEF WellFormed, Basics, Ranges, InRange, LastEpoch

LEMMA EpochsGrow ==
  ASSUME NEW g, Ordered(g), NEW i \in 0 .. Last(g), NEW j \in 0 .. Last(g)
  PROVE  EpochAt(g, j) \in Nat /\ (i <= j => EpochAt(g, i) \in 0 .. EpochAt(g, j))
BY DEF Ordered

LEMMA EpochBetween ==
  ASSUME NEW g, Ordered(g), NEW i \in 0 .. Last(g), NEW j \in 0 .. Last(g), NEW k \in 0 .. Last(g),
         i <= j, j <= k, EpochAt(g, i) = EpochAt(g, k)
  PROVE  EpochAt(g, j) = EpochAt(g, k)
<1>1. EpochAt(g, k) \in Nat /\ EpochAt(g, i) \in 0 .. EpochAt(g, j) /\ EpochAt(g, j) \in 0 .. EpochAt(g, k) BY EpochsGrow, WithZenon
<1> QED BY <1>1

LEMMA MembersOfEpoch ==
  ASSUME NEW g, NEW T, NEW s, WellFormed(g, T, s), NEW m \in Monitors
  PROVE  /\ \A i \in 0 .. Last(g) : s[m].epoch = EpochAt(g, i) => s[m].members = MembersAt(g, i)
         /\ s[m].epoch = LastEpoch(g) => s[m].members = LastMembers(g)
<1>1. MapIsChosen(g, s[m].epoch, s[m].members) /\ Ordered(g) BY DEF WellFormed, Maps
<1> QED BY <1>1 DEF MapIsChosen, Ordered, LastEpoch, LastMembers

LEMMA LastQuorum ==
  ASSUME NEW g, NEW T, NEW s, WellFormed(g, T, s), NEW l \in Monitors, s[l].leads, s[l].epoch = LastEpoch(g)
  PROVE  IsMajority(s[l].quorum, LastMembers(g)) /\ l \in s[l].quorum /\ \A m \in s[l].quorum : m \in LastMembers(g)
<1>1. s[l].members = LastMembers(g) BY MembersOfEpoch
<1>2. IsMajority(s[l].quorum, s[l].members) /\ l \in s[l].quorum BY DEF WellFormed, Leaders, LeaderFits
<1> QED BY <1>1, <1>2 DEF IsMajority

LEMMA HighestIsOnly ==
  ASSUME NEW g, NEW T, NEW s, Basics(g, T, s), NEW l \in Monitors, HasHighest(g, s, l), s[l].len = Last(g), s[l].pn >= 0
  PROVE  OnlyValue(g, s, Last(g), s[l].value, s[l].promise)
BY DEF Basics, HasHighest, OnlyValue

OnlyValuesStay(g, s, t) == \A x : \A i \in 0 .. Last(g), pn \in Nat : OnlyValue(g, s, i, x, pn) => OnlyValue(g, t, i, x, pn)
VotesStay(g, s, t) ==
  \A m \in Monitors, i \in 0 .. Last(g), pn \in Nat : m \in MembersAt(g, i) /\ KeepsVote(g, s, m, i, pn) => KeepsVote(g, t, m, i, pn)
PromisesStay(g, s, t) == \A m \in Monitors, pn \in Nat : m \in LastMembers(g) /\ KeepsPromise(g, s, m, pn) => KeepsPromise(g, t, m, pn)

LEMMA DecidedStays ==
  ASSUME NEW g, NEW T, NEW s, NEW t, WellFormed(g, T, s), Votes(g, s), OnlyValuesStay(g, s, t), VotesStay(g, s, t) PROVE Decided(g, t)
<1> SUFFICES ASSUME NEW i \in 0 .. Last(g) - 1 PROVE DecidedAt(g, t, i) BY DEF Decided
<1>1. PICK Q \in SUBSET Monitors, pn \in Nat : IsMajority(Q, MembersAt(g, i)) /\ Voted(g, s, i, ValueAfter(g, i), pn, Q)
  BY DEF Votes, Decided, DecidedAt, Numbers
<1>2. i \in 0 .. Last(g) BY DEF WellFormed, Ordered
<1>3. Voted(g, t, i, ValueAfter(g, i), pn, Q) BY <1>1, <1>2 DEF Voted, OnlyValuesStay, VotesStay, IsMajority
<1> QED BY <1>1, <1>3 DEF DecidedAt, Numbers

LEMMA PromisedStays ==
  ASSUME NEW g, NEW s, NEW t, PromisesStay(g, s, t) PROVE \A pn \in Nat : IsPromised(g, s, pn) => IsPromised(g, t, pn)
<1>1. \A Q : IsMajority(Q, LastMembers(g)) => \A m \in Q : m \in LastMembers(g) BY DEF IsMajority
<1> QED BY <1>1 DEF PromisesStay, IsPromised

LEMMA PendingStays ==
  ASSUME NEW g, NEW T, NEW s, NEW t, WellFormed(g, T, s), Votes(g, s), OnlyValuesStay(g, s, t), VotesStay(g, s, t)
  PROVE  \A l \in Monitors : CanCommit(s, l) /\ s[l].len = Last(g) /\ s[l].pn >= 0
           => /\ OnlyValue(g, t, Last(g), s[l].value, s[l].promise)
              /\ \A m \in Monitors : m \in s[l].quorum /\ m \in s[l].acks => KeepsVote(g, t, m, Last(g), s[l].promise)
<1> TAKE l \in Monitors
<1> HAVE CanCommit(s, l) /\ s[l].len = Last(g) /\ s[l].pn >= 0
<1>1. Basics(g, T, s) BY BasicsHold
<1>2. s[l].leads /\ s[l].epoch = LastEpoch(g) /\ s[l].promise \in Nat /\ Last(g) \in 0 .. Last(g) BY <1>1 DEF Basics, CanCommit
<1>3. \A m \in s[l].quorum : m \in LastMembers(g) BY <1>2, LastQuorum
<1> QED BY <1>2, <1>3 DEF Votes, Pending, OnlyValuesStay, VotesStay, LastMembers
=============================================================================
