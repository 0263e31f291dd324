---------------------------- MODULE MonRestore -----------------------------
(***************************************************************************)
(* The osdmaps of monitors and OSDs across a restore or recovery. An OSD   *)
(* takes any map with the next epoch, and skips those that the monitors    *)
(* lack. The monitors can compare only epochs, never histories.            *)
(*                                                                         *)
(* Assumed: an OSD is marked down in the epoch after its last one, and the *)
(* operator releases no single OSD.                                        *)
(***************************************************************************)
EXTENDS FiniteSets, Naturals, Sequences

CONSTANTS Osds, MaxEpoch, MutantId

VARIABLES
  history,   \* epoch -> the timeline on which the monitors' map was made
  first,     \* the first epoch that their store has
  maps,      \* OSD -> its own history, with Skipped for an epoch that it never saw
  timeline,  \* 1 before the restore, then 2
  awaited,   \* OSDs that have not confirmed the restored history
  absent,    \* OSDs that have not either, and are not waited for
  fork,      \* the last epoch that was restored
  held       \* OSDs that get no maps

vars == <<history, first, maps, timeline, awaited, absent, fork, held>>
Mutant(id) == MutantId = id
Skipped == 0

Init ==
  /\ history = <<1>> /\ first = 1 /\ maps = [o \in Osds |-> <<1>>]
  /\ timeline = 1 /\ awaited = {} /\ absent = {} /\ fork = 0 /\ held = {}

NewMap ==
  /\ Len(history) < MaxEpoch
  /\ awaited = {} \/ Mutant("NoWait")
  /\ history' = Append(history, timeline)
  /\ UNCHANGED <<first, maps, timeline, awaited, absent, fork, held>>

Learn(o) ==
  LET epoch == Len(maps[o]) + 1
  IN  /\ o \notin held \cup absent /\ epoch <= Len(history)
      /\ maps' = [maps EXCEPT ![o] = Append(@, IF epoch < first THEN Skipped ELSE history[epoch])]
      /\ UNCHANGED <<history, first, timeline, awaited, absent, fork, held>>

\* The backup and the OSDs that were read give the epochs from..to. If half of the OSDs have replied, only running ones are
\* waited for.
Restore(from, to, replied, running) ==
  /\ timeline' = 2
  /\ history' = SubSeq(history, 1, to) /\ first' = from
  /\ held' = IF Mutant("GapIgnored") THEN {} ELSE { o \in Osds : Len(maps[o]) + 1 < from }
  /\ fork' = to
  /\ LET open == (Osds \ held') \ { o \in replied : Len(maps[o]) <= to }
     IN  /\ awaited' = IF 2 * Cardinality(replied) >= Cardinality(Osds) THEN open \cap running ELSE open
         /\ absent' = IF Mutant("HalfSpeaksForAll") THEN {} ELSE open \ awaited'
  /\ UNCHANGED maps

Confirm(o) ==
  /\ o \in awaited \cup absent /\ Len(maps[o]) <= fork
  /\ absent' = absent \ {o}
  /\ awaited' = IF Mutant("OneConfirms") THEN {} ELSE awaited \ {o}
  /\ UNCHANGED <<history, first, maps, timeline, fork, held>>

\* The operator ends the wait.
Override ==
  /\ awaited # {} /\ awaited' = {}
  /\ absent' = IF Mutant("OverrideForgets") THEN absent ELSE absent \cup awaited
  /\ UNCHANGED <<history, first, maps, timeline, fork, held>>

Next ==
  \/ NewMap \/ Override
  \/ \E o \in Osds : Learn(o) \/ Confirm(o)
  \/ /\ timeline = 1
     /\ \E to \in 1..Len(history), running \in SUBSET Osds :
          \E from \in 1..to, replied \in SUBSET running : Restore(from, to, replied, running)

Spec == Init /\ [][Next]_vars
=============================================================================
