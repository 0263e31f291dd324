----------------------------- MODULE MCMonBeacon -----------------------------
(* Properties that MonBeacon must have. Useful time is time in which a quorum hears some MDS; for the other kinds, all time in a quorum. *)
EXTENDS MonBeacon

TypeOK ==
  /\ last \in {"beacon", "nothing", "election"}
  /\ stored \in [silent : 0 .. Grace, unheard : 0 .. Longest]

\* A daemon is removed only after a whole grace period of useful time, or if Ceph's rule has removed it too.
Kept == isRemoved => ceph.hasRemoved \/ past.useful >= (IF past.isHeard THEN GraceIf(isWhole) ELSE Longest)

\* A silent daemon is removed within a bound of useful time, however many elections there are.
Replaced == past.useful <= Long + Longest

(* It is removed no later than under Ceph's rule. The exceptions: while a monitor is missing, a daemon that this quorum has not heard *)
(* gets CephElection more. A brief stall costs its own length, what was not committed, and the wait for a beacon of another MDS. For  *)
(* an OSD it restarts the timeout, like an election of Ceph's.                                                                        *)
NotLater ==
  /\ CephIsDue(ceph, ceph.counted) /\ IsUseful(last = "beacon")
  /\ isHeard \/ (IF isWhole THEN Kind # "osd" \/ ceph.counted >= Long ELSE term >= Longest)
  => isRemoved
=============================================================================
