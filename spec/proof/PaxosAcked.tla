----------------------------- MODULE PaxosAcked -----------------------------
(* What a client can rely on after its write was acknowledged. *)
EXTENDS PaxosSafety, PaxosAckSteps

\* A client may have been told that this value is committed as version v.
IsAcked(v, value) == v \in 1 .. acked /\ chosen[v] = value

\* The value is on the disks of a majority, and no monitor has committed another one as version v.
IsInLog(v, value) ==
  /\ v \in 1 .. Len(chosen) /\ chosen[v] = value
  /\ Majority({ m \in Ranks : Holds(disk[m], v, chosen[v]) })
  /\ \A m \in Ranks : \A store \in {mon[m].store, disk[m]} : v <= Last(store) => store.log[v] = value

LEMMA PrefixAgrees ==
  ASSUME NEW a \in Seq(Nat), NEW b \in Seq(Nat), IsPrefix(a, b) PROVE Len(a) <= Len(b) /\ \A v \in 1 .. Len(a) : a[v] = b[v]
BY DEF IsPrefix

LEMMA StoreHasLog == \A H, m, store : StoreOK(H, m, store) => "log" \in DOMAIN store /\ store.log \in Seq(Nat)
BY DEF StoreOK, Stores

LEMMA AckedStays ==
  ASSUME Facts, PaxosInv, AckedIsChosen, [LooseNext]_vars
  PROVE PaxosInv' /\ AckedIsChosen' /\ \A v, value : IsAcked(v, value) => IsAcked(v, value)'
<1> PaxosInv' /\ IsPrefix(chosen, chosen') BY PaxosNextKeeps
<1> chosen \in Seq(Nat) /\ chosen' \in Seq(Nat) BY DEF PaxosInv, Explains, DecidedLog
<1>1. \A H, m, s, box : NodeOK(H, m, s, box) => HasLog(s) /\ Last(s.store) \in Nat
  BY StoreHasLog DEF NodeOK, MonOK, IsMon, HasLog, Last
<1> LogsAreChosen /\ LogsAreChosen' BY <1>1 DEF PaxosInv, Explains, LogsAreChosen
<1> AcksChosen BY NextAcks
<1> Len(chosen) <= Len(chosen') /\ \A v \in 1 .. Len(chosen) : chosen[v] = chosen'[v] BY PrefixAgrees
<1> QED BY DEF AcksChosen, AckedIsChosen, IsAcked

LEMMA AckedIsInLog == ASSUME Facts, PaxosInv, AckedIsChosen, NEW v, NEW value, IsAcked(v, value) PROVE IsInLog(v, value)
<1> OneValue /\ CommittedIsOnDisks BY PaxosInvariantSuffices
<1> chosen \in Seq(Nat) BY DEF PaxosInv, Explains, DecidedLog
<1> v \in 1 .. Len(chosen) /\ chosen[v] = value BY DEF AckedIsChosen, IsAcked
<1> Majority({ m \in Ranks : Holds(disk[m], v, chosen[v]) })
  BY ONLY CommittedIsOnDisks, v \in 1 .. Len(chosen), WithZenon DEF CommittedIsOnDisks
<1> ASSUME NEW m \in Ranks, NEW store \in {mon[m].store, disk[m]} PROVE v <= Last(store) => store.log[v] = value
  <2> store.log \in Seq(Nat) BY NodeFacts, StoreHasLog DEF PaxosInv, MonOK
  <2> IsPrefix(store.log, chosen) BY DEF OneValue
  <2> QED BY PrefixAgrees DEF Last
<1> QED BY DEF IsInLog
=============================================================================
