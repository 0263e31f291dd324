---------------------------- MODULE RandomQuorum ----------------------------
(* Random behaviours of MonQuorum for TLC's simulator, in which faults are rare. *)
EXTENDS MCMonQuorum, RandomStep

RandomSpec == Init /\ [][RandomNext(Next, vars, faults)]_vars
=============================================================================
