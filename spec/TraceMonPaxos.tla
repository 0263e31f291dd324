--------------------------- MODULE TraceMonPaxos ---------------------------
(***************************************************************************)
(* Checks a trace of real monitors against MonPaxos, and its quorums       *)
(* against MonMembership.                                                  *)
(*                                                                         *)
(* conformance/ checks traces with the production handlers. This module is *)
(* a second, independent check: TLC searches for a behaviour of MonPaxos   *)
(* that takes the lines one after the other, each with the state that its  *)
(* monitor reported after it. Steps that leave no line, such as a write    *)
(* that reaches the disk, are tried wherever they are enabled. After a     *)
(* crash, every possible prefix of the unfinished writes is tried.         *)
(*                                                                         *)
(* This module adds some things that MonPaxos does not model: a monitor    *)
(* that is far behind empties its store and copies that of another         *)
(* monitor, and a value that trims may keep more versions than the last    *)
(* one. A member of a quorum may also never learn that it was elected.     *)
(*                                                                         *)
(* Monmaps. Ranks numbers all monitors that ever run; a line has their     *)
(* real ranks, which only proposal numbers use. A store may be lost. Who   *)
(* must abstain follows from the stores, not from what monitors report.    *)
(*                                                                         *)
(* conformance/paxos/lines.ts creates the lines. It puts them in one       *)
(* order, in which every message is received after it was sent and the     *)
(* members of a quorum enter it together, and replaces epochs, values and  *)
(* proposal numbers by small ones. Time is not modelled: leases do not     *)
(* expire.                                                                 *)
(***************************************************************************)
EXTENDS MonPaxos, TLC

CONSTANT Lines  \* records of `action`, the monitor `node`, the action's parameters, and the state `after` it

VARIABLES
  at,       \* number of lines taken so far
  needs,    \* needs[m]: m must abstain while its log is shorter than this
  monmaps,  \* the monitors by rank, for each committed monmap under which a quorum has formed
  unwritten \* unwritten[m]: stores, copied or emptied, that have not reached the disk of m

\* Replaces NewProposalNumber.
RankedNumber(last, m) ==
  LET ranks == Lines[at + 1].ranks IN (last \div 100 + 1) * 100 + (CHOOSE i \in DOMAIN ranks : ranks[i] = m) - 1

\* After this step, monitor m is in the state that its line reports. Only the length of the log is compared: its values are
\* compared when they are accepted, and in messages.
Shows(m, after) ==
  LET s == mon'[m] IN
  /\ s.mode = after.mode /\ s.epoch = after.epoch /\ s.leader = after.leader /\ s.quorum = after.quorum
  /\ s.store.first = after.first /\ Last(s.store) = after.last
  /\ after.last > 0 => s.store.log[after.last] = chosen'[after.last]
  /\ s.store.lastPn = after.lastPn /\ s.store.acceptedPn = after.acceptedPn
  /\ s.store.accepted = after.accepted
  /\ s.lasts = after.lasts /\ s.uncommitted = after.uncommitted
  /\ \A n \in Ranks : s.peers[n] = after.peers[n + 1]
  /\ s.acceptedBy = after.acceptedBy /\ s.leaseAckedBy = after.leaseAckedBy /\ s.lease = after.lease

\* The oldest message from m to n is the one that the line reports as received.
Brings(m, n, message) ==
  /\ net[m][n] # <<>>
  /\ [Oldest(m, n) EXCEPT !.kind = "message", !.to = None] = [message EXCEPT !.to = None]

\* The step has asked for the writes that its line reports, each with or without a sync. TraceMonEffects checks that the syncs happen.
AsksFor(m, writes) ==
  \E new \in {SubSeq(WritesOf(outbox'[m]), Len(WritesOf(outbox[m])) + 1, Len(WritesOf(outbox'[m])))} :
    [i \in DOMAIN new |-> new[i].durable] = writes

Receives(m, n, op) ==
  CASE op = "COLLECT" -> HandleCollect(m, n)
    [] op = "LAST" -> HandleLast(m, n)
    [] op = "BEGIN" -> HandleBegin(m, n)
    [] op = "ACCEPT" -> HandleAccept(m, n)
    [] op = "COMMIT" -> HandleCommit(m, n)
    [] op = "LEASE" -> HandleLease(m, n)
    [] op = "LEASE_ACK" -> HandleLeaseAck(m, n)

\* A monitor learns of a new election and leaves its quorum before the next one is elected. In MonPaxos this is a part of
\* Elect and of the timeouts.
Leave(m) == Bootstrap(m)

\* Like Propose, for the value that the trace names. It may equal an earlier one, and may trim any committed versions.
Offers(m, value) ==
  /\ mon[m].mode = "leader.active"
  /\ TrimOf(value) <= Last(mon[m].store)
  /\ proposals' = proposals + 1
  /\ ApplyStep(m, OnPropose(m, mon[m], value), net, outbox[m])
  /\ UNCHANGED <<disk, elections, crashes, losses, renewals>>

\* Monitor m continues with another store, which is on disk before any other monitor learns of it.
Gets(m, store) ==
  /\ mon[m].mode = "electing"
  /\ mon' = [mon EXCEPT ![m].store = store]
  /\ unwritten' = [unwritten EXCEPT ![m] = Append(@, store)]
  /\ UNCHANGED <<disk, outbox, net, chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* The store is emptied, except for the promises.
StoreDropped(m) ==
  Gets(m, [EmptyStore EXCEPT !.lastPn = mon[m].store.lastPn, !.acceptedPn = mon[m].store.acceptedPn])

\* The store is replaced by the committed values of another monitor; m keeps its own promises.
StoreReplaced(m, after) ==
  \E n \in Ranks \ {m} :
    /\ Last(mon[m].store) <= after.last /\ after.last <= Last(mon[n].store)
    /\ Gets(m, [mon[m].store EXCEPT !.first = after.first,
                                    !.log = SubSeq(mon[n].store.log, 1, after.last),
                                    !.accepted = Nothing])

\* A copied or emptied store has reached the disk, and so have all writes before it.
OnDisk(m) ==
  /\ unwritten[m] # <<>>
  /\ FirstDurable(outbox[m]) = 0
  /\ disk' = [disk EXCEPT ![m] = Head(unwritten[m])]
  /\ outbox' = [outbox EXCEPT ![m] = <<>>]
  /\ unwritten' = [unwritten EXCEPT ![m] = Tail(@)]
  /\ UNCHANGED <<mon, net, chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* A crash that MonPaxos does not model: of a monitor outside any quorum, without unfinished writes of Paxos.
Died(m) ==
  /\ mon[m].mode = "electing" /\ outbox[m] = <<>>
  /\ mon' = [mon EXCEPT ![m] = Electing(disk[m])]
  /\ net' = [n \in Ranks |-> [net[n] EXCEPT ![m] = <<>>]]
  /\ UNCHANGED <<disk, outbox, chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* Monitor m starts with an empty store.
Wipe(m) ==
  /\ mon' = [mon EXCEPT ![m] = Electing(EmptyStore)]
  /\ disk' = [disk EXCEPT ![m] = EmptyStore]
  /\ outbox' = [outbox EXCEPT ![m] = <<>>]
  /\ unwritten' = [unwritten EXCEPT ![m] = <<>>]
  /\ net' = [n \in Ranks |-> [net[n] EXCEPT ![m] = <<>>]]
  /\ UNCHANGED <<chosen, acked, exposed>>
  /\ UNCHANGED Bounds

\* Like Elect, when only the members `present` ever learn of the result.
ElectSome(leader, quorum, present) ==
  /\ elections < Len(Elections)
  /\ <<leader, quorum>> \in Elections[elections + 1]
  /\ elections' = elections + 1
  /\ \E left \in {[m \in present |-> Restart(m, mon[m])]} :
     \E begun \in {[m \in present |->
                     IF m = leader THEN LeaderInit(m, left[m].mon, Newest + 2, quorum)
                     ELSE PeonInit(left[m].mon, Newest + 2, leader, quorum)]} :
     \E all \in {[m \in present |-> outbox[m] \o left[m].out \o begun[m].out]} :
     \E gate \in {[m \in present |-> FirstDurable(all[m])]} :
       /\ mon' = [m \in Ranks |-> IF m \in present THEN begun[m].mon
                                  ELSE [mon[m] EXCEPT !.lease = @ /\ LeasesOutlast]]
       /\ outbox' = [m \in Ranks |-> IF m \in present THEN Retained(all[m], gate[m]) ELSE outbox[m]]
       /\ \E joined \in {[m \in Ranks |-> IF m \in present THEN Enqueued(net[m], all[m], gate[m]) ELSE net[m]]} :
            net' = WithoutStale(joined, mon')
       /\ Observe(Max({ left[m].ack : m \in present }))
  /\ UNCHANGED <<disk, proposals, crashes, losses, renewals>>

Membership(states) ==
  INSTANCE MonMembership WITH Monitors <- Ranks, Founders <- Ranks, Monmaps <- {}, Quorums <- {}, Faults <- {}, MaxFaults <- 0,
                              Candidates <- {}, Injections <- {}, injected <- <<>>,
                              MaxTerm <- 0, MaxVersion <- 0, mon <- states, quorums <- <<>>, chosen <- {}, faults <- 0

Unknown == Len(Lines)
MustAbstain(m) == needs[m] > Last(mon[m].store)
Held(store) == Last(store) + IF HasAccepted(store) THEN 1 ELSE 0

\* The monitors as far as HasEnoughIntact looks at them: whether they abstain, and whether their monmap is ahead of their log.
Voters(line) ==
  [m \in Ranks |-> [Membership(<<>>)!Empty EXCEPT !.needs = IF m \in line.abstaining THEN 1 ELSE 0,
                                                  !.map.epoch = IF m \in line.withoutMonmap THEN @ + 1 ELSE @]]

\* The guards of Elect in MonMembership. An epoch has one monmap, which differs from the one before in at most one monitor.
MayForm(line) ==
  LET Members(ranks) == {ranks[i] : i \in DOMAIN ranks} \ {None}
      Changed(e) == {m \in Ranks : (m \in Members(monmaps[e])) # (m \in Members(line.ranks))}
  IN  /\ 2 * Cardinality(line.quorum) > Len(line.ranks)
      /\ \A e \in line.formerEpochs : e <= line.monmapEpoch
      /\ \A m \in line.intact : ~ MustAbstain(m)
      /\ Membership(Voters(line))!HasEnoughIntact(line.quorum, DOMAIN line.ranks)
      /\ \A e \in DOMAIN monmaps : /\ e = line.monmapEpoch => monmaps[e] = line.ranks
                                   /\ e = line.monmapEpoch - 1 => Cardinality(Changed(e)) <= 1

\* Wipe, SyncStart, JoinAsNew and EndAbstention of MonMembership. A crash may undo the write that has emptied a store.
NeedsAfter(line, m) ==
  CASE line.action = "Wipe" -> IF disk[m] # EmptyStore \/ needs[m] = Unknown THEN Unknown ELSE 0
    [] line.action = "Crash" -> IF needs[m] # Unknown /\ Held(disk'[m]) > 0 /\ ~ line.abstains THEN 0 ELSE needs[m]
    [] line.action = "StoreDropped" -> IF needs[m] > 0 THEN needs[m] ELSE Held(mon[m].store)
    [] line.action = "StoreReplaced" -> IF line.isOutside THEN 0 ELSE needs[m]
    [] OTHER -> IF mon'[m].mode \in {"leader.active", "peon.active"} THEN 0 ELSE needs[m]

Settled(m) == unwritten[m] = <<>> /\ UNCHANGED unwritten

Takes(line) ==
  LET m == line.node IN
  CASE line.action = "Elect" ->
         /\ MayForm(line) = TRUE
         /\ \A n \in line.present : unwritten[n] = <<>>
         /\ IF line.present = line.quorum THEN Elect(m, line.quorum) ELSE ElectSome(m, line.quorum, line.present)
         /\ \A n \in line.present : Shows(n, line.after[n + 1])
         /\ UNCHANGED unwritten
    [] line.action = "Receive" ->
         /\ Brings(line.from, m, line.message)
         /\ \/ Settled(m) /\ Receives(line.from, m, line.message.op)
            \/ Ignore(line.from, m) /\ UNCHANGED unwritten
         /\ Shows(m, line.after) /\ AsksFor(m, line.writes)
    [] line.action = "Crash" ->
         /\ \/ \E kept \in 0 .. Len(WritesOf(outbox[m])) : Crash(m, kept)
            \/ Died(m)
         /\ unwritten' = [unwritten EXCEPT ![m] = <<>>]
    [] line.action = "Wipe" -> Wipe(m)
    [] line.action = "Vote" -> (MustAbstain(m) => line.abstains) /\ UNCHANGED <<vars, unwritten>>
    [] line.action = "Timeout" -> Armed(m, line.timer) /\ UNCHANGED <<vars, unwritten>> /\ Shows(m, line.after)
    [] line.action = "Leave" -> Leave(m) /\ Shows(m, line.after) /\ UNCHANGED unwritten
    [] line.action = "StoreDropped" -> StoreDropped(m) /\ Shows(m, line.after)
    [] line.action = "StoreReplaced" -> StoreReplaced(m, line.after) /\ Shows(m, line.after)
    [] line.action = "Propose" -> Settled(m) /\ Offers(m, line.after.accepted.value) /\ Shows(m, line.after) /\ AsksFor(m, line.writes)
    [] line.action = "BeginWritten" -> Settled(m) /\ BeginWritten(m) /\ Shows(m, line.after)
    [] line.action = "CommitWritten" -> Settled(m) /\ CommitWritten(m) /\ Shows(m, line.after)
    [] line.action = "RefreshDone" -> Settled(m) /\ RefreshDone(m) /\ Shows(m, line.after)
    [] line.action = "LeaseRenewTimeout" -> Settled(m) /\ LeaseRenewTimeout(m) /\ Shows(m, line.after)

Properties == INSTANCE MCMonPaxos WITH Schedule <- "one"

TraceInit == Init /\ at = 0 /\ needs = [m \in Ranks |-> 0] /\ monmaps = <<>> /\ unwritten = [m \in Ranks |-> <<>>]

\* The \E over a set of one line makes TLC compute that line only once.
TakeLine ==
  /\ at < Len(Lines)
  /\ \E line \in {Lines[at + 1]} :
       /\ Takes(line)
       /\ needs' = [needs EXCEPT ![line.node] = NeedsAfter(line, line.node)]
       /\ monmaps' = IF line.action = "Elect" /\ line.monmapEpoch > 0 THEN monmaps @@ (line.monmapEpoch :> line.ranks) ELSE monmaps
  /\ Properties!OneValue' = TRUE
  /\ at' = at + 1

\* The monitors whose disks matter for a line. The writes of all others can as well reach their disks later.
Involved(line) ==
  CASE line.action = "Elect" -> line.present
    [] line.action = "Receive" -> {line.node, line.from} \cap Ranks
    \* A follower has many of these lines in a row, and none of them depends on its disk.
    [] line.action = "StoreReplaced" -> {}
    [] OTHER -> {line.node}

Silent == /\ at < Len(Lines)
          /\ \E m \in Involved(Lines[at + 1]) : (Sync(m) /\ UNCHANGED unwritten) \/ OnDisk(m)
          /\ UNCHANGED <<at, needs, monmaps>>

TraceSpec == TraceInit /\ [][TakeLine \/ Silent]_<<vars, at, needs, monmaps, unwritten>>

\* Always true. TLC prints the number of lines taken, whenever a behaviour takes more lines than all before.
ASSUME TLCSet(1, -1)
Progress == at <= TLCGet(1) \/ (TLCSet(1, at) /\ PrintT(ToString(at)))
=============================================================================
