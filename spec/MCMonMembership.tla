-------------------------- MODULE MCMonMembership ---------------------------
(* Properties that MonMembership must have, and states that must be reachable. *)
EXTENDS MonMembership, TLC

\* S1, across monmaps.
OneValue == \A m, n \in Monitors : \A v \in DOMAIN mon[m].log \cap DOMAIN mon[n].log : mon[m].log[v] = mon[n].log[v]

OneMonmap == \A m, n \in Monitors : mon[m].map.epoch = mon[n].map.epoch => mon[m].map = mon[n].map

Witness_TwoChanges == ~ \E m \in Monitors : mon[m].map.epoch = 3
\* A quorum has formed under a monmap that none of its members has in its log.
Witness_MonmapBeforeLog == ~ \E m \in Monitors : Leads(m) /\ mon[m].map # MapOf(mon[m].log)

\* TLC's registers record which names have been printed.
ASSUME \A i \in 1 .. 2 : TLCSet(i, FALSE)
Reached(i, name, never) == TLCGet(i) \/ never \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_TwoChanges", Witness_TwoChanges)
  /\ Reached(2, "Witness_MonmapBeforeLog", Witness_MonmapBeforeLog)
=============================================================================
