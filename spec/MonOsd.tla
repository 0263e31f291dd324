------------------------------- MODULE MonOsd -------------------------------
(***************************************************************************)
(* The dialogue of one OSD with the leader. The OSD is the primary of one  *)
(* PG. It sends a request, and then waits for an osdmap that shows it. The *)
(* leader collects changes in an open proposal, and holds a message for    *)
(* time, for the budget of epochs, or for room in the next epoch. Commits  *)
(* are atomic, as MonPaxos shows.                                          *)
(*                                                                         *)
(* Assumptions about the OSD, with their places in Ceph's src/osd:         *)
(* 1. In a new session it repeats all that it still wants.                 *)
(*    OSD.cc OSD::ms_handle_connect                                        *)
(* 2. Otherwise it asks for up_thru or a pg_temp, and reports on a merge,  *)
(*    once in each interval. OSD.cc OSD::queue_want_up_thru,               *)
(*    OSDService::queue_want_pg_temp, _send_ready_to_merge;                *)
(*    PeeringState.cc PeeringState::start_peering_interval                 *)
(* 3. It does not boot until its map has its fullness. It reports that     *)
(*    again with each new map; only an active OSD also does so on a timer, *)
(*    which is left out. OSD.cc OSD::_preboot, tick_without_osd_lock       *)
(* 4. It boots again only if noup changes, or after it was active. It      *)
(*    looks only at the last map of a message to see whether it is up.     *)
(*    OSD.cc OSD::_committed_osd_maps                                      *)
(* 5. It gets every map in the end: by its subscription while it boots,    *)
(*    and else for its beacon. OSD.cc OSD::_preboot, tick, send_beacon     *)
(* 6. The PG takes no writes while its merge is pending.                   *)
(*    PeeringState.cc Active::react(AllReplicasActivated)                  *)
(*                                                                         *)
(* Code: src/service/osdmap, src/monitor/client/request/order.ts.          *)
(***************************************************************************)
EXTENDS Naturals, Sequences

\* Asks selects which of "Alive", "PgTemp" and "Ready" the PG needs.
CONSTANTS Asks, Faults, MaxFaults, MutantId

Mutant(id) == MutantId = id

VARIABLES maps,  \* the published osdmaps, by epoch
          mon, osd,
          net,   \* the OSD's messages that the leader has not yet received
          faults
vars == <<maps, mon, osd, net, faults>>

FirstMap == [epoch |-> 1, up |-> TRUE, process |-> 1, upFrom |-> 0, upThru |-> 0, noup |-> FALSE, full |-> FALSE,
             temp |-> "none",                   \* or "asked", or an operator's "other"
             merge |-> "none", announced |-> 0, \* "pending" since that epoch, or "done"
             mergedOn |-> 0]                    \* the epoch of the report on which the PG has merged

Init ==
  /\ maps = <<FirstMap>>
  /\ mon = [working |-> FirstMap, prepared |-> <<>>, held |-> <<>>,
            waitsFor |-> "nothing",  \* what the first held message waits for
            isSpent |-> FALSE]       \* the OSDs' budget of epochs
  /\ osd = [state |-> "active", process |-> 1, epoch |-> 1, full |-> FALSE, hasWithdrawn |-> FALSE, sent |-> {}]
  /\ net = <<>>
  /\ faults = 0

-----------------------------------------------------------------------------
(* The leader. Its operators take its state s and the committed map c. *)

Committed == maps[Len(maps)]
IsOpen(s, c) == s.working.epoch > c.epoch
IsKnown(map) == map.process = osd.process
IsUp(map) == map.up /\ IsKnown(map)
WithUpThru(map, m) == [map EXCEPT !.upThru = IF m.epoch > @ THEN m.epoch ELSE @]
Cancelled(map) == [map EXCEPT !.merge = "none", !.announced = 0]

\* A report from before the announcement is ignored: the OSD reports again in the new interval.
IsCurrent(map, m) == map.merge = "pending" /\ (m.epoch >= map.announced \/ Mutant("Overtake") \/ Mutant("StaleReady"))

\* What message m makes of a map; the same map if the message is ignored, or already granted.
Grant(map, m, c) ==
  CASE m.type = "Boot" ->
         \* An OSD that boots although its map has it as up becomes active only with a further map.
         IF IsUp(map) THEN IF m.epoch >= map.upFrom /\ ~ Mutant("NoFurtherMap") THEN WithUpThru(map, m) ELSE map
         ELSE IF map.noup \/ (IsKnown(map) /\ map.upFrom > m.epoch) THEN map
         ELSE IF map.up THEN [map EXCEPT !.up = FALSE]
         ELSE [map EXCEPT !.up = TRUE, !.process = osd.process, !.upFrom = c.epoch + 1]
    [] m.type \in {"Full", "NotFull"} ->
         IF (IF Mutant("FullIgnored") THEN map.up # IsKnown(map) ELSE ~ IsKnown(map) /\ map.upFrom > m.epoch) THEN map
         ELSE [map EXCEPT !.full = m.type = "Full"]
    [] m.type = "Alive" -> IF IsUp(map) THEN WithUpThru(map, m) ELSE map
    [] m.type = "PgTemp" -> IF IsUp(map) /\ map.temp # "asked" THEN WithUpThru([map EXCEPT !.temp = "asked"], m) ELSE map
    [] m.type = "Ready" -> IF IsCurrent(map, m) THEN [map EXCEPT !.merge = "done", !.announced = 0, !.mergedOn = m.epoch] ELSE map
    [] m.type = "NotReady" -> IF IsCurrent(map, m) THEN Cancelled(map) ELSE map

\* No value changes twice in an epoch. up_thru only grows, and noup is an operator's setting.
ChangesTwice(c, before, after) ==
  \E field \in {"up", "full", "temp", "merge"} \ (IF Mutant("Overwrite") THEN {"temp"} ELSE {}) :
    c[field] # before[field] /\ before[field] # after[field]

Join(s, c, map) == [s EXCEPT !.working = [map EXCEPT !.epoch = c.epoch + 1]]
LacksCredit(s, c) == s.isSpent /\ ~ IsOpen(s, c)

\* Handles the held messages in their order, until one must wait.
RECURSIVE Drain(_, _)
Drain(s, c) ==
  IF s.held = <<>> THEN [s EXCEPT !.waitsFor = "nothing"]
  ELSE LET m == Head(s.held)
           next == Grant(s.working, m, c)
           Hold(t, what) == [t EXCEPT !.waitsFor = what]
       IN \* A map that may never be published turns nobody down.
          IF next = s.working THEN IF Grant(c, m, c) = c THEN Drain([s EXCEPT !.held = Tail(@)], c) ELSE Hold(s, "commit")
          ELSE IF m.type = "Ready" /\ ~ m.isDue THEN Hold(s, "time")
          ELSE IF ChangesTwice(c, s.working, next) THEN Hold(s, "commit")
          ELSE IF LacksCredit(s, c) THEN Hold(s, "credit")
          \* The boot has marked the previous process down.
          ELSE IF m.type = "Boot" /\ ~ next.up THEN Hold(Join(s, c, next), "commit")
          ELSE Drain([Join(s, c, next) EXCEPT !.held = Tail(@), !.prepared = Append(@, m)], c)

Wake(s, c, reasons) == IF s.waitsFor \in reasons THEN Drain(s, c) ELSE s

Receive ==
  /\ net # <<>>
  /\ net' = Tail(net)
  /\ mon' = IF Mutant("Overtake") /\ Head(net).type = "NotReady" /\ mon.waitsFor = "time"
            THEN Join(mon, Committed, Cancelled(mon.working))
            ELSE Wake([mon EXCEPT !.held = Append(@, Head(net))], Committed, {"nothing"})
  /\ UNCHANGED <<maps, osd, faults>>

Commit ==
  /\ IsOpen(mon, Committed)
  /\ maps' = Append(maps, mon.working)
  /\ mon' = Wake([mon EXCEPT !.prepared = <<>>], mon.working, {"commit"})
  /\ UNCHANGED <<osd, net, faults>>

\* paxos_propose_interval passes.
Elapse ==
  /\ mon.isSpent \/ mon.waitsFor = "time"
  /\ LET Due(list) == [i \in DOMAIN list |-> [list[i] EXCEPT !.isDue = list[i].type = "Ready"]]
     IN mon' = Wake([mon EXCEPT !.isSpent = FALSE, !.held = Due(@), !.prepared = Due(@)], Committed, {"time", "credit"})
  /\ UNCHANGED <<maps, osd, net, faults>>

-----------------------------------------------------------------------------
(* The OSD *)

Own == maps[osd.epoch]
BeginsInterval(e) == e = 1 \/ \E field \in {"up", "temp", "merge"} : maps[e][field] # maps[e - 1][field]
Fullness == IF Own.full = osd.full THEN {} ELSE {IF osd.full THEN "Full" ELSE "NotFull"}

Wanted ==
  CASE osd.state = "preboot" -> IF Own.noup \/ osd.sent # {} THEN {} ELSE IF Fullness # {} THEN Fullness ELSE {"Boot"}
    [] osd.state = "booting" -> {"Boot"}
    [] osd.state = "active" ->
         Fullness
           \cup (IF "Alive" \in Asks /\ \E e \in Own.upThru + 1 .. osd.epoch : BeginsInterval(e) THEN {"Alive"} ELSE {})
           \cup (IF "PgTemp" \in Asks /\ Own.temp # "asked" THEN {"PgTemp"} ELSE {})
           \cup (IF Own.merge = "pending" THEN {IF osd.hasWithdrawn THEN "NotReady" ELSE "Ready"} ELSE {})

Ask ==
  \E type \in Wanted \ osd.sent :
    /\ net' = Append(net, [type |-> type, epoch |-> osd.epoch, isDue |-> FALSE])
    /\ osd' = [osd EXCEPT !.sent = @ \cup {type}, !.state = IF type = "Boot" THEN "booting" ELSE @]
    /\ UNCHANGED <<maps, mon, faults>>

\* The leader ends a message to an OSD that is down with the epoch in which it came up.
LastOfMessage ==
  IF ~ Committed.up /\ Committed.upFrom > osd.epoch /\ ~ Mutant("OneMessage") THEN Committed.upFrom ELSE Len(maps)

HandleMaps ==
  /\ osd.epoch < Len(maps)
  /\ LET new == osd.epoch + 1 .. LastOfMessage
         state == IF osd.state # "preboot" /\ IsUp(maps[LastOfMessage]) THEN "active"
                  ELSE IF osd.state = "booting" /\ \A e \in new : maps[e].noup = Own.noup THEN "booting"
                  ELSE "preboot"
         isAfresh == state # "booting" /\ (state # osd.state \/ \E e \in new : BeginsInterval(e))
     IN osd' = [osd EXCEPT !.epoch = LastOfMessage, !.state = state, !.hasWithdrawn = @ /\ ~ isAfresh,
                           !.sent = IF isAfresh THEN {} ELSE @ \ {"Full", "NotFull"}]
  /\ UNCHANGED <<maps, mon, net, faults>>

-----------------------------------------------------------------------------
(* Commands, other OSDs, and faults *)

Fault(name) == name \in Faults /\ faults < MaxFaults /\ faults' = faults + 1

\* A request of somebody else joins the open proposal. One that must wait is like one that comes later.
Change(map) ==
  /\ ~ ChangesTwice(Committed, mon.working, map)
  /\ mon' = Wake(Join(mon, Committed, map), Committed, {"credit"})
  /\ UNCHANGED <<maps, osd, net>>

\* That of another OSD needs credit.
Report(map) == ~ LacksCredit(mon, Committed) /\ Change(map)

SetNoup == ~ mon.working.noup /\ Fault("SetNoup") /\ Change([mon.working EXCEPT !.noup = TRUE])
UnsetNoup == mon.working.noup /\ Change([mon.working EXCEPT !.noup = FALSE]) /\ UNCHANGED faults
SetPgTemp == \E temp \in {"none", "other"} : Fault("SetPgTemp") /\ Change([mon.working EXCEPT !.temp = temp])
Failure == Committed.up /\ mon.working.up /\ Fault("Failure") /\ Report([mon.working EXCEPT !.up = FALSE])

\* The manager announces the merge until it is done.
Announce ==
  /\ "Ready" \in Asks /\ mon.working.merge = "none"
  /\ Change([mon.working EXCEPT !.merge = "pending", !.announced = Len(maps) + 1]) /\ UNCHANGED faults

\* Another OSD has become the primary for a while, and is not ready.
Cancel == Committed.merge = "pending" /\ mon.working.merge = "pending" /\ Fault("Cancel") /\ Report(Cancelled(mon.working))

\* The PG has lost a replica.
Withdraw ==
  /\ "Ready" \in osd.sent /\ ~ osd.hasWithdrawn /\ Fault("Withdraw")
  /\ osd' = [osd EXCEPT !.hasWithdrawn = TRUE] /\ UNCHANGED <<maps, mon, net>>

Fill ==
  /\ Fault("Fill")
  /\ osd' = [osd EXCEPT !.full = ~ @, !.sent = IF osd.state = "active" THEN @ \ {"Full", "NotFull"} ELSE @]
  /\ UNCHANGED <<maps, mon, net>>

Spend == ~ mon.isSpent /\ Fault("Spend") /\ mon' = [mon EXCEPT !.isSpent = TRUE] /\ UNCHANGED <<maps, osd, net>>

WithoutSession(s) == [s EXCEPT !.prepared = <<>>, !.held = <<>>, !.waitsFor = "nothing"]

Restart ==
  /\ Fault("Restart")
  /\ osd' = [osd EXCEPT !.state = "preboot", !.process = @ + 1, !.hasWithdrawn = FALSE, !.sent = {}]
  /\ mon' = WithoutSession(mon) /\ net' = <<>> /\ UNCHANGED maps

\* The open proposal is lost. If the OSD's monitor lives, its messages are handled again; otherwise they are lost too.
Election ==
  /\ Fault("Election") /\ UNCHANGED maps
  /\ LET s == [mon EXCEPT !.working = Committed]
     IN \/ mon' = Drain([s EXCEPT !.prepared = <<>>, !.held = s.prepared \o @], Committed) /\ UNCHANGED <<osd, net>>
        \/ mon' = WithoutSession(s) /\ net' = <<>> /\ osd' = [osd EXCEPT !.sent = {}]

Progress == Ask \/ Receive \/ Commit \/ Elapse \/ HandleMaps \/ UnsetNoup \/ Announce
Next == Progress \/ SetNoup \/ SetPgTemp \/ Failure \/ Cancel \/ Withdraw \/ Fill \/ Spend \/ Restart \/ Election

Spec == Init /\ [][Next]_vars
=============================================================================
