----------------------------- MODULE PaxosSafety -----------------------------
(* PaxosInv is inductive, and implies the properties. *)
EXTENDS PaxosSteps

USE DEF Numbers, Versions, Values

(* As in MCMonPaxos. *)

IsPrefix(a, b) == Len(a) <= Len(b) /\ a = SubSeq(b, 1, Len(a))

OneValue == \A m \in Ranks : IsPrefix(mon[m].store.log, chosen) /\ IsPrefix(disk[m].log, chosen)

Holds(store, v, value) ==
  \/ Last(store) >= v /\ store.log[v] = value
  \/ Last(store) = v - 1 /\ store.accepted.value = value

CommittedIsOnDisks ==
  \A v \in 1 .. Len(chosen) : Majority({ m \in Ranks : Holds(disk[m], v, chosen[v]) })

ChosenGrows == [][ IsPrefix(chosen, chosen') ]_vars

-----------------------------------------------------------------------------

LEMMA ShorterIsPrefix ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW a, NEW b, DecidedLog(H, a), DecidedLog(H, b), Len(a) <= Len(b) PROVE IsPrefix(a, b)
<1> a \in Seq(Nat) /\ b \in Seq(Nat) /\ Len(a) <= Len(b) BY DEF DecidedLog
<1> \A v \in 1 .. Len(a) : a[v] = b[v] BY DecidedOnce
<1> SubSeq(b, 1, Len(a)) \in Seq(Nat) /\ Len(SubSeq(b, 1, Len(a))) = Len(a) OBVIOUS
<1> QED BY DEF IsPrefix

LEMMA PaxosInitHolds == ASSUME Init PROVE PaxosInv
<1> DEFINE H == [disk |-> disk, proposals |-> {}, votes |-> {}]
<1> H.disk = disk /\ \A a, b, c : ~ Proposed(H, a, b, c) /\ ~ Voted(H, a, b, c) BY DEF Proposed, Voted
<1> HIDE DEF H
<1> /\ EmptyStore \in Stores /\ EmptyStore.log = <<>> /\ Last(EmptyStore) = 0 /\ EmptyStore.acceptedPn = 0
    /\ EmptyStore.accepted.pn = 0 /\ EmptyStore.accepted.value = 0
  BY DEF EmptyStore, Stores, Nothing, NoValue, Last
<1> /\ DOMAIN disk = Ranks /\ DOMAIN mon = Ranks /\ DOMAIN outbox = Ranks /\ chosen = <<>> /\ Counters
    /\ \A m \in Ranks : disk[m] = EmptyStore /\ mon[m] = Electing(EmptyStore) /\ outbox[m] = <<>>
  BY DEF Init, Counters
<1> DecidedLog(H, <<>>) /\ \A m : StoreOK(H, m, EmptyStore) BY DEF StoreOK, DecidedLog, IsUsed
<1> HistoryOK(H) BY DEF HistoryOK, OneProposal, ProposalsAreSafe, DisksCoverVotes, DisksAreVotes, DisksOK
<1> NetOK(H, net)
  <2>1. \A m : RowOK(H, m, [n \in Ranks |-> <<>>]) BY ONLY TRUE DEF RowOK
  <2> QED BY ONLY <2>1, Init DEF Init, NetOK
<1> \A m \in Ranks : NodeOK(H, m, mon[m], outbox[m]) /\ Last(mon[m].store) <= Len(chosen)
  BY ElectingIsOK, NoOutputs DEF NodeOK, Outputs
<1> Explains(H) BY DEF Explains
<1> QED BY DEF PaxosInv

LEMMA PaxosNextKeeps == ASSUME Facts, PaxosInv, [LooseNext]_vars PROVE PaxosInv' /\ IsPrefix(chosen, chosen')
<1> PICK H : Counters /\ Explains(H) BY DEF PaxosInv
<1> DEFINE Goal == Keeps /\ Counters'
<1> UNCHANGED Bounds => Counters' BY DEF Bounds, Counters
<1> ASSUME NEW m \in Ranks, NEW n \in Ranks,
           \/ HandleCollect(m, n) \/ HandleLast(m, n) \/ HandleBegin(m, n) \/ HandleAccept(m, n)
           \/ HandleCommit(m, n) \/ HandleLease(m, n) \/ HandleLeaseAck(m, n)
    PROVE Goal
  <2> Keeps BY HandleCollectKeeps, HandleLastKeeps, HandleBeginKeeps, HandleAcceptKeeps, HandleCommitKeeps,
               HandleLeaseKeeps, HandleLeaseAckKeeps
  <2> QED BY DEF HandleCollect, HandleLast, HandleBegin, HandleAccept, HandleCommit, HandleLease, HandleLeaseAck, Handled
<1> \A m, n \in Ranks : Ignore(m, n) \/ Lose(m, n) \/ Shuffle(m, n) => Goal
  <2> \A m, n : Ignore(m, n) \/ Lose(m, n) \/ Shuffle(m, n) => Counters' BY DEF Ignore, Lose, Shuffle, Bounds, Counters
  <2> QED BY NetworkKeeps
<1> \A m \in Ranks :
      Durable(m, TRUE) \/ Durable(m, FALSE) \/ CommitWritten(m) \/ RefreshDone(m) \/ Bootstrap(m) \/ LeaseExpire(m) => Goal
  <2> \A m, own : Durable(m, own) \/ CommitWritten(m) \/ RefreshDone(m) \/ Bootstrap(m) \/ LeaseExpire(m) => Counters'
    BY DEF Durable, CommitWritten, RefreshDone, Bootstrap, LeaseExpire
  <2> QED BY DurableKeeps, CommitWrittenKeeps, RefreshDoneKeeps, BootstrapKeeps, LeaseExpireKeeps
<1> \A m \in Ranks :
      LeaseRenewTimeout(m) \/ (\E trims \in BOOLEAN : Propose(m, trims)) \/ (\E kept \in Nat : Crash(m, kept)) => Goal
  <2> \A m, x : LeaseRenewTimeout(m) \/ Propose(m, x) \/ Crash(m, x) => Counters'
    BY DEF LeaseRenewTimeout, Propose, Crash, Counters
  <2> QED BY LeaseRenewKeeps, ProposeKeeps, CrashKeeps
<1> ASSUME NEW m \in Ranks, NEW q \in Quorums
    PROVE Elect(m, q) \/ (\E e \in Nat : Lead(m, e, q) \/ \E leader \in Ranks : Follow(m, e, leader, q)) => Goal
  <2> Elect(m, q) => elections' = elections + 1 /\ proposals' = proposals BY DEF Elect
  <2> \A e, leader : Elect(m, q) \/ Lead(m, e, q) \/ Follow(m, e, leader, q) => Counters'
    BY DEF Lead, Follow, Alone, Counters
  <2> QED BY ElectKeeps, LeadKeeps, FollowKeeps
<1> UNCHANGED vars => Goal
  <2> Len(chosen) \in Nat BY DEF Explains, DecidedLog
  <2> QED BY DEF vars, Keeps, Explains, Counters
<1> Goal
  <2> HIDE DEF Goal
  <2> QED BY DEF LooseNext, Next, BeginWritten, Sync, CollectTimeout, AcceptTimeout, LeaseAckTimeout, LeaseTimeout, MaxWrites
<1> IsPrefix(chosen, chosen') BY ShorterIsPrefix DEF Keeps, Explains
<1> QED BY DEF Keeps, PaxosInv

\* A disk that has voted for a decided value has committed that version, or has accepted the same or a later proposal for it.
LEMMA PaxosInvariantSuffices == ASSUME Facts, PaxosInv PROVE OneValue /\ CommittedIsOnDisks
<1> PICK H : Explains(H) BY DEF PaxosInv
<1> HistoryOK(H) /\ H.disk = disk /\ DecidedLog(H, chosen) /\ Len(chosen) \in Nat BY DEF Explains, DecidedLog
<1> \A m \in Ranks : StoreOK(H, m, disk[m]) BY DEF HistoryOK, DisksOK
<1>1. ASSUME NEW m \in Ranks PROVE IsPrefix(mon[m].store.log, chosen) /\ IsPrefix(disk[m].log, chosen)
  <2>1. StoreOK(H, m, mon[m].store) /\ Last(disk[m]) <= Last(mon[m].store) /\ Last(mon[m].store) <= Len(chosen)
    BY DEF Explains, NodeOK, MonOK
  <2>2. DecidedLog(H, disk[m].log) /\ DecidedLog(H, mon[m].store.log) BY <2>1 DEF StoreOK
  <2>3. Last(disk[m]) \in Nat /\ Last(mon[m].store) \in Nat BY <2>1, StoreIsNumeric DEF Numeric
  <2>4. Len(disk[m].log) <= Len(chosen) /\ Len(mon[m].store.log) <= Len(chosen) BY <2>1, <2>3 DEF Last
  <2> QED BY <2>2, <2>4, ShorterIsPrefix
<1> OneValue BY <1>1 DEF OneValue
<1> ASSUME NEW v \in 1 .. Len(chosen) PROVE Majority({ m \in Ranks : Holds(disk[m], v, chosen[v]) })
  <2> v - 1 \in Nat /\ chosen[v] \in Nat /\ Decided(H, v, chosen[v]) BY DEF DecidedLog
  <2> PICK p \in Nat, Q \in Quorums : Proposed(H, p, v - 1, chosen[v]) /\ \A n \in Q : Voted(H, n, p, v - 1) BY DEF Decided
  <2> ASSUME NEW m \in Ranks, m \in Q PROVE Holds(disk[m], v, chosen[v])
    <3> StoreOK(H, m, disk[m]) /\ Numeric(disk[m]) BY StoreIsNumeric
    <3> p > 0 /\ UpTo(v - 1, p, Last(disk[m]), disk[m].accepted.pn) BY DEF HistoryOK, DisksCoverVotes
    <3> Last(disk[m]) >= v => disk[m].log[v] = chosen[v] BY DecidedOnce DEF StoreOK, Numeric, Last
    <3> Last(disk[m]) = v - 1 /\ p <= disk[m].accepted.pn => disk[m].accepted.value = chosen[v]
      BY LaterProposalsAgree DEF StoreOK, Numeric
    <3> QED BY DEF Holds, UpTo, Numeric
  <2> DEFINE S == { m \in Ranks : Holds(disk[m], v, chosen[v]) }
  <2> S \in SUBSET Ranks /\ Q \subseteq S BY DEF Facts, QuorumsAreRanks
  <2> Majority(S)
    <3> HIDE DEF S
    <3> QED BY DEF Facts, MoreIsMajority
  <2> QED OBVIOUS
<1> QED BY DEF CommittedIsOnDisks
=============================================================================
