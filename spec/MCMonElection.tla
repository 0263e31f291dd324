--------------------------- MODULE MCMonElection ---------------------------
(* Properties that MonElection must have, and states that must be reachable. *)
EXTENDS MonElection, TLC

CONSTANTS      \* used only by LiveSpec
  Absent,      \* monitors that never start
  Cut          \* pairs of monitors between which no message arrives

Kinds == {"propose", "ack", "victory"}

\* P(sender, receiver, message) holds for every message that has been sent.
EveryInFlight(P(_, _, _)) ==
  \A m, n \in Ranks : \A i \in DOMAIN net[m][n] : P(m, n, net[m][n][i])

\* The same, also for messages that still wait for a write.
Every(P(_, _, _)) ==
  /\ EveryInFlight(P)
  /\ \A m \in Ranks : \A i \in DOMAIN outbox[m] :
       ~ IsWrite(outbox[m][i]) => P(m, outbox[m][i].to, outbox[m][i])

Electing(m) == mon[m].mode \in {"candidate", "deferring"}
Stable(m) == mon[m].mode \in {"leader", "peon"}

\* By all possible scores, o is better than n.
IsWorse(n, o) == \A view \in Views : Beats(view, o, n)

-----------------------------------------------------------------------------
(* Safety *)

TypeOK ==
  /\ mon \in [Ranks -> Mon]
  /\ disk \in [Ranks -> Nat]
  /\ \A m \in Ranks : \A i \in 1 .. Len(outbox[m]) : outbox[m][i].kind \in Kinds \cup {"write"}
  /\ Every(LAMBDA from, to, msg : msg.kind \in Kinds /\ to \in Ranks \ {from})

\* The leaders in an epoch, according to the monitors that are in a quorum of that epoch.
LeadersOf(e) == { mon[m].leader : m \in { n \in Ranks : Stable(n) /\ mon[n].epoch = e } }

\* S4. This holds neither in Ceph nor here: a voter may change its vote to a better candidate in the same epoch, and both
\* candidates may count it. Such leaders have no common peon (OneLeaderEach), and Paxos lets only one of them commit, because
\* each proposal number belongs to one monitor. The manifest expects the violation.
AtMostOneLeader == \A e \in 0 .. MaxEpoch : Cardinality(LeadersOf(e)) <= 1

\* S9: epochs are odd during an election and even in a quorum.
OddWhileElecting ==
  Size > 1 => \A m \in Ranks : /\ Electing(m) => IsOdd(mon[m].epoch)
                               /\ Stable(m) => ~ IsOdd(mon[m].epoch)

\* S9: the epoch of a sent message is on the sender's disk.
SentIsStored == EveryInFlight(LAMBDA from, to, msg : msg.epoch <= disk[from])

\* S9: the epoch on disk is never later than the monitor's own, and equals the last one handed to the store when all writes
\* are done.
StoreFollowsEpoch ==
  \A m \in Ranks : mon[m].mode # "down" =>
    /\ disk[m] <= mon[m].epoch
    /\ mon[m].stored \in {0, mon[m].epoch}
    /\ Writes(outbox[m]) = <<>> => disk[m] = mon[m].stored

\* S7: Ceph's candidate asserts that a vote is not for a later epoch than its own.
VoteNeverAhead ==
  Every(LAMBDA from, to, msg : msg.kind = "ack" => IsOdd(msg.epoch) /\ msg.epoch <= disk[to])

\* S7: proposals carry odd epochs.
ProposalsAreOdd == Every(LAMBDA from, to, msg : msg.kind = "propose" => IsOdd(msg.epoch))

\* S7: in Ceph, the receiver of a victory asserts that the winner is better than itself; in the classic strategy, that the
\* winner's rank is lower.
VictoryFromBetter ==
  Every(LAMBDA from, to, msg :
          msg.kind = "victory" => /\ ~ IsWorse(from, to)
                                  /\ {from, to} \subseteq msg.quorum
                                  /\ ~ IsOdd(msg.epoch))

\* A disallowed monitor never leads, and no monitor votes for it.
DisallowedNeverLeads ==
  Strategy # "classic" =>
    \A m \in Ranks : {mon[m].leader, mon[m].leaderAcked} \cap Disallowed = {}

\* S7: a monitor votes only for a better one. While electing it is either a candidate or a voter, and has only the fields of
\* that role.
ModesAreWhole ==
  \A m \in Ranks :
    LET s == mon[m]
    IN  /\ s.mode = "deferring" <=> s.leaderAcked # None
        /\ s.mode = "deferring" => ~ IsWorse(s.leaderAcked, m) /\ s.ackedMe = {}
        /\ s.leaderScores # NoScores => s.mode = "deferring"
        /\ s.scores # NoScores => Electing(m)
        /\ s.mode = "candidate" <=> s.ackedMe # {}
        /\ s.mode = "candidate" => m \in s.ackedMe
        /\ s.mode = "leader" <=> s.leader = m
        /\ s.mode = "peon" <=> s.leader \notin {None, m}
        /\ Stable(m) <=> s.quorum # {}

\* S5: a monitor's quorum is a majority, so any two quorums overlap. It contains the monitor itself and its leader.
QuorumIsMajority ==
  \A m \in Ranks : Stable(m) => /\ Majority(mon[m].quorum)
                                /\ {m, mon[m].leader} \subseteq mon[m].quorum

\* All voters of a candidate have its epoch on disk, so a restart cannot make them forget it.
VotersHaveStored ==
  \A m \in Ranks : \A n \in mon[m].ackedMe \ {m} : mon[m].epoch <= disk[n]

\* S9, as an action property: the epoch on disk never decreases, nor does that of a running monitor.
EpochsGrow ==
  [][ \A m \in Ranks : /\ disk[m] <= disk'[m]
                       /\ (mon[m].mode # "down" /\ mon'[m].mode # "down")
                            => mon[m].epoch <= mon'[m].epoch ]_vars

\* Within an epoch, a monitor has only one leader and one quorum, unless it restarts.
OneLeaderEach ==
  [][ \A m \in Ranks :
        (Stable(m) /\ Stable(m)' /\ mon[m].epoch = mon'[m].epoch)
           => mon[m] = mon'[m] ]_vars

\* Within an epoch, a monitor changes its vote only to a better candidate.
VotesImprove ==
  [][ \A m \in Ranks :
        (mon[m].mode = "deferring" /\ mon'[m].mode = "deferring" /\ mon[m].epoch = mon'[m].epoch)
           => \/ mon'[m].leaderAcked = mon[m].leaderAcked
              \/ ~ IsWorse(mon'[m].leaderAcked, mon[m].leaderAcked) ]_vars

\* S9: a monitor becomes a candidate only in an epoch that is later than all that it has stored.
CandidaciesAreNew ==
  [][ \A m \in Ranks :
        (mon'[m].mode = "candidate" /\ mon[m].mode # "candidate")
           => mon'[m].stored > mon[m].stored ]_vars

-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

Witness_QuorumOfAll == ~ \E m \in Ranks : mon[m].mode = "leader" /\ mon[m].quorum = Ranks
Witness_QuorumOfSome == ~ \E m \in Ranks : mon[m].mode = "leader" /\ mon[m].quorum # Ranks
Witness_HighestRankButOneLeads == ~ \E m \in Ranks : mon[m].mode = "leader" /\ m = Size - 2
\* A leader that does not know that its epoch has ended, while a newer one leads.
Witness_StaleLeader ==
  ~ \E m, n \in Ranks : /\ mon[m].mode = "leader" /\ mon[n].mode = "leader"
                        /\ mon[m].epoch < mon[n].epoch
\* A peon of an older quorum, which is not in a newer leader's quorum.
Witness_StalePeon ==
  ~ \E m, n \in Ranks : /\ mon[m].mode = "peon" /\ mon[n].mode = "leader"
                        /\ mon[m].epoch < mon[n].epoch /\ m \notin mon[n].quorum
Witness_LateVictory ==
  ~ \E m, n \in Ranks : /\ mon[n].mode # "down" /\ net[m][n] # <<>>
                        /\ Head(net[m][n]).kind = "victory"
                        /\ Head(net[m][n]).epoch < mon[n].epoch
Witness_StrangeVictory ==
  ~ \E m, n \in Ranks : /\ mon[n].mode \in {"candidate", "deferring", "leader", "peon"}
                        /\ net[m][n] # <<>>
                        /\ Head(net[m][n]).kind = "victory"
                        /\ Head(net[m][n]).epoch > mon[n].epoch + 1
Witness_LateAck ==
  ~ \E m, n \in Ranks : /\ mon[n].mode = "candidate" /\ net[m][n] # <<>>
                        /\ Head(net[m][n]).kind = "ack"
                        /\ Head(net[m][n]).epoch < mon[n].epoch
Witness_CallFromOutside ==
  ~ \E m, n \in Ranks : /\ Stable(n) /\ net[m][n] # <<>>
                        /\ Head(net[m][n]).kind = "propose"
                        /\ Head(net[m][n]).epoch < mon[n].epoch
                        /\ m \notin mon[n].quorum
Witness_VoteChanged ==
  ~ \E m \in Ranks : /\ mon[m].mode = "deferring" /\ mon[m].leaderAcked = 0
                     /\ \E n \in Ranks \ {0} : mon[n].mode = "candidate" /\ m \in mon[n].ackedMe
                                               /\ mon[n].epoch = mon[m].epoch
\* A restart in the middle of an election.
Witness_RestartElecting == ~ \E m \in Ranks : mon[m].mode = "down" /\ IsOdd(disk[m])

\* Two candidates in one epoch, each better than the other by its own scores.
Witness_Dispute ==
  ~ \E m, n \in Ranks : /\ m # n /\ mon[m].mode = "candidate" /\ mon[n].mode = "candidate"
                        /\ mon[m].epoch = mon[n].epoch
                        /\ Beats(mon[m].scores, m, n) /\ Beats(mon[n].scores, n, m)
Witness_HighestRankLeads == ~ \E m \in Ranks : mon[m].mode = "leader" /\ m = Size - 1 /\ m # 0

\* One run checks all witnesses: TLC prints the name of each in the first state that violates it.
ASSUME \A i \in 1 .. 13 : TLCSet(i, FALSE)
Reached(i, name, never) == never \/ TLCGet(i) \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_QuorumOfAll", Witness_QuorumOfAll)
  /\ Reached(2, "Witness_QuorumOfSome", Witness_QuorumOfSome)
  /\ Reached(3, "Witness_HighestRankButOneLeads", Witness_HighestRankButOneLeads)
  /\ Reached(4, "Witness_StaleLeader", Witness_StaleLeader)
  /\ Reached(5, "Witness_StalePeon", Witness_StalePeon)
  /\ Reached(6, "Witness_LateVictory", Witness_LateVictory)
  /\ Reached(7, "Witness_StrangeVictory", Witness_StrangeVictory)
  /\ Reached(8, "Witness_LateAck", Witness_LateAck)
  /\ Reached(9, "Witness_CallFromOutside", Witness_CallFromOutside)
  /\ Reached(10, "Witness_VoteChanged", Witness_VoteChanged)
  /\ Reached(11, "Witness_RestartElecting", Witness_RestartElecting)
  /\ Reached(12, "Witness_Dispute", Witness_Dispute)
  /\ Reached(13, "Witness_HighestRankLeads", Witness_HighestRankLeads)

-----------------------------------------------------------------------------
(* Liveness *)

\* Assumptions: all monitors except those in Absent start and keep running, and receive each other's messages, except the
\* pairs in Cut. Timers are longer than messages and writes take, and a voter's timer is longer than its candidate's.
\* Timeouts are the only faults. Each monitor's scores are constant, and rate the monitor itself best if ConnectedSets allows
\* it.
Present == Ranks \ Absent
View(m) == IF {m} \in ConnectedSets THEN ScoresOf({m}) ELSE CHOOSE view \in Views : TRUE
CanReceive(from, to) == {from, to} \subseteq Present /\ {from, to} \notin Cut
Quiet ==
  /\ \A m \in Present : Electing(m) \/ Stable(m)
  /\ \A m \in Present : outbox[m] = <<>> /\ \A n \in Present : net[m][n] = <<>>
TimeoutIsDue(m) ==
  /\ Quiet
  /\ mon[m].mode = "candidate" \/ \A n \in Present : mon[n].mode # "candidate"
  /\ ElectionTimeout(m, TRUE, View(m))

LiveNext ==
  \/ \E m \in Present :
       Restart(m) \/ EpochPersisted(m) \/ StartElection(m, View(m)) \/ TimeoutIsDue(m)
  \/ \E from, to \in Present :
       /\ CanReceive(from, to)
       /\ ReceivePropose(from, to, View(to)) \/ ReceiveAck(from, to) \/ ReceiveVictory(from, to, View(to))
  \/ \E from, to \in Ranks : ~ CanReceive(from, to) /\ Lose(from, to) /\ UNCHANGED faults

LiveSpec == Init /\ [][LiveNext]_vars /\ WF_vars(LiveNext)

OneQuorumUnder(leader) ==
  /\ \A m \in Present : mon[m].leader = leader /\ mon[m].quorum = Present
  /\ mon[leader].mode = "leader"

\* L1, L2: eventually all present monitors are in one quorum for good, led by the lowest rank among them.
OneQuorumInTheEnd ==
  <>[] \E leader \in Present : OneQuorumUnder(leader) /\ \A m \in Present : leader <= m

\* The same, led by a monitor that is not worse than any other.
BestLeadsInTheEnd ==
  <>[] \E leader \in Present : /\ OneQuorumUnder(leader)
                               /\ \A m \in Present \ {leader} : ~ IsWorse(leader, m)
=============================================================================
