------------------------------ MODULE MonLease ------------------------------
(***************************************************************************)
(* Leases between monitors whose clocks drift: which monitor may read, and *)
(* when.                                                                   *)
(*                                                                         *)
(* A leader asks its quorum for a lease. Once a majority of the monmap has *)
(* acknowledged, every quorum that can commit contains one of these        *)
(* monitors. For the length of the lease, counted from the request, each   *)
(* of them accepts no value in a quorum without a monitor that may still   *)
(* read. For that long the leader may read, and lets its peons read. This  *)
(* is the strict lease protocol, here also called the strict rule.         *)
(* MonPaxos assumes this rule: its LeasesOutlast is FALSE. MonRead extends *)
(* this module with reads that need no lease.                              *)
(*                                                                         *)
(* Time. A Tick is a fixed, arbitrarily short span of real time. In each   *)
(* Tick, each monitor's clock advances by any amount from Slowest to       *)
(* Drift: 99 to 101 for an error of 1 %. The state contains no clocks,     *)
(* only remaining and elapsed times: `lease` and `asked` count down how    *)
(* long a monitor may read, `hold` how long it must wait. Waits are at     *)
(* least Drift / Slowest times as long as leases, so even the fastest      *)
(* clock waits long enough for the slowest.                                *)
(*                                                                         *)
(* Abstractions. A value is represented by its version. Recovery after an  *)
(* election is one step; MonPaxos has the details. BEGIN, ACCEPT and       *)
(* COMMIT take any time, or none, as long as their receiver stays in their *)
(* epoch. Leases and their acknowledgements are messages with any delay. A *)
(* monitor that is dead, paused, suspended or disconnected takes no steps. *)
(*                                                                         *)
(* Old monitors do not know this rule, and a quorum with one of them       *)
(* follows Ceph's. Its safety is an assumption: an election with Ceph's    *)
(* timers ends only when no monitor outside the new quorum can read by     *)
(* Ceph's rule. The model shows that those timers apply whenever such a    *)
(* monitor may exist: an election is faster only if no voter is old or has *)
(* `caution` left, which is the time for which it must still use Ceph's    *)
(* timers.                                                                 *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
  Monitors,     \* the monmap
  Old,          \* monitors that start without this rule; if there are any, each restart may change a monitor's rule
  Lengths,      \* the lease lengths that leaders may use: monclave_lease can be changed
  CephLength,   \* how long a monitor may read under Ceph's rule after its last contact with its quorum
  Elections(_), \* the possible results <<leader, quorum>> of an epoch's election; Elect uses only majorities
  Slowest,      \* the least advance of a clock in one Tick
  Drift,        \* the greatest: one clock can be Drift / Slowest times as fast as another
  Rates,        \* possible advances of the clocks in one Tick: [Monitors -> Slowest .. Drift], or a subset
  WaitFor(_),   \* how long a monitor waits for a lease of this length: LeastWait, or longer
  MaxEpoch,
  MaxVersion,
  MaxRestarts,
  Prompt,       \* whether acknowledgements and grants take no time, see OnLeasePromptly
  MutantId      \* "none", or the name of an injected bug

VARIABLES
  mon,       \* each monitor's state, see Fresh
  net,       \* leases, acknowledgements and grants in transit
  newest,    \* the newest version that a client can know of: the last one that any leader has committed
  epoch,     \* of the newest quorum
  restarts

vars == <<mon, net, newest, epoch, restarts>>

Mutant(id) == MutantId = id
Majority(set) == Cardinality(set) * 2 > Cardinality(Monitors)
Max(set) == CHOOSE n \in set : \A o \in set : n >= o
Larger(a, b) == IF a > b THEN a ELSE b
Remaining(time, passed) == IF time > passed THEN time - passed ELSE 0

Longest == Max(Lengths)
Shortest == CHOOSE n \in Lengths : \A o \in Lengths : n <= o
AllZero == [m \in Monitors |-> 0]

\* How far the fastest clock advances while the slowest advances by `time`, rounded up.
DivideUp(n, divisor) == (n + divisor - 1) \div divisor
LeastWait(time) == DivideUp(time * Drift, Slowest)

-----------------------------------------------------------------------------
(* Monitors *)

\* A monitor in no quorum. `version`, `accepted`, `length` and `unsure` are on its disk.
Fresh(old, version, accepted, length, hold, unsure, caution) ==
  [old |-> old,
   version |-> version,      \* the last version that it knows to be committed
   accepted |-> accepted,    \* the last version that it has accepted
   length |-> length,        \* no lease that it gave or acknowledged, and that may still be valid, is longer
   hold |-> hold,            \* how long each other monitor may read under a lease that this one gave or acknowledged
   unsure |-> unsure,        \* its last quorum may have followed Ceph's rule
   caution |-> caution,      \* how long Ceph's timers stay in force
   ceph |-> FALSE,           \* it knows that its quorum follows Ceph's rule
   lease |-> 0,              \* how long it may read itself
   epoch |-> 0, quorum |-> {}, leads |-> FALSE,
   \* Only used by a leader:
   again |-> FALSE,          \* it must propose a value again that an earlier quorum may have committed
   acceptedBy |-> {},
   asked |-> 0,              \* remaining time of the last lease that it asked for
   ackedBy |-> {},
   heard |-> AllZero]          \* time since each peon sent its last received acknowledgement, by the peon's clock

Mixed(quorum) == \E m \in quorum : mon[m].old

\* Monitor m after it has left its quorum.
Outside(m) ==
  LET s == mon[m]
  IN  Fresh(s.old, s.version, s.accepted, s.length, s.hold, s.unsure,
            IF s.ceph /\ ~ Mutant("MixedIsShort") THEN LeastWait(CephLength) ELSE s.caution)

\* A leader knows whether the value that it has accepted is committed. A peon does not, so it may not read until it learns
\* that.
CanRead(m) ==
  /\ mon[m].lease > 0
  /\ mon[m].accepted = mon[m].version \/ mon[m].leads \/ Mutant("AcceptedReads")
  /\ ~ mon[m].again \/ Mutant("ReadsWhileOfferedAgain")

\* A monitor accepts a value only when no monitor outside its quorum may still read.
MayAccept(m) ==
  \/ \A other \in Monitors \ mon[m].quorum : mon[m].hold[other] = 0
  \/ Mutant("NoWait")
  \/ Mutant("OnlyLeaderWaits") /\ ~ mon[m].leads

\* How long to wait for a lease of this length to end, measured by any clock.
Wait(length) == IF Mutant("WaitIgnoresDrift") THEN length ELSE WaitFor(length)

\* Monitor m gives or acknowledges a lease of this length, so every other member of its quorum may read under it.
ExtendedHold(m, length) ==
  [n \in Monitors |-> IF n \in mon[m].quorum /\ n # m THEN Larger(mon[m].hold[n], Wait(length)) ELSE mon[m].hold[n]]

StoredLength(m, length) == IF Mutant("LengthNotStored") THEN mon[m].length ELSE Larger(mon[m].length, length)

-----------------------------------------------------------------------------
(* Leases. A long EXCEPT avoids `@` and nested paths, because each of them doubles the size of the formula in TLAPS. *)

\* The messages that can still have an effect when the state of the monitors is `mons`; the others are dropped.
Relevant(mons, messages) ==
  { msg \in messages :
      \/ /\ msg.epoch = mons[msg.to].epoch
         /\ Prompt => msg.epoch = mons[msg.from].epoch
         /\ msg.op = "GRANT" =>
              msg.time > mons[msg.to].lease \/ Mutant("LeaseFromReceipt") \/ Mutant("AnswersAgain")
      \/ Mutant("AckAfterLeaving") /\ msg.op = "LEASE" }

IsInTransit(op, m, n) == \E msg \in net : msg.op = op /\ msg.from = m /\ msg.to = n

\* The messages in transit when l asks for a new lease. `newest` stands for the number of a LEASE, which only distinguishes
\* the last one from earlier ones. With Prompt, the new LEASE replaces earlier ones that are not shorter, because an
\* acknowledgement to the new one proves more.
WithOlderLeases(l, length) ==
  { IF l \in {msg.from, msg.to} /\ msg.epoch = mon[l].epoch THEN [msg EXCEPT !.newest = FALSE] ELSE msg
    : msg \in { m \in net : ~ (Prompt /\ m.from = l /\ m.length >= length) } }

\* How long the peon may still read, by its own clock: the leader's remaining time, minus the time since the peon sent its
\* last received acknowledgement.
Granted(leader, p) ==
  CASE leader.again \/ leader.lease = 0 -> 0
    [] Mutant("FullLength") -> Longest
    [] Mutant("LeaseFromReceipt") -> leader.lease
    [] OTHER -> Remaining(leader.lease, leader.heard[p])

\* The leader asks for no new lease while acknowledgements of the last request can still prove something. The time in a LEASE
\* is its caution, which only makes elections slower: Prompt leaves it out.
AskLease(l, length) ==
  /\ mon[l].leads
  /\ mon[l].asked = 0 \/ Majority(mon[l].ackedBy)
  /\ ~ mon[l].ceph
  /\ mon' = [mon EXCEPT ![l] =
              [mon[l] EXCEPT !.asked = length,
                             !.ackedBy = {l},
                             !.lease = IF Mutant("LeaseWithoutAcks") THEN length ELSE mon[l].lease,
                             !.hold = IF Mutant("OwnLeaseForgotten") THEN mon[l].hold ELSE ExtendedHold(l, length),
                             !.length = StoredLength(l, length)]]
  /\ \E before \in {WithOlderLeases(l, length)} :
       net' = Relevant(mon', before \cup
                { [op |-> "LEASE", from |-> l, to |-> p, epoch |-> mon[l].epoch, newest |-> TRUE,
                   time |-> IF Prompt THEN 0 ELSE mon[l].caution, length |-> length]
                  : p \in { n \in mon[l].quorum \ {l} :
                              ~ \E msg \in before : msg.op = "LEASE" /\ msg.from = l /\ msg.to = n } })
  /\ UNCHANGED <<newest, epoch, restarts>>

OnLease(msg) ==
  /\ ~ IsInTransit("LEASE_ACK", msg.to, msg.from)
  /\ \/ /\ msg.epoch = mon[msg.to].epoch
        /\ mon' = [mon EXCEPT ![msg.to] =
                    [mon[msg.to] EXCEPT !.hold = IF mon[msg.to].old THEN @ ELSE ExtendedHold(msg.to, msg.length),
                                        !.length = StoredLength(msg.to, msg.length),
                                        !.unsure = FALSE,
                                        !.caution = Larger(mon[msg.to].caution, msg.time)]]
     \/ /\ Mutant("AckAfterLeaving") /\ msg.epoch # mon[msg.to].epoch
        /\ mon' = [mon EXCEPT ![msg.to].hold[msg.from] = Larger(@, Wait(msg.length))]
  /\ net' = Relevant(mon', (net \ {msg}) \cup
            {[op |-> "LEASE_ACK", from |-> msg.to, to |-> msg.from, epoch |-> msg.epoch, newest |-> msg.newest,
              time |-> 0, length |-> 0]})
  /\ UNCHANGED <<newest, epoch, restarts>>

\* The leader tells a peon how long it may read, as the acknowledgements have proved.
Grant(l, p) ==
  /\ ~ Prompt
  /\ mon[l].leads
  /\ p \in mon[l].quorum \ {l}
  /\ ~ IsInTransit("GRANT", l, p)
  /\ Granted(mon[l], p) > 0
  /\ net' = Relevant(mon, net \cup
              {[op |-> "GRANT", from |-> l, to |-> p, epoch |-> mon[l].epoch, newest |-> FALSE,
                time |-> Granted(mon[l], p), length |-> IF Mutant("AnswersAgain") THEN mon[l].lease ELSE 0]})
  /\ UNCHANGED <<mon, newest, epoch, restarts>>

OnGrant(msg) ==
  /\ msg.epoch = mon[msg.to].epoch
  /\ mon' = [mon EXCEPT ![msg.to].lease = Larger(@, msg.time)]
  /\ net' = net \ {msg}
  /\ UNCHANGED <<newest, epoch, restarts>>

OnAck(msg) ==
  /\ msg.epoch = mon[msg.to].epoch
  /\ \E ackedBy \in {mon[msg.to].ackedBy \cup IF msg.newest \/ Mutant("AnyAckCounts") THEN {msg.from} ELSE {}} :
       mon' = [mon EXCEPT ![msg.to] =
                [mon[msg.to] EXCEPT !.lease = IF ~ Majority(ackedBy) THEN @
                                              ELSE Larger(@, IF Mutant("LeaseFromAck") THEN Longest ELSE mon[msg.to].asked),
                                    !.heard = [mon[msg.to].heard EXCEPT ![msg.from] = msg.time],
                                    !.ackedBy = ackedBy]]
  /\ net' = net \ {msg}
  /\ UNCHANGED <<newest, epoch, restarts>>

\* The monitors after every peon of l has received all that l can grant.
WithGrants(mons, l) ==
  [m \in Monitors |->
    IF m # l /\ mons[m].epoch = mons[l].epoch
    THEN [mons[m] EXCEPT !.lease = Larger(@, Granted(mons[l], m))]
    ELSE mons[m]]

\* With Prompt, a LEASE may have any delay, but the leader receives the acknowledgement at once, and the peons the resulting
\* grants. For the correct rule that is the worst case: if an acknowledgement or a grant is late or lost, the leader or a
\* peon may read for a shorter time, and no monitor can do anything new. So models that would otherwise be too large leave
\* out such delays. For a mutant this may be wrong, so mutants delay all messages.
OnLeasePromptly(l, p, msg) ==
  /\ \E ackedBy \in {mon[l].ackedBy \cup IF msg.newest THEN {p} ELSE {}} :
       mon' = WithGrants(
                [mon EXCEPT ![p].hold = IF mon[p].old THEN @ ELSE ExtendedHold(p, msg.length),
                            ![p].length = StoredLength(p, msg.length),
                            ![l].heard[p] = 0,
                            ![l].lease = IF Majority(ackedBy) THEN Larger(@, mon[l].asked) ELSE @,
                            \* More acknowledgements of the same LEASE prove nothing more.
                            ![l].asked = IF Majority(ackedBy) THEN 0 ELSE @,
                            ![l].ackedBy = IF Majority(ackedBy) \/ mon[l].asked = 0 THEN {} ELSE ackedBy], l)
  /\ net' = net \ {msg}
  /\ UNCHANGED <<newest, epoch, restarts>>

\* After a connection reset, messages may arrive again. A peon ignores a repeated LEASE, and repeated grants and
\* acknowledgements change nothing, so the correct rule needs no step for this. With the mutant the peon acknowledges it
\* again, and a grant for its first acknowledgement counts from the second one.
TakeLeaseAgain(l, p) ==
  /\ Mutant("AnswersAgain")
  /\ mon[p].epoch = mon[l].epoch
  /\ net' = { IF msg.op = "GRANT" /\ msg.from = l /\ msg.to = p THEN [msg EXCEPT !.time = msg.length] ELSE msg
              : msg \in net }
  /\ UNCHANGED <<mon, newest, epoch, restarts>>

\* Receiving the messages from l to p, and back.
TakeLease(l, p) ==
  \E msg \in net : /\ msg.op = "LEASE" /\ msg.from = l /\ msg.to = p
                   /\ IF Prompt THEN OnLeasePromptly(l, p, msg) ELSE OnLease(msg)
TakeGrant(l, p) == \E msg \in net : msg.op = "GRANT" /\ msg.from = l /\ msg.to = p /\ OnGrant(msg)
TakeAck(l, p) == \E msg \in net : msg.op = "LEASE_ACK" /\ msg.from = p /\ msg.to = l /\ OnAck(msg)

\* A lease of Paxos tells a peon that its quorum follows the strict rule, perhaps before the first LEASE above.
LearnRule(l, p) ==
  /\ mon[l].leads /\ ~ mon[l].ceph
  /\ mon[p].epoch = mon[l].epoch /\ mon[p].unsure
  /\ mon' = [mon EXCEPT ![p].unsure = FALSE]
  /\ UNCHANGED <<net, newest, epoch, restarts>>

\* All members of a quorum that follows Ceph's rule are in contact, and have one of its leases.
CephLease(l) ==
  /\ mon[l].leads /\ mon[l].ceph
  /\ ~ mon[l].again
  /\ \A m \in mon[l].quorum : mon[m].epoch = mon[l].epoch
  /\ mon' = [m \in Monitors |->
              IF m \in mon[l].quorum THEN [mon[m] EXCEPT !.lease = CephLength, !.ceph = TRUE] ELSE mon[m]]
  /\ UNCHANGED <<net, newest, epoch, restarts>>

-----------------------------------------------------------------------------
(* Values *)

\* The next value is on the disk of monitor m, which is the leader l or a peon. In this model the leader is the first. When
\* the whole quorum has the value it is committed, and from then on clients can know of it. A peon accepts a value only when
\* it has learned of the one before, as in HandleBegin of MonPaxos.
Accept(l, m) ==
  /\ mon[l].leads
  /\ mon[l].version < MaxVersion
  /\ mon[m].epoch = mon[l].epoch
  /\ mon[m].version = mon[l].version
  /\ m \notin mon[l].acceptedBy
  /\ m = l \/ l \in mon[l].acceptedBy
  /\ MayAccept(m)
  /\ IF mon[l].acceptedBy \cup {m} = mon[l].quorum
     THEN /\ \E mons \in {[mon EXCEPT ![m].accepted = mon[l].version + 1, ![l].version = mon[l].version + 1,
                                       ![l].again = FALSE, ![l].acceptedBy = {}]} :
               mon' = IF Prompt THEN WithGrants(mons, l) ELSE mons
          /\ newest' = Larger(newest, mon[l].version + 1)
     ELSE /\ mon' = [mon EXCEPT ![m].accepted = mon[l].version + 1, ![l].acceptedBy = @ \cup {m}]
          /\ UNCHANGED newest
  /\ UNCHANGED <<net, epoch, restarts>>

\* A peon learns that the value is committed.
Learn(l, p) ==
  /\ mon[l].leads
  /\ mon[p].epoch = mon[l].epoch
  /\ mon[p].version < mon[l].version
  /\ mon' = [mon EXCEPT ![p].version = mon[l].version]
  /\ UNCHANGED <<net, newest, epoch, restarts>>

-----------------------------------------------------------------------------
(* Quorums, restarts, time *)

\* Monitor m leaves its quorum, and its caution begins. Under the strict rule, a monitor that has left is like one that takes
\* no steps.
Leave(m) ==
  /\ mon[m].ceph
  /\ mon' = [mon EXCEPT ![m] = Outside(m)]
  /\ UNCHANGED <<net, newest, epoch, restarts>>

\* The caution of candidate l, when it has the votes of q. An old monitor reports none.
CandidateCaution(l, q) ==
  Max({ Outside(m).caution : m \in {l} \cup { n \in q : ~ mon[n].old /\ ~ Mutant("VoteHidesCaution") } })

IsFastElection(l, q) == CandidateCaution(l, q) = 0 /\ ~ Mixed(IF Mutant("MixedIsFast") THEN {l} ELSE q)

\* A peon does not know the rule yet. Without old monitors that could only make elections slower, and with Prompt it learns
\* the rule at once.
Elect(l, q) ==
  /\ epoch < MaxEpoch
  /\ l \in q
  /\ Majority(q)
  /\ <<l, q>> \in Elections(epoch + 1)
  /\ (\E n \in Monitors \ q : mon[n].ceph /\ mon[n].lease > 0) => IsFastElection(l, q)
  /\ epoch' = epoch + 1
  /\ \E last \in {Max({ mon[m].version : m \in q })} : \E top \in {Max({ mon[m].accepted : m \in q })} :
     \E ceph \in {Mixed(IF Mutant("OldAcksCount") THEN {l} ELSE q)} :
       mon' = [m \in Monitors |->
                IF m \notin q THEN mon[m]
                ELSE [Fresh(mon[m].old, last, Larger(mon[m].accepted, last), mon[m].length,
                            IF Mutant("ElectionEndsLeases") THEN AllZero ELSE mon[m].hold,
                            ceph \/ (m # l /\ Old # {} /\ ~ Prompt),
                            IF m = l THEN CandidateCaution(l, q) ELSE Outside(m).caution)
                      EXCEPT !.epoch = epoch + 1, !.quorum = q, !.leads = m = l, !.again = m = l /\ top > last,
                             !.ceph = m = l /\ ceph,
                             !.heard = IF m = l THEN [n \in Monitors |-> IF n \in q \ {l} THEN Longest ELSE 0] ELSE AllZero]]
  /\ net' = Relevant(mon', net)
  /\ UNCHANGED <<newest, restarts>>

\* A process exits and starts again, perhaps with the other rule. It may have acknowledged a lease just before.
Restart(m, old) ==
  /\ restarts < MaxRestarts
  /\ old => Old # {}
  /\ restarts' = restarts + 1
  /\ mon' = [mon EXCEPT ![m] = Fresh(old, @.version, @.accepted, @.length,
                                     [n \in Monitors |-> IF n = m \/ Mutant("RestartForgets") THEN 0 ELSE Wait(@.length)],
                                     @.unsure, IF @.unsure /\ ~ Mutant("UpgradeForgets") THEN LeastWait(CephLength) ELSE 0)]
  /\ net' = Relevant(mon', net)
  /\ UNCHANGED <<newest, epoch>>

\* The length on disk may be reduced when a restart would still wait long enough.
Lower(m, length) ==
  /\ length < mon[m].length
  /\ \A other \in Monitors : mon[m].hold[other] <= Wait(length)
  /\ mon' = [mon EXCEPT ![m].length = length]
  /\ UNCHANGED <<net, newest, epoch, restarts>>

\* A connection is reset or refused. Only with the mutant does that end a lease.
Reset(m, n) ==
  /\ Mutant("ResetEndsLease")
  /\ mon' = [mon EXCEPT ![m].hold[n] = 0]
  /\ UNCHANGED <<net, newest, epoch, restarts>>

AgeAfter(age, passed) == IF age + passed > Longest THEN Longest ELSE age + passed

Tick ==
  \E rate \in Rates :
    /\ mon' = [m \in Monitors |->
                [mon[m] EXCEPT
                   \* With the mutant, the clock of a suspended machine stops.
                   !.lease = Remaining(@, IF Mutant("SleepIsNotCounted") THEN rate[m] - 1 ELSE rate[m]),
                   !.asked = Remaining(mon[m].asked, rate[m]),
                   !.caution = Remaining(mon[m].caution, rate[m]),
                   !.ackedBy = IF Prompt /\ mon[m].asked <= rate[m] THEN {} ELSE mon[m].ackedBy,
                   !.hold = [n \in Monitors |-> Remaining(mon[m].hold[n], rate[m])],
                   !.heard = IF mon[m].leads
                             THEN [n \in Monitors |-> IF n \in mon[m].quorum \ {m} THEN AgeAfter(mon[m].heard[n], rate[n]) ELSE 0]
                             ELSE mon[m].heard]]
    /\ net' = Relevant(mon',
                { CASE msg.op = "LEASE_ACK" -> [msg EXCEPT !.time = AgeAfter(@, rate[msg.from])]
                    [] msg.op = "LEASE" \/ Mutant("LeaseFromReceipt") -> msg
                    [] OTHER -> [msg EXCEPT !.time = Remaining(@, rate[msg.to])]
                  : msg \in net })
    /\ UNCHANGED <<newest, epoch, restarts>>

-----------------------------------------------------------------------------

Init ==
  /\ mon = [m \in Monitors |-> Fresh(m \in Old, 0, 0, Shortest, AllZero, FALSE, 0)]
  /\ net = {}
  /\ newest = 0
  /\ epoch = 0
  /\ restarts = 0

Next ==
  \/ \E l \in Monitors : \E q \in SUBSET Monitors : Elect(l, q)
  \/ \E l \in Monitors : \E length \in Lengths : AskLease(l, length)
  \/ \E l, p \in Monitors : TakeLease(l, p)
  \/ \E l, p \in Monitors : TakeAck(l, p)
  \/ \E l, p \in Monitors : Grant(l, p)
  \/ \E l, p \in Monitors : TakeGrant(l, p)
  \/ \E l, p \in Monitors : TakeLeaseAgain(l, p)
  \/ \E l, p \in Monitors : LearnRule(l, p)
  \/ \E l \in Monitors : CephLease(l)
  \/ \E m \in Monitors : Leave(m)
  \/ \E l, m \in Monitors : Accept(l, m)
  \/ \E l, p \in Monitors : Learn(l, p)
  \/ \E m \in Monitors : \E old \in BOOLEAN : Restart(m, old)
  \/ \E m \in Monitors : \E length \in Lengths : Lower(m, length)
  \/ \E m, n \in Monitors : Reset(m, n)
  \/ Tick

Spec == Init /\ [][Next]_vars
=============================================================================
