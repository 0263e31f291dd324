----------------------------- MODULE MonPaxos ------------------------------
(***************************************************************************)
(* Paxos between Ceph monitors, one value at a time, as implemented in     *)
(* src/consensus/paxos.                                                    *)
(*                                                                         *)
(* A leader collects the values that an earlier quorum may have committed. *)
(* Then it proposes a value, and commits it when every member of its       *)
(* quorum has it on disk. Between proposals, leases allow every member to  *)
(* serve reads.                                                            *)
(*                                                                         *)
(* Disks. A handler does not wait for its writes; they reach the disk      *)
(* later, in order. Messages after a durable write wait until it is on     *)
(* disk. A commit is not durable: it is written after all earlier writes,  *)
(* and no message waits for it. A crash keeps any prefix of the writes     *)
(* that are not yet known to be on disk.                                   *)
(*                                                                         *)
(* Network. There is one queue for each direction of each connection;      *)
(* messages arrive in order, after any delay. They survive elections: a    *)
(* monitor outside the new quorum continues in its old epoch, so there are *)
(* stale leaders and peons. A receiver ignores messages of an epoch that   *)
(* it has left. Unless KeepLate is TRUE such messages are removed at once, *)
(* which changes only the number of states. Messages that are lost when a  *)
(* process dies are modelled as not delivered before the next election.    *)
(*                                                                         *)
(* Two consecutive messages may be sent in one frame, which is one of the  *)
(* possible delays: COMMIT with LEASE, and LEASE_ACK with ACCEPT.          *)
(*                                                                         *)
(* Elections are one step: any leader with any majority, in a higher even  *)
(* epoch, for all members at once. MonElection models them in detail. A    *)
(* monitor that is down stays in mode "electing".                          *)
(*                                                                         *)
(* Leases are booleans. LeasesOutlast says what Ceph's timers must         *)
(* guarantee.                                                              *)
(*                                                                         *)
(* Every handler is a function of a monitor's state and an event. It       *)
(* returns the next state, the outputs in order, and the version that      *)
(* clients may be told is committed.                                       *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Size,          \* monitors in the map; ranks are 0 .. Size - 1
  Elections,     \* for each election, the set of its possible results <<leader, quorum>>
  MaxProposals,  \* values proposed by clients
  MaxCrashes,
  MaxLosses,     \* messages that a broken session loses unnoticed
  MaxRenewals,   \* lease renewals, besides the lease at the end of each round
  Trims,         \* TRUE: a value may trim all versions but the last
  Timeouts,      \* TRUE: timers of a quorum may expire
  Expiry,        \* TRUE: leases may expire
  KeepLate,      \* TRUE: messages of an epoch that their receiver has left stay in the queues
  LeasesOutlast, \* FALSE: when a leader is elected, no monitor outside its quorum has a lease, or gets one later
  MutantId       \* "none", or the name of an injected bug

Ranks == 0 .. Size - 1
None == -1
Majority(set) == Cardinality(set) * 2 > Size

VARIABLES
  mon,       \* each monitor's state in memory, see Mon
  disk,      \* each monitor's store without the unfinished writes
  outbox,    \* unfinished writes, and messages that wait for a durable write
  net,       \* net[m][n]: messages in transit from m to n
  elections, \* number of elections so far; the newest epoch is twice this number
  proposals, \* number of values proposed so far; the next value is proposals + 1
  crashes,
  losses,
  renewals,
  \* What an observer has seen, for the properties:
  chosen,    \* the values committed by any monitor, by version
  acked,     \* the last version that a client was told is committed
  exposed    \* the last version that a client may have read, or was told is committed

vars == <<mon, disk, outbox, net, elections, proposals, crashes, losses, renewals, chosen, acked, exposed>>

LeaderModes == {"leader.recovering", "leader.active", "leader.updating", "leader.updating-previous",
                "leader.writing", "leader.writing-previous", "leader.refresh"}
PeonModes == {"peon.recovering", "peon.active", "peon.updating"}
Modes == {"electing"} \cup LeaderModes \cup PeonModes

Mutant(id) == MutantId = id

\* TLC evaluates an operator's argument at each use, but a bound variable only once. So both of these are F(e), with e
\* evaluated once: The({ F(x) : x \in {e} }) and \E x \in {e} : F(x).
The(set) == CHOOSE x \in set : TRUE

-----------------------------------------------------------------------------
(* Values, and the store *)

NoValue == 0
\* A value is represented by its number. A value that trims also contains the first version to keep.
TrimValue(id, first) == first * 10000 + id
TrimOf(value) == value \div 10000

Nothing == [pn |-> 0, value |-> NoValue]

\* Ceph's order of writes: a leader stores its new proposal number but not its promise of it, and later stores a value before
\* it sends the value. The two together are safe. Without the stored promise, our order (send, then store) is not.
CephsWrites == Mutant("CephsWrites")
PromiseNotStored == CephsWrites \/ Mutant("PromiseNotStored")

\* The keys with prefix `paxos`. The log keeps trimmed values only for the properties; handlers read nothing below `first`.
EmptyStore == [first |-> 0, lastPn |-> 0, acceptedPn |-> 0, log |-> <<>>, accepted |-> Nothing]

Last(store) == Len(store.log)
HasAccepted(store) == store.accepted.value # NoValue

Max(set) == CHOOSE n \in set : \A o \in set : n >= o

FirstAfter(first, values) ==
  Max({first, 1} \cup { TrimOf(values[i]) : i \in 1 .. Len(values) })

\* The store with committed values appended; they make an accepted value obsolete.
Extend(store, values) ==
  IF values = <<>> THEN store
  ELSE [store EXCEPT !.log = @ \o values, !.first = FirstAfter(@, values), !.accepted = Nothing]

\* Writes. Only the leader's own accept has a completion event in Paxos; its `epoch` is not 0.
Promise(pn, own) == [kind |-> "promise", durable |-> TRUE, pn |-> pn, own |-> own]
Accept(pn, value, e) ==
  [kind |-> "accept", durable |-> TRUE, pn |-> pn, value |-> value, epoch |-> e]
Learn(values) == [kind |-> "learn", durable |-> FALSE, values |-> values]

IsWrite(item) == item.kind \in {"promise", "accept", "learn"}

Written(store, w) ==
  CASE w.kind = "promise" ->
         [store EXCEPT !.acceptedPn = IF w.own /\ PromiseNotStored THEN @ ELSE w.pn,
                       !.lastPn = IF w.own /\ ~ Mutant("NumberNotStored") THEN w.pn ELSE @]
    [] w.kind = "accept" -> [store EXCEPT !.accepted = [pn |-> w.pn, value |-> w.value]]
    [] w.kind = "learn" -> Extend(store, w.values)

-----------------------------------------------------------------------------
(* Monitors and messages *)

NoPeer == -1
NoUncommitted == [version |-> 0, pn |-> 0, value |-> NoValue]

\* A monitor outside of any quorum: only its store counts.
Electing(store) ==
  [mode |-> "electing", epoch |-> 0, leader |-> None, quorum |-> {}, store |-> store,
   lasts |-> {},                          \* leader.recovering: peons that accepted the number
   peers |-> [n \in Ranks |-> NoPeer],    \* leader.recovering: the last committed version of each
   uncommitted |-> NoUncommitted,         \* leader.recovering: the value to propose again
   acceptedBy |-> {},                     \* leader.updating, .writing: members that have the value on disk
   leaseAckedBy |-> {},                   \* leader.active
   lease |-> FALSE]

NewMessage(op, e) ==
  [kind |-> "message", op |-> op, epoch |-> e, to |-> None, first |-> 0, last |-> 0, pn |-> 0,
   uncommittedPn |-> 0, start |-> 0, values |-> <<>>]

Ascending(set) == SelectSeq([i \in 1 .. Size |-> i - 1], LAMBDA n : n \in set)

\* One message to each rank of a set, ascending.
ToEach(set, Message(_)) ==
  The({ [i \in 1 .. Len(ranks) |-> [Message(ranks[i]) EXCEPT !.to = ranks[i]]]
        : ranks \in {Ascending(set)} })

Step(s, out) == [mon |-> s, out |-> out, ack |-> 0]

NewProposalNumber(last, m) ==
  LET round == last \div 100 IN (IF Mutant("NumberNotBumped") /\ round > 0 THEN round ELSE round + 1) * 100 + m

-----------------------------------------------------------------------------
(* Leases *)

\* Whether a lease given now in epoch e is valid; see LeasesOutlast.
IsGrantValid(e, newest) == e = newest \/ LeasesOutlast

ExtendLease(m, s, newest) ==
  IF s.quorum = {m} THEN Step(s, <<>>)
  ELSE Step([s EXCEPT !.lease = IsGrantValid(s.epoch, newest), !.leaseAckedBy = {m}],
            ToEach(s.quorum \ {m},
                   LAMBDA n : [NewMessage("LEASE", s.epoch) EXCEPT !.first = s.store.first,
                                                                   !.last = Last(s.store)]))

\* Not while a value of an earlier quorum is proposed again: a client may have seen it committed.
ReadableModes ==
  {"leader.active", "leader.updating", "leader.writing", "peon.active", "peon.updating"}
  \cup IF Mutant("P6") THEN {"leader.updating-previous", "leader.writing-previous"} ELSE {}

Readable(s) ==
  /\ s.mode \in ReadableModes
  /\ Last(s.store) > 0
  /\ s.lease \/ Cardinality(s.quorum) = 1

-----------------------------------------------------------------------------
(* Leaving a quorum *)

CommitMessages(m, s, pn, version, value) ==
  ToEach(s.quorum \ {m},
         LAMBDA n : [NewMessage("COMMIT", s.epoch) EXCEPT !.pn = pn, !.last = version, !.start = version,
                                                          !.values = <<value>>])

\* A commit whose write has started counts, even if its completion was not reported.
Restart(m, s) ==
  CASE s.mode \in {"leader.writing", "leader.writing-previous"} /\ ~ Mutant("CommitForgotten") ->
         LET value == s.store.accepted.value
             store == Extend(s.store, <<value>>)
         IN  [mon |-> Electing(store), ack |-> Last(store),
              out |-> CommitMessages(m, s, s.store.acceptedPn, Last(store), value)]
    [] s.mode = "leader.refresh" -> [mon |-> Electing(s.store), out |-> <<>>, ack |-> Last(s.store)]
    [] OTHER -> Step(Electing(s.store), <<>>)

-----------------------------------------------------------------------------
(* First phase *)

\* Creates a proposal number and promises it. COLLECT is sent only when the number is on disk.
Collect(m, s, hint) ==
  LET store == s.store
      pn == NewProposalNumber(Max({store.lastPn, store.acceptedPn, hint}), m)
  IN  Step([s EXCEPT !.mode = "leader.recovering",
                     !.store.lastPn = pn,
                     !.store.acceptedPn = pn,
                     !.lasts = {},
                     !.peers = [n \in Ranks |-> NoPeer],
                     !.uncommitted =
                       IF HasAccepted(store) /\ ~ Mutant("OwnUncommittedDropped")
                       THEN [version |-> Last(store) + 1, pn |-> store.accepted.pn,
                             value |-> store.accepted.value]
                       ELSE NoUncommitted],
           <<Promise(pn, TRUE)>>
           \o ToEach(s.quorum \ {m},
                     LAMBDA n : [NewMessage("COLLECT", s.epoch) EXCEPT !.first = store.first,
                                                                       !.last = Last(store), !.pn = pn]))

PeonInit(s, e, leader, quorum) ==
  Step([s EXCEPT !.mode = "peon.recovering", !.epoch = e, !.leader = leader, !.quorum = quorum], <<>>)

\* The committed values that a monitor with last version `last` lacks: the version of the first one, and the values.
Share(store, last) ==
  LET start == Max({last + 1, store.first})
  IN  IF last >= Last(store) THEN [start |-> 0, values |-> <<>>]
      ELSE [start |-> start, values |-> SubSeq(store.log, start, Last(store))]

OnCollect(m, s, from, msg) ==
  LET store == s.store
      promises == msg.pn > store.acceptedPn
      pn == IF promises THEN msg.pn ELSE store.acceptedPn
      shared == Share(store, msg.last)
      reportsValue == /\ HasAccepted(store)
                      /\ msg.last <= Last(store)
                      /\ ~ (Mutant("P4") /\ msg.last < Last(store))
      reportedPn == CASE Mutant("P1") -> pn
                      [] Mutant("UncommittedPnNotTold") -> 0
                      [] OTHER -> store.accepted.pn
  IN  IF msg.first > Last(store) + 1 THEN Restart(m, s)
      ELSE Step([s EXCEPT !.mode = "peon.recovering", !.store.acceptedPn = pn],
                (IF promises THEN <<Promise(pn, FALSE)>> ELSE <<>>)
                \o <<[NewMessage("LAST", s.epoch) EXCEPT
                        !.to = from,
                        !.first = store.first,
                        !.last = Last(store),
                        !.pn = pn,
                        !.uncommittedPn = IF reportsValue THEN reportedPn ELSE 0,
                        !.start = IF shared.values # <<>> THEN shared.start
                                  ELSE IF reportsValue THEN Last(store) + 1 ELSE 0,
                        !.values = IF reportsValue THEN Append(shared.values, store.accepted.value)
                                   ELSE shared.values]>>)

\* The committed values of a message that this store lacks; none if there would be a gap before them.
NewValues(store, msg) ==
  IF msg.start = 0 \/ msg.start > Last(store) + 1 \/ msg.last <= Last(store) THEN <<>>
  ELSE SubSeq(msg.values, Last(store) + 2 - msg.start, msg.last + 1 - msg.start)

UncommittedOf(msg) ==
  [version |-> msg.last + 1, pn |-> msg.uncommittedPn, value |-> msg.values[Len(msg.values)]]

\* The uncommitted value in a peon's LAST, if an earlier quorum may have committed it; else the one already known.
SelectUncommitted(s, msg) ==
  LET known == s.uncommitted
  IN  IF /\ msg.uncommittedPn > 0
         /\ msg.last >= Last(s.store)
         /\ \/ known = NoUncommitted
            \/ /\ msg.uncommittedPn >= known.pn \/ Mutant("UncommittedPnIgnored")
               /\ msg.last + 1 >= known.version
      THEN UncommittedOf(msg)
      ELSE known

HaveAllReplied(m, s, lasts) ==
  \/ s.quorum \ {m} \subseteq lasts
  \/ Mutant("RecoveryWithoutAnswers")

Begin(m, s, value, mode) ==
  LET store == s.store
      pn == store.acceptedPn
      \* Ceph adds one more operation in front of the very first value, each time it proposes that value.
      proposedValue == IF Mutant("FirstValueTwice") /\ Last(store) = 0 /\ mode = "leader.updating-previous"
                       THEN value + 5000 ELSE value
      early == Mutant("OwnAcceptBeforeDisk")
      begins == ToEach(s.quorum \ {m},
                       LAMBDA n : [NewMessage("BEGIN", s.epoch) EXCEPT !.last = Last(store), !.pn = pn,
                                                                       !.start = Last(store) + 1,
                                                                       !.values = <<proposedValue>>])
  IN  Step([s EXCEPT !.mode = mode,
                     !.store.accepted = [pn |-> pn, value |-> proposedValue],
                     !.lasts = {},
                     !.peers = [n \in Ranks |-> NoPeer],
                     !.uncommitted = NoUncommitted,
                     !.acceptedBy = IF early THEN {m} ELSE {},
                     !.leaseAckedBy = {}],
           IF CephsWrites THEN <<Accept(pn, proposedValue, s.epoch)>> \o begins
           ELSE begins \o <<Accept(pn, proposedValue, s.epoch)>>)

\* A quorum of one has no peons to ask. Its accepted value may have been committed, as a crash can lose the commit.
LeaderInit(m, s, e, quorum) ==
  LET begun == [s EXCEPT !.epoch = e, !.leader = m, !.quorum = quorum]
  IN  IF quorum # {m} THEN Collect(m, begun, 0)
      ELSE IF HasAccepted(s.store) /\ ~ Mutant("AloneWithoutRecovery")
           THEN Begin(m, begun, s.store.accepted.value, "leader.updating-previous")
      ELSE Step([begun EXCEPT !.mode = "leader.active"], <<>>)

\* All peons have replied: propose the value that may have been committed, or end the round.
Recovered(m, s) ==
  IF s.uncommitted # NoUncommitted /\ s.uncommitted.version = Last(s.store) + 1
  THEN Begin(m, s, s.uncommitted.value, "leader.updating-previous")
  ELSE Step([s EXCEPT !.mode = "leader.refresh", !.lasts = {}, !.peers = [n \in Ranks |-> NoPeer],
                      !.uncommitted = NoUncommitted], <<>>)

\* The rest of handling a LAST, after its committed values have been stored.
ValidateLast(m, s, from, msg) ==
  LET store == s.store
      lasts == s.lasts \cup {from}
  IN  IF msg.pn > store.acceptedPn THEN Collect(m, s, msg.pn)
      ELSE IF msg.pn < store.acceptedPn THEN Step(s, <<>>)
      ELSE The({ IF HaveAllReplied(m, s, lasts) THEN Recovered(m, counted) ELSE Step(counted, <<>>)
                 : counted \in {[s EXCEPT !.lasts = lasts, !.uncommitted = SelectUncommitted(s, msg)]} })

\* Sends each peon that is known to be behind the values that it lacks.
CatchUp(s) ==
  ToEach({ n \in Ranks : s.peers[n] # NoPeer /\ s.peers[n] < Last(s.store) },
         LAMBDA n : LET shared == Share(s.store, s.peers[n])
                    IN  [NewMessage("COMMIT", s.epoch) EXCEPT !.last = Last(s.store),
                                                              !.start = shared.start,
                                                              !.values = shared.values])

\* Whether peon n needs values that the leader has trimmed. With three monitors, the peon itself detects that first, in
\* OnCollect.
NeedsTrimmed(s, n) == s.store.first > 1 /\ s.peers[n] # NoPeer /\ s.peers[n] + 1 < s.store.first

Learned(s, from, msg, values) ==
  The({ [s EXCEPT !.store = store,
                  !.peers[from] = msg.last,
                  !.uncommitted = IF @.version <= Last(store) THEN NoUncommitted ELSE @]
        : store \in {Extend(s.store, values)} })

OnLast(m, s, from, msg) ==
  LET Writes(values) == IF values = <<>> THEN <<>> ELSE <<Learn(values)>>
      After(values, learned) ==
        IF \E n \in Ranks : NeedsTrimmed(learned, n)
        THEN [Restart(m, learned) EXCEPT !.out = Writes(values) \o @]
        ELSE [ValidateLast(m, learned, from, msg) EXCEPT !.out = Writes(values) \o CatchUp(learned) \o @]
  IN  IF msg.first > Last(s.store) + 1 THEN Restart(m, s)
      ELSE The({ The({ After(values, learned) : learned \in {Learned(s, from, msg, values)} })
                 : values \in {NewValues(s.store, msg)} })

-----------------------------------------------------------------------------
(* Second phase *)

OnPropose(m, s, value) == Begin(m, s, value, "leader.updating")

\* When the whole quorum has the value on disk it is committed, and the leader starts to write the commit.
HaveAllAccepted(s, acceptedBy) ==
  \/ acceptedBy = s.quorum
  \/ Mutant("P5") /\ Majority(acceptedBy)
  \/ Mutant("CommitAlone") /\ s.leader \in acceptedBy

Accepted(s, n) ==
  LET acceptedBy == s.acceptedBy \cup {n}
      writing == IF s.mode = "leader.updating" THEN "leader.writing" ELSE "leader.writing-previous"
  IN  IF ~ HaveAllAccepted(s, acceptedBy) THEN Step([s EXCEPT !.acceptedBy = acceptedBy], <<>>)
      ELSE Step([s EXCEPT !.mode = writing, !.acceptedBy = acceptedBy],
                <<Learn(<<s.store.accepted.value>>)>>)

OnAccept(s, from, msg) ==
  IF msg.pn = s.store.acceptedPn /\ msg.last = Last(s.store) THEN Accepted(s, from) ELSE Step(s, <<>>)

\* A peon leaves the quorum if its promise or its last version is not what the leader assumes; Ceph's peon asserts that this
\* does not happen.
OnBegin(m, s, from, msg) ==
  LET pn == IF Mutant("StaleBegin") THEN msg.pn ELSE s.store.acceptedPn
      value == msg.values[1]
      reply == [NewMessage("ACCEPT", msg.epoch) EXCEPT !.to = from, !.pn = pn, !.last = Last(s.store)]
      write == Accept(pn, value, 0)
  IN  IF msg.pn < pn THEN Step(s, <<>>)
      ELSE IF msg.pn # pn \/ msg.last # Last(s.store) THEN Restart(m, s)
      ELSE Step([s EXCEPT !.mode = "peon.updating",
                          !.store.accepted = [pn |-> pn, value |-> value],
                          !.lease = IF Mutant("LeaseKeptAtBegin") THEN @ ELSE FALSE],
                IF Mutant("AcceptBeforeDisk") THEN <<reply, write>> ELSE <<write, reply>>)

OnCommitWritten(m, s) ==
  LET value == s.store.accepted.value
      store == Extend(s.store, <<value>>)
  IN  Step([s EXCEPT !.mode = "leader.refresh", !.store = store, !.acceptedBy = {}, !.lease = FALSE],
           CommitMessages(m, s, s.store.acceptedPn, Last(store), value))

OnRefreshDone(m, s, newest) ==
  [ExtendLease(m, [s EXCEPT !.mode = "leader.active"], newest) EXCEPT !.ack = Last(s.store)]

OnCommit(s, msg) ==
  LET values == NewValues(s.store, msg)
  IN  Step([s EXCEPT !.store = Extend(@, values)],
           IF values = <<>> THEN <<>> ELSE <<Learn(values)>>)

\* A lease that arrives between a BEGIN and its COMMIT is an old one that was delivered twice. No model repeats messages; the
\* simulations do.
OnLease(s, from, msg, newest) ==
  IF /\ msg.last # Last(s.store) \/ (s.mode = "peon.updating" /\ HasAccepted(s.store))
     /\ ~ Mutant("LeaseForAnotherVersion")
  THEN Step(s, <<>>)
  ELSE Step([s EXCEPT !.mode = "peon.active", !.lease = IsGrantValid(s.epoch, newest)],
            <<[NewMessage("LEASE_ACK", s.epoch) EXCEPT !.to = from, !.first = s.store.first,
                                                       !.last = Last(s.store)]>>)

\* Whether a timer runs. That follows from the monitor's state.
TimerRuns(m, s, timer) ==
  LET alone == s.quorum = {m}
  IN  CASE timer = "collect" -> s.mode = "leader.recovering"
        [] timer = "accept" -> s.mode \in {"leader.updating", "leader.updating-previous"} /\ ~ alone
        [] timer = "leaseAck" -> s.mode = "leader.active" /\ ~ alone /\ s.leaseAckedBy # s.quorum
        [] timer = "leaseRenew" -> s.mode = "leader.active" /\ ~ alone
        [] timer = "lease" -> s.mode \in PeonModes /\ ~ (Mutant("LateLeaseTimer") /\ s.mode = "peon.recovering")
Armed(m, timer) == TimerRuns(m, mon[m], timer)

OnLeaseAck(m, s, from) ==
  IF Armed(m, "leaseAck") THEN Step([s EXCEPT !.leaseAckedBy = @ \cup {from}], <<>>) ELSE Step(s, <<>>)

-----------------------------------------------------------------------------
(* Executing the outputs of a handler *)

\* The index of the first durable write, 0 when there is none.
FirstDurable(box) ==
  IF \E i \in 1 .. Len(box) : IsWrite(box[i]) /\ box[i].durable
  THEN CHOOSE i \in 1 .. Len(box) : /\ IsWrite(box[i]) /\ box[i].durable
                                    /\ \A j \in 1 .. i - 1 : ~ (IsWrite(box[j]) /\ box[j].durable)
  ELSE 0

WritesOf(box) == SelectSeq(box, IsWrite)

\* Messages before the first durable write, which is at index `gate`, are sent; the rest stays.
BeforeGate(box, gate) == IF gate = 0 THEN box ELSE SubSeq(box, 1, gate - 1)
Retained(box, gate) == WritesOf(BeforeGate(box, gate)) \o (IF gate = 0 THEN <<>> ELSE SubSeq(box, gate, Len(box)))
Enqueued(row, box, gate) ==
  [n \in Ranks |-> row[n] \o SelectSeq(BeforeGate(box, gate), LAMBDA item : ~ IsWrite(item) /\ item.to = n)]

\* The network without the messages that their receivers will always ignore.
WithoutStale(network, mons) ==
  IF KeepLate THEN network
  ELSE [m \in Ranks |-> [n \in Ranks |->
          SelectSeq(network[m][n], LAMBDA msg : msg.epoch = mons[n].epoch)]]

\* What an observer sees of the monitors' next states.
Observe(ack) ==
  /\ chosen' = IF \A m \in Ranks : Last(mon'[m].store) <= Len(chosen) THEN chosen
               ELSE mon'[CHOOSE m \in Ranks : Last(mon'[m].store) > Len(chosen)].store.log
  /\ acked' = IF ack > acked THEN ack ELSE acked
  /\ exposed' = Max({exposed, ack} \cup { IF Readable(mon'[m]) THEN Last(mon'[m].store) ELSE 0 : m \in Ranks })

\* Monitor m takes a step; `network` and `box` are the network and m's outbox without what the event consumed.
ApplyStep(m, step, network, box) ==
  \E taken \in {step} : \E all \in {box \o taken.out} : \E gate \in {FirstDurable(all)} :
    /\ mon' = [mon EXCEPT ![m] = taken.mon]
    /\ outbox' = [outbox EXCEPT ![m] = Retained(all, gate)]
    /\ \E joined \in {[network EXCEPT ![m] = Enqueued(@, all, gate)]} : net' = WithoutStale(joined, mon')
    /\ Observe(taken.ack)

Bounds == <<elections, proposals, crashes, losses, renewals>>

Oldest(m, n) == Head(net[m][n])

\* The oldest message from m to n is an `op`, and n expects it.
Arrives(m, n, op, modes) ==
  /\ net[m][n] # <<>>
  /\ Oldest(m, n).op = op
  /\ Oldest(m, n).epoch = mon[n].epoch \/ (Mutant("StaleBegin") /\ op = "BEGIN")
  /\ mon[n].mode \in modes

\* Monitor n handles it.
Handled(m, n, step) ==
  /\ ApplyStep(n, step, [net EXCEPT ![m][n] = Tail(@)], outbox[n])
  /\ UNCHANGED disk
  /\ UNCHANGED Bounds

-----------------------------------------------------------------------------
(* Actions *)

Newest == 2 * elections

Updating == {"leader.updating", "leader.updating-previous"}

HandleCollect(m, n) ==
  /\ Arrives(m, n, "COLLECT", PeonModes)
  /\ Handled(m, n, OnCollect(n, mon[n], m, Oldest(m, n)))
HandleLast(m, n) ==
  /\ Arrives(m, n, "LAST", {"leader.recovering"})
  /\ Handled(m, n, OnLast(n, mon[n], m, Oldest(m, n)))
HandleBegin(m, n) ==
  /\ Arrives(m, n, "BEGIN", PeonModes)
  /\ Handled(m, n, OnBegin(n, mon[n], m, Oldest(m, n)))
HandleAccept(m, n) ==
  /\ Arrives(m, n, "ACCEPT", Updating)
  /\ Handled(m, n, OnAccept(mon[n], m, Oldest(m, n)))
HandleCommit(m, n) ==
  /\ Arrives(m, n, "COMMIT", PeonModes)
  /\ Handled(m, n, OnCommit(mon[n], Oldest(m, n)))
HandleLease(m, n) ==
  /\ Arrives(m, n, "LEASE", PeonModes)
  /\ Handled(m, n, OnLease(mon[n], m, Oldest(m, n), Newest))
HandleLeaseAck(m, n) ==
  /\ Arrives(m, n, "LEASE_ACK", {"leader.active"})
  /\ Handled(m, n, OnLeaseAck(n, mon[n], m))

\* A message that the receiver's mode does not expect, or of another epoch, is ignored.
Expected(s, msg) ==
  /\ msg.epoch = s.epoch
  /\ CASE msg.op = "LAST" -> s.mode = "leader.recovering"
       [] msg.op = "ACCEPT" -> s.mode \in Updating
       [] msg.op = "LEASE_ACK" -> s.mode = "leader.active"
       [] OTHER -> s.mode \in PeonModes
Ignore(m, n) ==
  /\ net[m][n] # <<>>
  /\ ~ Expected(mon[n], Oldest(m, n))
  /\ net' = [net EXCEPT ![m][n] = Tail(@)]
  /\ UNCHANGED <<mon, disk, outbox, chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* Sessions between monitors are lossless, but Ceph also handles a lost BEGIN.
Lose(m, n) ==
  /\ losses < MaxLosses
  /\ net[m][n] # <<>>
  /\ losses' = losses + 1
  /\ net' = [net EXCEPT ![m][n] = Tail(@)]
  /\ UNCHANGED <<mon, disk, outbox, chosen, acked, exposed>>
  /\ UNCHANGED <<elections, proposals, crashes, renewals>>

Propose(m, trims) ==
  /\ mon[m].mode = "leader.active"
  /\ proposals < MaxProposals
  /\ trims => Trims /\ Last(mon[m].store) > mon[m].store.first
  /\ proposals' = proposals + 1
  /\ LET id == proposals + 1
         value == IF trims THEN TrimValue(id, Last(mon[m].store)) ELSE id
     IN  ApplyStep(m, OnPropose(m, mon[m], value), net, outbox[m])
  /\ UNCHANGED <<disk, elections, crashes, losses, renewals>>

\* The store after all writes among the first n items of an outbox. It uses a recursive function, because TLAPS has no
\* recursive operators.
WrittenAll(store, box, n) ==
  LET after[i \in 0 .. n] ==
        IF i = 0 THEN store
        ELSE The({ IF IsWrite(box[i]) THEN Written(before, box[i]) ELSE before : before \in {after[i - 1]} })
  IN  after[n]

\* Whether Paxos has an event for the completion of this write: it is the leader's own accept in the current round.
IsOwnAccept(s, w) ==
  /\ w.kind = "accept" /\ w.epoch # 0 /\ w.epoch = s.epoch
  /\ s.mode \in Updating

\* The oldest durable write and all writes before it have reached the disk.
Durable(m, own) ==
  \E box \in {outbox[m]} : \E end \in {FirstDurable(box)} :
    /\ end > 0
    /\ IsOwnAccept(mon[m], box[end]) = own
    /\ disk' = [disk EXCEPT ![m] = WrittenAll(@, box, end)]
    /\ ApplyStep(m, IF own THEN Accepted(mon[m], m) ELSE Step(mon[m], <<>>), net, SubSeq(box, end + 1, Len(box)))
    /\ UNCHANGED Bounds

\* The conjunctions here and below make TLC label the step with the action's own name.
BeginWritten(m) == outbox[m] # <<>> /\ Durable(m, TRUE)
Sync(m) == outbox[m] # <<>> /\ Durable(m, FALSE)

\* The commit is in the store, not necessarily on disk.
CommitWritten(m) ==
  /\ mon[m].mode \in {"leader.writing", "leader.writing-previous"}
  /\ ApplyStep(m, OnCommitWritten(m, mon[m]), net, outbox[m])
  /\ UNCHANGED disk
  /\ UNCHANGED Bounds

RefreshDone(m) ==
  /\ mon[m].mode = "leader.refresh"
  /\ ApplyStep(m, OnRefreshDone(m, mon[m], Newest), net, outbox[m])
  /\ UNCHANGED disk
  /\ UNCHANGED Bounds

LeaseRenewTimeout(m) ==
  /\ Armed(m, "leaseRenew")
  /\ renewals < MaxRenewals
  /\ renewals' = renewals + 1
  /\ ApplyStep(m, ExtendLease(m, mon[m], Newest), net, outbox[m])
  /\ UNCHANGED <<disk, elections, proposals, crashes, losses>>

\* An expired timer makes the monitor bootstrap.
Bootstrap(m) ==
  /\ ApplyStep(m, Restart(m, mon[m]), net, outbox[m])
  /\ UNCHANGED disk
  /\ UNCHANGED Bounds

CollectTimeout(m) == Timeouts /\ Armed(m, "collect") /\ Bootstrap(m)
AcceptTimeout(m) == Timeouts /\ Armed(m, "accept") /\ Bootstrap(m)
LeaseAckTimeout(m) == Timeouts /\ Armed(m, "leaseAck") /\ Bootstrap(m)
LeaseTimeout(m) == Timeouts /\ Armed(m, "lease") /\ Bootstrap(m)

LeaseExpire(m) ==
  /\ Expiry
  /\ mon[m].lease
  /\ mon' = [mon EXCEPT ![m].lease = FALSE]
  /\ UNCHANGED <<disk, outbox, net, chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* The first `kept` of the unfinished writes have reached the disk; the other writes and the waiting messages are lost.
Crash(m, kept) ==
  /\ crashes < MaxCrashes
  /\ mon[m].mode # "electing" \/ outbox[m] # <<>>
  /\ kept <= Len(WritesOf(outbox[m]))
  /\ crashes' = crashes + 1
  /\ \E store \in {WrittenAll(disk[m], WritesOf(outbox[m]), kept)} :
       /\ disk' = [disk EXCEPT ![m] = store]
       /\ mon' = [mon EXCEPT ![m] = Electing(store)]
  /\ outbox' = [outbox EXCEPT ![m] = <<>>]
  /\ net' = [n \in Ranks |-> [net[n] EXCEPT ![m] = <<>>]]
  /\ Observe(0)
  /\ UNCHANGED <<elections, proposals, losses, renewals>>

\* A quorum and its leader are elected. The members first leave their previous quorum.
Elect(leader, quorum) ==
  /\ elections < Len(Elections)
  /\ <<leader, quorum>> \in Elections[elections + 1]
  /\ elections' = elections + 1
  /\ \E left \in {[m \in quorum |-> Restart(m, mon[m])]} :
     \E begun \in {[m \in quorum |->
                     IF m = leader THEN LeaderInit(m, left[m].mon, Newest + 2, quorum)
                     ELSE PeonInit(left[m].mon, Newest + 2, leader, quorum)]} :
     \E all \in {[m \in quorum |-> outbox[m] \o left[m].out \o begun[m].out]} :
     \E gate \in {[m \in quorum |-> FirstDurable(all[m])]} :
       /\ mon' = [m \in Ranks |-> IF m \in quorum THEN begun[m].mon
                                  ELSE [mon[m] EXCEPT !.lease = @ /\ LeasesOutlast]]
       /\ outbox' = [m \in Ranks |-> IF m \in quorum THEN Retained(all[m], gate[m]) ELSE outbox[m]]
       /\ \E joined \in {[m \in Ranks |-> IF m \in quorum THEN Enqueued(net[m], all[m], gate[m]) ELSE net[m]]} :
            net' = WithoutStale(joined, mon')
       /\ Observe(Max({ left[m].ack : m \in quorum }))
  /\ UNCHANGED <<disk, proposals, crashes, losses, renewals>>

-----------------------------------------------------------------------------

Init ==
  /\ mon = [m \in Ranks |-> Electing(EmptyStore)]
  /\ disk = [m \in Ranks |-> EmptyStore]
  /\ outbox = [m \in Ranks |-> <<>>]
  /\ net = [m \in Ranks |-> [n \in Ranks |-> <<>>]]
  /\ elections = 0
  /\ proposals = 0
  /\ crashes = 0
  /\ losses = 0
  /\ renewals = 0
  /\ chosen = <<>>
  /\ acked = 0
  /\ exposed = 0

\* An upper bound for the unfinished writes of a monitor; see WritesAreFew.
MaxWrites == 4

Quorums == { q \in SUBSET Ranks : Majority(q) }

Next ==
  \/ \E m \in Ranks : \E q \in Quorums : Elect(m, q)
  \/ \E m, n \in Ranks : HandleCollect(m, n)
  \/ \E m, n \in Ranks : HandleLast(m, n)
  \/ \E m, n \in Ranks : HandleBegin(m, n)
  \/ \E m, n \in Ranks : HandleAccept(m, n)
  \/ \E m, n \in Ranks : HandleCommit(m, n)
  \/ \E m, n \in Ranks : HandleLease(m, n)
  \/ \E m, n \in Ranks : HandleLeaseAck(m, n)
  \/ \E m, n \in Ranks : Ignore(m, n)
  \/ \E m, n \in Ranks : Lose(m, n)
  \/ \E m \in Ranks : \E trims \in BOOLEAN : Propose(m, trims)
  \/ \E m \in Ranks : BeginWritten(m)
  \/ \E m \in Ranks : Sync(m)
  \/ \E m \in Ranks : CommitWritten(m)
  \/ \E m \in Ranks : RefreshDone(m)
  \/ \E m \in Ranks : LeaseRenewTimeout(m)
  \/ \E m \in Ranks : CollectTimeout(m)
  \/ \E m \in Ranks : AcceptTimeout(m)
  \/ \E m \in Ranks : LeaseAckTimeout(m)
  \/ \E m \in Ranks : LeaseTimeout(m)
  \/ \E m \in Ranks : LeaseExpire(m)
  \/ \E m \in Ranks : \E kept \in 0 .. MaxWrites : Crash(m, kept)

Spec == Init /\ [][Next]_vars
=============================================================================
