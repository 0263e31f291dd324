-------------------------- MODULE TraceMonElection --------------------------
(***************************************************************************)
(* Checks the elections in a trace of real monitors against the handlers   *)
(* of MonElection, for any epochs and monmaps: each line must have the     *)
(* state and the outputs that the handler gives for the monitor's last     *)
(* state, and a message that is received must have been sent.              *)
(*                                                                         *)
(* The order of messages and what a crash leaves on disk are not checked   *)
(* here. conformance/election/tlc-check.ts creates the lines.              *)
(***************************************************************************)
EXTENDS Integers, Sequences, TLC

CONSTANTS
  Monitors, \* all that ever run
  Lines     \* a line's `ranks` are the monitors of its monmap, in order

VARIABLES
  at,     \* number of lines taken so far
  states, \* each monitor's state, as `mon` in MonElection
  sent

Election(size, persisted) ==
  INSTANCE MonElection WITH Size <- size, MaxEpoch <- 0, MaxQueue <- 0, MaxWrites <- 0, MaxFaults <- 0, Strategy <- "classic",
                            Disallowed <- {}, ConnectedSets <- {}, MutantId <- "none",
                            mon <- <<>>, disk <- [m \in 0 .. size - 1 |-> persisted], outbox <- <<>>, net <- <<>>, faults <- 0

Down == Election(0, 0)!Down

Handle(line, s, m, n, p) ==
  CASE line.action = "Restart" -> Election(n, p)!OnRestart(p)
    [] line.action = "Shutdown" -> [mon |-> Down, out |-> <<>>]
    [] line.action = "Bootstrap" -> [mon |-> Election(n, p)!ToProbing(s), out |-> <<>>]
    [] line.action = "StartElection" -> Election(n, p)!Stand(m, s, s.stored, line.scores)
    [] line.action = "StandaloneVictory" -> Election(n, p)!OnStandaloneVictory(m, s)
    [] line.action = "ElectionTimeout" -> Election(n, p)!OnTimeout(m, s, line.hasEverJoined, line.scores)
    [] line.action = "ReceivePropose" -> Election(n, p)!OnPropose(m, s, line.from, line.epoch, line.senderScores, line.scores)
    [] line.action = "ReceiveAck" -> Election(n, p)!OnAck(m, s, line.from, line.epoch)
    [] line.action = "ReceiveVictory" -> Election(n, p)!OnVictory(m, s, line.from, line.epoch, line.quorum, line.scores)
    [] line.action \in {"EpochPersisted", "LoseMessage"} -> [mon |-> s, out |-> <<>>]

Kinds == [ReceivePropose |-> "propose", ReceiveAck |-> "ack", ReceiveVictory |-> "victory"]

IsEnabled(line, s) ==
  CASE line.action \in DOMAIN Kinds -> <<line.ranks[line.from + 1], line.node, Kinds[line.action], line.epoch, line.quorum>> \in sent
    [] line.action = "StartElection" -> s.mode = "probing"
    [] line.action = "StandaloneVictory" -> s.mode = "probing" /\ line.ranks = <<line.node>>
    [] line.action = "ElectionTimeout" -> s.mode \in {"candidate", "deferring"}
    [] OTHER -> TRUE

Takes(line) ==
  /\ IsEnabled(line, states[line.node])
  /\ Handle(line, states[line.node], line.rank, Len(line.ranks), line.persisted) = [mon |-> line.after, out |-> line.out]
  /\ states' = [states EXCEPT ![line.node] = line.after]
  /\ sent' = sent \cup {<<line.node, line.ranks[item.to + 1], item.kind, item.epoch, item.quorum>> :
                          item \in {line.out[i] : i \in {j \in DOMAIN line.out : line.out[j].kind # "write"}}}

TraceInit == at = 0 /\ states = [m \in Monitors |-> Down] /\ sent = {}
TakeLine == at < Len(Lines) /\ (\E line \in {Lines[at + 1]} : Takes(line)) /\ at' = at + 1
TraceSpec == TraceInit /\ [][TakeLine]_<<at, states, sent>>

\* Always true. TLC prints the number of lines taken.
Progress == PrintT(ToString(at))
=============================================================================
