------------------------- MODULE MCMonPaxosWithBug -------------------------
(* This model fails on purpose. Its peons send ACCEPT before the value is on their disks, and TLC prints the shortest behaviour *)
(* that violates CommittedIsOnDisks. With MutantId = "none" in the configuration, TLC finds no error.                           *)
EXTENDS MCMonPaxos
=============================================================================
