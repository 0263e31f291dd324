--------------------------- MODULE MCMonHandover ----------------------------
(* Properties that MonHandover must have. *)
EXTENDS MonHandover

\* An active quorum has every value that a monitor within reach of a member has committed, unless that monitor counts as lost.
HeardValuesAreKept ==
  mode = "active" => \A m \in quorum, other \in Mons \ lost : Hears(m, other) => committed[other] <= accepted[m]

\* The rule delays no failover while the disks keep their writes.
WaitsOnlyAfterRollBack == mode = "fetching" => isRolledBack

\* The wait ends even if no monitor hands over anything.
FairSpec == Spec /\ WF_vars(GiveUp \/ EndHandover)
HandoverEnds == mode = "fetching" ~> mode = "electing"
=============================================================================
