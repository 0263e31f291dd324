---------------------------- MODULE PaxosOutputs ----------------------------
(* The writes and messages of which handlers make their outputs. *)
EXTENDS PaxosOutbox

USE DEF Numbers, Versions, Values

\* These outputs may be appended to any outbox that leads to the old store.
Outputs(H, m, old, out, new) == BoxOK(H, m, old, out, new) /\ (Len(out) > 0 => ~ IsCollect(out[1]))

\* A message that may follow the writes of this store.
MaySend(H, m, store, msg) == msg \in Messages /\ Content(H, m, msg) /\ Describes(H, store, msg)
Allowed(H, m, store, op) == {msg \in Messages : MaySend(H, m, store, msg) /\ msg.op = op}

LEMMA OutputsJoin ==
  ASSUME NEW H, NEW m, NEW old, NEW mid, NEW new, NEW a, NEW b, Outputs(H, m, old, a, mid), Outputs(H, m, mid, b, new)
  PROVE Outputs(H, m, old, a \o b, new)
<1>1. BoxOK(H, m, old, a \o b, new) BY BoxesJoin DEF Outputs
<1>2. a \in Seq(Items) /\ b \in Seq(Items) BY DEF Outputs, BoxOK
<1> QED BY <1>1, <1>2 DEF Outputs

LEMMA NoOutputs == \A H, m, store : Outputs(H, m, store, <<>>, store)
BY RunOfMessages DEF Outputs, BoxOK, Gated

LEMMA OneOutput ==
  ASSUME NEW H, NEW m, NEW old, NEW new, NEW item \in Items, Fits(H, m, old, item, new), ~ IsCollect(item)
  PROVE Outputs(H, m, old, <<item>>, new)
BY RunOfOne DEF Outputs, BoxOK, Gated

LEMMA MessageFits ==
  \A H, m, store, msg : MaySend(H, m, store, msg) => msg \in Items /\ ~ IsWrite(msg) /\ Fits(H, m, store, msg, store)
<1>1. \A msg \in Messages : ~ IsWrite(msg) BY DEF Messages, IsWrite
<1> QED BY <1>1 DEF MaySend, Items, Fits

LEMMA OneMessage ==
  ASSUME NEW H, NEW m, NEW store, NEW msg, MaySend(H, m, store, msg), msg.op # "COLLECT" PROVE Outputs(H, m, store, <<msg>>, store)
BY MessageFits, OneOutput DEF IsCollect

LEMMA ManyMessages ==
  ASSUME NEW H, NEW m, NEW store, NEW op, NEW out \in Seq(Allowed(H, m, store, op))
  PROVE BoxOK(H, m, store, out, store) /\ (op # "COLLECT" => Outputs(H, m, store, out, store))
<1>1. \A i \in 1 .. Len(out) : out[i] \in Items /\ Fits(H, m, store, out[i], store) /\ (IsCollect(out[i]) <=> op = "COLLECT")
  BY MessageFits DEF IsCollect, Allowed
<1>2. out \in Seq(Items) BY <1>1
<1>3. Gated(out) /\ (op # "COLLECT" /\ Len(out) > 0 => ~ IsCollect(out[1])) BY ONLY <1>1, <1>2 DEF Gated
<1>4. Run(H, m, store, out, store) BY <1>1, <1>2, RunOfMessages
<1> QED BY <1>2, <1>3, <1>4 DEF Outputs, BoxOK

LEMMA AscendingIsOfSet == ASSUME NEW set PROVE Ascending(set) \in Seq(Ranks \cap set)
<1> DEFINE all == [i \in 1 .. Size |-> i - 1]
<1>1. all \in Seq(Ranks) BY PaxosAssumptions DEF SizeFits, Ranks
<1>2. Ascending(set) \in Seq(Ranks) /\ \A i \in DOMAIN Ascending(set) : Ascending(set)[i] \in set BY <1>1 DEF Ascending
<1> QED BY <1>2

Broadcast(set, msg) == ToEach(set, LAMBDA n : msg)

LEMMA ManyReceivers ==
  ASSUME NEW H, NEW m, NEW store, NEW set, NEW msg, MaySend(H, m, store, msg), msg.op # "LAST"
  PROVE /\ BoxOK(H, m, store, Broadcast(set, msg), store)
        /\ msg.op # "COLLECT" => Outputs(H, m, store, Broadcast(set, msg), store)
<1> DEFINE To(n) == [msg EXCEPT !.to = n]
           Each(ranks) == [i \in 1 .. Len(ranks) |-> To(ranks[i])]
           Good == Allowed(H, m, store, msg.op)
<1>1. ASSUME NEW n \in Ranks PROVE To(n) \in Good
  <2>1. /\ To(n) \in Messages /\ To(n).op = msg.op /\ To(n).pn = msg.pn /\ To(n).last = msg.last
        /\ To(n).start = msg.start /\ To(n).values = msg.values
    BY DEF MaySend, Messages, Ranks
  <2> HIDE DEF To
  <2> QED BY <2>1 DEF Allowed, MaySend, Content, Describes
<1>2. Broadcast(set, msg) = The({Each(ranks) : ranks \in {Ascending(set)}}) BY ONLY TRUE DEF Broadcast, ToEach
<1> HIDE DEF To, Good
<1>3. Each(Ascending(set)) \in Seq(Good) BY <1>1, AscendingIsOfSet, Ascending(set) \in Seq(Ranks \cap set)
<1> HIDE DEF Each
<1>4. Broadcast(set, msg) \in Seq(Good) BY <1>2, <1>3, TheIsMember
<1> QED BY <1>4, ManyMessages DEF Good

-----------------------------------------------------------------------------
(* Writes *)

LEMMA MaxOfFew ==
  /\ \A a, b \in Int : Max({a, b}) = IF a >= b THEN a ELSE b
  /\ \A a, b, c \in Nat : Max({a, b, c}) \in Nat /\ Max({a, b, c}) >= b
<1>1. ASSUME NEW S, NEW x \in S, \A o \in S : x >= o PROVE Max(S) \in S /\ Max(S) >= x BY <1>1 DEF Max
<1>2. ASSUME NEW a \in Int, NEW b \in Int PROVE Max({a, b}) = IF a >= b THEN a ELSE b
  <2>1. \E x \in {a, b} : x >= a /\ x >= b OBVIOUS
  <2> QED BY <1>1, <2>1
<1>3. ASSUME NEW a \in Nat, NEW b \in Nat, NEW c \in Nat PROVE Max({a, b, c}) \in Nat /\ Max({a, b, c}) >= b
  <2>0. a \in {a, b, c} /\ b \in {a, b, c} /\ c \in {a, b, c} OBVIOUS
  <2>1. \E x \in {a, b, c} : x >= a /\ x >= b /\ x >= c BY <2>0
  <2> QED BY <1>1, <2>1
<1> QED BY <1>2, <1>3

LEMMA FirstIsNumber == ASSUME Facts, NEW first \in Nat, NEW values \in Seq(Nat) PROVE FirstAfter(first, values) \in Nat
<1> DEFINE all == {first, 1} \cup {TrimOf(values[i]) : i \in 1 .. Len(values)}
           Above(x, k) == x >= first /\ x >= 1 /\ \A i \in 1 .. k : x >= TrimOf(values[i])
           S == {k \in 0 .. Len(values) : \E x \in all : Above(x, k)}
<1>1. \A i \in 1 .. Len(values) : TrimOf(values[i]) \in Nat BY DEF TrimOf
<1>2. all \subseteq Nat /\ first \in all /\ 1 \in all /\ \A i \in 1 .. Len(values) : TrimOf(values[i]) \in all BY <1>1
<1>3. \A x : Above(x, Len(values)) => \A o \in all : x >= o OBVIOUS
<1>4. FirstAfter(first, values) = Max(all) BY DEF FirstAfter
<1> HIDE DEF all
<1>5. Above(first, 0) \/ Above(1, 0) OBVIOUS
<1>6. ASSUME NEW k \in 1 .. Len(values), NEW x \in all, Above(x, k - 1) PROVE Above(x, k) \/ Above(TrimOf(values[k]), k)
  BY <1>1, <1>2, <1>6
<1> HIDE DEF Above
<1>7. Inductive(S, Len(values)) BY <1>2, <1>5, <1>6 DEF Inductive
<1>8. \E x \in all : Above(x, Len(values)) BY <1>7, Len(values) \in 0 .. Len(values) DEF Facts, Induction
<1> HIDE DEF S
<1> QED BY <1>2, <1>3, <1>4, <1>8 DEF Max

\* The values are the decided ones for the versions after this store's.
Follows(H, store, values) == values \in Seq(Nat) /\ \A i \in 1 .. Len(values) : Decided(H, Last(store) + i, values[i])

LearnIfAny(values) == IF values = <<>> THEN <<>> ELSE <<Learn(values)>>

LEMMA CommitIsWritten ==
  ASSUME Facts, NEW H, NEW m, NEW store, StoreOK(H, m, store), NEW values, Follows(H, store, values)
  PROVE LET new == Extend(store, values)
        IN  /\ StoreOK(H, m, new) /\ Outputs(H, m, store, LearnIfAny(values), new)
            /\ Last(new) = Last(store) + Len(values) /\ new.acceptedPn = store.acceptedPn
            /\ new = store \/ (Last(new) > Last(store) /\ new.accepted.pn = 0)
<1> DEFINE new == Extend(store, values)
<1>1. store \in Stores /\ Numeric(store) /\ values \in Seq(Nat)
  <2>1. Numeric(store) BY StoreIsNumeric
  <2> QED BY <2>1 DEF StoreOK, Follows
<1>2. CASE values = <<>> BY <1>1, <1>2, NoOutputs DEF Extend, LearnIfAny, Numeric
<1>3. CASE values # <<>>
  <2>1. FirstAfter(store.first, values) \in Nat /\ Len(values) > 0 BY <1>1, <1>3, FirstIsNumber DEF Numeric
  <2>2. /\ new \in Stores /\ new.log = store.log \o values /\ new.acceptedPn = store.acceptedPn
        /\ new.accepted.pn = 0 /\ new.accepted.value = 0
    BY <1>1, <1>3, <2>1 DEF Extend, Stores, Nothing, NoValue
  <2>3. DecidedLog(H, store.log) BY DEF StoreOK
  <2>4. DecidedLog(H, store.log \o values) /\ Last(new) = Last(store) + Len(values)
    <3>1. ASSUME NEW v \in 1 .. Len(store.log \o values), v > Len(store.log) PROVE Decided(H, v, (store.log \o values)[v])
      <4>1. /\ v - Len(store.log) \in 1 .. Len(values) /\ Last(store) + (v - Len(store.log)) = v
            /\ (store.log \o values)[v] = values[v - Len(store.log)]
        BY <1>1, <2>3, <3>1 DEF DecidedLog, Last
      <4> QED BY <4>1 DEF Follows
    <3> QED BY <1>1, <2>2, <2>3, <3>1 DEF DecidedLog, Last
  <2>5. StoreOK(H, m, new) BY <1>1, <2>2, <2>4 DEF StoreOK, Numeric
  <2>6. Learn(values) \in Items /\ IsWrite(Learn(values)) /\ ~ IsDurable(Learn(values)) /\ Written(store, Learn(values)) = new
    BY <1>1 DEF Learn, Items, Writes, IsWrite, IsDurable, Written
  <2>7. Fits(H, m, store, Learn(values), new) BY <1>1, <2>1, <2>2, <2>4, <2>5, <2>6 DEF Fits, Advances, Effect, UpTo, Numeric
  <2> QED BY <1>1, <1>3, <2>1, <2>2, <2>4, <2>5, <2>6, <2>7, OneOutput DEF LearnIfAny, IsCollect, Numeric
<1> QED BY <1>2, <1>3

LEMMA PromiseIsWritten ==
  ASSUME NEW H, NEW m, NEW store, StoreOK(H, m, store), NEW pn \in Nat, pn > store.acceptedPn, Owner(pn) = m \/ IsUsed(H, pn),
         NEW own \in BOOLEAN, NEW new, new = [store EXCEPT !.lastPn = IF own THEN pn ELSE @, !.acceptedPn = pn]
  PROVE /\ StoreOK(H, m, new) /\ Outputs(H, m, store, <<Promise(pn, own)>>, new) /\ IsDurable(Promise(pn, own))
        /\ new.acceptedPn = pn /\ new.accepted = store.accepted /\ Last(new) = Last(store)
<1> DEFINE w == Promise(pn, own)
<1>1. store \in Stores /\ Numeric(store) BY StoreIsNumeric DEF StoreOK
<1>2. new \in Stores /\ new.acceptedPn = pn /\ new.accepted = store.accepted /\ new.log = store.log BY <1>1 DEF Stores
<1>3. w \in Items /\ IsWrite(w) /\ IsDurable(w) /\ w.kind = "promise" /\ w.pn = pn /\ w.own = own
  BY ONLY pn \in Nat, own \in BOOLEAN DEF Promise, Items, Writes, IsWrite, IsDurable
<1>4. Written(store, w) = new
  BY <1>1, <1>3, PaxosAssumptions DEF Written, PromiseNotStored, CephsWrites, Mutant, NoBug, Stores
<1>5. StoreOK(H, m, new) /\ Last(new) = Last(store) BY <1>1, <1>2 DEF StoreOK, Numeric, Last
<1>6. Fits(H, m, store, w, new) BY <1>1, <1>2, <1>3, <1>4, <1>5 DEF Fits, Advances, Effect, UpTo, Numeric
<1> QED BY <1>2, <1>3, <1>5, <1>6, OneOutput DEF IsCollect

LEMMA AcceptIsWritten ==
  ASSUME NEW H, HistoryOK(H), NEW m, NEW store, StoreOK(H, m, store), NEW value \in Nat, NEW e \in Nat,
         Proposed(H, store.acceptedPn, Last(store), value), e # 0 => store.accepted.pn # store.acceptedPn,
         NEW new, new = [store EXCEPT !.accepted = [pn |-> store.acceptedPn, value |-> value]]
  PROVE /\ StoreOK(H, m, new) /\ Outputs(H, m, store, <<Accept(store.acceptedPn, value, e)>>, new)
        /\ new.acceptedPn = store.acceptedPn /\ new.accepted.pn = store.acceptedPn /\ Last(new) = Last(store)
<1> DEFINE pn == store.acceptedPn
           w == Accept(pn, value, e)
<1>1. store \in Stores /\ Numeric(store) BY StoreIsNumeric DEF StoreOK
<1>2. new \in Stores /\ new.acceptedPn = pn /\ new.accepted.pn = pn /\ new.accepted.value = value /\ new.log = store.log
  BY <1>1 DEF Stores
<1>3. w \in Items /\ IsWrite(w) /\ IsDurable(w) /\ w.kind = "accept" /\ w.epoch = e /\ w.pn = pn /\ w.value = value
  <2>1. pn \in Nat BY <1>1 DEF Numeric
  <2> QED BY ONLY <2>1, value \in Nat, e \in Nat DEF Accept, Items, Writes, IsWrite, IsDurable
<1>4. pn > 0 /\ value > 0 BY <1>1 DEF HistoryOK, ProposalsAreSafe, Numeric
<1>5. StoreOK(H, m, new) /\ Last(new) = Last(store) /\ store.accepted.pn <= pn BY <1>1, <1>2, <1>4 DEF StoreOK, Numeric, Last
<1>6. Fits(H, m, store, w, new) BY <1>1, <1>2, <1>3, <1>4, <1>5 DEF Fits, Written, Advances, Effect, UpTo, Numeric
<1> QED BY <1>2, <1>3, <1>5, <1>6, OneOutput DEF IsCollect

-----------------------------------------------------------------------------
(* Committed values in messages *)

LEMMA SharedAreDecided ==
  ASSUME NEW H, NEW m, NEW store, StoreOK(H, m, store), NEW last \in Nat
  PROVE LET shared == Share(store, last)
        IN  /\ shared.start \in Nat /\ shared.values \in Seq(Nat) /\ Carries(H, shared.start, Last(store), shared.values)
            /\ shared.values = <<>> => last >= Last(store) \/ store.first > Last(store)
            /\ shared.values # <<>> => shared.start > 0 /\ (shared.start = last + 1 \/ shared.start = store.first)
<1> DEFINE start == Max({last + 1, store.first})
           values == SubSeq(store.log, start, Last(store))
<1>1. Numeric(store) /\ DecidedLog(H, store.log) BY StoreIsNumeric DEF StoreOK
<1>2. start \in Nat /\ start > 0 /\ (start = last + 1 \/ start = store.first) BY <1>1, MaxOfFew DEF Numeric
<1>3. CASE last >= Last(store) BY <1>3 DEF Share, Carries
<1>4. CASE ~ (last >= Last(store))
  <2>1. Share(store, last).start = start /\ Share(store, last).values = values BY <1>4 DEF Share
  <2> HIDE DEF start
  <2>2. values \in Seq(Nat) /\ Len(values) >= Last(store) + 1 - start BY <1>1, <1>2 DEF DecidedLog, Last
  <2>3. ASSUME NEW i \in 1 .. Last(store) + 1 - start PROVE Decided(H, start + i - 1, values[i])
    <3>1. start + i - 1 \in 1 .. Len(store.log) /\ values[i] = store.log[start + i - 1] BY <1>1, <1>2 DEF DecidedLog, Last
    <3> QED BY <1>1, <3>1 DEF DecidedLog
  <2> HIDE DEF values
  <2> QED BY <1>1, <1>2, <1>4, <2>1, <2>2, <2>3 DEF Carries, Numeric
<1> QED BY <1>3, <1>4

LEMMA NewValuesFollow ==
  ASSUME NEW H, NEW store, Last(store) \in Nat, NEW msg \in Messages, Carries(H, msg.start, msg.last, msg.values)
  PROVE /\ Follows(H, store, NewValues(store, msg))
        /\ msg.start > 0 /\ msg.start <= Last(store) + 1 => msg.last <= Last(store) + Len(NewValues(store, msg))
<1>1. msg.start \in Nat /\ msg.last \in Nat /\ msg.values \in Seq(Nat) BY DEF Messages
<1>2. CASE msg.start = 0 \/ msg.start > Last(store) + 1 \/ msg.last <= Last(store) BY <1>1, <1>2 DEF NewValues, Follows
<1>3. CASE msg.start > 0 /\ msg.start <= Last(store) + 1 /\ msg.last > Last(store)
  <2> DEFINE values == SubSeq(msg.values, Last(store) + 2 - msg.start, msg.last + 1 - msg.start)
  <2>1. NewValues(store, msg) = values BY <1>1, <1>3 DEF NewValues
  <2>2. Len(msg.values) >= msg.last + 1 - msg.start BY <1>3 DEF Carries
  <2>3. values \in Seq(Nat) /\ Len(values) = msg.last - Last(store) BY <1>1, <1>3, <2>2
  <2>4. ASSUME NEW i \in 1 .. Len(values) PROVE Decided(H, Last(store) + i, values[i])
    <3> DEFINE j == Last(store) + i + 1 - msg.start
    <3>1. j \in 1 .. msg.last + 1 - msg.start /\ values[i] = msg.values[j] /\ msg.start + j - 1 = Last(store) + i
      BY <1>1, <1>3, <2>3
    <3> HIDE DEF j, values
    <3> QED BY <1>3, <3>1 DEF Carries
  <2> HIDE DEF values
  <2> QED BY <1>1, <2>1, <2>3, <2>4 DEF Follows
<1> QED BY <1>1, <1>2, <1>3
=============================================================================
