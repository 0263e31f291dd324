-------------------------- MODULE MCLeaseInvariant --------------------------
(* Lets TLC check LeaseInv with the configuration of MCMonLease. *)
EXTENDS MCMonLease, LeaseInvariant
=============================================================================
