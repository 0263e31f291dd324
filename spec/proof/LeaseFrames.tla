---------------------------- MODULE LeaseFrames -----------------------------
(* Most actions change few fields. These lemmas say which parts of LeaseInv that alone keeps. *)
EXTENDS LeaseAssumptions

USE DEF Facts, LeaseInv, Terms, Values, Backing, Currency

SameTerms ==
  /\ epoch' = epoch
  /\ \A m \in Monitors : mon'[m].epoch = mon[m].epoch /\ mon'[m].quorum = mon[m].quorum /\ mon'[m].leads = mon[m].leads
SameValues ==
  /\ newest' = newest
  /\ \A m \in Monitors : /\ mon'[m].version = mon[m].version /\ mon'[m].accepted = mon[m].accepted
                         /\ mon'[m].again = mon[m].again /\ mon'[m].acceptedBy = mon[m].acceptedBy
SameHolds == \A m, n \in Monitors : mon'[m].hold[n] = mon[m].hold[n]
SameLengths == \A m \in Monitors : mon'[m].length = mon[m].length
SameLease(m) == mon'[m].lease = mon[m].lease /\ mon'[m].asked = mon[m].asked /\ mon'[m].ackedBy = mon[m].ackedBy
SameLeases == \A m \in Monitors : SameLease(m)

LEMMA TermsStay == ASSUME Terms, SameTerms PROVE Terms'
BY DEF SameTerms, InMajority, OneQuorum, NoReturn

LEMMA ValuesStay == ASSUME Facts, Values, SameTerms, SameValues PROVE Values'
BY DEF SameTerms, SameValues, InOrder, WithLeader, AcceptsAreKept, NewestIsKept, MajoritySets

LEMMA NoTimeIsGuarded ==
  ASSUME Facts PROVE (\A n, ep : Guards(n, ep, 0)') /\ (\A ep : Guarded(ep, 0)') /\ (\A ep : Guarded(ep, 0))
BY DEF Guards, Guarded, MajoritySets

-----------------------------------------------------------------------------
(* Steps that change only leases and waits *)

\* No leader can get a lease that it could not get before, and a peon gets a grant only from a leader that may read.
NoNewReaders ==
  \A m \in Monitors :
    /\ mon[m].leads /\ MayLease(m)' => MayLease(m)
    /\ ~ mon[m].leads /\ HasGrant(m)' =>
         \/ HasGrant(m)
         \/ \E l \in Monitors : mon[l].leads /\ mon[l].epoch = mon[m].epoch /\ mon[l].lease > 0 /\ ~ mon[l].again

LEMMA LeaseStep == ASSUME Facts, LeaseInv, SameTerms, SameValues, NoNewReaders PROVE Terms' /\ Values' /\ Currency'
<1>1. \A m \in Monitors : ReadsFrom(m)' = ReadsFrom(m) /\ (MayCommit(m)' => MayCommit(m))
  BY DEF SameTerms, SameValues, ReadsFrom, MayCommit, Types
<1>2. \A l, m \in Monitors : mon[l].leads /\ mon[l].epoch = mon[m].epoch /\ mon[l].lease > 0 /\ ~ mon[l].again /\ ~ mon[m].leads
        => MayLease(l) /\ ReadsFrom(l) <= ReadsFrom(m) /\ ReadsFrom(l) \in Nat /\ ReadsFrom(m) \in Nat
  BY DEF MayLease, ReadsFrom, WithLeader, Types
<1>3. newest \in Nat /\ newest' = newest /\ \A m \in Monitors : mon[m].version \in Nat /\ mon'[m].version = mon[m].version
  BY DEF Types, SameValues
<1>4. ReadersAreCurrent' BY <1>1, <1>2, <1>3 DEF SameTerms, NoNewReaders, ReadersAreCurrent
<1>5. LateCommitsAreKnown' BY <1>1, <1>2, <1>3 DEF SameTerms, NoNewReaders, LateCommitsAreKnown
<1> QED BY <1>4, <1>5, TermsStay, ValuesStay

\* Whatever was guarded in an epoch that has members stays guarded.
GuardsStay ==
  \A n, m \in Monitors : \A ep, t \in Nat : ep > 0 /\ mon[m].epoch = ep /\ Guards(n, ep, t) => Guards(n, ep, t)'
GuardedStays ==
  \A m \in Monitors : \A ep, t \in Nat : ep > 0 /\ mon[m].epoch = ep /\ Guarded(ep, t) => Guarded(ep, t)'

LEMMA MajoritiesGuard == ASSUME Facts, GuardsStay PROVE GuardedStays
BY DEF GuardsStay, GuardedStays, Guarded, MajoritySets

LEMMA LongerHolds ==
  ASSUME Facts, Types, Types', SameTerms, SameValues, \A m, n \in Monitors : mon'[m].hold[n] >= mon[m].hold[n]
  PROVE GuardsStay /\ GuardedStays
<1>1. GuardsStay BY DEF GuardsStay, Guards, SameTerms, SameValues, Types, WaitType
<1> QED BY <1>1, MajoritiesGuard

\* Monitor n gives or acknowledges a lease of this length.
Notes(n, length) ==
  /\ \A m \in Monitors : mon'[m].length = IF m = n THEN Larger(mon[m].length, length) ELSE mon[m].length
  /\ \A m, o \in Monitors : mon'[m].hold[o] = IF m = n /\ o \in mon[n].quorum /\ o # n
                                              THEN Larger(mon[m].hold[o], Wait(length)) ELSE mon[m].hold[o]

LEMMA Noting ==
  ASSUME Facts, LeaseInv, Types', SameTerms, SameValues, NEW n \in Monitors, NEW length \in Nat, Notes(n, length)
  PROVE /\ LengthCovers' /\ GuardsStay /\ GuardedStays
        /\ \A ep, t \in Nat : ep > 0 /\ mon[n].epoch = ep /\ t <= length => Guards(n, ep, t)'
<1>1. ASSUME NEW m \in Monitors, NEW o \in Monitors PROVE mon'[m].hold[o] <= Wait(mon'[m].length)
  <2>1. mon[m].length \in Nat /\ mon[m].hold[o] \in Nat /\ mon[m].hold[o] <= Wait(mon[m].length) BY DEF Types, LengthCovers
  <2>2. /\ length <= mon[m].length => Wait(length) <= Wait(mon[m].length)
        /\ mon[m].length <= length => Wait(mon[m].length) <= Wait(length)
    BY <2>1 DEF WaitGrows
  <2> QED BY <2>1, <2>2 DEF Notes, Larger, WaitType
<1>2. \A m, o \in Monitors : mon'[m].hold[o] >= mon[m].hold[o] BY DEF Notes, Larger, Types, WaitType
<1>3. ASSUME NEW ep \in Nat, NEW t \in Nat, ep > 0, mon[n].epoch = ep, t <= length PROVE Guards(n, ep, t)'
  <2>0. LeastWait(t) <= Wait(length) /\ LeastWait(t) \in Nat /\ Wait(length) \in Nat BY <1>3 DEF WaitType, WaitGrows
  <2>1. \A m \in Monitors : m # n /\ mon[m].epoch = ep => mon'[n].hold[m] >= LeastWait(t)
    BY <1>3, <2>0 DEF Notes, Larger, Types, InMajority, OneQuorum
  <2>2. \A l \in Monitors : mon[l].epoch > ep => n \notin mon[l].acceptedBy BY <1>3 DEF Types, AcceptsAreKept, NoReturn
  <2> QED BY <2>1, <2>2 DEF Guards, SameTerms, SameValues
<1> QED BY <1>1, <1>2, <1>3, LongerHolds DEF LengthCovers

-----------------------------------------------------------------------------
(* Steps that give no lease *)

\* No message is sent. The monitors of the set leave their epoch and lose their leases; the others keep both.
Leaves(set) ==
  /\ net' \subseteq net
  /\ \A m \in Monitors :
       IF m \in set THEN /\ mon'[m].epoch = 0 \/ mon'[m].epoch > epoch
                         /\ mon'[m].lease = 0 /\ mon'[m].asked = 0 /\ mon'[m].ackedBy = {}
       ELSE mon'[m].epoch = mon[m].epoch /\ mon'[m].leads = mon[m].leads /\ SameLease(m)

LEMMA BackingStays == ASSUME Facts, LeaseInv, NEW set, Leaves(set), GuardsStay PROVE Backing'
<1> USE DEF Leaves, SameLease, Types
<1>1. GuardedStays BY MajoritiesGuard
<1>2. Roles' BY DEF Roles
<1>3. LeasesAreGuarded' BY <1>1, NoTimeIsGuarded DEF GuardedStays, LeasesAreGuarded, Roles
<1>4. GrantsAreGuarded' BY <1>1 DEF GuardedStays, GrantsAreGuarded
<1>5. AcksGuard' BY NoTimeIsGuarded DEF GuardsStay, AcksGuard, Roles, InMajority
<1> QED BY <1>2, <1>3, <1>4, <1>5

LEMMA FewerReaders ==
  ASSUME Facts, LeaseInv, NEW set, Leaves(set)
  PROVE \A m \in Monitors : /\ m \notin set /\ mon[m].leads /\ MayLease(m)' => MayLease(m)
                            /\ HasGrant(m)' => m \notin set /\ HasGrant(m)
<1> USE DEF Leaves, SameLease, Types
<1>1. \A n, l \in Monitors : l \notin set /\ mon[l].leads /\ Supports(n, l)' => Supports(n, l) BY DEF Supports, InMajority
<1>2. \A m \in Monitors : HasGrant(m)' => m \notin set /\ HasGrant(m) BY DEF HasGrant
<1> QED BY <1>1, <1>2 DEF MayLease, MajoritySets

\* A step that changes at most the stored lengths, and fields that the invariant does not use.
LEMMA QuietStep ==
  ASSUME Facts, LeaseInv, Shape', Types', LengthCovers', SameTerms, SameValues, SameHolds, SameLeases, net' = net
  PROVE LeaseInv'
<1>1. Leaves({}) BY DEF Leaves, SameTerms, SameLeases
<1>2. GuardsStay BY LongerHolds DEF SameHolds, Types
<1>3. NoNewReaders BY <1>1, FewerReaders DEF NoNewReaders
<1> QED BY <1>1, <1>2, <1>3, BackingStays, LeaseStep
=============================================================================
