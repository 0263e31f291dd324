------------------------ MODULE MembershipStoreSteps ------------------------
(* A lemma for each action of MonMembership that changes a store outside a round, or ends an abstention. *)
EXTENDS MembershipLogs, MembershipStores

LEMMA SetKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW d, Set(m, d), IsState(g, d),
         StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, d, quorums))
  PROVE  Keeps(g)
<1>1. AreStates(g, mon') /\ OnlyChanges(Before, Views(mon', quorums), m) /\ Views(mon', quorums)[m] = ViewOf(m, d, quorums)
  BY SetOne DEF Explains, Set, Before
<1>2. Before[m] = ViewOf(m, mon[m], quorums) BY DEF Before, Views
<1> QED BY <1>1, <1>2, StoreChangeIsSafe DEF Keeps, Explains, Set, Before

LEMMA LearnKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW from \in Monitors, Learn(m, from) PROVE Keeps(g)
<1> DEFINE i == Len(mon[m].log) + 1
           c == IF Leads(from) /\ mon[from].term = mon[m].term THEN mon[m] ELSE Outside(mon[m])
<1> g \in Logs /\ Ordered(g) /\ Last(g) \in Nat BY Unfold
<1> IsState(g, mon[m]) /\ mon[m] \in States /\ Described(g, mon[m]) /\ IsState(g, mon[from]) /\ Described(g, mon[from]) BY Describe
<1> i \in 0 .. Last(g) /\ i \in 0 .. Len(mon[from].log) /\ Len(mon[from].log) \in 0 .. Last(g) /\ m # from /\ ~ (i <= Len(mon[m].log))
  BY DEF Learn, Described
<1>1. Set(m, WithLog(c, Prefix(g, i))) BY TwoPrefixes DEF Learn, IsState
<1>2. /\ IsState(g, c) /\ c.log = mon[m].log /\ c.promise = mon[m].promise /\ c.needs = mon[m].needs /\ c.map = mon[m].map
      /\ c.term = 0 \/ (c.term = mon[m].term /\ m # quorums[c.term].leader)
  BY DEF IsState, Outside, States, Leads
<1> HIDE DEF c
<1>3. Set(m, Grown(g, c, i)) /\ IsState(g, Grown(g, c, i)) /\ Len(Prefix(g, i)) = i BY <1>1, <1>2, WithPrefix DEF Set
<1>4. MapIsChosen(g, EpochAt(g, i), MembersAt(g, i)) /\ EpochAt(g, i) \in Nat BY MapFits DEF MapIsChosen
<1>5. StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, Grown(g, c, i), quorums))
  <2>1. Grows(g, ViewOf(m, c, quorums), ViewOf(m, Grown(g, c, i), quorums), i) BY <1>3, GrownView
  <2> QED BY <1>2, <1>4, <2>1, ViewFields DEF StoreChange, IsView, Grows, SameRole, NeedsAfter, Described
<1> QED BY <1>3, <1>5, SetKeeps

LEMMA NewMapKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW map \in Monmap, MapIsChosen(g, map.epoch, map.members),
         map.epoch >= EpochAt(g, Len(mon[m].log)), NEW d, Set(m, d),
         d = [Outside(mon[m]) EXCEPT !.map = map] \/ d = [Outside(mon[m]) EXCEPT !.map = map, !.provider = Nobody]
  PROVE  Keeps(g)
<1> IsState(g, mon[m]) /\ Described(g, mon[m]) BY Describe
<1>1. /\ IsState(g, d) /\ d.log = mon[m].log /\ d.accepted = mon[m].accepted /\ d.promise = mon[m].promise /\ d.needs = mon[m].needs
      /\ d.map = map /\ d.term = 0
  BY DEF IsState, Outside, States
<1>2. StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, d, quorums))
  BY <1>1, ViewFields DEF StoreChange, IsView, NeedsAfter, SameAccepted, AcceptedPn, Described
<1> QED BY <1>1, <1>2, SetKeeps

LEMMA TakeMonmapKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW from \in Monitors, TakeMonmap(m, from) PROVE Keeps(g)
<1> DEFINE map == mon[from].map
<1> Described(g, mon[m]) /\ Described(g, mon[from]) /\ mon[from] \in States BY Describe
<1>1. mon[m].map.epoch <= map.epoch BY NothingInjected DEF TakeMonmap, Adopts, IsNewer, Described
<1>2. map \in Monmap /\ MapIsChosen(g, map.epoch, map.members) /\ map.epoch >= EpochAt(g, Len(mon[m].log))
  BY <1>1 DEF Described, States
<1> QED BY <1>2, NewMapKeeps DEF TakeMonmap

LEMMA RestartKeeps == ASSUME NEW g, Explains(g, mon, quorums), chosen = Prefixes(g), NEW m \in Monitors, Restart(m) PROVE Keeps(g)
<1> g \in Logs /\ Ordered(g) /\ Last(g) \in Nat BY Unfold
<1> IsState(g, mon[m]) /\ Described(g, mon[m]) BY Describe
<1>1. PICK log \in chosen \cup {mon[m].log} :
        /\ log = mon[m].log \/ MapOf(log).epoch \in MapOf(mon[m].log).epoch + 1 .. mon[m].map.epoch
        /\ Set(m, [Outside(mon[m]) EXCEPT !.map = MapOf(log), !.provider = Nobody])
  BY NothingInjected DEF Restart
<1>2. PICK i \in 0 .. Last(g) : log = Prefix(g, i) BY DEF Prefixes, IsState, Described
<1>3. MapOf(log) = MapAt(g, i) /\ MapOf(log) \in Monmap BY <1>2, MapOfPrefix, MapFits
<1>4. MapIsChosen(g, MapOf(log).epoch, MapOf(log).members) BY <1>3 DEF MapIsChosen, MapAt
<1>5. MapOf(log).epoch >= EpochAt(g, Len(mon[m].log)) BY <1>1 DEF Described, MapAt
<1> QED BY <1>1, <1>3, <1>4, <1>5, NewMapKeeps

LEMMA SyncFinishKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, SyncFinish(m) PROVE Keeps(g)
<1> DEFINE from == mon[m].provider
           i == Len(mon[from].log)
           c == WithLog(mon[m], mon[from].log)
           d == [c EXCEPT !.provider = Nobody, !.needs = IF Mutant("CookieSurvives") THEN 0 ELSE @]
<1> g \in Logs /\ Ordered(g) BY Unfold
<1> IsState(g, mon[m]) /\ Described(g, mon[m]) BY Describe
<1> from \in Monitors /\ mon[m].term = 0 /\ Set(m, d) BY DEF SyncFinish, IsState, States
<1> i \in 0 .. Last(g) /\ mon[from].log = Prefix(g, i) BY Describe DEF IsState, Described
<1>1. c = (IF i <= Len(mon[m].log) THEN mon[m] ELSE Grown(g, mon[m], i)) /\ IsState(g, c) BY WithPrefix
<1> HIDE DEF c
<1>2. IsState(g, d) /\ ViewOf(m, d, quorums) = ViewOf(m, c, quorums)
  BY <1>1, MembershipAssumptions DEF NoBug, Mutant, IsState, States, ViewOf, AcceptedPn
<1> HIDE DEF d
<1>3. MapIsChosen(g, EpochAt(g, i), MembersAt(g, i)) /\ EpochAt(g, i) \in Nat BY MapFits DEF MapIsChosen
<1>4. StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, c, quorums))
  <2>1. Grows(g, ViewOf(m, mon[m], quorums), ViewOf(m, Grown(g, mon[m], i), quorums), i) BY GrownView
  <2> QED BY <1>1, <1>3, <2>1, ViewFields DEF StoreChange, IsView, Grows, SameRole, NeedsAfter, SameAccepted, Described
<1> QED BY <1>2, <1>4, SetKeeps

-----------------------------------------------------------------------------
LEMMA FaultKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW kind, NEW d, Fault(kind, m, d), IsState(g, d),
         StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, d, quorums))
  PROVE  Keeps(g)
<1>1. ASSUME NEW n \in Monitors, n # m PROVE IsState(g, mon'[n]) /\ ViewOf(n, mon'[n], quorums) = ViewOf(n, mon[n], quorums)
  <2>1. IsState(g, mon[n]) /\ (mon'[n] = mon[n] \/ mon'[n] = [mon[n] EXCEPT !.provider = Nobody]) BY <1>1, Describe DEF Fault
  <2> QED BY <2>1 DEF IsState, States, ViewOf, AcceptedPn
<1>2. mon' = [n \in Monitors |-> mon'[n]] /\ mon'[m] = d /\ quorums' = quorums /\ chosen' = chosen BY DEF Fault
<1>3. AreStates(g, mon') /\ OnlyChanges(Before, After, m) /\ StoreChange(g, Before[m], After[m])
  BY <1>1, <1>2 DEF AreStates, OnlyChanges, Before, After, Views
<1> QED BY <1>2, <1>3, StoreChangeIsSafe DEF Keeps, Explains, Before, After

LEMMA SyncStartKeeps ==
  ASSUME Facts, NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW from \in Monitors, SyncStart(m, from) PROVE Keeps(g)
<1> DEFINE had == Len(mon[m].log) + IF mon[m].accepted = Nothing THEN 0 ELSE 1
           needs == Max({mon[m].needs, had})
           d == [Outside(mon[m]) EXCEPT !.log = <<>>, !.accepted = Nothing, !.provider = from,
                                        !.needs = IF Mutant("EmptiedStoreVotes") THEN @ ELSE Max({@, had})]
<1> g \in Logs /\ Ordered(g) /\ Last(g) \in Nat BY Unfold
<1> mon[m] \in States /\ Described(g, mon[m]) BY Describe
<1>1. Fault("sync", m, d) BY DEF SyncStart
<1>2. d = State(<<>>, Nothing, mon[m].promise, needs, mon[m].map, 0, {}, from)
  BY MembershipAssumptions DEF NoBug, Mutant, States, State, Outside
<1>3. mon[m].needs \in Nat /\ had \in Nat BY DEF Described
<1>4. needs \in Nat /\ needs >= mon[m].needs /\ needs >= had BY <1>3 DEF Facts, MaxIsLarger
<1> HIDE DEF d, needs
<1>5. <<>> \in Logs /\ Prefix(g, 0) = <<>> BY PrefixEnds DEF Logs
<1>6. IsState(g, d) BY <1>2, <1>4, <1>5, NothingFits DEF IsState, State, States
<1>7. mon[m].map.epoch >= EpochAt(g, 0)
  <2>1. 0 \in 0 .. Last(g) /\ Len(mon[m].log) \in 0 .. Last(g) /\ 0 <= Len(mon[m].log) BY DEF Described
  <2>2. EpochAt(g, 0) \in 0 .. EpochAt(g, Len(mon[m].log)) BY <2>1, EpochsGrow, WithZenon
  <2> QED BY <2>2 DEF Described
<1>8. StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, d, quorums))
  BY <1>2, <1>4, <1>7, ViewFields DEF StoreChange, IsView, State, AcceptedPn, Described
<1> QED BY <1>1, <1>6, <1>8, FaultKeeps

LEMMA LossKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW kind, NEW d, Fault(kind, m, d), NEW i \in 0 .. Last(g),
         d = State(Prefix(g, i), Nothing, 0, Unknown, MapOf(Prefix(g, i)), 0, {}, Nobody)
  PROVE  Keeps(g)
<1> g \in Logs /\ Ordered(g) /\ MaxVersion \in Nat BY Unfold
<1> Prefix(g, i) \in Logs /\ Len(Prefix(g, i)) = i /\ MapOf(Prefix(g, i)) = MapAt(g, i) BY PrefixFacts, MapOfPrefix
<1> MapIsChosen(g, EpochAt(g, i), MembersAt(g, i)) /\ EpochAt(g, i) \in Nat /\ MapAt(g, i) \in Monmap BY MapFits DEF MapIsChosen
<1>1. IsState(g, d) BY NothingFits DEF IsState, State, States, Unknown
<1>2. StoreChange(g, ViewOf(m, mon[m], quorums), ViewOf(m, d, quorums))
  BY ViewFields DEF StoreChange, IsView, State, AcceptedPn, Unknown, MapAt
<1> QED BY <1>1, <1>2, FaultKeeps

LEMMA WipeKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, Wipe(m) PROVE Keeps(g)
<1>1. 0 \in 0 .. Last(g) /\ Prefix(g, 0) = <<>> BY Unfold, PrefixEnds
<1>2. [Empty EXCEPT !.needs = Unknown] = State(<<>>, Nothing, 0, Unknown, MapOf(<<>>), 0, {}, Nobody) BY DEF Empty, State
<1> QED BY <1>1, <1>2, LossKeeps DEF Wipe

LEMMA DamageKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, Damage(m) PROVE Keeps(g)
<1> g \in Logs /\ Last(g) \in Nat /\ IsState(g, mon[m]) /\ Described(g, mon[m]) BY Unfold, Describe
<1>1. PICK v \in DOMAIN mon[m].log : Fault("damage", m, [Earlier(m, v) EXCEPT !.needs = Unknown]) BY DEF Damage
<1>2. v \in 0 .. Len(mon[m].log) /\ v \in 0 .. Last(g) /\ Len(mon[m].log) \in 0 .. Last(g) BY DEF IsState, States, Logs, Described
<1>3. SubSeq(mon[m].log, 1, v) = Prefix(g, v) BY <1>2, TwoPrefixes DEF IsState
<1>4. [Earlier(m, v) EXCEPT !.needs = Unknown] = State(Prefix(g, v), Nothing, 0, Unknown, MapOf(Prefix(g, v)), 0, {}, Nobody)
  BY <1>3 DEF Earlier, Empty, State
<1> QED BY <1>1, <1>2, <1>4, LossKeeps

-----------------------------------------------------------------------------
LEMMA VotingAgainKeeps ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, NEW l \in Monitors, MayVote(g, Before, m, l),
         Set(m, [mon[m] EXCEPT !.needs = 0])
  PROVE  Keeps(g)
<1> DEFINE d == [mon[m] EXCEPT !.needs = 0]
<1> IsState(g, mon[m]) /\ Before[m] = ViewOf(m, mon[m], quorums) BY Describe DEF Before
<1>1. IsState(g, d) /\ VotesAgain(Before[m], ViewOf(m, d, quorums))
  BY ViewFields DEF IsState, States, VotesAgain, IsView, AcceptedPn, SameLog, SameRole, SameAccepted
<1>2. AreStates(g, mon') /\ OnlyChanges(Before, After, m) /\ After[m] = ViewOf(m, d, quorums)
  BY <1>1, SetOne DEF Explains, Set, Before, After
<1> QED BY <1>1, <1>2, VotingAgainIsSafe DEF Keeps, Explains, Set, Before, After

LEMMA RecoveredView ==
  ASSUME NEW g, Explains(g, mon, quorums), NEW l \in Monitors, IsRecovered(l)
  PROVE  /\ Before[l].leads /\ ~ Recovering(Before[l])
         /\ (\A m \in QuorumOf(l) : mon[m].term = mon[l].term) => IsWhole(Before, l)
<1> Described(g, mon[l]) BY Describe
<1> QED BY DEF Before, Views, ViewOf, IsRecovered, Leads, QuorumOf, Recovering, Described, IsWhole

LEMMA EndAbstentionKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, EndAbstention(m) PROVE Keeps(g)
<1>1. PICK l \in Monitors : IsRecovered(l) /\ Len(mon[m].log) = Len(mon[l].log) /\ mon[m].term = mon[l].term
  BY MembershipAssumptions DEF NoBug, Mutant, EndAbstention
<1>2. Before[l].leads /\ ~ Recovering(Before[l]) BY <1>1, RecoveredView
<1>3. MayVote(g, Before, m, l) BY <1>1, <1>2 DEF MayVote, Follows, Before, Views, ViewOf
<1> QED BY <1>3, VotingAgainKeeps DEF EndAbstention

LEMMA JoinAsNewKeeps == ASSUME NEW g, Explains(g, mon, quorums), NEW m \in Monitors, JoinAsNew(m) PROVE Keeps(g)
<1>1. PICK l \in Monitors : ~ Recovering(Before[l]) /\ IsWhole(Before, l) /\ mon[l].map = mon[m].map BY RecoveredView DEF JoinAsNew
<1>2. mon[m].map = MapOf(mon[m].log) /\ m \notin mon[m].map.members BY MembershipAssumptions DEF NoBug, Mutant, JoinAsNew
<1>3. Described(g, mon[m]) BY Describe
<1>4. MayVote(g, Before, m, l) BY <1>1, <1>2, <1>3 DEF MayVote, Before, Views, ViewOf, Described, MapAt
<1> QED BY <1>4, VotingAgainKeeps DEF JoinAsNew
=============================================================================
