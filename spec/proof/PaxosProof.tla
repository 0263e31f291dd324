----------------------------- MODULE PaxosProof -----------------------------
(* MonPaxos commits one value for each version and loses none, under the assumptions of PaxosAssumptions. *)
EXTENDS PaxosAcked, PaxosFacts

\* As in the module TLAPS, whose other definitions would slow down each step.
WithLS4 == TRUE (*{ by (prover:"ls4") }*)

THEOREM LoosePaxosIsSafe == LooseSpec => [](OneValue /\ CommittedIsOnDisks) /\ ChosenGrows
<1>1. Init => PaxosInv BY PaxosInitHolds
<1>2. PaxosInv /\ [LooseNext]_vars => PaxosInv' /\ [IsPrefix(chosen, chosen')]_vars BY PaxosFactsHold, PaxosNextKeeps
<1>3. PaxosInv => OneValue /\ CommittedIsOnDisks BY PaxosFactsHold, PaxosInvariantSuffices
<1> QED BY <1>1, <1>2, <1>3, WithLS4 DEF LooseSpec, ChosenGrows

THEOREM PaxosIsSafe == Spec => [](OneValue /\ CommittedIsOnDisks) /\ ChosenGrows
<1>1. [Next]_vars => [LooseNext]_vars BY DEF LooseNext
<1> QED BY <1>1, LoosePaxosIsSafe, WithLS4 DEF Spec, LooseSpec

\* In the client's terms: a value that was acknowledged is in the log from then on.
THEOREM AckedStaysInLog == ASSUME NEW v, NEW value PROVE Spec \/ LooseSpec => [](IsAcked(v, value) => []IsInLog(v, value))
<1> DEFINE Inv == PaxosInv /\ AckedIsChosen
           Acked == IsAcked(v, value)
           InLog == IsInLog(v, value)
<1>1. Init => Inv BY PaxosInitHolds DEF Init, AckedIsChosen
<1>2. Inv /\ [LooseNext]_vars => Inv' /\ (Acked => Acked') BY PaxosFactsHold, AckedStays
<1>3. Inv /\ Acked => InLog BY PaxosFactsHold, AckedIsInLog
<1>4. [Next]_vars => [LooseNext]_vars BY DEF LooseNext
<1> QED BY <1>1, <1>2, <1>3, <1>4, WithLS4 DEF Spec, LooseSpec
=============================================================================
