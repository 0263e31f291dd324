-------------------------- MODULE MCMonMembership ---------------------------
(* The properties of MonMembership after rollbacks, clones and injections, and states that must be reachable. *)
EXTENDS MonMembership, TLC

\* This holds even after a rollback: the members of a quorum agree, and no log is spliced from two histories.
OneHistoryInQuorum ==
  /\ \A m, n \in Monitors : mon[m].term # 0 /\ mon[m].term = mon[n].term /\ Len(mon[m].log) = Len(mon[n].log) => mon[m].log = mon[n].log
  /\ \A m \in Monitors : mon[m].log = <<>> \/ mon[m].log \in chosen \/ IsClone(m)

CloneIsIgnored == \A m \in UNION Monmaps : ~ IsClone(m) /\ mon[m].map.members \in Monmaps

\* A leader that has committed a value of its own uses the monmap of that value.
ChangeIsApplied ==
  \A l \in Monitors : Leads(l) /\ mon[l].log # <<>> /\ mon[l].log[Len(mon[l].log)].term = mon[l].term => mon[l].map = MapOf(mon[l].log)

\* Each monitor has probed the monitors of its monmap, and has taken what they offer.
IsSettled == \A m \in Monitors : \A n \in mon[m].map.members : ~ Adopts(m, n)
Electable == {q \in (SUBSET Monitors) \ {{}} : CanForm(q, Min(q))}

\* The next three are the outcome of Ceph's procedures, for models in which no store has lost anything.
NoSecondQuorum == IsSettled => \A p, q \in Electable : p \cap q # {}
\* A monitor that has left a quorum before the end of its abstention cannot be told from one that has lost its store.
WholeQuorumCanForm ==
  IsSettled /\ (\A m, n \in Monitors : SameHistory(m, n) /\ (Abstains(m) => mon[m].promise = 0))
    => \E q \in Electable : q = mon[Min(q)].map.members
NewMonitorFollows ==
  IsSettled => \A m \in Monitors : IsInitial(m) => \A n \in mon[m].map.members : mon[n].log = <<>> \/ mon[n].map = mon[m].map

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
