----------------------------- MODULE MCMonSync ------------------------------
(* Properties that MonSync must have, and states that must be reachable. *)
EXTENDS MonSync, TLC

TypeOK ==
  /\ store \in unsynced
  /\ store.last <= Len(log)
  /\ requester.mode \in {"idle", "awaitingCookie", "copying", "applying", "failed"}

\* S10. Whatever a power failure leaves is either marked, or exactly the result of the committed values up to its version.
WholeOrMarked ==
  \A s \in unsynced :
    s.marked \/ /\ s.data = DataAt(s.last)
                /\ \A v \in 1 .. s.last : s.values[v] \in {log[v], None}
                /\ s.last > 0 => s.values[s.last] = log[s.last]

\* A sync never copies a value that is only accepted: its new owner would report it as one that it has accepted itself.
NothingAccepted == \A s \in unsynced : s.marked \/ \A v \in Versions : v > s.last => s.values[v] = None

\* S6. A monitor keeps its own promise, and takes no other.
PromiseStays == \A s \in unsynced : s.promise = "own"

Safety == TypeOK /\ WholeOrMarked /\ NothingAccepted /\ PromiseStays

\* L4. When commits and faults have ended, the requester gets the last version.
FairSpec ==
  Spec /\ WF_vars(Probe \/ HandleProbeReply \/ HandleCookie \/ HandleNoCookie \/ HandleChunk \/ ApplyValues
                    \/ (AbortSync /\ UNCHANGED faults))
       /\ WF_vars(ProvideAgain)
CopyEnds == <>[](store.last = Len(log) /\ ~ store.marked)
-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

\* The keys of a full sync are of no single version.
Witness_Torn == ~ (requester.mode = "copying" /\ providers[requester.cookie].entry >= PromiseAt /\ \A v \in 0 .. Len(log) : store.data # DataAt(v))
\* A value that was only accepted has been copied, and another one is committed in its place.
Witness_Overruled == ~ \E v \in 1 .. Len(log) : store.values[v] \notin {log[v], None}
\* A chunk arrives after its sync was aborted.
Witness_StaleChunk == ~ (requester = Idle /\ replies # <<>> /\ Head(replies).op = "CHUNK")
\* A trim overtakes a sync.
Witness_Overtaken == ~ (requester.mode = "copying" /\ replies # <<>> /\ Head(replies).op = "NO_COOKIE")

\* TLC's registers record which names have been printed.
ASSUME \A i \in 1 .. 4 : TLCSet(i, FALSE)
Reached(i, name, never) == never \/ TLCGet(i) \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_Torn", Witness_Torn)
  /\ Reached(2, "Witness_Overruled", Witness_Overruled)
  /\ Reached(3, "Witness_StaleChunk", Witness_StaleChunk)
  /\ Reached(4, "Witness_Overtaken", Witness_Overtaken)
=============================================================================
