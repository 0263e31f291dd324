---------------------------- MODULE MCMonFollow -----------------------------
(* Properties that MonFollow must have. *)
EXTENDS MonFollow

\* The follower has every write that was acknowledged before the moment that it claims, and only committed ones.
ClaimIsTrue == claimed <= own /\ own <= chosen

\* The follower has to empty its store only after it has fallen too far behind.
StaysACopy == [][~ IsTrimmed /\ IsTrimmed' => chosen - announced > HeldMax]_vars

FairSpec == Spec /\ WF_vars(Fetch \/ FullSync)
BecomesCurrent == <>[](own = chosen)
=============================================================================
