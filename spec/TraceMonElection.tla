-------------------------- MODULE TraceMonElection --------------------------
(***************************************************************************)
(* Judges the elections in a trace by the handlers of MonElection, for any *)
(* epochs and monmaps: each line must have the state and the outputs that  *)
(* the handler gives for the monitor's last state, and a message that is   *)
(* received must have been sent. The order of messages is not checked.     *)
(*                                                                         *)
(* A line's `ranks` are the monitors of its monmap, in order.              *)
(* conformance/graph/election/lines.ts creates the lines; TraceMonProcess  *)
(* takes them.                                                             *)
(***************************************************************************)
EXTENDS Integers, Sequences, TLC

VARIABLES
  electors, \* each monitor's state, as `mon` in MonElection
  sent      \* the messages: <<from, to, kind, epoch, quorum>>

Election(size, persisted) ==
  INSTANCE MonElection WITH Size <- size, MaxEpoch <- 0, MaxQueue <- 0, MaxWrites <- 0, MaxFaults <- 0, Strategy <- "classic",
                            Disallowed <- {}, ConnectedSets <- {}, MutantId <- "none",
                            mon <- <<>>, disk <- [m \in 0 .. size - 1 |-> persisted], outbox <- <<>>, net <- <<>>, faults <- 0

Down == Election(0, 0)!Down

Handle(line, s, m, n, p) ==
  CASE line.event = "Restart" -> Election(n, p)!OnRestart(p)
    [] line.event = "Shutdown" -> [mon |-> Down, out |-> <<>>]
    [] line.event = "Bootstrap" -> [mon |-> Election(n, p)!ToProbing(s), out |-> <<>>]
    [] line.event = "StartElection" -> Election(n, p)!Stand(m, s, s.stored, line.scores)
    [] line.event = "StandaloneVictory" -> Election(n, p)!OnStandaloneVictory(m, s)
    [] line.event = "ElectionTimeout" -> Election(n, p)!OnTimeout(m, s, line.hasEverJoined, line.scores)
    [] line.event = "ReceivePropose" -> Election(n, p)!OnPropose(m, s, line.from, line.epoch, line.senderScores, line.scores)
    [] line.event = "ReceiveAck" -> Election(n, p)!OnAck(m, s, line.from, line.epoch)
    [] line.event = "ReceiveVictory" -> Election(n, p)!OnVictory(m, s, line.from, line.epoch, line.quorum, line.scores)
    [] line.event \in {"EpochPersisted", "LoseMessage", "Checkpoint"} -> [mon |-> s, out |-> <<>>]

Kinds == [ReceivePropose |-> "propose", ReceiveAck |-> "ack", ReceiveVictory |-> "victory"]

IsEnabled(line, s) ==
  CASE line.event = "StartElection" -> s.mode = "probing"
    [] line.event = "StandaloneVictory" -> s.mode = "probing" /\ line.ranks = <<line.node>>
    [] line.event = "ElectionTimeout" -> s.mode \in {"candidate", "deferring"}
    [] line.event = "Restart" -> s = Down
    [] OTHER -> TRUE

WasSent(line) ==
  /\ line.from + 1 \in DOMAIN line.ranks
  /\ line.isAssumed \/ <<line.ranks[line.from + 1], line.node, Kinds[line.event], line.epoch, line.quorum>> \in sent

\* Both sides of a comparison that has failed. conformance/trace/difference.ts finds the fields in which they differ.
Differing(ours, theirs) == "DIFFERING " \o ToString(<<ours, theirs>>)

\* Why a line is not allowed; empty if it is. `isFirst` is set in the first line of a process, and after a gap.
ElectionProblem(line) ==
  LET s == line.before
      step == Handle(line, s, line.rank, Len(line.ranks), line.persisted)
  IN  CASE ~ line.isFirst /\ s # electors[line.node] -> "its earlier lines end with " \o Differing(electors[line.node], s)
        [] ~ IsEnabled(line, s) -> "MonElection has no such step in the mode " \o s.mode
        [] line.event \in DOMAIN Kinds /\ ~ WasSent(line) -> "no such message was sent to it"
        [] step.mon # line.after -> "after this step MonElection has " \o Differing(step.mon, line.after)
        [] step.out # line.out -> "in this step MonElection asks for " \o Differing(step.out, line.out)
        [] \E i \in DOMAIN line.out : line.out[i].kind # "write" /\ line.out[i].to >= Len(line.ranks) -> "its monmap lacks a receiver"
        [] OTHER -> ""

TakeElection(line) ==
  /\ electors' = [electors EXCEPT ![line.node] = line.after]
  /\ sent' = sent \cup {<<line.node, line.ranks[item.to + 1], item.kind, item.epoch, item.quorum>> :
                          item \in {line.out[i] : i \in {j \in DOMAIN line.out : line.out[j].kind # "write"}}}
=============================================================================
