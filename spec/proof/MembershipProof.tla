--------------------------- MODULE MembershipProof --------------------------
(* MonMembership commits one value for each version and replaces none, under the assumptions of MembershipAssumptions. *)
EXTENDS MembershipSafety, MembershipFacts

THEOREM MembershipIsSafe == Spec => [](OneValue /\ LogsAreChosen /\ OneMonmap /\ QuorumHasAll) /\ ChosenGrows
<1>1. Init => MembershipInv BY MembershipFactsHold, MembershipInitHolds
<1>2. MembershipInv /\ [Next]_vars => MembershipInv' /\ [chosen \subseteq chosen']_vars BY MembershipFactsHold, MembershipNextKeeps
<1>3. MembershipInv => OneValue /\ LogsAreChosen /\ OneMonmap /\ QuorumHasAll BY MembershipInvariantSuffices
<1> QED BY <1>1, <1>2, <1>3, WithLS4 DEF Spec, ChosenGrows
=============================================================================
