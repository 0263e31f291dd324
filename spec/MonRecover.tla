---------------------------- MODULE MonRecover -----------------------------
(***************************************************************************)
(* `monclave recover`: a majority is lost, and one monitor continues       *)
(* without it, under a monmap that no quorum has agreed on. Paxos is safe  *)
(* because two quorums share a member. Here they do not, so safety rests   *)
(* on what Recover requires, and what is checked by                        *)
(* src/toolkit/backup/recover/verdict.ts.                                  *)
(* Each guard reads only the survivor's own state and the replies to its   *)
(* pings.                                                                  *)
(***************************************************************************)
EXTENDS MonPaxos

VARIABLES
  confirmed, \* the monitor whose pings are evaluated, or None
  claimed,   \* how many values were exposed when it sent them: the time that the command prints
  survivor,  \* the monitor that continues, or None
  recovered  \* the values with which it continues

\* All members of its quorum reply to a ping in its epoch. Epochs only grow, so none had a later one when it was sent.
ConfirmPing(m) ==
  /\ confirmed = None /\ mon[m].mode # "electing"
  /\ (\A other \in mon[m].quorum : mon[other].epoch = mon[m].epoch) \/ Mutant("LeftEarlier")
  /\ confirmed' = m /\ claimed' = exposed
  /\ UNCHANGED <<vars, survivor, recovered>>

\* Its quorum had brought it up to date. It cannot know whether there was a later quorum.
IsUpToDate(m) ==
  /\ mon[m].mode # "electing"
  /\ mon[m].mode \notin {"leader.recovering", "peon.recovering"} \/ Mutant("NotUpToDate")

\* A value that it has only accepted may have been acknowledged, so it counts as committed.
Recover(m) ==
  /\ survivor = None
  /\ confirmed = m /\ IsUpToDate(m)
  /\ survivor' = m
  /\ LET store == mon[m].store
     IN  recovered' = IF HasAccepted(store) /\ ~ Mutant("AcceptedDropped")
                      THEN Append(store.log, store.accepted.value) ELSE store.log
  /\ UNCHANGED <<vars, confirmed, claimed>>

\* The others never return: after Recover, none of them takes a step.
OldCluster ==
  /\ survivor = None \/ Mutant("OthersReturn")
  /\ Next
  /\ survivor # None => mon'[survivor].epoch = mon[survivor].epoch /\ mon'[survivor].store = mon[survivor].store
  \* The command also claims that no other monitor acknowledges anything from now on.
  /\ claimed' = IF survivor # None /\ exposed' # exposed THEN exposed' ELSE claimed
  /\ UNCHANGED <<confirmed, survivor, recovered>>

RecoverSpec ==
  /\ Init /\ confirmed = None /\ claimed = 0 /\ survivor = None /\ recovered = <<>>
  /\ [][OldCluster \/ \E m \in Ranks : ConfirmPing(m) \/ Recover(m)]_<<vars, confirmed, claimed, survivor, recovered>>
=============================================================================
