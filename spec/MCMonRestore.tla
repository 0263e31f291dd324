--------------------------- MODULE MCMonRestore ----------------------------
(* The properties that MonRestore must have. *)
EXTENDS MonRestore

\* No OSD goes on from a map of the abandoned timeline with one of the new: it would delete the pools that this lacks.
OneHistory ==
  \A o \in Osds : (\E e \in DOMAIN maps[o] : maps[o][e] = 2) => \A e \in DOMAIN maps[o] : maps[o][e] \in {Skipped, history[e]}

\* An OSD that skips an epoch does not learn that others took writes without it.
NothingSkipped == \A o \in Osds : \A e \in DOMAIN maps[o] : maps[o][e] # Skipped
=============================================================================
