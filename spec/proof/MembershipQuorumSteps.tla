------------------------ MODULE MembershipQuorumSteps -----------------------
(* A lemma for each action of a quorum of MonMembership. *)
EXTENDS MembershipLogs, MembershipRound, MembershipElection

LEMMA ProposeKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW l \in Monitors, NEW members \in Monmaps, Propose(l, members) PROVE Keeps(g)
<1> DEFINE n == Len(mon[l].log)
           epoch == EpochAfter(mon[l].log, n, members)
           a == Proposal(l, epoch, members)
           d == [mon[l] EXCEPT !.accepted = a]
<1> IsState(g, mon[l]) /\ Described(g, mon[l]) /\ Before[l] = ViewOf(l, mon[l], quorums) BY Describe DEF Before
<1> Set(l, d) /\ Leads(l) /\ mon[l].accepted = Nothing /\ n < MaxVersion BY DEF Propose, MayPropose
<1>1. members \in SUBSET Monitors /\ epoch = EpochAfter(g, n, members) /\ epoch \in Nat
  <2>1. EpochAt(mon[l].log, n) = EpochAt(g, n) /\ MembersAt(mon[l].log, n) = MembersAt(g, n) /\ EpochAt(g, n) \in Nat
    BY DEF Described, MapOf, MapAt
  <2> QED BY <2>1, MembershipAssumptions DEF ConstantsFit, EpochAfter
<1> HIDE DEF epoch
<1>2. /\ a \in Proposals /\ a # Nothing /\ a.pn = mon[l].promise /\ a.value.term = mon[l].term /\ a.value.members = members
      /\ a.value.epoch = EpochAfter(g, n, members)
  BY <1>1 DEF Proposal, IsState, States, Proposals, Values, Nothing, Leads
<1> HIDE DEF a
<1>3. IsAdjacent(MembersAt(g, Len(mon[l].log)), members) BY MembershipAssumptions DEF NoBug, Mutant, Propose, IsAdjacent, Described, MapAt
<1>4. IsState(g, d) /\ Proposes(g, Before[l], ViewOf(l, d, quorums))
  BY <1>2, <1>3, ViewFields DEF IsState, States, Proposes, IsView, AcceptedPn, SameLog, SameRole, Leads
<1> HIDE DEF d
<1>5. AreStates(g, mon') /\ OnlyChanges(Before, After, l) /\ After[l] = ViewOf(l, d, quorums)
  BY <1>4, SetOne DEF Explains, Set, Before, After
<1> QED BY <1>4, <1>5, ProposalIsSafe DEF Keeps, Explains, Set, Before, After

\* Without an injection, a leader that has recovered has its monmap in its log.
LEMMA NothingToCommit == ASSUME NEW g, Explains(g, mon, quorums), NEW l \in Monitors, MayPropose(l) PROVE mon[l].map = MapOf(mon[l].log)
<1> DEFINE n == Len(mon[l].log)
<1> mon[l] \in States /\ Described(g, mon[l]) /\ Before[l] = ViewOf(l, mon[l], quorums) BY Describe DEF Before
<1>1. WellFormed(g, Len(quorums), Before) BY DEF Explains, Safe, Before
<1>2. /\ Before[l].leads /\ Before[l].pn = -1 /\ Before[l].len = n /\ n \in 0 .. Last(g)
      /\ Before[l].epoch = mon[l].map.epoch /\ Before[l].members = mon[l].map.members
  BY DEF ViewOf, MayPropose, Leads, Described
<1>3. Before[l].epoch = EpochAt(g, n) BY <1>1, <1>2 DEF WellFormed, Leaders, LeaderFits
<1>4. Before[l].members = MembersAt(g, n) BY <1>1, <1>2, <1>3, MembersOfEpoch
<1>5. mon[l].map \in Monmap BY DEF States
<1> QED BY <1>2, <1>3, <1>4, <1>5 DEF Described, MapAt, Monmap

LEMMA AcceptKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW l \in Monitors, NEW p \in Monitors, Accept(l, p) PROVE Keeps(g)
<1> AreStates(g, mon) /\ IsState(g, mon[l]) /\ IsState(g, mon[p]) /\ Described(g, mon[l]) BY Describe DEF Explains
<1> /\ quorums' = quorums /\ chosen' = chosen /\ Leads(l) /\ p # l /\ mon[p].term = mon[l].term /\ AcceptedPn(mon[l]) >= 0
    /\ Len(mon[p].log) = Len(mon[l].log)
  BY DEF Accept, Described
<1>1. mon' = [m \in Monitors |-> mon'[m]] /\ \A m \in Monitors : m # l /\ m # p => mon'[m] = mon[m] BY DEF Accept, AreStates
<1>2. mon'[p] = [mon[p] EXCEPT !.accepted = mon[l].accepted] /\ mon'[l] = [mon[l] EXCEPT !.acks = @ \cup {p}] BY DEF Accept, AreStates
<1>3. IsState(g, mon'[p]) /\ IsState(g, mon'[l]) BY <1>2 DEF IsState, States
<1>4. AreStates(g, mon') BY <1>1, <1>3 DEF AreStates
<1>5. \A m \in Monitors : Before[m] = ViewOf(m, mon[m], quorums) /\ After[m] = ViewOf(m, mon'[m], quorums) BY DEF Before, After, Views
<1>6. Accepts(Before, After, l, p)
  BY <1>1, <1>2, <1>5 DEF Accepts, ViewOf, AcceptedPn, Follows, Leads, SameLog, SameRole, SameAccepted, IsState, States
<1> QED BY <1>4, <1>6, AcceptIsSafe DEF Keeps, Explains, Before, After

LEMMA CommitKeeps ==
  ASSUME Facts, NEW g, Explains(g, mon, quorums), chosen = Prefixes(g), NEW l \in Monitors, Commit(l)
  PROVE  \E h : chosen' = Prefixes(h) /\ Explains(h, mon', quorums')
<1> DEFINE n == Len(mon[l].log)
           x == mon[l].accepted.value
<1> g \in Logs /\ Last(g) \in Nat /\ Safe(g, Len(quorums), Before) /\ AreStates(g, mon) BY Unfold DEF Before, Explains
<1> mon[l] \in States /\ Described(g, mon[l]) /\ Before[l] = ViewOf(l, mon[l], quorums) BY Describe DEF Before
<1> HasAllAcks(l, Before[l]) /\ Before[l].len = n /\ Before[l].value = x /\ n \in 0 .. Last(g) /\ quorums' = quorums
  BY DEF HasAllAcks, Commit, QuorumOf, ViewOf, Leads, Described
<1>1. PICK h \in Logs : AreStates(h, mon) /\ SafeBeforeCommit(h, Len(quorums), Before, l) /\ Prefixes(h) = chosen \cup {Prefix(h, n + 1)}
  <2>1. CASE n < Last(g)
    <3>1. Prefixes(g) = chosen \cup {Prefix(g, n + 1)} BY <2>1 DEF Prefixes
    <3> QED BY <2>1, <3>1, OldValueIsSafe
  <2>2. CASE n = Last(g)
    <3>1. x \in Values /\ x.members \in SUBSET Monitors BY ValueFits
    <3>2. x.epoch = EpochAfter(g, Last(g), x.members) BY <2>2 DEF Safe, WellFormed, Accepted, AcceptedFits, HasAllAcks
    <3>3. PICK k : k = Append(g, x) /\ Extends(g, k, x) BY <3>1, <3>2 DEF Facts, AppendExtends
    <3>4. k \in Logs /\ (\A i \in 0 .. Last(g) : Prefix(g, i) = Prefix(k, i)) /\ Prefixes(k) = Prefixes(g) \cup {Prefix(k, Last(g) + 1)}
      BY <3>1, <3>3, PrefixesStay
    <3>5. \A m \in Monitors : Len(mon[m].log) \in 0 .. Last(g) BY Describe DEF Described
    <3>6. AreStates(k, mon) BY <3>4, <3>5 DEF AreStates, IsState
    <3>7. SafeBeforeCommit(k, Len(quorums), Before, l) BY <2>2, <3>1, <3>3, NewValueIsSafe
    <3> QED BY <2>2, <3>4, <3>6, <3>7
  <2> QED BY <2>1, <2>2
<1> DEFINE d == Grown(h, mon[l], n + 1)
<1>2. Ordered(h) /\ n \in 0 .. Last(h) - 1 /\ n + 1 \in 0 .. Last(h) /\ n < Last(h) /\ x = ValueAfter(h, n) /\ IsState(h, mon[l])
  BY <1>1, PrefixEnds DEF SafeBeforeCommit, WellFormed, AreStates
<1>3. Append(mon[l].log, x) = Prefix(h, n + 1) BY <1>2, NextPrefix DEF IsState
<1>4. WithLog(mon[l], Prefix(h, n + 1)) = d /\ IsState(h, d) /\ Len(Prefix(h, n + 1)) = n + 1 BY <1>2, WithPrefix
<1>5. mon' = [mon EXCEPT ![l] = d] /\ chosen' = chosen \cup {mon'[l].log} BY <1>3, <1>4 DEF Commit
<1>6. AreStates(h, mon') /\ OnlyChanges(Before, After, l) /\ After[l] = ViewOf(l, d, quorums) /\ mon'[l] = d
  BY <1>1, <1>4, <1>5, SetOne DEF Before, After
<1>7. Commits(h, Before[l], ViewOf(l, d, quorums)) /\ d.log = Prefix(h, n + 1)
  <2>1. Grows(h, Before[l], ViewOf(l, d, quorums), n + 1) /\ d.log = Prefix(h, n + 1) BY <1>4, GrownView
  <2> QED BY <1>2, <2>1 DEF Commits
<1>8. Safe(h, Len(quorums), After) BY <1>1, <1>6, <1>7, CommitIsSafe DEF HasAllAcks
<1> QED BY <1>1, <1>5, <1>6, <1>7, <1>8 DEF Explains, After

-----------------------------------------------------------------------------
LEMMA NumberIsNew ==
  ASSUME Facts, NEW g, Explains(g, mon, quorums), NEW q \in SUBSET Monitors, NEW l \in q, IsMajority(q, mon[l].map.members),
         NEW pn, pn = ProposalNumber(l, q)
  PROVE  pn \in Nat /\ IsNewNumber(Before, q, l, pn) /\ \A m \in q : pn >= mon[m].promise
<1> DEFINE M == mon[l].map.members
           top == Top(mon, q)
           own == NumberAbove(mon[l].promise, l, M)
           above == NumberAbove(top, l, M)
<1> \A m \in q : mon[m].promise \in Nat BY Describe DEF Described
<1> top \in Nat /\ \A m \in q : mon[m].promise <= top BY DEF Facts, TopExists
<1> M \in SUBSET Monitors /\ l \in M BY DEF IsMajority
<1>1. own \in Nat /\ own > mon[l].promise /\ Owns(l, M, own) /\ above \in Nat /\ above > top /\ Owns(l, M, above) BY DEF Facts, NumbersGrow
<1>2. pn = IF q = {l} THEN top ELSE IF top > own \/ (top = own /\ Abstains(l) /\ ~ Mutant("NumberReused")) THEN above ELSE own
  BY WithZenon DEF ProposalNumber, NumberAbove, Times, Top
<1>3. q = {l} => M = {l} BY DEF Facts, AloneIsAll
<1>4. Before[l].members = M /\ Before[l].needs = mon[l].needs /\ \A m \in q : Before[m].promise = mon[m].promise
  BY DEF Before, Views, ViewOf
<1> QED BY <1>1, <1>2, <1>3, <1>4, MembershipAssumptions DEF NoBug, Mutant, IsNewNumber, Abstains

LEMMA IntactAreEnough ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW q \in SUBSET Monitors, NEW l \in q, IsMajority(q, mon[l].map.members),
         \A m \in q : mon[m].map = mon[l].map, HasEnoughIntact(q, mon[l].map.members)
  PROVE  EnoughIntact(g, Before, q, l)
<1>1. \A m \in q : mon[m].needs \in Nat /\ MapOf(mon[m].log).epoch = EpochAt(g, Len(mon[m].log)) BY Describe DEF Described, MapAt
<1>2. \A m \in q : /\ Before[m].needs = mon[m].needs /\ Before[m].len = Len(mon[m].log)
                   /\ Before[m].epoch = mon[m].map.epoch /\ Before[m].members = mon[m].map.members
  BY DEF Before, Views, ViewOf
<1>3. Intact(Before, q) = {m \in q : ~ Abstains(m)} BY <1>1, <1>2 DEF Intact, Abstains
<1>4. (\A m \in q : ~ Abstains(m)) => {m \in q : ~ Abstains(m)} = q OBVIOUS
<1>5. \A m \in q : ~ UsesInjected(m) BY NothingInjected
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, MembershipAssumptions DEF NoBug, Mutant, EnoughIntact, HasEnoughIntact, IsHalf, IsMajority

\* The state of a member after an election, as in Elect, and its fields.
Elected(c, best, isLeader, term, pn) ==
  LET s == WithLog([c EXCEPT !.promise = pn, !.term = term, !.acks = {}], best.log)
  IN  IF isLeader /\ best.accepted # Nothing THEN [s EXCEPT !.accepted = [best.accepted EXCEPT !.pn = pn]] ELSE s

HasJoined(c, d, best, term, pn) ==
  /\ Len(d.log) = Len(best.log) /\ d.promise = pn /\ d.term = term /\ d.acks = {} /\ d.map = c.map
  /\ d.needs = c.needs \/ (d.needs = 0 /\ Len(d.log) >= c.needs)

HasRecovered(c, d, best, isLeader, pn) ==
  IF isLeader /\ best.accepted # Nothing THEN AcceptedPn(d) = pn /\ d.accepted.value = best.accepted.value
  ELSE d.accepted = IF Len(c.log) = Len(best.log) THEN c.accepted ELSE Nothing

LEMMA ElectedState ==
  ASSUME NEW g \in Logs, Ordered(g), NEW c, IsState(g, c), Described(g, c), NEW best, IsState(g, best), Described(g, best),
         c.map = best.map, c.provider = Nobody, Len(c.log) <= Len(best.log), NEW isLeader, NEW term \in Nat, NEW pn \in Nat,
         NEW d, d = Elected(c, best, isLeader, term, pn)
  PROVE  IsState(g, d) /\ HasJoined(c, d, best, term, pn) /\ HasRecovered(c, d, best, isLeader, pn)
<1> DEFINE i == Len(best.log)
           e == [c EXCEPT !.promise = pn, !.term = term, !.acks = {}]
           s == WithLog(e, best.log)
           a == [best.accepted EXCEPT !.pn = pn]
<1>1. d = IF isLeader /\ best.accepted # Nothing THEN [s EXCEPT !.accepted = a] ELSE s BY DEF Elected
<1>2. IsState(g, e) /\ e = State(c.log, c.accepted, pn, c.needs, c.map, term, {}, Nobody) BY DEF IsState, States, State
<1> HIDE DEF e
<1> i \in 0 .. Last(g) /\ best.log = Prefix(g, i) BY DEF Described, IsState
<1>3. s = (IF i <= Len(e.log) THEN e ELSE Grown(g, e, i)) /\ IsState(g, s) BY <1>2, WithPrefix
<1>4. a \in Proposals /\ a.pn = pn /\ a.value = best.accepted.value BY DEF IsState, States, Proposals
<1> HIDE DEF s, a
<1>5. IsState(g, s) /\ HasJoined(c, s, best, term, pn) /\ s.accepted = IF Len(c.log) = i THEN c.accepted ELSE Nothing
  BY <1>2, <1>3 DEF HasJoined, Grown, State, Described
<1>6. best.accepted # Nothing => a # Nothing BY <1>4, NothingFits DEF Described
<1> QED BY <1>1, <1>4, <1>5, <1>6 DEF IsState, States, HasJoined, HasRecovered, AcceptedPn

LEMMA ElectKeeps ==
  ASSUME Facts, NEW g, Explains(g, mon, quorums), NEW q \in SUBSET Monitors, NEW l \in Monitors, Elect(q, l) PROVE Keeps(g)
<1> DEFINE pn == ProposalNumber(l, q)
           T == Len(quorums)
           outcome == [leader |-> l, members |-> q]
<1> g \in Logs /\ Ordered(g) /\ Safe(g, T, Before) BY Unfold DEF Before
<1> l \in q BY DEF Elect
<1>1. /\ q \subseteq mon[l].map.members /\ 2 * Cardinality(q) > Cardinality(mon[l].map.members) /\ HasEnoughIntact(q, mon[l].map.members)
      /\ quorums' = Append(quorums, outcome) /\ chosen' = chosen /\ \A m \in q : mon[m].map = mon[l].map /\ mon[m].provider = Nobody
  BY DEF Elect, CanForm
<1>2. PICK b \in q : /\ \A m \in q : IsAsRecent(b, m)
                     /\ mon' = [m \in Monitors |-> IF m \notin q THEN mon[m] ELSE Elected(mon[m], mon[b], m = l, Len(quorums'), pn)]
  BY DEF Elect, Elected
<1> \A m \in Monitors : IsState(g, mon[m]) /\ Described(g, mon[m]) /\ mon[m].term \in 0 .. T BY Describe
<1> IsMajority(q, mon[l].map.members) BY <1>1 DEF IsMajority, IsState, States, Monmap
<1>3. pn \in Nat /\ IsNewNumber(Before, q, l, pn) /\ \A m \in q : pn >= mon[m].promise BY NumberIsNew
<1>4. EnoughIntact(g, Before, q, l) BY <1>1, IntactAreEnough
<1>5. /\ quorums' \in Seq(Outcomes) /\ T \in Nat /\ Len(quorums') = T + 1 /\ quorums'[T + 1].leader = l /\ quorums'[T + 1].members = q
      /\ \A k \in 1 .. T : quorums'[k] = quorums[k]
  <2>1. outcome \in Outcomes /\ outcome.leader = l /\ outcome.members = q BY DEF Outcomes
  <2>2. quorums' = Append(quorums, outcome) /\ quorums \in Seq(Outcomes) BY <1>1 DEF Explains
  <2> HIDE DEF outcome
  <2> QED BY <2>1, <2>2
<1>6. \A m \in Monitors : Before[m] = ViewOf(m, mon[m], quorums) /\ After[m] = ViewOf(m, mon'[m], quorums') BY DEF Before, After, Views
<1>7. \A m \in q : Len(mon[m].log) <= Len(mon[b].log) /\ (Len(mon[m].log) = Len(mon[b].log) => AcceptedPn(mon[m]) <= AcceptedPn(mon[b]))
  BY <1>2 DEF IsAsRecent, Described
<1>8. IsQuorum(Before, q, l, b) BY <1>1, <1>6, <1>7 DEF IsQuorum, ViewOf
<1>9. ASSUME NEW m \in q
      PROVE  IsState(g, mon'[m]) /\ HasJoined(mon[m], mon'[m], mon[b], T + 1, pn) /\ HasRecovered(mon[m], mon'[m], mon[b], m = l, pn)
  <2>1. /\ mon'[m] = Elected(mon[m], mon[b], m = l, T + 1, pn) /\ T + 1 \in Nat /\ pn \in Nat /\ m \in Monitors /\ b \in Monitors
        /\ mon[m].map = mon[b].map /\ mon[m].provider = Nobody /\ Len(mon[m].log) <= Len(mon[b].log)
    BY <1>1, <1>2, <1>3, <1>5, <1>7
  <2> QED BY <2>1, ElectedState
<1>10. AreStates(g, mon') BY <1>2, <1>9 DEF AreStates
<1>11. Elects(T, Before, After, q, l, b, pn)
  <2>1. ASSUME NEW m \in Monitors, m \notin q PROVE After[m] = Before[m]
    <3>1. mon'[m] = mon[m] /\ (mon[m].term # 0 => quorums'[mon[m].term] = quorums[mon[m].term]) BY <1>2, <1>5, <2>1
    <3> QED BY <1>6, <3>1 DEF ViewOf
  <2>2. \A m \in q :
          Joins(Before[m], After[m], T + 1, Before[b].len, pn) /\ (After[m].leads <=> m = l) /\ After[m].quorum = q /\ After[m].acks = {}
    BY <1>3, <1>5, <1>6, <1>9, ViewFields DEF Joins, HasJoined, IsView, NeedsAfter
  <2>3. \A m \in q : m # l => IF Before[m].len = Before[b].len THEN SameAccepted(Before[m], After[m]) ELSE After[m].pn = -1
    BY <1>6, <1>9 DEF HasRecovered, ViewOf, SameAccepted, AcceptedPn
  <2>4. IF Before[b].pn >= 0 THEN After[l].pn = pn /\ After[l].value = Before[b].value ELSE After[l].pn = -1
    BY <1>6, <1>7, <1>9 DEF HasRecovered, ViewOf, AcceptedPn, Described
  <2> QED BY <2>1, <2>2, <2>3, <2>4 DEF Elects
<1>12. Safe(g, T + 1, After) BY <1>3, <1>4, <1>8, <1>11, ElectionIsSafe
<1> QED BY <1>1, <1>5, <1>10, <1>12 DEF Keeps, Explains, After
=============================================================================
