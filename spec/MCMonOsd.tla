------------------------------ MODULE MCMonOsd ------------------------------
(* Properties that MonOsd must have. *)
EXTENDS MonOsd

TypeOK ==
  /\ osd.state \in {"preboot", "booting", "active"} /\ osd.epoch \in DOMAIN maps
  /\ mon.working.epoch \in {Len(maps), Len(maps) + 1}
  /\ (mon.waitsFor = "nothing") = (mon.held = <<>>)

IsServed == osd.state = "active" /\ osd.epoch = Len(maps) /\ Wanted = {} /\ ("Ready" \in Asks => Own.merge = "done")

\* A living OSD does not wait for ever: while it waits, something can still happen without a further fault,
NeverStuck == IsServed \/ ENABLED Progress

\* and that comes to an end.
LiveSpec == Spec /\ WF_vars(Progress)
ServedInTheEnd == <>[] IsServed

\* No PG merges on a report that was withdrawn: the merge has been pending in every map since the report, so the PG was not written.
NoStaleMerge == Committed.merge = "done" => \A e \in Committed.mergedOn .. Len(maps) : maps[e].merge # "none"
=============================================================================
