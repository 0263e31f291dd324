----------------------------- MODULE MonQuorum ------------------------------
(***************************************************************************)
(* Whole monitors: probing, the election and Paxos together, as `step` in  *)
(* src/monitor joins them.                                                 *)
(*                                                                         *)
(* The handlers of the election and of Paxos are those of MonElection and  *)
(* MonPaxos. This module adds what each of them leaves open: a monitor's   *)
(* phase, when it probes and when it calls an election, that a term of     *)
(* Paxos ends with its quorum and begins with a victory, which messages    *)
(* reach Paxos, and which timers run. Both have one disk, whose writes are *)
(* in one order, and one queue for each direction of each connection.      *)
(*                                                                         *)
(* A step is all that a monitor does for one event. So a leader commits,   *)
(* gives leases and makes its next proposal in the step in which it has    *)
(* the last accept. Each leader proposes one value by itself: the metadata *)
(* of its quorum.                                                          *)
(*                                                                         *)
(* Messages and writes take any time. Every other event counts as a fault, *)
(* and happens at any moment that Faults allows: a timeout, a crash, a     *)
(* start, a lost message, a client's write.                                *)
(*                                                                         *)
(* Under the strict rule, which is the default, a leader asks for a lease  *)
(* when its term begins, a monitor holds back its accept while one outside *)
(* its quorum may read, and messages of Paxos are packed.                  *)
(*                                                                         *)
(* Abstractions. The cluster exists, with a fixed monmap and the classic   *)
(* strategy. Nothing is trimmed, so no monitor copies a store. No client   *)
(* reads, so a strict lease is neither renewed nor granted to a peon. Time *)
(* passes only in ReadersExpire; MonLease has the clocks. A silent peer is *)
(* noticed only by the timers of Paxos.                                    *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS
  Size,     \* monitors in the map; ranks are 0 .. Size - 1
  MaxEpoch, \* no action enters a later epoch
  Faults,   \* for the first fault, the second, and so on: the set of its possible <<kind, monitor>>
  Isolated, \* monitors that no message reaches
  Strict,   \* monclave_strict_lease
  MutantId  \* "none", or the name of a bug that is injected here, in the election or in Paxos

VARIABLES
  node,     \* each monitor's phase and timers, see Down
  election, \* `mon` of MonElection
  paxos,    \* `mon` of MonPaxos
  stored,   \* `disk` of MonElection
  disk,     \* `disk` of MonPaxos
  lease,    \* each monitor's part in the strict rule, see NoLease
  noted,    \* on each disk: the last quorum up to this epoch was strict
  outbox,   \* unfinished writes, and messages that wait for a durable write
  net,      \* net[m][n]: messages in transit from m to n
  faults,   \* number of faults so far
  chosen    \* the values committed by any monitor, by version

vars == <<node, election, paxos, lease, stored, noted, disk, outbox, net, faults, chosen>>

\* The bounds and counters of both modules belong to their actions, which are not used.
E == INSTANCE MCMonElection WITH
       mon <- election, disk <- stored, Strategy <- "classic", Disallowed <- {}, ConnectedSets <- {},
       MaxQueue <- 0, MaxWrites <- 0, MaxFaults <- 0, Absent <- {}, Cut <- {}
P == INSTANCE MCMonPaxos WITH
       mon <- paxos, LeasesOutlast <- TRUE, KeepLate <- TRUE, Schedule <- "one", Elections <- <<>>,
       MaxProposals <- 0, MaxCrashes <- 0, MaxLosses <- 0, MaxRenewals <- 0,
       Trims <- FALSE, Timeouts <- FALSE, Expiry <- FALSE,
       elections <- 0, proposals <- 0, crashes <- 0, losses <- 0, renewals <- 0, acked <- 0, exposed <- 0

Ranks == 0 .. Size - 1
Majority(set) == Cardinality(set) * 2 > Size
Mutant(id) == MutantId = id
\* See MonPaxos.
The(set) == CHOOSE x \in set : TRUE

PaxosTimers == {"collect", "accept", "leaseAck", "leaseRenew", "lease"}
Timers == {"probe", "election"} \cup PaxosTimers

Down == [phase |-> "down",
         outside |-> {},   \* while probing: itself, and those that have replied that they are in no quorum
         owes |-> FALSE,   \* a leader has not proposed its own value yet
         timers |-> {}]

NoLease == [strict |-> FALSE,   \* it knows that its quorum follows the strict rule
            ackedBy |-> {},     \* for a leader: the peons that have acknowledged its lease, up to a majority
            held |-> <<>>,      \* for a peon: ACCEPTs that wait for readers
            written |-> 0,      \* for a leader: the epoch of its own accept, if that waits for readers
            told |-> FALSE,     \* a peon has sent a LEASE_ACK in this term
            owed |-> <<>>,      \* a LEASE_ACK that waits for the next ACCEPT
            \* These outlast a quorum:
            readers |-> {},     \* monitors that may read under a lease that this one gave or acknowledged
            caution |-> FALSE,  \* a recent quorum may have followed Ceph's rule, so Ceph's timers apply
            \* History variables, which also outlast a crash:
            promised |-> {},    \* the epochs of those leases
            expired |-> {}]     \* those whose end it has waited for

HistoryOf(l) == [NoLease EXCEPT !.promised = l.promised, !.expired = l.expired]

InQuorum(own) == own.phase \in {"leader", "peon"}

-----------------------------------------------------------------------------
(* Handlers. A turn is a monitor in the middle of a step, with its outputs so far. *)

Turn(m) == [node |-> node[m], election |-> election[m], paxos |-> paxos[m], lease |-> lease[m], out |-> <<>>]

\* The turn after a handler of Paxos has returned `step`.
WithPaxos(t, step) == The({ [t EXCEPT !.paxos = done.mon, !.out = @ \o done.out] : done \in {step} })

Probes(m) == E!Each(Ranks \ {m}, LAMBDA n : [kind |-> "probe", to |-> n])

\* Between steps no commit is half done, so Paxos has nothing to finish.
LeaveQuorum(t, phase) ==
  [t EXCEPT !.node = [Down EXCEPT !.phase = phase,
                                  !.timers = IF Mutant("ProbeTimerStays") THEN t.node.timers \cap {"probe"} ELSE {}],
            !.lease = [HistoryOf(@) EXCEPT !.caution = t.lease.caution,
                                           !.readers = IF Mutant("ReadersEndWithQuorum") THEN {} ELSE t.lease.readers],
            !.paxos = IF Mutant("TermOutlivesQuorum") /\ phase = "electing" THEN @ ELSE P!Electing(@.store)]

Bootstrap(m, t) ==
  [LeaveQuorum(t, "probing") EXCEPT !.node.outside = {m}, !.node.timers = {"probe"},
                                    !.election = E!ToProbing(@), !.out = @ \o Probes(m)]

\* What a leader does without a further event.
RECURSIVE RunToCompletion(_, _)
RunToCompletion(m, turn) ==
  The({ CASE t.paxos.mode \in {"leader.writing", "leader.writing-previous"} ->
               RunToCompletion(m, WithPaxos(t, P!OnCommitWritten(m, t.paxos)))
          [] t.paxos.mode = "leader.refresh" -> RunToCompletion(m, WithPaxos(t, P!OnRefreshDone(m, t.paxos, 0)))
          [] t.paxos.mode = "leader.active" /\ t.node.owes ->
               WithPaxos([t EXCEPT !.node.owes = FALSE], P!OnPropose(m, t.paxos, 10 * t.paxos.epoch + m))
          [] OTHER -> t
        : t \in {turn} })

\* Paxos leaves a term by itself only to ask for a bootstrap.
RunPaxos(m, t, step) ==
  The({ IF next.paxos.mode = "electing" THEN Bootstrap(m, next) ELSE RunToCompletion(m, next) : next \in {WithPaxos(t, step)} })

FollowRule(t) ==
  IF t.lease.strict \/ ~ Strict THEN t
  ELSE [t EXCEPT !.lease.strict = TRUE, !.out = Append(@, [kind |-> "rule", epoch |-> t.election.epoch])]

\* Monitor m gives or acknowledges a lease with these messages. They wait for the write of the rule.
Promise(m, t, kind, peers) ==
  [FollowRule(t) EXCEPT !.lease.readers = @ \cup (t.election.quorum \ {m}),
                        !.lease.promised = @ \cup {t.election.epoch},
                        !.out = @ \o E!Each(peers, LAMBDA n : [kind |-> kind, to |-> n, epoch |-> t.election.epoch])]

AskLease(m, t) == IF Strict THEN Promise(m, t, "lease", t.election.quorum \ {m}) ELSE t

MustWait(t) == t.lease.readers \ t.election.quorum # {}

WithCaution(t, msg) == [t EXCEPT !.lease.caution = @ \/ "caution" \in DOMAIN msg]

\* The victory is announced before the term's first message.
BeginTerm(m, t) ==
  LET e == t.election
  IN  CASE e.mode = "leader" ->
             RunPaxos(m, [AskLease(m, t) EXCEPT !.node.phase = "leader", !.node.owes = TRUE],
                      IF Mutant("TermWithoutRecovery")
                      THEN P!Step([P!LeaderInit(m, t.paxos, e.epoch, e.quorum).mon EXCEPT !.mode = "leader.active"],
                                  P!LeaderInit(m, t.paxos, e.epoch, e.quorum).out)
                      ELSE P!LeaderInit(m, t.paxos, e.epoch, e.quorum))
        [] e.mode = "peon" ->
             WithPaxos([t EXCEPT !.node.phase = "peon"], P!PeonInit(t.paxos, e.epoch, e.leader, e.quorum))
        [] OTHER -> t

\* A new epoch ends probing, or the quorum; an even one begins the next quorum.
RunElection(m, t, step) ==
  The({ IF next.election.epoch = t.election.epoch /\ next.election.stored = t.election.stored THEN next
        ELSE The({ BeginTerm(m, left) : left \in {LeaveQuorum(next, "electing")} })
        : next \in { [t EXCEPT !.election = done.mon, !.out = @ \o done.out] : done \in {step} } })

StartElection(m, t) == RunElection(m, t, E!Stand(m, t.election, t.election.stored, <<>>))

\* The sender may have been down when this monitor probed.
OnProbe(t, from) ==
  [t EXCEPT !.out = <<[kind |-> "reply", to |-> from, quorum |-> t.election.quorum]>>
                    \o IF Strict /\ ~ t.lease.caution /\ t.node.phase = "probing" /\ from \notin t.node.outside
                       THEN <<[kind |-> "probe", to |-> from]>> ELSE <<>>]

\* A monitor calls an election when it has found a quorum to join, or a majority that has none.
OnReply(m, t, from, msg) ==
  CASE t.node.phase # "probing" -> t
    [] msg.quorum # {} \/ Majority(t.node.outside \cup {from}) -> StartElection(m, t)
    [] OTHER -> [t EXCEPT !.node.outside = @ \cup {from}]

OnElection(m, t, from, msg) ==
  RunElection(m, IF t.node.phase = "probing" THEN t ELSE WithCaution(t, msg),
                    CASE msg.kind = "propose" -> E!OnPropose(m, t.election, from, msg.epoch, <<>>, <<>>)
                      [] msg.kind = "ack" -> E!OnAck(m, t.election, from, msg.epoch)
                      [] msg.kind = "victory" -> E!OnVictory(m, t.election, from, msg.epoch, msg.quorum, <<>>))

\* Two monitors can win one epoch, so the epoch of a message does not show that it is from this monitor's quorum.
IsOfTerm(s, from, msg) ==
  /\ P!Expected(s, msg)
  /\ IF s.mode \in P!PeonModes THEN from = s.leader ELSE from \in s.quorum

Dispatch(m, t, from, msg) ==
  LET s == t.paxos
  IN  IF ~ IsOfTerm(s, from, msg) THEN t
      ELSE RunPaxos(m, t, CASE msg.op = "COLLECT" -> P!OnCollect(m, s, from, msg)
                            [] msg.op = "LAST" -> P!OnLast(m, s, from, msg)
                            [] msg.op = "BEGIN" -> P!OnBegin(m, s, from, msg)
                            [] msg.op = "ACCEPT" -> P!OnAccept(s, from, msg)
                            [] msg.op = "COMMIT" -> P!OnCommit(s, msg)
                            [] msg.op = "LEASE" -> P!OnLease(s, from, msg, 0)
                            [] msg.op = "LEASE_ACK" -> P!OnLeaseAck(m, s, from))

\* A peon's reply is the last of its outputs. It may be held back, wait for the next one, or carry the one that has waited.
PackReply(t, mayWait) ==
  IF ~ Strict \/ t.node.phase # "peon" \/ t.out = <<>> \/ t.out[Len(t.out)].kind # "message" THEN t
  ELSE LET reply == t.out[Len(t.out)]
           owed == t.lease.owed
           Sends(items) == [t EXCEPT !.out = SubSeq(@, 1, Len(@) - 1) \o items, !.lease.owed = <<>>]
       IN  IF reply.op = "LEASE_ACK"
           THEN IF mayWait /\ t.lease.told THEN [Sends(owed) EXCEPT !.lease.owed = <<reply>>]
                ELSE [Sends(Append(owed, reply)) EXCEPT !.lease.told = TRUE]
           ELSE IF reply.op = "ACCEPT" /\ MustWait(t) THEN [Sends(owed) EXCEPT !.lease.held = Append(@, reply)]
           ELSE IF reply.op = "ACCEPT" /\ owed # <<>> /\ owed[1].last = reply.last
           THEN Sends(<<[reply EXCEPT !.kind = "packed", !.first = owed[1].first]>>)
           ELSE Sends(Append(owed, reply))

IsFromLeader(t, from) == t.node.phase = "peon" /\ from = t.election.leader

OnPlain(m, t, from, msg, mayWait) ==
  The({ PackReply(next, mayWait)
        : next \in { Dispatch(m, u, from, msg)
                     : u \in {IF msg.op = "LEASE" /\ IsFromLeader(t, from) THEN FollowRule(t) ELSE t} } })

\* The two messages that a packed one stands for.
Unpacked(store, msg) ==
  IF msg.op = "ACCEPT" THEN <<[msg EXCEPT !.op = "LEASE_ACK"], msg>>
  ELSE <<IF store.accepted.pn = msg.pn /\ msg.last = Len(store.log) + 1
         THEN [msg EXCEPT !.start = msg.last, !.values = <<store.accepted.value>>] ELSE msg,
         [msg EXCEPT !.op = "LEASE"]>>

\* A message of a later epoch shows that this monitor has missed an election.
OnPaxos(m, t, from, msg) ==
  IF msg.epoch > t.election.epoch THEN Bootstrap(m, t)
  ELSE IF msg.epoch < t.election.epoch \/ ~ InQuorum(t.node) THEN t
  ELSE CASE msg.kind = "message" -> OnPlain(m, t, from, msg, FALSE)
         [] msg.kind = "packed" ->
              The({ The({ OnPlain(m, u, from, both[2], TRUE) : u \in {Dispatch(m, t, from, both[1])} })
                    : both \in {Unpacked(t.paxos.store, msg)} })
         [] msg.kind = "lease" -> IF IsFromLeader(t, from) THEN Promise(m, WithCaution(t, msg), "leaseAck", {from}) ELSE t
         [] msg.kind = "leaseAck" ->
              IF t.node.phase = "leader" /\ ~ Majority(t.lease.ackedBy \cup {m})
              THEN [t EXCEPT !.lease.ackedBy = @ \cup {from}] ELSE t

\* Only a leader's own accept has an epoch.
OnWritten(m, t, write) ==
  IF write.kind = "accept" /\ write.epoch # 0 /\ MustWait(t) THEN [t EXCEPT !.lease.written = write.epoch]
  ELSE IF P!IsOwnAccept(t.paxos, write) THEN RunPaxos(m, t, P!Accepted(t.paxos, m)) ELSE t

\* A candidate without a majority returns to probing: the others may be gone, or have a newer monmap.
OnTimer(m, t, timer) ==
  CASE timer = "election" /\ (t.election.mode # "candidate" \/ Majority(t.election.ackedMe) \/ Mutant("MinorityLeads")) ->
         RunElection(m, t, E!OnTimeout(m, t.election, TRUE, <<>>))
    [] timer = "leaseRenew" -> RunPaxos(m, t, P!ExtendLease(m, t.paxos, 0))
    [] OTHER -> Bootstrap(m, t)

-----------------------------------------------------------------------------
(* The disk and the network *)

IsWrite(item) == item.kind \in {"write", "rule", "promise", "accept", "learn"}
IsDurable(item) == item.kind \in {"write", "rule", "promise", "accept"}

\* The index of the first item that passes the test, or the one after the last.
First(box, Test(_)) == CHOOSE i \in 1 .. Len(box) + 1 :
                         (i > Len(box) \/ Test(box[i])) /\ \A j \in 1 .. i - 1 : ~ Test(box[j])
BlocksMessages(item) == IsDurable(item) /\ ~ (Mutant("OnlyPaxosHoldsMessages") /\ item.kind = "write")

Running(m, t) ==
  (t.node.timers \cap {"probe"}) \cup (IF t.node.phase = "electing" THEN {"election"} ELSE {})
  \cup { timer \in PaxosTimers : P!TimerRuns(m, t.paxos, timer) }

\* The outputs as they are sent. Votes and leases carry the sender's caution. The COMMIT of a round has no value, and carries
\* the LEASE. An epoch that begins no quorum is marked.
AsSent(t) ==
  LET IsCommit(item) == item.kind = "message" /\ item.op = "COMMIT" /\ item.pn # 0
      IsCarried(item) == item.kind = "message" /\ item.op = "LEASE" /\ \E i \in DOMAIN t.out : IsCommit(t.out[i])
      Sent(item) ==
        IF IsCommit(item) THEN [item EXCEPT !.kind = "packed", !.first = t.paxos.store.first, !.start = 0, !.values = <<>>]
        ELSE IF item.kind = "write" /\ ~ InQuorum(t.node) THEN item @@ [beginsNoQuorum |-> TRUE]
        ELSE IF t.lease.caution /\ item.kind \in {"ack", "lease"} THEN item @@ [caution |-> TRUE] ELSE item
  IN  IF Strict THEN SelectSeq([i \in DOMAIN t.out |-> Sent(t.out[i])], LAMBDA item : ~ IsCarried(item)) ELSE t.out

\* Monitor m ends its turn; `network` and `box` are the network and m's outbox without what the event consumed. Messages
\* before the first durable write are sent, and those to a process that is down are lost.
ApplyStep(m, turn, network, box) ==
  \E t \in {turn} : \E all \in {box \o AsSent(t)} : \E gate \in {First(all, BlocksMessages)} : \E ahead \in {SubSeq(all, 1, gate - 1)} :
    /\ t.election.epoch <= MaxEpoch
    /\ node' = [node EXCEPT ![m] = [t.node EXCEPT !.timers = Running(m, t)]]
    /\ election' = [election EXCEPT ![m] = t.election]
    /\ paxos' = [paxos EXCEPT ![m] = t.paxos]
    /\ lease' = [lease EXCEPT ![m] = t.lease]
    /\ outbox' = [outbox EXCEPT ![m] = SelectSeq(ahead, IsWrite) \o SubSeq(all, gate, Len(all))]
    /\ net' = [network EXCEPT ![m] = [n \in Ranks |->
                 IF node[n].phase = "down" THEN <<>>
                 ELSE @[n] \o SelectSeq(ahead, LAMBDA item : ~ IsWrite(item) /\ item.to = n)]]
    /\ chosen' = IF Len(t.paxos.store.log) > Len(chosen) THEN t.paxos.store.log ELSE chosen

\* `unsure` of MonLease: the next election is one epoch later, the next quorum two.
IsUnsure(epoch, strictEpoch) == epoch > strictEpoch + 1

\* `noted` after the writes among `items`. Only a quorum makes a monitor unsure; elections that fail and restarts do not.
RECURSIVE Noted(_, _, _)
Noted(epoch, strictEpoch, items) ==
  IF items = <<>> THEN strictEpoch
  ELSE LET item == Head(items)
       IN  Noted(IF item.kind = "write" THEN item.epoch ELSE epoch,
                 CASE item.kind = "rule" -> item.epoch
                   [] "beginsNoQuorum" \in DOMAIN item /\ ~ IsUnsure(epoch, strictEpoch) -> item.epoch - (item.epoch % 2)
                   [] OTHER -> strictEpoch,
                 Tail(items))

\* The writes among `items` reach the disk of m.
Written(m, items) ==
  \E epochs \in {SelectSeq(items, LAMBDA item : item.kind = "write")} :
    /\ stored' = IF epochs = <<>> THEN stored ELSE [stored EXCEPT ![m] = epochs[Len(epochs)].epoch]
    /\ noted' = [noted EXCEPT ![m] = Noted(stored[m], @, items)]
    /\ disk' = [disk EXCEPT ![m] = P!WrittenAll(@, items, Len(items))]

Arrives(from, to, kinds) == to \notin Isolated /\ net[from][to] # <<>> /\ Head(net[from][to]).kind \in kinds

Handled(from, to, turn) ==
  /\ ApplyStep(to, turn, [net EXCEPT ![from][to] = Tail(@)], outbox[to])
  /\ UNCHANGED <<stored, noted, disk, faults>>

CountFault(kind, m) ==
  /\ faults < Len(Faults)
  /\ <<kind, m>> \in Faults[faults + 1]
  /\ faults' = faults + 1

-----------------------------------------------------------------------------
(* Actions *)

HandleProbe(from, to) ==
  /\ Arrives(from, to, {"probe"})
  /\ Handled(from, to, OnProbe(Turn(to), from))

HandleProbeReply(from, to) ==
  /\ Arrives(from, to, {"reply"})
  /\ \E t \in {Turn(to)} : Handled(from, to, OnReply(to, t, from, Head(net[from][to])))

HandleElection(from, to) ==
  /\ Arrives(from, to, {"propose", "ack", "victory"})
  /\ \E t \in {Turn(to)} : \E msg \in {Head(net[from][to])} : Handled(from, to, OnElection(to, t, from, msg))

HandlePaxos(from, to) ==
  /\ Arrives(from, to, {"message", "packed", "lease", "leaseAck"})
  /\ \E t \in {Turn(to)} : \E msg \in {Head(net[from][to])} : Handled(from, to, OnPaxos(to, t, from, msg))

\* The oldest durable write and all writes before it have reached the disk.
WriteDone(m) ==
  /\ outbox[m] # <<>>
  /\ \E box \in {outbox[m]} : \E end \in {First(box, IsDurable)} :
       /\ end <= Len(box)
       /\ Written(m, SubSeq(box, 1, end))
       /\ \E t \in {Turn(m)} : ApplyStep(m, OnWritten(m, t, box[end]), net, SubSeq(box, end + 1, Len(box)))
  /\ UNCHANGED faults

\* A monitor that holds back an accept has waited for the longest lease.
ReadersExpire(m) ==
  /\ lease[m].held # <<>> \/ lease[m].written # 0
  /\ \E t \in {[Turn(m) EXCEPT !.out = lease[m].held, !.lease.held = <<>>, !.lease.written = 0,
                               !.lease.readers = {}, !.lease.expired = lease[m].promised]} :
       ApplyStep(m, OnWritten(m, t, [kind |-> "accept", epoch |-> lease[m].written]), net, outbox[m])
  /\ UNCHANGED <<stored, noted, disk, faults>>

TimerFired(m, timer) ==
  /\ timer \in node[m].timers
  /\ CountFault(timer, m)
  /\ \E t \in {Turn(m)} : ApplyStep(m, OnTimer(m, t, timer), net, outbox[m])
  /\ UNCHANGED <<stored, noted, disk>>

Propose(m) ==
  /\ paxos[m].mode = "leader.active"
  /\ CountFault("Propose", m)
  /\ ApplyStep(m, WithPaxos(Turn(m), P!OnPropose(m, paxos[m], 1000 + faults)), net, outbox[m])
  /\ UNCHANGED <<stored, noted, disk>>

Lose(from, to) ==
  /\ net[from][to] # <<>>
  /\ CountFault("Lose", to)
  /\ net' = [net EXCEPT ![from][to] = Tail(@)]
  /\ UNCHANGED <<node, election, paxos, lease, stored, noted, disk, outbox, chosen>>

\* Any number of the unfinished writes have reached the disk. Messages that the process has sent may still arrive.
Crash(m) ==
  /\ node[m].phase # "down"
  /\ CountFault("Crash", m)
  /\ \E writes \in {SelectSeq(outbox[m], IsWrite)} : \E kept \in 0 .. Len(writes) : Written(m, SubSeq(writes, 1, kept))
  /\ node' = [node EXCEPT ![m] = Down]
  /\ election' = [election EXCEPT ![m] = E!Down]
  /\ paxos' = [paxos EXCEPT ![m] = P!Electing(disk'[m])]
  /\ lease' = [lease EXCEPT ![m] = HistoryOf(@)]
  /\ outbox' = [outbox EXCEPT ![m] = <<>>]
  /\ net' = [n \in Ranks |-> [net[n] EXCEPT ![m] = <<>>]]
  /\ UNCHANGED chosen

Start(m) ==
  /\ node[m].phase = "down"
  /\ CountFault("Start", m)
  /\ \E begun \in {E!OnRestart(stored[m])} :
       ApplyStep(m, Bootstrap(m, [Turn(m) EXCEPT !.election = begun.mon, !.out = begun.out,
                                                 !.lease.readers = IF Strict THEN Ranks \ {m} ELSE {},
                                                 !.lease.caution = Strict /\ IsUnsure(stored[m], noted[m])]), net, <<>>)
  /\ UNCHANGED <<stored, noted, disk>>

-----------------------------------------------------------------------------

\* All monitors are in the quorum of epoch 2, whose leader has committed its value. Nothing is in progress.
Init ==
  /\ chosen = <<1, 20>>
  /\ stored = [m \in Ranks |-> 2]
  /\ disk = [m \in Ranks |-> [P!EmptyStore EXCEPT !.first = 1, !.log = chosen, !.acceptedPn = 100,
                                                  !.lastPn = IF m = 0 THEN 100 ELSE 0]]
  /\ node = [m \in Ranks |-> [Down EXCEPT !.phase = IF m = 0 THEN "leader" ELSE "peon",
                                          !.timers = IF m = 0 THEN {"leaseRenew"} \cup (IF Strict THEN {"leaseAck"} ELSE {})
                                                     ELSE {"lease"}]]
  /\ election = [m \in Ranks |-> [E!Down EXCEPT !.mode = node[m].phase, !.epoch = 2, !.stored = 2,
                                                !.leader = 0, !.quorum = Ranks]]
  /\ paxos = [m \in Ranks |-> [P!Electing(disk[m]) EXCEPT !.mode = IF m = 0 THEN "leader.active" ELSE "peon.active",
                                                          !.epoch = 2, !.leader = 0, !.quorum = Ranks, !.lease = TRUE,
                                                          !.leaseAckedBy = IF m # 0 THEN {} ELSE IF Strict THEN {0} ELSE Ranks]]
  /\ noted = [m \in Ranks |-> IF Strict THEN 2 ELSE 0]
  /\ lease = [m \in Ranks |->
               IF ~ Strict THEN NoLease
               ELSE [NoLease EXCEPT !.strict = TRUE, !.readers = Ranks \ {m}, !.promised = {2}, !.told = m # 0,
                                    !.ackedBy = IF m = 0 THEN 1 .. Size \div 2 ELSE {},
                                    !.owed = IF m = 0 THEN <<>>
                                             ELSE <<[P!NewMessage("LEASE_ACK", 2) EXCEPT !.to = 0, !.first = 1, !.last = 2]>>]]
  /\ outbox = [m \in Ranks |-> <<>>]
  /\ net = [m \in Ranks |-> [n \in Ranks |-> <<>>]]
  /\ faults = 0

Next ==
  \/ \E from, to \in Ranks : HandleProbe(from, to)
  \/ \E from, to \in Ranks : HandleProbeReply(from, to)
  \/ \E from, to \in Ranks : HandleElection(from, to)
  \/ \E from, to \in Ranks : HandlePaxos(from, to)
  \/ \E m \in Ranks : WriteDone(m)
  \/ \E m \in Ranks : ReadersExpire(m)
  \/ \E m \in Ranks : \E timer \in Timers : TimerFired(m, timer)
  \/ \E m \in Ranks : Propose(m)
  \/ \E from, to \in Ranks : Lose(from, to)
  \/ \E m \in Ranks : Crash(m)
  \/ \E m \in Ranks : Start(m)

Spec == Init /\ [][Next]_vars
=============================================================================
