----------------------------- MODULE RandomStep -----------------------------
(* TLC's simulator chooses among all possible steps with equal probability. A fault is nearly always possible, so a behaviour *)
(* would use up its faults at the start, before anything is committed.                                                        *)
LOCAL INSTANCE Naturals
LOCAL INSTANCE TLC

Rarity == 40

\* `faults` counts the faults. Only about one step in Rarity may change it; when nothing else is possible, the behaviour
\* stutters until then. The range mentions `vars` so that TLC does not evaluate RandomElement once, as a constant.
RandomNext(next, vars, faults) ==
  \E roll \in {RandomElement(1 .. IF vars = <<>> THEN 1 ELSE Rarity)} :
    \/ (IF roll = 1 THEN TRUE ELSE UNCHANGED faults) /\ next
    \/ UNCHANGED vars
=============================================================================
