------------------------------ MODULE MonNvmeof ------------------------------
(***************************************************************************)
(* One group of NVMe-oF gateways. Gateway g owns ANA group g, and has a    *)
(* mode for every ANA group. The leader moves the ANA groups of a failed   *)
(* gateway to others (failover), and back when it returns (failback).      *)
(*                                                                         *)
(* A step is one commit; MonPaxos shows that commits are atomic. There is  *)
(* no clock: a timer may expire at any moment. A gateway may write for an  *)
(* ANA group from the commit that grants it until it has applied a map     *)
(* without it, which covers all delays of maps.                            *)
(*                                                                         *)
(* Assumptions: the process of a gateway has ended before the next one     *)
(* starts, and before its blocklist entry expires; it reports all its      *)
(* RADOS clients; and it fetches the newest osdmap before it serves an ANA *)
(* group. It also applies a map before it reports that map's epoch; Ceph's *)
(* gateway reports on arrival, so one that hangs in between may serve on.  *)
(* Locations, and gateways that are added, are left out.                   *)
(*                                                                         *)
(* Code: src/service/nvmeofgw. Ceph has the same rules, without Exclude.   *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Size, Faults, MaxFaults, MutantId

Gateways == 1 .. Size
Mutant(id) == MutantId = id

VARIABLES gw, faults
vars == <<gw, faults>>

Init ==
  /\ faults = 0
  /\ gw = [g \in Gateways |->
       [\* In the map.
        availability |-> "available",
        mode |-> [a \in Gateways |-> IF a = g THEN "active" ELSE "standby"],
        hasClients |-> TRUE,    \* the map has the addresses of its RADOS clients
        \* In the leader's memory.
        isWatched |-> TRUE,
        isMapCurrent |-> TRUE,  \* at its last beacon
        isOutOfOrder |-> FALSE,
        unreleased |-> {},
        \* The gateway's process, which the leader cannot see.
        isSilent |-> FALSE,     \* it is cut off from the monitors, but not from the OSDs
        writes |-> {g}]]

-----------------------------------------------------------------------------
(* The handlers. Each maps the gateways s to their next state. *)

\* The({F(t) : t \in {e}}) is LET t == e IN F(t), but TLC evaluates e only once.
The(singleton) == CHOOSE x \in singleton : TRUE
Min(set) == CHOOSE x \in set : \A y \in set : x <= y
Members(s) == {g \in Gateways : s[g].availability # "removed"}
InMode(s, a, mode) == {g \in Gateways : s[g].mode[a] = mode}
GroupsIn(s, g, modes) == {a \in Gateways : s[g].mode[a] \in modes}
Serving == {"active", "waitBlocklist"}
Served(s, g) == GroupsIn(s, g, Serving)
IsAvailable(s, g) == s[g].availability = "available"
IsDown(s, g) == s[g].availability \notin {"created", "available"}

SetMode(s, g, a, mode) ==
  [s EXCEPT ![g] = The({IF mode \in Serving
                        THEN [r EXCEPT !.mode[a] = mode, !.unreleased = @ \ {a}, !.writes = @ \cup {a}]
                        ELSE [r EXCEPT !.mode[a] = mode, !.unreleased = IF r.mode[a] \in Serving THEN @ \cup {a} ELSE @]
                        : r \in {@}})]

\* Blocklists gateways, in the same commit.
Fence(s, set) ==
  [g \in Gateways |->
     IF g \in set THEN [s[g] EXCEPT !.unreleased = {}, !.writes = IF s[g].hasClients THEN {} ELSE @] ELSE s[g]]

\* Before heir gets ANA group a, all others that may write for it are fenced. A running gateway is waited for instead.
Rivals(s, heir, a) ==
  IF Mutant("NoExclude") THEN {} ELSE {g \in Gateways \ {heir} : a \in s[g].unreleased \cup Served(s, g)}
CanExclude(s, heir, a) == \A g \in Rivals(s, heir, a) : IsDown(s, g)
Exclude(s, heir, a) == Fence(s, Rivals(s, heir, a))

Give(s, failed, heir, a) ==
  IF ~ CanExclude(s, heir, a) THEN s
  ELSE IF IsDown(s, failed) /\ s[failed].hasClients
  THEN SetMode([Fence(s, Rivals(s, heir, a) \cup {failed}) EXCEPT ![failed].hasClients = FALSE], heir, a, "waitBlocklist")
  ELSE SetMode(Exclude(s, heir, a), heir, a, "active")

Idle(s) == {g \in Gateways : IsAvailable(s, g) /\ GroupsIn(s, g, {"active", "standby"}) = Gateways}
LeastLoaded(s) == {g \in Idle(s) : \A h \in Idle(s) : Cardinality(Served(s, g)) <= Cardinality(Served(s, h))}

HandOver(s, failed, a) ==
  IF Idle(s) = {} \/ InMode(s, a, "waitBlocklist") # {} THEN s
  ELSE The({Give(s, failed, heir, a) : heir \in {Min(LeastLoaded(s))}})

Revoke(s, g, a) ==
  LET owners == IF s[g].mode[a] = "waitFailback" THEN InMode(s, a, "ownerWaitFailback") ELSE {}
  IN SetMode(IF owners = {} THEN s ELSE SetMode(s, Min(owners), a, "standby"), g, a, "standby")

RevokeOne(s, g, a, handsOver) ==
  IF handsOver /\ s[g].mode[a] = "active" THEN The({HandOver(t, g, a) : t \in {Revoke(s, g, a)}}) ELSE Revoke(s, g, a)

RECURSIVE RevokeFrom(_, _, _, _)
RevokeFrom(s, g, a, handsOver) ==
  IF a > Size THEN s ELSE RevokeFrom(The({RevokeOne(t, g, a, handsOver) : t \in {s}}), g, a + 1, handsOver)

\* Without handsOver, failovers are postponed, as during a redeployment.
Down(s, g, availability, handsOver) ==
  The({[t EXCEPT ![g].unreleased = IF t[g].hasClients THEN @ ELSE {}]
       : t \in {RevokeFrom([s EXCEPT ![g].availability = availability], g, 1, handsOver)}})

Withdraw(s, g) == RevokeFrom([s EXCEPT ![g].availability = "created"], g, 1, FALSE)

Reclaim(s, g) ==
  IF s[g].mode[g] # "standby" THEN s
  ELSE IF InMode(s, g, "active") # {}
  THEN SetMode(SetMode(s, Min(InMode(s, g, "active")), g, "waitFailback"), g, g, "ownerWaitFailback")
  ELSE IF InMode(s, g, "standby") = Gateways /\ CanExclude(s, g, g) THEN SetMode(Exclude(s, g, g), g, g, "active")
  ELSE s

Report(s, g, isMapCurrent) ==
  LET t == [s EXCEPT ![g].availability = "available", ![g].hasClients = TRUE, ![g].isWatched = TRUE,
                     ![g].isMapCurrent = isMapCurrent, ![g].isOutOfOrder = FALSE]
  IN IF IsAvailable(s, g) THEN t ELSE The({Reclaim(u, g) : u \in {t}})

-----------------------------------------------------------------------------
(* The actions *)

Step(s) == gw' = s /\ gw' # gw /\ UNCHANGED faults
Fault(name, s) == name \in Faults /\ faults < MaxFaults /\ gw' = s /\ gw' # gw /\ faults' = faults + 1
IsHeard(g) == ~ gw[g].isSilent /\ ~ IsDown(gw, g)

\* The gateway reports the newest map and its blocklist epoch. It has applied that map, unless the map reported a gap.
Beacon(g) ==
  /\ IsHeard(g)
  /\ LET s == [gw EXCEPT ![g].mode = [a \in Gateways |-> IF @[a] = "waitBlocklist" THEN "active" ELSE @[a]],
                         ![g].writes = IF gw[g].isOutOfOrder THEN @ ELSE Served(gw, g),
                         ![g].unreleased = IF gw[g].isOutOfOrder THEN @ ELSE {}]
     IN Step(Report(s, g, TRUE))

\* Its epochs are older than its last loss of an ANA group, and than the blocklist that it must wait for.
StaleBeacon(g) ==
  /\ IsHeard(g)
  /\ Fault("StaleBeacon", Report(gw, g, FALSE))

\* A gap in its sequence numbers: a beacon was lost, or the leader is new.
OutOfOrder(g) ==
  /\ IsHeard(g)
  /\ LET s == [Withdraw(gw, g) EXCEPT ![g].isWatched = FALSE, ![g].isOutOfOrder = TRUE]
     IN IF gw[g].isOutOfOrder THEN Step(s) ELSE Fault("OutOfOrder", s)

Silence(g) ==
  /\ IsHeard(g)
  /\ Fault("Silence", [gw EXCEPT ![g].isSilent = TRUE])

\* The first beacon of a new process.
Restart(g) ==
  /\ ~ IsHeard(g) /\ gw[g].availability \notin {"deleting", "removed"}
  /\ Step([Withdraw(gw, g) EXCEPT ![g].hasClients = FALSE, ![g].isWatched = TRUE, ![g].isOutOfOrder = FALSE,
                                  ![g].unreleased = {}, ![g].isSilent = FALSE, ![g].writes = {}])

BeaconTimeout(g) ==
  /\ ~ IsHeard(g)
  /\ gw[g].isWatched \/ (gw[g].unreleased # {} /\ ~ IsDown(gw, g) /\ ~ Mutant("WithdrawnNeverFails"))
  /\ \E handsOver \in BOOLEAN : Step(Down([gw EXCEPT ![g].isWatched = FALSE], g, "unavailable", handsOver))

BlocklistTimeout(g) ==
  /\ GroupsIn(gw, g, {"waitBlocklist"}) # {}
  /\ Fault("BlocklistTimeout", Down(gw, g, "unavailable", TRUE))

Failover(g) ==
  /\ g \in Members(gw) /\ ~ IsAvailable(gw, g) /\ InMode(gw, g, "active") = {}
  /\ Step(HandOver(gw, g, g))

Failback(g) ==
  /\ IsAvailable(gw, g)
  /\ Step(Reclaim(gw, g))

FailbackTimeout(g, a) ==
  /\ gw[g].mode[a] = "waitFailback"
  /\ IF gw[a].mode[a] # "ownerWaitFailback" THEN Step(SetMode(gw, g, a, "standby"))
     ELSE /\ gw[g].isMapCurrent /\ gw[a].isMapCurrent /\ CanExclude(gw, a, a)
          /\ Step(SetMode(SetMode(Exclude(gw, a, a), a, a, "active"), g, a, "standby"))

Delete(g) ==
  /\ LET kept == {h \in Members(gw) : gw[h].availability # "deleting"} IN g \in kept /\ kept # {g}
  /\ Fault("Delete", Down([gw EXCEPT ![g].isWatched = FALSE], g, "deleting", FALSE))

\* All namespaces have left the ANA group of a deleted gateway, so nobody writes for it any more.
Remove(g) ==
  /\ gw[g].availability = "deleting"
  /\ LET s == [h \in Gateways |-> [gw[h] EXCEPT !.mode[g] = "standby", !.unreleased = @ \ {g}, !.writes = @ \ {g}]]
     IN Step([Fence(s, IF s[g].unreleased = {} THEN {} ELSE {g})
              EXCEPT ![g].availability = "removed", ![g].hasClients = FALSE, ![g].isMapCurrent = FALSE, ![g].isOutOfOrder = FALSE])

\* The new leader has only the map. Any gateway may still write for an ANA group that none serves.
NewLeader ==
  /\ faults < MaxFaults
  /\ LET unserved == Members(gw) \ UNION {Served(gw, g) : g \in Gateways}
     IN Fault("NewLeader",
              [g \in Gateways |->
                 [gw[g] EXCEPT !.isWatched = IsAvailable(gw, g), !.isOutOfOrder = g \in Members(gw),
                               !.unreleased = IF gw[g].hasClients /\ ~ Mutant("LeaderForgets") THEN unserved ELSE {}]])

Next ==
  \/ \E g \in Gateways : Beacon(g) \/ StaleBeacon(g) \/ OutOfOrder(g) \/ Silence(g) \/ Restart(g)
  \/ \E g \in Gateways : BeaconTimeout(g) \/ BlocklistTimeout(g) \/ Failover(g) \/ Failback(g)
  \/ \E g, a \in Gateways : FailbackTimeout(g, a)
  \/ \E g \in Gateways : Delete(g) \/ Remove(g)
  \/ NewLeader

Spec == Init /\ [][Next]_vars
=============================================================================
