----------------------------- MODULE MonFollow ------------------------------
(***************************************************************************)
(* A follower: a monitor that the pre-vote has left out, and that fetches  *)
(* committed values like a learner in Raft. No commit waits for it. Two    *)
(* things are specified here: the quorum trims nothing that it needs, and  *)
(* it knows up to which moment it has every acknowledged write, which      *)
(* `monclave recover` prints.                                              *)
(*                                                                         *)
(* MonSync has the messages of a batch, which is `Learn` in MonMembership, *)
(* whose proof lets any monitor learn at any time. So values are only      *)
(* version numbers here. Any majority of the other monitors may commit.    *)
(* A moment is named by the version that was chosen then; the code has the *)
(* time instead.                                                           *)
(*                                                                         *)
(* conformance/graph/follow/ compares this graph with that of the code.    *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
  PeerCount,  \* the number of monitors other than the follower
  MaxVersion,
  HeldMax,    \* the most versions that the quorum keeps for a follower
  Trims,      \* the two parts are independent, so a model may leave one out
  Claims

VARIABLES
  chosen,     \* the last version that a client may have seen acknowledged
  first,      \* the first version that is not trimmed
  accepted,   \* each peer's last accepted or committed version
  own,        \* the follower's last committed version
  announced,  \* the same, as the leader has last heard it
  echoes,     \* each peer's last heartbeat: its version, and when the follower sent the heartbeat that it echoes
  target,     \* once the follower has this version, it has all that was acknowledged at this moment
  claimed     \* the moment of the last target that it has reached

quorumVars == <<chosen, first, accepted>>
claimVars == <<echoes, target, claimed>>
vars == <<quorumVars, own, announced, claimVars>>

Peers == 1 .. PeerCount
None == [moment |-> 0, version |-> 0]
Max(set) == CHOOSE x \in set : \A y \in set : x >= y
Min(set) == CHOOSE x \in set : \A y \in set : x <= y
MajoritySize == (PeerCount + 1) \div 2 + 1

Accept(p) ==
  /\ accepted[p] <= chosen /\ chosen < MaxVersion
  /\ accepted' = [accepted EXCEPT ![p] = chosen + 1]
  /\ UNCHANGED <<chosen, first, own, announced, claimVars>>

Commit ==
  /\ Cardinality({p \in Peers : accepted[p] > chosen}) >= MajoritySize
  /\ chosen' = chosen + 1
  /\ UNCHANGED <<first, accepted, own, announced, claimVars>>

\* The version that the follower has announced is kept, unless it is too old.
Trim ==
  /\ Trims /\ first < chosen /\ (first # announced \/ chosen - announced > HeldMax)
  /\ first' = first + 1
  /\ UNCHANGED <<chosen, accepted, own, announced, claimVars>>

IsTrimmed == own < first

\* A batch may end at any version.
Fetch ==
  /\ ~ IsTrimmed /\ own' \in own + 1 .. chosen
  /\ UNCHANGED <<quorumVars, announced, claimVars>>

\* A whole sync of MonSync, as one step. The follower announces its progress meanwhile.
FullSync ==
  /\ IsTrimmed /\ own' = chosen /\ announced' = chosen
  /\ UNCHANGED <<quorumVars, claimVars>>

Announce == Trims /\ announced' = own /\ UNCHANGED <<quorumVars, own, claimVars>>

\* The follower's heartbeat may have been delayed.
Echo(p) ==
  /\ Claims
  /\ \E moment \in Max({1, echoes[p].moment}) .. chosen : echoes' = [echoes EXCEPT ![p] = [moment |-> moment, version |-> accepted[p]]]
  /\ UNCHANGED <<quorumVars, own, announced, target, claimed>>

\* The latest echoes that make a majority with the follower itself.
SetTarget ==
  LET IsLater(p, q) == echoes[p].moment > echoes[q].moment \/ (echoes[p].moment = echoes[q].moment /\ p < q)
      latest == {p \in Peers : Cardinality({q \in Peers : IsLater(q, p)}) < MajoritySize - 1}
  IN  /\ target = None /\ \A p \in latest : echoes[p] # None
      /\ target' = [moment |-> Min({echoes[p].moment : p \in latest}), version |-> Max({own} \cup {echoes[p].version : p \in latest})]
      /\ UNCHANGED <<quorumVars, own, announced, echoes, claimed>>

Confirm ==
  /\ target # None /\ own >= target.version
  /\ claimed' = target.moment /\ target' = None
  /\ UNCHANGED <<quorumVars, own, announced, echoes>>

Init ==
  /\ chosen = 1 /\ first = 1 /\ accepted = [p \in Peers |-> 1]
  /\ own = 1 /\ announced = 1
  /\ echoes = [p \in Peers |-> None] /\ target = None /\ claimed = 0

Next ==
  \/ \E p \in Peers : Accept(p)
  \/ Commit
  \/ Trim
  \/ Fetch
  \/ FullSync
  \/ Announce
  \/ \E p \in Peers : Echo(p)
  \/ SetTarget
  \/ Confirm

Spec == Init /\ [][Next]_vars
=============================================================================
