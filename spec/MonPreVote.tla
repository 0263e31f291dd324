----------------------------- MODULE MonPreVote -----------------------------
(***************************************************************************)
(* The pre-vote: which monitors take part in elections while links or      *)
(* disks fail, and which may lead.                                         *)
(* Code: src/consensus/pre-vote, src/monitor/detection.                    *)
(* Each monitor that reaches a majority offers a plan, and each supports   *)
(* the best offer that it hears. This specification is about liveness;     *)
(* safety is that of MonElection.                                          *)
(*                                                                         *)
(* The failure detector's verdicts are input: which links are down, at     *)
(* both ends, and whose disks hang. A monitor whose disk hangs sends       *)
(* reports, but no election messages. A monitor reads the last reports of  *)
(* its peers, which may describe an earlier network, and their current     *)
(* quorums.                                                                *)
(*                                                                         *)
(* The election has no epochs and no queues: a proposal and its vote are   *)
(* one step, and so is a victory. A proposal that is accepted ends the     *)
(* receiver's quorum. Timers are longer than messages take, but may be     *)
(* shorter than a plan needs to settle. The pre-vote is never suspended.   *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
  Size,       \* monitors in the map; ranks are 0 .. Size - 1
  Disallowed, \* monitors that the monmap does not let lead
  Sites,      \* in stretch mode, the set of monitors at each site with OSDs
  Faults,     \* what may fail: a subset of {"link", "disk"}
  MaxChanges, \* changes of the faults
  Overlap,    \* whether election messages may overtake reports
  MutantId    \* "none", or the name of an injected bug

Ranks == 0 .. Size - 1
None == -1
Pairs == { pair \in SUBSET Ranks : Cardinality(pair) = 2 }
Majority(set) == Cardinality(set) * 2 > Size
Min(set) == CHOOSE n \in set : \A o \in set : n <= o

VARIABLES
  link,    \* link[m]: the monitors to which the links of m are up, and m
  hung,    \* the monitors whose disks hang
  report,  \* each monitor's last report
  mode,    \* each monitor's mode in the statechart
  mon,     \* each monitor's part in the election
  due,     \* each monitor's next action of the pre-vote, see Due; a variable only so that TLC computes it once
  changes  \* number of changes of the faults so far

vars == <<link, hung, report, mode, mon, due, changes>>

NoPlan == [members |-> {}, barred |-> {}, isSettled |-> FALSE]
NoReport == [reach |-> {}, offer |-> NoPlan, plan |-> NoPlan]

\* While a monitor is electing, `leader` has its vote, and `barred` may not lead by the scores with which it began.
Probing == [leader |-> None, quorum |-> {}, barred |-> {}]
Member(leader, quorum) == [leader |-> leader, quorum |-> quorum, barred |-> {}]

IsProbing(m) == mon[m].leader = None
IsInQuorum(m) == mon[m].quorum # {}
IsElecting(m) == ~ IsProbing(m) /\ ~ IsInQuorum(m)
IsCandidate(m) == mon[m].leader = m /\ ~ IsInQuorum(m)
IsLeader(m) == mon[m].leader = m /\ IsInQuorum(m)

\* The monitors with which m exchanges reports, and those with which it can hold an election.
Heard(m) == link[m]
Reach(m) == IF m \in hung THEN {} ELSE link[m] \ hung
PlanOf(m) == report[m].plan

\* The monitors with which a member exchanges leases.
Partners(m) == IF IsLeader(m) THEN mon[m].quorum ELSE {mon[m].leader}

\* F(value), for which TLC computes the value only once.
With(value, F(_)) == CHOOSE result \in { F(v) : v \in {value} } : TRUE

-----------------------------------------------------------------------------
(* Plans: src/consensus/pre-vote *)

IsSamePlan(a, b) == a.members = b.members /\ a.barred = b.barred
LeavesOut(plan, m) == plan.members # {} /\ m \notin plan.members

\* OSDs use only the monitors of their own site.
SitesOf(members) == { site \in Sites : site \cap members # {} }

\* All monitors that m reaches, if they are a majority. Without offers, Ceph's rules remain.
Offer(m) ==
  IF m \in Disallowed \/ ~ Majority(Reach(m)) \/ MutantId = "NoPreVote" THEN NoPlan
  ELSE [members |-> Reach(m), isSettled |-> FALSE,
        barred |-> IF MutantId = "NobodyIsBarred" THEN {}
                   ELSE { n \in Reach(m) \ {m} : ~ (Reach(m) \subseteq report[n].reach) }]

\* More sites, then more members, then the current leader, then the lower rank. `own` is m's offer.
BestOffer(m, own) ==
  LET members(n) == IF n = m THEN own.members ELSE report[n].offer.members
      size(n) == (Size + 1) * Cardinality(SitesOf(members(n))) + Cardinality(members(n))
      merit(n) == 2 * size(n) + (IF IsLeader(n) THEN 1 ELSE 0)
  IN  With([n \in Heard(m) |-> Size * merit(n) - n], LAMBDA order :
        With(CHOOSE n \in DOMAIN order : \A o \in DOMAIN order : order[n] >= order[o], LAMBDA n :
          IF n = m THEN own ELSE report[n].offer))

\* Whether a majority supports the offer in m's report `own`.
IsSupported(m, own) ==
  Majority({ n \in own.offer.members : IsSamePlan(IF n = m THEN own.plan ELSE PlanOf(n), own.offer) })

MayJoin(plan, m, quorum) ==
  m \in plan.members /\ (plan.isSettled \/ (plan.barred = {} /\ quorum \subseteq plan.members))

\* The mode that follows from the reports.
Verdict(m) ==
  IF PlanOf(m).isSettled /\ m \in PlanOf(m).members THEN "admitted"
  ELSE IF IsInQuorum(m) THEN "open"
  ELSE IF \E n \in Heard(m) : PlanOf(n).isSettled /\ LeavesOut(PlanOf(n), m) THEN "withdrawn"
  ELSE IF mode[m] = "withdrawn" /\ LeavesOut(PlanOf(m), m) THEN "withdrawn"
  ELSE "open"

-----------------------------------------------------------------------------
(* Reports, and what they allow: src/monitor/detection/peer *)

ReportWith(m, offer) == With(offer, LAMBDA own : [reach |-> Reach(m), offer |-> own, plan |-> BestOffer(m, own)])
Settled(m, own) == ReportWith(m, [own.offer EXCEPT !.isSettled = TRUE])

NextReport(m) ==
  With(ReportWith(m, Offer(m)), LAMBDA own :
    IF report[m].offer.isSettled /\ IsSamePlan(own.offer, report[m].offer) /\ IsSupported(m, own)
    THEN Settled(m, own) ELSE own)

Barred(m) == Disallowed \cup (IF PlanOf(m).isSettled THEN PlanOf(m).barred ELSE {})

IsLeftOut(m, n) == PlanOf(m).isSettled /\ LeavesOut(PlanOf(m), n)

\* Whether m handles a proposal or a vote of n.
Accepts(m, n) ==
  IF IsInQuorum(m) /\ n \notin mon[m].quorum THEN PlanOf(m) = NoPlan \/ MayJoin(PlanOf(m), n, mon[m].quorum)
  ELSE ~ IsLeftOut(m, n)

MayCall(m) ==
  \/ MutantId = "NoPreVote"
  \/ /\ mode[m] # "withdrawn"
     /\ \A others \in {{ n \in Heard(m) : IsInQuorum(n) /\ m \notin mon[n].quorum }} :
          others # {} => \A n \in {m} \cup (PlanOf(m).members \cap Heard(m)) :
                           IsSamePlan(PlanOf(n), PlanOf(m)) /\ MayJoin(PlanOf(n), m, mon[Min(others)].quorum)

\* Whether m knows that its leader does not reach all members.
IsBroken(m) ==
  \/ mon[m].leader \notin Heard(m)
  \/ report[mon[m].leader] # NoReport /\ ~ (mon[m].quorum \subseteq report[mon[m].leader].reach)

\* A partner has withdrawn, the plan replaces a broken quorum, or the monitor that Ceph would elect can lead again.
QuorumEnds(m) ==
  \/ \E n \in Partners(m) \cap Heard(m) : mode[n] = "withdrawn"
  \/ /\ IsBroken(m) /\ MutantId # "FaultyQuorumStays"
     /\ mon[m].quorum \subseteq PlanOf(m).members => mon[m].leader \in PlanOf(m).barred
  \/ /\ IsLeader(m) /\ mon[m].quorum \subseteq PlanOf(m).members
     /\ \E n \in mon[m].quorum \ Barred(m) : n < m

ElectionEnds(m) == mon[m].barred # Barred(m) \/ mon[m].leader \notin PlanOf(m).members

\* The rounds for which an offer waits are enough for its members to measure their links.
MaySettle(m) ==
  /\ ~ report[m].offer.isSettled /\ IsSupported(m, report[m])
  /\ \A n \in report[m].offer.members : report[n].reach = Reach(n)

EventTo == [open |-> "Reopen", admitted |-> "Admit", withdrawn |-> "Withdraw"]

Due(m) ==
  IF NextReport(m) # report[m] THEN "Report"
  ELSE IF Verdict(m) # mode[m] THEN EventTo[Verdict(m)]
  ELSE IF PlanOf(m).isSettled /\ IsInQuorum(m) /\ QuorumEnds(m) THEN "CheckQuorum"
  ELSE IF PlanOf(m).isSettled /\ IsElecting(m) /\ ElectionEnds(m) THEN "Reelect"
  ELSE IF MaySettle(m) THEN "Settle"
  ELSE "none"

\* A monitor acts on its report before anything else happens.
HaveActed == \A m \in Ranks : due[m] \in {"none", "Settle", "Report"}
AreCurrent == \A m \in Ranks : due[m] \in {"none", "Settle"}

-----------------------------------------------------------------------------
(* The election *)

Candidate(m) == [leader |-> m, quorum |-> {}, barred |-> Barred(m)]

\* As in MonElection, where the scores are those of `classic` except for the barred monitors.
Beats(barred, n, o) == IF (n \in barred) = (o \in barred) THEN n < o ELSE o \in barred
Prefers(mine, theirs, n, o) == IF Beats(mine, n, o) = Beats(theirs, n, o) THEN Beats(mine, n, o) ELSE n < o

\* The state of m after it has accepted a proposal.
Vote(m, from) ==
  With(IF IsInQuorum(m) THEN Candidate(m) ELSE mon[m], LAMBDA s :
    IF from \notin s.barred /\ (s.leader \in s.barred \/ Prefers(s.barred, mon[from].barred, from, s.leader))
    THEN [s EXCEPT !.leader = from] ELSE s)

\* `mon` after a proposal. A rejected candidate probes again, unless its settled plan leaves the receiver out. A member's
\* proposal ends the quorum even if it is rejected.
AfterProposal(from, to) ==
  IF ~ IsCandidate(from) \/ from = to \/ to \notin Reach(from) \/ IsProbing(to) THEN mon
  ELSE IF Accepts(to, from) THEN [mon EXCEPT ![to] = Vote(to, from)]
  ELSE [mon EXCEPT ![from] = IF PlanOf(from).isSettled /\ LeavesOut(PlanOf(from), to) THEN @ ELSE Probing,
                   ![to] = IF from \in @.quorum THEN Probing ELSE @]

\* A peer's reply to a probe shows a quorum, a majority outside a quorum, or a possible leader of the settled plan.
CanStart(m) ==
  /\ IsProbing(m) /\ MayCall(m)
  /\ \E n \in Reach(m) \ {m} :
       /\ ~ IsLeftOut(m, n)
       /\ \/ IsInQuorum(n)
          \/ Majority({ o \in Reach(m) : ~ IsInQuorum(o) })
          \/ PlanOf(m).isSettled /\ n \in PlanOf(m).members \ PlanOf(m).barred

Voters(m) == {m} \cup { n \in Reach(m) : IsElecting(n) /\ mon[n].leader = m /\ Accepts(m, n) }
CanWin(m) == IsCandidate(m) /\ Majority(Voters(m))
HasLostQuorum(m) == IsInQuorum(m) /\ \E n \in Partners(m) : n \notin Heard(m) \/ mon[n] # mon[m]

MayDeliver == IF Overlap THEN HaveActed ELSE AreCurrent

\* No message is in transit, so a timer may expire.
IsQuiet == AreCurrent /\ \A m \in Ranks : ~ CanStart(m) /\ \A n \in Ranks : AfterProposal(m, n) = mon

IsAtRest == (\A m \in Ranks : due[m] = "none" /\ ~ CanWin(m) /\ ~ HasLostQuorum(m)) /\ IsQuiet

-----------------------------------------------------------------------------
(* Actions. A guard `P = TRUE` keeps TLC from taking the step once for each disjunct of P. *)

RenewDue == due' = [m \in Ranks |-> Due(m)']

SetReport(m, own) == UNCHANGED <<link, hung, mode, mon, changes>> /\ report' = [report EXCEPT ![m] = own] /\ RenewDue
SetMons(mons) == UNCHANGED <<link, hung, report, mode, changes>> /\ mon' = mons /\ RenewDue
SetMon(m, s) == SetMons([mon EXCEPT ![m] = s])

SetMode(m, to) ==
  /\ UNCHANGED <<link, hung, report, changes>>
  /\ mode' = [mode EXCEPT ![m] = to]
  /\ mon' = IF to = "withdrawn" THEN [mon EXCEPT ![m] = Probing] ELSE mon
  /\ RenewDue

Report(m) == due[m] = "Report" /\ HaveActed /\ SetReport(m, NextReport(m))
Settle(m) == due[m] = "Settle" /\ HaveActed /\ SetReport(m, Settled(m, report[m]))

Admit(m) == due[m] = "Admit" /\ SetMode(m, "admitted")
Reopen(m) == due[m] = "Reopen" /\ SetMode(m, "open")
Withdraw(m) == due[m] = "Withdraw" /\ SetMode(m, "withdrawn")

CheckQuorum(m) == due[m] = "CheckQuorum" /\ SetMon(m, Probing)
Reelect(m) == due[m] = "Reelect" /\ SetMon(m, Probing)

StartElection(m) == MayDeliver /\ CanStart(m) = TRUE /\ SetMon(m, Candidate(m))

ReceivePropose(from, to) ==
  IsCandidate(from) /\ MayDeliver /\ \E mons \in {AfterProposal(from, to)} : mons # mon /\ SetMons(mons)

\* With all votes at once, with a majority when the timer expires.
Elect(m) ==
  /\ (CanWin(m) /\ MayDeliver /\ (Voters(m) = Ranks \/ IsQuiet)) = TRUE
  /\ \E quorum \in {Voters(m)} : SetMons([n \in Ranks |-> IF n \in quorum THEN Member(m, quorum) ELSE mon[n]])

\* A voter's timer is longer than its candidate's.
ElectionTimeout(m) ==
  /\ (IsElecting(m) /\ mon[m] # Candidate(m) /\ ~ CanWin(mon[m].leader) /\ IsQuiet) = TRUE
  /\ SetMon(m, Candidate(m))

LeaseTimeout(m) == (HasLostQuorum(m) /\ IsQuiet) = TRUE /\ SetMon(m, Probing)

SetFaults ==
  /\ UNCHANGED <<report, mode>>
  /\ changes' = changes + 1
  /\ \E cut \in SUBSET (IF "link" \in Faults THEN Pairs ELSE {}) :
       link' = [m \in Ranks |-> { n \in Ranks : {m, n} \notin cut }]
  /\ hung' \in SUBSET (IF "disk" \in Faults THEN Ranks ELSE {})
  /\ RenewDue

ChangeFaults == changes < MaxChanges /\ IsAtRest = TRUE /\ UNCHANGED mon /\ SetFaults

\* All monitors start during the fault.
ColdStart == changes = 0 /\ mon' = [m \in Ranks |-> Probing] /\ SetFaults

\* A healthy quorum, which sends no reports.
Init ==
  /\ link = [m \in Ranks |-> Ranks]
  /\ hung = {}
  /\ report = [m \in Ranks |-> NoReport]
  /\ mode = [m \in Ranks |-> "open"]
  /\ mon = [m \in Ranks |-> Member(Min(Ranks \ Disallowed), Ranks)]
  /\ due = [m \in Ranks |-> "none"]
  /\ changes = 0

Next ==
  \/ \E m \in Ranks : Report(m)
  \/ \E m \in Ranks : Settle(m)
  \/ \E m \in Ranks : Admit(m)
  \/ \E m \in Ranks : Reopen(m)
  \/ \E m \in Ranks : Withdraw(m)
  \/ \E m \in Ranks : CheckQuorum(m)
  \/ \E m \in Ranks : Reelect(m)
  \/ \E m \in Ranks : StartElection(m)
  \/ \E from, to \in Ranks : ReceivePropose(from, to)
  \/ \E m \in Ranks : Elect(m)
  \/ \E m \in Ranks : ElectionTimeout(m)
  \/ \E m \in Ranks : LeaseTimeout(m)
  \/ ChangeFaults
  \/ ColdStart

Spec == Init /\ [][Next]_vars

=============================================================================
