------------------------- MODULE MembershipInvariant ------------------------
(***************************************************************************)
(* The inductive invariant of MonMembership. It needs no history variable. *)
(*                                                                         *)
(* g is the longest committed log. Every other log is a prefix of it, so a *)
(* view r of a monitor has only the length. s has the views of all         *)
(* monitors, and T is the number of terms. "At i" means with a log of      *)
(* length i, and so concerns version i + 1.                                *)
(***************************************************************************)
EXTENDS MembershipAssumptions

Numbers == Nat   \* TLC replaces it with a finite set
LastEpoch(g) == EpochAt(g, Last(g))
LastMembers(g) == MembersAt(g, Last(g))

\* Epochs grow along the log, and an epoch has one set of members.
Ordered(g) ==
  /\ MaxVersion \in Nat /\ Last(g) \in 0 .. MaxVersion
  /\ \A i \in 0 .. Last(g) : EpochAt(g, i) \in Nat /\ MembersAt(g, i) \in SUBSET Monitors
  /\ \A i, j \in 0 .. Last(g) : /\ i <= j => EpochAt(g, i) <= EpochAt(g, j)
                                /\ EpochAt(g, i) = EpochAt(g, j) => MembersAt(g, i) = MembersAt(g, j)

\* A value changes at most one member, and only a change begins an epoch.
LinkedAt(g, i) ==
  /\ MembersAt(g, i + 1) = ValueAfter(g, i).members /\ IsAdjacent(MembersAt(g, i), MembersAt(g, i + 1))
  /\ MembersAt(g, i + 1) = MembersAt(g, i) => EpochAt(g, i + 1) = EpochAt(g, i)

\* The value after i begins the epoch e.
Begins(g, i, e) == EpochAt(g, i) < e /\ EpochAt(g, i + 1) = e

Linked(g) ==
  /\ \A i \in 0 .. Last(g) - 1 : LinkedAt(g, i)
  /\ \A j \in 0 .. Last(g) : EpochAt(g, j) = EpochAt(g, 0) \/ \E i \in 0 .. Last(g) - 1 : Begins(g, i, EpochAt(g, j))

-----------------------------------------------------------------------------
\* A pn of -1 means that nothing is accepted.
InRange(g, T, r) ==
  /\ r.len \in 0 .. Last(g) /\ r.promise \in Nat /\ r.pn \in -1 .. r.promise /\ r.needs \in Nat /\ r.term \in 0 .. T
  /\ r.epoch \in EpochAt(g, r.len) .. LastEpoch(g)

MapIsChosen(g, epoch, members) == \E j \in 0 .. Last(g) : epoch = EpochAt(g, j) /\ members = MembersAt(g, j)

AcceptedFits(g, T, m, r) ==
  r.pn >= 0 => /\ r.len < MaxVersion /\ r.value.term \in 1 .. T /\ IsAdjacent(MembersAt(g, r.len), r.value.members)
               /\ r.value.epoch = EpochAfter(g, r.len, r.value.members)
               /\ r.len = Last(g) => m \in LastMembers(g)

\* A leader has its monmap in its log, or proposes again the value that has committed that monmap.
LeaderFits(g, m, r) ==
  r.leads => /\ r.term # 0 /\ m \in r.quorum /\ IsMajority(r.quorum, r.members)
             /\ r.pn = r.promise \/ (r.pn = -1 /\ r.acks = {})
             /\ \/ r.epoch = EpochAt(g, r.len)
                \/ r.len < Last(g) /\ r.pn >= 0 /\ r.epoch = EpochAt(g, r.len + 1)

Ranges(g, T, s) == T \in Nat /\ \A m \in Monitors : InRange(g, T, s[m])
Maps(g, s) == \A m \in Monitors : MapIsChosen(g, s[m].epoch, s[m].members)
Accepted(g, T, s) == \A m \in Monitors : AcceptedFits(g, T, m, s[m])
Leaders(g, s) == \A m \in Monitors : LeaderFits(g, m, s[m])

Follows(s, m, l) == s[l].leads /\ s[m].term = s[l].term
Terms(s) ==
  \A l, m \in Monitors : Follows(s, m, l) => m \in s[l].quorum /\ s[m].promise = s[l].promise /\ (s[m].leads => m = l)

WellFormed(g, T, s) == Ordered(g) /\ Linked(g) /\ Ranges(g, T, s) /\ Maps(g, s) /\ Accepted(g, T, s) /\ Leaders(g, s) /\ Terms(s)

-----------------------------------------------------------------------------
Recovering(r) == r.pn >= 0 /\ r.value.term # r.term

\* This leader proposes again a change of its monmap, whose commit ends its term.
NeverRecovers(g, r) == Recovering(r) /\ r.epoch = EpochAt(g, r.len) /\ r.value.members # r.members

\* If this leader finishes its recovery, its log is then longer than i.
RecoversPast(g, r, i) == r.len > i \/ (r.len = i /\ Recovering(r)) \/ NeverRecovers(g, r)

IsWhole(s, l) == s[l].leads /\ \A m \in Monitors : m \in s[l].quorum => s[m].term = s[l].term
CanCommit(s, l) == s[l].leads /\ \A m \in Monitors : m \in s[l].quorum => m \in s[l].acks \/ s[m].term = s[l].term

\* At i, no value but x has been or can be proposed under a number from pn on.
OnlyValue(g, s, i, x, pn) ==
  \A m \in Monitors :
    /\ s[m].len = i /\ s[m].pn >= pn => s[m].value = x
    /\ s[m].leads /\ s[m].epoch = EpochAt(g, i) /\ s[m].promise >= pn
         => s[m].len > i \/ (s[m].len = i /\ s[m].pn >= 0 /\ (s[m].promise > pn => Recovering(s[m])))

\* Monitor m is past i, or has accepted at i under at least pn, or abstains until it is past i.
KeepsVote(g, s, m, i, pn) ==
  \/ s[m].len > i
  \/ s[m].len = i /\ s[m].pn >= pn
  \/ s[m].needs > i /\ \A l \in Monitors : Follows(s, m, l) => RecoversPast(g, s[l], i)

\* Monitor m has promised at least pn, or abstains until a further election.
KeepsPromise(g, s, m, pn) ==
  \/ s[m].promise >= pn
  \/ s[m].needs > MaxVersion /\ \A l \in Monitors : Follows(s, m, l) => NeverRecovers(g, s[l])

Voted(g, s, i, x, pn, Q) == OnlyValue(g, s, i, x, pn) /\ \A m \in Monitors : m \in Q => KeepsVote(g, s, m, i, pn)

\* A majority of the monmap before each committed value keeps its votes for it.
DecidedAt(g, s, i) ==
  \E Q \in SUBSET Monitors : IsMajority(Q, MembersAt(g, i)) /\ \E pn \in Numbers : Voted(g, s, i, ValueAfter(g, i), pn, Q)
Decided(g, s) == \A i \in 0 .. Last(g) - 1 : DecidedAt(g, s, i)

\* A leader that is behind can commit only the value that g has.
Repeated(g, s) ==
  \A l \in Monitors : CanCommit(s, l) /\ s[l].len < Last(g) => s[l].pn >= 0 /\ s[l].value = ValueAfter(g, s[l].len)

\* While a new value can be committed, the votes for it are kept.
Pending(g, s) ==
  \A l \in Monitors : CanCommit(s, l) /\ s[l].len = Last(g) /\ s[l].pn >= 0
    => /\ OnlyValue(g, s, Last(g), s[l].value, s[l].promise)
       /\ \A m \in Monitors : m \in s[l].quorum /\ m \in s[l].acks => KeepsVote(g, s, m, Last(g), s[l].promise)

\* Each number that is in use under the last monmap is promised by a majority, which includes its owner.
IsPromised(g, s, pn) ==
  \E Q \in SUBSET Monitors : /\ IsMajority(Q, LastMembers(g)) /\ \A m \in Q : KeepsPromise(g, s, m, pn)
                             /\ \A m \in LastMembers(g) : Owns(m, LastMembers(g), pn) => m \in Q
Promised(g, s) ==
  \A m \in Monitors : /\ s[m].leads /\ s[m].epoch = LastEpoch(g) => IsPromised(g, s, s[m].promise)
                      /\ s[m].len = Last(g) /\ s[m].pn >= 0 => IsPromised(g, s, s[m].pn)

\* A whole quorum of the last monmap has the highest of these numbers.
HasHighest(g, s, l) ==
  \A m \in Monitors : m # l =>
    /\ s[m].leads /\ s[m].epoch = LastEpoch(g) => s[m].promise < s[l].promise
    /\ s[m].len = Last(g) /\ s[m].pn >= s[l].promise => s[l].len = Last(g) /\ s[l].pn >= 0 /\ s[m].value = s[l].value
Highest(g, s) == \A l \in Monitors : IsWhole(s, l) /\ s[l].epoch = LastEpoch(g) => HasHighest(g, s, l)

\* If a whole quorum finishes its recovery, it has all of g.
IsCurrent(g, r) == NeverRecovers(g, r) \/ (r.epoch = LastEpoch(g) /\ (r.len = Last(g) \/ (r.len + 1 = Last(g) /\ Recovering(r))))
Current(g, s) == \A l \in Monitors : IsWhole(s, l) => IsCurrent(g, s[l])

Votes(g, s) == Decided(g, s) /\ Repeated(g, s) /\ Pending(g, s) /\ Promised(g, s) /\ Highest(g, s)
Safe(g, T, s) == WellFormed(g, T, s) /\ Votes(g, s) /\ Current(g, s)

-----------------------------------------------------------------------------
Proposals == [pn : Nat, value : Values]
Monmap == [epoch : Nat, members : SUBSET Monitors]
States ==
  [log : Logs, accepted : Proposals, promise : Nat, needs : Nat, map : Monmap, term : Nat, acks : SUBSET Monitors,
   provider : Monitors \cup {Nobody}]

IsState(g, c) == c \in States /\ c.log = Prefix(g, Len(c.log)) /\ (c.provider # Nobody => c.term = 0)

ViewOf(m, c, qs) ==
  [len |-> Len(c.log), pn |-> AcceptedPn(c), value |-> c.accepted.value, promise |-> c.promise, needs |-> c.needs,
   epoch |-> c.map.epoch, members |-> c.map.members, term |-> c.term, acks |-> c.acks,
   quorum |-> IF c.term = 0 THEN {} ELSE qs[c.term].members, leads |-> c.term # 0 /\ m = qs[c.term].leader]
Views(c, qs) == [m \in Monitors |-> ViewOf(m, c[m], qs)]

AreStates(g, c) == c = [m \in Monitors |-> c[m]] /\ \A m \in Monitors : IsState(g, c[m])
Prefixes(g) == {Prefix(g, v) : v \in 1 .. Last(g)}

Outcomes == [leader : Monitors, members : SUBSET Monitors]
Explains(g, c, qs) == g \in Logs /\ qs \in Seq(Outcomes) /\ AreStates(g, c) /\ Safe(g, Len(qs), Views(c, qs))

MembershipInv == \E g \in chosen \cup {<<>>} : chosen = Prefixes(g) /\ Explains(g, mon, quorums)
=============================================================================
