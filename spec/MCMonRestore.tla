--------------------------- MODULE MCMonRestore ----------------------------
(* The properties that MonRestore must have. *)
EXTENDS MonRestore

\* No OSD applies a map of the new timeline to one of the abandoned timeline: it would delete the pools that the new map
\* lacks.
OneHistory ==
  \A o \in Osds : (\E e \in DOMAIN maps[o] : maps[o][e] = 2) => \A e \in DOMAIN maps[o] : maps[o][e] \in {Skipped, history[e]}

\* An OSD that skips an epoch does not learn that others took writes without it.
NothingSkipped == \A o \in Osds : \A e \in DOMAIN maps[o] : maps[o][e] # Skipped
=============================================================================
