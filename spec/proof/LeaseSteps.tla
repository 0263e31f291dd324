----------------------------- MODULE LeaseSteps -----------------------------
(* The actions that ask for leases, give them and let them expire keep LeaseInv. Each proof first says what its action does. *)
EXTENDS LeaseFrames

USE DEF Facts, LeaseInv, Backing

\* The leader guards its own request, and earlier acknowledgements no longer count.
LEMMA AskLeaseKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW length \in Nat, AskLease(l, length) PROVE LeaseInv'
<1>mon. /\ mon[l].leads /\ SameTerms /\ SameValues /\ Notes(l, length)
        /\ \A m \in Monitors : /\ mon'[m].lease = mon[m].lease
                               /\ mon'[m].asked = IF m = l THEN length ELSE mon[m].asked
                               /\ mon'[m].ackedBy = IF m = l THEN {l} ELSE mon[m].ackedBy
  BY DEF AskLease, ExtendedHold, StoredLength, Strict, Mutant, Shape, MonitorFields, SameTerms, SameValues, Notes
<1> DEFINE IsNew(g) == g.op = "LEASE" /\ g.from = l /\ g.to \in Monitors /\ g.epoch = mon[l].epoch /\ g.length = length
           IsOld(g) == \E h \in net : /\ g.op = h.op /\ g.from = h.from /\ g.to = h.to /\ g.epoch = h.epoch
                                      /\ g.length = h.length /\ g.time = h.time
                                      /\ g.newest => h.newest /\ ~ ((l = h.from \/ l = h.to) /\ h.epoch = mon[l].epoch)
<1>old. \A g \in WithOlderLeases(l, length) : DOMAIN g = MessageFields /\ IsOld(g) BY DEF WithOlderLeases, Shape, MessageFields
<1>net. \A g \in net' : DOMAIN g = MessageFields /\ (IsNew(g) \/ IsOld(g))
  <2> HIDE DEF IsOld
  <2> QED BY <1>old DEF AskLease, Relevant, MessageFields, Types
<1>1. Shape' BY <1>net DEF AskLease, Shape, MonitorFields
<1>2. mon[l].epoch > 0 /\ mon[l].epoch <= epoch BY <1>mon DEF Types, Terms, InMajority
<1> USE <1>mon, <1>net, <1>2 DEF SameTerms, Types
<1>3. Types' BY DEF SameValues, Notes, Larger, WaitType
<1>4. LengthCovers' /\ GuardsStay /\ GuardedStays /\ \A ep \in Nat : ep = mon[l].epoch => Guards(l, ep, length)'
  BY <1>3, Noting
<1>5. Roles' BY DEF Roles
<1>6. LeasesAreGuarded' /\ GrantsAreGuarded'
  BY <1>4, NoTimeIsGuarded DEF GuardedStays, LeasesAreGuarded, GrantsAreGuarded, Roles
<1>7. AcksGuard' BY <1>4, NoTimeIsGuarded DEF GuardsStay, AcksGuard, Roles, Terms, InMajority
<1>8. \A n, m \in Monitors : Supports(n, m)' => Supports(n, m) BY DEF Supports
<1>9. NoNewReaders BY <1>8 DEF NoNewReaders, MayLease, HasGrant, MajoritySets
<1> QED BY <1>1, <1>3, <1>4, <1>5, <1>6, <1>7, <1>9, LeaseStep

\* The peon guards the lease before it acknowledges it.
LEMMA OnLeaseKeeps == ASSUME Facts, LeaseInv, NEW msg \in net, msg.op = "LEASE", OnLease(msg) PROVE LeaseInv'
<1>msg. msg.to \in Monitors /\ msg.length \in Nat BY DEF Types
<1>mon. msg.epoch = mon[msg.to].epoch /\ SameTerms /\ SameValues /\ SameLeases /\ Notes(msg.to, msg.length)
  <2> USE <1>msg DEF OnLease, Strict, Mutant, Shape, MonitorFields
  <2>1. msg.epoch = mon[msg.to].epoch /\ SameTerms BY DEF SameTerms
  <2>2. SameValues BY DEF SameValues
  <2>3. SameLeases BY DEF SameLeases, SameLease
  <2>4. mon'[msg.to].hold = ExtendedHold(msg.to, msg.length) /\ mon'[msg.to].length = StoredLength(msg.to, msg.length) OBVIOUS
  <2>5. \A m \in Monitors : m # msg.to => mon'[m] = mon[m] OBVIOUS
  <2> QED BY ONLY Strict, <1>msg, <2>1, <2>2, <2>3, <2>4, <2>5 DEF Notes, ExtendedHold, StoredLength
<1>net. \A g \in net' : \/ g \in net
                        \/ /\ g.op = "LEASE_ACK" /\ g.from = msg.to /\ g.to = msg.from /\ g.epoch = msg.epoch
                           /\ g.newest = msg.newest /\ g.time = 0 /\ g.length = 0 /\ DOMAIN g = MessageFields
  BY DEF OnLease, Relevant, MessageFields
<1>1. Shape' BY <1>msg, <1>net DEF OnLease, Strict, Mutant, Shape, MonitorFields
<1> USE <1>msg, <1>mon, <1>net DEF SameTerms, SameLeases, SameLease, Types
<1>2. Types' BY DEF SameValues, Notes, Larger, WaitType
<1>3. /\ LengthCovers' /\ GuardsStay /\ GuardedStays
      /\ \A ep, t \in Nat : ep = msg.epoch /\ t <= msg.length => Guards(msg.to, ep, t)'
  BY <1>2, Noting
<1>4. Roles' BY DEF Roles
<1>5. LeasesAreGuarded' /\ GrantsAreGuarded'
  BY <1>3, NoTimeIsGuarded DEF GuardedStays, LeasesAreGuarded, GrantsAreGuarded, Roles
<1>6. AcksGuard' BY <1>3, NoTimeIsGuarded DEF GuardsStay, AcksGuard, Roles, Terms, InMajority
<1>7. \A n, m \in Monitors : Supports(n, m)' => Supports(n, m) BY DEF Supports
<1>8. NoNewReaders BY <1>7 DEF NoNewReaders, MayLease, HasGrant, MajoritySets
<1> QED BY <1>1, <1>2, <1>3, <1>4, <1>5, <1>6, <1>8, LeaseStep

\* The monitors that have acknowledged guard the lease, and the leader takes it only if they are a majority.
LEMMA OnAckKeeps == ASSUME Facts, LeaseInv, NEW msg \in net, msg.op = "LEASE_ACK", OnAck(msg) PROVE LeaseInv'
<1>l. PICK l \in Monitors : l = msg.to /\ msg.from \in Monitors /\ msg.time \in Nat BY DEF Types
<1> DEFINE set == mon[l].ackedBy \cup IF msg.newest THEN {msg.from} ELSE {}
<1>set. set \subseteq Monitors /\ \A n \in set : n \in mon[l].ackedBy \/ (n = msg.from /\ msg.newest) BY <1>l DEF Types
<1>mon. /\ msg.epoch = mon[l].epoch /\ net' \subseteq net /\ SameTerms /\ SameValues /\ SameHolds /\ SameLengths
        /\ \A m \in Monitors :
             /\ mon'[m].asked = mon[m].asked
             /\ mon'[m].ackedBy = IF m = l THEN set ELSE mon[m].ackedBy
             /\ mon'[m].lease = IF m = l /\ Majority(set) THEN Larger(mon[m].lease, mon[m].asked) ELSE mon[m].lease
  BY <1>l DEF OnAck, Strict, Mutant, Shape, MonitorFields, SameTerms, SameValues, SameHolds, SameLengths
<1> HIDE DEF set
<1> USE <1>set
<1>1. Shape' BY <1>l DEF OnAck, Shape, MonitorFields
<1>2. \A n \in set : Guards(n, mon[l].epoch, mon[l].asked) /\ (mon[l].asked > 0 => Supports(n, l))
  BY <1>l, <1>mon DEF AcksGuard, Supports
<1>3. Majority(set) => Guarded(mon[l].epoch, mon[l].asked) /\ (mon[l].asked > 0 => MayLease(l))
  <2>1. Majority(set) => set \in Majorities BY DEF Majorities
  <2> QED BY ONLY <1>2, <2>1 DEF Guarded, MayLease
<1> USE <1>mon DEF SameTerms, Types, Larger
<1>4. Types' /\ LengthCovers' BY DEF SameValues, SameHolds, SameLengths, LengthCovers
<1>5. GuardsStay /\ GuardedStays BY <1>4, LongerHolds DEF SameHolds
<1>6. Roles' BY DEF Roles
<1>7. LeasesAreGuarded' /\ GrantsAreGuarded'
  BY <1>3, <1>5, NoTimeIsGuarded DEF GuardedStays, LeasesAreGuarded, GrantsAreGuarded, Roles
<1>8. AcksGuard'
  <2>1. \A n, m \in Monitors : Guards(n, mon[m].epoch, mon[m].asked) => Guards(n, mon[m].epoch, mon[m].asked)'
    BY <1>5, NoTimeIsGuarded DEF GuardsStay, Roles, Terms, InMajority
  <2> QED BY <1>2, <2>1 DEF AcksGuard
<1>9. \A n, m \in Monitors : Supports(n, m)' => Supports(n, m) BY <1>2 DEF Supports
<1>10. NoNewReaders BY <1>3, <1>9 DEF NoNewReaders, MayLease, HasGrant, MajoritySets, Roles
<1> QED BY <1>1, <1>4, <1>6, <1>7, <1>8, <1>10, LeaseStep

\* A grant is not longer than the leader's lease, so the same majority guards it.
LEMMA GrantKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW p \in Monitors, Grant(l, p) PROVE LeaseInv'
<1>t. PICK t \in Nat : t = Granted(mon[l], p) /\ t > 0 /\ t <= mon[l].lease /\ ~ mon[l].again
  <2>1. Granted(mon[l], p) = IF mon[l].again \/ mon[l].lease = 0 THEN 0 ELSE Remaining(mon[l].lease, mon[l].heard[p])
    BY DEF Granted, Strict, Mutant
  <2>2. Granted(mon[l], p) \in Nat \ {0} /\ Granted(mon[l], p) <= mon[l].lease /\ ~ mon[l].again
    BY <2>1 DEF Grant, Remaining, Types, Shape
  <2> QED BY <2>2
<1>mon. mon[l].leads /\ p # l /\ mon' = mon /\ newest' = newest /\ epoch' = epoch BY DEF Grant
<1>net. \A g \in net' : \/ g \in net
                        \/ /\ g.op = "GRANT" /\ g.from = l /\ g.to = p /\ g.epoch = mon[l].epoch
                           /\ g.time = t /\ g.length = 0 /\ DOMAIN g = MessageFields
  BY <1>t DEF Grant, Relevant, Strict, Mutant, MessageFields
<1> USE <1>t, <1>mon, <1>net DEF Types
<1>1. Shape' /\ Types' /\ LengthCovers' /\ SameTerms /\ SameValues
  BY DEF Shape, LengthCovers, SameTerms, SameValues, Terms, InMajority
<1>2. \A n \in Monitors : Guards(n, mon[l].epoch, mon[l].lease) => Guards(n, mon[l].epoch, t)
  <2>1. LeastWait(t) <= LeastWait(mon[l].lease) BY DEF WaitGrows
  <2>2. LeastWait(t) \in Nat /\ LeastWait(mon[l].lease) \in Nat BY DEF WaitType
  <2> QED BY <2>1, <2>2 DEF Guards
<1>3. Guarded(mon[l].epoch, t) BY <1>2 DEF LeasesAreGuarded, Guarded, MajoritySets
<1>4. (\A n, ep, s : Guards(n, ep, s) => Guards(n, ep, s)') /\ (\A ep, s : Guarded(ep, s) => Guarded(ep, s)')
  BY DEF Guards, Guarded
<1>5. Backing' BY <1>3, <1>4 DEF Roles, LeasesAreGuarded, GrantsAreGuarded, AcksGuard, Terms, OneQuorum
<1>6. \A n, m \in Monitors : Supports(n, m)' => Supports(n, m) BY DEF Supports
<1>7. NoNewReaders BY <1>6 DEF NoNewReaders, MayLease, HasGrant, MajoritySets
<1> QED BY <1>1, <1>5, <1>7, LeaseStep

\* The peon's new lease was guarded as a grant.
LEMMA OnGrantKeeps == ASSUME Facts, LeaseInv, NEW msg \in net, msg.op = "GRANT", OnGrant(msg) PROVE LeaseInv'
<1>msg. msg.to \in Monitors /\ msg.time \in Nat BY DEF Types
<1>mon. /\ msg.epoch = mon[msg.to].epoch /\ net' \subseteq net /\ Shape' /\ SameTerms /\ SameValues /\ SameHolds /\ SameLengths
        /\ \A m \in Monitors : /\ mon'[m].asked = mon[m].asked /\ mon'[m].ackedBy = mon[m].ackedBy
                               /\ mon'[m].lease = IF m = msg.to THEN Larger(mon[m].lease, msg.time) ELSE mon[m].lease
  BY <1>msg DEF OnGrant, Shape, MonitorFields, SameTerms, SameValues, SameHolds, SameLengths
<1> USE <1>msg, <1>mon DEF SameTerms, Types, Larger
<1>1. Types' /\ LengthCovers' BY DEF SameValues, SameHolds, SameLengths, LengthCovers
<1>2. GuardsStay /\ GuardedStays BY <1>1, LongerHolds DEF SameHolds
<1>3. Roles' BY DEF Roles
<1>4. LeasesAreGuarded' /\ GrantsAreGuarded'
  BY <1>2, NoTimeIsGuarded DEF GuardedStays, LeasesAreGuarded, GrantsAreGuarded, Roles
<1>5. AcksGuard' BY <1>2, NoTimeIsGuarded DEF GuardsStay, AcksGuard, Roles, Terms, InMajority
<1>6. \A n, m \in Monitors : Supports(n, m)' => Supports(n, m) BY DEF Supports
<1>7. NoNewReaders BY <1>6 DEF NoNewReaders, MayLease, HasGrant, MajoritySets, Roles
<1> QED BY <1>1, <1>3, <1>4, <1>5, <1>7, LeaseStep

\* The invariant does not use `unsure`.
LEMMA LearnRuleKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW p \in Monitors, LearnRule(l, p) PROVE LeaseInv'
<1> USE DEF SameTerms, SameValues, SameHolds, SameLengths, SameLeases, SameLease
<1>1. Shape' /\ SameTerms /\ SameValues /\ SameHolds /\ SameLengths /\ SameLeases /\ net' = net
  BY DEF LearnRule, Shape, MonitorFields
<1>2. Types' /\ LengthCovers' BY <1>1 DEF Types, LengthCovers
<1> QED BY <1>1, <1>2, QuietStep

\* The guard of Lower is LengthCovers for the new length.
LEMMA LowerKeeps == ASSUME Facts, LeaseInv, NEW l \in Monitors, NEW length \in Nat, Lower(l, length) PROVE LeaseInv'
<1> USE DEF SameTerms, SameValues, SameHolds, SameLeases, SameLease
<1>1. /\ Shape' /\ SameTerms /\ SameValues /\ SameHolds /\ SameLeases /\ net' = net
      /\ \A m \in Monitors : mon'[m].length = (IF m = l THEN length ELSE mon[m].length) /\ mon[l].hold[m] <= Wait(length)
  BY DEF Lower, Shape, MonitorFields
<1>2. Types' /\ LengthCovers' BY <1>1 DEF Types, LengthCovers
<1> QED BY <1>1, <1>2, QuietStep

LEMMA StutterKeeps == ASSUME Facts, LeaseInv, UNCHANGED vars PROVE LeaseInv'
<1>1. mon' = mon /\ net' = net /\ newest' = newest /\ epoch' = epoch BY DEF vars
<1>2. Shape' /\ Types' /\ LengthCovers' /\ SameTerms /\ SameValues /\ SameHolds /\ SameLeases
  BY <1>1 DEF Shape, Types, LengthCovers, SameTerms, SameValues, SameHolds, SameLeases, SameLease
<1> QED BY <1>1, <1>2, QuietStep

\* Leases and waits run down together, and WaitOutlasts says that the waits stay long enough.
LEMMA TickKeeps == ASSUME Facts, LeaseInv, Tick PROVE LeaseInv'
<1>rate. PICK rate \in Rates : Tick!(rate) BY DEF Tick
<1>r. Longest \in Nat /\ \A m \in Monitors : rate[m] \in Slowest .. Drift /\ rate[m] \in Nat BY DEF Clocks, Extremes
<1>older. \A age, passed \in Nat : AgeAfter(age, passed) \in Nat /\ Remaining(age, passed) \in Nat BY DEF AgeAfter, Remaining, Extremes
<1>mon. /\ SameTerms /\ SameValues /\ SameLengths
        /\ \A m \in Monitors : /\ mon'[m].lease = Remaining(mon[m].lease, rate[m]) /\ mon'[m].asked = Remaining(mon[m].asked, rate[m])
                               /\ mon'[m].ackedBy = mon[m].ackedBy
                               /\ \A n \in Monitors : mon'[m].hold[n] = Remaining(mon[m].hold[n], rate[m])
  BY <1>rate DEF Strict, Mutant, Shape, MonitorFields, SameTerms, SameValues, SameLengths
<1> DEFINE Aged(msg) == CASE msg.op = "LEASE_ACK" -> [msg EXCEPT !.time = AgeAfter(@, rate[msg.from])]
                          [] msg.op = "LEASE" \/ Mutant("LeaseFromReceipt") -> msg
                          [] OTHER -> [msg EXCEPT !.time = Remaining(@, rate[msg.to])]
           Ages(g, h) == /\ g.op = h.op /\ g.from = h.from /\ g.to = h.to /\ g.epoch = h.epoch /\ g.length = h.length
                         /\ g.newest = h.newest /\ DOMAIN g = MessageFields
                         /\ h.op # "LEASE" => g.time \in Nat
                         /\ h.op = "GRANT" => g.time = Remaining(h.time, rate[h.to])
<1>net. \A g \in net' : \E h \in net : Ages(g, h)
  <2>1. \A g \in net' : \E h \in net : g = Aged(h) BY ONLY <1>rate DEF Relevant
  <2>2. \A h \in net : \A g : g = Aged(h) => Ages(g, h) BY <1>r, <1>older DEF Strict, Mutant, Shape, MessageFields, Types
  <2> HIDE DEF Aged, Ages
  <2> QED BY <2>1, <2>2
<1>1. Shape'
  <2>1. /\ DOMAIN mon' = Monitors
        /\ \A m \in Monitors : DOMAIN mon'[m] = MonitorFields /\ mon'[m].old = FALSE /\ mon'[m].ceph = FALSE
    BY <1>rate DEF Shape, MonitorFields
  <2>2. ASSUME NEW m \in Monitors
        PROVE mon'[m].heard = IF mon[m].leads
                              THEN [n \in Monitors |-> IF n \in mon[m].quorum \ {m} THEN AgeAfter(mon[m].heard[n], rate[n]) ELSE 0]
                              ELSE mon[m].heard
    BY <1>rate DEF Shape, MonitorFields
  <2>3. ASSUME NEW m \in Monitors PROVE DOMAIN mon'[m].heard = Monitors /\ \A n \in Monitors : mon'[m].heard[n] \in Nat
    BY <2>2, <1>r, <1>older DEF Shape
  <2> QED BY <2>1, <2>3, <1>net DEF Shape
<1> USE <1>r, <1>mon, <1>net DEF SameTerms, Types
<1>2. Types' /\ LengthCovers' BY DEF SameValues, SameLengths, LengthCovers, Remaining, WaitType
<1>3. ASSUME NEW n \in Monitors, NEW m \in Monitors, NEW ep \in Nat, NEW t \in Nat, NEW s \in Nat
      PROVE s = Remaining(t, rate[m]) /\ Guards(n, ep, t) => Guards(n, ep, s)'
  <2>1. Remaining(0, rate[m]) = 0 BY DEF Remaining
  <2>2. \A o \in Monitors : mon[n].hold[o] >= LeastWait(t) => mon'[n].hold[o] >= LeastWait(Remaining(t, rate[m])) BY DEF WaitOutlasts
  <2> QED BY <2>1, <2>2 DEF Guards, SameValues
<1>4. \A m \in Monitors : \A ep, t, s \in Nat : s = Remaining(t, rate[m]) /\ Guarded(ep, t) => Guarded(ep, s)'
  BY <1>3 DEF Guarded, MajoritySets
<1>5. Roles' BY DEF Roles, Remaining
<1>6. LeasesAreGuarded' /\ GrantsAreGuarded' BY <1>2, <1>4 DEF LeasesAreGuarded, GrantsAreGuarded
<1>7. AcksGuard' BY <1>2, <1>3 DEF AcksGuard
<1>8. \A n, m \in Monitors : Supports(n, m)' => Supports(n, m) BY DEF Supports, Remaining
<1>9. NoNewReaders BY <1>8 DEF NoNewReaders, MayLease, HasGrant, MajoritySets, Remaining
<1> QED BY <1>1, <1>2, <1>5, <1>6, <1>7, <1>9, LeaseStep
=============================================================================
