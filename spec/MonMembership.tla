--------------------------- MODULE MonMembership ----------------------------
(***************************************************************************)
(* Who may vote, through changes of the monmap, store syncs and faults of  *)
(* stores.                                                                 *)
(*                                                                         *)
(* Monmaps. A new monmap is a value like any other, and adds or removes    *)
(* one monitor. A monitor that learns of it leaves its quorum. It can also *)
(* get the monmap from a peer, without the log that led to it. A removed   *)
(* monitor keeps running, and its name may be added again.                 *)
(*                                                                         *)
(* Abstention. A monitor whose store is new, damaged or emptied for a sync *)
(* may have forgotten values and promises. It abstains: a quorum includes  *)
(* it only if the other members alone overlap every majority, so that they *)
(* have all that it forgot. The recovery of such a quorum ends that.       *)
(*                                                                         *)
(* Histories. A store that was rolled back or cloned does not know it, so  *)
(* a version can get two values. Each value names its term, and monitors   *)
(* whose logs differ in their last common version refuse each other.       *)
(*                                                                         *)
(* Injection. An operator can give any monitor's store another monmap,     *)
(* with the next epoch, while the other monitors run or are stopped. Peers *)
(* adopt it, and the first quorum that uses it commits it.                 *)
(*                                                                         *)
(* Abstractions. An election with its collect phase is one step. A value   *)
(* is the monmap after it, so an ordinary write repeats the last monmap.   *)
(* MonSync has the chunks of a sync; MonPaxos has the commits that a crash *)
(* undoes. A founder that starts late has an empty, intact store; if a     *)
(* recreated store is mistaken for one, that is a rollback.                *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  Monitors,    \* natural numbers
  Founders,    \* the first monmap
  Monmaps,     \* the sets of monitors that a change may lead to
  Quorums,     \* if not empty, only these quorums form
  Candidates,  \* the monitors that may lead a quorum in which another has a lower rank
  Faults,      \* a subset of {"sync", "wipe", "damage", "rollback", "clone", "inject"}
  Injections,  \* the sets of monitors that an injected monmap may have
  MaxFaults,
  MaxTerm,
  MaxVersion,
  MutantId     \* "none", or the name of an injected bug

VARIABLES
  mon,      \* each monitor's state, see Empty
  injected, \* the last monmap that was injected into each store
  quorums,  \* the leader and the members of each term so far
  chosen,   \* the logs as leaders have committed them
  faults    \* how many faults have occurred

vars == <<mon, injected, quorums, chosen, faults>>

Mutant(id) == MutantId = id
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
Min(S) == CHOOSE x \in S : \A y \in S : y >= x
Nobody == -1
Unknown == MaxVersion + 2
Cloned == -1
NoMap == [epoch |-> 0, members |-> {}]
Nothing == [pn |-> 0, value |-> [term |-> 0, epoch |-> 0, members |-> {}]]
Leads(m) == mon[m].term # 0 /\ m = quorums[mon[m].term].leader
QuorumOf(l) == quorums[mon[l].term].members

MembersAt(log, v) == IF v = 0 THEN Founders ELSE log[v].members
EpochAt(log, v) == IF v = 0 THEN 1 ELSE log[v].epoch
EpochAfter(log, v, members) == EpochAt(log, v) + IF members = MembersAt(log, v) THEN 0 ELSE 1
MapOf(log) == [epoch |-> EpochAt(log, Len(log)), members |-> MembersAt(log, Len(log))]

\* A committed monmap replaces an injected one of the same epoch.
HasInjected(m) == "inject" \in Faults /\ injected[m].epoch > MapOf(mon[m].log).epoch
StoredMap(m) == IF HasInjected(m) THEN injected[m] ELSE MapOf(mon[m].log)
UsesInjected(m) == HasInjected(m) /\ mon[m].map = injected[m]

Empty ==
  [log |-> <<>>, accepted |-> Nothing, promise |-> 0,
   needs |-> 0,           \* the monitor abstains while its log is shorter than this
   map |-> MapOf(<<>>),   \* this and the following fields are only in memory
   term |-> 0,
   acks |-> {},           \* of a leader: the peons whose ACCEPT it has
   provider |-> Nobody]   \* during a full sync

Abstains(m) == mon[m].needs > 0
Outside(s) == [s EXCEPT !.term = 0, !.acks = {}]

WithLog(s, log) ==
  LET isNew == MapOf(log).epoch > s.map.epoch
  IN  IF Len(log) <= Len(s.log) THEN s
      ELSE [s EXCEPT !.log = s.log \o SubSeq(log, Len(s.log) + 1, Len(log)), !.accepted = Nothing, !.acks = {},
                     !.needs = IF Len(log) >= @ THEN 0 ELSE @,
                     !.map = IF isNew THEN MapOf(log) ELSE @,
                     !.term = IF isNew /\ ~ Mutant("QuorumOutlivesMonmap") THEN 0 ELSE @]

-----------------------------------------------------------------------------
SameHistory(m, n) ==
  LET v == Min({Len(mon[m].log), Len(mon[n].log)})
  IN  IF v = 0 \/ Mutant("HistoryIgnored") THEN TRUE ELSE mon[m].log[v].term = mon[n].log[v].term

IsClone(m) == \E v \in DOMAIN mon[m].log : mon[m].log[v].term = Cloned

\* The log of a clone extends that of an idle original, so SameHistory cannot tell them apart.
IsForeign(m, n) ==
  /\ n \notin mon[m].map.members /\ m \notin mon[n].map.members
  /\ IsClone(m) # IsClone(n)
  /\ ~ Mutant("CloneFollowed")

Admits(m, n) == SameHistory(m, n) /\ ~ IsForeign(m, n)

\* A monmap that was injected into a store without values is only the one with which a new monitor starts.
IsInitial(m) == UsesInjected(m) /\ mon[m].log = <<>>

\* Whether m prefers the monmap of n. Only an injection can give two monmaps one epoch.
IsNewer(m, n) ==
  LET own == mon[m].map
      other == mon[n].map
  IN  IF IsInitial(n) \/ own = other THEN FALSE
      ELSE IF IsInitial(m) /\ mon[n].log # <<>> /\ ~ Mutant("InitialMonmapKept") THEN TRUE
      ELSE IF own.epoch # other.epoch \/ Mutant("OnlyEpochsCompared") THEN own.epoch < other.epoch
      ELSE IF MapOf(mon[m].log).epoch = own.epoch THEN other = MapOf(mon[m].log)
      ELSE IF Len(mon[m].log) # Len(mon[n].log) THEN Len(mon[m].log) < Len(mon[n].log)
      ELSE other = CHOOSE map \in {own, other} : TRUE

\* The operator has removed m by an injection into its peer n, which need not have had all values.
IsRemoved(m, n) ==
  /\ n \in mon[m].map.members /\ m \notin mon[n].map.members /\ injected[n].epoch > mon[m].map.epoch
  /\ ~ Mutant("RemovalRefused")

\* The monitors that an injection has added cannot have voted before its first quorum.
MinIntact(m) ==
  LET previous == MapOf(mon[m].log).members
      members == mon[m].map.members
      half == (Cardinality(members) + 1) \div 2
  IN  IF ~ UsesInjected(m) \/ members \subseteq previous \/ Mutant("AddedMonitorsAwaited") THEN half
      ELSE Min({half, Cardinality(previous) \div 2 + 1, Max({1, Cardinality(members \cap previous)})})

\* Whether q, a majority of members, knows every chosen value and every promise.
HasEnoughIntact(q, members) ==
  \/ Mutant("AbstainerCounts")
  \/ \A m \in q : ~ Abstains(m)
  \/ /\ 2 * Cardinality({m \in q : ~ Abstains(m)}) >= Cardinality(members)
     \* The intact members need not overlap the quorum that committed this monmap.
     /\ Mutant("MonmapWithoutLog") \/ \E m \in q : MapOf(mon[m].log) = mon[m].map
  \/ /\ \E m \in q : UsesInjected(m) /\ ~ IsInitial(m)
     /\ \A m \in q : StoredMap(m) = mon[m].map /\ ~ IsInitial(m) => Cardinality({n \in q : ~ Abstains(n)}) >= MinIntact(m)

-----------------------------------------------------------------------------
Set(m, s) == mon' = [mon EXCEPT ![m] = s] /\ UNCHANGED <<injected, quorums, chosen, faults>>

\* The code has two digits for a rank. More monitors would need more.
RankLimit == Max({100, Cardinality(Monitors)})
Rank(m, members) == Cardinality({n \in members : n < m})

\* This is pn \div RankLimit + 1. The provers are unreliable with a divisor that is not a numeral.
NextCount(pn) == CHOOSE k \in 1 .. pn + 1 : (k - 1) * RankLimit <= pn /\ pn < k * RankLimit

\* A proposal number contains the leader's rank, so two leaders can own one number after ranks have changed.
\* A leader that abstains may have used its next number before.
ProposalNumber(l, q) ==
  LET Above(pn) == NextCount(pn) * RankLimit + Rank(l, mon[l].map.members)
      top == Max({mon[m].promise : m \in q})
  IN  IF q = {l} THEN top
      ELSE IF top > Above(mon[l].promise) \/ (top = Above(mon[l].promise) /\ Abstains(l) /\ ~ Mutant("NumberReused")) THEN Above(top)
      ELSE Above(mon[l].promise)

AcceptedPn(s) == IF s.accepted = Nothing THEN -1 ELSE s.accepted.pn
IsAsRecent(m, n) ==
  IF Len(mon[m].log) = Len(mon[n].log) THEN AcceptedPn(mon[m]) >= AcceptedPn(mon[n]) ELSE Len(mon[m].log) > Len(mon[n].log)

CanForm(q, l) ==
  /\ q \subseteq mon[l].map.members /\ 2 * Cardinality(q) > Cardinality(mon[l].map.members)
  /\ \A m \in q : mon[m].map = mon[l].map /\ mon[m].provider = Nobody /\ \A n \in q : Admits(m, n)
  /\ HasEnoughIntact(q, mon[l].map.members) = TRUE

\* All members get the longest log, and the leader proposes again what was accepted under the highest number.
Elect(q, l) ==
  /\ Len(quorums) < MaxTerm /\ (Quorums = {} \/ q \in Quorums) /\ l \in q /\ (l = Min(q) \/ l \in Candidates)
  /\ CanForm(q, l)
  /\ quorums' = Append(quorums, [leader |-> l, members |-> q])
  /\ \E best \in {m \in q : \A n \in q : IsAsRecent(m, n)}, pn \in {ProposalNumber(l, q)} :
       mon' = [m \in Monitors |->
                IF m \notin q THEN mon[m]
                ELSE LET s == WithLog([mon[m] EXCEPT !.promise = pn, !.term = Len(quorums'), !.acks = {}], mon[best].log)
                     IN  IF m = l /\ mon[best].accepted # Nothing
                         THEN [s EXCEPT !.accepted = [mon[best].accepted EXCEPT !.pn = pn]] ELSE s]
  /\ UNCHANGED <<injected, chosen, faults>>

MayPropose(l) == Leads(l) /\ mon[l].accepted = Nothing /\ Len(mon[l].log) < MaxVersion
Proposal(l, epoch, members) == [pn |-> mon[l].promise, value |-> [term |-> mon[l].term, epoch |-> epoch, members |-> members]]

Propose(l, members) ==
  /\ MayPropose(l) /\ (mon[l].map = MapOf(mon[l].log) \/ Mutant("InjectedNotStored"))
  /\ \E old \in {MapOf(mon[l].log).members} :
       Cardinality((members \ old) \cup (old \ members)) <= IF Mutant("TwoAtOnce") THEN 2 ELSE 1
  /\ Set(l, [mon[l] EXCEPT !.accepted = Proposal(l, EpochAfter(mon[l].log, Len(mon[l].log), members), members)])

\* The recovery has brought every committed monmap, so this one was injected. It follows a recovered change of its epoch.
CommitInjected(l) ==
  /\ MayPropose(l) /\ mon[l].map # MapOf(mon[l].log) /\ ~ Mutant("InjectedNotStored")
  /\ Set(l, [mon[l] EXCEPT !.accepted = Proposal(l, Max({mon[l].map.epoch, MapOf(mon[l].log).epoch + 1}), mon[l].map.members)])

\* The leader keeps counting an ACCEPT, whatever happens to the peon afterwards.
Accept(l, p) ==
  /\ Leads(l) /\ p # l /\ mon[p].term = mon[l].term
  /\ mon[l].accepted # Nothing /\ Len(mon[p].log) = Len(mon[l].log)
  /\ mon' = [mon EXCEPT ![p].accepted = mon[l].accepted, ![l].acks = @ \cup {p}]
  /\ UNCHANGED <<injected, quorums, chosen, faults>>

Commit(l) ==
  /\ Leads(l) /\ mon[l].accepted # Nothing /\ mon[l].acks = QuorumOf(l) \ {l}
  /\ mon' = [mon EXCEPT ![l] = WithLog(@, Append(@.log, @.accepted.value))]
  /\ chosen' = chosen \cup {mon'[l].log}
  /\ UNCHANGED <<injected, quorums, faults>>

\* Monitor m learns the next value from a COMMIT, or from a sync of recent values, which may stop at any version.
Learn(m, from) ==
  /\ Len(mon[m].log) < Len(mon[from].log) /\ mon[m].provider = Nobody /\ Admits(m, from)
  /\ Set(m, WithLog(IF Leads(from) /\ mon[from].term = mon[m].term THEN mon[m] ELSE Outside(mon[m]),
                    SubSeq(mon[from].log, 1, Len(mon[m].log) + 1)))

\* A monitor that finds itself removed exits. Here it only takes the monmap, under which it cannot vote.
Adopts(m, from) == IsNewer(m, from) /\ (Admits(m, from) \/ IsRemoved(m, from))
TakeMonmap(m, from) == Adopts(m, from) /\ Set(m, [Outside(mon[m]) EXCEPT !.map = mon[from].map])

\* The monmap of a peer is only in memory until a sync saves it. Any other restart is like taking no steps until the next election.
Restart(m) ==
  /\ mon[m].map # StoredMap(m) \/ mon[m].provider # Nobody
  /\ \E log \in chosen \cup {mon[m].log} :
       /\ log = mon[m].log \/ MapOf(log).epoch \in StoredMap(m).epoch + 1 .. mon[m].map.epoch
       /\ Set(m, [Outside(mon[m]) EXCEPT !.map = IF HasInjected(m) /\ log = mon[m].log THEN injected[m] ELSE MapOf(log),
                                         !.provider = Nobody])

IsRecovered(l) == Leads(l) /\ mon[l].accepted.value.term \in {0, mon[l].term}

\* The quorum of m has finished its recovery, and m has the result.
EndAbstention(m) ==
  /\ Abstains(m)
  /\ \E l \in Monitors : /\ IsRecovered(l) /\ Len(mon[m].log) = Len(mon[l].log)
                         /\ mon[m].term = mon[l].term \/ Mutant("SyncEndsAbstention")
  /\ Set(m, [mon[m] EXCEPT !.needs = 0])

\* A whole quorum reports a monmap without m, and m has that monmap in its log. So no later majority has counted on m.
JoinAsNew(m) ==
  /\ Abstains(m) /\ m \notin mon[m].map.members
  /\ Mutant("HistoricalMonmap") \/ mon[m].map = MapOf(mon[m].log)
  /\ \E l \in Monitors : /\ IsRecovered(l) /\ mon[l].map = mon[m].map
                         /\ \A n \in QuorumOf(l) : mon[n].term = mon[l].term
  /\ Set(m, [mon[m] EXCEPT !.needs = 0])

-----------------------------------------------------------------------------
\* Replaces the state of m, which ends the syncs that it provides.
Fault(kind, m, s) ==
  /\ kind \in Faults /\ faults < MaxFaults /\ faults' = faults + 1
  /\ mon' = [n \in Monitors |->
              IF n = m THEN s
              ELSE IF mon[n].provider = m /\ ~ Mutant("CookieSurvives") THEN [mon[n] EXCEPT !.provider = Nobody] ELSE mon[n]]
  /\ injected' = [injected EXCEPT ![m] = IF kind = "inject" THEN s.map ELSE NoMap]
  /\ UNCHANGED <<quorums, chosen>>

\* A full sync erases the log and the accepted value, but keeps the promise.
SyncStart(m, from) ==
  /\ Len(mon[m].log) < Len(mon[from].log) /\ Admits(m, from)
  /\ Fault("sync", m, [Outside(mon[m]) EXCEPT
       !.log = <<>>, !.accepted = Nothing, !.provider = from,
       !.needs = IF Mutant("EmptiedStoreVotes") THEN @ ELSE Max({@, Len(mon[m].log) + IF mon[m].accepted = Nothing THEN 0 ELSE 1})])

\* With a stale cookie, the last chunk names the version at which the sync began.
SyncFinish(m) ==
  /\ mon[m].provider # Nobody
  /\ Set(m, [WithLog(mon[m], mon[mon[m].provider].log) EXCEPT
       !.provider = Nobody, !.needs = IF Mutant("CookieSurvives") THEN 0 ELSE @])

\* A store as it was before its last writes.
Earlier(m, v) == [Empty EXCEPT !.log = SubSeq(mon[m].log, 1, v), !.map = MapOf(SubSeq(mon[m].log, 1, v))]

Wipe(m) == mon[m] # Empty /\ Fault("wipe", m, [Empty EXCEPT !.needs = Unknown])
Damage(m) == \E v \in DOMAIN mon[m].log : Fault("damage", m, [Earlier(m, v) EXCEPT !.needs = Unknown])
RollBack(m) == mon[m] # Empty /\ \E v \in 0 .. Len(mon[m].log) : Fault("rollback", m, Earlier(m, v))

\* A machine outside the cluster gets a copy of a store, and a monmap of its own.
Clone(m, from) ==
  /\ m \notin UNION Monmaps /\ mon[from].log # <<>>
  /\ Fault("clone", m, WithLog(Empty, Append(mon[from].log, [term |-> Cloned, epoch |-> MapOf(mon[from].log).epoch + 1, members |-> {m}])))

\* `ceph-mon --inject-monmap` on the store of m. A founder's first monmap counts as committed, so it is not replaced before the first value.
Inject(m, members) ==
  /\ m \in members /\ mon[m].provider = Nobody /\ (mon[m].log # <<>> \/ Abstains(m))
  /\ Fault("inject", m, [Outside(mon[m]) EXCEPT !.map = [epoch |-> StoredMap(m).epoch + 1, members |-> members]])

-----------------------------------------------------------------------------
Init ==
  /\ mon = [m \in Monitors |-> IF m \in Founders THEN Empty ELSE [Empty EXCEPT !.needs = Unknown]]
  /\ injected = [m \in Monitors |-> NoMap] /\ quorums = <<>> /\ chosen = {} /\ faults = 0

Next ==
  \/ \E q \in SUBSET Monitors, l \in Monitors : Elect(q, l)
  \/ \E l \in Monitors : \E members \in Monmaps : Propose(l, members)
  \/ \E l \in Monitors : CommitInjected(l)
  \/ \E l, p \in Monitors : Accept(l, p)
  \/ \E l \in Monitors : Commit(l)
  \/ \E m, from \in Monitors : Learn(m, from)
  \/ \E m, from \in Monitors : TakeMonmap(m, from)
  \/ \E m \in Monitors : Restart(m)
  \/ \E m \in Monitors : EndAbstention(m)
  \/ \E m \in Monitors : JoinAsNew(m)
  \/ \E m, from \in Monitors : SyncStart(m, from)
  \/ \E m \in Monitors : SyncFinish(m)
  \/ \E m \in Monitors : Wipe(m)
  \/ \E m \in Monitors : Damage(m)
  \/ \E m \in Monitors : RollBack(m)
  \/ \E m, from \in Monitors : Clone(m, from)
  \/ \E m \in Monitors, members \in Injections : Inject(m, members)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Agree(x, y) == \A v \in DOMAIN x \cap DOMAIN y : x[v] = y[v]

\* S1, across monmaps. A value counts even after all of its copies are lost, so no acknowledged value is replaced.
OneValue == \A x, y \in chosen : Agree(x, y)

OneMonmap == \A m, n \in Monitors : mon[m].map.epoch = mon[n].map.epoch => mon[m].map = mon[n].map

LogsAreChosen == \A m \in Monitors : mon[m].log = <<>> \/ mon[m].log \in chosen

\* A leader that has recovered, and whose quorum no member has left, has every value that was ever committed.
QuorumHasAll ==
  \A l \in Monitors : IsRecovered(l) /\ (\A m \in QuorumOf(l) : mon[m].term = mon[l].term)
                        => \A log \in chosen : Len(log) <= Len(mon[l].log) /\ Agree(log, mon[l].log)

ChosenGrows == [][chosen \subseteq chosen']_vars
=============================================================================
