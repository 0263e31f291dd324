----------------------------- MODULE MonFollow ------------------------------
(***************************************************************************)
(* A follower: a monitor that the pre-vote has left out, and that fetches  *)
(* committed values like a learner in Raft. No commit waits for it. Two    *)
(* things are specified here: the quorum trims nothing that it needs, and  *)
(* it knows up to which moment it has every acknowledged write, which      *)
(* `monclave recover` prints.                                              *)
(*                                                                         *)
(* A batch is a sync of recent values in MonSync, and `Learn` in           *)
(* MonMembership, whose proof lets any monitor learn at any time. So values*)
(* are only version numbers here. Any majority of the other monitors may   *)
(* commit, and a provider may have been deposed long ago.                  *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
  Peers,      \* the monitors other than the follower
  MaxVersion,
  HeldMax     \* the most versions that the quorum keeps for a follower

VARIABLES
  chosen,     \* the last version that a client may have seen acknowledged
  first,      \* the first version that is not trimmed
  accepted,   \* each peer's last accepted or committed version
  committed,  \* each peer's last committed version
  own,        \* the follower's last committed version
  announced,  \* the same, as the leader has last heard it
  asked,      \* `chosen` when the follower sent the heartbeat whose echoes it collects; the code has the time instead
  echoes,     \* for each peer, the version in its echo, or None
  claimed     \* `asked` of the last confirmation

quorumVars == <<chosen, first, accepted, committed>>
vars == <<quorumVars, own, announced, asked, echoes, claimed>>

None == -1
IsMajority(count) == 2 * count > Cardinality(Peers) + 1
NoEchoes == [p \in Peers |-> None]

Accept(p) ==
  /\ accepted[p] <= chosen /\ chosen < MaxVersion
  /\ accepted' = [accepted EXCEPT ![p] = chosen + 1] /\ committed' = [committed EXCEPT ![p] = chosen]
  /\ UNCHANGED <<chosen, first, own, announced, asked, echoes, claimed>>

\* Only the leader p knows of the commit at first.
Commit(p) ==
  /\ accepted[p] > chosen /\ IsMajority(Cardinality({q \in Peers : accepted[q] > chosen}))
  /\ chosen' = chosen + 1 /\ committed' = [committed EXCEPT ![p] = chosen + 1]
  /\ UNCHANGED <<first, accepted, own, announced, asked, echoes, claimed>>

Trim ==
  /\ first < chosen /\ (first < announced \/ chosen - announced > HeldMax)
  /\ first' = first + 1
  /\ UNCHANGED <<chosen, accepted, committed, own, announced, asked, echoes, claimed>>

IsTrimmed == own < first /\ first > 1

\* A batch may end at any version.
Fetch(p) ==
  /\ ~ IsTrimmed /\ own' \in own + 1 .. committed[p]
  /\ UNCHANGED <<quorumVars, announced, asked, echoes, claimed>>

\* A whole sync of MonSync, as one step.
FullSync(p) ==
  /\ IsTrimmed /\ committed[p] >= first /\ own' = committed[p]
  /\ UNCHANGED <<quorumVars, announced, asked, echoes, claimed>>

Announce == announced' = own /\ UNCHANGED <<quorumVars, own, asked, echoes, claimed>>

Ask == asked' = chosen /\ echoes' = NoEchoes /\ UNCHANGED <<quorumVars, own, announced, claimed>>

Echo(p) ==
  /\ echoes[p] = None /\ echoes' = [echoes EXCEPT ![p] = accepted[p]]
  /\ UNCHANGED <<quorumVars, own, announced, asked, claimed>>

\* The follower has all that a majority had accepted. It is itself a part of that majority.
Confirm ==
  /\ IsMajority(1 + Cardinality({p \in Peers : echoes[p] \in 0 .. own}))
  /\ claimed' = asked
  /\ UNCHANGED <<quorumVars, own, announced, asked, echoes>>

Init ==
  /\ chosen = 0 /\ first = 1 /\ accepted = [p \in Peers |-> 0] /\ committed = accepted
  /\ own = 0 /\ announced = 0 /\ asked = 0 /\ echoes = NoEchoes /\ claimed = 0

Next ==
  \/ \E p \in Peers : Accept(p)
  \/ \E p \in Peers : Commit(p)
  \/ Trim
  \/ \E p \in Peers : Fetch(p)
  \/ \E p \in Peers : FullSync(p)
  \/ Announce
  \/ Ask
  \/ \E p \in Peers : Echo(p)
  \/ Confirm

Spec == Init /\ [][Next]_vars
=============================================================================
