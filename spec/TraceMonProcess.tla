--------------------------- MODULE TraceMonProcess --------------------------
(***************************************************************************)
(* Judges a trace of real monitors: their steps by TraceMonElection and    *)
(* TraceMonPaxos, and what their processes then did by the same steps      *)
(* (src/consensus/trace/effect.ts).                                        *)
(*                                                                         *)
(* The outputs of each step, as the specification computes them, are       *)
(* appended to the monitor's queue `asked`. A Write must be the oldest     *)
(* transaction in it, and a Sync removes those that are written. A Send or *)
(* a Commit must be in it, with no durable write before it. In turn, a     *)
(* step that relies on an fsync or on a message is refused while that is   *)
(* still queued. For example, HandleBegin queues a value and an ACCEPT;    *)
(* the leader's HandleAccept is possible only after the peon's Write, Sync *)
(* and Send.                                                               *)
(*                                                                         *)
(* The clients' writes must be a behaviour of MonContract, in which they   *)
(* take effect at the step that commits their value.                       *)
(*                                                                         *)
(* A run takes one window of the merged lines, and prints its last states, *)
(* which are the next window's initial states. For a line that it refuses, *)
(* it prints the reason. conformance/trace/judge.ts runs it.               *)
(***************************************************************************)
EXTENDS TraceMonPaxos

CONSTANTS
  Initial, \* the last states of the window before
  WriteIds,
  OldestEpoch \* election messages of earlier epochs are forgotten

VARIABLES
  asked,   \* asked[m]: the outputs of the steps of m that are not done yet
  real,    \* real[m]: what the effects of m have shown, see Unrecorded
  invoked, order, replies, seen \* as in MonContract, for this window

effectVars == <<asked, real>>
electionVars == <<electors, sent>>
contractVars == <<invoked, order, replies, seen>>

-----------------------------------------------------------------------------
(* Stores and messages *)

\* `ahead` has the values beyond the last committed version: the accepted one, or those of a store sync.
NoKeys == [lastCommitted |-> 0, acceptedPn |-> 0, pendingPn |-> 0, epoch |-> 0, ahead |-> {}]

Unrecorded ==
  [isRecorded |-> FALSE,
   keys |-> NoKeys,     \* the result of all writes that RocksDB has returned
   synced |-> NoKeys,   \* the same, up to the last durable write that was fsynced
   shown |-> NoKeys,    \* the store in the last Start or Checkpoint
   isCopying |-> FALSE] \* whether the store was emptied, and no complete copy is fsynced yet

Versions(values) == { entry[1] : entry \in values }
Contradicts(values, log) == \E known \in {Versions(log)} : \E entry \in values \ log : entry[1] \in known

Overwritten(keys, line) == The({ line.values \cup { entry \in keys.ahead : entry[1] \notin gone }
                                 : gone \in {Versions(line.values) \cup line.erased} })

With(keys, line) ==
  The({ [new EXCEPT !.ahead = { entry \in Overwritten(keys, line) : entry[1] > new.lastCommitted }] : new \in {line.numbers @@ keys} })

Send(op, epoch, pn, last) == [kind |-> "send", op |-> op, epoch |-> epoch, pn |-> pn, last |-> last]
SendOf(msg) == Send(msg.op, msg.epoch, msg.pn, msg.last)
Commit(version, quorum) == [kind |-> "commit", version |-> version, quorum |-> quorum]

\* The other messages of Paxos do not rely on the disk, and have no line Send.
RecordedOps == {"COLLECT", "LAST", "BEGIN", "ACCEPT"}
ElectionOps == [propose |-> "PROPOSE", ack |-> "ACK", victory |-> "VICTORY"]

Map(items, F(_)) == [i \in DOMAIN items |-> F(items[i])]

AskedByStep(s, step, out, line) ==
  CASE line.action = "StoreDropped" -> <<[Put(TRUE, [acceptedPn |-> s.store.acceptedPn], {}) EXCEPT !.kind = "drop"]>>
    [] line.action = "StoreReplaced" -> <<[Put(TRUE, [lastCommitted |-> line.last], {}) EXCEPT !.kind = "copy"]>>
    [] OTHER -> Map(SelectSeq(out, LAMBDA item : item.kind = "put" \/ item.op \in RecordedOps),
                    LAMBDA item : IF item.kind = "put" THEN item ELSE SendOf(item))
                \o IF s.mode \in Updating /\ step.mon.mode \in Writing THEN <<Commit(Committed(step.mon), s.quorum)>> ELSE <<>>

AskedByElection(line) ==
  Map(line.out, LAMBDA item : IF item.kind = "write" THEN Put(TRUE, [epoch |-> item.epoch], {})
                              ELSE Send(ElectionOps[item.kind], item.epoch, 0, 0))

\* A peon holds back its ACCEPT while a monitor outside the quorum may read, possibly since before the gap.
AskedInGap(s) == IF s.mode = "peon.updating" THEN <<Send("ACCEPT", s.epoch, s.acceptedPn, s.last)>> ELSE <<>>

Asks(m, items) == asked' = (IF real[m].isRecorded THEN [asked EXCEPT ![m] = @ \o items] ELSE asked) /\ UNCHANGED real

IsUnwritten(item) == item.kind \in {"put", "drop", "copy"}
IsUnsynced(item) == item.kind = "written" \/ (IsUnwritten(item) /\ item.durable)
Awaits(m, key) == \E item \in Range(asked[m]) : IsUnsynced(item) /\ key \in DOMAIN item.numbers

\* The index of the first such item, 0 if there is none.
Find(items, Test(_)) ==
  The({ IF found = {} THEN 0 ELSE CHOOSE i \in found : \A j \in found : i <= j : found \in {{ i \in DOMAIN items : Test(items[i]) }} })
Without(items, i) == SubSeq(items, 1, i - 1) \o SubSeq(items, i + 1, Len(items))

Name(w) ==
  CASE "pendingPn" \in DOMAIN w.numbers -> "the value of version " \o Str(The(w.values)[1])
    [] "acceptedPn" \in DOMAIN w.numbers -> "the promise of " \o Str(w.numbers.acceptedPn)
    [] "epoch" \in DOMAIN w.numbers -> "the election epoch " \o Str(w.numbers.epoch)
    [] OTHER -> "the commit of version " \o Str(w.numbers.lastCommitted)

\* Whether the line is the transaction w. A commit need not write a value again that the store has.
Fulfils(line, w, keys) ==
  /\ line.numbers = w.numbers /\ line.empties = (w.kind = "drop")
  /\ CASE w.kind = "copy" -> TRUE
       [] IsCommit(w) -> line.values \subseteq w.values /\ w.values \subseteq Overwritten(keys, line)
       [] OTHER -> line.values = w.values /\ line.erased = {}

\* The writes of a store sync that have no step: the chunks of a full sync, its restart, and a chunk without news.
IsPartOfSync(line, r) ==
  IF line.empties THEN r.isCopying /\ line.numbers = [acceptedPn |-> r.keys.acceptedPn] /\ line.values = {}
  ELSE \/ r.isCopying /\ DOMAIN line.numbers \subseteq {"lastCommitted"}
       \/ line.numbers = [lastCommitted |-> r.keys.lastCommitted] /\ line.values = {} /\ line.erased = {}

\* `isAsked` says whether the line fulfils item i. `first` is the oldest version that the asking step has kept.
WriteProblem(m, r, line, i, isAsked) ==
  LET last == line.numbers.lastCommitted
      values == { entry \in Overwritten(r.keys, line) : entry[1] <= last }
  IN  CASE ~ isAsked /\ IsPartOfSync(line, r) -> ""
        [] i = 0 -> "no step has asked for this write"
        [] ~ isAsked -> "its steps have asked for another write: " \o Name(asked[m][i])
        [] "lastCommitted" \notin DOMAIN line.numbers -> ""
        [] Contradicts(values, line.log) -> "it stores another value than the committed one (OneValue)"
        \* A full sync lacks the values that its provider trims meanwhile, and the trace those that were copied in a gap.
        [] r.isCopying /\ (line.first > 1 \/ line.followsGap) -> ""
        [] ~ (Max({r.keys.lastCommitted + 1, line.first}) .. last \subseteq Versions(values)) -> "it commits versions without their values"
        [] ~ r.isCopying /\ \E v \in line.erased : v >= line.first ->
             "it erases a version that its step has kept: erased = " \o Str(line.erased) \o " may go up to " \o Str(line.first - 1)
        [] OTHER -> ""

OnWrite(m, line, i, isAsked) ==
  /\ asked' = IF ~ isAsked THEN asked
              ELSE IF asked[m][i].durable THEN [asked EXCEPT ![m][i].kind = "written"] ELSE [asked EXCEPT ![m] = Without(@, i)]
  /\ real' = [real EXCEPT ![m].keys = With(IF line.empties THEN [NoKeys EXCEPT !.epoch = real[m].keys.epoch] ELSE @, line),
                          ![m].isCopying = @ \/ line.empties]

OnSync(m) ==
  \E left \in {SelectSeq(asked[m], LAMBDA item : item.kind # "written")} :
  \E isSettled \in {~ \E item \in Range(left) : item.kind \in {"drop", "copy"}} :
    /\ asked' = [asked EXCEPT ![m] = left]
    /\ real' = IF Len(left) = Len(asked[m]) THEN real
               ELSE [real EXCEPT ![m].synced = real[m].keys, ![m].isCopying = @ /\ ~ (isSettled /\ Last(mon[m].store) > 0)]
    /\ older' = IF isSettled THEN [older EXCEPT ![m] = {}] ELSE older

\* For a Send or a Commit, which is item i. The fsync that a commit needs is a condition of BeginWritten.
DoneProblem(items, item, i) ==
  LET gate == Find(SubSeq(items, 1, i), IsUnsynced) IN
  CASE i = 0 -> IF item.kind = "send" THEN "no step has asked for this " \o item.op ELSE "no step commits this version with this quorum"
    [] item.kind = "send" /\ gate > 0 -> "it sends " \o item.op \o " before it has fsynced " \o Name(items[gate])
    [] OTHER -> ""

\* A monitor may discard the messages of a term that it has left.
OnDone(m, item, i) ==
  LET IsDiscarded(other) == item.kind = "send" /\ other.kind = "send" /\ other.epoch < item.epoch
  IN  asked' = [asked EXCEPT ![m] = SelectSeq(SubSeq(@, 1, i - 1), LAMBDA other : ~ IsDiscarded(other)) \o SubSeq(@, i + 1, Len(@))]

\* Why a step is too early for the effects.
EarlyProblem(m, line) ==
  CASE line.action = "BeginWritten" /\ Awaits(m, "pendingPn") -> "it counts itself as an acceptor before it has fsynced its value"
    [] line.action = "BeginWritten" /\ \E item \in Range(asked[m]) : item.kind = "commit" -> "its last commit is not recorded"
    [] /\ line.action = "Receive" /\ line.message.op = "ACCEPT" /\ ~ line.isAssumed
       /\ SendOf(line.message) \in Range(asked[line.from]) -> "its sender has not sent this ACCEPT"
    [] OTHER -> ""

EpochProblem(m, line) ==
  CASE ~ real[m].isRecorded -> ""
    [] line.event = "EpochPersisted" /\ real[m].synced.epoch < line.epoch
       /\ \E item \in Range(asked[m]) : IsUnsynced(item) /\ item.numbers = [epoch |-> line.epoch] -> "it has not fsynced this epoch"
    [] \/ line.event = "Restart" /\ line.persisted # real[m].shown.epoch
       \/ line.event = "Checkpoint" /\ line.after.stored # real[m].shown.epoch -> "its store has the epoch " \o Str(real[m].shown.epoch)
    [] OTHER -> ""

\* A process starts with all that was fsynced, unless its store is new or it knows that the store is incomplete.
StoreProblem(old, keys, line) ==
  CASE Contradicts(line.values, line.log) -> "its store has another value than the committed one (OneValue)"
    [] line.action = "Checkpoint" \/ line.abstains \/ keys = NoKeys -> ""
    [] \/ keys.acceptedPn < old.acceptedPn \/ keys.epoch < old.epoch \/ keys.lastCommitted < old.lastCommitted
       \/ keys.lastCommitted + 1 \in Versions(old.ahead) \ Versions(keys.ahead) -> "its store lacks writes that were fsynced before the restart"
    [] OTHER -> ""

\* A checkpoint includes the unfinished writes, so it does not show what is fsynced.
OnStore(m, keys, line) ==
  IF line.action = "Checkpoint" /\ real[m].isRecorded THEN real' = [real EXCEPT ![m].shown = keys] /\ UNCHANGED asked
  ELSE /\ real' = [real EXCEPT ![m] = [isRecorded |-> TRUE, keys |-> keys, shown |-> keys,
                                       synced |-> IF line.action = "Start" THEN keys ELSE NoKeys,
                                       isCopying |-> keys.lastCommitted = 0 \/ line.abstains]]
       /\ asked' = [asked EXCEPT ![m] = <<>>]

\* Paxos must have the store of the last Start or Checkpoint. During a full sync it has an empty one.
ShownProblem(r, s) ==
  IF \/ ~ r.isRecorded
     \/ /\ r.shown.acceptedPn = s.store.acceptedPn
        /\ r.shown.lastCommitted = Committed(s) \/ (r.isCopying /\ Last(s.store) = 0)
        /\ (HasAccepted(s.store) /\ s.mode \notin Writing) =>
             r.shown.pendingPn = s.store.accepted.pn /\ <<Last(s.store) + 1, s.store.accepted.value>> \in r.shown.ahead
  THEN "" ELSE "its store has " \o Str(r.shown)

-----------------------------------------------------------------------------
(* Clients. A line of a write has its `history`, which may reach into earlier windows: the `result` that was committed, and the
   `reply` since its last request, each as a set of at most one. *)

\* The services are not specified, so a reply stands for its write's place in the order.
Place(command, earlier) == Len(earlier)

Contract == INSTANCE MonContract WITH Commands <- WriteIds, Subscribers <- {}, Result <- Place

ENOENT == -2
\* The reply to a committed write whose own reply was evicted: Evicted in MonRequest.
ESTALE == -116
\* Other errors, such as a missing capability, may be sent without a commit or a lease.
ShowsState(line) == line.result \in {0, ENOENT}

ClientProblem(line) ==
  CASE line.action = "Invoke" -> ""
    [] line.action = "Execute" ->
         (CASE line.history.result # {} -> "the write " \o line.id \o " takes effect a second time"
            [] line.id \notin invoked -> "no client has sent the write " \o line.id
            [] line.history.reply # {} -> "the write " \o line.id \o " takes effect after its reply " \o Str(The(line.history.reply))
            [] OTHER -> "")
    [] ~ line.isRequested -> "it replies to no request"
    [] line.action = "Reply" ->
         (CASE line.history.result = {} -> IF ShowsState(line) /\ ~ line.isAssumed THEN "it replies to a write that is not committed" ELSE ""
            [] line.history.result # {line.result} /\ line.result # ESTALE ->
                 "it replies " \o Str(line.result) \o " to a write whose committed result is " \o Str(The(line.history.result))
            [] OTHER -> "")
    \* `shown` is the newest version that a reply had certainly shown when the read arrived.
    [] ShowsState(line) /\ line.version < line.shown ->
         "it serves a stale read: version " \o Str(line.version) \o " of " \o line.service
         \o ", after a reply has shown version " \o Str(line.shown)
    [] \E v \in line.committed : line.version > v ->
         "it shows version " \o Str(line.version) \o " of " \o line.service \o ", which is not committed: the last is " \o Str(The(line.committed))
    [] OTHER -> ""

TakeClient(line) ==
  CASE line.action = "Invoke" -> Contract!Invoke(line.id)
    [] line.action = "Execute" -> Contract!Execute({line.id})
    [] line.action = "Reply" /\ line.isInWindow -> Contract!Reply(line.id)
    [] OTHER -> UNCHANGED contractVars

-----------------------------------------------------------------------------

Report(what, text) == PrintT(what \o " " \o Str(copy) \o " " \o Str(at) \o " " \o text)
Unless(problem) == IF problem = "" THEN TRUE ELSE ~ Report("refused", problem)

TakeOfMonitor(m, line) ==
  CASE line.action \in Steps ->
         \E s \in {mon[m]} :
           /\ Unless(GuardProblem(m, s, line)) /\ Unless(EarlyProblem(m, line))
           /\ \E step \in {StepOf(m, s, line)} : \E out \in {Outputs(s, step)} :
                Unless(ResultProblem(s, step, out, line)) /\ TakeStep(m, step, line) /\ Asks(m, AskedByStep(s, step, out, line))
    [] line.action = "Write" ->
         \E i \in {Find(asked[m], IsUnwritten)} : \E isAsked \in {i > 0 /\ Fulfils(line, asked[m][i], real[m].keys)} :
           Unless(WriteProblem(m, real[m], line, i, isAsked)) /\ OnWrite(m, line, i, isAsked) /\ UNCHANGED paxosVars
    [] line.action = "Sync" -> OnSync(m) /\ UNCHANGED <<vars, newest, needs, terms, monmaps>>
    [] line.action = "Done" ->
         \E i \in {Find(asked[m], LAMBDA item : item = line.item)} :
           Unless(DoneProblem(asked[m], line.item, i)) /\ OnDone(m, line.item, i) /\ UNCHANGED <<paxosVars, real>>
    [] line.action \in {"Start", "Checkpoint"} ->
         \E keys \in {With(NoKeys, line)} : Unless(StoreProblem(real[m].synced, keys, line)) /\ OnStore(m, keys, line) /\ UNCHANGED paxosVars
    [] line.action = "Unrecorded" -> real' = [real EXCEPT ![m].isRecorded = FALSE] /\ asked' = [asked EXCEPT ![m] = <<>>] /\ UNCHANGED paxosVars
    [] line.action = "Open" ->
         /\ Unless(OpenProblem(m, line)) /\ Unless(ShownProblem(real[m], FromView(line.state)))
         /\ Open(m, line) /\ Asks(m, IF line.follows = "gap" THEN AskedInGap(line.state) ELSE <<>>)
    [] line.action \in Interruptions -> Interrupt(m, line) /\ UNCHANGED effectVars
    [] line.action = "Vote" ->
         /\ Unless(IF MustAbstain(m) THEN "it has lost writes and must abstain, but votes as an intact monitor" ELSE "")
         /\ UNCHANGED <<paxosVars, effectVars>>
    [] line.action = "Lose" -> UNCHANGED <<paxosVars, effectVars>>

Take(m, line) ==
  CASE line.action \in {"Invoke", "Execute", "Reply", "Read"} ->
         Unless(ClientProblem(line)) /\ TakeClient(line) /\ UNCHANGED <<paxosVars, effectVars, electionVars>>
    [] line.action = "Election" ->
         /\ Unless(ElectionProblem(line)) /\ Unless(EpochProblem(m, line))
         /\ TakeElection(line) /\ Asks(m, AskedByElection(line)) /\ UNCHANGED <<paxosVars, contractVars>>
    [] OTHER -> TakeOfMonitor(m, line) /\ UNCHANGED <<electionVars, contractVars>>

LastState ==
  [mon |-> mon, disk |-> disk, outbox |-> outbox, net |-> net, newest |-> newest, older |-> older, needs |-> needs, terms |-> terms,
   monmaps |-> monmaps, electors |-> electors, sent |-> { msg \in sent : msg[4] >= OldestEpoch }, asked |-> asked, real |-> real]

FirstState ==
  [mon |-> <<>>, disk |-> <<>>, outbox |-> <<>>, net |-> <<>>, newest |-> 0, older |-> <<>>, needs |-> <<>>, terms |-> <<>>,
   monmaps |-> <<>>, electors |-> <<>>, sent |-> {}, asked |-> <<>>, real |-> <<>>]

\* A window may have more monitors than the one before.
ForAll(f, default) == [m \in Ranks |-> IF m \in DOMAIN f THEN f[m] ELSE default]

TraceInit ==
  /\ \E s \in Initial :
       /\ mon = [m \in Ranks |-> [ForAll(s.mon, Electing(EmptyStore))[m] EXCEPT !.peers = ForAll(@, NoPeer)]]
       /\ net = [m \in Ranks |-> ForAll(ForAll(s.net, <<>>)[m], <<>>)]
       /\ disk = ForAll(s.disk, EmptyStore) /\ outbox = ForAll(s.outbox, <<>>) /\ older = ForAll(s.older, {})
       /\ needs = ForAll(s.needs, 0) /\ terms = ForAll(s.terms, NoTerm) /\ electors = ForAll(s.electors, Down)
       /\ asked = ForAll(s.asked, <<>>) /\ real = ForAll(s.real, Unrecorded)
       /\ newest = s.newest /\ monmaps = s.monmaps /\ sent = s.sent
  /\ elections = 0 /\ proposals = 0 /\ crashes = 0 /\ losses = 0 /\ renewals = 0 /\ chosen = <<>> /\ acked = 0 /\ exposed = 0
  /\ copy = 1 /\ at = 0 /\ Contract!Init

TakeLine ==
  /\ IF at < Copies[copy].shared + Len(Copies[copy].lines) THEN TRUE ELSE ~ Report("ended", Str(LastState))
  /\ \E line \in {Line} : \E m \in {line.node} :
       IF NeedsSilent(m, line) THEN Silent(m, line) /\ UNCHANGED <<at, effectVars, electionVars, contractVars>>
       ELSE Take(m, line) /\ at' = at + 1
  /\ UNCHANGED copy

\* A corrupted copy continues from the window's state before the first line that differs.
Branch == /\ copy = 1 /\ copy' \in { c \in 2 .. Len(Copies) : Copies[c].shared = at }
          /\ UNCHANGED <<at, paxosVars, effectVars, electionVars, contractVars>>

TraceNext == TakeLine \/ Branch

\* The other variables follow from these, and TLC is faster without them.
TraceView == <<copy, at, disk, outbox, net, needs>>
=============================================================================
