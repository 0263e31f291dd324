-------------------------- MODULE MCPaxosInvariant --------------------------
(* Lets TLC check PaxosInv: a variable records the history, and the trail of an outbox is computed. *)
EXTENDS LoosePaxos

VARIABLES
  history,
  isRivalled

MCElections == << {<<0, {0, 1}>>} >>
MCNumbers == {0, 100, 102, 200, 202}
MCVersions == 0 .. MaxProposals
MCValues == 0 .. MaxProposals

MCRun(H, m, old, box, new) ==
  \E trail \in {[i \in 0 .. Len(box) |-> WrittenAll(old, box, i)]} : IsTrail(H, m, trail, box) /\ trail[Len(box)] = new

\* Monitor 2 wins the same epoch as monitor 0, and acts on it at any moment after that one has proposed.
Rival == ~ isRivalled /\ proposals > 0 /\ isRivalled' = TRUE /\ Lead(2, 2, {1, 2})

Record ==
  history' =
    [disk |-> disk',
     proposals |-> history.proposals \cup { <<mon'[m].store.accepted.pn, Last(mon'[m].store), mon'[m].store.accepted.value>>
                                            : m \in { n \in Ranks : mon'[n].mode \in Updating } },
     votes |-> history.votes \cup { <<m, disk'[m].accepted.pn, Last(disk'[m])>>
                                    : m \in { n \in Ranks : HasAccepted(disk'[n]) } }]

MCInit == Init /\ isRivalled = FALSE /\ history = [disk |-> disk, proposals |-> {}, votes |-> {}]
MCNext == ((Next /\ UNCHANGED isRivalled) \/ Rival) /\ Record
MCSpec == MCInit /\ [][MCNext]_<<vars, history, isRivalled>>

Explained == Counters /\ Explains(history)

\* So the finite sets hide nothing from the invariant.
SetsSuffice ==
  /\ history.proposals \subseteq Numbers \X Versions \X Values
  /\ history.votes \subseteq Ranks \X Numbers \X Versions
=============================================================================
