---------------------------- MODULE MCMonPaxos -----------------------------
(* Properties that MonPaxos must have, and states that must be reachable. *)
EXTENDS MonPaxos, TLC

CONSTANT Schedule  \* selects the possible elections

AnyElection == { <<l, q>> \in Ranks \X Quorums : l \in q }
Pairs == { <<l, q>> \in AnyElection : Cardinality(q) = 2 }
Full == { <<l, Ranks>> : l \in Ranks }

MCElections ==
  CASE Schedule = "one" -> << { <<0, Ranks>> } >>
    [] Schedule = "single" -> << { <<0, {0}>> }, { <<0, {0}>> } >>
    [] Schedule = "two" -> << { <<0, Ranks>> }, AnyElection >>
    [] Schedule = "any" -> << AnyElection, AnyElection >>
    [] Schedule = "pairs" -> << { <<0, {0, 1}>>, <<1, {0, 1}>> }, Pairs >>
    [] Schedule = "three" ->
         << { <<0, {0, 1}>> }, { <<1, {1, 2}>>, <<2, {1, 2}>>, <<2, {0, 2}>> }, AnyElection >>
    [] Schedule = "rivals" -> << { <<0, {0, 1}>> }, { <<2, {1, 2}>> }, { <<1, {0, 1}>>, <<1, Ranks>> } >>
    [] Schedule = "overtaken" -> << { <<0, {0, 1}>> }, { <<0, Ranks>>, <<0, {0, 2}>> } >>
    [] Schedule = "interrupted" -> << { <<0, {0, 1}>> }, { <<1, {0, 1}>> }, { <<0, {0, 1}>> } >>
    [] Schedule = "outnumbered" -> << { <<1, {1, 2}>> }, { <<0, Ranks>> } >>
    [] Schedule = "laggard" -> << { <<0, {0, 1}>> }, { <<0, {0, 2}>>, <<2, {1, 2}>> } >>
    [] Schedule = "forgotten" -> << { <<2, {0, 2}>> }, { <<1, {1, 2}>> }, { <<2, {0, 2}>> } >>

-----------------------------------------------------------------------------
(* Safety *)

Stores == [first : Nat, lastPn : Nat, acceptedPn : Nat, log : Seq(Nat), accepted : [pn : Nat, value : Nat]]
Mons ==
  [mode : Modes, epoch : Nat, leader : Ranks \cup {None}, quorum : SUBSET Ranks, store : Stores,
   lasts : SUBSET Ranks, peers : [Ranks -> Nat \cup {NoPeer}],
   uncommitted : [version : Nat, pn : Nat, value : Nat],
   acceptedBy : SUBSET Ranks, leaseAckedBy : SUBSET Ranks, lease : BOOLEAN]
Messages ==
  [kind : {"message"}, op : {"COLLECT", "LAST", "BEGIN", "ACCEPT", "COMMIT", "LEASE", "LEASE_ACK"}, epoch : Nat,
   to : Ranks, first : Nat, last : Nat, pn : Nat, uncommittedPn : Nat, start : Nat, values : Seq(Nat)]

TypeOK ==
  \A m \in Ranks :
    /\ mon[m] \in Mons
    /\ disk[m] \in Stores
    /\ \A i \in DOMAIN outbox[m] : IsWrite(outbox[m][i]) \/ outbox[m][i] \in Messages
    /\ \A n \in Ranks : \A i \in DOMAIN net[m][n] : net[m][n][i] \in Messages /\ net[m][n][i].to = n
    /\ mon[m].store.first <= Last(mon[m].store)
    /\ disk[m].first <= Last(disk[m])
    /\ mon[m].lasts \subseteq mon[m].quorum
    /\ mon[m].acceptedBy \subseteq mon[m].quorum
    /\ mon[m].leaseAckedBy \subseteq mon[m].quorum

\* So Crash tries every possible number of unfinished writes.
WritesAreFew == \A m \in Ranks : Len(WritesOf(outbox[m])) <= MaxWrites

\* Fields have values only in the modes that use them.
ModesAreWhole ==
  \A m \in Ranks :
    LET s == mon[m]
        updates == {"leader.updating", "leader.updating-previous",
                    "leader.writing", "leader.writing-previous"}
    IN  /\ s.mode = "electing" => s = Electing(s.store)
        /\ s.mode # "electing" => m \in s.quorum /\ s.leader \in s.quorum /\ Majority(s.quorum)
        /\ s.mode \in LeaderModes <=> s.leader = m
        /\ s.mode # "leader.recovering" =>
             s.lasts = {} /\ s.peers = [n \in Ranks |-> NoPeer] /\ s.uncommitted = NoUncommitted
        /\ s.mode \notin updates => s.acceptedBy = {}
        /\ s.mode \in updates => HasAccepted(s.store)
        /\ s.mode # "leader.active" => s.leaseAckedBy = {}

IsPrefix(a, b) == Len(a) <= Len(b) /\ a = SubSeq(b, 1, Len(a))

\* S1: a version has the same value on all monitors, at all times.
OneValue == \A m \in Ranks : IsPrefix(mon[m].store.log, chosen) /\ IsPrefix(disk[m].log, chosen)

Holds(store, v, value) ==
  \/ Last(store) >= v /\ store.log[v] = value
  \/ Last(store) = v - 1 /\ store.accepted.value = value

\* S2: a committed value is on the disks of a majority, whatever crashes lose.
CommittedIsOnDisks ==
  \A v \in 1 .. Len(chosen) : Majority({ m \in Ranks : Holds(disk[m], v, chosen[v]) })

Recovered_ == {"leader.refresh", "leader.active", "leader.updating", "leader.writing"}

\* S2, S5: after recovery, the leader of the newest quorum has all values that were ever committed.
LeaderHasAll ==
  \A m \in Ranks : (mon[m].mode \in Recovered_ /\ mon[m].epoch = Newest) =>
    /\ mon[m].store.log = chosen
    /\ Last(mon[m].store) >= acked

\* S3: a monitor that may serve reads has every version that a client may have seen.
NoStaleRead == \A m \in Ranks : Readable(mon[m]) => Last(mon[m].store) >= exposed

OwnerOf(pn) == pn % 100

\* S6: a leader uses the last proposal number that it created. A number that another monitor has promised is on the disk of
\* the monitor that created it.
NumbersAreOwned ==
  \A m \in Ranks :
    /\ mon[m].mode \in LeaderModes /\ mon[m].quorum # {m} =>
         OwnerOf(mon[m].store.acceptedPn) = m /\ mon[m].store.acceptedPn = mon[m].store.lastPn
    /\ \A n \in Ranks \ {m} :
         OwnerOf(mon[n].store.acceptedPn) = m => mon[n].store.acceptedPn <= disk[m].lastPn

\* S6: a value is accepted under a number that was promised, also after a crash.
AcceptedUnderPromise ==
  \A m \in Ranks : /\ mon[m].store.accepted.pn <= mon[m].store.acceptedPn
                   /\ disk[m].accepted.pn <= disk[m].acceptedPn

\* S6: two leaders never have the same proposal number.
NumbersDiffer ==
  \A m, n \in Ranks : (m # n /\ mon[m].mode \in LeaderModes /\ mon[n].mode \in LeaderModes) =>
    mon[m].store.acceptedPn # mon[n].store.acceptedPn \/ mon[m].store.acceptedPn = 0

\* Whether the next message from m to n is an `op` of n's current epoch.
Arriving(m, n, op) ==
  net[m][n] # <<>> /\ Head(net[m][n]).op = op /\ Head(net[m][n]).epoch = mon[n].epoch

Led(m, n) == mon[n].mode \in PeonModes /\ mon[n].leader = m

\* S7: a leader's messages are handled only by its peons, and a peon's messages only by its leader.
MessagesFitRoles ==
  \A m, n \in Ranks : (net[m][n] # <<>> /\ Head(net[m][n]).epoch = mon[n].epoch) =>
    IF Head(net[m][n]).op \in {"COLLECT", "BEGIN", "COMMIT", "LEASE"} THEN Led(m, n)
    ELSE mon[n].mode \in LeaderModes /\ m \in mon[n].quorum

\* S7: what Ceph's peon asserts about a BEGIN that it does not ignore.
BeginFits ==
  \A m, n \in Ranks : Arriving(m, n, "BEGIN") =>
    LET msg == Head(net[m][n]) IN
      \/ msg.pn < mon[n].store.acceptedPn
      \/ msg.pn = mon[n].store.acceptedPn /\ msg.last = Last(mon[n].store)

\* S7, G13: what Ceph's leader asserts about an ACCEPT that it does not ignore: the leader is updating, not writing, and the
\* sender has not accepted before.
AcceptFits ==
  \A m, n \in Ranks : Arriving(m, n, "ACCEPT") =>
    LET msg == Head(net[m][n])
        s == mon[n]
    IN  \/ msg.pn # s.store.acceptedPn
        \/ msg.last < Last(s.store) - 1
        \/ /\ s.mode \in {"leader.updating", "leader.updating-previous"}
           /\ msg.last = Last(s.store)
           /\ m \notin s.acceptedBy

\* A LAST arrives only while the leader is recovering, even a LAST for an earlier proposal number.
LastFits == \A m, n \in Ranks : Arriving(m, n, "LAST") => mon[n].mode = "leader.recovering"

\* Between Monclave's monitors, the COMMIT that ends a round is sent without its value: the peon has accepted the same value.
CommitIsAccepted ==
  \A m, n \in Ranks : (Arriving(m, n, "COMMIT") /\ Head(net[m][n]).pn # 0) =>
    LET msg == Head(net[m][n])
    IN  /\ msg.last = Last(mon[n].store) + 1
        /\ mon[n].store.accepted = [pn |-> msg.pn, value |-> msg.values[1]]

\* S10: the values of a COMMIT leave no gap after the peon's last version.
CommitFits ==
  \A m, n \in Ranks : Arriving(m, n, "COMMIT") => Head(net[m][n]).start <= Last(mon[n].store) + 1

\* S6, as an action property: the promised and the created proposal number on disk never decrease.
PromisesGrow ==
  [][ \A m \in Ranks : disk[m].acceptedPn <= disk'[m].acceptedPn /\ disk[m].lastPn <= disk'[m].lastPn ]_vars

\* S1, S2, as an action property: committed values stay.
ChosenGrows == [][ IsPrefix(chosen, chosen') ]_vars

-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

Witness_TwoVersions == ~ \E m \in Ranks : mon[m].mode = "leader.active" /\ Last(mon[m].store) = 2
Witness_AllReadable == ~ \A m \in Ranks : Readable(mon[m])
Witness_OfferedAgain == ~ \E m \in Ranks : mon[m].mode = "leader.writing-previous"
\* A leader that does not know of its successor commits.
Witness_StaleLeaderCommits == ~ \E m \in Ranks : mon[m].mode = "leader.refresh" /\ mon[m].epoch < Newest
\* Two active leaders in different epochs.
Witness_TwoLeaders ==
  ~ \E m, n \in Ranks : /\ mon[m].mode = "leader.updating" /\ mon[n].mode \in Recovered_
                        /\ mon[m].epoch < mon[n].epoch
Witness_CatchUp == ~ \E m, n \in Ranks : Arriving(m, n, "COMMIT") /\ Head(net[m][n]).pn = 0
Witness_NothingNewInCommit ==
  ~ \E m, n \in Ranks : Arriving(m, n, "COMMIT") /\ Head(net[m][n]).last <= Last(mon[n].store)
Witness_LeaderLearns ==
  ~ \E m, n \in Ranks : Arriving(m, n, "LAST") /\ Head(net[m][n]).last > Last(mon[n].store)
Witness_HigherNumber ==
  ~ \E m, n \in Ranks : Arriving(m, n, "LAST") /\ Head(net[m][n]).pn > mon[n].store.acceptedPn
Witness_AnswerToOldNumber ==
  ~ \E m, n \in Ranks : Arriving(m, n, "LAST") /\ Head(net[m][n]).pn < mon[n].store.acceptedPn
Witness_UncommittedTold ==
  ~ \E m, n \in Ranks : Arriving(m, n, "LAST") /\ Head(net[m][n]).uncommittedPn > 0
\* A monitor outside any quorum has a committed value only as an accepted one.
Witness_CommitLost ==
  ~ \E m \in Ranks : /\ mon[m].mode = "electing" /\ Last(mon[m].store) < acked
                     /\ mon[m].store.accepted.value = chosen[acked]
Witness_OwnDiskLast ==
  ~ \E m \in Ranks : mon[m].mode = "leader.updating" /\ mon[m].acceptedBy = mon[m].quorum \ {m}
Witness_LeaseOfAnotherVersion ==
  ~ \E m, n \in Ranks : Arriving(m, n, "LEASE") /\ Head(net[m][n]).last # Last(mon[n].store)
\* A monitor is so far behind that the values it needs have been trimmed.
Witness_TooFarBehind ==
  ~ \E m, n \in Ranks :
      \/ Arriving(m, n, "COLLECT") /\ Head(net[m][n]).first > Last(mon[n].store) + 1
      \/ Arriving(m, n, "LAST") /\ Head(net[m][n]).first > Last(mon[n].store) + 1

\* One run checks all witnesses: TLC prints the name of each in the first state that violates it.
ASSUME \A i \in 1 .. 15 : TLCSet(i, FALSE)
Reached(i, name, never) == never \/ TLCGet(i) \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_TwoVersions", Witness_TwoVersions)
  /\ Reached(2, "Witness_AllReadable", Witness_AllReadable)
  /\ Reached(3, "Witness_OfferedAgain", Witness_OfferedAgain)
  /\ Reached(4, "Witness_StaleLeaderCommits", Witness_StaleLeaderCommits)
  /\ Reached(5, "Witness_TwoLeaders", Witness_TwoLeaders)
  /\ Reached(6, "Witness_CatchUp", Witness_CatchUp)
  /\ Reached(7, "Witness_NothingNewInCommit", Witness_NothingNewInCommit)
  /\ Reached(8, "Witness_LeaderLearns", Witness_LeaderLearns)
  /\ Reached(9, "Witness_HigherNumber", Witness_HigherNumber)
  /\ Reached(10, "Witness_AnswerToOldNumber", Witness_AnswerToOldNumber)
  /\ Reached(11, "Witness_UncommittedTold", Witness_UncommittedTold)
  /\ Reached(12, "Witness_CommitLost", Witness_CommitLost)
  /\ Reached(13, "Witness_OwnDiskLast", Witness_OwnDiskLast)
  /\ Reached(14, "Witness_LeaseOfAnotherVersion", Witness_LeaseOfAnotherVersion)
  /\ Reached(15, "Witness_TooFarBehind", Witness_TooFarBehind)

-----------------------------------------------------------------------------
(* Liveness, under weak fairness: as long as any step is possible, one is taken *)

LiveSpec == Spec /\ WF_vars(Next)

Members == { m \in Ranks : mon[m].epoch = Newest }

\* L3: the newest quorum becomes idle: every member has all committed values and can serve reads, and every committed value
\* has been acknowledged.
IsIdle ==
  /\ Majority(Members)
  /\ \A m \in Members : /\ mon[m].mode \in {"leader.active", "peon.active"}
                         /\ mon[m].store.log = chosen
                         /\ chosen # <<>> => Readable(mon[m])
  /\ acked = Len(chosen)
Settles == <>[] IsIdle

\* L3: as long as the quorum lasts, every proposed value is committed and acknowledged.
Commits == \A n \in 1 .. MaxProposals : (proposals >= n) ~> (acked >= n)

\* L6: when the leader of the only quorum has died, its peons leave the quorum.
PeonsNotice ==
  (elections = 1 /\ mon[0].mode = "electing") ~> (\A m \in Ranks : mon[m].mode = "electing")
=============================================================================
