----------------------------- MODULE PaxosRound -----------------------------
(* The handlers of the second phase and of leases preserve the invariant of a monitor and its outbox. *)
EXTENDS PaxosOutputs

USE DEF Numbers, Versions, Values

\* What the invariant needs of the result of a handler in state s.
Handles(H, m, s, step) ==
  /\ "mon" \in DOMAIN step /\ "out" \in DOMAIN step
  /\ MonOK(H, m, step.mon)
  /\ Outputs(H, m, Ahead(s), step.out, Ahead(step.mon))
  /\ Last(s.store) <= Last(step.mon.store)

\* The same for a handler that may propose.
HandlesLater(H, m, s, step) == \E J : Continues(H, J, m) /\ J.disk = H.disk /\ Handles(J, m, s, step)

SameRole(s, t) ==
  /\ IsMon(t) /\ t.mode = s.mode /\ t.store = s.store /\ t.quorum = s.quorum
  /\ t.lasts = s.lasts /\ t.uncommitted = s.uncommitted /\ t.acceptedBy = s.acceptedBy

LEMMA StepHandles ==
  ASSUME NEW H, NEW m, NEW s, NEW t, NEW out, MonOK(H, m, t), Outputs(H, m, Ahead(s), out, Ahead(t)),
         Last(s.store) <= Last(t.store)
  PROVE Handles(H, m, s, Step(t, out))
BY DEF Handles, Step

LEMMA MonIsTyped ==
  ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s)
  PROVE /\ IsMon(s) /\ StoreOK(H, m, s.store) /\ Numeric(s.store) /\ s.epoch \in Nat /\ Last(s.store) <= Last(s.store)
        /\ s.mode \in PeonModes \/ s.mode \in Idle \/ s.mode \in Updating \/ s.mode \in {"electing", "leader.recovering"}
             => Ahead(s) = s.store
BY StoreIsNumeric DEF MonOK, IsMon, Numeric, Ahead, PeonModes, Idle, Updating, Writing

LEMMA NonLeaderIsOK ==
  ASSUME NEW H, NEW m, NEW t, IsMon(t), StoreOK(H, m, t.store), t.mode \in PeonModes \/ t.mode = "electing"
  PROVE MonOK(H, m, t) /\ Ahead(t) = t.store
BY DEF MonOK, Ahead, PeonModes, LeaderModes, Idle, Updating, Writing

LEMMA SameRoleIsOK ==
  ASSUME NEW H, NEW m, NEW s, NEW t, MonOK(H, m, s), SameRole(s, t) PROVE MonOK(H, m, t) /\ Ahead(t) = Ahead(s) /\ t.store = s.store
BY DEF MonOK, SameRole, Ahead

LEMMA ElectingIsOK ==
  ASSUME NEW H, NEW m, NEW store, StoreOK(H, m, store)
  PROVE /\ MonOK(H, m, Electing(store)) /\ Ahead(Electing(store)) = store
        /\ Electing(store).store = store /\ Electing(store).mode = "electing"
<1> IsMon(Electing(store)) /\ Electing(store).store = store /\ Electing(store).mode = "electing" BY DEF IsMon, Electing
<1> QED BY NonLeaderIsOK

LEMMA NothingHappens == ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s) PROVE Handles(H, m, s, Step(s, <<>>))
BY MonIsTyped, NoOutputs, StepHandles

-----------------------------------------------------------------------------
(* The leader commits *)

\* The whole quorum has voted for the accepted value of a leader that is writing.
LEMMA WrittenIsDecided ==
  ASSUME Facts, NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode \in Writing
  PROVE /\ Ahead(s) = Extend(s.store, <<s.store.accepted.value>>) /\ StoreOK(H, m, Ahead(s))
        /\ Outputs(H, m, s.store, <<Learn(<<s.store.accepted.value>>)>>, Ahead(s))
        /\ Last(Ahead(s)) = Last(s.store) + 1 /\ Ahead(s).acceptedPn = s.store.acceptedPn /\ Ahead(s).accepted.pn = 0
        /\ Outputs(H, m, Ahead(s), CommitMessages(m, s, s.store.acceptedPn, Last(Ahead(s)), s.store.accepted.value), Ahead(s))
<1> DEFINE value == s.store.accepted.value
           version == Last(s.store) + 1
           msg == [NewMessage("COMMIT", s.epoch) EXCEPT !.pn = s.store.acceptedPn, !.last = version, !.start = version,
                                                        !.values = <<value>>]
<1> StoreOK(H, m, s.store) /\ Numeric(s.store) /\ s.epoch \in Nat BY MonIsTyped
<1> Decided(H, version, value)
  <2> /\ s.quorum \in Quorums /\ Proposed(H, s.store.acceptedPn, Last(s.store), value)
      /\ \A n \in Ranks : n \in s.quorum => Voted(H, n, s.store.acceptedPn, Last(s.store))
    BY DEF MonOK, Leads, Proposing, StoreOK, LeaderModes, Writing
  <2> s.quorum \subseteq Ranks /\ version - 1 = Last(s.store) BY DEF Facts, QuorumsAreRanks, Numeric
  <2> QED BY DEF Decided, Numeric
<1> /\ Follows(H, s.store, <<value>>) /\ Len(<<value>>) = 1 /\ LearnIfAny(<<value>>) = <<Learn(<<value>>)>>
    /\ Ahead(s) = Extend(s.store, <<value>>)
  BY DEF Follows, LearnIfAny, Numeric, Ahead
<1> /\ StoreOK(H, m, Ahead(s)) /\ Outputs(H, m, s.store, <<Learn(<<value>>)>>, Ahead(s))
    /\ Last(Ahead(s)) = version /\ Ahead(s).acceptedPn = s.store.acceptedPn /\ Ahead(s).accepted.pn = 0
  BY CommitIsWritten DEF Numeric
<1> msg \in Messages /\ msg.op = "COMMIT" /\ msg.last = version /\ msg.start = version /\ msg.values = <<value>>
  BY DEF NewMessage, Messages, None, Numeric
<1> CommitMessages(m, s, s.store.acceptedPn, version, value) = Broadcast(s.quorum \ {m}, msg)
  BY ONLY WithZenon DEF CommitMessages, Broadcast, ToEach
<1> HIDE DEF msg
<1> MaySend(H, m, Ahead(s), msg) BY DEF MaySend, Content, Describes, Carries, Numeric
<1> QED BY ManyReceivers

LEMMA RestartHandles ==
  ASSUME Facts, NEW H, NEW m, NEW s, MonOK(H, m, s)
  PROVE /\ Handles(H, m, s, Restart(m, s)) /\ Restart(m, s).mon.mode = "electing"
        /\ Restart(m, s).mon.store = Ahead(s) /\ Last(Ahead(s)) <= Last(s.store) + 1
<1> StoreOK(H, m, s.store) /\ Numeric(s.store) BY MonIsTyped
<1> /\ "mon" \in DOMAIN Restart(m, s) /\ "out" \in DOMAIN Restart(m, s) /\ Restart(m, s).mon = Electing(Ahead(s))
    /\ Restart(m, s).out = IF s.mode \in Writing
                           THEN CommitMessages(m, s, s.store.acceptedPn, Last(Ahead(s)), s.store.accepted.value) ELSE <<>>
  BY ONLY PaxosAssumptions DEF Restart, Ahead, Writing, Step, Mutant, NoBug
<1> CASE s.mode \in Writing BY WrittenIsDecided, ElectingIsOK DEF Handles, Numeric
<1> CASE s.mode \notin Writing
  <2> Ahead(s) = s.store BY DEF Ahead
  <2> QED BY NoOutputs, ElectingIsOK DEF Handles, Numeric
<1> QED OBVIOUS

LEMMA AcceptedHandles ==
  ASSUME Facts, NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode \in Updating,
         NEW n \in Ranks, Voted(H, n, s.store.acceptedPn, Last(s.store))
  PROVE Handles(H, m, s, Accepted(s, n))
<1> DEFINE by == s.acceptedBy \cup {n}
           waiting == [s EXCEPT !.acceptedBy = by]
           writing == [s EXCEPT !.mode = IF s.mode = "leader.updating" THEN "leader.writing" ELSE "leader.writing-previous",
                                !.acceptedBy = by]
<1> IsMon(s) /\ Ahead(s) = s.store /\ Last(s.store) <= Last(s.store) BY MonIsTyped
<1> Accepted(s, n) = IF by = s.quorum THEN Step(writing, <<Learn(<<s.store.accepted.value>>)>>) ELSE Step(waiting, <<>>)
  BY ONLY PaxosAssumptions DEF Accepted, HaveAllAccepted, Mutant, NoBug
<1> IsMon(waiting) /\ waiting.mode = s.mode /\ waiting.store = s.store /\ waiting.quorum = s.quorum /\ waiting.acceptedBy = by
  BY DEF IsMon
<1> IsMon(writing) /\ writing.mode \in Writing /\ writing.store = s.store /\ writing.quorum = s.quorum /\ writing.acceptedBy = by
  BY DEF IsMon, Writing
<1> HIDE DEF waiting, writing
<1> MonOK(H, m, waiting) /\ Ahead(waiting) = s.store /\ (by = s.quorum => MonOK(H, m, writing))
  BY DEF MonOK, Proposing, Ahead, LeaderModes, Idle, Updating, Writing
<1> HIDE DEF by
<1> QED BY WrittenIsDecided, NoOutputs, StepHandles

LEMMA OnAcceptHandles ==
  ASSUME Facts, NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode \in Updating,
         NEW from \in Ranks, NEW msg, Sent(H, from, msg), msg.op = "ACCEPT"
  PROVE Handles(H, m, s, OnAccept(s, from, msg))
BY AcceptedHandles, NothingHappens DEF OnAccept, Sent

LEMMA OnCommitWrittenHandles ==
  ASSUME Facts, NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode \in Writing PROVE Handles(H, m, s, OnCommitWritten(m, s))
<1> DEFINE t == [s EXCEPT !.mode = "leader.refresh", !.store = Ahead(s), !.acceptedBy = {}, !.lease = FALSE]
           out == CommitMessages(m, s, s.store.acceptedPn, Last(Ahead(s)), s.store.accepted.value)
<1> IsMon(s) /\ Numeric(s.store) BY MonIsTyped
<1> OnCommitWritten(m, s) = Step(t, out) BY DEF OnCommitWritten, Ahead
<1> IsMon(t) /\ t.mode = "leader.refresh" /\ t.store = Ahead(s) /\ t.quorum = s.quorum BY DEF IsMon
<1> HIDE DEF t
<1> /\ StoreOK(H, m, Ahead(s)) /\ Last(Ahead(s)) = Last(s.store) + 1 /\ Ahead(s).acceptedPn = s.store.acceptedPn
    /\ Outputs(H, m, Ahead(s), out, Ahead(s))
  BY WrittenIsDecided
<1> Leads(m, s.store.acceptedPn, s.quorum) /\ Proposing(H, m, s.store.acceptedPn, Last(s.store), s.quorum, s.quorum)
  BY DEF MonOK, LeaderModes, Writing
<1> Ready(H, m, s.store.acceptedPn, Last(s.store) + 1, s.quorum)
  BY DEF Ready, Proposing, Leads, Numeric, Facts, QuorumsAreRanks
<1> MonOK(H, m, t) /\ Ahead(t) = t.store BY DEF MonOK, Ahead, Updating, Writing
<1> QED BY StepHandles DEF Numeric

-----------------------------------------------------------------------------
(* The leader proposes *)

LEMMA BeginHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, IsMon(s), StoreOK(H, m, s.store), Ahead(s) = s.store,
         Leads(m, s.store.acceptedPn, s.quorum), NEW value \in Nat, value > 0, NEW mode \in Updating,
         \A l \in Nat, x \in Nat : Proposed(H, s.store.acceptedPn, l, x) => l < Last(s.store) /\ Voted(H, m, s.store.acceptedPn, l),
         NEW best \in Nat, \A n \in Ranks : n \in s.quorum => Replied(H, n, s.store.acceptedPn, Last(s.store), best),
         best > 0 => Proposed(H, best, Last(s.store), value)
  PROVE HandlesLater(H, m, s, Begin(m, s, value, mode))
<1> DEFINE pn == s.store.acceptedPn
           last == Last(s.store)
           new == [s.store EXCEPT !.accepted = [pn |-> pn, value |-> value]]
           t == [s EXCEPT !.mode = mode, !.store.accepted = [pn |-> pn, value |-> value], !.lasts = {},
                          !.peers = [n \in Ranks |-> NoPeer], !.uncommitted = NoUncommitted, !.acceptedBy = {},
                          !.leaseAckedBy = {}]
           msg == [NewMessage("BEGIN", s.epoch) EXCEPT !.last = last, !.pn = pn, !.start = last + 1, !.values = <<value>>]
           out == Broadcast(s.quorum \ {m}, msg) \o <<Accept(pn, value, s.epoch)>>
<1> pn \in Nat /\ last \in Nat /\ s.epoch \in Nat /\ s.store.accepted.value \in Nat BY StoreIsNumeric DEF Numeric, IsMon
<1> Begin(m, s, value, mode) = Step(t, out)
  <2> ~ Mutant("FirstValueTwice") /\ ~ Mutant("OwnAcceptBeforeDisk") /\ ~ CephsWrites
    BY ONLY PaxosAssumptions DEF Mutant, NoBug, CephsWrites
  <2> QED BY DEF Begin, Broadcast, ToEach
<1> IsMon(t) /\ t.mode = mode /\ t.store = new /\ t.quorum = s.quorum /\ t.acceptedBy = {} BY DEF IsMon
<1> msg \in Messages /\ msg.op = "BEGIN" /\ msg.last = last /\ msg.pn = pn /\ msg.values[1] = value
  BY DEF NewMessage, Messages, None
<1> HIDE DEF t, msg, out, new
<1> (\A x \in Nat : ~ Proposed(H, pn, last, x)) /\ s.store.accepted.pn # pn BY DEF StoreOK, Leads
<1> PICK J : /\ Continues(H, J, m) /\ J.disk = H.disk
             /\ \A p, l, x : Proposed(J, p, l, x) <=> Proposed(H, p, l, x) \/ (p = pn /\ l = last /\ x = value)
  BY ProposalIsAdded
<1> Grows(H, J) /\ HistoryOK(J) /\ StoreOK(J, m, s.store) /\ Proposed(J, pn, last, value) BY StoreStays DEF Continues
<1> /\ StoreOK(J, m, new) /\ Outputs(J, m, s.store, <<Accept(pn, value, s.epoch)>>, new)
    /\ new.acceptedPn = pn /\ new.accepted.pn = pn /\ Last(new) = last
  BY AcceptIsWritten DEF new
<1> MaySend(J, m, s.store, msg) BY DEF MaySend, Content, Describes
<1> Outputs(J, m, s.store, out, new) BY ManyReceivers, OutputsJoin DEF out
<1> \A n \in Ranks : n \in s.quorum => Replied(H, n, pn, last + 1, 0) BY DEF Replied, UpTo
<1> Proposing(J, m, pn, last, s.quorum, {}) BY RepliedStays DEF Proposing, Grows
<1> MonOK(J, m, t) /\ Ahead(t) = new BY DEF MonOK, Ahead, Idle, Updating, Writing
<1> Handles(J, m, s, Step(t, out)) BY StepHandles
<1> QED BY DEF HandlesLater

LEMMA OnProposeHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, MonOK(H, m, s), s.mode = "leader.active", NEW value \in Nat, value > 0
  PROVE HandlesLater(H, m, s, OnPropose(m, s, value))
<1> /\ IsMon(s) /\ StoreOK(H, m, s.store) /\ Ahead(s) = s.store /\ "leader.updating" \in Updating
    /\ Leads(m, s.store.acceptedPn, s.quorum) /\ Ready(H, m, s.store.acceptedPn, Last(s.store), s.quorum)
  BY DEF MonOK, Ahead, LeaderModes, Idle, Updating, Writing
<1> 0 \in Nat /\ ~ (0 > 0) OBVIOUS
<1> QED BY BeginHandles DEF OnPropose, Ready

-----------------------------------------------------------------------------
(* The peon *)

\* The ACCEPT waits for the write of the value.
LEMMA OnBeginHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m, NEW s, MonOK(H, m, s), s.mode \in PeonModes,
         NEW from \in Ranks, NEW msg \in Messages, Sent(H, from, msg), msg.op = "BEGIN"
  PROVE Handles(H, m, s, OnBegin(m, s, from, msg))
<1> DEFINE pn == s.store.acceptedPn
           value == msg.values[1]
           new == [s.store EXCEPT !.accepted = [pn |-> pn, value |-> value]]
           t == [s EXCEPT !.mode = "peon.updating", !.store.accepted = [pn |-> pn, value |-> value], !.lease = FALSE]
           reply == [NewMessage("ACCEPT", msg.epoch) EXCEPT !.to = from, !.pn = pn, !.last = Last(s.store)]
           write == Accept(pn, value, 0)
<1> IsMon(s) /\ StoreOK(H, m, s.store) /\ Numeric(s.store) /\ Ahead(s) = s.store BY MonIsTyped
<1> OnBegin(m, s, from, msg) =
      IF msg.pn < pn THEN Step(s, <<>>)
      ELSE IF msg.pn # pn \/ msg.last # Last(s.store) THEN Restart(m, s) ELSE Step(t, <<write, reply>>)
  BY ONLY PaxosAssumptions DEF OnBegin, Mutant, NoBug
<1> IsMon(t) /\ t.mode \in PeonModes /\ t.store = new BY DEF IsMon, PeonModes
<1> reply \in Messages /\ reply.op = "ACCEPT" /\ reply.pn = pn /\ reply.last = Last(s.store)
  BY DEF NewMessage, Messages, Numeric, Ranks
<1> HIDE DEF t, reply, new
<1> ASSUME msg.pn = pn, msg.last = Last(s.store) PROVE Handles(H, m, s, Step(t, <<write, reply>>))
  <2> value \in Nat /\ Proposed(H, pn, Last(s.store), value) /\ pn > 0
    BY DEF Sent, Content, HistoryOK, ProposalsAreSafe, Numeric
  <2> StoreOK(H, m, new) /\ Outputs(H, m, s.store, <<write>>, new) /\ new.accepted.pn = pn /\ Last(new) = Last(s.store)
    BY AcceptIsWritten DEF new
  <2> MaySend(H, m, new, reply) BY DEF MaySend, Content, Describes
  <2> Outputs(H, m, s.store, <<write>> \o <<reply>>, new) BY OneMessage, OutputsJoin
  <2> <<write>> \o <<reply>> = <<write, reply>>
    <3> <<write>> \in Seq({write, reply}) /\ <<reply>> \in Seq({write, reply}) BY ONLY TRUE
    <3> QED OBVIOUS
  <2> QED BY NonLeaderIsOK, StepHandles DEF Numeric
<1> QED BY NothingHappens, RestartHandles

LEMMA OnCommitHandles ==
  ASSUME Facts, NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode \in PeonModes,
         NEW from, NEW msg \in Messages, Sent(H, from, msg), msg.op = "COMMIT"
  PROVE Handles(H, m, s, OnCommit(s, msg))
<1> DEFINE values == NewValues(s.store, msg)
           t == [s EXCEPT !.store = Extend(@, values)]
<1> IsMon(s) /\ StoreOK(H, m, s.store) /\ Last(s.store) \in Nat /\ Ahead(s) = s.store BY MonIsTyped DEF Numeric
<1> OnCommit(s, msg) = Step(t, LearnIfAny(values)) BY DEF OnCommit, LearnIfAny
<1> IsMon(t) /\ t.mode = s.mode /\ t.store = Extend(s.store, values) BY DEF IsMon
<1> HIDE DEF t
<1> Follows(H, s.store, values) BY NewValuesFollow DEF Sent, Content
<1> StoreOK(H, m, t.store) /\ Outputs(H, m, s.store, LearnIfAny(values), t.store) /\ Last(s.store) <= Last(t.store)
  <2> Len(values) \in Nat BY DEF Follows
  <2> QED BY CommitIsWritten
<1> QED BY NonLeaderIsOK, StepHandles

-----------------------------------------------------------------------------
(* Leases change nothing that matters here *)

LEMMA ExtendLeaseHandles ==
  ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s), NEW newest PROVE Handles(H, m, s, ExtendLease(m, s, newest))
<1> DEFINE t == [s EXCEPT !.lease = IsGrantValid(s.epoch, newest), !.leaseAckedBy = {m}]
           msg == [NewMessage("LEASE", s.epoch) EXCEPT !.first = s.store.first, !.last = Last(s.store)]
<1> IsMon(s) /\ Numeric(s.store) /\ s.epoch \in Nat /\ Last(s.store) <= Last(s.store) BY MonIsTyped
<1> ExtendLease(m, s, newest) = IF s.quorum = {m} THEN Step(s, <<>>) ELSE Step(t, Broadcast(s.quorum \ {m}, msg))
  BY ONLY WithZenon DEF ExtendLease, Broadcast, ToEach
<1> SameRole(s, t) BY DEF IsMon, SameRole
<1> msg \in Messages /\ msg.op = "LEASE" BY DEF NewMessage, Messages, None, Numeric
<1> HIDE DEF t, msg
<1> MaySend(H, m, Ahead(s), msg) BY DEF MaySend, Content, Describes
<1> QED BY ManyReceivers, SameRoleIsOK, StepHandles, NothingHappens

LEMMA OnRefreshDoneHandles ==
  ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode = "leader.refresh", NEW newest
  PROVE Handles(H, m, s, OnRefreshDone(m, s, newest))
<1> DEFINE t == [s EXCEPT !.mode = "leader.active"]
<1> IsMon(t) /\ t.mode = "leader.active" /\ t.store = s.store /\ t.quorum = s.quorum BY DEF MonOK, IsMon
<1> HIDE DEF t
<1> MonOK(H, m, t) /\ Ahead(t) = Ahead(s) BY DEF MonOK, Ahead, LeaderModes, Idle, Updating, Writing
<1> Handles(H, m, t, ExtendLease(m, t, newest)) BY ExtendLeaseHandles
<1> QED BY DEF Handles, OnRefreshDone, t

LEMMA OnLeaseHandles ==
  ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode \in PeonModes, NEW from \in Ranks, NEW msg, NEW newest
  PROVE Handles(H, m, s, OnLease(s, from, msg, newest))
<1> DEFINE t == [s EXCEPT !.mode = "peon.active", !.lease = IsGrantValid(s.epoch, newest)]
           reply == [NewMessage("LEASE_ACK", s.epoch) EXCEPT !.to = from, !.first = s.store.first, !.last = Last(s.store)]
<1> IsMon(s) /\ StoreOK(H, m, s.store) /\ Numeric(s.store) /\ s.epoch \in Nat /\ Ahead(s) = s.store BY MonIsTyped
<1> OnLease(s, from, msg, newest) = Step(s, <<>>) \/ OnLease(s, from, msg, newest) = Step(t, <<reply>>) BY DEF OnLease
<1> IsMon(t) /\ t.mode \in PeonModes /\ t.store = s.store BY DEF IsMon, PeonModes
<1> reply \in Messages /\ reply.op = "LEASE_ACK" BY DEF NewMessage, Messages, Numeric, Ranks
<1> HIDE DEF t, reply
<1> MaySend(H, m, s.store, reply) BY DEF MaySend, Content, Describes
<1> QED BY OneMessage, NonLeaderIsOK, StepHandles, NothingHappens DEF Numeric

LEMMA OnLeaseAckHandles == ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s), NEW from PROVE Handles(H, m, s, OnLeaseAck(m, s, from))
<1> SameRole(s, [s EXCEPT !.leaseAckedBy = @ \cup {from}]) BY DEF MonOK, IsMon, SameRole
<1> QED BY MonIsTyped, SameRoleIsOK, NoOutputs, StepHandles DEF OnLeaseAck
=============================================================================
