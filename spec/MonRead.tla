------------------------------ MODULE MonRead -------------------------------
(***************************************************************************)
(* Reads without a lease. If a round trip takes longer than a lease of     *)
(* MonLease, every lease has expired when it arrives. A monitor may still  *)
(* serve a read after a confirmation that began after the read arrived: a  *)
(* majority of the monmap says that it is still in this monitor's epoch.   *)
(* Then no later quorum had committed when the read arrived, and this      *)
(* quorum commits nothing that this monitor has not accepted. This is      *)
(* Raft's read index (Ongaro's dissertation, 6.4). It needs no clock.      *)
(*                                                                         *)
(* A leader asks its peons. A peon asks its leader, which replies at once  *)
(* if the two are a majority, and otherwise after a confirmation of its    *)
(* own.                                                                    *)
(*                                                                         *)
(* Abstractions. Elections and values are those of MonLease. No lease is   *)
(* given: leases only delay commits. A message stays in `notes`, so it     *)
(* arrives late, often or never. One read represents all reads.            *)
(***************************************************************************)
EXTENDS MonLease

CONSTANTS
  Readers,          \* the monitors at which the read may arrive
  MaxConfirmations  \* of each monitor

VARIABLES
  conf,   \* each monitor's confirmations, see Unconfirmed
  notes,  \* the messages that were sent
  read    \* {} or the read: its monitor, the confirmation that it needs, and the version that its client may know

NotOwed == [number |-> 0, after |-> 0]

\* Numbers continue in the next quorum, because requests wait across elections.
Unconfirmed(started) ==
  [started |-> started,                   \* the number of the last confirmation that has begun
   done |-> 0,                            \* the number of the last one that has succeeded in this quorum
   ackedBy |-> {},                        \* the monitors that have acknowledged the one in progress, this one included; {} when there is none
   owed |-> [m \in Monitors |-> NotOwed]] \* for a leader: each peon's request, and the confirmation that it waits for

Note(op, from, to, number) == [op |-> op, from |-> from, to |-> to, epoch |-> mon[from].epoch, number |-> number]
IsCurrent(note) == note.epoch = mon[note.to].epoch

Arrive(m) ==
  /\ read = {}
  /\ read' = {[at |-> m, knows |-> newest,
               needs |-> IF Mutant("JoinsConfirmation") /\ conf[m].ackedBy # {} THEN conf[m].started
                         ELSE conf[m].started + 1]}
  /\ UNCHANGED <<vars, conf, notes>>

\* The second condition is that of CanRead.
MayReply(r) ==
  /\ conf[r.at].done >= r.needs
  /\ mon[r.at].accepted = mon[r.at].version \/ mon[r.at].leads \/ Mutant("AcceptedReads")

\* No monitor asks before the leader has committed the value that it proposes again; a peon learns that from the first LEASE
\* of Paxos. A peon whose leader has left the quorum gets no reply, so it need not ask.
AskConfirmation(m) ==
  /\ m \in Readers \/ \E p \in Monitors : conf[m].owed[p] # NotOwed
  /\ conf[m].ackedBy = {}
  /\ conf[m].started < MaxConfirmations
  /\ \E l \in Monitors :
       /\ mon[l].leads /\ mon[l].epoch = mon[m].epoch
       /\ ~ mon[l].again \/ Mutant("AsksWhileRecovering")
       /\ notes' = notes \cup { Note("Confirm", m, n, conf[m].started + 1) : n \in IF m = l THEN mon[l].quorum \ {l} ELSE {l} }
  /\ conf' = [conf EXCEPT ![m].started = @ + 1, ![m].ackedBy = {m}]
  /\ UNCHANGED <<vars, read>>

TakeConfirm(m) ==
  \E note \in notes :
    /\ note.op = "Confirm" /\ note.to = m
    /\ IsCurrent(note) \/ Mutant("ConfirmsAfterLeaving")
    /\ IF ~ mon[m].leads \/ Majority({m, note.from}) \/ Mutant("LeaderAloneConfirms")
       THEN /\ notes' = notes \cup {[note EXCEPT !.op = "Confirmed", !.from = m, !.to = note.from]}
            /\ UNCHANGED conf
       ELSE /\ note.number > conf[m].owed[note.from].number
            /\ conf' = [conf EXCEPT ![m].owed[note.from] = [number |-> note.number, after |-> conf[m].started + 1]]
            /\ UNCHANGED notes
    /\ UNCHANGED <<vars, read>>

TakeConfirmed(m) ==
  \E note \in notes :
    /\ note.op = "Confirmed" /\ note.to = m /\ IsCurrent(note)
    /\ conf[m].ackedBy # {}
    /\ note.number = conf[m].started \/ Mutant("AnyReplyConfirms")
    /\ LET ackedBy == conf[m].ackedBy \cup {note.from}
           due == { p \in Monitors : /\ conf[m].owed[p] # NotOwed
                                     /\ conf[m].owed[p].after <= conf[m].started \/ Mutant("PeonJoinsConfirmation") }
       IN  IF mon[m].leads /\ ~ Majority(ackedBy)
           THEN conf' = [conf EXCEPT ![m].ackedBy = ackedBy] /\ UNCHANGED notes
           ELSE /\ conf' = [conf EXCEPT ![m].done = conf[m].started, ![m].ackedBy = {},
                                        ![m].owed = [p \in Monitors |-> IF p \in due THEN NotOwed ELSE @[p]]]
                /\ notes' = notes \cup { Note("Confirmed", m, p, conf[m].owed[p].number) : p \in due }
    /\ UNCHANGED <<vars, read>>

NewQuorum(l, q) ==
  /\ Elect(l, q)
  /\ conf' = [m \in Monitors |-> IF m \in q THEN Unconfirmed(conf[m].started) ELSE conf[m]]
  /\ UNCHANGED <<notes, read>>

Value(l, m) == (Accept(l, m) \/ Learn(l, m)) /\ UNCHANGED <<conf, notes, read>>

ReadInit == Init /\ conf = [m \in Monitors |-> Unconfirmed(0)] /\ notes = {} /\ read = {}

ReadNext ==
  \/ \E l \in Monitors : \E q \in SUBSET Monitors : NewQuorum(l, q)
  \/ \E l, m \in Monitors : Value(l, m)
  \/ \E m \in Readers : Arrive(m)
  \/ \E m \in Monitors : AskConfirmation(m)
  \/ \E m \in Monitors : TakeConfirm(m)
  \/ \E m \in Monitors : TakeConfirmed(m)

ReadSpec == ReadInit /\ [][ReadNext]_<<vars, conf, notes, read>>
=============================================================================
