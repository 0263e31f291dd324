----------------------------- MODULE MCMonRead -----------------------------
(* Properties that MonRead must have, and states that must be reachable. *)
EXTENDS MonRead, MCMonLease

\* S3. A read is served with a version that is not older than any that its client knew when it arrived.
NoStaleReply == \A r \in read : MayReply(r) => mon[r.at].version >= r.knows

\* The read is served, although no monitor has ever had a lease.
Witness_Answered == ~ \E r \in read : MayReply(r) /\ r.knows = MaxVersion

ASSUME TLCSet(4, FALSE)
ReadReachability == Reached(4, "Witness_Answered", Witness_Answered)
=============================================================================
