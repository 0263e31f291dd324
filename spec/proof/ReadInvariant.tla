--------------------------- MODULE ReadInvariant ----------------------------
(***************************************************************************)
(* With LeaseInv, an inductive invariant of MonRead. ReadProof proves it,  *)
(* and TLC checks it in MCReadInvariant.                                   *)
(*                                                                         *)
(* The argument: a confirmation that began after the read arrived shows    *)
(* that a majority was in the leader's epoch at that time. Such a leader   *)
(* could have got a lease, so by LeaseInv it was not behind.               *)
(***************************************************************************)
EXTENDS MonRead, LeaseInvariant

NoteFields == {"op", "from", "to", "epoch", "number"}

\* Confirmations and notes are records, and their numbers are natural numbers. The read needs a confirmation, and its client
\* knows a real version.
ConfShape ==
  /\ DOMAIN conf = Monitors
  /\ \A m \in Monitors : DOMAIN conf[m] = {"started", "done", "ackedBy", "owed"} /\ DOMAIN conf[m].owed = Monitors
  /\ \A g \in notes : DOMAIN g = NoteFields
ReadTypes ==
  /\ \A m \in Monitors : /\ conf[m].started \in Nat /\ conf[m].done \in Nat /\ conf[m].ackedBy \subseteq Monitors
                         /\ \A p \in Monitors : conf[m].owed[p].number \in Nat /\ conf[m].owed[p].after \in Nat
  /\ \A g \in notes : g.from \in Monitors /\ g.to \in Monitors /\ g.number \in Nat /\ g.epoch \in Nat /\ g.epoch <= epoch
  /\ \A r \in read : r.at \in Monitors /\ r.needs \in Nat /\ r.needs > 0 /\ r.knows \in Nat /\ r.knows <= newest

\* No number refers to a confirmation that has not begun.
Numbers ==
  /\ \A m \in Monitors : conf[m].done <= conf[m].started /\ \A p \in Monitors : conf[m].owed[p].number <= conf[p].started
  /\ \A g \in notes : /\ g.op = "Confirm" => g.number <= conf[g.from].started
                      /\ g.op = "Confirmed" => g.number <= conf[g.to].started

\* Monitor m leads, and has committed the value that it had to propose again.
Recovered(m) == mon[m].leads /\ ~ mon[m].again

\* A leader takes part in confirmations only when it has recovered, and a peon asks only its leader.
AfterRecovery ==
  /\ \A m \in Monitors : /\ mon[m].leads /\ conf[m].ackedBy # {} => Recovered(m)
                         /\ \A p \in Monitors : conf[m].owed[p].number > 0 => mon[m].leads
  /\ \A g \in notes : g.op = "Confirm" /\ mon[g.from].epoch = g.epoch /\ mon[g.to].epoch = g.epoch =>
                        mon[g.from].leads \/ Recovered(g.to)

\* The confirmation with this number of leader l began after read r had arrived, and allows it to be served.
Serves(l, number, r) ==
  IF l = r.at THEN number >= r.needs ELSE conf[l].owed[r.at].number >= r.needs /\ number >= conf[l].owed[r.at].after

\* Monitor n has replied to such a confirmation, or can still do so.
Vouches(n, l, r) ==
  \/ mon[n].epoch = mon[l].epoch
  \/ n \in conf[l].ackedBy /\ Serves(l, conf[l].started, r)
  \/ \E g \in notes : g.op = "Confirmed" /\ g.from = n /\ g.to = l /\ g.epoch = mon[l].epoch /\ Serves(l, g.number, r)
MayConfirm(l, r) == \E Q \in Majorities : \A n \in Q : Vouches(n, l, r)

\* A leader that can still confirm the read has what the client knows.
LeadersKnow == \A r \in read : \A l \in Monitors : mon[l].leads /\ MayConfirm(l, r) => r.knows <= ReadsFrom(l)

\* A peon has accepted what the client knows before the reply that confirms the read is sent to it.
RepliesAreTrue ==
  \A r \in read : \A g \in notes :
    g.op = "Confirmed" /\ g.to = r.at /\ g.epoch = mon[r.at].epoch /\ g.number >= r.needs /\ ~ mon[r.at].leads
      => r.knows <= mon[r.at].accepted

\* When the read is confirmed, a leader has committed what the client knows, and a peon has accepted it.
ConfirmedKnows ==
  \A r \in read : conf[r.at].done >= r.needs => r.knows <= IF mon[r.at].leads THEN mon[r.at].version ELSE mon[r.at].accepted

ReadInv == ConfShape /\ ReadTypes /\ Numbers /\ AfterRecovery /\ LeadersKnow /\ RepliesAreTrue /\ ConfirmedKnows
=============================================================================
