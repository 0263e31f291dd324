---------------------------- MODULE MonElection ----------------------------
(***************************************************************************)
(* Leader election between Ceph monitors, as in src/consensus/election.    *)
(*                                                                         *)
(* A monitor is identified by its rank. Each monitor has a score for every *)
(* monitor. The best candidate that reaches a majority leads; if scores    *)
(* are equal, the lower rank is better. The strategy determines which      *)
(* scores are possible: in `classic` all are equal, in `disallow` some     *)
(* monitors may not lead, and in `connectivity` each monitor has its own   *)
(* scores, from what it knows of the connections. Scores are input to this *)
(* specification: each time a monitor reads them, it gets any element of   *)
(* Views.                                                                  *)
(*                                                                         *)
(* Epochs are odd during an election and even in a quorum. An epoch is on  *)
(* disk before any message with that epoch is sent. The write is a         *)
(* separate step, and the monitor handles other events in the meantime.    *)
(*                                                                         *)
(* The network is one queue for each direction of each connection.         *)
(* Messages arrive in order, after any delay, and survive elections, so    *)
(* there are late messages and stale leaders. Messages are lost when the   *)
(* process at either end dies. Otherwise monitors resend what a broken     *)
(* connection has lost, and a loss counts as a fault.                      *)
(*                                                                         *)
(* Every handler below is a pure function of a monitor and an event. It    *)
(* returns the monitor's next state and its outputs in order, like `step`  *)
(* in the code. Bootstrap and StartElection stand for probing, Paxos and   *)
(* leases, and may happen at any time.                                     *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Size,          \* monitors in the map; ranks are 0 .. Size - 1
  MaxEpoch,      \* no action enters a later epoch
  MaxQueue,      \* messages in transit from one monitor to another
  MaxWrites,     \* unfinished writes of one monitor
  MaxFaults,     \* shutdowns, returns to probing, timeouts and lost connections, in total
  Strategy,      \* "classic", "disallow" or "connectivity"
  Disallowed,    \* monitors that may not lead; the classic strategy ignores it
  ConnectedSets, \* sets of monitors; each gives the scores in which its members are better connected than the rest
  MutantId       \* "none", or the name of an injected bug

Ranks == 0 .. Size - 1
None == -1
Majority(voters) == Cardinality(voters) * 2 > Size

\* Scores that are not 0, by rank.
ScoresOf(connected) ==
  LET disallowed == IF Strategy = "classic" THEN {} ELSE Disallowed
  IN  [n \in connected \cup disallowed |-> IF n \in disallowed THEN -1 ELSE 1]

\* The scores that a monitor may get when it reads them.
Views == IF Strategy = "connectivity" THEN { ScoresOf(set) : set \in ConnectedSets }
         ELSE { ScoresOf({}) }
NoScores == <<>>

Score(scores, n) == IF n \in DOMAIN scores THEN scores[n] ELSE 0
MayLead(scores, n) == Score(scores, n) >= 0

\* Whether n is better than o by one monitor's scores.
Beats(scores, n, o) ==
  \/ Score(scores, n) > Score(scores, o)
  \/ Score(scores, n) = Score(scores, o) /\ n < o

\* Whether n is better than o by the scores of two monitors: if the two disagree, the lower rank is better. So two candidates
\* that know each other's scores never both refuse to vote for the other, whatever the scores are.
Prefers(mine, theirs, n, o) ==
  IF MutantId = "OwnScoresDecide" \/ Beats(mine, n, o) = Beats(theirs, n, o) THEN Beats(mine, n, o)
  ELSE n < o

VARIABLES
  mon,    \* each monitor's volatile state, see Mon
  disk,   \* each monitor's epoch in the store, 0 when there is none
  outbox, \* each monitor's unfinished writes, and the messages that wait for them
  net,    \* net[m][n]: messages in transit from m to n
  faults  \* number of faults so far; used only to enforce MaxFaults

vars == <<mon, disk, outbox, net, faults>>

Modes == {"down", "probing", "candidate", "deferring", "leader", "peon"}
Mon == [mode : Modes,
        epoch : Nat,
        stored : Nat,            \* the last epoch handed to the store
        scores : Views \cup {NoScores},       \* while electing: the scores when the epoch was entered
        leaderAcked : Ranks \cup {None},
        leaderScores : Views \cup {NoScores}, \* the scores in that candidate's proposal
        ackedMe : SUBSET Ranks,
        leader : Ranks \cup {None},
        quorum : SUBSET Ranks]

Down == [mode |-> "down", epoch |-> 0, stored |-> 0, scores |-> NoScores, leaderAcked |-> None,
         leaderScores |-> NoScores, ackedMe |-> {}, leader |-> None, quorum |-> {}]

IsOdd(e) == e % 2 = 1

\* Outputs of a handler: writes, and messages with their receiver.
Write(e) == [kind |-> "write", epoch |-> e]
Message(kind, to, e, quorum) ==
  [kind |-> kind, to |-> to, epoch |-> e, quorum |-> quorum, scores |-> NoScores]
Proposal(to, e, scores) ==
  [kind |-> "propose", to |-> to, epoch |-> e, quorum |-> {}, scores |-> scores]

RECURSIVE Ascending(_)
Ascending(set) ==
  IF set = {} THEN <<>>
  ELSE LET least == CHOOSE n \in set : \A o \in set : n <= o
       IN  <<least>> \o Ascending(set \ {least})

\* The sequence of F(n) for the ranks n in a set, ascending.
Each(set, F(_)) ==
  LET ranks == Ascending(set) IN [i \in 1 .. Len(ranks) |-> F(ranks[i])]

-----------------------------------------------------------------------------
(* Epochs *)

InitialEpoch(persisted) ==
  IF persisted = 0 THEN 1
  ELSE IF IsOdd(persisted) THEN persisted + 1
  ELSE persisted

\* The epoch in which a monitor becomes a candidate, if `seen` is the last epoch that it has seen.
CandidateEpoch(seen) ==
  IF MutantId = "StandAgainInSameEpoch" /\ IsOdd(seen) THEN seen
  ELSE LET e == InitialEpoch(seen) IN IF IsOdd(e) THEN e ELSE e + 1

-----------------------------------------------------------------------------
(* Handlers: [mon |-> next state of the monitor, out |-> its outputs] *)

Same(s) == [mon |-> s, out |-> <<>>]

NoVote(s) == [s EXCEPT !.leaderAcked = None, !.leaderScores = NoScores]

Bump(s, e) ==
  [s EXCEPT !.epoch = e, !.stored = e, !.ackedMe = {}, !.leader = None, !.quorum = {}]

\* Enters a new epoch as a candidate, and votes for itself.
Stand(m, s, seen, view) ==
  LET e == CandidateEpoch(seen)
      first == MutantId = "FirstEpochNotStored" /\ seen = 0
  IN  [mon |-> [NoVote(Bump(s, e)) EXCEPT !.mode = "candidate", !.ackedMe = {m}, !.scores = view,
                                          !.stored = IF first THEN 0 ELSE e],
       out |-> (IF first THEN <<>> ELSE <<Write(e)>>)
               \o Each(Ranks \ {m}, LAMBDA n : Proposal(n, e, view))]

Defer(s, to, theirs, writes) ==
  [mon |-> [s EXCEPT !.mode = "deferring", !.leaderAcked = to, !.leaderScores = theirs, !.ackedMe = {}],
   out |-> writes \o <<Message("ack", to, s.epoch, {})>>]

\* A candidate that receives an older proposal, or one from a worse candidate, sends its own proposal to that monitor again,
\* unless that monitor has voted for it: a monitor that was probing has ignored the first proposal. Until the epoch is on
\* disk, the first proposal has not been sent either.
Remind(m, s, from) ==
  IF s.mode # "candidate" \/ from \in s.ackedMe \/ disk[m] # s.epoch \/ MutantId = "ProposesOnce"
  THEN Same(s)
  ELSE [mon |-> s, out |-> <<Proposal(from, s.epoch, s.scores)>>]

\* Enters the epoch of a proposal, with new scores. A vote from an earlier epoch stays, and is cast again when its candidate
\* proposes again. It is dropped when the voter has become the better candidate.
Join(m, s, e, view, from, theirs) ==
  LET joined == [Bump(s, e) EXCEPT !.scores = view]
      ackedScores == IF from = s.leaderAcked THEN theirs ELSE s.leaderScores
  IN  IF s.leaderAcked # None /\ Prefers(view, ackedScores, m, s.leaderAcked) THEN NoVote(joined) ELSE joined

\* Neither this monitor nor the proposer may lead, and this monitor has not voted: it waits in the proposer's epoch.
Wait(m, s, writes) ==
  [mon |-> [s EXCEPT !.mode = "candidate", !.ackedMe = {m}], out |-> writes]

\* Handles a proposal for the current epoch or a later one.
Vote(m, s, from, e, theirs, view) ==
  LET isNew == e > s.epoch
      joined == IF isNew THEN Join(m, s, e, view, from, theirs) ELSE s
      writes == IF isNew THEN <<Write(e)>> ELSE <<>>
      acked == joined.leaderAcked
      \* The candidate that has this monitor's vote would also vote for the proposer.
      better == \/ acked \in {None, from}
                \/ Prefers(joined.leaderScores, theirs, from, acked)
                \/ MutantId = "VoteForAnybody"
  IN  IF MayLead(joined.scores, m) /\ Prefers(joined.scores, theirs, m, from)
      THEN IF acked # None THEN [mon |-> joined, out |-> writes]
           ELSE IF s.mode = "candidate" /\ ~ isNew THEN Remind(m, s, from)
           ELSE Stand(m, s, IF isNew THEN e ELSE s.stored, view)
      ELSE IF MayLead(joined.scores, from) \/ MutantId = "DisallowedIsVotedFor"
      THEN IF better THEN Defer(joined, from, theirs, writes) ELSE [mon |-> joined, out |-> writes]
      ELSE IF isNew /\ acked = None THEN Wait(m, joined, writes)
      ELSE [mon |-> joined, out |-> writes]

OnPropose(m, s, from, e, theirs, view) ==
  LET isOutsider == ~ IsOdd(s.epoch) /\ from \notin s.quorum
  IN  IF s.mode = "probing" THEN Same(s)
      ELSE IF e < s.epoch
      THEN IF ~ isOutsider THEN Remind(m, s, from)
           ELSE IF MutantId = "OldProposeIsAnsweredToo" /\ from < m
           THEN LET candidate == Stand(m, s, s.stored, view)
                IN  [mon |-> Defer(candidate.mon, from, theirs, <<>>).mon,
                     out |-> candidate.out \o Defer(s, from, theirs, <<>>).out]
           ELSE Stand(m, s, s.stored, view)
      ELSE Vote(m, s, from, e, theirs, view)

Lead(m, s) ==
  LET e == s.epoch + 1
      q == s.ackedMe
  IN  [mon |-> [NoVote(Bump(s, e)) EXCEPT !.mode = "leader", !.scores = NoScores,
                                          !.leader = m, !.quorum = q],
       out |-> <<Write(e)>> \o Each(q \ {m}, LAMBDA n : Message("victory", n, e, q))]

OnAck(m, s, from, e) ==
  LET counts == e = s.epoch \/ (MutantId = "LateAckCounts" /\ e < s.epoch)
      voters == s.ackedMe \cup {from}
      counted == [s EXCEPT !.ackedMe = voters]
  IN  IF s.mode # "candidate" \/ ~ counts THEN Same(s)
      ELSE IF voters = Ranks THEN Lead(m, counted)
      ELSE Same(counted)

OnVictory(m, s, from, e, q, view) ==
  LET scores == IF s.mode \in {"candidate", "deferring"} THEN s.scores ELSE view
  IN  IF s.mode = "probing" \/ e < s.epoch THEN Same(s)
      \* If the winner is worse by this monitor's scores, it can have this monitor's vote only because its rank is lower.
      ELSE IF Beats(scores, m, from) /\ m < from THEN Same(s)
      ELSE IF e = s.epoch + 1 \/ MutantId = "AnyVictoryIsFollowed"
      THEN [mon |-> [NoVote(Bump(s, e)) EXCEPT !.mode = "peon", !.scores = NoScores,
                                               !.leader = from, !.quorum = q],
            out |-> <<Write(e)>>]
      ELSE Stand(m, s, e, view)

ToProbing(s) == [NoVote(s) EXCEPT !.mode = "probing", !.scores = NoScores, !.ackedMe = {},
                                  !.leader = None, !.quorum = {}]

OnTimeout(m, s, hasEverJoined, view) ==
  LET enough == IF MutantId = "MinorityLeads" THEN TRUE ELSE Majority(s.ackedMe)
  IN  IF s.mode = "candidate" /\ enough THEN Lead(m, s)
      ELSE IF hasEverJoined THEN Stand(m, s, s.stored, view)
      ELSE Same(ToProbing(s))

OnRestart(persisted) ==
  LET p == IF MutantId = "RestartForgetsEpoch" THEN 0 ELSE persisted
      e == InitialEpoch(p)
  IN  [mon |-> [Down EXCEPT !.mode = "probing", !.epoch = e,
                            !.stored = IF p = 0 THEN 0 ELSE e],
       out |-> IF p # 0 /\ p # e THEN <<Write(e)>> ELSE <<>>]

OnStandaloneVictory(m, s) ==
  LET e == InitialEpoch(s.stored) + 1
  IN  [mon |-> [Bump(s, e) EXCEPT !.mode = "leader", !.leader = m, !.quorum = {m}],
       out |-> <<Write(e)>>]

-----------------------------------------------------------------------------
(* The store and the network *)

IsWrite(item) == item.kind = "write"

Writes(box) == SelectSeq(box, IsWrite)

RECURSIVE Ready(_)
\* The messages of an outbox that no write precedes.
Ready(box) ==
  IF box = <<>> \/ (IsWrite(Head(box)) /\ MutantId # "SendBeforeStored") THEN <<>>
  ELSE IF IsWrite(Head(box)) THEN Ready(Tail(box))
  ELSE <<Head(box)>> \o Ready(Tail(box))

RECURSIVE Waiting(_)
Waiting(box) ==
  IF MutantId = "SendBeforeStored" THEN Writes(box)
  ELSE IF box = <<>> \/ IsWrite(Head(box)) THEN box
  ELSE Waiting(Tail(box))

Deliverable(m, queues, box) ==
  [n \in Ranks |->
     queues[n] \o LET for(item) == item.to = n
                      mine == SelectSeq(Ready(box), for)
                  IN  [i \in 1 .. Len(mine) |->
                         [kind |-> mine[i].kind, epoch |-> mine[i].epoch,
                          quorum |-> mine[i].quorum, scores |-> mine[i].scores]]]

\* Monitor m takes the step `done`; `queues` is the network before m's new messages are added. Each \E over a set of one
\* value makes TLC compute that value only once.
ApplyStep(m, done, queues) ==
  \E step \in {done} : \E box \in {outbox[m] \o step.out} : \E sent \in {Deliverable(m, queues[m], box)} :
    /\ step.mon.epoch <= MaxEpoch
    /\ Len(Writes(box)) <= MaxWrites
    /\ \A n \in Ranks : Len(sent[n]) <= MaxQueue
    /\ mon' = [mon EXCEPT ![m] = step.mon]
    /\ outbox' = [outbox EXCEPT ![m] = Waiting(box)]
    /\ net' = [queues EXCEPT ![m] = sent]

Received(from, to) == [net EXCEPT ![from][to] = Tail(net[from][to])]

IsNext(from, to, kind) ==
  /\ mon[to].mode # "down"
  /\ net[from][to] # <<>>
  /\ Head(net[from][to]).kind = kind

\* Counts one more fault, up to MaxFaults.
CountFault ==
  /\ faults < MaxFaults
  /\ faults' = faults + 1

-----------------------------------------------------------------------------
(* Actions *)

Restart(m) ==
  /\ mon[m].mode = "down"
  /\ ApplyStep(m, OnRestart(disk[m]), net)
  /\ UNCHANGED <<disk, faults>>

\* The process exits or is killed. The first `done` of its unfinished writes are on disk without an EpochPersisted.
Shutdown(m, done) ==
  /\ mon[m].mode # "down"
  /\ CountFault
  /\ done <= Len(Writes(outbox[m]))
  /\ mon' = [mon EXCEPT ![m] = Down]
  /\ disk' = IF done = 0 THEN disk
             ELSE [disk EXCEPT ![m] = Writes(outbox[m])[done].epoch]
  /\ outbox' = [outbox EXCEPT ![m] = <<>>]
  /\ UNCHANGED net

EpochPersisted(m) ==
  /\ outbox[m] # <<>>
  /\ disk' = [disk EXCEPT ![m] = Head(outbox[m]).epoch]
  /\ \E box \in {Tail(outbox[m])} : \E sent \in {Deliverable(m, net[m], box)} :
       /\ \A n \in Ranks : Len(sent[n]) <= MaxQueue
       /\ outbox' = [outbox EXCEPT ![m] = Waiting(box)]
       /\ net' = [net EXCEPT ![m] = sent]
  /\ UNCHANGED <<mon, faults>>

Bootstrap(m) ==
  /\ mon[m].mode \notin {"down", "probing"}
  /\ CountFault
  /\ ApplyStep(m, Same(ToProbing(mon[m])), net)
  /\ UNCHANGED disk

StartElection(m, view) ==
  /\ Size > 1
  /\ mon[m].mode = "probing"
  /\ ApplyStep(m, Stand(m, mon[m], mon[m].stored, view), net)
  /\ UNCHANGED <<disk, faults>>

StandaloneVictory(m) ==
  /\ Size = 1
  /\ mon[m].mode = "probing"
  /\ ApplyStep(m, OnStandaloneVictory(m, mon[m]), net)
  /\ UNCHANGED <<disk, faults>>

ReceivePropose(from, to, view) ==
  /\ IsNext(from, to, "propose")
  /\ LET head == Head(net[from][to])
     IN  ApplyStep(to, OnPropose(to, mon[to], from, head.epoch, head.scores, view), Received(from, to))
  /\ UNCHANGED <<disk, faults>>

ReceiveAck(from, to) ==
  /\ IsNext(from, to, "ack")
  /\ ApplyStep(to, OnAck(to, mon[to], from, Head(net[from][to]).epoch), Received(from, to))
  /\ UNCHANGED <<disk, faults>>

ReceiveVictory(from, to, view) ==
  /\ IsNext(from, to, "victory")
  /\ LET head == Head(net[from][to])
     IN  ApplyStep(to, OnVictory(to, mon[to], from, head.epoch, head.quorum, view), Received(from, to))
  /\ UNCHANGED <<disk, faults>>

ElectionTimeout(m, hasEverJoined, view) ==
  /\ mon[m].mode \in {"candidate", "deferring"}
  /\ CountFault
  /\ ApplyStep(m, OnTimeout(m, mon[m], hasEverJoined, view), net)
  /\ UNCHANGED disk

\* Messages in transit may be lost when the process at either end has died. If the surviving process detects this late,
\* messages that were sent after the restart may be lost too.
Lose(from, to) ==
  /\ net[from][to] # <<>>
  /\ net' = [net EXCEPT ![from][to] = <<>>]
  /\ UNCHANGED <<mon, disk, outbox>>

LoseConnection(from, to) ==
  /\ Lose(from, to)
  /\ IF mon[from].mode = "down" \/ mon[to].mode = "down" THEN UNCHANGED faults ELSE CountFault

Init ==
  /\ mon = [m \in Ranks |-> Down]
  /\ disk = [m \in Ranks |-> 0]
  /\ outbox = [m \in Ranks |-> <<>>]
  /\ net = [m \in Ranks |-> [n \in Ranks |-> <<>>]]
  /\ faults = 0

Next ==
  \/ \E m \in Ranks : Restart(m)
  \/ \E m \in Ranks : \E done \in 0 .. MaxWrites : Shutdown(m, done)
  \/ \E m \in Ranks : EpochPersisted(m)
  \/ \E m \in Ranks : Bootstrap(m)
  \/ \E m \in Ranks : \E view \in Views : StartElection(m, view)
  \/ \E m \in Ranks : StandaloneVictory(m)
  \/ \E from, to \in Ranks : \E view \in Views : ReceivePropose(from, to, view)
  \/ \E from, to \in Ranks : ReceiveAck(from, to)
  \/ \E from, to \in Ranks : \E view \in Views : ReceiveVictory(from, to, view)
  \/ \E m \in Ranks : \E hasEverJoined \in BOOLEAN : \E view \in Views :
       ElectionTimeout(m, hasEverJoined, view)
  \/ \E from, to \in Ranks : LoseConnection(from, to)

Spec == Init /\ [][Next]_vars

=============================================================================
