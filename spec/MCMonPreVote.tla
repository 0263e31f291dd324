---------------------------- MODULE MCMonPreVote ----------------------------
(* Properties that MonPreVote must have, and states that must be reachable. *)
EXTENDS MonPreVote, TLC

Plans == [members : SUBSET Ranks, barred : SUBSET Ranks, grade : Down .. Good, isSettled : BOOLEAN]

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
  \A m \in Ranks \ Disallowed : Majority(Heard(m)) => Cardinality(SitesOf(Heard(m))) <= Cardinality(SitesOf(members))

SomeoneCanLead(grade) == \E m \in Ranks \ Disallowed : Majority(ReachedBy(m, grade)) /\ ServeMostSites(ReachedBy(m, grade))

\* All members follow one leader over links of this grade or better, and no other monitor is in a quorum.
HasOneQuorum(grade) ==
  \E m \in Ranks : /\ IsLeader(m) /\ mon[m].quorum \subseteq ReachedBy(m, grade) /\ ServeMostSites(mon[m].quorum)
                   /\ \A n \in Ranks : IF n \in mon[m].quorum THEN mon[n] = mon[m] ELSE ~ IsInQuorum(n)

\* If an eligible monitor reaches a majority, there is eventually one quorum, for ever: between two quorums lies a state with
\* none. It serves as many sites as possible, and has a faulty link only if every such quorum has one.
OneQuorumInTheEnd == <>[] \A grade \in {Faulty, Recovering} : SomeoneCanLead(grade) => HasOneQuorum(grade)

\* If all links are good, the lowest eligible rank eventually leads all monitors, as in Ceph.
BestLeadsInTheEnd ==
  <>[] ((\A m \in Ranks : ReachedBy(m, Good) = Ranks) => \A m \in Ranks : mon[m] = Member(Min(Ranks \ Disallowed), Ranks))

-----------------------------------------------------------------------------
(* Reachability: a model that names one of these must violate it, which proves that it reaches the state *)

Witness_HighestRankLeadsAll == mon[Size - 1] # Member(Size - 1, Ranks)
Witness_WithdrawnBesideQuorum == ~ (HasOneQuorum(Good) /\ \E m \in Ranks : mode[m] = "withdrawn")
Witness_OutsiderRejected ==
  ~ \E m \in Ranks : IsInQuorum(m) /\ \E n \in Heard(m) \ mon[m].quorum : IsCandidate(n) /\ ~ Accepts(m, n)

ASSUME \A i \in 1 .. 3 : TLCSet(i, FALSE)
Reached(i, name, never) == never \/ TLCGet(i) \/ (TLCSet(i, TRUE) /\ PrintT(name))
Reachability ==
  /\ Reached(1, "Witness_HighestRankLeadsAll", Witness_HighestRankLeadsAll)
  /\ Reached(2, "Witness_WithdrawnBesideQuorum", Witness_WithdrawnBesideQuorum)
  /\ Reached(3, "Witness_OutsiderRejected", Witness_OutsiderRejected)
=============================================================================
