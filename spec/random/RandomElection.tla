--------------------------- MODULE RandomElection ---------------------------
(* Random behaviours of MonElection for TLC's simulator, in which faults are rare. *)
EXTENDS MCMonElection, RandomStep

RandomSpec == Init /\ [][RandomNext(Next, vars, faults)]_vars
=============================================================================
