---------------------------- MODULE MonContract ----------------------------
(***************************************************************************)
(* What clients are promised, without any monitor: docs/guarantees.md.     *)
(*                                                                         *)
(* All commands of all services take effect in one order, each between its *)
(* invocation and its reply, and at most once. The order only grows, so    *)
(* what was acknowledged is durable. A reply is that of one monitor which  *)
(* runs the commands of the order one by one.                              *)
(*                                                                         *)
(* MonRequest refines Spec. The simulator checks histories of the code     *)
(* against it, and the simulator's world `live` checks Answered.           *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Commands,
  Subscribers,
  Result(_, _)  \* the reply to a command after a sequence of others

VARIABLES
  invoked,  \* the commands that clients have sent, however often
  order,    \* those that have taken effect
  replies,  \* for each command, the set of replies that its client has received
  seen      \* how much of the order each subscriber has been shown

vars == <<invoked, order, replies, seen>>

Range(sequence) == { sequence[i] : i \in DOMAIN sequence }
Orders(set) == { one \in [1 .. Cardinality(set) -> set] : Range(one) = set }

Init ==
  /\ invoked = {} /\ order = <<>>
  /\ replies = [c \in Commands |-> {}]
  /\ seen = [s \in Subscribers |-> 0]

Invoke(c) == invoked' = invoked \cup {c} /\ UNCHANGED <<order, replies, seen>>

\* Some commands take effect, and some subscribers advance.
Execute(some) ==
  /\ some \subseteq invoked \ Range(order)
  /\ \E batch \in Orders(some) : order' = order \o batch
  /\ seen' \in [Subscribers -> 0 .. Len(order')]
  /\ \A s \in Subscribers : seen'[s] >= seen[s]
  /\ UNCHANGED <<invoked, replies>>

Reply(c) ==
  /\ \E i \in DOMAIN order :
       /\ order[i] = c
       /\ replies' = [replies EXCEPT ![c] = {Result(c, SubSeq(order, 1, i - 1))}]
  /\ UNCHANGED <<invoked, order, seen>>

Next ==
  \/ \E c \in Commands : Invoke(c)
  \/ \E some \in SUBSET Commands : Execute(some)
  \/ \E c \in Commands : Reply(c)

Spec == Init /\ [][Next]_vars

\* Promised while a majority of the monitors can talk to each other and to the client.
Answered == \A c \in Commands : c \in invoked ~> replies[c] # {}
=============================================================================
