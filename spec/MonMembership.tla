--------------------------- MODULE MonMembership ----------------------------
(***************************************************************************)
(* Changes of the monmap. A new monmap is a value like any other, which a  *)
(* quorum of the old one commits. A monitor that learns of it leaves its   *)
(* quorum. It can also get the monmap from a probe or an election message, *)
(* without the log that led to it, and then votes under it.                *)
(*                                                                         *)
(* That is safe if every majority of the new monmap overlaps the quorum    *)
(* that committed it, so one value may add or remove only one monitor.     *)
(*                                                                         *)
(* Abstractions. An election with its recovery is one step, and a later    *)
(* one has a higher proposal number. Voters have the same monmap, as each  *)
(* election message carries it. The lowest member leads. A value is the    *)
(* set of monitors after it, so an ordinary write repeats the last set.    *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Monitors,    \* integers
  Founders,    \* the first monmap
  Monmaps,     \* the sets of monitors that a change may lead to
  MaxTerm,
  MaxVersion,
  MutantId     \* "none", or the name of an injected bug

VARIABLES
  mon,      \* each monitor's state, see Init
  quorums   \* the quorum of each term so far

vars == <<mon, quorums>>

Mutant(id) == MutantId = id
Nothing == [term |-> 0, value |-> {}]
Leader(q) == CHOOSE m \in q : \A n \in q : m <= n
Leads(m) == mon[m].term # 0 /\ m = Leader(quorums[mon[m].term])

RECURSIVE MapOf(_)
MapOf(log) ==
  IF log = <<>> THEN [epoch |-> 1, members |-> Founders]
  ELSE LET map == MapOf(SubSeq(log, 1, Len(log) - 1))
       IN  IF log[Len(log)] = map.members THEN map ELSE [epoch |-> map.epoch + 1, members |-> log[Len(log)]]

WithLog(s, log) ==
  LET map == MapOf(log)
      isNew == map.epoch > s.map.epoch
  IN  [log |-> log, accepted |-> IF log = s.log THEN s.accepted ELSE Nothing,
       map |-> IF isNew THEN map ELSE s.map,
       term |-> IF isNew /\ ~ Mutant("QuorumOutlivesMonmap") THEN 0 ELSE s.term]

\* All members get the longest log, and the leader proposes again what was accepted last.
Elect(q) ==
  /\ Len(quorums) < MaxTerm
  /\ \A m, n \in q : mon[m].map = mon[n].map
  /\ \E m \in q : q \subseteq mon[m].map.members /\ 2 * Cardinality(q) > Cardinality(mon[m].map.members)
  /\ quorums' = Append(quorums, q)
  /\ \E best \in {CHOOSE m \in q : \A n \in q :
                    \/ Len(mon[m].log) > Len(mon[n].log)
                    \/ Len(mon[m].log) = Len(mon[n].log) /\ mon[m].accepted.term >= mon[n].accepted.term} :
       mon' = [m \in Monitors |->
                IF m \notin q THEN mon[m]
                ELSE [WithLog(mon[m], mon[best].log) EXCEPT
                        !.term = Len(quorums'),
                        !.accepted = IF m = Leader(q) /\ mon[best].accepted # Nothing
                                     THEN [mon[best].accepted EXCEPT !.term = Len(quorums')] ELSE @]]

Propose(l, value) ==
  /\ Leads(l) /\ mon[l].accepted = Nothing /\ Len(mon[l].log) < MaxVersion
  /\ \E old \in {MapOf(mon[l].log).members} :
       Cardinality((value \ old) \cup (old \ value)) <= IF Mutant("TwoAtOnce") THEN 2 ELSE 1
  /\ mon' = [mon EXCEPT ![l].accepted = [term |-> mon[l].term, value |-> value]]
  /\ UNCHANGED quorums

Accept(l, p) ==
  /\ mon[p].term # 0 /\ mon[p].term = mon[l].accepted.term /\ mon[p].log = mon[l].log
  /\ mon' = [mon EXCEPT ![p].accepted = mon[l].accepted]
  /\ UNCHANGED quorums

Commit(l) ==
  /\ Leads(l) /\ mon[l].accepted # Nothing
  /\ \A m \in quorums[mon[l].term] : mon[m].accepted = mon[l].accepted /\ mon[m].log = mon[l].log
  /\ mon' = [mon EXCEPT ![l] = WithLog(@, Append(@.log, @.accepted.value))]
  /\ UNCHANGED quorums

\* Monitor m learns values from a COMMIT or a store sync.
Learn(m, from) ==
  /\ Len(mon[m].log) < Len(mon[from].log)
  /\ mon' = [mon EXCEPT ![m] = [WithLog(@, mon[from].log) EXCEPT !.term = IF Leads(m) THEN 0 ELSE @]]
  /\ UNCHANGED quorums

TakeMonmap(m, from) ==
  /\ mon[m].map.epoch < mon[from].map.epoch
  /\ mon' = [mon EXCEPT ![m].map = mon[from].map, ![m].term = 0]
  /\ UNCHANGED quorums

\* The monmap of a probe is only in memory. Any other restart is like taking no steps until the next election.
Restart(m) ==
  /\ mon[m].map # MapOf(mon[m].log)
  /\ mon' = [mon EXCEPT ![m].map = MapOf(mon[m].log), ![m].term = 0]
  /\ UNCHANGED quorums

Init ==
  /\ mon = [m \in Monitors |-> [log |-> <<>>, accepted |-> Nothing, map |-> MapOf(<<>>), term |-> 0]]
  /\ quorums = <<>>

Next ==
  \/ \E q \in SUBSET Monitors : Elect(q)
  \/ \E l \in Monitors : \E value \in Monmaps : Propose(l, value)
  \/ \E l, p \in Monitors : Accept(l, p)
  \/ \E l \in Monitors : Commit(l)
  \/ \E m, from \in Monitors : Learn(m, from)
  \/ \E m, from \in Monitors : TakeMonmap(m, from)
  \/ \E m \in Monitors : Restart(m)

Spec == Init /\ [][Next]_vars
=============================================================================
