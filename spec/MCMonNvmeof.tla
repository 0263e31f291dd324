----------------------------- MODULE MCMonNvmeof -----------------------------
(* Properties that MonNvmeof must have. *)
EXTENDS MonNvmeof

TypeOK ==
  \A g \in Gateways :
    /\ gw[g].availability \in {"created", "available", "unavailable", "deleting", "removed"}
    /\ gw[g].mode \in [Gateways -> Serving \cup {"standby", "waitFailback", "ownerWaitFailback"}]
    /\ IsAvailable(gw, g) \/ GroupsIn(gw, g, {"standby"}) = Gateways

\* No two gateways can write for one ANA group.
OneWriter == \A g, h \in Gateways : g # h => gw[g].writes \cap gw[h].writes = {}

\* The reason: the leader knows all that a gateway may write for.
WritersAreKnown == \A g \in Gateways : gw[g].writes \subseteq Served(gw, g) \cup gw[g].unreleased

\* Beacons arrive and the leader ticks. A silent gateway need not restart, and a deleted one need not be drained.
Progress ==
  \E g \in Gateways :
    Beacon(g) \/ BeaconTimeout(g) \/ Failover(g) \/ Failback(g) \/ \E a \in Gateways : FailbackTimeout(g, a)
LiveSpec == Spec /\ WF_vars(Progress)

\* While a gateway is available, each ANA group gets one: its owner, if that is available.
ServedInTheEnd ==
  <>[] \A a \in Members(gw) :
         (\E g \in Gateways : IsHeard(g)) => \E g \in InMode(gw, a, "active") : IsHeard(g) /\ (IsHeard(a) => g = a)
=============================================================================
