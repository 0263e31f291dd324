-------------------------- MODULE TraceMonEffects --------------------------
(***************************************************************************)
(* Checks what real monitors did: the writes and fsyncs that RocksDB       *)
(* returned, the messages that were sent, and the requests and replies of  *)
(* clients. It reads the monitors' files NAME.effects.ndjson, whose lines  *)
(* src/trace/effect.ts describes, and takes the lines in the order of the  *)
(* clock that all processes of one machine share.                          *)
(*                                                                         *)
(* The stores must satisfy OneValue and Holds of MCMonPaxos. The clients'  *)
(* writes must be a behaviour of MonContract. A message must not be sent   *)
(* before the fsync that it relies on, and a read must not be stale.       *)
(*                                                                         *)
(* The behaviour has no branches. It ends after the last line, or with a   *)
(* violation of Conforms, where `problem` gives the reason and `step` the  *)
(* line.                                                                   *)
(*                                                                         *)
(* The module Json is a part of TLC 1.8 and of the VS Code extension.      *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC, Json

CONSTANTS Directory, Names

Files == [m \in Names |-> ndJsonDeserialize(Directory \o "/" \o m \o ".effects.ndjson")]

VARIABLES
  at,      \* at[m]: the number of lines of m that have been taken
  step,    \* the last line that was taken
  problem, \* why that line is not allowed; empty if it is
  store,   \* store[m]: the result of all writes that RocksDB has returned
  disk,    \* disk[m]: the same, up to the last fsync
  emptied, \* the monitors that have lost or emptied their store, and have accepted no value since
  accepts, \* accepts[m]: the last version for which m has sent an ACCEPT
  chosen,  \* as in MonPaxos
  due,     \* the writes of the last committed value that have not taken effect yet
  results, \* the result that was committed with each write
  shown,   \* the newest version of each service that a reply has shown
  reads,   \* for each read without a reply: what was shown when it arrived
  invoked, order, replies, seen \* as in MonContract

storeVars == <<store, disk, emptied>>
clientVars == <<shown, reads>>
contractVars == <<invoked, order, replies, seen>>
vars == <<at, step, problem, storeVars, accepts, chosen, due, results, clientVars, contractVars>>

Range(f) == { f[x] : x \in DOMAIN f }
Get(f, x, default) == IF x \in DOMAIN f THEN f[x] ELSE default
Only(f, set) == [x \in DOMAIN f \cap set |-> f[x]]
Str(n) == ToString(n)
ENOENT == -2
\* The reply to a committed write whose own reply was evicted.
ESTALE == -116

-----------------------------------------------------------------------------
(* The specifications that the trace is compared with *)

RECURSIVE Listed(_)
Listed(set) == IF set = {} THEN <<>> ELSE LET x == CHOOSE x \in set : TRUE IN <<x>> \o Listed(set \ {x})
NameList == Listed(Names)

Paxos ==
  INSTANCE MCMonPaxos WITH
    Size <- Len(NameList),
    mon <- [r \in 0 .. Len(NameList) - 1 |-> [store |-> store[NameList[r + 1]]]],
    disk <- [r \in 0 .. Len(NameList) - 1 |-> disk[NameList[r + 1]]],
    \* OneValue and Holds do not depend on the rest.
    Schedule <- "one", Elections <- <<>>, MaxProposals <- 0, MaxCrashes <- 0, MaxLosses <- 0, MaxRenewals <- 0,
    Trims <- FALSE, Timeouts <- FALSE, Expiry <- FALSE, KeepLate <- FALSE, LeasesOutlast <- FALSE, MutantId <- "none",
    outbox <- <<>>, net <- <<>>, elections <- 0, proposals <- 0, crashes <- 0, losses <- 0, renewals <- 0,
    acked <- 0, exposed <- 0

WriteIds == UNION { { line.id : line \in { l \in Range(Files[m]) : l.action = "Request" /\ l.isWrite } } : m \in Names }

\* The services are not specified, so a reply stands for its write's place in the order. OnReply compares the results.
Place(command, earlier) == Len(earlier)

Contract == INSTANCE MonContract WITH Commands <- WriteIds, Subscribers <- {}, Result <- Place

-----------------------------------------------------------------------------
(* Stores *)

\* `ahead` has the values beyond the last committed version: the accepted one, or those of a store sync.
EmptyStore == [log |-> <<>>, ahead |-> <<>>, acceptedPn |-> 0, pendingPn |-> 0, epoch |-> 0]

Last(s) == Len(s.log)
HasAccepted(s) == Last(s) + 1 \in DOMAIN s.ahead
Accepted(s) == IF HasAccepted(s) THEN s.ahead[Last(s) + 1].value ELSE "none"

\* Store s with the numbers and values of a line. As in MonPaxos, the log keeps the values that were trimmed.
With(s, line, erased) ==
  LET written == [v \in { x.version : x \in Range(line.values) } |-> CHOOSE x \in Range(line.values) : x.version = v]
      known == written @@ Only(s.ahead, DOMAIN s.ahead \ erased)
      last == Get(line.numbers, "lastCommitted", Last(s))
      Logs(values) == [v \in 1 .. last |-> IF v \in DOMAIN values THEN values[v].value
                                           ELSE IF v <= Last(s) THEN s.log[v] ELSE Get(chosen, v, "none")]
  IN  CHOOSE result \in { [log |-> SubSeq(Logs(values), 1, last),
                           ahead |-> Only(values, { v \in DOMAIN values : v > last }),
                           acceptedPn |-> Get(line.numbers, "acceptedPn", s.acceptedPn),
                           pendingPn |-> Get(line.numbers, "pendingPn", s.pendingPn),
                           epoch |-> Get(line.numbers, "epoch", s.epoch)] : values \in {known} } : TRUE

Allow == problem' = ""
Refuse(reason) == problem' = reason

\* A process starts with all that was fsynced, unless its store is new or it knows that the store is incomplete.
OnStart(m, line) ==
  \E s \in {With(EmptyStore, line, {})} :
    LET old == disk[m]
        isLost == line.abstains \/ s = EmptyStore
        hasAll == /\ s.acceptedPn >= old.acceptedPn /\ s.epoch >= old.epoch /\ Last(s) >= Last(old)
                  /\ HasAccepted(old) => Last(s) > Last(old) \/ HasAccepted(s)
    IN  /\ IF isLost \/ hasAll THEN Allow ELSE Refuse("its store lacks writes that were fsynced before the restart")
        /\ store' = [store EXCEPT ![m] = s]
        /\ disk' = [disk EXCEPT ![m] = s]
        /\ emptied' = IF isLost /\ old # EmptyStore THEN emptied \cup {m} ELSE emptied

OnWrite(m, line) ==
  \E old \in {IF line.empties THEN [EmptyStore EXCEPT !.epoch = store[m].epoch] ELSE store[m]} :
  \E s \in {With(old, line, Range(line.erased))} :
    /\ CASE s.acceptedPn < store[m].acceptedPn -> Refuse("it takes back the promise of " \o Str(store[m].acceptedPn))
         [] s.epoch < old.epoch -> Refuse("its election epoch goes back from " \o Str(old.epoch))
         [] Last(s) < Last(old) -> Refuse("its last committed version goes back from " \o Str(Last(old)))
         [] Last(s) > Len(chosen) -> Refuse("it stores version " \o Str(Last(s)) \o " as committed, but no leader has committed it")
         [] OTHER -> Allow
    /\ store' = [store EXCEPT ![m] = s]
    /\ emptied' = CASE line.empties -> emptied \cup {m}
                    [] "pendingPn" \in DOMAIN line.numbers -> emptied \ {m}
                    [] OTHER -> emptied
    /\ UNCHANGED disk

OnSync(m) == Allow /\ disk' = [disk EXCEPT ![m] = store[m]] /\ UNCHANGED <<store, emptied>>

-----------------------------------------------------------------------------
(* Messages and commits *)

\* The disk may be ahead of the message, because one fsync can cover several writes.
OnSend(m, line) ==
  LET d == disk[m]
      version == line.lastCommitted + 1
      isAccepted == m \in emptied \/ Last(d) >= version \/ (version \in DOMAIN d.ahead /\ d.pendingPn >= line.pn)
  IN  /\ CASE line.op \in {"PROPOSE", "ACK", "VICTORY"} /\ d.epoch < line.epoch ->
                Refuse("it sends " \o line.op \o " before it has fsynced the election epoch " \o Str(line.epoch))
           [] d.acceptedPn < line.pn ->
                Refuse("it sends " \o line.op \o " before it has fsynced the promise of " \o Str(line.pn))
           [] line.op = "ACCEPT" /\ ~ isAccepted ->
                Refuse("it sends ACCEPT before it has fsynced the value of version " \o Str(version))
           [] OTHER -> Allow
      /\ accepts' = IF line.op = "ACCEPT" THEN [accepts EXCEPT ![m] = version] ELSE accepts

\* The first commit of a version needs the leader's value on the disk of every member. OneValue judges all later ones.
OnCommit(m, line) ==
  LET v == line.version
      value == Get(store[m].ahead, v, [value |-> "unwritten", writes |-> <<>>])
      IsSynced(n) == Paxos!Holds([log |-> disk[n].log, accepted |-> [value |-> Accepted(disk[n])]], v, value.value)
      unsynced == { n \in Range(line.quorum) \ emptied : ~ IsSynced(n) }
      silent == { n \in Range(line.quorum) \ {m} : accepts[n] < v }
      Before(set, what) == Refuse("it commits version " \o Str(v) \o " before mon." \o (CHOOSE n \in set : TRUE) \o what)
  IN  IF v <= Len(chosen) THEN Allow /\ UNCHANGED <<chosen, due>>
      ELSE /\ CASE v > Len(chosen) + 1 -> Refuse("no leader has committed version " \o Str(v - 1))
                [] m \in unsynced -> Before({m}, ", the leader, has fsynced its value")
                [] m \notin unsynced /\ unsynced # {} -> Before(unsynced, " has fsynced its value")
                [] unsynced = {} /\ silent # {} -> Before(silent, " has sent ACCEPT")
                [] OTHER -> Allow
           /\ chosen' = Append(chosen, value.value)
           /\ due' = value.writes

-----------------------------------------------------------------------------
(* Clients *)

OnRequest(line) ==
  /\ Allow
  /\ IF line.isWrite THEN Contract!Invoke(line.id) /\ UNCHANGED clientVars
     ELSE reads' = (line.id :> Get(shown, line.service, 0)) @@ reads /\ UNCHANGED <<shown, contractVars>>

\* A write of the value that was just committed takes effect.
Execute ==
  LET id == Head(due).id IN
  /\ due # <<>>
  /\ CASE id \in DOMAIN results -> Refuse("the write " \o id \o " takes effect a second time") /\ UNCHANGED contractVars
       [] id \notin invoked -> Refuse("no client has sent the write " \o id) /\ UNCHANGED contractVars
       [] OTHER -> Allow /\ Contract!Execute({id})
  /\ results' = results @@ (id :> Head(due).result)
  /\ due' = Tail(due)
  /\ UNCHANGED <<at, step, storeVars, accepts, chosen, clientVars>>

\* Other errors, such as a missing capability, may be sent without a commit or a lease.
ShowsState(line) == line.result \in {0, ENOENT}

OnReplyToWrite(line) ==
  IF line.id \in DOMAIN results
  THEN /\ IF line.result \in {results[line.id], ESTALE} THEN Allow
          ELSE Refuse("it replies " \o Str(line.result) \o " to a write whose committed result is " \o Str(results[line.id]))
       /\ Contract!Reply(line.id)
  ELSE /\ IF ShowsState(line) THEN Refuse("it replies to a write that is not committed") ELSE Allow
       /\ UNCHANGED contractVars

OnReplyToRead(line) ==
  /\ IF ShowsState(line) /\ line.version < reads[line.id]
     THEN Refuse("it serves a stale read: version " \o Str(line.version) \o " of " \o line.service
                 \o ", after a reply has shown version " \o Str(reads[line.id]))
     ELSE Allow
  /\ UNCHANGED contractVars

OnReply(line) ==
  /\ IF line.isWrite THEN OnReplyToWrite(line) ELSE OnReplyToRead(line)
  /\ shown' = IF ShowsState(line) /\ line.version > Get(shown, line.service, 0) THEN (line.service :> line.version) @@ shown ELSE shown
  /\ reads' = Only(reads, DOMAIN reads \ {line.id})

-----------------------------------------------------------------------------

Takes(m, line) ==
  CASE line.action = "Start" -> OnStart(m, line) /\ UNCHANGED <<accepts, chosen, due, clientVars, contractVars>>
    [] line.action = "Write" -> OnWrite(m, line) /\ UNCHANGED <<accepts, chosen, due, clientVars, contractVars>>
    [] line.action = "Sync" -> OnSync(m) /\ UNCHANGED <<accepts, chosen, due, clientVars, contractVars>>
    [] line.action = "Send" -> OnSend(m, line) /\ UNCHANGED <<storeVars, chosen, due, clientVars, contractVars>>
    [] line.action = "Commit" -> OnCommit(m, line) /\ UNCHANGED <<storeVars, accepts, clientVars, contractVars>>
    [] line.action = "Request" -> OnRequest(line) /\ UNCHANGED <<storeVars, accepts, chosen, due>>
    [] line.action = "Reply" -> OnReply(line) /\ UNCHANGED <<storeVars, accepts, chosen, due>>

Unfinished == { m \in Names : at[m] < Len(Files[m]) }
NextLine(m) == Files[m][at[m] + 1]
IsNoLater(a, b) == a[1] < b[1] \/ (a[1] = b[1] /\ a[2] <= b[2])

TakeLine ==
  /\ due = <<>> /\ Unfinished # {}
  /\ \E names \in {Unfinished} :
     \E m \in {CHOOSE n \in names : \A other \in names : IsNoLater(NextLine(n).time, NextLine(other).time)} :
     \E line \in {NextLine(m)} :
       /\ Takes(m, line)
       /\ at' = [at EXCEPT ![m] = @ + 1]
       /\ step' = m \o ".effects.ndjson:" \o Str(at[m] + 1) \o ": mon." \o m \o ", " \o line.action
  /\ UNCHANGED results

\* With this step, a line that cannot be taken is a deadlock, and the end of the trace is not.
Finished == due = <<>> /\ Unfinished = {} /\ PrintT("all lines taken") /\ UNCHANGED vars

Init ==
  /\ at = [m \in Names |-> 0] /\ step = "" /\ problem = ""
  /\ store = [m \in Names |-> EmptyStore] /\ disk = store /\ emptied = {}
  /\ accepts = [m \in Names |-> 0] /\ chosen = <<>> /\ due = <<>> /\ results = <<>>
  /\ shown = <<>> /\ reads = <<>>
  /\ Contract!Init

Spec == Init /\ [][TakeLine \/ Execute \/ Finished]_vars

Conforms == problem = ""
OneValue == Paxos!OneValue
=============================================================================
