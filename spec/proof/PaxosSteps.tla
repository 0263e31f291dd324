----------------------------- MODULE PaxosSteps -----------------------------
(* Each action of LoosePaxos keeps the invariant. *)
EXTENDS PaxosRecovery

USE DEF Numbers, Versions, Values

\* The next state has a history too, and the observer's log only grows.
Keeps == \E J : Explains(J)' /\ DecidedLog(J, chosen) /\ Len(chosen) <= Len(chosen')

\* The observer takes any log that is longer than its own, so those must have one length.
LEMMA PartsSuffice ==
  ASSUME NEW H, Explains(H), NEW J, HistoryOK(J), Grows(H, J), J.disk = disk', DOMAIN mon' = Ranks, DOMAIN outbox' = Ranks,
         \A m \in Ranks : NodeOK(J, m, mon'[m], outbox'[m]), NetOK(J, net'), NEW ack, Observe(ack),
         \A m, n \in Ranks : Last(mon'[m].store) > Len(chosen) /\ Last(mon'[n].store) > Len(chosen)
                               => Last(mon'[m].store) = Last(mon'[n].store)
  PROVE Keeps
<1> DecidedLog(J, chosen) /\ Len(chosen) \in Nat BY DecidedStays DEF Explains, DecidedLog
<1> \A m \in Ranks : DecidedLog(J, mon'[m].store.log) /\ Last(mon'[m].store) \in Nat
  BY StoreIsNumeric DEF NodeOK, MonOK, StoreOK, Numeric
<1> DecidedLog(J, chosen') /\ Len(chosen) <= Len(chosen') /\ \A m \in Ranks : Last(mon'[m].store) <= Len(chosen')
  <2> \/ chosen' = chosen /\ \A m \in Ranks : Last(mon'[m].store) <= Len(chosen)
      \/ \E m \in Ranks : Last(mon'[m].store) > Len(chosen) /\ chosen' = mon'[m].store.log
    BY DEF Observe
  <2> QED BY DEF Last
<1> QED BY DEF Keeps, Explains

LEMMA OneNodeChanges ==
  ASSUME NEW H, Explains(H), NEW m \in Ranks, NEW J, Continues(H, J, m), J.disk = disk', NEW s, NEW box, NodeOK(J, m, s, box),
         mon' = [mon EXCEPT ![m] = s], outbox' = [outbox EXCEPT ![m] = box], NetOK(J, net'), NEW ack, Observe(ack)
  PROVE Keeps
<1> Len(chosen) \in Nat /\ \A n \in Ranks : Last(mon[n].store) \in Nat
  BY StoreIsNumeric DEF Explains, DecidedLog, NodeOK, MonOK, Numeric
<1> /\ DOMAIN mon' = Ranks /\ DOMAIN outbox' = Ranks /\ mon'[m] = s /\ outbox'[m] = box
    /\ \A n \in Ranks : n # m => mon'[n] = mon[n] /\ outbox'[n] = outbox[n] /\ ~ (Last(mon[n].store) > Len(chosen))
  BY DEF Explains
<1> \A n \in Ranks : n # m => NodeOK(J, n, mon[n], outbox[n]) BY MonStays, BoxStays DEF Explains, NodeOK, Continues
<1> QED BY PartsSuffice DEF Continues

LEMMA ApplyStepKeeps ==
  ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW J, Continues(H, J, m), J.disk = disk', NEW step, NEW network, NEW box,
         NetOK(H, network), NodeOK(J, m, step.mon, box \o step.out), ApplyStep(m, step, network, box)
  PROVE Keeps
<1> DEFINE all == box \o step.out
           row == Enqueued(network[m], all, FirstDurable(all))
<1> /\ mon' = [mon EXCEPT ![m] = step.mon] /\ outbox' = [outbox EXCEPT ![m] = Retained(all, FirstDurable(all))]
    /\ net' = WithoutStale([network EXCEPT ![m] = row], mon') /\ Observe(step.ack)
  BY DEF ApplyStep
<1> NetOK(J, network) /\ HistoryOK(J) BY NetStays DEF Continues
<1> NodeOK(J, m, step.mon, Retained(all, FirstDurable(all))) /\ RowOK(J, m, row) BY MessagesLeave DEF NetOK
<1> NetOK(J, [network EXCEPT ![m] = row]) BY DEF NetOK
<1> QED BY WithoutStaleKeeps, OneNodeChanges

LEMMA OutputsAreAppended ==
  ASSUME NEW H, NEW m \in Ranks, NEW s, NEW box, BoxOK(H, m, H.disk[m], box, Ahead(s)), Last(H.disk[m]) <= Last(s.store),
         Last(s.store) \in Nat, HistoryOK(H), NEW step, Handles(H, m, s, step)
  PROVE NodeOK(H, m, step.mon, box \o step.out)
<1> BoxOK(H, m, H.disk[m], box \o step.out, Ahead(step.mon)) BY BoxesJoin DEF Handles, Outputs
<1> QED BY DisksAreNumeric, StoreIsNumeric DEF NodeOK, Handles, MonOK, Numeric, NumericDisks

LEMMA NodeFacts ==
  ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks
  PROVE /\ HistoryOK(H) /\ NetOK(H, net) /\ H.disk = disk /\ MonOK(H, m, mon[m]) /\ StoreOK(H, m, H.disk[m])
        /\ BoxOK(H, m, H.disk[m], outbox[m], Ahead(mon[m])) /\ Advances(H.disk[m], Ahead(mon[m]))
        /\ Last(H.disk[m]) <= Last(mon[m].store) /\ Last(mon[m].store) \in Nat
        /\ mon[m].mode \in {"electing", "leader.recovering"} => Advances(H.disk[m], mon[m].store)
<1> HistoryOK(H) /\ NetOK(H, net) /\ H.disk = disk /\ NodeOK(H, m, mon[m], outbox[m]) BY DEF Explains
<1> QED BY BoxAdvances, MonIsTyped DEF NodeOK, HistoryOK, DisksOK, Numeric

\* A handler runs, and the disk stays as it is.
LEMMA HandlerKeeps ==
  ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW step, NEW network, NetOK(H, network),
         ApplyStep(m, step, network, outbox[m]), disk' = disk, Handles(H, m, mon[m], step) \/ HandlesLater(H, m, mon[m], step)
  PROVE Keeps
<1> PICK J : Continues(H, J, m) /\ J.disk = H.disk /\ Handles(J, m, mon[m], step) BY HandlesNow DEF HandlesLater, Explains
<1> NodeOK(J, m, step.mon, outbox[m] \o step.out) BY NodeFacts, BoxStays, OutputsAreAppended DEF Continues
<1> J.disk = disk' BY DEF Explains
<1> QED BY ApplyStepKeeps

-----------------------------------------------------------------------------
(* Messages *)

LEMMA OldestLeaves ==
  ASSUME NEW H, NetOK(H, net), NEW m \in Ranks, NEW n \in Ranks, net[m][n] # <<>>
  PROVE NetOK(H, [net EXCEPT ![m][n] = Tail(@)]) /\ Oldest(m, n) \in InTransit(H, m, n)
<1>1. RowOK(H, m, net[m]) BY DEF NetOK
<1>2. net[m][n] \in Seq(InTransit(H, m, n)) BY <1>1 DEF RowOK
<1>3. Tail(net[m][n]) \in Seq(InTransit(H, m, n)) /\ Oldest(m, n) \in InTransit(H, m, n) BY <1>2 DEF Oldest
<1>4. \A queue \in Seq(InTransit(H, m, n)) : RowOK(H, m, [net[m] EXCEPT ![n] = queue]) BY ONLY <1>1, n \in Ranks DEF RowOK
<1>5. RowOK(H, m, [net[m] EXCEPT ![n] = Tail(@)]) BY <1>3, <1>4
<1>6. NetOK(H, [net EXCEPT ![m][n] = Tail(@)]) BY <1>5 DEF NetOK
<1> QED BY <1>3, <1>6

\* What the receiver knows of a message. If its handler preserves the invariant of that monitor, the step keeps the
\* invariant.
LEMMA Arrival ==
  ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, NEW op, NEW modes, Arrives(m, n, op, modes),
         NEW step, Handled(m, n, step)
  PROVE /\ HistoryOK(H) /\ MonOK(H, n, mon[n]) /\ mon[n].mode \in modes /\ Oldest(m, n).op = op
        /\ Oldest(m, n) \in InTransit(H, m, n) /\ Oldest(m, n) \in Messages /\ Sent(H, m, Oldest(m, n))
        /\ Handles(H, n, mon[n], step) \/ HandlesLater(H, n, mon[n], step) => Keeps
<1> NetOK(H, [net EXCEPT ![m][n] = Tail(@)]) /\ Oldest(m, n) \in InTransit(H, m, n) BY OldestLeaves DEF Arrives, Explains
<1> QED BY NodeFacts, HandlerKeeps DEF Arrives, Handled, InTransit

LEMMA HandleCollectKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleCollect(m, n) PROVE Keeps
BY Arrival, OnCollectHandles DEF HandleCollect

LEMMA HandleLastKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleLast(m, n) PROVE Keeps
BY Arrival, NodeFacts, OnLastHandles DEF HandleLast

LEMMA HandleBeginKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleBegin(m, n) PROVE Keeps
BY Arrival, OnBeginHandles DEF HandleBegin

LEMMA HandleAcceptKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleAccept(m, n) PROVE Keeps
BY Arrival, OnAcceptHandles DEF HandleAccept

LEMMA HandleCommitKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleCommit(m, n) PROVE Keeps
BY Arrival, OnCommitHandles DEF HandleCommit

LEMMA HandleLeaseKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleLease(m, n) PROVE Keeps
BY Arrival, OnLeaseHandles DEF HandleLease

LEMMA HandleLeaseAckKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, HandleLeaseAck(m, n) PROVE Keeps
BY Arrival, OnLeaseAckHandles DEF HandleLeaseAck

LEMMA NetworkKeeps ==
  ASSUME NEW H, Explains(H), NEW m \in Ranks, NEW n \in Ranks, Ignore(m, n) \/ Lose(m, n) \/ Shuffle(m, n) PROVE Keeps
<1> Shuffle(m, n) => NetOK(H, net')
  <2> DEFINE old == { net[m][n][i] : i \in 1 .. Len(net[m][n]) }
  <2> SUFFICES ASSUME NEW queue \in Seq(old), net' = [net EXCEPT ![m][n] = queue] PROVE NetOK(H, net') BY DEF Shuffle
  <2> NetOK(H, net) /\ net[m][n] \in Seq(InTransit(H, m, n)) BY DEF Explains, NetOK, RowOK
  <2> queue \in Seq(InTransit(H, m, n))
    <3>1. old \subseteq InTransit(H, m, n) OBVIOUS
    <3> HIDE DEF old
    <3> QED BY ONLY <3>1, queue \in Seq(old)
  <2> HIDE DEF old
  <2> RowOK(H, m, net[m]) BY DEF NetOK
  <2> RowOK(H, m, [net[m] EXCEPT ![n] = queue]) BY DEF RowOK
  <2> QED BY DEF NetOK
<1> NetOK(H, net') /\ UNCHANGED <<mon, disk, outbox, chosen>> BY OldestLeaves DEF Ignore, Lose, Shuffle, Explains
<1> Len(chosen) \in Nat BY DEF Explains, DecidedLog
<1> QED BY DEF Keeps, Explains

-----------------------------------------------------------------------------
(* A monitor's own events *)

LEMMA ProposeKeeps == ASSUME Facts, Counters, NEW H, Explains(H), NEW m \in Ranks, NEW trims, Propose(m, trims) PROVE Keeps
<1> DEFINE value == IF trims THEN TrimValue(proposals + 1, Last(mon[m].store)) ELSE proposals + 1
<1> value \in Nat /\ value > 0 BY NodeFacts DEF Counters, TrimValue
<1> mon[m].mode = "leader.active" /\ ApplyStep(m, OnPropose(m, mon[m], value), net, outbox[m]) /\ disk' = disk BY DEF Propose
<1> HIDE DEF value
<1> QED BY NodeFacts, OnProposeHandles, HandlerKeeps

LEMMA CommitWrittenKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, CommitWritten(m) PROVE Keeps
BY NodeFacts, OnCommitWrittenHandles, HandlerKeeps DEF CommitWritten, Writing

LEMMA RefreshDoneKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, RefreshDone(m) PROVE Keeps
BY NodeFacts, OnRefreshDoneHandles, HandlerKeeps DEF RefreshDone

LEMMA LeaseRenewKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, LeaseRenewTimeout(m) PROVE Keeps
BY NodeFacts, ExtendLeaseHandles, HandlerKeeps DEF LeaseRenewTimeout

LEMMA BootstrapKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, Bootstrap(m) PROVE Keeps
BY NodeFacts, RestartHandles, HandlerKeeps DEF Bootstrap

LEMMA LeadKeeps ==
  ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW e \in Nat, NEW quorum \in Quorums, Lead(m, e, quorum) PROVE Keeps
BY NodeFacts, LeaderInitHandles, HandlerKeeps DEF Lead, Alone

LEMMA FollowKeeps ==
  ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW e \in Nat, NEW leader, NEW quorum, Follow(m, e, leader, quorum) PROVE Keeps
BY NodeFacts, PeonInitHandles, HandlerKeeps DEF Follow, Alone

LEMMA LeaseIsIrrelevant ==
  ASSUME NEW H, NEW m, NEW s, NEW box, NodeOK(H, m, s, box), NEW lease
  PROVE NodeOK(H, m, [s EXCEPT !.lease = lease], box) /\ [s EXCEPT !.lease = lease].store = s.store
<1> SameRole(s, [s EXCEPT !.lease = lease]) BY DEF NodeOK, MonOK, IsMon, SameRole
<1> QED BY SameRoleIsOK DEF NodeOK

LEMMA LeaseExpireKeeps == ASSUME NEW H, Explains(H), NEW m \in Ranks, LeaseExpire(m) PROVE Keeps
<1> /\ \A n \in Ranks : NodeOK(H, n, mon'[n], outbox[n]) /\ mon'[n].store = mon[n].store
    /\ DOMAIN mon' = Ranks /\ Len(chosen) \in Nat /\ UNCHANGED <<disk, outbox, net, chosen>>
  BY LeaseIsIrrelevant DEF LeaseExpire, Explains, DecidedLog
<1> QED BY DEF Keeps, Explains

-----------------------------------------------------------------------------
(* The disk *)

\* A leader that writes a commit has no durable write behind it. The own accept of a leader is a new vote under its number, so
\* it is the one for the current proposal.
LEMMA DurableKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW own \in BOOLEAN, Durable(m, own) PROVE Keeps
<1> DEFINE s == mon[m]
           box == outbox[m]
           end == FirstDurable(box)
           store == WrittenAll(disk[m], box, end)
           rest == SubSeq(box, end + 1, Len(box))
           step == IF own THEN Accepted(s, m) ELSE Step(s, <<>>)
<1> end > 0 /\ (own => IsOwnAccept(s, box[end])) /\ disk' = [disk EXCEPT ![m] = store] /\ ApplyStep(m, step, net, rest)
  BY DEF Durable
<1> /\ HistoryOK(H) /\ NetOK(H, net) /\ H.disk = disk /\ MonOK(H, m, s) /\ StoreOK(H, m, disk[m])
    /\ BoxOK(H, m, disk[m], box, Ahead(s))
  BY NodeFacts
<1> end \in 1 .. Len(box) /\ IsDurable(box[end]) BY GateIsFirst DEF BoxOK
<1> StoreOK(H, m, store) /\ Advances(disk[m], store) /\ Effect(disk[m], box[end], store) /\ BoxOK(H, m, store, rest, Ahead(s))
  BY WritesUpTo
<1> HIDE DEF store, rest, end, step
<1> Numeric(disk[m]) /\ Numeric(store) /\ Numeric(s.store) /\ Advances(store, Ahead(s))
  BY StoreIsNumeric, BoxAdvances DEF MonOK
<1> s.mode \in Updating \/ s.mode \in Writing =>
      /\ s.store.acceptedPn <= disk[m].acceptedPn
      /\ Proposing(H, m, s.store.acceptedPn, Last(s.store), s.quorum, s.acceptedBy)
  BY DEF MonOK, Leads, Proposing, Replied, LeaderModes, Updating, Writing
<1> Last(store) <= Last(s.store)
  <2> CASE s.mode \in Writing
    BY WrittenIsDecided DEF Effect, Advances, UpTo, Numeric
  <2> QED BY DEF Ahead, Advances, UpTo, Numeric
<1> PICK J : Continues(H, J, m) /\ NoneBy(H, J, m) /\ J.disk = disk' /\ J.disk[m] = store BY DiskAdvances
<1> HistoryOK(J) /\ MonOK(J, m, s) /\ BoxOK(J, m, store, rest, Ahead(s)) BY MonStays, BoxStays DEF Continues
<1> ASSUME own PROVE s.mode \in Updating /\ Voted(J, m, s.store.acceptedPn, Last(s.store))
  <2> s.mode \in Updating /\ Ahead(s) = s.store /\ box[end].kind = "accept" /\ box[end].epoch # 0
    BY DEF IsOwnAccept, Ahead, Updating, Writing
  <2> /\ store.accepted.pn = s.store.acceptedPn /\ store.accepted.pn > 0
      /\ ~ UpTo(Last(store), store.accepted.pn, Last(disk[m]), disk[m].accepted.pn)
    BY DEF Effect, Advances, Numeric
  <2> Last(store) = Last(s.store)
    BY DEF StoreOK, Proposing, HistoryOK, DisksCoverVotes, Numeric
  <2> QED BY DEF HistoryOK, DisksAreVotes
<1> Handles(J, m, s, step) BY AcceptedHandles, NothingHappens DEF step
<1> NodeOK(J, m, step.mon, rest \o step.out) BY OutputsAreAppended DEF Numeric
<1> QED BY ApplyStepKeeps

LEMMA CrashKeeps == ASSUME Facts, NEW H, Explains(H), NEW m \in Ranks, NEW kept \in Nat, Crash(m, kept) PROVE Keeps
<1> DEFINE store == WrittenAll(disk[m], WritesOf(outbox[m]), kept)
<1> /\ kept <= Len(WritesOf(outbox[m])) /\ disk' = [disk EXCEPT ![m] = store] /\ mon' = [mon EXCEPT ![m] = Electing(store)]
    /\ outbox' = [outbox EXCEPT ![m] = <<>>] /\ Observe(0)
  BY DEF Crash
<1> StoreOK(H, m, store) /\ Advances(H.disk[m], store) /\ HistoryOK(H) /\ H.disk = disk BY NodeFacts, WritesThatACrashKeeps
<1> HIDE DEF store
<1> PICK J : Continues(H, J, m) /\ J.disk = disk' /\ J.disk[m] = store BY DiskAdvances
<1> StoreOK(J, m, store) BY StoreStays DEF Continues
<1> NodeOK(J, m, Electing(store), <<>>) BY ElectingIsOK, NoOutputs, StoreIsNumeric DEF NodeOK, Outputs, Numeric
<1> NetOK(H, net')
  <2>1. \A n \in Ranks : RowOK(H, n, net[n]) BY ONLY Explains(H) DEF Explains, NetOK
  <2>2. \A n, row : RowOK(H, n, row) => RowOK(H, n, [row EXCEPT ![m] = <<>>]) BY ONLY m \in Ranks DEF RowOK
  <2> QED BY ONLY <2>1, <2>2, Crash(m, kept) DEF Crash, NetOK
<1> NetOK(J, net') BY NetStays DEF Continues
<1> QED BY OneNodeChanges

-----------------------------------------------------------------------------
(* An election: each member leaves its quorum and enters the new one. It gains at most the version that it was writing. *)

Entered(m, leader, quorum) ==
  IF m = leader THEN LeaderInit(m, Restart(m, mon[m]).mon, Newest + 2, quorum)
  ELSE PeonInit(Restart(m, mon[m]).mon, Newest + 2, leader, quorum)
Queued(m, leader, quorum) == outbox[m] \o Restart(m, mon[m]).out \o Entered(m, leader, quorum).out

LEMMA MemberEnters ==
  ASSUME Facts, Counters, NEW H, Explains(H), NEW leader, NEW quorum \in Quorums, NEW m \in Ranks, m \in quorum
  PROVE /\ NodeOK(H, m, Entered(m, leader, quorum).mon, Queued(m, leader, quorum))
        /\ Last(Entered(m, leader, quorum).mon.store) <= Last(mon[m].store) + 1
<1> DEFINE left == Restart(m, mon[m])
           begun == Entered(m, leader, quorum)
<1> /\ HistoryOK(H) /\ Handles(H, m, mon[m], left) /\ left.mon.mode = "electing" /\ Advances(H.disk[m], left.mon.store)
    /\ Last(left.mon.store) <= Last(mon[m].store) + 1
  BY NodeFacts, RestartHandles
<1> NodeOK(H, m, left.mon, outbox[m] \o left.out) BY NodeFacts, OutputsAreAppended
<1> MonOK(H, m, left.mon) /\ Last(left.mon.store) \in Nat /\ Newest + 2 \in Nat
  BY MonIsTyped DEF Handles, Numeric, Counters, Newest
<1> Handles(H, m, left.mon, begun) /\ Last(begun.mon.store) = Last(left.mon.store)
  BY LeaderInitHandles, PeonInitHandles DEF Entered
<1> QED BY OutputsAreAppended DEF NodeOK, Queued

LEMMA ElectKeeps ==
  ASSUME Facts, Counters, NEW H, Explains(H), NEW leader, NEW quorum \in Quorums, Elect(leader, quorum) PROVE Keeps
<1> DEFINE All(m) == Queued(m, leader, quorum)
<1> PICK joined, ack :
      /\ DOMAIN mon' = Ranks /\ DOMAIN outbox' = Ranks /\ DOMAIN joined = Ranks
      /\ net' = WithoutStale(joined, mon') /\ disk' = disk /\ Observe(ack)
      /\ \A m \in Ranks :
           IF m \in quorum
           THEN /\ mon'[m] = Entered(m, leader, quorum).mon /\ outbox'[m] = Retained(All(m), FirstDurable(All(m)))
                /\ joined[m] = Enqueued(net[m], All(m), FirstDurable(All(m)))
           ELSE mon'[m] = [mon[m] EXCEPT !.lease = @ /\ LeasesOutlast] /\ outbox'[m] = outbox[m] /\ joined[m] = net[m]
  BY DEF Elect, Entered, Queued
<1> HistoryOK(H) /\ H.disk = disk' /\ Len(chosen) \in Nat BY DEF Explains, DecidedLog
<1> ASSUME NEW m \in Ranks
    PROVE NodeOK(H, m, mon'[m], outbox'[m]) /\ RowOK(H, m, joined[m]) /\ Last(mon'[m].store) \in 0 .. Len(chosen) + 1
  <2> NodeOK(H, m, mon[m], outbox[m]) /\ RowOK(H, m, net[m]) /\ Last(mon[m].store) <= Len(chosen) BY DEF Explains, NetOK
  <2> NodeOK(H, m, mon'[m], outbox'[m]) /\ RowOK(H, m, joined[m])
      /\ (mon'[m].store = mon[m].store \/ Last(mon'[m].store) <= Last(mon[m].store) + 1)
    <3>1. CASE m \in quorum
      <4>1. NodeOK(H, m, mon'[m], All(m)) /\ Last(mon'[m].store) <= Last(mon[m].store) + 1 BY <3>1, MemberEnters
      <4> QED BY <3>1, <4>1, MessagesLeave
    <3>2. CASE m \notin quorum BY <3>2, LeaseIsIrrelevant
    <3> QED BY <3>1, <3>2
  <2> QED BY StoreIsNumeric DEF NodeOK, MonOK, Numeric
<1> NetOK(H, joined) BY DEF NetOK
<1> NetOK(H, net') /\ Grows(H, H) BY WithoutStaleKeeps, ContinuesItself
<1> QED BY PartsSuffice
=============================================================================
