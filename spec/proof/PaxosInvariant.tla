--------------------------- MODULE PaxosInvariant ---------------------------
(***************************************************************************)
(* An inductive invariant of MonPaxos. It says that the state has a        *)
(* history H that explains it:                                             *)
(*                                                                         *)
(*   H.disk       the disks as they are now                                *)
(*   H.proposals  each <<pn, last, value>> that a leader has proposed      *)
(*   H.votes      each <<monitor, pn, last>> that was accepted on a disk   *)
(*                                                                         *)
(* As in messages, `last` is the version before that of the value. Neither *)
(* epochs nor the order of messages in transit play a part.                *)
(***************************************************************************)
EXTENDS MonPaxos

\* MCPaxosInvariant replaces these by finite sets.
Numbers == Nat
Versions == Nat
Values == Nat

Stores == [first : Nat, lastPn : Nat, acceptedPn : Nat, log : Seq(Nat), accepted : [pn : Nat, value : Nat]]
Messages ==
  [kind : {"message"}, op : STRING, epoch : Nat, to : Int, first : Nat, last : Nat, pn : Nat, uncommittedPn : Nat,
   start : Nat, values : Seq(Nat)]
Writes ==
  [kind : {"promise"}, durable : {TRUE}, pn : Nat, own : BOOLEAN]
  \cup [kind : {"accept"}, durable : {TRUE}, pn : Nat, value : Nat, epoch : Nat]
  \cup [kind : {"learn"}, durable : {FALSE}, values : Seq(Nat)]
Items == Messages \cup Writes

\* The types of those fields of a monitor on which safety depends.
IsMon(s) ==
  /\ \A field \in {"mode", "epoch", "quorum", "store", "lasts", "peers", "uncommitted", "acceptedBy"} : field \in DOMAIN s
  /\ s.epoch \in Nat
  /\ s.peers \in [Ranks -> Nat \cup {NoPeer}]

Owner(pn) == pn % 100
Writing == {"leader.writing", "leader.writing-previous"}
Idle == {"leader.refresh", "leader.active"}

-----------------------------------------------------------------------------
(* Statements about the history that stay true once they are true *)

Proposed(H, pn, last, value) == <<pn, last, value>> \in H.proposals
Voted(H, n, pn, last) == <<n, pn, last>> \in H.votes

\* A majority has voted for a proposal of this value for version v.
Decided(H, v, value) ==
  \E pn \in Numbers : Proposed(H, pn, v - 1, value) /\ \E Q \in Quorums : \A n \in Q : Voted(H, n, pn, v - 1)

DecidedLog(H, log) == log \in Seq(Nat) /\ \A v \in 1 .. Len(log) : Decided(H, v, log[v])

\* Votes and stores are ordered by their last version, and then by the number of the accepted value.
UpTo(l, p, last, pn) == l < last \/ (l = last /\ p <= pn)

\* Monitor n has promised pn, and none of its votes under lower numbers is beyond `last` and `best`.
Replied(H, n, pn, last, best) ==
  /\ pn <= H.disk[n].acceptedPn
  /\ \A p \in Numbers, l \in Versions : Voted(H, n, p, l) /\ p < pn => UpTo(l, p, last, best)

\* A majority has not voted under pn for this version, and never will.
Excluded(H, pn, last) == \E Q \in Quorums : \A n \in Q : pn < H.disk[n].acceptedPn /\ ~ Voted(H, n, pn, last)

\* No other value can be decided for this version under a lower number.
Safe(H, pn, last, value) == \A p \in Numbers : p < pn => Proposed(H, p, last, value) \/ Excluded(H, p, last)

\* The owner of this number has it on disk, or a higher one, and so will never create it again.
IsUsed(H, pn) == \A n \in Ranks : Owner(pn) = n => pn <= H.disk[n].acceptedPn

\* A store of monitor m, on disk or not, has decided values, and at most one more that was proposed under a number that m has
\* promised. A promised number of another monitor is used.
StoreOK(H, m, store) ==
  /\ store \in Stores
  /\ DecidedLog(H, store.log)
  /\ store.accepted.pn <= store.acceptedPn
  /\ store.accepted.pn > 0 <=> store.accepted.value > 0
  /\ store.accepted.pn > 0 => Proposed(H, store.accepted.pn, Last(store), store.accepted.value)
  /\ Owner(store.acceptedPn) = m \/ IsUsed(H, store.acceptedPn)

-----------------------------------------------------------------------------
(* The history: this part is the usual argument for Paxos *)

\* There is one proposal for a number and a version.
OneProposal(H) == \A p \in Numbers, l \in Versions, x, y \in Values : Proposed(H, p, l, x) /\ Proposed(H, p, l, y) => x = y

\* Each proposal is safe, and its number is used.
ProposalsAreSafe(H) ==
  \A p \in Numbers, l \in Versions, x \in Values : Proposed(H, p, l, x) => p > 0 /\ x > 0 /\ IsUsed(H, p) /\ Safe(H, p, l, x)

\* A disk is never behind a vote of its monitor.
DisksCoverVotes(H) ==
  \A n \in Ranks, p \in Numbers, l \in Versions :
    Voted(H, n, p, l) => p > 0 /\ UpTo(l, p, Last(H.disk[n]), H.disk[n].accepted.pn)

\* An accepted value on a disk is a vote.
DisksAreVotes(H) ==
  \A n \in Ranks : H.disk[n].accepted.pn > 0 => Voted(H, n, H.disk[n].accepted.pn, Last(H.disk[n]))

DisksOK(H) == DOMAIN H.disk = Ranks /\ \A n \in Ranks : StoreOK(H, n, H.disk[n])

HistoryOK(H) == OneProposal(H) /\ ProposalsAreSafe(H) /\ DisksCoverVotes(H) /\ DisksAreVotes(H) /\ DisksOK(H)

-----------------------------------------------------------------------------
(* Messages of monitor m *)

\* The values are the decided ones from version `start` to `last`; one more may follow.
Carries(H, start, last, values) ==
  start > 0 => /\ Len(values) >= last + 1 - start
               /\ \A i \in 1 .. last + 1 - start : Decided(H, start + i - 1, values[i])

\* A LAST reports only a proposed value. It gives its receiver all committed values that this one lacks, unless they are
\* trimmed.
LastOK(H, m, msg) ==
  /\ msg.to \in Ranks
  /\ Owner(msg.pn) = m \/ IsUsed(H, msg.pn)
  /\ Carries(H, msg.start, msg.last, msg.values)
  /\ msg.uncommittedPn > 0 =>
       msg.values[Len(msg.values)] \in Nat /\ Proposed(H, msg.uncommittedPn, msg.last, msg.values[Len(msg.values)])
  /\ \/ msg.last <= Last(H.disk[msg.to])
     \/ msg.last < msg.first
     \/ msg.start > 0 /\ (msg.start <= Last(H.disk[msg.to]) + 1 \/ msg.start <= msg.first)

\* What is true of a message from the moment of its creation.
Content(H, m, msg) ==
  /\ msg.op = "COLLECT" => Owner(msg.pn) = m
  /\ msg.op = "LAST" => LastOK(H, m, msg)
  /\ msg.op = "BEGIN" => msg.values[1] \in Nat /\ Proposed(H, msg.pn, msg.last, msg.values[1])
  /\ msg.op = "COMMIT" => Carries(H, msg.start, msg.last, msg.values)

\* What a message says about the store of its sender. A LAST omits the accepted value only if the receiver has that version.
Describes(H, store, msg) ==
  /\ msg.op = "COLLECT" => msg.pn <= store.acceptedPn /\ msg.last <= Last(store)
  /\ msg.op = "ACCEPT" => msg.pn > 0 /\ msg.pn = store.accepted.pn /\ msg.last = Last(store)
  /\ msg.op = "LAST" => /\ msg.pn <= store.acceptedPn
                        /\ \/ UpTo(Last(store), store.accepted.pn, msg.last, msg.uncommittedPn)
                           \/ Last(store) <= msg.last /\ msg.last < Last(H.disk[msg.to])

\* A message in transit has described the disk, so these stay true whatever a crash loses.
Sent(H, m, msg) ==
  /\ Content(H, m, msg)
  /\ msg.op = "COLLECT" => IsUsed(H, msg.pn) /\ msg.last <= Last(H.disk[m])
  /\ msg.op = "ACCEPT" => Voted(H, m, msg.pn, msg.last)
  /\ msg.op = "LAST" => \/ Replied(H, m, msg.pn, msg.last, msg.uncommittedPn)
                        \/ Replied(H, m, msg.pn, msg.last + 1, 0) /\ msg.last < Last(H.disk[msg.to])

InTransit(H, m, n) == { msg \in Messages : msg.to = n /\ Sent(H, m, msg) }
RowOK(H, m, row) == DOMAIN row = Ranks /\ \A n \in Ranks : row[n] \in Seq(InTransit(H, m, n))
NetOK(H, network) == DOMAIN network = Ranks /\ \A m \in Ranks : RowOK(H, m, network[m])

-----------------------------------------------------------------------------
(* The outbox of monitor m *)

IsDurable(item) == IsWrite(item) /\ item.durable
IsCollect(item) == ~ IsWrite(item) /\ item.op = "COLLECT"

\* A store never goes back, and gets no new vote below its promise.
Advances(old, new) ==
  /\ old.acceptedPn <= new.acceptedPn
  /\ UpTo(Last(old), old.accepted.pn, Last(new), new.accepted.pn)
  /\ \/ new.accepted.pn = 0
     \/ new.accepted.pn >= old.acceptedPn
     \/ new.accepted.pn = old.accepted.pn /\ Last(new) = Last(old)

\* A promise is higher than the one before, and a leader's own accept is a new vote. Only a commit is not durable.
Effect(old, w, new) ==
  IF ~ IsDurable(w) THEN new.acceptedPn = old.acceptedPn /\ new.accepted.pn = 0
  ELSE IF w.kind = "promise" THEN old.acceptedPn < new.acceptedPn
  ELSE /\ new.accepted.pn > 0 /\ new.accepted.pn = new.acceptedPn
       /\ w.epoch # 0 => ~ UpTo(Last(new), new.accepted.pn, Last(old), old.accepted.pn)

\* An item fits between these two stores: a write advances the store, and a message describes it.
Fits(H, m, old, item, new) ==
  IF IsWrite(item) THEN new = Written(old, item) /\ StoreOK(H, m, new) /\ Advances(old, new) /\ Effect(old, item, new)
  ELSE new = old /\ item \in Messages /\ Content(H, m, item) /\ Describes(H, old, item)

\* The items lead from one store to another; trail[i] is the store after the first i of them.
IsTrail(H, m, trail, box) == \A i \in 1 .. Len(box) : Fits(H, m, trail[i - 1], box[i], trail[i])
Run(H, m, old, box, new) == \E trail : IsTrail(H, m, trail, box) /\ trail[0] = old /\ trail[Len(box)] = new

\* COLLECTs come directly after a durable write, so the versions that they report are on disk when they leave.
Gated(box) == \A i \in 2 .. Len(box) : IsCollect(box[i]) => IsCollect(box[i - 1]) \/ IsDurable(box[i - 1])

BoxOK(H, m, old, box, new) == box \in Seq(Items) /\ Gated(box) /\ Run(H, m, old, box, new)

-----------------------------------------------------------------------------
(* The memory of monitor m *)

\* A leader has a majority, and a number of its own.
Leads(m, pn, quorum) == m \in quorum /\ quorum \in Quorums /\ pn > 0 /\ Owner(pn) = m

\* While it recovers, it has proposed nothing, and knows the best vote of itself and of those that have replied.
Recovering(H, store, lasts, best) ==
  /\ \A l \in Versions, x \in Values : ~ Proposed(H, store.acceptedPn, l, x)
  /\ best.pn \in Nat /\ best.value \in Nat
  /\ IF best.pn = 0 THEN best = NoUncommitted
     ELSE best.version = Last(store) + 1 /\ Proposed(H, best.pn, Last(store), best.value)
  /\ store.accepted.pn <= best.pn
  /\ \A n \in Ranks : n \in lasts => Replied(H, n, store.acceptedPn, Last(store), best.pn)

\* Between rounds, its quorum has no vote under a lower number for the next version. It has voted for all its proposals.
Ready(H, m, pn, last, quorum) ==
  /\ \A n \in Ranks : n \in quorum => Replied(H, n, pn, last, 0)
  /\ \A l \in Versions, x \in Values : Proposed(H, pn, l, x) => l < last /\ Voted(H, m, pn, l)

\* In a round, the same holds but for the current version, and it counts only votes.
Proposing(H, m, pn, last, quorum, acceptedBy) ==
  /\ \A n \in Ranks : n \in quorum => Replied(H, n, pn, last + 1, 0)
  /\ \A l \in Versions, x \in Values : Proposed(H, pn, l, x) => l = last \/ (l < last /\ Voted(H, m, pn, l))
  /\ \A n \in Ranks : n \in acceptedBy => Voted(H, n, pn, last)

MonOK(H, m, s) ==
  /\ IsMon(s)
  /\ StoreOK(H, m, s.store)
  /\ s.mode \in LeaderModes => Leads(m, s.store.acceptedPn, s.quorum)
  /\ s.mode = "leader.recovering" => Recovering(H, s.store, s.lasts, s.uncommitted)
  /\ s.mode \in Idle => Ready(H, m, s.store.acceptedPn, Last(s.store), s.quorum)
  /\ s.mode \in Updating \/ s.mode \in Writing =>
       /\ s.store.accepted.pn = s.store.acceptedPn
       /\ Proposing(H, m, s.store.acceptedPn, Last(s.store), s.quorum, s.acceptedBy)
  /\ s.mode \in Writing => s.acceptedBy = s.quorum

\* A leader orders the write of a commit before it changes its memory.
Ahead(s) == IF s.mode \in Writing THEN Extend(s.store, <<s.store.accepted.value>>) ELSE s.store

\* The outbox leads from the disk to the memory, and the disk has no version that the memory lacks.
NodeOK(H, m, s, box) == MonOK(H, m, s) /\ BoxOK(H, m, H.disk[m], box, Ahead(s)) /\ Last(H.disk[m]) <= Last(s.store)

-----------------------------------------------------------------------------

\* The observer has seen only decided values, and all versions that a monitor has.
Explains(H) ==
  /\ HistoryOK(H) /\ H.disk = disk
  /\ DOMAIN mon = Ranks /\ DOMAIN outbox = Ranks
  /\ \A m \in Ranks : NodeOK(H, m, mon[m], outbox[m])
  /\ NetOK(H, net)
  /\ DecidedLog(H, chosen)
  /\ \A m \in Ranks : Last(mon[m].store) <= Len(chosen)

Counters == elections \in Nat /\ proposals \in Nat

PaxosInv == Counters /\ \E H : Explains(H)

\* A client is told only of committed versions. This is inductive together with PaxosInv.
AckedIsChosen == acked \in 0 .. Len(chosen)
=============================================================================
