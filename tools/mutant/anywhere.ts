/**
 * Thirty bugs around the handlers that are compared with the specifications, each of which breaks a promise of docs/guarantees.md. They
 * measure how much the quick tests find.
 */
import { inFile, type Mutant } from './mutant.ts'

const paxos = inFile('monitor/commit/paxos.ts')
const proposal = inFile('monitor/commit/proposal.ts')
const working = inFile('service/proposal/working.ts')
const update = inFile('monitor/client/request/update.ts')
const runtime = inFile('daemon/runtime.ts')
const view = inFile('ceph/store/view.ts')

const DURABILITY: readonly Mutant[] = [
  paxos(
    'LeaderCountsItselfEarly',
    'event, latency })\n  if (!durable && then !== undefined)',
    "then?._tag === 'BeginWritten' ? undefined : event, latency })\n  if (then !== undefined && (!durable || then._tag === 'BeginWritten'))",
  ),
  runtime(
    'PackedAcceptOvertakes',
    'if (effect.overtakes === true) transmit()',
    "if (effect.overtakes === true || (effect.message._tag === 'MMonPaxos' && effect.message.leaseTimestamp.sec > 0)) transmit()",
  ),
  inFile('daemon/net/mon-sender.ts')(
    'EarlierWriteReleases',
    'this.deferredSends.push({ after, send, isProbe })',
    'this.deferredSends.push({ after: this.pending[0]?.write ?? after, send, isProbe })',
  ),
  paxos('VersionKeysOmitted', 'op.value === accepted.value && ', ''),
  inFile('io/rocksdb/rocks-kv.ts')(
    'GroupIsReversed',
    'const ops = transactions.flatMap(',
    'const ops = transactions.toReversed().flatMap(',
  ),
  runtime(
    'FailedWriteIgnored',
    "if (E.isLeft(result)) {\n        // The store's",
    "if (E.isLeft(result) && result.left._tag !== 'StoreFailed') {\n        // The store's",
  ),
  inFile('daemon/store/open-checked-kv.ts')(
    'DamageNotMarked',
    "transactionOf([abstentionOp('damaged')])",
    "transactionOf([abstentionOp('damaged')].slice(1))",
  ),
  inFile('monitor/quorum/admission/intact.ts')(
    'TwoIntactOfFive',
    'intact.length >= needed',
    'intact.length >= Math.min(2, needed)',
  ),
  inFile('monitor/quorum/admission/abstention.ts')(
    'AbstentionEndsAtElection',
    "paxos.mode.endsWith('.active')",
    "paxos.mode !== 'electing'",
  ),
  proposal(
    'OnlyFirstTermHasId',
    'state.isFirstOfTerm ?',
    'state.isFirstOfTerm && state.paxos.stored.lastCommitted === 0n ?',
  ),
  update(
    'ForwardedReplyBeforeCommit',
    'runServiceEffects(turn, now)',
    'runServiceEffects(turn, request?.session.isRouted === true ? [...now, ...later] : now)',
  ),
]

const LINEARIZABILITY: readonly Mutant[] = [
  inFile('monitor/client/request/may-read.ts')(
    'PeonReadsWithoutLease',
    'if (paxosReadable(paxos, readClockMs(turn)))',
    "if (paxos.mode === 'peon.active' || paxosReadable(paxos, readClockMs(turn)))",
  ),
  inFile('monitor/step.ts')(
    'EarlierConfirmationCounts',
    'const confirmation = nextConfirmation(turn.state)',
    'const confirmation = Math.max(1, nextConfirmation(turn.state) - 1)',
  ),
  inFile('monitor/lease/confirm.ts')(
    'TwoOfFiveConfirm',
    'minQuorum(monmap.ranks.length) <= 2',
    'minQuorum(monmap.ranks.length) <= 3',
  ),
  inFile('monitor/commit/refresh.ts')(
    'CatchUpNotReloaded',
    '  turn.update({ unread: NO_CHANGES })\n',
    "  turn.update({ unread: NO_CHANGES })\n  if (turn.state.paxos.mode === 'peon.recovering' && before.kv.lastCommitted > 0n) return\n",
  ),
  working('PreparedKeysUnseen', 'store: workingStore(store, open),', 'store,'),
  working('MonitorOptionKeepsProposalOpen', '? !working.isClosed && ', '? '),
  view(
    'UnflushedEraseIgnored',
    'if (written !== undefined) return written.value && unshare(written.value)',
    'if (written?.value !== undefined) return unshare(written.value)',
  ),
  view(
    'ListLacksUnflushedKeys',
    'yield* writtenBefore(undefined)',
    'if (onDisk === undefined) yield* writtenBefore(undefined)',
  ),
  proposal('PendingsOutliveQuorum', '    pendings: undefined,\n', ''),
  inFile('monitor/client/request/once.ts')(
    'ClientsShareIdentity',
    '`${processIdentity} ${request.tid}`',
    '`${request.tid}`',
  ),
]

const REPEATED_WRITES: readonly Mutant[] = [
  inFile('monitor/commit/reply-cache.ts')(
    'RestartForgetsReplies',
    'withRepliesAfter(NO_REPLIES, store, 0n)',
    "withRepliesAfter(NO_REPLIES, store, store.u64('paxos', 'last_committed'))",
  ),
  paxos(
    'SyncBringsNoReplies',
    "if (action === 'StoreReplaced')\n    turn.update({",
    "if (action === 'StoreDropped')\n    turn.update({",
  ),
  proposal('OneReplyPerValue', '[...state.prepared.values()]', '[...state.prepared.values()].slice(0, 1)'),
  update(
    'FailureNotCommitted',
    'request === undefined || !isDeduplicated(request))',
    'request === undefined || !isDeduplicated(request) || result.pendings === undefined)',
  ),
]

const SUBSCRIBERS: readonly Mutant[] = [
  inFile('monitor/client/session/returning-client.ts')(
    'OlderMgrmapSent',
    '([, { start }]) => (start === 0n)',
    "([what, { start }]) => (what !== 'mgrmap' && start === 0n)",
  ),
]

const PROGRESS: readonly Mutant[] = [
  inFile('monitor/client/request/in-progress.ts')(
    'ProposedRequestsDropped',
    '...(proposal?.afterCommit ?? [])',
    '...(proposal?.afterCommit ?? []).slice(0, 0)',
    'liveness',
  ),
  inFile('monitor/client/request/forward.ts')(
    'NewLeaderDropsRequests',
    '[...state.routed.values()].map(({ request }) => request)',
    '[]',
    'liveness',
  ),
  inFile('daemon/event-queue.ts')('LaneDropsEvents', 'waiting.shift()', 'waiting.length = 0', 'liveness'),
  inFile('monitor/step.ts')(
    'SlowPeonStays',
    '  watchDisk(turn)\n',
    "  if (turn.state.phase === 'leader') watchDisk(turn)\n",
    'liveness',
  ),
]

export const ANYWHERE: readonly Mutant[] = [
  ...DURABILITY,
  ...LINEARIZABILITY,
  ...REPEATED_WRITES,
  ...SUBSCRIBERS,
  ...PROGRESS,
]
