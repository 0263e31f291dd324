---------------------------- MODULE MonRecover -----------------------------
(***************************************************************************)
(* `monclave recover`: a majority is lost, and one monitor goes on without *)
(* it, under a monmap that no quorum has agreed on. Paxos is safe because  *)
(* two quorums share a member. Here they do not, so safety rests on what   *)
(* Recover requires, and src/backup/recover/verdict.ts checks.                *)
(***************************************************************************)
EXTENDS MonPaxos

VARIABLES
  survivor,  \* the monitor that goes on, or None
  recovered  \* the values with which it goes on

\* It was a member of the last quorum, and that quorum had brought it up to date.
WasInLastQuorum(m) ==
  /\ mon[m].mode # "electing"
  /\ mon[m].epoch = Newest \/ Mutant("LeftEarlier")
  /\ mon[m].mode \notin {"leader.recovering", "peon.recovering"} \/ Mutant("NotUpToDate")

\* A value that it has only accepted may have been acknowledged, so it counts as committed.
Recover(m) ==
  /\ survivor = None
  /\ WasInLastQuorum(m)
  /\ survivor' = m
  /\ LET store == mon[m].store
     IN  recovered' = IF HasAccepted(store) /\ ~ Mutant("AcceptedDropped")
                      THEN Append(store.log, store.accepted.value) ELSE store.log
  /\ UNCHANGED vars

\* The others are dead for ever: after Recover, none of them takes a step.
OldCluster ==
  /\ survivor = None \/ Mutant("OthersReturn")
  /\ Next
  /\ survivor # None => mon'[survivor].epoch = mon[survivor].epoch /\ mon'[survivor].store = mon[survivor].store
  /\ UNCHANGED <<survivor, recovered>>

RecoverSpec ==
  /\ Init /\ survivor = None /\ recovered = <<>>
  /\ [][OldCluster \/ \E m \in Ranks : Recover(m)]_<<vars, survivor, recovered>>
=============================================================================
