---------------------------- MODULE MCMonQuorum ----------------------------
(* Properties that MonQuorum must have, and states that must be reachable. *)
EXTENDS MonQuorum, TLC

CONSTANTS
  Script,   \* the possible faults as texts: "2 lease 1" says that the second may be the timer `lease` of rank 1
  MaxFaults \* a fault that the script does not mention may be of any kind

Possible == (Timers \cup {"Propose", "Lose", "Crash", "Start"}) \X Ranks
Scripted(i) == { t \in Possible : ToString(i) \o " " \o t[1] \o " " \o ToString(t[2]) \in Script }
MCFaults == [i \in 1 .. MaxFaults |-> IF Scripted(i) = {} THEN Possible ELSE Scripted(i)] \o <<>>

-----------------------------------------------------------------------------
(* Safety *)

TypeOK ==
  \A m \in Ranks : /\ node[m].phase \in {"down", "probing", "electing", "leader", "peon"}
                   /\ node[m].timers \subseteq Timers
                   /\ node[m].outside \subseteq Ranks

PhaseFitsElection ==
  \A m \in Ranks :
    node[m].phase = IF election[m].mode \in {"candidate", "deferring"} THEN "electing" ELSE election[m].mode

\* What MonPaxos assumes of elections: a monitor is in a term exactly while it is in a quorum, and the two are the same.
TermIsQuorum ==
  \A m \in Ranks :
    IF InQuorum(node[m])
    THEN <<paxos[m].epoch, paxos[m].leader, paxos[m].quorum>> = <<election[m].epoch, election[m].leader, election[m].quorum>>
    ELSE paxos[m].mode = "electing"

\* S8: a timer runs only in its phase. Every running monitor has one, so none waits for ever.
TimersFitPhase ==
  \A m \in Ranks :
    CASE node[m].phase = "down" -> node[m].timers = {}
      [] node[m].phase = "probing" -> node[m].timers = {"probe"}
      [] node[m].phase = "electing" -> node[m].timers = {"election"}
      [] OTHER -> node[m].timers # {} /\ node[m].timers \subseteq PaxosTimers

\* S9: the epoch of a message, also of one of Paxos, is on its sender's disk.
SentIsStored ==
  \A m, n \in Ranks : \A i \in DOMAIN net[m][n] :
    net[m][n][i].kind \in {"probe", "reply"} \/ net[m][n][i].epoch <= stored[m]

IsPastRecovery(m) == node[m].phase = "leader" /\ paxos[m].mode # "leader.recovering"

\* S4. Two monitors can win one epoch, but only one of them gets to propose.
OneProposer == \A m, n \in Ranks : IsPastRecovery(m) /\ IsPastRecovery(n) /\ paxos[m].epoch = paxos[n].epoch => m = n

\* S3, without time: a monitor that lacks a version reads only if a majority has left its epoch. MonLease covers that case.
StaleOnlyIfDeposed ==
  \A m \in Ranks : P!Readable(paxos[m]) =>
    \/ paxos[m].store.log = chosen
    \/ Majority({ n \in Ranks : stored[n] > election[m].epoch })

\* S3 under the strict rule: a leader whose lease a majority has acknowledged has every value, until a monitor that promised
\* that lease has waited for its end.
NoStaleRead ==
  \A m \in Ranks :
    (/\ P!Readable(paxos[m]) /\ Majority(lease[m].ackedBy \cup {m})
     /\ \A n \in Ranks : paxos[m].epoch \notin lease[n].expired) => paxos[m].store.log = chosen

OneValue == P!OneValue
CommittedIsOnDisks == P!CommittedIsOnDisks
NumbersAreOwned == P!NumbersAreOwned
QuorumIsMajority == E!QuorumIsMajority

-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

Leads(m) == paxos[m].mode = "leader.active" /\ paxos[m].epoch > 2
Witness_NewLeaderCommits == ~ \E m \in Ranks \ {0} : Leads(m)
Witness_AllAgain == ~ \E m \in Ranks : Leads(m) /\ paxos[m].leaseAckedBy = Ranks
Witness_OfferedAgain == ~ \E m \in Ranks : paxos[m].mode = "leader.updating-previous"
\* A monitor that has not heard of the new quorum could still read.
Witness_Deposed == ~ \E m \in Ranks : P!Readable(paxos[m]) /\ paxos[m].store.log # chosen
Witness_MissedElection ==
  ~ \E m, n \in Ranks : Arrives(m, n, {"message"}) /\ Head(net[m][n]).epoch > election[n].epoch
Witness_MessageOfOldTerm ==
  ~ \E m, n \in Ranks : Arrives(m, n, {"message"}) /\ InQuorum(node[n]) /\ Head(net[m][n]).epoch < election[n].epoch
\* The epoch of the next election waits for the disk behind a value of the last term.
Witness_WritesOfBoth ==
  ~ \E m \in Ranks : \E i, j \in DOMAIN outbox[m] : i < j /\ outbox[m][i].kind = "accept" /\ outbox[m][j].kind = "write"

\* TLC's registers record which names have been printed.
ASSUME \A i \in 1 .. 7 : TLCSet(i, FALSE)
Reached(i, name, never) == TLCGet(i) \/ never \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_NewLeaderCommits", Witness_NewLeaderCommits)
  /\ Reached(2, "Witness_AllAgain", Witness_AllAgain)
  /\ Reached(3, "Witness_OfferedAgain", Witness_OfferedAgain)
  /\ Reached(4, "Witness_Deposed", Witness_Deposed)
  /\ Reached(5, "Witness_MissedElection", Witness_MissedElection)
  /\ Reached(6, "Witness_MessageOfOldTerm", Witness_MessageOfOldTerm)
  /\ Reached(7, "Witness_WritesOfBoth", Witness_WritesOfBoth)
=============================================================================
