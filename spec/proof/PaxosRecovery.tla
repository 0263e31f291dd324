--------------------------- MODULE PaxosRecovery ----------------------------
(* The handlers of the first phase preserve the invariant of a monitor and *)
(* its outbox.                                                             *)
EXTENDS PaxosRound

USE DEF Numbers, Versions, Values

LEMMA NumberIsNew ==
  ASSUME NEW last \in Nat, NEW m \in Ranks
  PROVE NewProposalNumber(last, m) \in Nat /\ NewProposalNumber(last, m) > last /\ Owner(NewProposalNumber(last, m)) = m
<1> m \in 0 .. 99 BY PaxosAssumptions DEF SizeFits, Ranks
<1>1. PICK round \in Nat : round = (last \div 100) + 1 OBVIOUS
<1>2. NewProposalNumber(last, m) = round * 100 + m BY <1>1, PaxosAssumptions DEF NewProposalNumber, Mutant, NoBug
<1>3. round * 100 > last BY <1>1
<1>4. Owner(round * 100 + m) = m
  <2>1. PICK pn \in Nat : pn = round * 100 + m OBVIOUS
  <2>2. PICK q \in Int : q = pn \div 100 OBVIOUS
  <2>3. pn = q * 100 + Owner(pn) /\ Owner(pn) \in 0 .. 99 BY <2>2 DEF Owner
  <2>4. q <= round /\ q >= round BY <2>1, <2>3
  <2> QED BY <2>1, <2>3, <2>4
<1> QED BY <1>2, <1>3, <1>4

\* The new number is above the promise on disk, so it is not used, and there is no proposal under it.
LEMMA CollectHandles ==
  ASSUME NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, IsMon(s), StoreOK(H, m, s.store), Ahead(s) = s.store,
         m \in s.quorum, s.quorum \in Quorums, Advances(H.disk[m], s.store), NEW hint \in Nat
  PROVE Handles(H, m, s, Collect(m, s, hint)) /\ Last(Collect(m, s, hint).mon.store) = Last(s.store)
<1> DEFINE pn == NewProposalNumber(Max({s.store.lastPn, s.store.acceptedPn, hint}), m)
           new == [s.store EXCEPT !.lastPn = pn, !.acceptedPn = pn]
           best == IF HasAccepted(s.store) /\ ~ Mutant("OwnUncommittedDropped")
                   THEN [version |-> Last(s.store) + 1, pn |-> s.store.accepted.pn, value |-> s.store.accepted.value]
                   ELSE NoUncommitted
           t == [s EXCEPT !.mode = "leader.recovering", !.store.lastPn = pn, !.store.acceptedPn = pn, !.lasts = {},
                          !.peers = [n \in Ranks |-> NoPeer], !.uncommitted = best]
           msg == [NewMessage("COLLECT", s.epoch) EXCEPT !.first = s.store.first, !.last = Last(s.store), !.pn = pn]
           collects == Broadcast(s.quorum \ {m}, msg)
           out == <<Promise(pn, TRUE)>> \o collects
<1> Numeric(s.store) /\ s.epoch \in Nat /\ NumericDisks(H) BY StoreIsNumeric, DisksAreNumeric DEF IsMon
<1> pn \in Nat /\ pn > s.store.acceptedPn /\ Owner(pn) = m BY MaxOfFew, NumberIsNew DEF Numeric
<1> Collect(m, s, hint) = Step(t, out) BY ONLY WithZenon DEF Collect, Broadcast, ToEach
<1> HIDE DEF pn, best
<1> IsMon(t) /\ t.mode = "leader.recovering" /\ t.store = new /\ t.quorum = s.quorum /\ t.lasts = {} /\ t.uncommitted = best
  BY DEF IsMon
<1> msg \in Messages /\ msg.op = "COLLECT" /\ msg.last = Last(s.store) /\ msg.pn = pn
  BY DEF NewMessage, Messages, None, Numeric
<1> HIDE DEF t, msg, new, out, collects
<1> /\ StoreOK(H, m, new) /\ Outputs(H, m, s.store, <<Promise(pn, TRUE)>>, new) /\ IsDurable(Promise(pn, TRUE))
    /\ new.acceptedPn = pn /\ new.accepted = s.store.accepted /\ Last(new) = Last(s.store)
  BY PromiseIsWritten, TRUE \in BOOLEAN DEF new
<1> Outputs(H, m, s.store, out, new)
  <2> MaySend(H, m, new, msg) BY DEF MaySend, Content, Describes, Numeric
  <2> BoxOK(H, m, new, collects, new) BY ManyReceivers DEF collects
  <2> BoxOK(H, m, s.store, out, new) BY BoxesJoin DEF out, Outputs
  <2> QED BY DEF out, Outputs, BoxOK
<1> \A l \in Nat, x \in Nat : ~ Proposed(H, pn, l, x)
  BY DEF HistoryOK, ProposalsAreSafe, IsUsed, Advances, Numeric, NumericDisks
<1> Recovering(H, new, {}, best)
  BY PaxosAssumptions DEF Recovering, best, StoreOK, HasAccepted, NoValue, NoUncommitted, Numeric, Mutant, NoBug
<1> MonOK(H, m, t) /\ Ahead(t) = new
  BY DEF MonOK, Leads, Ahead, Numeric, Idle, Updating, Writing
<1> QED BY DEF Handles, Step, Numeric

LEMMA LeaderInitHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, MonOK(H, m, s), s.mode = "electing", Advances(H.disk[m], s.store),
         NEW e \in Nat, NEW quorum \in Quorums, m \in quorum
  PROVE Handles(H, m, s, LeaderInit(m, s, e, quorum)) /\ Last(LeaderInit(m, s, e, quorum).mon.store) = Last(s.store)
<1> DEFINE t == [s EXCEPT !.epoch = e, !.leader = m, !.quorum = quorum]
<1> LeaderInit(m, s, e, quorum) = Collect(m, t, 0) BY DEF LeaderInit, Facts, QuorumsAreRanks
<1> IsMon(t) /\ t.mode = s.mode /\ t.store = s.store /\ t.quorum = quorum BY DEF MonOK, IsMon
<1> HIDE DEF t
<1> StoreOK(H, m, t.store) /\ Ahead(t) = t.store /\ Ahead(s) = t.store BY DEF MonOK, Ahead, Writing
<1> QED BY CollectHandles DEF Handles

LEMMA PeonInitHandles ==
  ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s), s.mode = "electing", NEW e \in Nat, NEW leader, NEW quorum
  PROVE Handles(H, m, s, PeonInit(s, e, leader, quorum)) /\ PeonInit(s, e, leader, quorum).mon.store = s.store
<1> DEFINE t == [s EXCEPT !.mode = "peon.recovering", !.epoch = e, !.leader = leader, !.quorum = quorum]
<1> IsMon(t) /\ t.mode \in PeonModes /\ t.store = s.store BY DEF MonOK, IsMon, PeonModes
<1> PeonInit(s, e, leader, quorum) = Step(t, <<>>) /\ Step(t, <<>>).mon = t BY DEF PeonInit, Step
<1> HIDE DEF t
<1> QED BY MonIsTyped, NonLeaderIsOK, NoOutputs, StepHandles

-----------------------------------------------------------------------------
(* The peon replies *)

LEMMA OnCollectHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m, NEW s, MonOK(H, m, s), s.mode \in PeonModes,
         NEW from \in Ranks, NEW msg \in Messages, Sent(H, from, msg), msg.op = "COLLECT"
  PROVE Handles(H, m, s, OnCollect(m, s, from, msg))
<1> DEFINE store == s.store
           pn == IF msg.pn > store.acceptedPn THEN msg.pn ELSE store.acceptedPn
           new == [store EXCEPT !.acceptedPn = pn]
           t == [s EXCEPT !.mode = "peon.recovering", !.store.acceptedPn = pn]
           writes == IF msg.pn > store.acceptedPn THEN <<Promise(pn, FALSE)>> ELSE <<>>
           shared == Share(store, msg.last)
           reportsValue == HasAccepted(store) /\ msg.last <= Last(store)
           reportedPn == IF reportsValue THEN store.accepted.pn ELSE 0
           start == IF shared.values # <<>> THEN shared.start ELSE IF reportsValue THEN Last(store) + 1 ELSE 0
           values == IF reportsValue THEN Append(shared.values, store.accepted.value) ELSE shared.values
           reply == [NewMessage("LAST", s.epoch) EXCEPT !.to = from, !.first = store.first, !.last = Last(store), !.pn = pn,
                                                        !.uncommittedPn = reportedPn, !.start = start, !.values = values]
<1> IsMon(s) /\ StoreOK(H, m, store) /\ Numeric(store) /\ s.epoch \in Nat /\ Ahead(s) = store BY MonIsTyped
<1> msg.pn \in Nat /\ msg.last \in Nat BY DEF Messages
<1> IsUsed(H, msg.pn) /\ msg.last <= Last(H.disk[from]) /\ Last(H.disk[from]) \in Nat BY DisksAreNumeric DEF Sent, NumericDisks
<1> OnCollect(m, s, from, msg) = IF msg.first > Last(store) + 1 THEN Restart(m, s) ELSE Step(t, writes \o <<reply>>)
  BY ONLY PaxosAssumptions DEF OnCollect, Mutant, NoBug
<1> IsMon(t) /\ t.mode \in PeonModes /\ t.store = new BY DEF IsMon, PeonModes
<1> /\ StoreOK(H, m, new) /\ Outputs(H, m, store, writes, new) /\ pn \in Nat
    /\ new.acceptedPn = pn /\ new.accepted = store.accepted /\ Last(new) = Last(store)
  <2> store = [store EXCEPT !.lastPn = @] /\ store = [store EXCEPT !.acceptedPn = @] BY DEF StoreOK, Stores
  <2> CASE msg.pn > store.acceptedPn BY PromiseIsWritten, FALSE \in BOOLEAN
  <2> QED BY NoOutputs DEF Numeric
<1> HIDE DEF t, new, writes, pn, reply
<1> /\ shared.start \in Nat /\ shared.values \in Seq(Nat) /\ Carries(H, shared.start, Last(store), shared.values)
    /\ shared.values = <<>> => msg.last >= Last(store) \/ store.first > Last(store)
    /\ shared.values # <<>> => shared.start > 0 /\ (shared.start = msg.last + 1 \/ shared.start = store.first)
  BY SharedAreDecided
<1> /\ reportedPn \in Nat /\ start \in Nat /\ values \in Seq(Nat)
    /\ reportedPn > 0 => reportedPn = store.accepted.pn /\ values[Len(values)] = store.accepted.value
    /\ msg.last >= Last(store) \/ store.first > Last(store) \/ (start > 0 /\ (start = msg.last + 1 \/ start = store.first))
  BY DEF Numeric
<1> Carries(H, start, Last(store), values) BY DEF Numeric, Carries
<1> reportedPn = store.accepted.pn \/ Last(store) < msg.last BY DEF StoreOK, HasAccepted, NoValue, Numeric
<1> HIDE DEF reportedPn, start, values
<1> /\ reply \in Messages /\ reply.op = "LAST" /\ reply.to = from /\ reply.first = store.first
    /\ reply.last = Last(store) /\ reply.pn = pn /\ reply.uncommittedPn = reportedPn /\ reply.start = start
    /\ reply.values = values
  <2> reportedPn \in Nat /\ start \in Nat /\ values \in Seq(Nat) /\ pn \in Nat /\ from \in Int BY DEF Ranks
  <2> QED BY DEF reply, NewMessage, Messages, Numeric
<1> LastOK(H, m, reply) BY DEF LastOK, StoreOK, Numeric
<1> MaySend(H, m, new, reply) BY DEF MaySend, Content, Describes, UpTo, Numeric
<1> Outputs(H, m, store, writes \o <<reply>>, new) BY OneMessage, OutputsJoin
<1> QED BY NonLeaderIsOK, StepHandles, RestartHandles DEF Numeric

-----------------------------------------------------------------------------
(* The leader handles a reply *)

LEMMA HandlesNow == ASSUME NEW H, HistoryOK(H), NEW m, NEW s, NEW step, Handles(H, m, s, step) PROVE HandlesLater(H, m, s, step)
BY ContinuesItself DEF HandlesLater

LEMMA RecoveringIsOK ==
  \A H, m, s : s.mode = "leader.recovering" =>
    /\ Ahead(s) = s.store
    /\ MonOK(H, m, s) <=> /\ IsMon(s) /\ StoreOK(H, m, s.store) /\ Leads(m, s.store.acceptedPn, s.quorum)
                          /\ Recovering(H, s.store, s.lasts, s.uncommitted)
BY DEF MonOK, Ahead, LeaderModes, Idle, Updating, Writing

\* Once its number is on its disk, the leader's own store counts as a reply.
LEMMA RecoveredHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, MonOK(H, m, s), s.mode = "leader.recovering",
         Advances(H.disk[m], s.store), IsUsed(H, s.store.acceptedPn), s.quorum \ {m} \subseteq s.lasts
  PROVE HandlesLater(H, m, s, Recovered(m, s))
<1> DEFINE pn == s.store.acceptedPn
           last == Last(s.store)
           best == s.uncommitted
           t == [s EXCEPT !.mode = "leader.refresh", !.lasts = {}, !.peers = [n \in Ranks |-> NoPeer],
                          !.uncommitted = NoUncommitted]
<1> IsMon(s) /\ StoreOK(H, m, s.store) /\ Leads(m, pn, s.quorum) /\ Recovering(H, s.store, s.lasts, best) /\ Ahead(s) = s.store
  BY RecoveringIsOK
<1> Numeric(s.store) /\ NumericDisks(H) BY StoreIsNumeric, DisksAreNumeric
<1> best.pn \in Nat /\ s.store.accepted.pn <= best.pn /\ \A l \in Nat, x \in Nat : ~ Proposed(H, pn, l, x) BY DEF Recovering
<1> Replied(H, m, pn, last, best.pn)
  BY DEF Replied, IsUsed, Leads, HistoryOK, DisksCoverVotes, Advances, UpTo, Numeric, NumericDisks
<1> \A n \in Ranks : n \in s.quorum => Replied(H, n, pn, last, best.pn) BY DEF Recovering
<1> CASE best.pn # 0
  <2> best.value \in Nat /\ Proposed(H, best.pn, last, best.value) /\ best.version = last + 1 BY DEF Recovering
  <2> best.value > 0 /\ "leader.updating-previous" \in Updating
    BY DEF HistoryOK, ProposalsAreSafe, Numeric, Updating
  <2> Recovered(m, s) = Begin(m, s, best.value, "leader.updating-previous") BY DEF Recovered, NoUncommitted
  <2> QED BY BeginHandles
<1> CASE best.pn = 0
  <2> Recovered(m, s) = Step(t, <<>>) BY DEF Recovered, Recovering
  <2> IsMon(t) /\ t.mode = "leader.refresh" /\ t.store = s.store /\ t.quorum = s.quorum BY DEF IsMon
  <2> HIDE DEF t
  <2> MonOK(H, m, t) /\ Ahead(t) = s.store BY DEF MonOK, Ready, Ahead, Updating, Writing
  <2> QED BY NoOutputs, StepHandles, HandlesNow DEF Numeric
<1> QED OBVIOUS

\* The leader keeps the vote with the higher number, so it still knows the best one.
LEMMA SelectedIsBest ==
  ASSUME NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, Numeric(s.store), Recovering(H, s.store, s.lasts, s.uncommitted),
         Advances(H.disk[m], s.store), NEW from \in Ranks, NEW msg \in InTransit(H, from, m), msg.op = "LAST",
         msg.pn = s.store.acceptedPn, msg.last <= Last(s.store)
  PROVE Recovering(H, s.store, s.lasts \cup {from}, SelectUncommitted(s, msg)) /\ IsUsed(H, msg.pn)
<1> DEFINE last == Last(s.store)
           known == s.uncommitted
           best == SelectUncommitted(s, msg)
<1> msg.last \in Nat /\ msg.uncommittedPn \in Nat BY DEF InTransit, Messages
<1> /\ LastOK(H, from, msg) /\ Last(H.disk[m]) <= last /\ Last(H.disk[m]) \in Nat
    /\ \/ Replied(H, from, msg.pn, msg.last, msg.uncommittedPn)
       \/ Replied(H, from, msg.pn, msg.last + 1, 0) /\ msg.last < Last(H.disk[m])
  BY DisksAreNumeric DEF InTransit, Sent, Content, Advances, UpTo, Numeric, NumericDisks
<1> /\ best.pn \in Nat /\ best.value \in Nat /\ known.pn \in Nat /\ known.pn <= best.pn
    /\ msg.last = last => msg.uncommittedPn <= best.pn
    /\ best = known \/ (best.pn > 0 /\ best.version = last + 1 /\ Proposed(H, best.pn, last, best.value))
  BY PaxosAssumptions DEF SelectUncommitted, UncommittedOf, Recovering, LastOK, NoUncommitted, NoValue, Numeric, Mutant, NoBug
<1> HIDE DEF best
<1> Replied(H, from, msg.pn, last, best.pn) /\ IsUsed(H, msg.pn)
  BY DEF Replied, UpTo, Numeric, LastOK, IsUsed
<1> \A n : Replied(H, n, msg.pn, last, known.pn) => Replied(H, n, msg.pn, last, best.pn) BY DEF Replied, UpTo
<1> QED BY DEF Recovering, Numeric, best

LEMMA ValidateLastHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, MonOK(H, m, s), s.mode = "leader.recovering",
         Advances(H.disk[m], s.store), NEW from \in Ranks, NEW msg \in InTransit(H, from, m), msg.op = "LAST",
         msg.last <= Last(s.store)
  PROVE HandlesLater(H, m, s, ValidateLast(m, s, from, msg))
<1> DEFINE lasts == s.lasts \cup {from}
           t == [s EXCEPT !.lasts = lasts, !.uncommitted = SelectUncommitted(s, msg)]
<1> /\ IsMon(s) /\ StoreOK(H, m, s.store) /\ Leads(m, s.store.acceptedPn, s.quorum) /\ Ahead(s) = s.store
    /\ Recovering(H, s.store, s.lasts, s.uncommitted) /\ Numeric(s.store)
  BY RecoveringIsOK, StoreIsNumeric
<1> msg.pn \in Nat BY DEF InTransit, Messages
<1> CASE msg.pn > s.store.acceptedPn BY CollectHandles, HandlesNow DEF ValidateLast, Leads
<1> CASE msg.pn < s.store.acceptedPn BY NothingHappens, HandlesNow DEF ValidateLast, Numeric
<1> CASE msg.pn = s.store.acceptedPn
  <2> ValidateLast(m, s, from, msg) = IF HaveAllReplied(m, s, lasts) THEN Recovered(m, t) ELSE Step(t, <<>>)
    BY TheIsMember DEF ValidateLast
  <2> /\ IsMon(t) /\ t.mode = s.mode /\ t.store = s.store /\ t.quorum = s.quorum /\ t.lasts = lasts
      /\ t.uncommitted = SelectUncommitted(s, msg)
    BY DEF IsMon
  <2> HIDE DEF t
  <2> MonOK(H, m, t) /\ Ahead(t) = s.store /\ IsUsed(H, msg.pn) BY SelectedIsBest, RecoveringIsOK
  <2> HaveAllReplied(m, s, lasts) => t.quorum \ {m} \subseteq t.lasts BY PaxosAssumptions DEF HaveAllReplied, Mutant, NoBug
  <2> HandlesLater(H, m, t, ValidateLast(m, s, from, msg))
    BY RecoveredHandles, NothingHappens, HandlesNow
  <2> QED BY DEF HandlesLater, Handles
<1> QED BY DEF Numeric

LEMMA CatchUpIsDecided == ASSUME NEW H, NEW m, NEW s, MonOK(H, m, s) PROVE Outputs(H, m, s.store, CatchUp(s), s.store)
<1> DEFINE behind == {n \in Ranks : s.peers[n] # NoPeer /\ s.peers[n] < Last(s.store)}
           Shared(n) == Share(s.store, s.peers[n])
           To(n) == [[NewMessage("COMMIT", s.epoch) EXCEPT !.last = Last(s.store), !.start = Shared(n).start,
                                                           !.values = Shared(n).values] EXCEPT !.to = n]
           Each(ranks) == [i \in 1 .. Len(ranks) |-> To(ranks[i])]
           Good == Allowed(H, m, s.store, "COMMIT")
<1> IsMon(s) /\ StoreOK(H, m, s.store) /\ Last(s.store) \in Nat /\ s.epoch \in Nat BY MonIsTyped DEF Numeric
<1> ASSUME NEW n \in Ranks \cap behind PROVE To(n) \in Good
  <2> s.peers[n] \in Nat /\ n \in Int BY DEF IsMon, Ranks
  <2> Shared(n).start \in Nat /\ Shared(n).values \in Seq(Nat) /\ Carries(H, Shared(n).start, Last(s.store), Shared(n).values)
    BY SharedAreDecided
  <2> /\ To(n) \in Messages /\ To(n).op = "COMMIT" /\ To(n).last = Last(s.store)
      /\ To(n).start = Shared(n).start /\ To(n).values = Shared(n).values
    BY DEF NewMessage, Messages
  <2> HIDE DEF To
  <2> QED BY DEF Allowed, MaySend, Content, Describes
<1> CatchUp(s) = The({Each(ranks) : ranks \in {Ascending(behind)}}) BY ONLY WithZenon DEF CatchUp, ToEach
<1> HIDE DEF To, behind
<1> Each(Ascending(behind)) \in Seq(Good) BY AscendingIsOfSet, Ascending(behind) \in Seq(Ranks \cap behind)
<1> HIDE DEF Each
<1> CatchUp(s) \in Seq(Good) BY TheIsMember
<1> QED BY ManyMessages

\* With more committed values, the votes that the leader knows of are all behind its log.
LEMMA LearnedIsOK ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, MonOK(H, m, s), s.mode = "leader.recovering",
         Advances(H.disk[m], s.store), NEW from \in Ranks, NEW msg, msg.last \in Nat, NEW values, Follows(H, s.store, values)
  PROVE LET t == Learned(s, from, msg, values)
        IN  /\ MonOK(H, m, t) /\ t.mode = "leader.recovering" /\ Advances(H.disk[m], t.store)
            /\ Outputs(H, m, s.store, LearnIfAny(values), t.store) /\ Last(t.store) = Last(s.store) + Len(values)
<1> DEFINE new == Extend(s.store, values)
           best == IF s.uncommitted.version <= Last(new) THEN NoUncommitted ELSE s.uncommitted
           t == Learned(s, from, msg, values)
<1> /\ IsMon(s) /\ StoreOK(H, m, s.store) /\ Leads(m, s.store.acceptedPn, s.quorum)
    /\ Recovering(H, s.store, s.lasts, s.uncommitted)
  BY RecoveringIsOK
<1> t = [s EXCEPT !.store = new, !.peers[from] = msg.last, !.uncommitted = IF @.version <= Last(new) THEN NoUncommitted ELSE @]
  BY ONLY TheIsMember DEF Learned
<1> IsMon(t) /\ t.mode = s.mode /\ t.store = new /\ t.quorum = s.quorum /\ t.lasts = s.lasts /\ t.uncommitted = best
  BY DEF IsMon
<1> /\ StoreOK(H, m, new) /\ Outputs(H, m, s.store, LearnIfAny(values), new)
    /\ Last(new) = Last(s.store) + Len(values) /\ new.acceptedPn = s.store.acceptedPn
    /\ new = s.store \/ (Last(new) > Last(s.store) /\ new.accepted.pn = 0)
  BY CommitIsWritten
<1> Numeric(s.store) /\ Numeric(new) /\ NumericDisks(H) BY StoreIsNumeric, DisksAreNumeric
<1> Recovering(H, new, s.lasts, best) BY DEF Recovering, NoUncommitted, NoValue, Replied, UpTo, Numeric
<1> Advances(H.disk[m], new) BY DEF Advances, UpTo, Numeric, NumericDisks
<1> QED BY RecoveringIsOK

LEMMA OutputsBefore ==
  ASSUME NEW H, NEW m \in Ranks, NEW s, NEW t, NEW before, NEW step, Outputs(H, m, Ahead(s), before, Ahead(t)),
         Last(s.store) \in Nat, Last(t.store) \in Nat, Last(s.store) <= Last(t.store), HandlesLater(H, m, t, step)
  PROVE HandlesLater(H, m, s, [step EXCEPT !.out = before \o @])
<1> PICK J : Continues(H, J, m) /\ J.disk = H.disk /\ Handles(J, m, t, step) BY DEF HandlesLater
<1> Outputs(J, m, Ahead(s), before, Ahead(t)) BY BoxStays DEF Continues, Outputs
<1> Handles(J, m, s, [step EXCEPT !.out = before \o @]) BY OutputsJoin, MonIsTyped DEF Handles, Numeric
<1> QED BY DEF HandlesLater

\* Unless the leader leaves its quorum, it has all committed values of the peon before it counts the reply.
LEMMA OnLastHandles ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, MonOK(H, m, s), s.mode = "leader.recovering",
         Advances(H.disk[m], s.store), NEW from \in Ranks, NEW msg \in InTransit(H, from, m), msg.op = "LAST"
  PROVE HandlesLater(H, m, s, OnLast(m, s, from, msg))
<1> CASE msg.first > Last(s.store) + 1 BY RestartHandles, HandlesNow DEF OnLast
<1> SUFFICES ASSUME ~ (msg.first > Last(s.store) + 1) PROVE HandlesLater(H, m, s, OnLast(m, s, from, msg)) OBVIOUS
<1> DEFINE values == NewValues(s.store, msg)
           t == Learned(s, from, msg, values)
           lost == [Restart(m, t) EXCEPT !.out = LearnIfAny(values) \o @]
           counted == [ValidateLast(m, t, from, msg) EXCEPT !.out = (LearnIfAny(values) \o CatchUp(t)) \o @]
<1> OnLast(m, s, from, msg) = lost \/ OnLast(m, s, from, msg) = counted BY TheIsMember DEF OnLast, LearnIfAny
<1> msg \in Messages /\ msg.to = m /\ LastOK(H, from, msg) BY DEF InTransit, Sent, Content
<1> msg.last \in Nat /\ msg.first \in Nat /\ msg.start \in Nat BY DEF Messages
<1> Last(s.store) \in Nat /\ Ahead(s) = s.store /\ Last(H.disk[m]) \in Nat /\ Last(H.disk[m]) <= Last(s.store)
  BY MonIsTyped, DisksAreNumeric DEF Numeric, NumericDisks, Advances, UpTo
<1> Follows(H, s.store, values) /\ (msg.start > 0 /\ msg.start <= Last(s.store) + 1 => msg.last <= Last(s.store) + Len(values))
  BY NewValuesFollow DEF LastOK
<1> /\ MonOK(H, m, t) /\ t.mode = "leader.recovering" /\ Advances(H.disk[m], t.store)
    /\ Outputs(H, m, s.store, LearnIfAny(values), t.store) /\ Last(t.store) = Last(s.store) + Len(values)
  BY LearnedIsOK
<1> HIDE DEF t, values
<1> msg.last <= Last(t.store) /\ Last(t.store) \in Nat /\ Last(s.store) <= Last(t.store) /\ Ahead(t) = t.store
  BY DEF LastOK, Follows, Ahead, Writing
<1> HandlesLater(H, m, t, Restart(m, t)) /\ HandlesLater(H, m, t, ValidateLast(m, t, from, msg))
  BY RestartHandles, HandlesNow, ValidateLastHandles
<1> Outputs(H, m, s.store, LearnIfAny(values) \o CatchUp(t), t.store) BY CatchUpIsDecided, OutputsJoin
<1> QED BY OutputsBefore
=============================================================================
