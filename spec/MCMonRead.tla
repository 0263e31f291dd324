----------------------------- MODULE MCMonRead -----------------------------
(* Properties that MonRead must have, and states that must be reachable. *)
EXTENDS MonRead, MCMonLease

\* S3. A read is answered with a version that is not older than any that its client knew when it arrived.
NoStaleReply == \A r \in read : MayAnswer(r) => mon[r.at].version >= r.knows

\* The read is answered, although no monitor has ever had a lease.
Witness_Answered == ~ \E r \in read : MayAnswer(r) /\ r.knows = MaxVersion

ASSUME TLCSet(4, FALSE)
ReadReachability == Reached(4, "Witness_Answered", Witness_Answered)
=============================================================================
