--------------------------- MODULE PaxosAckSteps ----------------------------
(* A step of LoosePaxos acknowledges only a version that its monitor has committed. *)
EXTENDS PaxosAssumptions

AcksOwn(step) == {"mon", "ack"} \subseteq DOMAIN step /\ (step.ack = 0 \/ step.ack = Last(step.mon.store))

HasLog(s) == "store" \in DOMAIN s /\ "log" \in DOMAIN s.store

LEMMA StepAcks == \A s, out : AcksOwn(Step(s, out))
BY DEF AcksOwn, Step

LEMMA RestartAcks == \A m, s : AcksOwn(Restart(m, s))
<1> \A store : Electing(store).store = store BY DEF Electing
<1> QED BY DEF AcksOwn, Restart, Step

LEMMA CollectAcks == \A m, s, hint : AcksOwn(Collect(m, s, hint))
BY StepAcks DEF Collect

LEMMA OnLastAcks == ASSUME NEW m, NEW s, NEW from, NEW msg PROVE AcksOwn(OnLast(m, s, from, msg))
<1> \A set, x : x \in set /\ (\A y \in set : AcksOwn(y)) => AcksOwn(The(set)) BY DEF The
<1>2. \A t : AcksOwn(Recovered(m, t)) BY StepAcks DEF Recovered, Begin
<1>3. \A t : AcksOwn(ValidateLast(m, t, from, msg)) BY <1>2, CollectAcks, StepAcks DEF ValidateLast
<1>4. \A step, out : AcksOwn(step) => AcksOwn([step EXCEPT !.out = out]) BY DEF AcksOwn
<1> QED BY <1>3, <1>4, RestartAcks DEF OnLast

LEMMA OnRefreshDoneAcks == ASSUME NEW m, NEW s, HasLog(s), NEW newest PROVE AcksOwn(OnRefreshDone(m, s, newest))
BY DEF AcksOwn, OnRefreshDone, ExtendLease, Step, HasLog

LEMMA MaxIsMember == ASSUME Facts, NEW top \in Nat, NEW set \in SUBSET (0 .. top), NEW x \in set PROVE Max(set) \in set
<1> SUFFICES ASSUME \A n \in set : \E o \in set : n < o PROVE FALSE BY DEF Max
<1> DEFINE below == { i \in 0 .. top : \E o \in set : i < o }
<1>1. Inductive(below, top) BY DEF Inductive
<1>2. top \notin below OBVIOUS
<1> HIDE DEF below
<1> QED BY <1>1, <1>2 DEF Facts, Induction

\* What PaxosInv says about the logs.
LogsAreChosen ==
  /\ DOMAIN mon = Ranks /\ Len(chosen) \in Nat
  /\ \A m \in Ranks : HasLog(mon[m]) /\ Last(mon[m].store) \in 0 .. Len(chosen)

AcksChosen == acked' = acked \/ (acked' \in 0 .. Len(chosen') /\ acked' > acked)

LEMMA ElectAcks ==
  ASSUME Facts, LogsAreChosen, LogsAreChosen', NEW leader, NEW quorum \in Quorums, Elect(leader, quorum) PROVE AcksChosen
<1>1. quorum \subseteq Ranks /\ \E m \in Ranks : m \in quorum BY DEF Facts, QuorumsAreRanks, QuorumsMeet
<1>2. PICK left : /\ left = [m \in quorum |-> Restart(m, mon[m])]
                  /\ Observe(Max({ left[m].ack : m \in quorum }))
  BY DEF Elect
<1>3. ASSUME NEW m \in quorum PROVE left[m].ack \in 0 .. Len(chosen')
  <2> DEFINE s == Restart(m, mon[m]).mon
  <2>1. mon'[m] = LeaderInit(m, s, Newest + 2, quorum).mon \/ mon'[m] = PeonInit(s, Newest + 2, leader, quorum).mon
    BY <1>1 DEF Elect
  <2>2. HasLog(s)
    <3>1. HasLog(mon[m]) BY <1>1 DEF LogsAreChosen
    <3>2. HasLog(Electing(mon[m].store)) /\ \A values : HasLog(Electing(Extend(mon[m].store, values)))
      BY <3>1 DEF HasLog, Electing, Extend
    <3> QED BY <3>2 DEF Restart, Step
  <2>3. \A t : HasLog(t) => Collect(m, t, 0).mon.store.log = t.store.log BY DEF Collect, Step, HasLog
  <2>4. quorum # {m} BY DEF Facts, QuorumsAreRanks
  <2>5. Last(mon'[m].store) = Last(s.store) BY <2>1, <2>2, <2>3, <2>4 DEF LeaderInit, PeonInit, Step, HasLog, Last
  <2>6. AcksOwn(left[m]) /\ left[m].mon = s BY <1>2, RestartAcks
  <2> QED BY <1>1, <2>5, <2>6 DEF AcksOwn, LogsAreChosen
<1> DEFINE acks == { left[m].ack : m \in quorum }
<1>4. acks \in SUBSET (0 .. Len(chosen')) /\ Observe(Max(acks)) BY <1>2, <1>3
<1>5. PICK m \in quorum : left[m].ack \in acks BY <1>1
<1> HIDE DEF acks
<1>6. Max(acks) \in acks BY <1>4, <1>5, MaxIsMember DEF LogsAreChosen
<1> QED BY <1>4, <1>6 DEF Observe, AcksChosen

LEMMA NextAcks == ASSUME Facts, LogsAreChosen, LogsAreChosen', [LooseNext]_vars PROVE AcksChosen
<1>1. \A m \in Ranks : \A step, network, box : ApplyStep(m, step, network, box) /\ AcksOwn(step) => AcksChosen
  BY DEF ApplyStep, AcksOwn, AcksChosen, Observe, LogsAreChosen
<1> \A m, n \in Ranks : HandleCollect(m, n) \/ HandleLast(m, n) \/ HandleBegin(m, n) => AcksChosen
  <2> \A m, s, from, msg : AcksOwn(OnCollect(m, s, from, msg)) /\ AcksOwn(OnBegin(m, s, from, msg))
    BY StepAcks, RestartAcks DEF OnCollect, OnBegin
  <2> QED BY <1>1, OnLastAcks DEF Handled, HandleCollect, HandleLast, HandleBegin
<1> \A m, n \in Ranks : HandleAccept(m, n) \/ HandleCommit(m, n) \/ HandleLease(m, n) \/ HandleLeaseAck(m, n) => AcksChosen
  <2> /\ \A s, from, msg : AcksOwn(OnAccept(s, from, msg))
      /\ \A s, msg : AcksOwn(OnCommit(s, msg))
      /\ \A s, from, msg : AcksOwn(OnLease(s, from, msg, Newest))
      /\ \A m, s, from : AcksOwn(OnLeaseAck(m, s, from))
    BY StepAcks DEF OnAccept, Accepted, OnCommit, OnLease, OnLeaseAck
  <2> QED BY <1>1 DEF Handled, HandleAccept, HandleCommit, HandleLease, HandleLeaseAck
<1>2. \A m, s, value, mode : AcksOwn(Begin(m, s, value, mode)) BY StepAcks DEF Begin
<1> \A m \in Ranks, flag \in BOOLEAN : Propose(m, flag) \/ Durable(m, flag) => AcksChosen
  BY <1>1, <1>2, StepAcks DEF Propose, OnPropose, Durable, Accepted
<1> \A m \in Ranks : CommitWritten(m) \/ RefreshDone(m) \/ LeaseRenewTimeout(m) \/ Bootstrap(m) => AcksChosen
  <2> \A m, s : AcksOwn(OnCommitWritten(m, s)) /\ AcksOwn(ExtendLease(m, s, Newest)) BY StepAcks DEF OnCommitWritten, ExtendLease
  <2> QED BY <1>1, OnRefreshDoneAcks, RestartAcks DEF CommitWritten, RefreshDone, LeaseRenewTimeout, Bootstrap, LogsAreChosen
<1> \A m \in Ranks : \A e, quorum : Lead(m, e, quorum) => AcksChosen BY <1>1, <1>2, StepAcks, CollectAcks DEF Lead, Alone, LeaderInit
<1> \A m \in Ranks : \A e, leader, quorum : Follow(m, e, leader, quorum) => AcksChosen BY <1>1, StepAcks DEF Follow, Alone, PeonInit
<1> \A m, kept : Crash(m, kept) => AcksChosen BY DEF Crash, Observe, AcksChosen, LogsAreChosen
<1> \A m, n : Ignore(m, n) \/ Lose(m, n) \/ Shuffle(m, n) => AcksChosen BY DEF Ignore, Lose, Shuffle, AcksChosen
<1> (\E m : LeaseExpire(m)) \/ UNCHANGED vars => AcksChosen BY DEF LeaseExpire, vars, AcksChosen
<1> QED BY ElectAcks DEF LooseNext, Next, BeginWritten, Sync, CollectTimeout, AcceptTimeout, LeaseAckTimeout, LeaseTimeout
=============================================================================
