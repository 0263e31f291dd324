------------------------------ MODULE MonSync -------------------------------
(***************************************************************************)
(* A monitor that is behind, the requester, copies the store of another    *)
(* one, the provider, while that one continues to commit and trim. A probe *)
(* tells it which kind of sync it needs:                                   *)
(*                                                                         *)
(*   PROBE -> REPLY,  GET_COOKIE -> COOKIE,  GET_CHUNK -> CHUNK, ...       *)
(*                                                                         *)
(* A full sync replaces the store. Its keys are read at different          *)
(* versions, so the values committed meanwhile are sent too, and applied   *)
(* at the end; until then the store is marked as incomplete. A sync of the *)
(* recent values applies each chunk at once.                               *)
(*                                                                         *)
(* Abstractions. The provider represents the quorum. A value puts or       *)
(* erases one key. The provider replies in the step that sends the request,*)
(* and the reply waits in a queue: a late request is equivalent to a late  *)
(* reply before it. A trim is no value, so the requester never trims.      *)
(*                                                                         *)
(* conformance/graph/sync/ compares this graph with that of the code.      *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  KeyCount,
  MaxVersion,
  Erases,       \* whether a value may erase its key
  ChunkSize,    \* entries per chunk: mon_sync_max_payload_keys
  InSteps,      \* whether the values of a full sync are applied one per write; ceph-mon uses one write
  Faults,       \* the names of the actions that may occur as faults
  MaxFaults,
  MutantId      \* "none", or the name of an injected bug

VARIABLES
  log,          \* the committed values, also those that are trimmed
  first,        \* the first version that the provider still has
  offered,      \* the value that the provider has accepted and not committed, or None
  isBusy,       \* whether the provider syncs its own store
  providers,    \* the provider's state for each cookie
  replies,      \* the provider's replies that are in flight, oldest first
  store,        \* the requester's store, see Empty
  unsynced,     \* the stores that a power failure can leave: the last synced one, and all later ones
  requester,
  faults

quorumVars == <<log, first, offered, isBusy>>
vars == <<quorumVars, providers, replies, store, unsynced, requester, faults>>

Mutant(id) == MutantId = id
Min(a, b) == IF a < b THEN a ELSE b
Keys == 1 .. KeyCount
Versions == 1 .. MaxVersion + 1
None == [key |-> 0, puts |-> FALSE]
Values == [key : Keys, puts : {TRUE, ~ Erases}]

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

Fault(name) == name \in Faults /\ faults < MaxFaults /\ faults' = faults + 1

-----------------------------------------------------------------------------
(* The provider's quorum *)

\* A value stays accepted while chunks are read. After an election, another one may be committed in its place.
Offer(value) ==
  /\ Fault("Offer") /\ offered = None
  /\ offered' = value
  /\ UNCHANGED <<log, first, isBusy, providers, replies, store, unsynced, requester>>

Commit(value) ==
  /\ Len(log) < MaxVersion
  /\ log' = Append(log, value) /\ offered' = None
  /\ UNCHANGED <<first, isBusy, providers, replies, store, unsynced, requester, faults>>

Trim ==
  /\ first < Len(log)
  /\ first' = first + 1
  /\ UNCHANGED <<log, offered, isBusy, providers, replies, store, unsynced, requester, faults>>

-----------------------------------------------------------------------------
(* The provider. Each operator changes `providers`, and appends its reply to `queue`, which becomes `replies`. *)

\* Each fault can leave one behind.
Cookies == 1 .. MaxFaults + 2
\* `sent`: the last version that was sent. `newest`: the provider's version at its last reply. `entry`: the last position that was sent.
Closed == [mode |-> "closed", sent |-> 0, newest |-> 0, entry |-> 0]

Reply(op, cookie, version) == [op |-> op, cookie |-> cookie, version |-> version, first |-> 0, entries |-> Empty]

SendNothing(queue) == replies' = queue /\ UNCHANGED providers

HandleProbe(queue) == SendNothing(Append(queue, [Reply("PROBE_REPLY", 0, Len(log)) EXCEPT !.first = first]))

\* The code never repeats a cookie. Here a number is used again when nothing refers to it, so that the graph is finite.
HandleGetCookie(queue, isFull, last) ==
  LET IsFree(c) == providers[c] = Closed /\ \A i \in DOMAIN queue : queue[i].cookie # c
      cookie == CHOOSE c \in Cookies : IsFree(c) /\ \A lower \in 1 .. c - 1 : ~ IsFree(lower)
      version == IF isFull THEN Len(log) ELSE last
      \* A full sync also sends the value of its first version, which ceph-mon needs.
      sent == IF isFull /\ version > first THEN version - 1 ELSE version
  IN  IF isBusy THEN SendNothing(Append(queue, Reply("NO_COOKIE", 0, 0)))
      ELSE /\ providers' = [providers EXCEPT ![cookie] =
                              [mode |-> IF isFull THEN "full" ELSE "recent", sent |-> sent, newest |-> Len(log), entry |-> 0]]
           /\ replies' = Append(queue, Reply("COOKIE", cookie, version))

\* The positions of a store's entries, in the order of their keys: data, values, accepted_pn, first_committed, last_committed.
PromiseAt == KeyCount + MaxVersion + 2
LastAt == PromiseAt + 2
Entries ==
  {k \in Keys : DataAt(Len(log))[k] # 0} \cup {KeyCount + v : v \in {v \in Versions : Kept(v) # None}} \cup PromiseAt .. LastAt

\* A chunk has values first, and then entries. The values that were committed since the last reply do not count towards its size.
HandleGetChunk(queue, cookie) ==
  LET p == providers[cookie]
      newCount == Len(log) - p.newest
      sent == Min(Len(log), p.sent + newCount + ChunkSize)
      room == Min(ChunkSize, ChunkSize + newCount - (sent - p.sent))
      later == IF p.mode = "full" THEN {e \in Entries : e > p.entry} ELSE {}
      taken == {e \in later : Cardinality({earlier \in later : earlier < e}) < room}
      isLast == taken = later /\ sent = Len(log)
      entries == [Empty EXCEPT
                    !.data = [k \in Keys |-> IF k \in taken THEN DataAt(Len(log))[k] ELSE 0],
                    !.values = [v \in Versions |-> IF v \in p.sent + 1 .. sent \/ KeyCount + v \in taken THEN Kept(v) ELSE None],
                    !.last = IF LastAt \in taken THEN Len(log) ELSE 0,
                    !.promise = IF PromiseAt \in taken THEN "provider's" ELSE @]
      entry == CHOOSE e \in taken \cup {p.entry} : \A other \in taken : other <= e
  IN  IF p = Closed \/ (p.sent < first /\ first > 1 /\ ~ Mutant("TrimIgnored"))
      THEN /\ providers' = [providers EXCEPT ![cookie] = Closed]
           /\ replies' = Append(queue, Reply("NO_COOKIE", cookie, 0))
      ELSE /\ providers' = [providers EXCEPT ![cookie] =
                              IF isLast THEN Closed ELSE [@ EXCEPT !.sent = sent, !.newest = Len(log), !.entry = entry]]
           /\ replies' = Append(queue, [Reply(IF isLast THEN "LAST_CHUNK" ELSE "CHUNK", cookie, sent) EXCEPT !.entries = entries])

\* The provider begins a sync of its own. It forgets its cookies, as it does when they time out, and issues no new ones.
DropProviders ==
  /\ Fault("DropProviders") /\ ~ isBusy
  /\ providers' = [c \in Cookies |-> Closed] /\ isBusy' = TRUE
  /\ UNCHANGED <<log, first, offered, replies, store, unsynced, requester>>

ProvideAgain ==
  /\ isBusy /\ isBusy' = FALSE
  /\ UNCHANGED <<log, first, offered, providers, replies, store, unsynced, requester, faults>>

\* A chunk lacks its last value, as if the provider had a bug.
OmitValue ==
  /\ Fault("OmitValue") /\ replies # <<>>
  /\ LET m == Head(replies)
     IN  /\ m.op \in {"CHUNK", "LAST_CHUNK"} /\ m.version > requester.start /\ m.entries.values[m.version] # None
         /\ replies' = [replies EXCEPT ![1].entries.values[m.version] = None]
  /\ UNCHANGED <<quorumVars, providers, store, unsynced, requester>>

-----------------------------------------------------------------------------
(* The requester's store *)

Write(next, synced) == store' = next /\ unsynced' = IF synced THEN {next} ELSE unsynced \cup {next}
NoWrite == UNCHANGED <<store, unsynced>>

Dropped(s) ==
  IF Mutant("NotDropped") THEN [s EXCEPT !.marked = TRUE]
  ELSE [Empty EXCEPT !.marked = ~ Mutant("NotMarked"), !.promise = IF Mutant("DropForgetsPromise") THEN "none" ELSE s.promise]

HasValues(values, from, to) == \A v \in from .. to : values[v] # None

\* The store with the values of a chunk of recent values.
WithValues(m) ==
  [store EXCEPT !.values = [v \in Versions |-> IF v \in store.last + 1 .. m.version THEN m.entries.values[v] ELSE @[v]],
                !.data = Applied(@, m.entries.values, store.last + 1, m.version),
                !.last = m.version]

\* The store with the entries of a chunk of a full sync.
WithEntries(m) ==
  [store EXCEPT !.values = [v \in Versions |-> IF m.entries.values[v] = None THEN @[v] ELSE m.entries.values[v]],
                !.data = [k \in Keys |-> IF m.entries.data[k] = 0 THEN @[k] ELSE m.entries.data[k]],
                !.last = IF m.entries.last = 0 THEN @ ELSE m.entries.last,
                !.promise = IF Mutant("TakesPromise") /\ m.entries.promise # "own" THEN m.entries.promise ELSE @]

-----------------------------------------------------------------------------
(* The requester *)

\* `start`: the values after it are not applied to the copied keys yet. `last`: the version of the last chunk.
Idle == [mode |-> "idle", isFull |-> FALSE, cookie |-> 0, start |-> 0, last |-> 0]
Failed == [Idle EXCEPT !.mode = "failed", !.isFull = requester.isFull]

Receives(ops) == replies # <<>> /\ Head(replies).op \in ops /\ UNCHANGED <<quorumVars, faults>>
Ignore == SendNothing(Tail(replies)) /\ NoWrite /\ UNCHANGED requester

\* The end of a sync is a bootstrap, which probes again.
Bootstrap(queue) == requester' = Idle /\ HandleProbe(queue)

Probe ==
  /\ requester = Idle /\ replies = <<>>
  /\ HandleProbe(replies) /\ NoWrite
  /\ UNCHANGED <<quorumVars, requester, faults>>

\* The provider refuses to send values after a version that it has trimmed, even if it has the next one.
NeedsFullSync(m) == store.last + (IF Mutant("WrongKindOfSync") THEN 1 ELSE 0) < m.first /\ m.first > 1

HandleProbeReply ==
  /\ Receives({"PROBE_REPLY"})
  /\ LET m == Head(replies)
     IN  IF requester # Idle \/ m.version <= store.last THEN Ignore
         ELSE /\ requester' = [Idle EXCEPT !.mode = "awaitingCookie", !.isFull = NeedsFullSync(m)]
              /\ IF NeedsFullSync(m) THEN Write(Dropped(store), TRUE) ELSE NoWrite
              /\ HandleGetCookie(Tail(replies), NeedsFullSync(m), store.last)

\* The cookie may be the reply to a request that was abandoned.
HandleCookie ==
  /\ Receives({"COOKIE"})
  /\ LET m == Head(replies)
     IN  IF requester.mode = "awaitingCookie"
         THEN /\ requester' = [requester EXCEPT !.mode = "copying", !.cookie = m.cookie, !.start = m.version]
              /\ HandleGetChunk(Tail(replies), m.cookie) /\ NoWrite
         ELSE Ignore

HandleNoCookie ==
  /\ Receives({"NO_COOKIE"})
  /\ IF requester.mode \in {"awaitingCookie", "copying"}
     THEN requester' = Failed /\ SendNothing(Tail(replies)) /\ NoWrite
     ELSE Ignore

\* Applies the next values to the copied keys in `s`. The store stays marked until the last write.
Apply(s, start, last, queue) ==
  LET to == IF InSteps THEN Min(start + 1, last) ELSE last
      applied == IF Mutant("ValuesNotApplied") THEN s ELSE [s EXCEPT !.data = Applied(@, s.values, start + 1, to)]
  IN  IF ~ HasValues(s.values, start + 1, to) /\ ~ Mutant("TrimIgnored")
      THEN requester' = Failed /\ Write(s, FALSE) /\ SendNothing(queue)
      ELSE IF to < last
      THEN /\ requester' = [requester EXCEPT !.mode = "applying", !.start = to, !.last = last]
           /\ store' = applied /\ unsynced' = unsynced \cup {s, applied}
           /\ SendNothing(queue)
      ELSE /\ Write([applied EXCEPT !.values[last + 1] = IF Mutant("KeepsAccepted") THEN @ ELSE None, !.last = last, !.marked = FALSE], TRUE)
           /\ Bootstrap(queue)

AskIfMore(m) == IF m.op = "CHUNK" THEN HandleGetChunk(Tail(replies), m.cookie) ELSE SendNothing(Tail(replies))

TakeFullChunk(m) ==
  IF m.op = "CHUNK" THEN Write(WithEntries(m), FALSE) /\ AskIfMore(m) /\ UNCHANGED requester
  \* Without `last_committed`, the cookie was that of a sync of recent values.
  ELSE IF WithEntries(m).last = 0 THEN requester' = Failed /\ Write(WithEntries(m), FALSE) /\ AskIfMore(m)
  ELSE Apply(WithEntries(m), requester.start, m.version, Tail(replies))

TakeRecentChunk(m) ==
  IF m.version < store.last \/ ~ HasValues(m.entries.values, store.last + 1, m.version)
  THEN requester' = Failed /\ NoWrite /\ AskIfMore(m)
  ELSE /\ Write(WithValues(m), TRUE)
       /\ IF m.op = "CHUNK" THEN AskIfMore(m) /\ UNCHANGED requester ELSE Bootstrap(Tail(replies))

HandleChunk ==
  /\ Receives({"CHUNK", "LAST_CHUNK"})
  /\ LET m == Head(replies)
     IN  IF requester.mode = "copying" /\ m.cookie = requester.cookie
         THEN IF requester.isFull THEN TakeFullChunk(m) ELSE TakeRecentChunk(m)
         ELSE Ignore

\* The previous write has completed.
ApplyValues ==
  /\ requester.mode = "applying"
  /\ Apply(store, requester.start, requester.last, replies)
  /\ UNCHANGED <<quorumVars, faults>>

\* A timeout is a fault if the reply is only late.
Timeout == IF replies = <<>> THEN UNCHANGED faults ELSE Fault("Timeout")

\* The sync's timer fires, or the monitor bootstraps for another reason.
AbortSync ==
  /\ requester # Idle
  /\ IF requester.mode = "failed" THEN UNCHANGED faults ELSE IF requester.mode = "applying" THEN Fault("Timeout") ELSE Timeout
  /\ IF requester.isFull THEN Write(Dropped(store), TRUE) ELSE NoWrite
  /\ Bootstrap(replies)
  /\ UNCHANGED quorumVars

\* The requester loses power, and starts again.
Crash ==
  /\ Fault("Crash")
  /\ \E found \in unsynced : Write(IF found.marked THEN Dropped(found) ELSE found, TRUE)
  /\ Bootstrap(<<>>)
  /\ UNCHANGED quorumVars

-----------------------------------------------------------------------------

Init ==
  /\ log = <<[key |-> 1, puts |-> TRUE]>> /\ first = 1 /\ offered = None /\ isBusy = FALSE
  /\ providers = [c \in Cookies |-> Closed] /\ replies = <<>>
  /\ store = Empty /\ unsynced = {Empty}
  /\ requester = Idle
  /\ faults = 0

Next ==
  \/ \E value \in Values : Offer(value)
  \/ \E value \in Values : Commit(value)
  \/ Trim
  \/ DropProviders
  \/ ProvideAgain
  \/ OmitValue
  \/ Probe
  \/ HandleProbeReply
  \/ HandleCookie
  \/ HandleNoCookie
  \/ HandleChunk
  \/ ApplyValues
  \/ AbortSync
  \/ Crash

Spec == Init /\ [][Next]_vars
=============================================================================
