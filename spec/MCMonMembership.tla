-------------------------- MODULE MCMonMembership ---------------------------
(* The properties of MonMembership after rollbacks and clones, and states that must be reachable. *)
EXTENDS MonMembership, TLC

\* This holds even after a rollback: the members of a quorum agree, and no log is spliced from two histories.
OneHistoryInQuorum ==
  /\ \A m, n \in Monitors : mon[m].term # 0 /\ mon[m].term = mon[n].term /\ Len(mon[m].log) = Len(mon[n].log) => mon[m].log = mon[n].log
  /\ \A m \in Monitors : mon[m].log = <<>> \/ mon[m].log \in chosen \/ HasInjected(m)

CloneIsIgnored == \A m \in UNION Monmaps : ~ HasInjected(m) /\ mon[m].map.members \in Monmaps

Witness_TwoChanges == ~ \E m \in Monitors : mon[m].map.epoch = 3
\* A quorum has formed under a monmap that none of its members has in its log.
Witness_MonmapBeforeLog == ~ \E m \in Monitors : Leads(m) /\ mon[m].map # MapOf(mon[m].log)
Witness_AbstainerInQuorum == ~ \E m \in Monitors : Abstains(m) /\ mon[m].term # 0
\* A founder was removed, has lost its store, and is in the monmap again.
Witness_NameReused ==
  ~ \E m \in Founders, log \in chosen : Abstains(m) /\ m \notin log[1].members /\ m \in MapOf(log).members
Witness_TwoHistories == \A m, n \in Monitors : SameHistory(m, n)

\* TLC's registers record which names have been printed.
ASSUME \A i \in 1 .. 5 : TLCSet(i, FALSE)
Reached(i, name, never) == TLCGet(i) \/ never \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_TwoChanges", Witness_TwoChanges)
  /\ Reached(2, "Witness_MonmapBeforeLog", Witness_MonmapBeforeLog)
  /\ Reached(3, "Witness_AbstainerInQuorum", Witness_AbstainerInQuorum)
  /\ Reached(4, "Witness_NameReused", Witness_NameReused)
  /\ Reached(5, "Witness_TwoHistories", Witness_TwoHistories)
=============================================================================
