---------------------------- MODULE MonRestore -----------------------------
(***************************************************************************)
(* The osdmaps of monitors and OSDs across a restore or recovery. An OSD   *)
(* takes any map with the next epoch, and skips those that the monitors    *)
(* lack. The monitors can compare only epochs, never histories.            *)
(*                                                                         *)
(* Assumed: an OSD is marked down in the epoch after its last one, the     *)
(* operator overrides nothing, and running OSDs speak only for themselves. *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS Osds, MaxEpoch, MutantId

VARIABLES
  history,   \* epoch -> the timeline on which the monitors' map was made
  first,     \* the first epoch that their store has
  maps,      \* OSD -> its own history, with Skipped for an epoch that it never saw
  timeline,  \* 1 before the restore, then 2
  awaited,   \* OSDs that have not confirmed the restored history
  held       \* OSDs that get no maps

vars == <<history, first, maps, timeline, awaited, held>>
Mutant(id) == MutantId = id
Skipped == 0

Init ==
  /\ history = <<1>> /\ first = 1 /\ maps = [o \in Osds |-> <<1>>]
  /\ timeline = 1 /\ awaited = {} /\ held = {}

NewMap ==
  /\ Len(history) < MaxEpoch
  /\ awaited = {} \/ Mutant("NoWait")
  /\ history' = Append(history, timeline)
  /\ UNCHANGED <<first, maps, timeline, awaited, held>>

Learn(o) ==
  LET epoch == Len(maps[o]) + 1
  IN  /\ o \notin held /\ epoch <= Len(history)
      /\ maps' = [maps EXCEPT ![o] = Append(@, IF epoch < first THEN Skipped ELSE history[epoch])]
      /\ UNCHANGED <<history, first, timeline, awaited, held>>

\* The backup and the OSDs that were read give the epochs from..to.
Restore(from, to) ==
  /\ timeline = 1 /\ timeline' = 2
  /\ history' = SubSeq(history, 1, to) /\ first' = from
  /\ held' = IF Mutant("GapIgnored") THEN {} ELSE { o \in Osds : Len(maps[o]) + 1 < from }
  /\ awaited' = Osds \ held'
  /\ UNCHANGED maps

Confirm(o) ==
  /\ o \in awaited /\ Len(maps[o]) <= Len(history)
  /\ awaited' = IF Mutant("OneConfirms") THEN {} ELSE awaited \ {o}
  /\ UNCHANGED <<history, first, maps, timeline, held>>

Next ==
  \/ NewMap
  \/ \E o \in Osds : Learn(o) \/ Confirm(o)
  \/ \E to \in 1..Len(history) : \E from \in 1..to : Restore(from, to)

Spec == Init /\ [][Next]_vars
=============================================================================
