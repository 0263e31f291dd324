-------------------------- MODULE MCReadInvariant ---------------------------
(* Lets TLC check ReadInv with the configuration of MCMonRead. *)
EXTENDS MCMonRead, ReadInvariant
=============================================================================
