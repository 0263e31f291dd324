---------------------------- MODULE QuorumSteps -----------------------------
(* The actions of MonLease that change values and quorums keep LeaseInv. Each proof first says what its action does. *)
EXTENDS LeaseFrames

USE DEF Facts, LeaseInv, Terms, Values, Currency

-----------------------------------------------------------------------------
(* Values *)

Commits(l, a) == mon[l].acceptedBy \cup {a} = mon[l].quorum

Accepts(l, a) ==
  /\ mon[l].leads /\ mon[a].epoch = mon[l].epoch /\ mon[a].version = mon[l].version
  /\ \A m \in Monitors : m \notin mon[a].quorum => mon[a].hold[m] = 0
  /\ SameTerms /\ SameHolds /\ SameLengths /\ SameLeases /\ net' = net
  /\ newest' = IF Commits(l, a) THEN Larger(newest, mon[l].version + 1) ELSE newest
  /\ \A m \in Monitors :
       /\ mon'[m].accepted = IF m = a THEN mon[l].version + 1 ELSE mon[m].accepted
       /\ mon'[m].version = IF m = l /\ Commits(l, a) THEN mon[l].version + 1 ELSE mon[m].version
       /\ mon'[m].again = IF m = l /\ Commits(l, a) THEN FALSE ELSE mon[m].again
       /\ mon'[m].acceptedBy = IF m # l THEN mon[m].acceptedBy ELSE IF Commits(l, a) THEN {} ELSE mon[l].acceptedBy \cup {a}

LEMMA AcceptEffect == ASSUME Facts, Shape, NEW l \in Monitors, NEW a \in Monitors, Accept(l, a) PROVE Accepts(l, a) /\ Shape'
<1> USE DEF Accept, Strict, Shape, MonitorFields
<1>1. \A m \in Monitors : m \notin mon[a].quorum => mon[a].hold[m] = 0 BY DEF MayAccept, Mutant
<1> USE DEF Accepts, Commits, SameTerms, SameHolds, SameLengths, SameLeases, SameLease
<1>2. CASE Commits(l, a) BY <1>1, <1>2
<1>3. CASE ~ Commits(l, a) BY <1>1, <1>3
<1> QED BY ONLY <1>2, <1>3

\* The main step of the proof. Each member of a quorum that commits has accepted, so it guards no lease of an earlier epoch;
\* and every majority contains such a member.
LEMMA EarlierLeasesAreOver ==
  ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW a \in Monitors, Accepts(l, a), Commits(l, a),
         NEW m \in Monitors, mon[m].epoch < mon[l].epoch
  PROVE ~ HasGrant(m) /\ (mon[m].leads => ~ MayLease(m))
<1> USE DEF Types, Backing
<1>0. /\ mon[l].quorum \in Majorities /\ mon[a].epoch = mon[l].epoch /\ mon[a].quorum = mon[l].quorum
      /\ \A n \in mon[l].quorum : n = a \/ n \in mon[l].acceptedBy
      /\ m \notin mon[a].quorum => mon[a].hold[m] = 0
  BY DEF Accepts, Commits, InMajority, OneQuorum
<1>1. \A n \in mon[l].quorum : \A t \in Nat : mon[m].epoch > 0 /\ t > 0 => ~ Guards(n, mon[m].epoch, t)
  BY <1>0 DEF Guards, NoReturn, WaitType
<1>2. \A t \in Nat : mon[m].epoch > 0 /\ t > 0 => ~ Guarded(mon[m].epoch, t) BY <1>0, <1>1 DEF Guarded, MajoritiesMeet
<1>3. ~ HasGrant(m) BY <1>2 DEF HasGrant, LeasesAreGuarded, GrantsAreGuarded, Roles
<1>4. \A n \in mon[l].quorum : mon[m].leads => ~ Supports(n, m) BY <1>1 DEF Supports, AcksGuard, NoReturn, InMajority
<1> QED BY <1>0, <1>3, <1>4 DEF MayLease, HasGrant, MajoritiesMeet

LEMMA AcceptKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW a \in Monitors, Accept(l, a) PROVE LeaseInv'
<1>does. Accepts(l, a) /\ Shape' BY AcceptEffect
<1> USE <1>does DEF Accepts, SameTerms, Types, Larger
<1>q. /\ mon[l].quorum \in Majorities /\ mon[a].quorum = mon[l].quorum
      /\ \A m \in Monitors : mon[m].epoch = mon[l].epoch => m \in mon[l].quorum /\ (mon[m].leads => m = l)
  BY DEF InMajority, OneQuorum
<1>1. Types' /\ LengthCovers' BY DEF SameHolds, SameLengths, SameLeases, SameLease, LengthCovers
<1>2. Leaves({}) BY DEF Leaves, SameLeases
\* A monitor accepts only when it guards no lease of an earlier epoch.
<1>3. GuardsStay BY DEF GuardsStay, Guards, SameHolds, NoReturn, WaitType
<1>grows. \A m \in Monitors : mon'[m].accepted >= mon[m].accepted BY DEF InOrder
<1>all. Commits(l, a) => \A n \in mon[l].quorum : mon'[n].accepted >= mon[l].version + 1 BY DEF Commits, AcceptsAreKept
<1>4. InOrder' BY <1>q, <1>all DEF InOrder
<1>5. WithLeader'
  <2> SUFFICES ASSUME NEW k \in Monitors, NEW n \in Monitors, mon[k].leads, mon[n].epoch = mon[k].epoch
               PROVE mon'[n].version <= mon'[k].version /\ mon'[k].version <= mon'[n].accepted
    BY DEF WithLeader
  <2>1. mon[n].version <= mon[k].version /\ mon[k].version <= mon[n].accepted BY DEF WithLeader
  <2>2. mon'[n].accepted >= mon[n].accepted BY <1>grows
  <2>3. n = l => k = l BY <1>q
  <2>4. k = l /\ Commits(l, a) => mon'[n].accepted >= mon[l].version + 1 BY <1>q, <1>all
  <2>5. /\ mon'[k].version = IF k = l /\ Commits(l, a) THEN mon[l].version + 1 ELSE mon[k].version
        /\ mon'[n].version = IF n = l /\ Commits(l, a) THEN mon[l].version + 1 ELSE mon[n].version
        /\ mon[k].version \in Nat /\ mon[n].version \in Nat /\ mon[n].accepted \in Nat /\ mon'[n].accepted \in Nat
    BY <1>1
  <2> QED BY ONLY <2>1, <2>2, <2>3, <2>4, <2>5
<1>6. AcceptsAreKept' BY <1>q, <1>grows DEF AcceptsAreKept
<1>7. NewestIsKept'
  <2>1. CASE newest' = newest BY <2>1, <1>grows DEF NewestIsKept, MajoritySets
  <2>2. CASE newest' # newest
    <3>1. \A n \in mon[l].quorum : mon'[n].accepted >= newest' BY <2>2, <1>all
    <3> QED BY ONLY <3>1, <1>q DEF NewestIsKept
  <2> QED BY ONLY <2>1, <2>2
<1>readers. \A m \in Monitors : (mon[m].leads /\ MayLease(m)' => MayLease(m)) /\ (HasGrant(m)' => HasGrant(m))
  BY <1>2, FewerReaders
<1>from. \A m \in Monitors : ReadsFrom(m) \in Nat /\ ReadsFrom(m)' \in Nat /\ ReadsFrom(m) <= ReadsFrom(m)'
  BY <1>grows DEF ReadsFrom
<1>8. ReadersAreCurrent'
  <2>1. ASSUME NEW m \in Monitors, Commits(l, a), IF mon[m].leads THEN MayLease(m) ELSE HasGrant(m)
        PROVE mon[l].version < ReadsFrom(m)'
    <3>1. ~ (mon[m].epoch < mon[l].epoch) BY <2>1, EarlierLeasesAreOver
    <3>2. CASE mon[m].epoch = mon[l].epoch BY <2>1, <3>2, <1>q, <1>all DEF ReadsFrom
    <3>3. MayCommit(l) BY <2>1 DEF MayCommit, Commits
    <3>4. mon[l].leads /\ mon[l].version \in Nat /\ mon[l].epoch \in Nat /\ mon[m].epoch \in Nat OBVIOUS
    <3>5. mon[m].epoch > mon[l].epoch => mon[l].version < ReadsFrom(m)
      BY ONLY LateCommitsAreKnown, <2>1, <3>3, <3>4 DEF LateCommitsAreKnown
    <3> QED BY ONLY <3>1, <3>2, <3>4, <3>5, <1>from
  <2> QED BY <2>1, <1>readers, <1>from DEF ReadersAreCurrent
<1>9. LateCommitsAreKnown'
  <2>1. \A k \in Monitors : ~ (k = l /\ Commits(l, a)) /\ MayCommit(k)' => MayCommit(k) BY DEF MayCommit
  \* A later quorum has taken a member away, so this commit is the last.
  <2>2. ASSUME NEW m \in Monitors, mon[m].epoch > mon[l].epoch, Commits(l, a) PROVE ~ MayCommit(l)'
    <3>1. PICK n \in Monitors : n \in mon[m].quorum /\ n \in mon[l].quorum BY <2>2, <1>q DEF MajoritiesMeet, InMajority
    <3> QED BY <2>2, <3>1 DEF MayCommit, NoReturn, InMajority
  <2> QED BY <2>1, <2>2, <1>readers, <1>from DEF LateCommitsAreKnown
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>7, <1>8, <1>9, TermsStay, BackingStays

Learns(l, p) ==
  /\ mon[l].leads /\ mon[p].epoch = mon[l].epoch /\ mon[p].version < mon[l].version
  /\ SameTerms /\ SameHolds /\ SameLengths /\ SameLeases /\ net' = net /\ newest' = newest
  /\ \A m \in Monitors : /\ mon'[m].version = IF m = p THEN mon[l].version ELSE mon[m].version
                         /\ mon'[m].accepted = mon[m].accepted /\ mon'[m].again = mon[m].again
                         /\ mon'[m].acceptedBy = mon[m].acceptedBy

LEMMA LearnEffect == ASSUME Shape, NEW l \in Monitors, NEW p \in Monitors, Learn(l, p) PROVE Learns(l, p) /\ Shape'
BY DEF Learn, Learns, Shape, MonitorFields, SameTerms, SameHolds, SameLengths, SameLeases, SameLease

\* The peon had accepted the version that it learns.
LEMMA LearnKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW p \in Monitors, Learn(l, p) PROVE LeaseInv'
<1>does. Learns(l, p) /\ Shape' BY LearnEffect
<1> USE <1>does DEF Learns, SameTerms, Types
<1>p. ~ mon[p].leads BY DEF OneQuorum
<1>1. Types' /\ LengthCovers' BY DEF SameHolds, SameLengths, SameLeases, SameLease, LengthCovers
<1>2. Leaves({}) /\ GuardsStay BY DEF Leaves, SameLeases, GuardsStay, Guards, SameHolds
<1>3. Values' BY <1>p DEF InOrder, WithLeader, AcceptsAreKept, NewestIsKept, MajoritySets, OneQuorum
<1>4. \A m \in Monitors : ReadsFrom(m)' = ReadsFrom(m) /\ (MayCommit(m)' => MayCommit(m)) BY <1>p DEF ReadsFrom, MayCommit
<1>5. \A m \in Monitors : (mon[m].leads /\ MayLease(m)' => MayLease(m)) /\ (HasGrant(m)' => HasGrant(m))
  BY <1>2, FewerReaders
<1>6. Currency' BY <1>p, <1>4, <1>5 DEF ReadersAreCurrent, LateCommitsAreKnown
<1> QED BY <1>1, <1>2, <1>3, <1>6, TermsStay, BackingStays

-----------------------------------------------------------------------------
(* Quorums *)

\* The monitors outside the set keep their term and their values.
OthersStay(set) ==
  \A m \in Monitors : m \notin set => /\ mon'[m].quorum = mon[m].quorum /\ mon'[m].acceptedBy = mon[m].acceptedBy
                                      /\ mon'[m].version = mon[m].version /\ mon'[m].accepted = mon[m].accepted
                                      /\ mon'[m].again = mon[m].again

\* Of the members, `last` has the newest committed version and `top` the newest accepted one.
Elects(l, q, last, top) ==
  /\ q \in Majorities /\ l \in q /\ last \in q /\ top \in q
  /\ \A m \in q : mon[m].version <= mon[last].version /\ mon[m].accepted <= mon[top].accepted
  /\ epoch' = epoch + 1 /\ newest' = newest /\ Leaves(q) /\ OthersStay(q) /\ SameHolds /\ SameLengths
  /\ \A m \in q : /\ mon'[m].epoch = epoch + 1 /\ mon'[m].quorum = q /\ mon'[m].leads = (m = l) /\ mon'[m].acceptedBy = {}
                  /\ mon'[m].version = mon[last].version /\ mon'[m].accepted = Larger(mon[m].accepted, mon[last].version)
                  /\ mon'[m].again = (m = l /\ mon[top].accepted > mon[last].version)

LEMMA MaxIs == ASSUME NEW S, S \subseteq Int, NEW x \in S, \A y \in S : y <= x PROVE Max(S) = x
BY DEF Max

LEMMA ElectEffect ==
  ASSUME Facts, Shape, Types, NEW l \in Monitors, NEW q \in SUBSET Monitors, Elect(l, q)
  PROVE Shape' /\ \E last, top \in Monitors : Elects(l, q, last, top)
<1>q. q \in Majorities /\ l \in q /\ epoch \in Nat BY DEF Elect, Majorities, Types
<1>last. PICK last \in q : \A m \in q : mon[m].version <= mon[last].version
  <2> DEFINE f == [m \in q |-> mon[m].version]
  <2>1. f \in [q -> Int] /\ \A m \in q : f[m] = mon[m].version BY DEF Types
  <2> HIDE DEF f
  <2>2. \E m \in q : \A n \in q : f[n] <= f[m] BY <1>q, <2>1 DEF HasLargest
  <2> QED BY <2>1, <2>2
<1>top. PICK top \in q : \A m \in q : mon[m].accepted <= mon[top].accepted
  <2> DEFINE f == [m \in q |-> mon[m].accepted]
  <2>1. f \in [q -> Int] /\ \A m \in q : f[m] = mon[m].accepted BY DEF Types
  <2> HIDE DEF f
  <2>2. \E m \in q : \A n \in q : f[n] <= f[m] BY <1>q, <2>1 DEF HasLargest
  <2> QED BY <2>1, <2>2
<1>max. Max({mon[m].version : m \in q}) = mon[last].version /\ Max({mon[m].accepted : m \in q}) = mon[top].accepted
  <2> DEFINE V == {mon[m].version : m \in q}
             A == {mon[m].accepted : m \in q}
  <2>1. /\ V \subseteq Int /\ mon[last].version \in V /\ \A y \in V : y <= mon[last].version
        /\ A \subseteq Int /\ mon[top].accepted \in A /\ \A y \in A : y <= mon[top].accepted
    BY <1>last, <1>top DEF Types
  <2>2. Max(V) = mon[last].version /\ Max(A) = mon[top].accepted
    <3> HIDE DEF V, A
    <3> QED BY ONLY <2>1, MaxIs
  <2> QED BY ONLY <2>2
<1>strict. Mixed(q) = FALSE BY DEF Mixed, Shape
<1>net. net' \subseteq net /\ epoch' = epoch + 1 /\ newest' = newest BY DEF Elect, Relevant
<1> USE <1>max, <1>strict, <1>net DEF Strict, Mutant
<1>1. DOMAIN mon' = Monitors /\ \A m \in Monitors : m \notin q => mon'[m] = mon[m] BY DEF Elect
<1>2. \A m \in q : /\ mon'[m].epoch = epoch + 1 /\ mon'[m].quorum = q /\ mon'[m].leads = (m = l) /\ mon'[m].acceptedBy = {}
                   /\ mon'[m].version = mon[last].version /\ mon'[m].accepted = Larger(mon[m].accepted, mon[last].version)
                   /\ mon'[m].again = (m = l /\ mon[top].accepted > mon[last].version)
  BY DEF Elect, Fresh
<1>3. \A m \in q : /\ mon'[m].lease = 0 /\ mon'[m].asked = 0 /\ mon'[m].ackedBy = {} /\ mon'[m].hold = mon[m].hold
                   /\ mon'[m].length = mon[m].length /\ mon'[m].old = mon[m].old /\ mon'[m].ceph = FALSE
                   /\ mon'[m].heard = IF m = l THEN [n \in Monitors |-> IF n \in q \ {l} THEN Longest ELSE 0] ELSE AllZero
  BY DEF Elect, Fresh
<1>4. \A m \in q : DOMAIN mon'[m] = MonitorFields BY DEF Elect, Fresh, MonitorFields
<1>5. Shape' BY <1>1, <1>3, <1>4 DEF Shape, AllZero, Extremes
<1>6. Elects(l, q, last, top)
  BY <1>q, <1>last, <1>top, <1>1, <1>2, <1>3 DEF Elects, Leaves, OthersStay, SameLease, SameHolds, SameLengths
<1> QED BY <1>5, <1>6

\* The new quorum meets the majority that has the newest version, and the quorum of each leader that can still commit.
LEMMA ElectKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW q \in SUBSET Monitors, Elect(l, q) PROVE LeaseInv'
<1>does. PICK last, top \in Monitors : Elects(l, q, last, top) /\ Shape' BY ElectEffect
<1>leaves. Leaves(q) BY <1>does DEF Elects
<1>readers. \A m \in Monitors : /\ m \notin q /\ mon[m].leads /\ MayLease(m)' => MayLease(m)
                                /\ HasGrant(m)' => m \notin q /\ HasGrant(m)
  BY <1>leaves, FewerReaders
<1> USE <1>does DEF Elects, Leaves, OthersStay, SameLease, Types, Larger
<1>1. Types' /\ LengthCovers' BY DEF SameHolds, SameLengths, LengthCovers
<1>2. Terms' BY DEF InMajority, OneQuorum, NoReturn
<1>3. GuardsStay BY DEF GuardsStay, Guards, SameHolds, InMajority
<1>grows. \A m \in Monitors : mon'[m].accepted >= mon[m].accepted OBVIOUS
<1>4. InOrder' /\ WithLeader' BY DEF InOrder, WithLeader, InMajority
<1>5. AcceptsAreKept' /\ NewestIsKept' BY <1>grows DEF AcceptsAreKept, NewestIsKept, MajoritySets
<1>from. /\ ReadsFrom(l)' \in Nat /\ mon[top].accepted <= ReadsFrom(l)'
         /\ \A m \in Monitors : m \notin q => ReadsFrom(m)' = ReadsFrom(m)
  BY DEF ReadsFrom, InOrder
<1>newest. newest <= mon[top].accepted BY DEF NewestIsKept, MajoritiesMeet
<1>late. ASSUME NEW k \in Monitors, k \notin q, mon[k].leads, MayCommit(k)'
         PROVE MayCommit(k) /\ mon[k].version < mon[top].accepted
  <2>1. PICK n \in Monitors : n \in q /\ n \in mon[k].quorum BY <1>late DEF MajoritiesMeet, InMajority
  <2>2. n \in mon[k].acceptedBy /\ MayCommit(k) BY <1>late, <2>1 DEF MayCommit, InMajority
  <2> QED BY <1>late, <2>1, <2>2 DEF AcceptsAreKept
<1>6. ReadersAreCurrent' BY <1>readers, <1>from, <1>newest DEF ReadersAreCurrent
<1>7. LateCommitsAreKnown' BY <1>readers, <1>from, <1>late DEF LateCommitsAreKnown, InMajority
<1>8. Backing'
  <2> HIDE DEF Elects, Leaves
  <2> QED BY <1>leaves, <1>3, BackingStays
<1> QED BY <1>1, <1>2, <1>4, <1>5, <1>6, <1>7, <1>8

\* By LengthCovers, no wait becomes shorter.
LEMMA RestartKeeps == ASSUME Facts, LeaseInv, NEW r \in Monitors, NEW old \in BOOLEAN, Restart(r, old) PROVE LeaseInv'
<1>does. /\ epoch' = epoch /\ newest' = newest /\ Leaves({r}) /\ OthersStay({r}) /\ SameLengths
         /\ mon'[r].epoch = 0 /\ mon'[r].quorum = {} /\ ~ mon'[r].leads /\ mon'[r].acceptedBy = {}
         /\ mon'[r].version = mon[r].version /\ mon'[r].accepted = mon[r].accepted
         /\ \A m, n \in Monitors : mon'[m].hold[n] = IF m # r THEN mon[m].hold[n] ELSE IF n = r THEN 0 ELSE Wait(mon[r].length)
  BY DEF Restart, Fresh, Relevant, Strict, Mutant, Shape, Leaves, OthersStay, SameLease, SameLengths
<1>1. Shape' BY DEF Restart, Fresh, Relevant, AllZero, Strict, Shape, MonitorFields
<1>readers. \A m \in Monitors : /\ m # r /\ mon[m].leads /\ MayLease(m)' => MayLease(m)
                                /\ HasGrant(m)' => m # r /\ HasGrant(m)
  BY <1>does, FewerReaders
<1> USE <1>does DEF Leaves, OthersStay, SameLease, Types
<1>2. Types' /\ LengthCovers' BY DEF SameLengths, LengthCovers, WaitType
<1>3. Terms' BY DEF InMajority, OneQuorum, NoReturn
<1>4. GuardsStay BY DEF GuardsStay, Guards, LengthCovers, WaitType
<1>5. Values' BY DEF InOrder, WithLeader, AcceptsAreKept, NewestIsKept, MajoritySets, InMajority
<1>6. \A m \in Monitors : m # r => ReadsFrom(m)' = ReadsFrom(m) /\ (mon[m].leads /\ MayCommit(m)' => MayCommit(m))
  BY DEF ReadsFrom, MayCommit, InMajority
<1>7. Currency' BY <1>readers, <1>6 DEF ReadersAreCurrent, LateCommitsAreKnown
<1>8. Backing'
  <2> HIDE DEF Leaves
  <2> QED BY <1>4, BackingStays
<1> QED BY <1>1, <1>2, <1>3, <1>5, <1>7, <1>8

LEMMA InitHolds == ASSUME Facts, Init PROVE LeaseInv
<1>1. /\ net = {} /\ newest = 0 /\ epoch = 0
      /\ \A m \in Monitors : /\ mon[m].version = 0 /\ mon[m].accepted = 0 /\ mon[m].acceptedBy = {}
                             /\ mon[m].epoch = 0 /\ mon[m].quorum = {} /\ ~ mon[m].leads
                             /\ mon[m].lease = 0 /\ mon[m].asked = 0 /\ mon[m].ackedBy = {}
                             /\ mon[m].length \in Nat /\ \A n \in Monitors : mon[m].hold[n] = 0
  BY DEF Init, Fresh, AllZero, Extremes
<1>2. Shape BY DEF Init, Fresh, AllZero, Strict, Shape, MonitorFields
<1>3. Types /\ Terms /\ LengthCovers BY <1>1 DEF Types, InMajority, OneQuorum, NoReturn, LengthCovers, WaitType
<1>4. Values BY <1>1 DEF InOrder, WithLeader, AcceptsAreKept, NewestIsKept, MajoritySets
<1>5. Backing BY <1>1, NoTimeIsGuarded DEF Backing, Roles, LeasesAreGuarded, GrantsAreGuarded, AcksGuard
<1>6. Currency BY <1>1 DEF ReadersAreCurrent, LateCommitsAreKnown, HasGrant
<1> QED BY <1>2, <1>3, <1>4, <1>5, <1>6
=============================================================================
