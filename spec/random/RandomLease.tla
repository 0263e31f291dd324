----------------------------- MODULE RandomLease ----------------------------
(* Random behaviours of MonLease for TLC's simulator, in which elections and restarts are rare. *)
EXTENDS MCMonLease, RandomStep

RandomSpec == Init /\ [][RandomNext(Next, vars, <<epoch, restarts>>)]_vars
=============================================================================
