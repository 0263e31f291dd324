--------------------------- MODULE MCMonRecover ----------------------------
(* The property that MonRecover must have. *)
EXTENDS MonRecover, TLC

MCElections == << { <<0, {0, 1}>> }, { <<1, {1, 2}>>, <<2, {0, 2}>> } >>

\* The survivor has every value that a client was told is committed, or has read, on whichever monitor.
NothingLost ==
  survivor # None => Len(recovered) >= exposed /\ SubSeq(recovered, 1, exposed) = SubSeq(chosen, 1, exposed)
=============================================================================
