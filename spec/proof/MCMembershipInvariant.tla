------------------------ MODULE MCMembershipInvariant -----------------------
(* Lets TLC check MembershipInv, and that the assumptions of the proof hold for a model. *)
EXTENDS MembershipInvariant

MCCounts == 0 .. MaxTerm
MCNumbers == {RankLimit * n + rank : n \in MCCounts, rank \in 0 .. Cardinality(Monitors) - 1}
=============================================================================
