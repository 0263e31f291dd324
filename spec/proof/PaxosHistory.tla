---------------------------- MODULE PaxosHistory ----------------------------
(* How a history grows: by a proposal, or by writes that reach a disk. A version has only one decided value. *)
EXTENDS PaxosAssumptions

USE DEF Numbers, Versions, Values

\* What arithmetic needs to know of a store.
Numeric(store) ==
  /\ Last(store) \in Nat /\ store.first \in Nat /\ store.lastPn \in Nat /\ store.acceptedPn \in Nat
  /\ store.accepted.pn \in Nat /\ store.accepted.value \in Nat

NumericDisks(H) == \A n \in Ranks : Last(H.disk[n]) \in Nat /\ H.disk[n].acceptedPn \in Nat /\ H.disk[n].accepted.pn \in Nat

\* History J continues H.
Grows(H, J) ==
  /\ NumericDisks(H) /\ NumericDisks(J)
  /\ \A n \in Ranks : H.disk[n].acceptedPn <= J.disk[n].acceptedPn /\ Last(H.disk[n]) <= Last(J.disk[n])
  /\ \A p, l, x : Proposed(H, p, l, x) => Proposed(J, p, l, x)
  /\ \A n, p, l : Voted(H, n, p, l) => Voted(J, n, p, l)
  /\ \A n, p, l : Voted(J, n, p, l) => Voted(H, n, p, l) \/ p >= H.disk[n].acceptedPn

NoneBy(H, J, n) == \A p, l, x : Proposed(J, p, l, x) /\ Owner(p) = n => Proposed(H, p, l, x)

\* It does so by a step of monitor m.
Continues(H, J, m) ==
  /\ HistoryOK(J) /\ Grows(H, J)
  /\ \A n \in Ranks : n # m => J.disk[n] = H.disk[n] /\ NoneBy(H, J, n)

LEMMA StoreIsNumeric == \A H, m, store : StoreOK(H, m, store) => Numeric(store)
BY DEF StoreOK, Stores, Numeric, Last

LEMMA DisksAreNumeric == ASSUME NEW H, HistoryOK(H) PROVE NumericDisks(H)
BY StoreIsNumeric DEF HistoryOK, DisksOK, NumericDisks, Numeric

LEMMA ContinuesItself == ASSUME NEW H, NEW m, HistoryOK(H) PROVE Continues(H, H, m) /\ Grows(H, H)
BY DisksAreNumeric DEF Continues, Grows, NoneBy, NumericDisks

-----------------------------------------------------------------------------
(* What stays true *)

LEMMA DecidedStays == ASSUME NEW H, NEW J, Grows(H, J) PROVE \A v, x : Decided(H, v, x) => Decided(J, v, x)
BY DEF Grows, Decided

LEMMA UsedStays == ASSUME NEW H, NEW J, Grows(H, J) PROVE \A p \in Nat : IsUsed(H, p) => IsUsed(J, p)
BY DEF Grows, IsUsed, NumericDisks

LEMMA RepliedStays ==
  ASSUME NEW H, NEW J, Grows(H, J)
  PROVE \A n \in Ranks, p \in Nat : \A l, b : Replied(H, n, p, l, b) => Replied(J, n, p, l, b)
BY DEF Grows, Replied, NumericDisks

LEMMA SafeStays == ASSUME Facts, NEW H, NEW J, Grows(H, J) PROVE \A p, l, x : Safe(H, p, l, x) => Safe(J, p, l, x)
<1>1. ASSUME NEW p \in Nat, NEW l, Excluded(H, p, l) PROVE Excluded(J, p, l)
  <2>1. PICK Q \in Quorums : \A n \in Q : p < H.disk[n].acceptedPn /\ ~ Voted(H, n, p, l) BY <1>1 DEF Excluded
  <2>2. Q \subseteq Ranks BY DEF Facts, QuorumsAreRanks
  <2>3. \A n \in Q : p < J.disk[n].acceptedPn /\ ~ Voted(J, n, p, l) BY <2>1, <2>2 DEF Grows, NumericDisks
  <2> QED BY <2>3 DEF Excluded
<1> QED BY <1>1 DEF Safe, Grows

LEMMA StoreStays == ASSUME NEW H, NEW J, Grows(H, J) PROVE \A m, store : StoreOK(H, m, store) => StoreOK(J, m, store)
BY DecidedStays, UsedStays, StoreIsNumeric DEF StoreOK, DecidedLog, Grows, Numeric

LEMMA MessageStays ==
  ASSUME NEW H, NEW J, Grows(H, J), NEW m \in Ranks, NEW msg \in Messages, Content(H, m, msg)
  PROVE /\ Content(J, m, msg)
        /\ Sent(H, m, msg) => Sent(J, m, msg)
        /\ \A store : Describes(H, store, msg) => Describes(J, store, msg)
<1>1. msg.pn \in Nat /\ msg.last \in Nat /\ msg.start \in Nat BY DEF Messages
<1>2. Carries(H, msg.start, msg.last, msg.values) => Carries(J, msg.start, msg.last, msg.values)
  BY DecidedStays DEF Carries
<1>3. Content(J, m, msg) BY <1>1, <1>2, UsedStays DEF Content, LastOK, Grows, NumericDisks
<1>4. msg.op = "LAST" => msg.to \in Ranks BY DEF Content, LastOK
<1>5. Sent(H, m, msg) => Sent(J, m, msg) BY <1>1, <1>3, <1>4, UsedStays, RepliedStays DEF Sent, Grows, NumericDisks
<1> QED BY <1>1, <1>3, <1>4, <1>5 DEF Describes, Grows, NumericDisks

LEMMA NetStays == ASSUME NEW H, NEW J, Grows(H, J), NEW network, NetOK(H, network) PROVE NetOK(J, network)
<1>1. \A m \in Ranks, n \in Ranks : InTransit(H, m, n) \subseteq InTransit(J, m, n) BY MessageStays DEF InTransit, Sent
<1>2. ASSUME NEW S, NEW T, S \subseteq T, NEW q \in Seq(S) PROVE q \in Seq(T) BY ONLY <1>2, q \in Seq(S)
<1> QED BY <1>1, <1>2 DEF NetOK, RowOK

LEMMA BoxStays ==
  ASSUME NEW H, NEW J, Grows(H, J), NEW m \in Ranks, NEW old, NEW box, NEW new, BoxOK(H, m, old, box, new)
  PROVE BoxOK(J, m, old, box, new)
<1>1. \A a, item, b : Fits(H, m, a, item, b) => Fits(J, m, a, item, b) BY StoreStays, MessageStays DEF Fits
<1>2. \A trail : IsTrail(H, m, trail, box) => IsTrail(J, m, trail, box) BY <1>1 DEF IsTrail
<1> QED BY <1>2 DEF BoxOK, Run

LEMMA MonStays ==
  ASSUME NEW H, NEW J, Grows(H, J), NEW m \in Ranks, NoneBy(H, J, m), NEW s, MonOK(H, m, s) PROVE MonOK(J, m, s)
<1> DEFINE pn == s.store.acceptedPn
           last == Last(s.store)
<1>1. StoreOK(J, m, s.store) /\ pn \in Nat BY StoreStays, StoreIsNumeric DEF MonOK, Numeric
<1>2. ASSUME Owner(pn) = m
      PROVE /\ Recovering(H, s.store, s.lasts, s.uncommitted) => Recovering(J, s.store, s.lasts, s.uncommitted)
            /\ Ready(H, m, pn, last, s.quorum) => Ready(J, m, pn, last, s.quorum)
            /\ Proposing(H, m, pn, last, s.quorum, s.acceptedBy) => Proposing(J, m, pn, last, s.quorum, s.acceptedBy)
  BY <1>1, <1>2, RepliedStays DEF Recovering, Ready, Proposing, Grows, NoneBy
<1> QED BY <1>1, <1>2 DEF MonOK, Leads, LeaderModes, Idle, Updating, Writing

-----------------------------------------------------------------------------
(* Agreement *)

\* A majority that has voted meets every majority that would exclude the proposal. So later proposals have its value.
LEMMA LaterProposalsAgree ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW l \in Nat, NEW p \in Nat, NEW q \in Nat, p <= q, NEW x \in Nat, NEW y \in Nat,
         Proposed(H, p, l, x), Proposed(H, q, l, y), NEW Q \in Quorums, \A n \in Q : Voted(H, n, p, l)
  PROVE x = y
<1>1. ~ Excluded(H, p, l) BY DEF Excluded, Facts, QuorumsMeet
<1>2. Proposed(H, p, l, y) BY <1>1 DEF HistoryOK, ProposalsAreSafe, Safe
<1> QED BY <1>2 DEF HistoryOK, OneProposal

LEMMA DecidedOnce ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW a, NEW b, DecidedLog(H, a), DecidedLog(H, b), NEW v \in 1 .. Len(a), v <= Len(b)
  PROVE a[v] = b[v]
<1>1. v - 1 \in Nat /\ a[v] \in Nat /\ b[v] \in Nat /\ Decided(H, v, a[v]) /\ Decided(H, v, b[v]) BY DEF DecidedLog
<1>2. PICK p \in Nat, P \in Quorums : Proposed(H, p, v - 1, a[v]) /\ \A n \in P : Voted(H, n, p, v - 1) BY <1>1 DEF Decided
<1>3. PICK q \in Nat, Q \in Quorums : Proposed(H, q, v - 1, b[v]) /\ \A n \in Q : Voted(H, n, q, v - 1) BY <1>1 DEF Decided
<1>4. p <= q \/ q <= p OBVIOUS
<1> QED BY <1>1, <1>2, <1>3, <1>4, LaterProposalsAgree

-----------------------------------------------------------------------------
(* The two steps of a history *)

\* A majority has replied, and the value is that of the best vote for this version, if there is one. Each number above that
\* of the best vote is excluded by this majority; for those below, the proposal of the best vote was safe.
LEMMA ProposalIsAdded ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW pn \in Nat, NEW last \in Nat, NEW value \in Nat, value > 0,
         NEW quorum, Leads(m, pn, quorum), \A x \in Nat : ~ Proposed(H, pn, last, x), NEW best \in Nat,
         \A n \in Ranks : n \in quorum => Replied(H, n, pn, last, best), best > 0 => Proposed(H, best, last, value)
  PROVE \E J : /\ Continues(H, J, m) /\ J.disk = H.disk
               /\ \A p, l, x : Proposed(J, p, l, x) <=> Proposed(H, p, l, x) \/ (p = pn /\ l = last /\ x = value)
<1> DEFINE J == [disk |-> H.disk, votes |-> H.votes, proposals |-> H.proposals \cup {<<pn, last, value>>}]
<1>1. /\ J.disk = H.disk /\ \A n, p, l : Voted(J, n, p, l) <=> Voted(H, n, p, l)
      /\ \A p, l, x : Proposed(J, p, l, x) <=> Proposed(H, p, l, x) \/ (p = pn /\ l = last /\ x = value)
  BY ONLY TRUE DEF Proposed, Voted
<1> HIDE DEF J
<1>2. NumericDisks(H) BY DisksAreNumeric
<1>3. Grows(H, J) BY <1>1, <1>2 DEF Grows, NumericDisks
<1>4. Safe(H, pn, last, value)
  <2> SUFFICES ASSUME NEW p \in Nat, p < pn PROVE Proposed(H, p, last, value) \/ Excluded(H, p, last) BY DEF Safe
  <2>1. CASE best > 0 /\ p <= best BY <2>1 DEF HistoryOK, ProposalsAreSafe, Safe
  <2>2. CASE best = 0 \/ p > best
    <3>1. quorum \in Quorums /\ quorum \subseteq Ranks BY DEF Leads, Facts, QuorumsAreRanks
    <3>2. \A n \in Ranks : Voted(H, n, p, last) => p > 0 BY DEF HistoryOK, DisksCoverVotes
    <3>3. \A n \in quorum : p < H.disk[n].acceptedPn /\ ~ Voted(H, n, p, last)
      BY <1>2, <2>2, <3>1, <3>2 DEF Replied, UpTo, NumericDisks
    <3> QED BY <3>1, <3>3 DEF Excluded
  <2> QED BY <2>1, <2>2
<1>5. pn > 0 /\ IsUsed(H, pn) BY DEF Leads, IsUsed, Replied
<1>6. ProposalsAreSafe(J) BY <1>1, <1>3, <1>4, <1>5, UsedStays, SafeStays DEF HistoryOK, ProposalsAreSafe
<1>7. OneProposal(J) BY <1>1 DEF HistoryOK, OneProposal
<1>8. DisksCoverVotes(J) /\ DisksAreVotes(J) /\ DisksOK(J)
  BY <1>1, <1>3, StoreStays DEF HistoryOK, DisksCoverVotes, DisksAreVotes, DisksOK
<1>9. Continues(H, J, m) BY <1>1, <1>3, <1>6, <1>7, <1>8 DEF Continues, HistoryOK, NoneBy, Leads
<1> QED BY <1>1, <1>9

\* The disk of m advances, and its accepted value becomes a vote.
LEMMA DiskAdvances ==
  ASSUME Facts, NEW H, HistoryOK(H), NEW m \in Ranks, NEW store, StoreOK(H, m, store), Advances(H.disk[m], store)
  PROVE \E J : Continues(H, J, m) /\ NoneBy(H, J, m) /\ J.disk = [H.disk EXCEPT ![m] = store] /\ J.disk[m] = store
<1> DEFINE vote == IF store.accepted.pn > 0 THEN {<<m, store.accepted.pn, Last(store)>>} ELSE {}
           J == [disk |-> [H.disk EXCEPT ![m] = store], votes |-> H.votes \cup vote, proposals |-> H.proposals]
<1>1. /\ \A p, l, x : Proposed(J, p, l, x) <=> Proposed(H, p, l, x)
      /\ \A n, p, l : Voted(J, n, p, l) <=> Voted(H, n, p, l) \/ (n = m /\ p = store.accepted.pn /\ p > 0 /\ l = Last(store))
  BY DEF Proposed, Voted
<1>2. J.disk = [H.disk EXCEPT ![m] = store] OBVIOUS
<1> HIDE DEF J
<1>3. DOMAIN J.disk = Ranks /\ J.disk[m] = store /\ \A n \in Ranks : n # m => J.disk[n] = H.disk[n]
  BY <1>2 DEF HistoryOK, DisksOK
<1>4. NumericDisks(H) /\ Numeric(store) BY DisksAreNumeric, StoreIsNumeric
<1>5. Grows(H, J) BY <1>1, <1>3, <1>4 DEF Grows, NumericDisks, Numeric, Advances, UpTo, HistoryOK, DisksAreVotes
<1>6. OneProposal(J) /\ ProposalsAreSafe(J) BY <1>1, <1>5, UsedStays, SafeStays DEF HistoryOK, OneProposal, ProposalsAreSafe
<1>7. DisksCoverVotes(J) BY <1>1, <1>3, <1>4 DEF HistoryOK, DisksCoverVotes, NumericDisks, Numeric, Advances, UpTo
<1>8. DisksAreVotes(J) /\ DisksOK(J) BY <1>1, <1>3, <1>5, StoreStays DEF HistoryOK, DisksAreVotes, DisksOK
<1>9. Continues(H, J, m) /\ NoneBy(H, J, m) BY <1>1, <1>3, <1>5, <1>6, <1>7, <1>8 DEF Continues, HistoryOK, NoneBy
<1> QED BY <1>2, <1>3, <1>9
=============================================================================
