----------------------------- MODULE PaxosOutbox -----------------------------
(* What happens to an outbox: outputs are appended, messages leave, and writes reach the disk. *)
EXTENDS PaxosHistory

USE DEF Numbers, Versions, Values

LEMMA AdvancesIsTransitive ==
  ASSUME NEW a, NEW b, NEW c, Numeric(a), Numeric(b), Numeric(c), Advances(a, b), Advances(b, c) PROVE Advances(a, c)
BY DEF Numeric, Advances, UpTo

LEMMA RunOfOne == ASSUME NEW H, NEW m, NEW old, NEW item, NEW new, Fits(H, m, old, item, new) PROVE Run(H, m, old, <<item>>, new)
<1> DEFINE trail == [i \in 0 .. 1 |-> IF i = 0 THEN old ELSE new]
<1>1. IsTrail(H, m, trail, <<item>>) /\ trail[0] = old /\ trail[Len(<<item>>)] = new BY DEF IsTrail
<1> HIDE DEF trail
<1> QED BY <1>1 DEF Run

LEMMA RunOfMessages ==
  ASSUME NEW H, NEW m, NEW store, NEW box \in Seq(Items), \A i \in 1 .. Len(box) : Fits(H, m, store, box[i], store)
  PROVE Run(H, m, store, box, store)
<1> DEFINE trail == [i \in 0 .. Len(box) |-> store]
<1>1. IsTrail(H, m, trail, box) /\ trail[0] = store /\ trail[Len(box)] = store BY DEF IsTrail
<1> HIDE DEF trail
<1> QED BY <1>1 DEF Run

LEMMA RunsJoin ==
  ASSUME NEW H, NEW m, NEW old, NEW mid, NEW new, NEW a \in Seq(Items), NEW b \in Seq(Items),
         Run(H, m, old, a, mid), Run(H, m, mid, b, new)
  PROVE Run(H, m, old, a \o b, new)
<1>1. PICK t, u : IsTrail(H, m, t, a) /\ t[0] = old /\ t[Len(a)] = mid /\ IsTrail(H, m, u, b) /\ u[0] = mid /\ u[Len(b)] = new
  BY DEF Run
<1> DEFINE trail == [i \in 0 .. Len(a) + Len(b) |-> IF i <= Len(a) THEN t[i] ELSE u[i - Len(a)]]
<1>2. ASSUME NEW i \in 1 .. Len(a \o b) PROVE Fits(H, m, trail[i - 1], (a \o b)[i], trail[i])
  <2>1. CASE i \in 1 .. Len(a)
    <3>1. Fits(H, m, t[i - 1], a[i], t[i]) BY <1>1, <2>1 DEF IsTrail
    <3> QED BY <2>1, <3>1
  <2>2. CASE i - Len(a) \in 1 .. Len(b)
    <3>1. Fits(H, m, u[(i - Len(a)) - 1], b[i - Len(a)], u[i - Len(a)]) BY <1>1, <2>2 DEF IsTrail
    <3>2. trail[i - 1] = u[(i - Len(a)) - 1] /\ trail[i] = u[i - Len(a)] /\ (a \o b)[i] = b[i - Len(a)] BY <1>1, <2>2
    <3> QED BY <3>1, <3>2
  <2> QED BY <2>1, <2>2
<1>3. trail[0] = old /\ trail[Len(a \o b)] = new BY <1>1
<1> HIDE DEF trail
<1>4. IsTrail(H, m, trail, a \o b) BY <1>2 DEF IsTrail
<1> QED BY <1>3, <1>4 DEF Run

LEMMA BoxesJoin ==
  ASSUME NEW H, NEW m, NEW old, NEW mid, NEW new, NEW a, NEW b, BoxOK(H, m, old, a, mid), BoxOK(H, m, mid, b, new),
         Len(b) > 0 /\ IsCollect(b[1]) => Len(a) > 0 /\ IsDurable(a[Len(a)])
  PROVE BoxOK(H, m, old, a \o b, new)
<1>1. a \in Seq(Items) /\ b \in Seq(Items) BY DEF BoxOK
<1>2. ASSUME NEW i \in 2 .. Len(a \o b), IsCollect((a \o b)[i]) PROVE IsCollect((a \o b)[i - 1]) \/ IsDurable((a \o b)[i - 1])
  <2>1. CASE i \in 2 .. Len(a) BY <1>1, <1>2, <2>1 DEF BoxOK, Gated
  <2>2. CASE i = Len(a) + 1 BY <1>1, <1>2, <2>2
  <2>3. CASE i - Len(a) \in 2 .. Len(b)
    <3>1. (a \o b)[i] = b[i - Len(a)] /\ (a \o b)[i - 1] = b[(i - Len(a)) - 1] BY <1>1, <2>3
    <3> QED BY <1>2, <2>3, <3>1 DEF BoxOK, Gated
  <2> QED BY <1>1, <2>1, <2>2, <2>3
<1>3. Gated(a \o b) BY <1>2 DEF Gated
<1> QED BY <1>3, RunsJoin DEF BoxOK

-----------------------------------------------------------------------------
(* Along a trail *)

LEMMA TrailAdvances ==
  ASSUME Facts, NEW H, NEW m, NEW t, NEW box \in Seq(Items), IsTrail(H, m, t, box), StoreOK(H, m, t[0])
  PROVE \A k \in 0 .. Len(box) : StoreOK(H, m, t[k]) /\ Advances(t[0], t[k])
<1> DEFINE S == {k \in 0 .. Len(box) : StoreOK(H, m, t[k]) /\ Advances(t[0], t[k])}
<1>1. 0 \in S BY StoreIsNumeric DEF Advances, UpTo, Numeric
<1>2. ASSUME NEW i \in 1 .. Len(box), i - 1 \in S PROVE i \in S
  <2>1. Fits(H, m, t[i - 1], box[i], t[i]) BY DEF IsTrail
  <2> QED BY <1>2, <2>1, StoreIsNumeric, AdvancesIsTransitive DEF Fits
<1>3. Inductive(S, Len(box)) BY <1>1, <1>2 DEF Inductive
<1> QED BY <1>3 DEF Facts, Induction

LEMMA BoxAdvances ==
  ASSUME Facts, NEW H, NEW m, NEW old, NEW box, NEW new, BoxOK(H, m, old, box, new), StoreOK(H, m, old)
  PROVE StoreOK(H, m, new) /\ Advances(old, new)
<1>1. PICK t : IsTrail(H, m, t, box) /\ t[0] = old /\ t[Len(box)] = new BY DEF BoxOK, Run
<1>2. box \in Seq(Items) /\ Len(box) \in 0 .. Len(box) BY DEF BoxOK
<1> QED BY <1>1, <1>2, TrailAdvances

LEMMA TheIsMember == \A S : \A x \in S : The(S) \in S
BY DEF The

\* Z3 does not see that two equal CHOOSE expressions have one value. The module TLAPS has this pragma too, but slows down each step.
WithZenon == TRUE (*{ by (prover:"zenon") }*)

\* The trail solves the equation of WrittenAll, and is its only solution.
LEMMA TrailIsWritten ==
  ASSUME Facts, NEW H, NEW m, NEW t, NEW box \in Seq(Items), IsTrail(H, m, t, box), NEW n \in 0 .. Len(box)
  PROVE WrittenAll(t[0], box, n) = t[n]
<1> DEFINE Then(store, item) == The({IF IsWrite(item) THEN Written(before, item) ELSE before : before \in {store}})
           Body(f) == [i \in 0 .. n |-> IF i = 0 THEN t[0] ELSE Then(f[i - 1], box[i])]
           after == CHOOSE f : f = Body(f)
<1>1. WrittenAll(t[0], box, n) = after[n] BY ONLY WithZenon DEF WrittenAll
<1>2. ASSUME NEW i \in 1 .. n PROVE Then(t[i - 1], box[i]) = t[i]
  <2>1. i \in 1 .. Len(box) OBVIOUS
  <2>2. Fits(H, m, t[i - 1], box[i], t[i]) BY <2>1 DEF IsTrail
  <2>3. t[i] = IF IsWrite(box[i]) THEN Written(t[i - 1], box[i]) ELSE t[i - 1] BY <2>2 DEF Fits
  <2> QED BY ONLY <2>3, TheIsMember
<1> HIDE DEF Then, after
<1>3. \E f : f = Body(f)
  <2> DEFINE f == [i \in 0 .. n |-> t[i]]
  <2>1. \A i \in 0 .. n : f[i] = IF i = 0 THEN t[0] ELSE Then(f[i - 1], box[i])
    <3> TAKE i \in 0 .. n
    <3>1. i # 0 => i \in 1 .. n /\ f[i - 1] = t[i - 1] OBVIOUS
    <3> QED BY <1>2, <3>1
  <2>2. f = Body(f) BY ONLY <2>1
  <2> HIDE DEF f, Body
  <2> QED BY <2>2
<1>4. after = Body(after)
  <2> HIDE DEF Body
  <2> QED BY <1>3 DEF after
<1> DEFINE S == {i \in 0 .. n : after[i] = t[i]}
<1>5. 0 \in S BY <1>4
<1>6. ASSUME NEW i \in 1 .. n, i - 1 \in S PROVE i \in S
  <2>1. Body(after)[i] = Then(after[i - 1], box[i]) OBVIOUS
  <2> HIDE DEF Body
  <2> QED BY <1>2, <1>4, <1>6, <2>1
<1> HIDE DEF Body
<1>7. Inductive(S, n) /\ n \in Nat /\ n \in 0 .. n BY <1>5, <1>6 DEF Inductive
<1> QED BY <1>1, <1>7 DEF Facts, Induction

LEMMA RestOfBox ==
  ASSUME NEW H, NEW m, NEW t, NEW box \in Seq(Items), IsTrail(H, m, t, box), Gated(box), NEW k \in 0 .. Len(box)
  PROVE BoxOK(H, m, t[k], SubSeq(box, k + 1, Len(box)), t[Len(box)])
<1> DEFINE rest == SubSeq(box, k + 1, Len(box))
           trail == [i \in 0 .. Len(box) - k |-> t[i + k]]
<1>1. rest \in Seq(Items) /\ Len(rest) = Len(box) - k OBVIOUS
<1>2. ASSUME NEW i \in 1 .. Len(rest) PROVE Fits(H, m, trail[i - 1], rest[i], trail[i])
  <2>1. i + k \in 1 .. Len(box) /\ rest[i] = box[i + k] /\ trail[i] = t[i + k] /\ trail[i - 1] = t[(i + k) - 1] BY <1>1
  <2> HIDE DEF rest, trail
  <2> QED BY <2>1 DEF IsTrail
<1>3. ASSUME NEW i \in 2 .. Len(rest) PROVE IsCollect(rest[i]) => IsCollect(rest[i - 1]) \/ IsDurable(rest[i - 1])
  <2>1. i + k \in 2 .. Len(box) /\ rest[i] = box[i + k] /\ rest[i - 1] = box[(i + k) - 1] BY <1>1
  <2> HIDE DEF rest, trail
  <2> QED BY <2>1 DEF Gated
<1>4. trail[0] = t[k] /\ trail[Len(rest)] = t[Len(box)] BY <1>1
<1> HIDE DEF rest, trail
<1>5. IsTrail(H, m, trail, rest) BY <1>2 DEF IsTrail
<1>6. Gated(rest) BY <1>3 DEF Gated
<1> QED BY <1>1, <1>4, <1>5, <1>6 DEF BoxOK, Run, rest

LEMMA WritesOfSequences ==
  /\ WritesOf(<<>>) = <<>>
  /\ \A box \in Seq(Items) : WritesOf(box) \in Seq(Items)
  /\ \A box \in Seq(Items) : \A i \in 1 .. Len(WritesOf(box)) : IsWrite(WritesOf(box)[i])
  /\ \A box, item : WritesOf(Append(box, item)) = IF IsWrite(item) THEN Append(WritesOf(box), item) ELSE WritesOf(box)
BY DEF WritesOf

\* Without its messages, a part of an outbox leads to the same store.
LEMMA WritesOfBox ==
  ASSUME Facts, NEW H, NEW m, NEW t, NEW box \in Seq(Items), IsTrail(H, m, t, box), NEW k \in 0 .. Len(box)
  PROVE BoxOK(H, m, t[0], WritesOf(SubSeq(box, 1, k)), t[k])
<1> DEFINE S == {i \in 0 .. k : Run(H, m, t[0], WritesOf(SubSeq(box, 1, i)), t[i])}
<1>1. 0 \in S
  <2>1. SubSeq(box, 1, 0) = <<>> OBVIOUS
  <2>2. Run(H, m, t[0], <<>>, t[0]) BY DEF Run, IsTrail
  <2> QED BY <2>1, <2>2, WritesOfSequences
<1>2. ASSUME NEW i \in 1 .. k, i - 1 \in S PROVE i \in S
  <2> DEFINE front == SubSeq(box, 1, i - 1)
  <2>1. i \in 1 .. Len(box) /\ front \in Seq(Items) /\ <<box[i]>> \in Seq(Items) OBVIOUS
  <2>2. SubSeq(box, 1, i) = Append(front, box[i]) BY <2>1
  <2>3. Fits(H, m, t[i - 1], box[i], t[i]) BY <2>1 DEF IsTrail
  <2>4. Run(H, m, t[0], WritesOf(front), t[i - 1]) BY <1>2
  <2> HIDE DEF front, S
  <2>5. WritesOf(front) \in Seq(Items) BY <2>1, WritesOfSequences
  <2>6. Run(H, m, t[0], WritesOf(front) \o <<box[i]>>, t[i]) BY <2>1, <2>3, <2>4, <2>5, RunOfOne, RunsJoin
  <2>7. WritesOf(front) \o <<box[i]>> = Append(WritesOf(front), box[i]) BY <2>1, <2>5
  <2>8. Run(H, m, t[0], WritesOf(Append(front, box[i])), t[i]) BY <2>3, <2>4, <2>6, <2>7, WritesOfSequences DEF Fits
  <2> QED BY <2>2, <2>8 DEF S
<1>3. Inductive(S, k) /\ k \in Nat /\ k \in 0 .. k BY <1>1, <1>2 DEF Inductive
<1>4. Run(H, m, t[0], WritesOf(SubSeq(box, 1, k)), t[k]) BY <1>3 DEF Facts, Induction
<1>5. SubSeq(box, 1, k) \in Seq(Items) OBVIOUS
<1> QED BY <1>4, <1>5, WritesOfSequences DEF BoxOK, Gated, IsCollect

-----------------------------------------------------------------------------
(* Messages leave *)

LEMMA GateIsFirst ==
  ASSUME Facts, NEW box \in Seq(Items)
  PROVE /\ FirstDurable(box) \in 0 .. Len(box)
        /\ FirstDurable(box) > 0 => IsDurable(box[FirstDurable(box)])
        /\ \A j \in 1 .. Len(box) : FirstDurable(box) = 0 \/ j < FirstDurable(box) => ~ IsDurable(box[j])
<1> DEFINE IsFirst(i) == IsDurable(box[i]) /\ \A j \in 1 .. i - 1 : ~ IsDurable(box[j])
           S == {i \in 0 .. Len(box) : \A j \in 1 .. i : ~ IsDurable(box[j])}
<1>1. CASE \E i \in 1 .. Len(box) : IsFirst(i)
  <2>1. FirstDurable(box) \in 1 .. Len(box) /\ IsFirst(FirstDurable(box)) BY <1>1 DEF FirstDurable, IsDurable
  <2> QED BY <2>1
<1>2. CASE \A i \in 1 .. Len(box) : ~ IsFirst(i)
  <2>1. Inductive(S, Len(box)) BY <1>2 DEF Inductive
  <2>2. Len(box) \in S
    <3> HIDE DEF S
    <3> QED BY <2>1 DEF Facts, Induction
  <2>3. FirstDurable(box) = 0 BY <2>2 DEF FirstDurable, IsDurable
  <2> QED BY <2>2, <2>3
<1> QED BY <1>1, <1>2

\* A message that describes a store after commits also describes the store before them, unless it is a COLLECT.
LEMMA FrontDescribesDisk ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m, NEW t, NEW box \in Seq(Items), IsTrail(H, m, t, box), Gated(box),
         StoreOK(H, m, t[0]), NEW k \in 1 .. Len(box), \A j \in 1 .. k : ~ IsDurable(box[j]), ~ IsWrite(box[k])
  PROVE box[k] \in Messages /\ Content(H, m, box[k]) /\ Describes(H, t[0], box[k])
<1> DEFINE OnlyCommits(i) == /\ t[i] = t[0] \/ (t[i].acceptedPn = t[0].acceptedPn /\ t[i].accepted.pn = 0)
                             /\ i > 0 /\ IsCollect(box[i]) => t[i] = t[0]
           S == {i \in 0 .. k : OnlyCommits(i)}
<1>1. ASSUME NEW i \in 1 .. k, OnlyCommits(i - 1) PROVE OnlyCommits(i)
  <2>1. i \in 1 .. Len(box) /\ ~ IsDurable(box[i]) /\ (i = 1 \/ (i \in 2 .. Len(box) /\ i - 1 \in 1 .. k)) OBVIOUS
  <2>2. Fits(H, m, t[i - 1], box[i], t[i]) BY <2>1 DEF IsTrail
  <2>3. i # 1 /\ IsCollect(box[i]) => IsCollect(box[i - 1]) BY <2>1 DEF Gated
  <2> QED BY <1>1, <2>1, <2>2, <2>3 DEF Fits, Effect, IsCollect
<1>2. OnlyCommits(0) OBVIOUS
<1> HIDE DEF OnlyCommits
<1>3. Inductive(S, k) /\ k \in Nat /\ k \in 0 .. k BY <1>1, <1>2 DEF Inductive
<1>4. OnlyCommits(k) BY <1>3 DEF Facts, Induction
<1>5. Fits(H, m, t[k - 1], box[k], t[k]) BY DEF IsTrail
<1>6. Numeric(t[0]) /\ Numeric(t[k]) /\ Advances(t[0], t[k]) BY TrailAdvances, StoreIsNumeric, k \in 0 .. Len(box)
<1>7. box[k] \in Messages /\ Content(H, m, box[k]) /\ Describes(H, t[k], box[k]) BY <1>5 DEF Fits
<1>8. box[k].pn \in Nat /\ box[k].last \in Nat /\ box[k].uncommittedPn \in Nat BY ONLY <1>7 DEF Messages
<1> QED BY <1>4, <1>6, <1>7, <1>8 DEF OnlyCommits, IsCollect, Describes, Numeric, Advances, UpTo

LEMMA DescribedDiskIsSent ==
  ASSUME NEW H, HistoryOK(H), NEW m \in Ranks, NEW msg \in Messages, Content(H, m, msg), Describes(H, H.disk[m], msg)
  PROVE Sent(H, m, msg)
<1>1. msg.pn \in Nat /\ msg.last \in Nat /\ msg.uncommittedPn \in Nat BY DEF Messages
<1>2. NumericDisks(H) BY DisksAreNumeric
<1>3. msg.op = "COLLECT" => IsUsed(H, msg.pn) /\ msg.last <= Last(H.disk[m]) BY DEF Content, Describes, IsUsed
<1>4. msg.op = "ACCEPT" => Voted(H, m, msg.pn, msg.last) BY DEF Describes, HistoryOK, DisksAreVotes
<1> QED BY <1>1, <1>2, <1>3, <1>4 DEF Sent, Describes, Replied, HistoryOK, DisksCoverVotes, NumericDisks, UpTo

LEMMA MessagesLeave ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW s, NEW box, NodeOK(H, m, s, box), NEW row, RowOK(H, m, row)
  PROVE NodeOK(H, m, s, Retained(box, FirstDurable(box))) /\ RowOK(H, m, Enqueued(row, box, FirstDurable(box)))
<1> DEFINE gate == FirstDurable(box)
           k == IF gate = 0 THEN Len(box) ELSE gate - 1
           front == SubSeq(box, 1, k)
           rest == SubSeq(box, k + 1, Len(box))
<1>1. box \in Seq(Items) /\ Gated(box) /\ StoreOK(H, m, H.disk[m]) BY DEF NodeOK, BoxOK, HistoryOK, DisksOK
<1>2. PICK t : IsTrail(H, m, t, box) /\ t[0] = H.disk[m] /\ t[Len(box)] = Ahead(s) BY DEF NodeOK, BoxOK, Run
<1>3. /\ gate \in 0 .. Len(box) /\ k \in 0 .. Len(box) /\ (gate > 0 => IsDurable(box[gate]))
      /\ \A j \in 1 .. k : ~ IsDurable(box[j])
  BY <1>1, GateIsFirst
<1>4. BeforeGate(box, gate) = front /\ Retained(box, gate) = WritesOf(front) \o rest
  <2>1. SubSeq(box, 1, Len(box)) = box /\ SubSeq(box, Len(box) + 1, Len(box)) = <<>> BY ONLY <1>1
  <2>2. gate # 0 => (gate - 1) + 1 = gate BY <1>1, <1>3
  <2> QED BY <2>1, <2>2 DEF BeforeGate, Retained
<1>5. Len(rest) > 0 => ~ IsCollect(rest[1]) BY <1>1, <1>3 DEF IsCollect, IsDurable
<1> HIDE DEF k
<1>6. BoxOK(H, m, t[0], WritesOf(front), t[k]) BY <1>1, <1>2, <1>3, WritesOfBox
<1>7. BoxOK(H, m, t[k], rest, t[Len(box)]) BY <1>1, <1>2, <1>3, RestOfBox
<1>8. NodeOK(H, m, s, Retained(box, gate)) BY <1>2, <1>4, <1>5, <1>6, <1>7, BoxesJoin DEF NodeOK
<1> DEFINE Sendable == {item \in Items : IsWrite(item) \/ (item \in Messages /\ Sent(H, m, item))}
<1>9. front \in Seq(Sendable)
  <2>1. ASSUME NEW i \in 1 .. k PROVE box[i] \in Sendable
    <3>1. i \in 1 .. Len(box) /\ box[i] \in Items /\ \A j \in 1 .. i : ~ IsDurable(box[j]) BY <1>1, <1>3
    <3> QED BY <1>1, <1>2, <3>1, FrontDescribesDisk, DescribedDiskIsSent
  <2> HIDE DEF Sendable
  <2> QED BY <1>1, <1>3, <2>1
<1> HIDE DEF front, rest
<1>10. ASSUME NEW n \in Ranks PROVE Enqueued(row, box, gate)[n] \in Seq(InTransit(H, m, n))
  <2>1. \A item \in Sendable : ~ IsWrite(item) /\ item.to = n => item \in InTransit(H, m, n) BY DEF InTransit
  <2>2. row[n] \in Seq(InTransit(H, m, n)) BY DEF RowOK
  <2> HIDE DEF Sendable
  <2>3. BeforeGate(box, gate) \in Seq(Sendable) BY <1>4, <1>9
  <2> QED BY <2>1, <2>2, <2>3 DEF Enqueued
<1>11. DOMAIN Enqueued(row, box, gate) = Ranks BY DEF Enqueued
<1> QED BY <1>8, <1>10, <1>11 DEF RowOK

LEMMA WithoutStaleKeeps == ASSUME NEW H, NEW network, NEW mons, NetOK(H, network) PROVE NetOK(H, WithoutStale(network, mons))
BY DEF NetOK, RowOK, WithoutStale

-----------------------------------------------------------------------------
(* Writes reach the disk *)

LEMMA WritesUpTo ==
  ASSUME Facts, NEW H, NEW m, NEW old, NEW box, NEW new, BoxOK(H, m, old, box, new), StoreOK(H, m, old),
         NEW k \in 1 .. Len(box), IsDurable(box[k])
  PROVE /\ StoreOK(H, m, WrittenAll(old, box, k)) /\ Advances(old, WrittenAll(old, box, k))
        /\ Effect(old, box[k], WrittenAll(old, box, k))
        /\ BoxOK(H, m, WrittenAll(old, box, k), SubSeq(box, k + 1, Len(box)), new)
<1>1. box \in Seq(Items) /\ Gated(box) /\ k \in 0 .. Len(box) /\ k - 1 \in 0 .. Len(box) BY DEF BoxOK
<1>2. PICK t : IsTrail(H, m, t, box) /\ t[0] = old /\ t[Len(box)] = new BY DEF BoxOK, Run
<1>3. WrittenAll(old, box, k) = t[k] BY <1>1, <1>2, TrailIsWritten
<1>4. StoreOK(H, m, t[k]) /\ Advances(old, t[k]) /\ StoreOK(H, m, t[k - 1]) /\ Advances(old, t[k - 1])
  BY <1>1, <1>2, TrailAdvances
<1>5. Fits(H, m, t[k - 1], box[k], t[k]) BY <1>2 DEF IsTrail
<1>6. Effect(old, box[k], t[k]) BY <1>4, <1>5, StoreIsNumeric DEF Fits, Effect, IsDurable, Advances, UpTo, Numeric
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>6, RestOfBox

LEMMA WritesThatACrashKeeps ==
  ASSUME Facts, NEW H, NEW m, NEW old, NEW box, NEW new, BoxOK(H, m, old, box, new), StoreOK(H, m, old),
         NEW k \in Nat, k <= Len(WritesOf(box))
  PROVE StoreOK(H, m, WrittenAll(old, WritesOf(box), k)) /\ Advances(old, WrittenAll(old, WritesOf(box), k))
<1>1. box \in Seq(Items) /\ Len(box) \in 0 .. Len(box) BY DEF BoxOK
<1>2. SubSeq(box, 1, Len(box)) = box BY ONLY <1>1
<1>3. PICK t : IsTrail(H, m, t, box) /\ t[0] = old BY DEF BoxOK, Run
<1>4. BoxOK(H, m, old, WritesOf(box), t[Len(box)]) BY <1>1, <1>2, <1>3, WritesOfBox
<1>5. PICK u : IsTrail(H, m, u, WritesOf(box)) /\ u[0] = old BY <1>4 DEF BoxOK, Run
<1>6. WritesOf(box) \in Seq(Items) /\ k \in 0 .. Len(WritesOf(box)) BY <1>4 DEF BoxOK
<1> QED BY <1>5, <1>6, TrailIsWritten, TrailAdvances
=============================================================================
