------------------------------ MODULE MonSync -------------------------------
(***************************************************************************)
(* A monitor that is behind copies the store of another one, in chunks of  *)
(* one entry, while that one continues to commit and trim.                 *)
(*                                                                         *)
(* A full sync replaces the store. Its keys are read at different          *)
(* versions, so the values committed meanwhile are sent too, and applied   *)
(* at the end; until then the store is marked as incomplete. A sync of the *)
(* recent values applies each one at once.                                 *)
(*                                                                         *)
(* Abstractions. The provider represents the quorum, which may be itself   *)
(* alone. A value puts or erases one key. The entries of Paxos are read    *)
(* after the keys of the services, in one chunk. One request is in         *)
(* progress at a time, and its reply is created when it is received: a     *)
(* delay is time in which the provider commits before the next request.    *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
  KeyCount,
  MaxVersion,
  MaxFaults, \* crashes of the requester, and syncs that are aborted
  InSteps,   \* whether the values of a full sync may be applied in several writes; ceph-mon uses one
  MutantId   \* "none", or the name of an injected bug

VARIABLES
  log,       \* the committed values, also those that are trimmed
  first,     \* the first version that the provider still has
  offered,   \* the value that the provider has accepted and not committed, or None
  store,     \* the requester's store, see Empty
  unsynced,  \* the stores that a power failure can leave: the last synced one, and all later ones
  copy,      \* the sync in progress, or None
  faults

vars == <<log, first, offered, store, unsynced, copy, faults>>

Mutant(id) == MutantId = id
Keys == 1 .. KeyCount
Versions == 1 .. MaxVersion + 1
None == [key |-> 0, puts |-> FALSE]
Values == [key : Keys, puts : BOOLEAN]
NoCopy == [kind |-> "none", start |-> 0, sent |-> 0, next |-> 0]

\* `data`: the version that has put each key, or 0. `promise`: whose proposal number is in it.
Empty ==
  [data |-> [k \in Keys |-> 0], values |-> [v \in Versions |-> None], last |-> 0, marked |-> FALSE, promise |-> "own"]

RECURSIVE Applied(_, _, _, _)
Applied(data, values, from, to) ==
  IF from > to THEN data
  ELSE LET value == values[from]
       IN  Applied([k \in Keys |-> IF k # value.key THEN data[k] ELSE IF value.puts THEN from ELSE 0], values, from + 1, to)

DataAt(version) == Applied(Empty.data, log, 1, version)

\* What the provider's store has under the key of this version.
Kept(v) == IF v < first \/ v > Len(log) + 1 THEN None ELSE IF v > Len(log) THEN offered ELSE log[v]

Write(next, synced) == store' = next /\ unsynced' = IF synced THEN {next} ELSE unsynced \cup {next}

Dropped(s) ==
  [Empty EXCEPT !.marked = ~ Mutant("NotMarked"), !.promise = IF Mutant("DropForgetsPromise") THEN "none" ELSE s.promise]

-----------------------------------------------------------------------------
(* The provider's quorum *)

\* After an election, another value may take the place of an accepted one.
Offer(value) ==
  /\ Len(log) < MaxVersion
  /\ offered = None \/ faults < MaxFaults
  /\ offered # value
  /\ offered' = value
  /\ faults' = IF offered = None THEN faults ELSE faults + 1
  /\ UNCHANGED <<log, first, store, unsynced, copy>>

Commit ==
  /\ offered # None
  /\ log' = Append(log, offered)
  /\ offered' = None
  /\ UNCHANGED <<first, store, unsynced, copy, faults>>

Trim ==
  /\ first < Len(log)
  /\ first' = first + 1
  /\ UNCHANGED <<log, offered, store, unsynced, copy, faults>>

-----------------------------------------------------------------------------
(* The sync *)

\* The requester has probed, and the provider has given it a cookie. A marked store is at version 0.
SyncStart ==
  /\ copy = NoCopy
  /\ store.last < Len(log)
  /\ IF store.last < first /\ first > 1
     THEN /\ copy' = [kind |-> "full", start |-> Len(log), sent |-> Len(log), next |-> 1]
          /\ Write(IF Mutant("NotDropped") THEN [store EXCEPT !.marked = TRUE] ELSE Dropped(store), TRUE)
     ELSE /\ copy' = [kind |-> "recent", start |-> 0, sent |-> store.last, next |-> 0]
          /\ UNCHANGED <<store, unsynced>>
  /\ UNCHANGED <<log, first, offered, faults>>

IsTrimmed == copy.sent < first /\ first > 1 /\ ~ Mutant("TrimIgnored")

\* Values that were committed since the last chunk come before further keys.
TakeValue ==
  /\ copy # NoCopy /\ ~ IsTrimmed
  /\ copy.sent < Len(log)
  /\ \E v \in {copy.sent + 1} : \E with \in {[store EXCEPT !.values[v] = Kept(v)]} :
       IF copy.kind = "full" THEN Write(with, FALSE)
       ELSE Write([with EXCEPT !.data = Applied(@, with.values, v, v), !.last = v], TRUE)
  /\ copy' = [copy EXCEPT !.sent = @ + 1]
  /\ UNCHANGED <<log, first, offered, faults>>

TakeKey ==
  /\ copy.kind = "full" /\ ~ IsTrimmed
  /\ copy.sent = Len(log)
  /\ copy.next <= KeyCount + 1
  /\ IF copy.next <= KeyCount
     THEN Write([store EXCEPT !.data[copy.next] = IF DataAt(Len(log))[copy.next] = 0 THEN @ ELSE DataAt(Len(log))[copy.next]], FALSE)
     ELSE Write([store EXCEPT !.values = [v \in Versions |-> IF Kept(v) = None THEN @[v] ELSE Kept(v)],
                              !.promise = IF Mutant("TakesPromise") THEN "provider's" ELSE @], FALSE)
  /\ copy' = [copy EXCEPT !.next = @ + 1]
  /\ UNCHANGED <<log, first, offered, faults>>

\* When all keys have been copied, the values are applied in their order. The store stays marked until the last write.
ApplyValue ==
  /\ InSteps
  /\ copy.kind = "full" /\ copy.next > KeyCount + 1
  /\ copy.start + 1 < copy.sent
  /\ Write([store EXCEPT !.data = Applied(@, store.values, copy.start + 1, copy.start + 1)], FALSE)
  /\ copy' = [copy EXCEPT !.start = @ + 1]
  /\ UNCHANGED <<log, first, offered, faults>>

SyncFinish ==
  /\ copy # NoCopy /\ ~ IsTrimmed
  /\ copy.sent = Len(log)
  /\ copy.kind = "recent" \/ copy.next > KeyCount + 1
  /\ IF copy.kind = "recent" THEN Write([store EXCEPT !.marked = FALSE], TRUE)
     ELSE Write([store EXCEPT
                   !.data = IF Mutant("ValuesNotApplied") THEN @ ELSE Applied(@, store.values, copy.start + 1, copy.sent),
                   !.values[copy.sent + 1] = IF Mutant("KeepsAccepted") THEN @ ELSE None,
                   !.last = copy.sent,
                   !.marked = FALSE], TRUE)
  /\ copy' = NoCopy
  /\ UNCHANGED <<log, first, offered, faults>>

\* The provider has trimmed what the requester needs, has forgotten the cookie, or does not reply in time.
AbortSync ==
  /\ copy # NoCopy
  /\ IsTrimmed \/ faults < MaxFaults
  /\ faults' = IF IsTrimmed THEN faults ELSE faults + 1
  /\ copy' = NoCopy
  /\ IF copy.kind = "full" /\ ~ Mutant("NotDropped") THEN Write(Dropped(store), TRUE) ELSE UNCHANGED <<store, unsynced>>
  /\ UNCHANGED <<log, first, offered>>

\* The requester loses power, and starts again.
Crash ==
  /\ faults < MaxFaults
  /\ faults' = faults + 1
  /\ copy' = NoCopy
  /\ \E found \in unsynced : Write(IF found.marked /\ ~ Mutant("NotDropped") THEN Dropped(found) ELSE found, TRUE)
  /\ UNCHANGED <<log, first, offered>>

-----------------------------------------------------------------------------

Init ==
  /\ log = <<>> /\ first = 1 /\ offered = None
  /\ store = Empty /\ unsynced = {Empty}
  /\ copy = NoCopy /\ faults = 0

Next ==
  \/ \E value \in Values : Offer(value)
  \/ Commit
  \/ Trim
  \/ SyncStart
  \/ TakeValue
  \/ TakeKey
  \/ ApplyValue
  \/ SyncFinish
  \/ AbortSync
  \/ Crash

Spec == Init /\ [][Next]_vars
=============================================================================
