--------------------------- MODULE MCMonRecover ----------------------------
(* The property that MonRecover must have. *)
EXTENDS MonRecover, TLC

MCElections == << { <<0, {0, 1}>> }, { <<1, {1, 2}>>, <<2, {0, 2}>> } >>

\* The survivor has every value that a client was told is committed, or has read, on whichever monitor, before the time that it claims.
NothingLost ==
  survivor # None => Len(recovered) >= claimed /\ SubSeq(recovered, 1, claimed) = SubSeq(chosen, 1, claimed)
=============================================================================
