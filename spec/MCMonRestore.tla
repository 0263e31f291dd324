--------------------------- MODULE MCMonRestore ----------------------------
(* The properties that MonRestore must have. *)
EXTENDS MonRestore

\* No epoch is made twice: an OSD would go on with the other history, and delete the pools that it lacks.
OneHistory == \A o \in Osds : \A e \in DOMAIN maps[o] \cap DOMAIN history : maps[o][e] \in {Skipped, history[e]}

\* An OSD that skips an epoch does not learn that others took writes without it.
NothingSkipped == \A o \in Osds : \A e \in DOMAIN maps[o] : maps[o][e] # Skipped
=============================================================================
