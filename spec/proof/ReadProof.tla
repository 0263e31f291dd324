----------------------------- MODULE ReadProof ------------------------------
(* No monitor of MonRead serves a confirmed read with a stale version, under the assumptions of LeaseAssumptions. *)
EXTENDS ReadSteps, LeaseProof

ASSUME ReadersAreMonitors == Readers \subseteq Monitors

\* As in MCMonRead.
NoStaleReply == \A r \in read : MayReply(r) => mon[r.at].version >= r.knows

readVars == <<vars, conf, notes, read>>

LEMMA ReadNextKeeps == ASSUME Facts, LeaseInv, ReadInv, [ReadNext]_readVars PROVE LeaseInv' /\ ReadInv'
<1>1. [Next]_vars BY DEF ReadNext, Next, NewQuorum, Value, Arrive, AskConfirmation, TakeConfirm, TakeConfirmed, readVars, vars
<1>2. LeaseInv' BY <1>1, NextKeeps
<1>3. ASSUME NEW l \in Monitors, NEW q \in SUBSET Monitors, NewQuorum(l, q) PROVE ReadInv'
  <2>1. \E last, top \in Monitors : Elects(l, q, last, top) BY <1>3, ElectEffect DEF NewQuorum, LeaseInv
  <2>2. Regroups(q) BY <2>1 DEF Elects, Leaves, OthersStay, Regroups
  <2> QED BY <1>2, <1>3, <2>2, NewQuorumKeeps
<1>4. ASSUME NEW l \in Monitors, NEW m \in Monitors, Value(l, m) PROVE ReadInv'
  <2>1. Accepts(l, m) \/ Learns(l, m) BY <1>4, AcceptEffect, LearnEffect DEF Value, LeaseInv
  <2>2. Advances BY <2>1 DEF Advances, Accepts, Learns, SameTerms, Larger, LeaseInv, Types, Values, InOrder
  <2> QED BY <1>4, <2>2, AdvanceKeeps DEF Value
<1>5. CASE UNCHANGED readVars
  <2>1. Advances /\ UNCHANGED <<conf, notes, read>> BY <1>5 DEF Advances, readVars, vars, LeaseInv, Types
  <2> QED BY <1>2, <2>1, AdvanceKeeps
<1> QED BY <1>2, <1>3, <1>4, <1>5, ArriveKeeps, AskConfirmationKeeps, TakeConfirmKeeps, TakeConfirmedKeeps, ReadersAreMonitors
        DEF ReadNext

LEMMA ReadInvariantSuffices == ASSUME Facts, LeaseInv, ReadInv PROVE NoStaleReply
BY DEF Facts, Strict, Mutant, LeaseInv, Types, ReadInv, ReadTypes, ConfirmedKnows, NoStaleReply, MayReply

THEOREM ConfirmedReadsAreSafe == ReadSpec => []NoStaleReply
<1> DEFINE Both == LeaseInv /\ ReadInv
<1>1. ReadInit => Both BY FactsHold, InitHolds, ReadInitHolds DEF ReadInit
<1>2. Both /\ [ReadNext]_readVars => Both' BY FactsHold, ReadNextKeeps
<1>3. Both => NoStaleReply BY FactsHold, ReadInvariantSuffices
<1> HIDE DEF Both
<1> QED BY <1>1, <1>2, <1>3, WithLS4 DEF ReadSpec, readVars
=============================================================================
