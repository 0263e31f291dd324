------------------------ MODULE MCMonElectionBarred ------------------------
(* MonElection with scores in which the pre-vote (MonPreVote) has barred monitors from leading, differently at each reading. *)
EXTENDS MCMonElection

CONSTANT BarredSets \* the sets of monitors that a plan may bar

WithBarred(scores, barred) == [n \in DOMAIN scores \cup barred |-> IF n \in barred THEN -1 ELSE scores[n]]

\* Replaces Views.
BarredViews ==
  { WithBarred(ScoresOf(connected), barred) :
      connected \in IF Strategy = "connectivity" THEN ConnectedSets ELSE {{}}, barred \in BarredSets }
=============================================================================
