----------------------------- MODULE ReadSteps ------------------------------
(* The actions of MonRead keep ReadInv. Each proof first says what its action does. *)
EXTENDS LeaseAssumptions, ReadInvariant

USE DEF Facts, LeaseInv, Terms, Values, Currency, ReadInv

SameMonitors == mon' = mon /\ newest' = newest /\ epoch' = epoch

LEMMA NothingOwed == NotOwed.number = 0 /\ NotOwed.after = 0 BY DEF NotOwed

\* If no further monitor vouches, LeadersKnow stays true.
LEMMA FewerVouch ==
  ASSUME Facts, LeadersKnow, SameMonitors, read' = read,
         \A r \in read : \A n, l \in Monitors : Vouches(n, l, r)' => Vouches(n, l, r)
  PROVE LeadersKnow'
BY DEF LeadersKnow, MayConfirm, ReadsFrom, SameMonitors, MajoritySets

\* No confirmation serves the new read yet, so only the members of an epoch vouch for its leader.
LEMMA ArriveKeeps == ASSUME Facts, LeaseInv, ReadInv, NEW m \in Monitors, Arrive(m) PROVE ReadInv'
<1>does. /\ SameMonitors /\ conf' = conf /\ notes' = notes
         /\ \A r \in read' : r.at = m /\ r.knows = newest /\ r.needs = conf[m].started + 1
  BY DEF Arrive, vars, SameMonitors, Strict, Mutant
<1> USE <1>does DEF SameMonitors, Types, ReadTypes
<1>1. ConfShape' /\ ReadTypes' /\ Numbers' /\ AfterRecovery' BY DEF ConfShape, Numbers, AfterRecovery, Recovered
<1>2. \A r \in read' : \A n, l \in Monitors : Vouches(n, l, r)' => Supports(n, l) BY DEF Vouches, Serves, Supports, Numbers
<1>3. \A r \in read' : \A l \in Monitors : MayConfirm(l, r)' => MayLease(l) BY <1>2 DEF MayConfirm, MayLease, MajoritySets
<1>4. LeadersKnow' BY <1>3 DEF LeadersKnow, ReadersAreCurrent, ReadsFrom
<1>5. RepliesAreTrue' /\ ConfirmedKnows' BY DEF RepliesAreTrue, ConfirmedKnows, Numbers
<1> QED BY <1>1, <1>4, <1>5

\* Only the monitor itself has acknowledged its new confirmation.
LEMMA AskConfirmationKeeps == ASSUME Facts, LeaseInv, ReadInv, NEW m \in Monitors, AskConfirmation(m) PROVE ReadInv'
<1>l. PICK l \in Monitors :
        /\ Recovered(l) /\ mon[l].epoch = mon[m].epoch
        /\ \A g \in notes' : \/ g \in notes
                             \/ /\ g.op = "Confirm" /\ g.from = m /\ g.to \in Monitors /\ (m = l \/ g.to = l)
                                /\ g.epoch = mon[m].epoch /\ g.number = conf[m].started + 1 /\ DOMAIN g = NoteFields
  BY DEF AskConfirmation, Note, NoteFields, Recovered, Strict, Mutant, Types
<1>does. /\ SameMonitors /\ read' = read /\ ConfShape'
         /\ \A n \in Monitors : /\ conf'[n].started = IF n = m THEN conf[m].started + 1 ELSE conf[n].started
                                /\ conf'[n].ackedBy = IF n = m THEN {m} ELSE conf[n].ackedBy
                                /\ conf'[n].done = conf[n].done /\ conf'[n].owed = conf[n].owed
  BY <1>l DEF AskConfirmation, vars, SameMonitors, ConfShape
<1> USE <1>l, <1>does DEF SameMonitors, Types, ReadTypes
<1>0. ReadTypes' BY DEF InMajority
<1>1. Numbers' BY DEF Numbers
<1>2. AfterRecovery' BY DEF AfterRecovery, Recovered, OneQuorum
<1>3. \A r \in read : \A n, k \in Monitors : Vouches(n, k, r)' => Vouches(n, k, r) BY DEF Vouches, Serves
<1>4. RepliesAreTrue' /\ ConfirmedKnows' BY DEF RepliesAreTrue, ConfirmedKnows
<1> QED BY <1>0, <1>1, <1>2, <1>3, <1>4, FewerVouch

\* A leader that can confirm the read has committed what the client knows, so the members of its epoch have accepted that.
LEMMA Confirms ==
  ASSUME LeaseInv, ReadInv, NEW r \in read, NEW l \in Monitors, Recovered(l), MayConfirm(l, r)
  PROVE r.knows <= mon[l].version /\ (mon[r.at].epoch = mon[l].epoch => r.knows <= mon[r.at].accepted)
<1>1. r.knows <= mon[l].version BY DEF LeadersKnow, ReadsFrom, Recovered
<1>2. r.at \in Monitors /\ r.knows \in Nat BY DEF ReadTypes
<1>3. mon[l].version \in Nat /\ mon[r.at].accepted \in Nat BY <1>2 DEF Types
<1>4. mon[r.at].epoch = mon[l].epoch => mon[l].version <= mon[r.at].accepted BY <1>2 DEF Recovered, WithLeader
<1> QED BY ONLY <1>1, <1>2, <1>3, <1>4

LEMMA TakeConfirmKeeps == ASSUME Facts, LeaseInv, ReadInv, NEW m \in Monitors, TakeConfirm(m) PROVE ReadInv'
<1> DEFINE Replies(g) == /\ ~ mon[m].leads \/ Majority({m, g.from})
                         /\ notes' = notes \cup {[g EXCEPT !.op = "Confirmed", !.from = m, !.to = g.from]} /\ conf' = conf
           Owes(g) == /\ mon[m].leads /\ notes' = notes
                      /\ conf' = [conf EXCEPT ![m].owed[g.from] = [number |-> g.number, after |-> conf[m].started + 1]]
<1>g. PICK g \in notes : g.op = "Confirm" /\ g.to = m /\ g.epoch = mon[m].epoch /\ (Replies(g) \/ Owes(g))
  BY DEF TakeConfirm, IsCurrent, Strict, Mutant
<1>same. SameMonitors /\ read' = read /\ g.op = "Confirm" /\ g.to = m /\ g.epoch = mon[m].epoch /\ g.from \in Monitors
  BY <1>g DEF TakeConfirm, vars, SameMonitors, ReadTypes
<1> USE <1>same DEF SameMonitors, Types, ReadTypes
\* A peon that gets this reply is in the leader's epoch, and the two are a majority.
<1>1. CASE Replies(g)
  <2>does. /\ conf' = conf /\ (~ mon[m].leads \/ Majority({m, g.from}))
           /\ \A h \in notes' : \/ h \in notes
                                \/ /\ h.op = "Confirmed" /\ h.from = m /\ h.to = g.from /\ h.epoch = g.epoch
                                   /\ h.number = g.number /\ DOMAIN h = NoteFields
    BY <1>1 DEF ConfShape, NoteFields
  <2> USE <2>does
  <2>1. ConfShape' /\ ReadTypes' /\ Numbers' BY DEF ConfShape, Numbers
  <2>2. AfterRecovery' /\ ConfirmedKnows' BY DEF AfterRecovery, Recovered, ConfirmedKnows
  <2>3. \A r \in read : \A n, k \in Monitors : Vouches(n, k, r)' => Vouches(n, k, r) BY DEF Vouches, Serves
  <2>4. ASSUME NEW r \in read, r.at = g.from, mon[r.at].epoch = g.epoch, ~ mon[r.at].leads PROVE r.knows <= mon[r.at].accepted
    <3>1. Recovered(m) /\ {m, g.from} \in Majorities BY <2>4 DEF AfterRecovery, Recovered, Majorities
    <3>2. MayConfirm(m, r) BY <2>4, <3>1 DEF MayConfirm, Vouches
    <3> QED BY <2>4, <3>1, <3>2, Confirms
  <2>5. RepliesAreTrue' BY <2>4 DEF RepliesAreTrue
  <2> QED BY <2>1, <2>2, <2>3, <2>5, FewerVouch
\* The leader waits for a confirmation that has not begun, so no reply serves the request yet.
<1>2. CASE Owes(g)
  <2>does. /\ mon[m].leads /\ notes' = notes /\ ConfShape'
           /\ \A n \in Monitors :
                /\ conf'[n].started = conf[n].started /\ conf'[n].done = conf[n].done /\ conf'[n].ackedBy = conf[n].ackedBy
                /\ \A p \in Monitors : IF n = m /\ p = g.from
                                       THEN conf'[n].owed[p].number = g.number /\ conf'[n].owed[p].after = conf[m].started + 1
                                       ELSE conf'[n].owed[p] = conf[n].owed[p]
    <3> HIDE DEF Types, ReadTypes
    <3>1. conf'[m].owed = [conf[m].owed EXCEPT ![g.from] = [number |-> g.number, after |-> conf[m].started + 1]]
      BY <1>2 DEF ConfShape
    <3>2. /\ mon[m].leads /\ notes' = notes /\ DOMAIN conf' = Monitors /\ DOMAIN conf'[m] = DOMAIN conf[m]
          /\ conf'[m].started = conf[m].started /\ conf'[m].done = conf[m].done /\ conf'[m].ackedBy = conf[m].ackedBy
          /\ \A n \in Monitors : n # m => conf'[n] = conf[n]
      BY <1>2 DEF ConfShape
    <3> QED BY <3>1, <3>2 DEF ConfShape
  <2> USE <2>does
  <2>1. ReadTypes' /\ Numbers' BY DEF Numbers
  <2>2. AfterRecovery' /\ RepliesAreTrue' /\ ConfirmedKnows' BY DEF AfterRecovery, Recovered, RepliesAreTrue, ConfirmedKnows
  <2>3. \A r \in read : \A n, k \in Monitors : Vouches(n, k, r)' => Vouches(n, k, r) BY DEF Vouches, Serves, Numbers
  <2> QED BY <2>1, <2>2, <2>3, FewerVouch
<1> QED BY ONLY <1>g, <1>1, <1>2

LEMMA TakeConfirmedKeeps == ASSUME Facts, LeaseInv, ReadInv, NEW m \in Monitors, TakeConfirmed(m) PROVE ReadInv'
<1> DEFINE due == {p \in Monitors : conf[m].owed[p] # NotOwed /\ conf[m].owed[p].after <= conf[m].started}
           Counts(set) == conf' = [conf EXCEPT ![m].ackedBy = set] /\ notes' = notes
           Ends(set) == /\ mon[m].leads => Majority(set)
                        /\ conf' = [conf EXCEPT ![m].done = conf[m].started, ![m].ackedBy = {},
                                                ![m].owed = [p \in Monitors |-> IF p \in due THEN NotOwed ELSE @[p]]]
                        /\ notes' = notes \cup {Note("Confirmed", m, p, conf[m].owed[p].number) : p \in due}
<1>g. PICK g \in notes : /\ g.op = "Confirmed" /\ g.to = m /\ g.epoch = mon[m].epoch /\ g.number = conf[m].started
                         /\ Counts(conf[m].ackedBy \cup {g.from}) \/ Ends(conf[m].ackedBy \cup {g.from})
  BY DEF TakeConfirmed, IsCurrent, Strict, Mutant
<1> DEFINE acked == conf[m].ackedBy \cup {g.from}
<1> acked \subseteq Monitors BY DEF ReadTypes
<1>same. SameMonitors /\ read' = read /\ (mon[m].leads => Recovered(m))
  BY DEF TakeConfirmed, vars, SameMonitors, AfterRecovery
<1>vouch. \A r \in read : \A n \in acked : Serves(m, conf[m].started, r) => Vouches(n, m, r) BY <1>g DEF Vouches
<1> HIDE DEF acked
<1> USE <1>same DEF SameMonitors, Types, ReadTypes
\* The sender has vouched by its reply already.
<1>1. CASE Counts(acked)
  <2>does. /\ notes' = notes /\ ConfShape'
           /\ \A n \in Monitors : /\ conf'[n].ackedBy = IF n = m THEN acked ELSE conf[n].ackedBy
                                  /\ conf'[n].started = conf[n].started /\ conf'[n].done = conf[n].done
                                  /\ conf'[n].owed = conf[n].owed
    <3> HIDE DEF Types, ReadTypes
    <3>1. ConfShape' BY <1>1 DEF ConfShape
    <3> QED BY <1>1, <3>1 DEF ConfShape
  <2> USE <2>does
  <2>1. ReadTypes' /\ Numbers' BY DEF Numbers
  <2>2. AfterRecovery' /\ RepliesAreTrue' /\ ConfirmedKnows' BY DEF AfterRecovery, Recovered, RepliesAreTrue, ConfirmedKnows
  <2>3. \A r \in read : \A n, k \in Monitors : Vouches(n, k, r)' => Vouches(n, k, r)
    <3> HIDE DEF Types, ReadTypes
    <3>1. \A k \in Monitors : \A number, r : Serves(k, number, r)' => Serves(k, number, r) BY DEF Serves
    <3> QED BY <3>1, <1>vouch DEF Vouches
  <2> QED BY <2>1, <2>2, <2>3, FewerVouch
\* A majority has vouched for a leader; a peon has its leader's reply.
<1>2. CASE Ends(acked)
  <2>due. \A p \in due : p \in Monitors /\ conf[m].owed[p].after <= conf[m].started OBVIOUS
  <2> HIDE DEF due
  <2>notes. \A h \in notes' : \/ h \in notes
                              \/ /\ h.op = "Confirmed" /\ h.from = m /\ h.to \in due /\ h.epoch = mon[m].epoch
                                 /\ h.number = conf[m].owed[h.to].number /\ DOMAIN h = NoteFields
    BY <1>2 DEF Note, NoteFields
  <2>does. /\ ConfShape'
           /\ \A n \in Monitors :
                /\ conf'[n].started = conf[n].started
                /\ conf'[n].done = IF n = m THEN conf[m].started ELSE conf[n].done
                /\ conf'[n].ackedBy = IF n = m THEN {} ELSE conf[n].ackedBy
                /\ \A p \in Monitors : conf'[n].owed[p] = IF n = m /\ p \in due THEN NotOwed ELSE conf[n].owed[p]
    <3> HIDE DEF Types, ReadTypes
    <3>1. conf'[m].owed = [p \in Monitors |-> IF p \in due THEN NotOwed ELSE conf[m].owed[p]] BY <1>2 DEF ConfShape
    <3>2. /\ DOMAIN conf' = Monitors /\ DOMAIN conf'[m] = DOMAIN conf[m]
          /\ conf'[m].started = conf[m].started /\ conf'[m].done = conf[m].started /\ conf'[m].ackedBy = {}
          /\ \A n \in Monitors : n # m => conf'[n] = conf[n]
      BY <1>2 DEF ConfShape
    <3>3. ConfShape' BY <3>1, <3>2, <2>notes DEF ConfShape
    <3> QED BY <3>1, <3>2, <3>3
  <2>knows. \A r \in read : mon[m].leads /\ Serves(m, conf[m].started, r) =>
              r.knows <= mon[m].version /\ (mon[r.at].epoch = mon[m].epoch => r.knows <= mon[r.at].accepted)
    <3>1. mon[m].leads => acked \in Majorities BY <1>2 DEF Majorities
    <3>2. \A r \in read : mon[m].leads /\ Serves(m, conf[m].started, r) => MayConfirm(m, r) BY <3>1, <1>vouch DEF MayConfirm
    <3> QED BY <3>2, Confirms
  <2>g. g.op = "Confirmed" /\ g.to = m /\ g.epoch = mon[m].epoch /\ g.number = conf[m].started BY ONLY <1>g
  <2> USE <2>due, <2>notes, <2>does, NothingOwed
  <2>1. ReadTypes' /\ Numbers'
    <3>1. mon[m].epoch \in Nat /\ mon[m].epoch <= epoch BY DEF InMajority
    <3> HIDE DEF Types
    <3>2. ReadTypes' BY <3>1
    <3>3. \A n \in Monitors : conf'[n].started = conf[n].started BY ONLY <2>does
    <3>4. \A n \in Monitors : conf'[n].done <= conf[n].started BY ONLY ReadTypes, Numbers, <2>does DEF Numbers
    <3>5. ASSUME NEW n \in Monitors, NEW p \in Monitors PROVE conf'[n].owed[p].number <= conf[p].started
      <4>1. conf[p].started \in Nat /\ conf[n].owed[p].number <= conf[p].started BY ONLY ReadTypes, Numbers DEF Numbers
      <4> QED BY ONLY <4>1, <2>does, NothingOwed
    <3>6. \A h \in notes' : /\ h.op = "Confirm" => h.number <= conf[h.from].started
                            /\ h.op = "Confirmed" => h.number <= conf[h.to].started
      BY ONLY Numbers, <2>due, <2>notes DEF Numbers
    <3>7. \A h \in notes' : h.from \in Monitors /\ h.to \in Monitors BY ONLY <3>2
    <3> QED BY ONLY <3>2, <3>3, <3>4, <3>5, <3>6, <3>7 DEF Numbers
  <2>2. AfterRecovery' BY DEF AfterRecovery, Recovered
  <2>3. \A r \in read : \A n, k \in Monitors : Vouches(n, k, r)' => Vouches(n, k, r)
    <3>1. \A r \in read : r.at \in Monitors /\ ~ (0 >= r.needs)
      <4>1. \A r \in read : r.at \in Monitors /\ r.needs \in Nat /\ r.needs > 0 OBVIOUS
      <4> QED BY ONLY <4>1
    <3> HIDE DEF Types, ReadTypes
    <3>2. \A r \in read : \A k \in Monitors : \A number : Serves(k, number, r)' => Serves(k, number, r) BY <3>1 DEF Serves
    <3> QED BY <3>2 DEF Vouches
  <2>4. RepliesAreTrue' BY <2>knows DEF RepliesAreTrue, Serves, AfterRecovery
  <2>5. ConfirmedKnows' BY <2>knows, <2>g DEF ConfirmedKnows, RepliesAreTrue, Serves
  <2> QED BY <2>1, <2>2, <2>3, <2>4, <2>5, FewerVouch
<1> QED BY ONLY <1>g, <1>1, <1>2 DEF acked

-----------------------------------------------------------------------------
(* Elections and values. ReadProof shows that the actions of MonLease have these effects. *)

\* The members of q begin a new epoch; the other monitors keep their state.
Regroups(q) ==
  /\ epoch' = epoch + 1 /\ newest' = newest /\ q \in Majorities
  /\ \A m \in Monitors : IF m \in q THEN mon'[m].epoch = epoch + 1
                         ELSE /\ mon'[m].epoch = mon[m].epoch /\ mon'[m].leads = mon[m].leads /\ mon'[m].again = mon[m].again
                              /\ mon'[m].version = mon[m].version /\ mon'[m].accepted = mon[m].accepted

\* The new leader could get a lease, so it has the newest version; no note is of its epoch.
LEMMA NewQuorumKeeps ==
  ASSUME Facts, LeaseInv, LeaseInv', ReadInv, NEW l \in Monitors, NEW q \in SUBSET Monitors, NewQuorum(l, q), Regroups(q)
  PROVE ReadInv'
<1>does. /\ notes' = notes /\ read' = read /\ ConfShape'
         /\ \A m \in Monitors : IF m \notin q THEN conf'[m] = conf[m]
                                ELSE /\ conf'[m].started = conf[m].started /\ conf'[m].done = 0 /\ conf'[m].ackedBy = {}
                                     /\ \A p \in Monitors : conf'[m].owed[p] = NotOwed
  BY DEF NewQuorum, Unconfirmed, ConfShape
<1> epoch \in Nat /\ newest \in Nat /\ \A m \in Monitors : mon[m].epoch \in Nat /\ mon[m].epoch <= epoch BY DEF Types, InMajority
<1> USE <1>does, NothingOwed DEF Regroups, ReadTypes
<1>0. ReadTypes' OBVIOUS
<1>1. Numbers' BY DEF Numbers
<1>2. AfterRecovery' BY DEF AfterRecovery, Recovered
<1>3. RepliesAreTrue' /\ ConfirmedKnows'
  <2>1. \A g \in notes : g.epoch = mon'[g.to].epoch => g.to \notin q OBVIOUS
  <2>2. \A r \in read : conf'[r.at].done >= r.needs => r.at \notin q
    <3>1. \A m \in Monitors : m \in q => conf'[m].done = 0 OBVIOUS
    <3>2. \A r \in read : r.at \in Monitors /\ r.needs \in Nat /\ r.needs > 0 OBVIOUS
    <3> QED BY ONLY <3>1, <3>2
  <2>3. RepliesAreTrue' BY <2>1 DEF RepliesAreTrue
  <2>4. ConfirmedKnows' BY <2>2 DEF ConfirmedKnows
  <2> QED BY <2>3, <2>4
<1>4. \A r \in read : \A n, k \in Monitors : k \notin q /\ Vouches(n, k, r)' => Vouches(n, k, r) BY DEF Vouches, Serves
<1>5. \A r \in read : \A k \in Monitors : k \notin q /\ MayConfirm(k, r)' => MayConfirm(k, r) BY <1>4 DEF MayConfirm, MajoritySets
<1>6. \A k \in q : MayLease(k)' BY DEF MayLease, Supports
<1>7. \A k \in Monitors : ReadsFrom(k)' \in Nat BY ONLY Types' DEF Types, ReadsFrom
<1>8. \A k \in Monitors : k \notin q => ReadsFrom(k)' = ReadsFrom(k) BY DEF ReadsFrom
<1>9. LeadersKnow' BY <1>5, <1>6, <1>7, <1>8 DEF LeadersKnow, ReadersAreCurrent
<1> QED BY <1>0, <1>1, <1>2, <1>3, <1>9

\* Terms stay, and versions only grow. A leader ends its recovery by a commit.
Advances ==
  /\ epoch' = epoch /\ newest' \in Nat /\ newest' >= newest
  /\ \A m \in Monitors : /\ mon'[m].epoch = mon[m].epoch /\ mon'[m].leads = mon[m].leads
                         /\ mon'[m].version \in Nat /\ mon'[m].version >= mon[m].version
                         /\ mon'[m].accepted \in Nat /\ mon'[m].accepted >= mon[m].accepted
                         /\ mon'[m].again = mon[m].again \/ (~ mon'[m].again /\ mon'[m].version > mon[m].version)

LEMMA AdvanceKeeps == ASSUME Facts, LeaseInv, ReadInv, Advances, UNCHANGED <<conf, notes, read>> PROVE ReadInv'
<1> newest \in Nat /\ \A m \in Monitors : mon[m].version \in Nat /\ mon[m].accepted \in Nat BY DEF Types
<1> USE DEF Advances, ReadTypes
<1>1. ConfShape' /\ ReadTypes' /\ Numbers' /\ AfterRecovery' BY DEF ConfShape, Numbers, AfterRecovery, Recovered
<1>2. RepliesAreTrue' /\ ConfirmedKnows' BY DEF RepliesAreTrue, ConfirmedKnows
<1>3. \A r \in read : \A n, l \in Monitors : Vouches(n, l, r)' => Vouches(n, l, r) BY DEF Vouches, Serves
<1>4. \A r \in read : \A l \in Monitors : MayConfirm(l, r)' => MayConfirm(l, r)
  BY ONLY MajoritySets, <1>3 DEF MayConfirm, MajoritySets
<1>5. \A l \in Monitors : /\ ReadsFrom(l) \in Nat /\ ReadsFrom(l)' \in Nat /\ ReadsFrom(l) <= ReadsFrom(l)'
                          /\ mon'[l].leads = mon[l].leads
  <2> HIDE DEF ReadTypes
  <2> QED BY DEF ReadsFrom
<1>6. read' = read /\ \A r \in read : r.knows \in Nat OBVIOUS
<1>7. LeadersKnow' BY ONLY LeadersKnow, <1>4, <1>5, <1>6 DEF LeadersKnow
<1> QED BY <1>1, <1>2, <1>7

LEMMA ReadInitHolds == ASSUME ReadInit PROVE ReadInv
BY DEF ReadInit, Unconfirmed, NotOwed, ConfShape, ReadTypes, Numbers, AfterRecovery, LeadersKnow, RepliesAreTrue, ConfirmedKnows
=============================================================================
