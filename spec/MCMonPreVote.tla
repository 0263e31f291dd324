---------------------------- MODULE MCMonPreVote ----------------------------
(* Properties that MonPreVote must have, and states that must be reachable. *)
EXTENDS MonPreVote, TLC

Plans == [members : SUBSET Ranks, barred : SUBSET Ranks, isSettled : BOOLEAN]

TypeOK ==
  \A m \in Ranks : /\ report[m].offer \in Plans /\ report[m].plan \in Plans
                   /\ mode[m] \in DOMAIN EventTo
                   /\ mon[m] \in [leader : Ranks \cup {None}, quorum : SUBSET Ranks, barred : SUBSET Ranks]

WithdrawnOnlyProbes == \A m \in Ranks : mode[m] = "withdrawn" => IsProbing(m)
DisallowedNeverLeads == \A m \in Disallowed : ~ IsLeader(m)

-----------------------------------------------------------------------------
(* Liveness *)

\* Some enabled step is taken, and repeated elections do not keep a monitor from reporting, or a supported offer from
\* settling. The last two are SF_vars(\E m : Report(m)) and the same for Settle, in a form that TLC evaluates faster.
IsFairTo(action) ==
  \/ <>[] ~ (HaveActed /\ \E m \in Ranks : due[m] = action)
  \/ []<> <<\E m \in Ranks : due[m] = action /\ report'[m] # report[m]>>_vars

Progresses == []<> <<TRUE>>_vars \/ []<> ~ ENABLED Next

LiveSpec == Spec /\ Progresses /\ IsFairTo("Report") /\ IsFairTo("Settle")

\* No quorum is possible that serves more sites than these monitors do.
ServeMostSites(members) ==
  \A m \in Ranks \ Disallowed : Majority(Reach(m)) => Cardinality(SitesOf(Reach(m))) <= Cardinality(SitesOf(members))

CanLead(m) == m \notin Disallowed /\ Majority(Reach(m))

\* All members follow one leader that reaches them, and no other monitor is in a quorum.
HasOneQuorum ==
  \E m \in Ranks : /\ IsLeader(m) /\ mon[m].quorum \subseteq Reach(m) /\ ServeMostSites(mon[m].quorum)
                   /\ \A n \in Ranks : IF n \in mon[m].quorum THEN mon[n] = mon[m] ELSE ~ IsInQuorum(n)

\* If an eligible monitor reaches a majority, there is eventually one quorum, for ever: between two quorums lies a state with
\* none. It serves as many sites as possible.
OneQuorumInTheEnd == <>[] \A m \in Ranks : CanLead(m) => HasOneQuorum

\* If nothing fails, the lowest eligible rank eventually leads all monitors, as in Ceph.
BestLeadsInTheEnd ==
  <>[] ((\A m \in Ranks : Reach(m) = Ranks) => \A m \in Ranks : mon[m] = Member(Min(Ranks \ Disallowed), Ranks))

-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

Witness_HighestRankLeadsAll == mon[Size - 1] # Member(Size - 1, Ranks)
Witness_WithdrawnBesideQuorum == ~ (HasOneQuorum /\ \E m \in Ranks : mode[m] = "withdrawn")
Witness_OutsiderRejected ==
  ~ \E m \in Ranks : IsInQuorum(m) /\ \E n \in Heard(m) \ mon[m].quorum : IsCandidate(n) /\ ~ Accepts(m, n)

ASSUME \A i \in 1 .. 3 : TLCSet(i, FALSE)
Reached(i, name, never) == never \/ TLCGet(i) \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_HighestRankLeadsAll", Witness_HighestRankLeadsAll)
  /\ Reached(2, "Witness_WithdrawnBesideQuorum", Witness_WithdrawnBesideQuorum)
  /\ Reached(3, "Witness_OutsiderRejected", Witness_OutsiderRejected)
=============================================================================
