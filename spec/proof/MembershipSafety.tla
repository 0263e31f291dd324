-------------------------- MODULE MembershipSafety --------------------------
(* MembershipInv holds at first, is kept by every step, and implies the properties. *)
EXTENDS MembershipStoreSteps, MembershipQuorumSteps

LEMMA LongestIsChosen == ASSUME NEW g, NEW c, NEW qs, Explains(g, c, qs) PROVE g \in Prefixes(g) \cup {<<>>}
<1>1. Last(g) \in Nat /\ Prefix(g, 0) = <<>> /\ Prefix(g, Last(g)) = g BY PrefixEnds DEF Explains
<1> QED BY <1>1 DEF Prefixes

LEMMA MembershipInitHolds == ASSUME Facts, Init PROVE MembershipInv
<1> DEFINE g == <<>>
<1> g \in Logs /\ Last(g) = 0 /\ EpochAt(g, 0) = 1 /\ MembersAt(g, 0) = Founders BY DEF Logs, Last, Facts, FirstEpoch, MembersAt
<1> MaxVersion \in Nat /\ Founders \in SUBSET Monitors /\ Unknown \in Nat BY MembershipAssumptions DEF ConstantsFit, Unknown
<1>1. Prefix(g, 0) = g /\ MapOf(g) \in Monmap /\ MapOf(g).epoch = 1 /\ MapOf(g).members = Founders BY PrefixEnds DEF MapOf, Monmap
<1>2. \A m \in Monitors : mon[m] = State(g, Nothing, 0, IF m \in Founders THEN 0 ELSE Unknown, MapOf(g), 0, {}, Nobody)
  BY DEF Init, Empty, State
<1>3. \A m \in Monitors : IsState(g, mon[m]) BY <1>1, <1>2, NothingFits DEF IsState, State, States
<1>4. \A m \in Monitors : /\ Before[m].len = 0 /\ Before[m].pn = -1 /\ Before[m].promise = 0 /\ Before[m].needs \in Nat
                          /\ Before[m].term = 0 /\ Before[m].epoch = 1 /\ Before[m].members = Founders /\ ~ Before[m].leads
  BY <1>1, <1>2 DEF Before, Views, ViewOf, State, AcceptedPn
<1>5. WellFormed(g, 0, Before)
  BY <1>4 DEF WellFormed, Ordered, Linked, Ranges, InRange, LastEpoch, Maps, MapIsChosen, Accepted, AcceptedFits,
              Leaders, LeaderFits, Terms, Follows
<1>6. Safe(g, 0, Before) BY <1>4, <1>5 DEF Safe, Votes, Decided, Repeated, Pending, Promised, Highest, Current, IsWhole, CanCommit
<1>7. chosen = Prefixes(g) /\ Explains(g, mon, quorums) BY <1>3, <1>6 DEF Init, Prefixes, Explains, AreStates, Before
<1> QED BY <1>7 DEF MembershipInv

LEMMA MembershipNextKeeps == ASSUME Facts, MembershipInv, [Next]_vars PROVE MembershipInv' /\ chosen \subseteq chosen'
<1> PICK g : chosen = Prefixes(g) /\ Explains(g, mon, quorums) BY DEF MembershipInv
<1>1. /\ \A m, x : ~ RollBack(m) /\ ~ Clone(m, x) /\ ~ Inject(m, x)
      /\ \A l \in Monitors : ~ CommitInjected(l)
  <2>1. \A l \in Monitors : ~ CommitInjected(l) BY NothingToCommit DEF CommitInjected
  <2> QED BY <2>1, MembershipAssumptions DEF FaultsAreKnown, RollBack, Clone, Inject, Fault
<1>2. UNCHANGED vars => Keeps(g) BY DEF vars, Keeps
<1>3. Keeps(g) \/ \E l \in Monitors : Commit(l)
  <2>1. \A q \in SUBSET Monitors, l \in Monitors : Elect(q, l) => Keeps(g) BY ElectKeeps
  <2>2. \A l \in Monitors, members \in Monmaps : Propose(l, members) => Keeps(g) BY ProposeKeeps
  <2>3. \A m, n \in Monitors : Accept(m, n) \/ Learn(m, n) \/ TakeMonmap(m, n) \/ SyncStart(m, n) => Keeps(g)
    BY AcceptKeeps, LearnKeeps, TakeMonmapKeeps, SyncStartKeeps
  <2>4. \A m \in Monitors : Restart(m) \/ EndAbstention(m) \/ JoinAsNew(m) \/ SyncFinish(m) \/ Wipe(m) \/ Damage(m) => Keeps(g)
    BY RestartKeeps, EndAbstentionKeeps, JoinAsNewKeeps, SyncFinishKeeps, WipeKeeps, DamageKeeps
  <2> QED BY <1>1, <1>2, <2>1, <2>2, <2>3, <2>4, WithZenon DEF Next
<1>4. PICK h : chosen' = Prefixes(h) /\ Explains(h, mon', quorums') BY <1>3, CommitKeeps DEF Keeps
<1>5. chosen \subseteq chosen' BY <1>3 DEF Keeps, Commit
<1> QED BY <1>4, <1>5, LongestIsChosen DEF MembershipInv

LEMMA MembershipInvariantSuffices == ASSUME MembershipInv PROVE OneValue /\ LogsAreChosen /\ OneMonmap /\ QuorumHasAll
<1> PICK g : chosen = Prefixes(g) /\ Explains(g, mon, quorums) BY DEF MembershipInv
<1> g \in Logs /\ Ordered(g) /\ Last(g) \in Nat /\ Safe(g, Len(quorums), Before) BY Unfold DEF Before
<1> \A m \in Monitors : IsState(g, mon[m]) /\ Described(g, mon[m]) BY Describe
<1>1. ASSUME NEW log \in chosen PROVE Len(log) <= Last(g) /\ \A v \in DOMAIN log : log[v] = g[v]
  <2>1. PICK i \in 0 .. Last(g) : log = Prefix(g, i) BY DEF Prefixes
  <2>2. log \in Logs /\ Len(log) = i /\ \A v \in 1 .. i : log[v] = g[v] BY <2>1, PrefixFacts
  <2> QED BY <2>2 DEF Logs
<1>2. OneValue BY <1>1 DEF OneValue, Agree
<1>3. LogsAreChosen BY PrefixEnds DEF LogsAreChosen, Prefixes, IsState, Described
<1>4. ASSUME NEW m \in Monitors, NEW n \in Monitors, mon[m].map.epoch = mon[n].map.epoch PROVE mon[m].map = mon[n].map
  <2>1. mon[m].map.members = mon[n].map.members
    <3>1. MapIsChosen(g, mon[m].map.epoch, mon[m].map.members) BY DEF Described
    <3>2. \A i \in 0 .. Last(g) : Before[n].epoch = EpochAt(g, i) => Before[n].members = MembersAt(g, i) BY MembersOfEpoch DEF Safe
    <3> QED BY <1>4, <3>1, <3>2 DEF MapIsChosen, Before, Views, ViewOf
  <2>2. mon[m].map \in Monmap /\ mon[n].map \in Monmap BY DEF IsState, States
  <2> QED BY <1>4, <2>1, <2>2 DEF Monmap
<1>5. ASSUME NEW l \in Monitors, IsRecovered(l), \A m \in QuorumOf(l) : mon[m].term = mon[l].term PROVE mon[l].log = g
  <2>1. Before[l].len = Last(g) BY <1>5, RecoveredView DEF Safe, Current, IsCurrent, NeverRecovers
  <2> QED BY <2>1, PrefixEnds DEF Before, Views, ViewOf, IsState
<1>6. QuorumHasAll BY <1>1, <1>5 DEF QuorumHasAll, Agree, Last
<1> QED BY <1>2, <1>3, <1>4, <1>6 DEF OneMonmap
=============================================================================
