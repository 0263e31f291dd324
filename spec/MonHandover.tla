---------------------------- MODULE MonHandover -----------------------------
(***************************************************************************)
(* A monitor outside a new quorum hands over committed values that all     *)
(* members lack. Paxos never needs that: one of any majority has accepted  *)
(* each committed value. But stores may be rolled back, as when a host     *)
(* with a volatile write cache crashes. Ceph's quorum takes in every       *)
(* monitor that votes in time, and so recovers its values. Ours may leave  *)
(* that monitor out.                                                       *)
(*                                                                         *)
(* The rule only makes a member leave its quorum (`Bootstrap` in MonPaxos) *)
(* and sync (`Learn` in MonMembership), which those allow at any time. So  *)
(* values are only version numbers here. Heartbeats are taken as current.  *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
  Mons,
  MaxVersion,
  MaxCuts,   \* the most links that are cut
  MutantId   \* "none", or the name of an injected bug

VARIABLES
  committed,    \* each monitor's last committed version
  accepted,     \* each monitor's last accepted or committed version
  cuts,         \* the pairs of monitors that do not hear each other
  quorum,       \* the members, or {}
  leader,       \* one of them that hears all others
  mode,         \* "electing", "formed", "fetching" or "active"
  lost,         \* the monitors that have not handed over their values in time
  isRolledBack  \* whether any store has lost writes

vars == <<committed, accepted, cuts, quorum, leader, mode, lost, isRolledBack>>

None == -1
Mutant(id) == MutantId = id
Max(versions) == CHOOSE v \in versions : \A w \in versions : w <= v
Hears(m, other) == {m, other} \notin cuts
Leaders(members) == {m \in members : \A other \in members : Hears(m, other)}

\* A value that a member has only accepted counts too, because the recovery commits it.
Held == Max({(IF Mutant("AcceptedIgnored") THEN committed ELSE accepted)[m] : m \in quorum})

\* The monitors that m hears, and that have committed values which all members lack.
Ahead(m) == {other \in Mons \ lost : Hears(m, other) /\ committed[other] > Held}

Checkers == CASE Mutant("NoHandover") -> {}
              [] Mutant("OnlyLeaderChecks") -> {leader}
              [] OTHER -> quorum
MustFetch == \E m \in Checkers : Ahead(m) # {}

\* Any majority may be elected: the pre-vote may leave out any other monitor.
Elect ==
  /\ quorum' \in {members \in SUBSET Mons : 2 * Cardinality(members) > Cardinality(Mons) /\ Leaders(members) # {}}
  /\ mode = "electing" /\ mode' = "formed" /\ leader' \in Leaders(quorum')
  /\ UNCHANGED <<committed, accepted, cuts, lost, isRolledBack>>

\* The recovery needs every member, so one that leaves prevents all commits.
BeginHandover ==
  /\ mode = "formed" /\ MustFetch /\ mode' = "fetching"
  /\ UNCHANGED <<committed, accepted, cuts, quorum, leader, lost, isRolledBack>>

\* A sync may end at any version.
Learn(m, provider) ==
  \E v \in committed[m] + 1 .. committed[provider] :
    /\ committed' = [committed EXCEPT ![m] = v]
    /\ accepted' = [accepted EXCEPT ![m] = Max({@, v})]

Fetch(m) ==
  /\ mode = "fetching" /\ m \in quorum /\ \E provider \in Ahead(m) : Learn(m, provider)
  /\ UNCHANGED <<cuts, quorum, leader, mode, lost, isRolledBack>>

GiveUp ==
  /\ mode = "fetching" /\ MustFetch /\ lost' = lost \cup UNION {Ahead(m) : m \in quorum}
  /\ UNCHANGED <<committed, accepted, cuts, quorum, leader, mode, isRolledBack>>

EndHandover ==
  /\ mode = "fetching" /\ ~ MustFetch /\ mode' = "electing" /\ quorum' = {} /\ leader' = None
  /\ UNCHANGED <<committed, accepted, cuts, lost, isRolledBack>>

\* Paxos's recovery, as one step.
Recover ==
  /\ mode = "formed" /\ ~ MustFetch /\ mode' = "active"
  /\ committed' = [m \in Mons |-> IF m \in quorum THEN Max({accepted[member] : member \in quorum}) ELSE committed[m]]
  /\ accepted' = [m \in Mons |-> IF m \in quorum THEN committed'[m] ELSE accepted[m]]
  /\ UNCHANGED <<cuts, quorum, leader, lost, isRolledBack>>

Accept(m) ==
  /\ mode = "active" /\ m \in quorum /\ accepted[m] < MaxVersion
  /\ \A member \in quorum : committed[member] = accepted[m]
  /\ accepted' = [accepted EXCEPT ![m] = @ + 1]
  /\ UNCHANGED <<committed, cuts, quorum, leader, mode, lost, isRolledBack>>

Commit(m) ==
  /\ mode = "active" /\ m \in quorum /\ \A member \in quorum : accepted[member] > committed[m]
  /\ committed' = [committed EXCEPT ![m] = @ + 1]
  /\ UNCHANGED <<accepted, cuts, quorum, leader, mode, lost, isRolledBack>>

Follow(m) ==
  /\ mode = "active" /\ m \notin quorum /\ \E provider \in quorum : Hears(m, provider) /\ Learn(m, provider)
  /\ UNCHANGED <<cuts, quorum, leader, mode, lost, isRolledBack>>

EndQuorum ==
  /\ mode = "active" /\ mode' = "electing" /\ quorum' = {} /\ leader' = None
  /\ UNCHANGED <<committed, accepted, cuts, lost, isRolledBack>>

\* The monitor restarts with an earlier state of its store, and does not know that.
RollBack(m) ==
  /\ mode = "electing" /\ isRolledBack' = TRUE
  /\ \E v \in 0 .. committed[m] - 1 :
       /\ committed' = [committed EXCEPT ![m] = v]
       /\ \E pending \in {0, 1} : accepted' = [accepted EXCEPT ![m] = v + pending]
  /\ UNCHANGED <<cuts, quorum, leader, mode, lost>>

Init ==
  /\ committed = [m \in Mons |-> 0] /\ accepted = committed
  /\ cuts \in {pairs \in SUBSET {pair \in SUBSET Mons : Cardinality(pair) = 2} : Cardinality(pairs) <= MaxCuts}
  /\ quorum = {} /\ leader = None /\ mode = "electing" /\ lost = {} /\ isRolledBack = FALSE

Next ==
  \/ Elect
  \/ BeginHandover
  \/ \E m \in Mons : Fetch(m)
  \/ GiveUp
  \/ EndHandover
  \/ Recover
  \/ \E m \in Mons : Accept(m)
  \/ \E m \in Mons : Commit(m)
  \/ \E m \in Mons : Follow(m)
  \/ EndQuorum
  \/ \E m \in Mons : RollBack(m)

Spec == Init /\ [][Next]_vars
=============================================================================
