----------------------------- MODULE MonBeacon -----------------------------
(***************************************************************************)
(* When the leader removes a daemon whose beacons have stopped: an MDS, a  *)
(* manager, an NVMe-oF gateway or an OSD. The code is in                   *)
(* src/service/message/beacon-timeout.ts.                                  *)
(*                                                                         *)
(* One daemon is watched. A unit of time is half of its grace period, so   *)
(* 7.5 s for an MDS. In each unit it may be heard or not, and so may       *)
(* another MDS. That covers deaths, failed links and delays to reconnect.  *)
(* Time without a quorum changes nothing, and has no action.               *)
(*                                                                         *)
(* Ceph's rule runs beside ours on the same beacons. It does not see the   *)
(* elections that a brief stall of a monitor causes.                       *)
(*                                                                         *)
(* Not modelled: load, stalls of the leader's ticks, laggy marks, more     *)
(* than 100 OSDs, and terms of over 16 units, which commit their timers    *)
(* less often. A beacon whose commit an election cuts off counts as lost.  *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
  Kind,       \* "mds", "mgr", "gateway" or "osd"
  DownGrace,  \* mds_beacon_mon_down_grace
  HasHistory, \* whether `ceph` and `past` change; our rule reads neither
  MutantId

Mutant(id) == MutantId = id
\* The rule of an earlier release, or that of 0.8.0 if it hands over nothing while all MDSs are silent.
IsEarlier == MutantId \in {"Release070", "Release080", "DroppedInOutage"}

VARIABLES
  isWhole,  \* whether all monitors are members
  term,     \* the age of a quorum that is not whole
  absence,  \* for how long it has lacked a monitor; CephElection if Ceph's monitors have held an election
  cephTerm, \* the age that the last whole quorum would have under Ceph's monitors
  last,     \* what the last unit has brought: "beacon" or "nothing"; "election" before the first unit of a term
  isHeard,  \* this quorum has had a beacon from the daemon, and no outage since
  age,      \* the time since its last beacon, or the election
  silent,   \* the time in whole quorums since its last beacon
  unheard,  \* the useful time since its last beacon, without that of the quorum that has heard it
  stored,   \* the committed values of the last two
  isRemoved,
  ceph,     \* the state of Ceph's rule
  past      \* for the properties

ours == <<isWhole, term, absence, cephTerm, last, isHeard, age, silent, unheard, stored, isRemoved>>
vars == <<ours, ceph, past>>

Min(a, b) == IF a < b THEN a ELSE b
Inc(n, max) == Min(n + 1, max)

IsMds == Kind = "mds"
Grace == 2
\* Ceph's grace after an election, and while a monitor is missing.
Long == CASE IsMds -> DownGrace [] Kind = "osd" -> 2 * Grace [] OTHER -> Grace
GraceIf(whole) == IF IsMds /\ ~ whole THEN DownGrace ELSE Grace
\* What Ceph's monitors need to notice that one of them is missing, and to elect: 15 s.
CephElection == 2
Longest == IF Kind = "osd" THEN Long ELSE Long + CephElection

\* If all MDSs are silent, the fault is probably in the network. The other kinds have no such rule in Ceph.
IsUseful(hasBeacon) == hasBeacon \/ ~ IsMds

-----------------------------------------------------------------------------
(* Our rule *)

IsOverdue ==
  \/ /\ (IF isWhole THEN silent ELSE age) >= GraceIf(isWhole)
     /\ isHeard \/ (IF isWhole THEN cephTerm >= Long ELSE term >= Longest)
  \/ ~ isHeard /\ unheard >= (IF Mutant("NoElectionGrace") THEN Long ELSE Longest)

MayReplace == IsUseful(last = "beacon") \/ (IsEarlier /\ last = "election")

NoTimers == [silent |-> 0, unheard |-> 0]

\* What the last tick has proposed.
Proposed ==
  IF last = "election" THEN stored
  ELSE [silent  |-> IF IsEarlier \/ Kind = "osd" THEN 0 ELSE silent,
        unheard |-> IF isHeard \/ Mutant("Release070") \/ (Mutant("DroppedInOutage") /\ ~ MayReplace) THEN 0 ELSE unheard]

\* A unit passes, the beacons arrive, and the leader ticks. A proposal takes at most a unit, but none if a beacon has ended a timer.
OurTick(mine, any) ==
  /\ term' = IF isWhole THEN 0 ELSE Inc(term, Longest)
  /\ absence' = IF isWhole THEN 0 ELSE Inc(absence, CephElection)
  /\ cephTerm' = IF absence' = CephElection THEN 0 ELSE Inc(cephTerm, Long)
  /\ last' = IF any THEN "beacon" ELSE "nothing"
  /\ LET endsOutage == IsMds /\ any /\ last = "nothing" /\ ~ IsEarlier /\ ~ Mutant("OutageIgnored")
     IN  isHeard' = (mine \/ (isHeard /\ ~ endsOutage))
  /\ age' = IF mine THEN 0 ELSE Inc(age, GraceIf(isWhole))
  /\ silent' = IF mine THEN 0 ELSE IF isWhole THEN Inc(silent, Grace) ELSE silent
  /\ unheard' = IF mine THEN 0 ELSE IF IsUseful(any) \/ IsEarlier \/ Mutant("OutageCounts") THEN Inc(unheard, Longest) ELSE unheard
  /\ stored' = IF mine /\ ~ Mutant("EndCommittedLate") THEN NoTimers ELSE Proposed
  /\ UNCHANGED isWhole
  /\ isRemoved' = (IsOverdue /\ MayReplace)'

\* The new leader has only what is committed. The beacon interval of an OSD is not, so no leader continues Ceph's timeout of one.
OurElection(whole, isBrief) ==
  LET continues == isBrief /\ Kind # "osd" /\ ~ IsEarlier /\ ~ Mutant("EveryElectionCounts") IN
  /\ isWhole' = whole /\ term' = 0 /\ last' = "election" /\ isHeard' = FALSE /\ age' = 0
  /\ absence' = IF whole \/ isBrief THEN 0 ELSE CephElection
  /\ cephTerm' = IF continues \/ (whole /\ Mutant("NoElectionCounts")) THEN cephTerm ELSE 0
  /\ silent' = IF continues \/ ~ whole THEN stored.silent ELSE 0
  /\ unheard' = stored.unheard
  /\ UNCHANGED stored
  /\ isRemoved' = (IsOverdue /\ MayReplace)'

-----------------------------------------------------------------------------
(* Ceph's rule. Source: ceph src/mon/MDSMonitor.cc check_health; MgrMonitor.cc tick; NVMeofGwMon.cc check_beacon_timeout; *)
(* OSDMonitor.cc handle_osd_timeouts. Each of its elections restarts all timeouts.                                        *)

\* `counted` is `age` without the time that our elections have cost; `hasRemoved` lasts until the daemon's next beacon.
CephAfterElection(whole) == [ceph EXCEPT !.isWhole = whole, !.term = 0, !.age = 0, !.counted = 0]

\* An OSD that has sent no beacon in this term has two grace periods; an MDS has Long in any case.
CephIsDue(c, silence) ==
  /\ silence >= GraceIf(c.isWhole)
  /\ c.term >= Long \/ (Kind = "osd" /\ c.age < c.term)

CephTick(mine, any) ==
  LET isBrief == ~ isWhole /\ absence < CephElection
      next == IF isBrief /\ absence + 1 = CephElection THEN CephAfterElection(FALSE)
              ELSE [ceph EXCEPT !.term = Inc(@, Long), !.age = Inc(@, Long), !.counted = IF isBrief THEN @ ELSE Inc(@, Long)]
  IN  IF mine THEN [next EXCEPT !.age = 0, !.counted = 0, !.hasRemoved = FALSE]
      ELSE [next EXCEPT !.hasRemoved = @ \/ (IsUseful(any) /\ CephIsDue(next, next.age))]

-----------------------------------------------------------------------------
(* The actions. `past.useful` is the useful time since the daemon's last beacon, except for units whose commit was lost. *)
(* `past.isHeard` is what `isHeard` claims.                                                                              *)

UsefulMax == Long + Longest + 1

Remember(nextCeph, nextPast) == IF HasHistory THEN ceph' = nextCeph /\ past' = nextPast ELSE UNCHANGED <<ceph, past>>

Pass(mine, any) ==
  /\ OurTick(mine, any)
  /\ Remember(CephTick(mine, any),
              [useful  |-> IF mine THEN 0 ELSE IF IsUseful(any) THEN Inc(past.useful, UsefulMax) ELSE past.useful,
               isHeard |-> mine \/ (past.isHeard /\ IsUseful(any))])

Beacon == ~ isRemoved /\ Pass(TRUE, TRUE)
OtherBeacon == ~ isRemoved /\ IsMds /\ Pass(FALSE, TRUE)
NoBeacon == ~ isRemoved /\ Pass(FALSE, FALSE)

Commit ==
  /\ ~ isRemoved /\ stored # Proposed /\ stored' = Proposed
  /\ UNCHANGED <<isWhole, term, absence, cephTerm, last, isHeard, age, silent, unheard, isRemoved, ceph, past>>

LessIf(isLost, n) == IF isLost /\ n > 0 THEN n - 1 ELSE n

Election(whole, isBrief) ==
  /\ OurElection(whole, isBrief)
  /\ Remember(IF isBrief THEN [ceph EXCEPT !.counted = IF Kind = "osd" THEN 0 ELSE LessIf(stored.silent # Proposed.silent, @)]
                         ELSE CephAfterElection(whole),
              [useful |-> LessIf(stored.unheard # Proposed.unheard /\ IsUseful(last = "beacon"), past.useful), isHeard |-> FALSE])

\* Elections that Ceph's monitors hold too, as when one of them starts.
ElectAll == ~ isRemoved /\ Election(TRUE, FALSE)
ElectSome == ~ isRemoved /\ Election(FALSE, FALSE)

\* A monitor stalls. Ceph's monitors elect only if it has not returned after CephElection.
Exclude == ~ isRemoved /\ isWhole /\ Election(FALSE, TRUE)
Readmit == ~ isRemoved /\ ~ isWhole /\ absence < CephElection /\ Election(TRUE, TRUE)

Init ==
  /\ isWhole = TRUE /\ term = 0 /\ absence = 0 /\ cephTerm = Long /\ last = "beacon" /\ isHeard = TRUE
  /\ age = 0 /\ silent = 0 /\ unheard = 0 /\ stored = NoTimers /\ isRemoved = FALSE
  /\ ceph = [isWhole |-> TRUE, term |-> Long, age |-> 0, counted |-> 0, hasRemoved |-> FALSE]
  /\ past = [useful |-> 0, isHeard |-> TRUE]

Next == Beacon \/ OtherBeacon \/ NoBeacon \/ Commit \/ ElectAll \/ ElectSome \/ Exclude \/ Readmit

Spec == Init /\ [][Next]_vars
=============================================================================
