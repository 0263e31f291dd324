--------------------------- MODULE MembershipLogs ---------------------------
(* Lemmas about prefixes of the longest log, and about the state of one monitor. *)
EXTENDS MembershipViews

LEMMA PrefixFacts ==
  ASSUME NEW g \in Logs, NEW i \in 0 .. Last(g)
  PROVE  Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i /\ \A v \in 1 .. i : Prefix(g, i)[v] = g[v]
BY DEF Logs, Last, Prefix

LEMMA IsPrefix ==
  ASSUME NEW g \in Logs, NEW i \in 0 .. Last(g), NEW log \in Logs, Len(log) = i, \A v \in 1 .. i : log[v] = g[v] PROVE log = Prefix(g, i)
<1>1. Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i /\ \A v \in 1 .. i : Prefix(g, i)[v] = g[v] BY PrefixFacts
<1> QED BY <1>1 DEF Logs

LEMMA PrefixEnds == ASSUME NEW g \in Logs PROVE Last(g) \in Nat /\ Prefix(g, 0) = <<>> /\ Prefix(g, Last(g)) = g
<1>1. Last(g) \in Nat /\ Prefix(g, 0) = <<>> BY DEF Logs, Last, Prefix
<1> QED BY <1>1, IsPrefix DEF Last

LEMMA TwoPrefixes ==
  ASSUME NEW g \in Logs, NEW j \in 0 .. Last(g), NEW i \in 0 .. j
  PROVE  SubSeq(Prefix(g, j), 1, i) = Prefix(g, i) /\ Prefix(g, i) \o SubSeq(Prefix(g, j), i + 1, j) = Prefix(g, j)
<1> DEFINE start == SubSeq(Prefix(g, j), 1, i)
           rest == SubSeq(Prefix(g, j), i + 1, j)
           both == Prefix(g, i) \o rest
<1> i \in 0 .. Last(g) BY PrefixEnds
<1>1. Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i /\ \A v \in 1 .. i : Prefix(g, i)[v] = g[v] BY PrefixFacts
<1>2. Prefix(g, j) \in Logs /\ Len(Prefix(g, j)) = j /\ \A v \in 1 .. j : Prefix(g, j)[v] = g[v] BY PrefixFacts
<1>3. start \in Logs /\ Len(start) = i /\ \A v \in 1 .. i : start[v] = g[v] BY <1>2 DEF Logs
<1>4. rest \in Logs /\ Len(rest) = j - i /\ \A v \in 1 .. j - i : rest[v] = g[v + i] BY <1>2 DEF Logs
<1> HIDE DEF start, rest
<1>5. both \in Logs /\ Len(both) = j /\ \A v \in 1 .. j : both[v] = g[v] BY <1>1, <1>4 DEF Logs
<1> HIDE DEF both
<1>6. start = Prefix(g, i) /\ both = Prefix(g, j) BY <1>3, <1>5, IsPrefix
<1> QED BY <1>6 DEF start, rest, both

LEMMA NextPrefix == ASSUME NEW g \in Logs, NEW i \in 0 .. Last(g) - 1 PROVE Append(Prefix(g, i), ValueAfter(g, i)) = Prefix(g, i + 1)
<1> DEFINE log == Append(Prefix(g, i), ValueAfter(g, i))
<1> i \in 0 .. Last(g) /\ i + 1 \in 0 .. Last(g) /\ g[i + 1] \in Values BY DEF Last, Logs
<1>1. Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i /\ \A v \in 1 .. i : Prefix(g, i)[v] = g[v] BY PrefixFacts
<1>2. log \in Logs /\ Len(log) = i + 1 /\ \A v \in 1 .. i + 1 : log[v] = g[v] BY <1>1 DEF Logs, ValueAfter
<1> QED BY <1>2, IsPrefix

LEMMA PrefixesStay ==
  ASSUME NEW g \in Logs, NEW x \in Values, NEW h, h = Append(g, x)
  PROVE  h \in Logs /\ (\A i \in 0 .. Last(g) : Prefix(g, i) = Prefix(h, i)) /\ Prefixes(h) = Prefixes(g) \cup {Prefix(h, Last(g) + 1)}
<1>1. h \in Logs /\ Last(g) \in Nat /\ Last(h) = Last(g) + 1 /\ \A v \in 1 .. Last(g) : h[v] = g[v] BY DEF Logs, Last
<1>2. ASSUME NEW i \in 0 .. Last(g) PROVE Prefix(g, i) = Prefix(h, i)
  <2>1. i \in 0 .. Last(h) /\ Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i /\ \A v \in 1 .. i : Prefix(g, i)[v] = h[v]
    BY <1>1, PrefixFacts
  <2> QED BY <1>1, <2>1, IsPrefix
<1> QED BY <1>1, <1>2 DEF Prefixes

MapAt(g, i) == [epoch |-> EpochAt(g, i), members |-> MembersAt(g, i)]

LEMMA MapOfPrefix == ASSUME NEW g \in Logs, NEW i \in 0 .. Last(g) PROVE MapOf(Prefix(g, i)) = MapAt(g, i)
<1>1. /\ Len(Prefix(g, i)) = i /\ MembersAt(Prefix(g, i), i) = MembersAt(g, i) /\ EpochAt(Prefix(g, i), i) = EpochAt(g, i)
  BY PrefixFacts DEF MembersAt, EpochAt
<1> QED BY <1>1 DEF MapOf, MapAt

-----------------------------------------------------------------------------
State(log, accepted, promise, needs, map, term, acks, provider) ==
  [log |-> log, accepted |-> accepted, promise |-> promise, needs |-> needs, map |-> map, term |-> term, acks |-> acks,
   provider |-> provider]

\* Steps cite this lemma, because the definition of ViewOf would be expanded for each field that they mention.
IsView(r, m, c, qs) ==
  /\ r.len = Len(c.log) /\ r.pn = AcceptedPn(c) /\ r.value = c.accepted.value /\ r.promise = c.promise /\ r.needs = c.needs
  /\ r.epoch = c.map.epoch /\ r.members = c.map.members /\ r.term = c.term /\ r.acks = c.acks
  /\ r.quorum = (IF c.term = 0 THEN {} ELSE qs[c.term].members) /\ (r.leads <=> c.term # 0 /\ m = qs[c.term].leader)

LEMMA ViewFields == \A m, c, qs : IsView(ViewOf(m, c, qs), m, c, qs)
BY DEF IsView, ViewOf

LEMMA ValueFits == ASSUME NEW c \in States PROVE c.accepted.value \in Values /\ c.accepted.value.members \in SUBSET Monitors
<1>1. c.accepted \in Proposals BY DEF States
<1>2. c.accepted.value \in Values BY <1>1 DEF Proposals
<1> QED BY <1>2 DEF Values

LEMMA NothingFits == Nothing \in Proposals /\ Nothing.value.term = 0
BY DEF Nothing, Proposals, Values

LEMMA MapFits == ASSUME NEW g, Ordered(g), NEW i \in 0 .. Last(g) PROVE MapAt(g, i) \in Monmap /\ EpochAt(g, i) \in Nat
BY DEF Ordered, MapAt, Monmap

\* The state c with the first i values of g.
Grown(g, c, i) ==
  LET isNew == EpochAt(g, i) > c.map.epoch
  IN  State(Prefix(g, i), Nothing, c.promise, IF i >= c.needs THEN 0 ELSE c.needs, IF isNew THEN MapAt(g, i) ELSE c.map,
            IF isNew THEN 0 ELSE c.term, {}, c.provider)

LEMMA WithPrefix ==
  ASSUME NEW g \in Logs, Ordered(g), NEW c, IsState(g, c), NEW i \in 0 .. Last(g)
  PROVE  /\ WithLog(c, Prefix(g, i)) = IF i <= Len(c.log) THEN c ELSE Grown(g, c, i)
         /\ IsState(g, Grown(g, c, i)) /\ Len(Prefix(g, i)) = i
<1> c \in States /\ Len(c.log) \in Nat BY DEF IsState, States, Logs
<1> Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i BY PrefixFacts
<1>1. MapAt(g, i) \in Monmap BY MapFits
<1>2. IsState(g, Grown(g, c, i)) BY <1>1, NothingFits DEF IsState, Grown, State, States
<1>3. i <= Len(c.log) \/ c.log \o SubSeq(Prefix(g, i), Len(c.log) + 1, i) = Prefix(g, i) BY TwoPrefixes DEF IsState
<1>4. MapOf(Prefix(g, i)) = MapAt(g, i) /\ MapAt(g, i).epoch = EpochAt(g, i) BY MapOfPrefix DEF MapAt
<1>5. WithLog(c, Prefix(g, i)) = IF i <= Len(c.log) THEN c ELSE Grown(g, c, i)
  BY <1>3, <1>4, MembershipAssumptions DEF NoBug, Mutant, WithLog, Grown, State, States
<1> QED BY <1>2, <1>5

LEMMA GrownView ==
  ASSUME NEW g, NEW m, NEW c, NEW qs, NEW i, Len(Prefix(g, i)) = i
  PROVE  Grows(g, ViewOf(m, c, qs), ViewOf(m, Grown(g, c, i), qs), i) /\ Grown(g, c, i).log = Prefix(g, i)
<1> DEFINE d == Grown(g, c, i)
<1>1. /\ d.log = Prefix(g, i) /\ d.accepted = Nothing /\ d.acks = {} /\ d.promise = c.promise
      /\ d.needs = IF i >= c.needs THEN 0 ELSE c.needs
      /\ IF EpochAt(g, i) > c.map.epoch THEN d.map = MapAt(g, i) /\ d.term = 0 ELSE d.map = c.map /\ d.term = c.term
  BY DEF Grown, State
<1>2. AcceptedPn(d) = -1 BY <1>1 DEF AcceptedPn
<1>3. IsView(ViewOf(m, c, qs), m, c, qs) /\ IsView(ViewOf(m, d, qs), m, d, qs) BY ViewFields
<1> QED BY <1>1, <1>2, <1>3 DEF Grows, IsView, NeedsAfter, SameRole, MapAt

\* What the invariant says about the state c of a monitor.
Described(g, c) ==
  /\ Len(c.log) \in 0 .. Last(g) /\ MapOf(c.log) = MapAt(g, Len(c.log)) /\ c.promise \in Nat /\ c.needs \in Nat
  /\ MapIsChosen(g, c.map.epoch, c.map.members) /\ c.map.epoch \in Nat /\ EpochAt(g, Len(c.log)) \in 0 .. c.map.epoch
  /\ IF c.accepted = Nothing THEN AcceptedPn(c) = -1 ELSE AcceptedPn(c) \in Nat /\ c.accepted.value.term # 0

LEMMA Unfold ==
  ASSUME NEW g, NEW c, NEW qs, Explains(g, c, qs)
  PROVE  g \in Logs /\ Ordered(g) /\ Last(g) \in Nat /\ MaxVersion \in Nat /\ Safe(g, Len(qs), Views(c, qs))
BY DEF Explains, Safe, WellFormed, Ordered

LEMMA Describe ==
  ASSUME NEW g, NEW c, NEW qs, Explains(g, c, qs), NEW m \in Monitors
  PROVE  IsState(g, c[m]) /\ c[m] \in States /\ Described(g, c[m]) /\ Views(c, qs)[m] = ViewOf(m, c[m], qs) /\ c[m].term \in 0 .. Len(qs)
<1> DEFINE r == ViewOf(m, c[m], qs)
<1> IsState(g, c[m]) /\ c[m] \in States /\ Views(c, qs)[m] = r BY DEF Explains, AreStates, IsState, Views
<1> g \in Logs /\ Ordered(g) BY Unfold
<1>1. InRange(g, Len(qs), r) /\ MapIsChosen(g, r.epoch, r.members) /\ AcceptedFits(g, Len(qs), m, r)
  BY DEF Explains, Safe, WellFormed, Ranges, Maps, Accepted
<1>2. Len(c[m].log) \in 0 .. Last(g) BY <1>1 DEF InRange, ViewOf
<1>3. MapOf(c[m].log) = MapAt(g, Len(c[m].log)) /\ EpochAt(g, Len(c[m].log)) \in Nat BY <1>2, MapOfPrefix, MapFits DEF IsState
<1>4. c[m].accepted.pn \in Nat BY DEF States, Proposals
<1> QED BY <1>1, <1>3, <1>4 DEF Described, InRange, AcceptedFits, ViewOf, AcceptedPn

LEMMA SetOne ==
  ASSUME NEW g, NEW c, NEW qs, AreStates(g, c), NEW m \in Monitors, NEW d, IsState(g, d), NEW e, e = [c EXCEPT ![m] = d]
  PROVE  AreStates(g, e) /\ OnlyChanges(Views(c, qs), Views(e, qs), m) /\ Views(e, qs)[m] = ViewOf(m, d, qs) /\ e[m] = d
BY DEF AreStates, OnlyChanges, Views

LEMMA NothingInjected == \A m : ~ HasInjected(m) /\ ~ UsesInjected(m) /\ ~ IsInitial(m) /\ StoredMap(m) = MapOf(mon[m].log)
BY MembershipAssumptions DEF FaultsAreKnown, HasInjected, UsesInjected, IsInitial, StoredMap

Before == Views(mon, quorums)
After == Views(mon', quorums')
Keeps(g) == chosen' = chosen /\ Explains(g, mon', quorums')
=============================================================================
