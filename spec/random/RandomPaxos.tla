----------------------------- MODULE RandomPaxos ----------------------------
(* Random behaviours of MonPaxos for TLC's simulator, in which elections and crashes are rare. *)
EXTENDS MCMonPaxos, RandomStep

AnyElections == [number \in 1 .. 8 |-> AnyElection]

RandomSpec == Init /\ [][RandomNext(Next, vars, <<elections, crashes>>)]_vars
=============================================================================
