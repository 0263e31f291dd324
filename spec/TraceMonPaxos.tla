---------------------------- MODULE TraceMonPaxos ---------------------------
(***************************************************************************)
(* Judges the steps of real monitors by MonPaxos, and their quorums by     *)
(* MonMembership. Each line must be an action of MonPaxos, with the state, *)
(* writes and messages that its monitor has reported. Steps that leave no  *)
(* line, such as the loss of a message, are taken when the next line needs *)
(* them. After a crash, each prefix of the unfinished writes is tried.     *)
(*                                                                         *)
(* This module adds what MonPaxos does not model. The members of a quorum  *)
(* begin their term one by one, or never. A monitor copies the values or   *)
(* the store of another one, or loses its store. A value may trim any      *)
(* versions. Time is not modelled: leases do not expire.                   *)
(*                                                                         *)
(* A trace may begin at any time, and have gaps. A monitor's next state is *)
(* then taken as it is reported (Open), and the messages that it may have  *)
(* sent meanwhile are assumed.                                             *)
(*                                                                         *)
(* Ranks numbers all monitors that ever run. Only proposal numbers use the *)
(* ranks of the monmap. Who must abstain follows from the stores, not from *)
(* what monitors report.                                                   *)
(*                                                                         *)
(* conformance/graph/paxos/lines.ts makes the lines; TraceMonProcess takes *)
(* them. An operator named ...Problem gives the reason why a line is not   *)
(* allowed, or "". Its cases are tried in order, as TLC does.              *)
(***************************************************************************)
EXTENDS MonPaxos, TraceMonElection

CONSTANTS
  Lines, \* all distinct lines
  Copies \* a trace, and corrupted copies of it: the indexes of the `lines` that follow the trace's first `shared` lines

VARIABLES
  copy,
  at,      \* the number of lines taken
  newest,  \* the newest version that is committed
  older,   \* older[m]: stores that a crash may bring back, because a copy or drop is not known to be on disk
  needs,   \* needs[m]: m must abstain while its log is shorter than this
  terms,   \* terms[m]: the last term that the process of m has begun
  monmaps  \* the monitors by rank, for each committed monmap under which a quorum has formed

paxosVars == <<vars, newest, older, needs, terms, monmaps>>

Line == Lines[Copies[copy].lines[at + 1 - Copies[copy].shared]]

Range(f) == { f[x] : x \in DOMAIN f }
Str(x) == ToString(x)

-----------------------------------------------------------------------------
(* Replacements for definitions of MonPaxos, so that a state does not grow with the log.

   By OneValue, each log is a prefix of one sequence, so a store keeps only the length of its log. A line has the part of that
   sequence which it needs: `log` is a set of <<version, value>>, each as it was first committed. KeepsOneValue compares every
   commit with it. Likewise `first` is the oldest version that the first store with the new length has kept. *)

TraceNoValue == ""
TraceEmptyStore == [first |-> 0, lastPn |-> 0, acceptedPn |-> 0, log |-> 0, accepted |-> Nothing]
TraceLast(store) == store.log

TraceExtend(store, values) ==
  IF values = <<>> THEN store
  ELSE [store EXCEPT !.log = @ + Len(values), !.first = Max({@, 1, Line.first}), !.accepted = Nothing]

ValueAt(log, v) == IF \E entry \in log : entry[1] = v THEN (CHOOSE entry \in log : entry[1] = v)[2] ELSE NoValue

TraceShare(store, last) ==
  LET start == Max({last + 1, store.first})
  IN  IF last >= Last(store) THEN [start |-> 0, values |-> <<>>]
      ELSE [start |-> start, values |-> [i \in 1 .. Last(store) + 1 - start |-> ValueAt(Line.log, start + i - 1)]]

TraceObserve(ack) == UNCHANGED <<chosen, acked, exposed>>
TraceNewProposalNumber(last, m) == (last \div 100 + 1) * 100 + Line.rank

-----------------------------------------------------------------------------
(* States and outputs, as lines report them *)

View(s) ==
  [mode |-> s.mode, epoch |-> s.epoch, leader |-> s.leader, quorum |-> s.quorum, first |-> s.store.first, last |-> s.store.log,
   lastPn |-> s.store.lastPn, acceptedPn |-> s.store.acceptedPn, accepted |-> s.store.accepted, lasts |-> s.lasts,
   peers |-> { <<n, s.peers[n]>> : n \in { r \in Ranks : s.peers[r] # NoPeer } }, uncommitted |-> s.uncommitted,
   acceptedBy |-> s.acceptedBy, leaseAckedBy |-> s.leaseAckedBy, lease |-> s.lease]

FromView(v) ==
  [mode |-> v.mode, epoch |-> v.epoch, leader |-> v.leader, quorum |-> v.quorum,
   store |-> [first |-> v.first, lastPn |-> v.lastPn, acceptedPn |-> v.acceptedPn, log |-> v.last, accepted |-> v.accepted],
   lasts |-> v.lasts, peers |-> [n \in Ranks |-> Max({NoPeer} \cup { p[2] : p \in { q \in v.peers : q[1] = n } })],
   uncommitted |-> v.uncommitted, acceptedBy |-> v.acceptedBy, leaseAckedBy |-> v.leaseAckedBy, lease |-> v.lease]

Msg(op, epoch, to, first, last, pn, uncommittedPn, start, values) ==
  [kind |-> "message", op |-> op, epoch |-> epoch, to |-> to, first |-> first, last |-> last, pn |-> pn,
   uncommittedPn |-> uncommittedPn, start |-> start, values |-> values]

\* A transaction. `numbers` has the keys that it sets, and `values` is a set of <<version, value>>.
Put(durable, numbers, values) == [kind |-> "put", durable |-> durable, numbers |-> numbers, values |-> values]

\* The outputs of a step from state s, with the transaction that each write stands for.
Outputs(s, step) ==
  [i \in DOMAIN step.out |->
    The({ CASE w.kind = "message" -> w
            [] w.kind = "promise" -> Put(w.durable, [acceptedPn |-> w.pn], {})
            [] w.kind = "accept" -> Put(w.durable, [pendingPn |-> w.pn], {<<Last(step.mon.store) + 1, w.value>>})
            [] w.kind = "learn" -> Put(w.durable, [lastCommitted |-> Last(s.store) + Len(w.values)],
                                       { <<Last(s.store) + j, w.values[j]>> : j \in DOMAIN w.values })
          : w \in {step.out[i]} })]

Writing == {"leader.writing", "leader.writing-previous"}
Committed(s) == Last(s.store) + IF s.mode \in Writing THEN 1 ELSE 0

-----------------------------------------------------------------------------
(* Changes of a store outside Paxos *)

\* The store is emptied, except for the promises.
StoreDropped(s) == Step([s EXCEPT !.store = [EmptyStore EXCEPT !.lastPn = s.store.lastPn, !.acceptedPn = s.store.acceptedPn]], <<>>)

\* The store gets the committed values of another monitor, in a store sync or as a follower. It keeps its own promises.
StoreReplaced(s, first, last) == Step([s EXCEPT !.store.first = first, !.store.log = last, !.store.accepted = Nothing], <<>>)

\* Monitor m continues in state s, which is on disk. Of its waiting messages, those before index `gate` are sent; all if it is 0.
Becomes(m, s, box, gate) ==
  /\ mon' = [mon EXCEPT ![m] = s]
  /\ disk' = [disk EXCEPT ![m] = s.store]
  /\ outbox' = [outbox EXCEPT ![m] = box]
  /\ net' = [net EXCEPT ![m] = Enqueued(@, outbox[m], gate)]
  /\ UNCHANGED <<chosen, acked, exposed, Bounds>>

\* Some steps Sync and then Crash. Messages to m stay, because those for its next process may be ahead of this line.
Crashes(m) ==
  \/ \E kept \in 0 .. Len(outbox[m]) : \E lost \in {FirstDurable(SubSeq(outbox[m], kept + 1, Len(outbox[m])))} :
       Becomes(m, Electing(WrittenAll(disk[m], outbox[m], kept)), <<>>, IF lost = 0 THEN 0 ELSE kept + lost)
  \/ \E store \in older[m] : Becomes(m, Electing(store), <<>>, 0)

\* The writes whose completion a leader in state s still waits for.
Awaited(m, s) ==
  CASE s.mode \in Updating /\ m \notin s.acceptedBy -> <<Accept(s.store.accepted.pn, s.store.accepted.value, s.epoch)>>
    [] s.mode \in Writing -> <<Learn(<<s.store.accepted.value>>)>>
    [] OTHER -> <<>>

-----------------------------------------------------------------------------
(* Quorums *)

Membership(states) ==
  INSTANCE MonMembership WITH Monitors <- Ranks, Founders <- Ranks, Monmaps <- {}, Quorums <- {}, Faults <- {}, MaxFaults <- 0,
                              Candidates <- {}, Injections <- {}, injected <- <<>>,
                              MaxTerm <- 0, MaxVersion <- 0, mon <- states, quorums <- <<>>, chosen <- {}, faults <- 0

Unknown == 2147483647
MustAbstain(m) == needs[m] > Last(mon[m].store)
Held(store) == Last(store) + IF HasAccepted(store) THEN 1 ELSE 0

NoTerm == [epoch |-> 0, leader |-> None, quorum |-> {}, ranks |-> <<>>, monmapEpoch |-> 0, abstains |-> FALSE, lacksMonmap |-> FALSE]

\* The guards of Elect in MonMembership. Members that have not begun term t are presumed to be intact.
TermProblem(m, t) ==
  LET all == [terms EXCEPT ![m] = t]
      begun == { n \in Ranks : all[n].epoch = t.epoch /\ all[n].leader = t.leader /\ all[n].quorum = t.quorum }
      voters == [n \in Ranks |-> [Membership(<<>>)!Empty EXCEPT !.needs = IF n \in begun /\ all[n].abstains THEN 1 ELSE 0,
                                                                !.map.epoch = IF n \in begun /\ all[n].lacksMonmap THEN @ + 1 ELSE @]]
      Changed(e) == { n \in Ranks : (n \in Range(monmaps[e])) # (n \in Range(t.ranks)) }
      Of(ranks) == { t.ranks[r + 1] : r \in { x \in ranks : x + 1 \in DOMAIN t.ranks } }
      won == electors[m]
  IN  CASE won.epoch # t.epoch \/ Of({won.leader}) # {t.leader} \/ Of(won.quorum) # t.quorum -> "its election has another result"
        [] 2 * Cardinality(t.quorum) <= Len(t.ranks) -> "the quorum is not a majority of the monmap"
        [] t.monmapEpoch < terms[m].monmapEpoch -> "its monmap goes back from epoch " \o Str(terms[m].monmapEpoch)
        [] \E n \in begun : all[n].monmapEpoch \notin {0, t.monmapEpoch} /\ t.monmapEpoch > 0 -> "another member has another monmap"
        [] ~ Membership(voters)!HasEnoughIntact(t.quorum, DOMAIN t.ranks) -> "the quorum has too few intact members (HasEnoughIntact)"
        [] t.monmapEpoch \in DOMAIN monmaps /\ monmaps[t.monmapEpoch] # t.ranks -> "another monmap has the same epoch"
        [] t.monmapEpoch - 1 \in DOMAIN monmaps /\ Cardinality(Changed(t.monmapEpoch - 1)) > 1 -> "its monmap changes two monitors"
        [] OTHER -> ""

\* Wipe, SyncStart, JoinAsNew and EndAbstention of MonMembership. A crash may undo the write that has emptied a store.
NeedsAfter(m, line) ==
  CASE line.action = "Wipe" -> IF disk[m] # EmptyStore \/ needs[m] = Unknown THEN Unknown ELSE 0
    [] line.action = "Crash" -> IF needs[m] # Unknown /\ Held(disk'[m]) > 0 /\ ~ line.abstains THEN 0 ELSE needs[m]
    [] line.action = "Gap" -> 0
    [] line.action = "StoreDropped" -> IF needs[m] > 0 THEN needs[m] ELSE Held(mon[m].store)
    [] line.action = "StoreReplaced" -> IF line.isOutside THEN 0 ELSE needs[m]
    [] OTHER -> IF mon'[m].mode \in {"leader.active", "peon.active"} THEN 0 ELSE needs[m]

-----------------------------------------------------------------------------
(* Steps *)

Steps == {"Receive", "Propose", "BeginWritten", "CommitWritten", "RefreshDone", "LeaseRenewTimeout", "Timeout", "Leave", "Join",
          "StoreDropped", "StoreReplaced"}

IsOldest(m, n, msg) == m \in Ranks /\ net[m][n] # <<>> /\ Oldest(m, n) = msg
MaySync(m) == \E i \in {FirstDurable(outbox[m])} : i > 0 /\ ~ IsOwnAccept(mon[m], outbox[m][i])

\* Whether a step without a line must come first, and that step.
NeedsSilent(m, line) ==
  CASE line.action = "Receive" -> /\ line.from \in Ranks /\ ~ IsOldest(line.from, m, line.message)
                                  /\ line.isAssumed \/ net[line.from][m] # <<>> \/ MaySync(line.from)
    [] line.action = "BeginWritten" -> MaySync(m)
    [] line.action = "Lose" -> Len(net[m][line.to]) > line.kept \/ MaySync(m)
    [] OTHER -> FALSE

Silent(m, line) ==
  LET Syncs(n) == Sync(n) /\ older' = [older EXCEPT ![n] = {}] IN
  /\ CASE line.action # "Receive" -> IF MaySync(m) THEN Syncs(m) ELSE Lose(m, line.to) /\ UNCHANGED older
       [] line.isAssumed -> /\ net' = [net EXCEPT ![line.from][m] = <<line.message>> \o @]
                            /\ UNCHANGED <<mon, disk, outbox, chosen, acked, exposed, Bounds, older>>
       [] OTHER -> IF net[line.from][m] = <<>> THEN Syncs(line.from) ELSE Lose(line.from, m) /\ UNCHANGED older
  /\ UNCHANGED <<newest, needs, terms, monmaps>>

\* The handlers rely on this, which an assumed message need not satisfy.
HasItsValues(msg) ==
  /\ (msg.op = "BEGIN" \/ msg.uncommittedPn > 0) => msg.values # <<>>
  /\ msg.start > 0 => msg.start + Len(msg.values) > msg.last

\* Why the action of a line is not enabled in state s.
GuardProblem(m, s, line) ==
  LET Needs(holds) == IF holds THEN "" ELSE "MonPaxos has no such step in the mode " \o s.mode
      IsFor(version) == line.proposal = <<s.epoch, version>>
  IN  CASE line.action = "Receive" ->
             IF IsOldest(line.from, m, line.message) /\ HasItsValues(line.message) THEN "" ELSE "no such message was sent to it"
        [] line.action = "Propose" -> Needs(s.mode = "leader.active")
        [] line.action = "BeginWritten" -> Needs(FirstDurable(outbox[m]) > 0 /\ IsFor(Last(s.store) + 1))
        [] line.action = "CommitWritten" -> Needs(s.mode \in Writing /\ IsFor(Last(s.store) + 1))
        [] line.action = "RefreshDone" -> Needs(s.mode = "leader.refresh" /\ IsFor(Last(s.store)))
        [] line.action = "LeaseRenewTimeout" -> Needs(Armed(m, "leaseRenew"))
        [] line.action = "Timeout" -> Needs(Armed(m, line.timer))
        [] line.action = "Leave" -> ""
        [] line.action = "Join" -> TermProblem(m, line.term)
        [] line.action = "StoreReplaced" /\ line.last > newest /\ ~ line.isAssumed -> "it copies a version that is not committed"
        [] OTHER -> Needs(s.mode = "electing" /\ (line.action = "StoreReplaced" => line.last >= Last(s.store)))

\* One member's part of Elect.
Join(m, s, t) ==
  The({ [(IF m = t.leader THEN LeaderInit(m, left.mon, t.epoch, t.quorum) ELSE PeonInit(left.mon, t.epoch, t.leader, t.quorum))
           EXCEPT !.out = left.out \o @, !.ack = left.ack] : left \in {Restart(m, s)} })

OnMessage(m, s, from, msg) ==
  CASE ~ Expected(s, msg) -> Step(s, <<>>)
    [] msg.op = "COLLECT" -> OnCollect(m, s, from, msg)
    [] msg.op = "LAST" -> OnLast(m, s, from, msg)
    [] msg.op = "BEGIN" -> OnBegin(m, s, from, msg)
    [] msg.op = "ACCEPT" -> OnAccept(s, from, msg)
    [] msg.op = "COMMIT" -> OnCommit(s, msg)
    [] msg.op = "LEASE" -> OnLease(s, from, msg, Newest)
    [] msg.op = "LEASE_ACK" -> OnLeaseAck(m, s, from)

\* What the handler of the line's action returns. The action itself does not show the order of its outputs.
StepOf(m, s, line) ==
  CASE line.action = "Receive" -> OnMessage(m, s, line.from, line.message)
    [] line.action = "Propose" -> OnPropose(m, s, line.value)
    [] line.action = "BeginWritten" -> Accepted(s, m)
    [] line.action = "CommitWritten" -> OnCommitWritten(m, s)
    [] line.action = "RefreshDone" -> OnRefreshDone(m, s, Newest)
    [] line.action = "LeaseRenewTimeout" -> ExtendLease(m, s, Newest)
    [] line.action = "Timeout" -> Step(s, <<>>)
    [] line.action = "Leave" -> Restart(m, s)
    [] line.action = "Join" -> Join(m, s, line.term)
    [] line.action = "StoreDropped" -> StoreDropped(s)
    [] line.action = "StoreReplaced" -> StoreReplaced(s, line.first, line.last)

IsCommit(item) == item.kind = "put" /\ "lastCommitted" \in DOMAIN item.numbers
KeepsOneValue(out, log) == \A i \in DOMAIN out : IsCommit(out[i]) => out[i].values \subseteq log

\* `after` has the fields of the state that the monitor reports as changed.
ResultProblem(s, step, out, line) ==
  LET reported == line.after @@ View(s) IN
  CASE View(step.mon) # reported -> "after this step MonPaxos has " \o Differing(View(step.mon), reported)
    [] out # line.out -> "in this step MonPaxos asks for " \o Differing(out, line.out)
    [] step.ack # line.ack -> "in this step MonPaxos acknowledges version " \o Differing(step.ack, line.ack)
    [] ~ KeepsOneValue(out, line.log) -> "it commits another value than another monitor has (OneValue)"
    [] step.mon.store.first > Last(step.mon.store) -> "it trims its last version"
    [] OTHER -> ""

Receives(m, n, msg) ==
  CASE ~ Expected(mon[n], msg) -> Ignore(m, n)
    [] msg.op = "COLLECT" -> HandleCollect(m, n)
    [] msg.op = "LAST" -> HandleLast(m, n)
    [] msg.op = "BEGIN" -> HandleBegin(m, n)
    [] msg.op = "ACCEPT" -> HandleAccept(m, n)
    [] msg.op = "COMMIT" -> HandleCommit(m, n)
    [] msg.op = "LEASE" -> HandleLease(m, n)
    [] msg.op = "LEASE_ACK" -> HandleLeaseAck(m, n)

Remember(m, line) ==
  /\ newest' = IF Committed(mon'[m]) > newest THEN Committed(mon'[m]) ELSE newest
  /\ needs' = [needs EXCEPT ![m] = NeedsAfter(m, line)]

TakeStep(m, step, line) ==
  LET replacesStore == line.action \in {"StoreDropped", "StoreReplaced"} IN
  /\ CASE line.action = "Receive" -> Receives(line.from, m, line.message)
       [] line.action = "BeginWritten" -> BeginWritten(m)
       [] line.action = "CommitWritten" -> CommitWritten(m)
       [] line.action = "RefreshDone" -> RefreshDone(m)
       [] line.action = "LeaseRenewTimeout" -> LeaseRenewTimeout(m)
       [] line.action = "Leave" -> Bootstrap(m)
       [] replacesStore -> Becomes(m, step.mon, <<>>, 0)
       [] OTHER -> ApplyStep(m, step, net, outbox[m]) /\ UNCHANGED <<disk, Bounds>>
  /\ mon'[m] = step.mon
  /\ older' = CASE replacesStore -> [older EXCEPT ![m] = @ \cup { WrittenAll(disk[m], outbox[m], n) : n \in 0 .. Len(outbox[m]) }]
                [] line.action = "BeginWritten" -> [older EXCEPT ![m] = {}]
                [] OTHER -> older
  /\ Remember(m, line)
  /\ IF line.action # "Join" THEN UNCHANGED <<terms, monmaps>>
     ELSE /\ terms' = [terms EXCEPT ![m] = line.term]
          /\ monmaps' = IF line.term.monmapEpoch > 0 THEN monmaps @@ (line.term.monmapEpoch :> line.term.ranks) ELSE monmaps

-----------------------------------------------------------------------------
(* Restarts, gaps and checkpoints *)

Interruptions == {"Crash", "Wipe", "Gap"}

Interrupt(m, line) ==
  /\ CASE line.action = "Crash" -> Crashes(m)
       [] line.action = "Wipe" -> Becomes(m, Electing(EmptyStore), <<>>, 0)
       [] line.action = "Gap" -> Becomes(m, Electing(disk[m]), <<>>, 0)
  /\ Remember(m, line)
  /\ older' = [older EXCEPT ![m] = {}]
  /\ terms' = [terms EXCEPT ![m] = NoTerm]
  /\ UNCHANGED monmaps

\* The line Open has a monitor's whole state, and says what it `follows`: "lines", "crash" or "gap". A disk of the model does
\* not track trims, nor the part of an interrupted sync that a monitor is about to drop.
IsPartial(m, line) == line.isDropped /\ Held(mon[m].store) = 0

OpenProblem(m, line) ==
  LET ours == IF line.follows = "crash" THEN [View(mon[m]) EXCEPT !.first = line.state.first] ELSE View(mon[m]) IN
  CASE line.follows = "gap" \/ IsPartial(m, line) \/ ours = line.state -> ""
    [] line.follows = "crash" -> "no prefix of its writes before the restart gives this store"
    [] OTHER -> "its earlier lines end with " \o Differing(ours, line.state)

Open(m, line) ==
  /\ IF line.follows = "lines" \/ (line.follows = "crash" /\ IsPartial(m, line)) THEN UNCHANGED vars
     ELSE \E s \in {FromView(line.state)} : Becomes(m, s, Awaited(m, s), 0)
  /\ Remember(m, line)
  /\ UNCHANGED <<older, terms, monmaps>>
=============================================================================
