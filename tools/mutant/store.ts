/** Bugs on the way to the disk: lost fsyncs, store syncs, and caches. */
import { inFile, type Mutant, type MutantKind, world } from './mutant.ts'

const drop = inFile('monitor/commit/sync/drop.ts')
const requester = inFile('monitor/commit/sync/requester.ts')
const provider = inFile('monitor/commit/sync/provider.ts')
const choice = inFile('monitor/commit/sync/choice.ts')
const runtime = inFile('daemon/runtime.ts')
const rocksKv = inFile('io/rocksdb/rocks-kv.ts')

const unsynced = (name: string, mode: string): Mutant =>
  inFile('monitor/commit/paxos.ts')(
    name,
    'const durable = needsDurability ||',
    `const durable = (needsDurability && !turn.state.paxos.mode.startsWith('${mode}')) ||`,
  )

/** The handlers ask for an fsync of the accepted value, but the monitor does none. */
export const UNSYNCED = {
  leader: unsynced('LeaderDoesNotSync', 'leader.updating'),
  peon: unsynced('PeonDoesNotSync', 'peon.updating'),
}

export const SYNCS: MutantKind = {
  title: 'fsyncs',
  checks: [
    world('plain'),
    ['test/external/store/power-failure.test.ts'],
    ['test/standalone/sim/long-copy.test.cpu.ts'],
    world('monmap'),
    ['test/ceph/io/rocksdb/synced.test.ts'],
  ],
  mutants: [
    inFile('monitor/quorum/election/election.ts')(
      'EpochNotSynced',
      '    ],\n    { durable: true,',
      '    ],\n    { durable: false,',
    ),
    inFile('monitor/lease/lease.ts')(
      'RuleNotSynced',
      'quorum.epoch))], { durable: true })',
      'quorum.epoch))], { durable: false })',
    ),
    inFile('monitor/lease/lease.ts')(
      'LeaseOvertakesRule',
      '!writes.some(({ write }) => write === lease.noteWrite)',
      'true',
    ),
    inFile('consensus/paxos/begin.ts')(
      'AcceptNotSynced',
      'accepted), durable: true, then: undefined',
      'accepted), durable: false, then: undefined',
    ),
    inFile('consensus/paxos/begin.ts')(
      'BeginNotSynced',
      '        durable: true,\n',
      '        durable: false,\n',
    ),
    inFile('consensus/paxos/collect.ts')(
      'PromiseNotSynced',
      '          durable: true,\n',
      '          durable: false,\n',
    ),
    inFile('monitor/commit/paxos.ts')('CommitAloneNotSynced', 'quorum.length === 1)', 'quorum.length === 0)'),
    inFile('monitor/quorum/monmap/joined.ts')(
      'JoinedNotSynced',
      '1n)], { durable: true })',
      '1n)], { durable: false })',
    ),
    inFile('monitor/quorum/bootstrap.ts')(
      'NewAddressNotSynced',
      'state.monmap))], { durable: true })',
      'state.monmap))], { durable: false })',
    ),
    drop(
      'MarkNotSynced',
      'paxos.stored)],\n    { durable: true },',
      'paxos.stored)],\n    { durable: false },',
    ),
    drop('EndOfCopyNotSynced', 'eraseOps, { durable: true })', 'eraseOps, { durable: false })'),
    inFile('daemon/net/mon-sender.ts')('SentBeforeSync', 'holds: durable', 'holds: false'),
    inFile('daemon/net/mon-sender.ts')('SentAfterFirstSync', 'this.pending.findLast(', 'this.pending.find('),
    rocksKv(
      'GroupSyncsIfAllAsk',
      'group.some((queued) => queued.sync)',
      'group.every((queued) => queued.sync)',
    ),
    rocksKv('GroupSyncsIfLastAsks', 'group.some((queued) => queued.sync)', 'group.at(-1)?.sync === true'),
    inFile('io/rocksdb/rocks-db.ts')(
      'NeverSynced',
      'sync ? library.syncedWrite : library.plainWrite',
      'library.plainWrite',
    ),
    UNSYNCED.leader,
    UNSYNCED.peon,
    runtime('ShellIgnoresDurable', '{ sync: durable }', '{ sync: false }'),
    runtime(
      'ShellSendsAtOnce',
      '    else this.sender.post(transmit, effect.message)\n',
      '    else transmit()\n',
    ),
  ],
}

export const COPIES: MutantKind = {
  title: 'store copies',
  checks: [
    ['test/standalone/sim/long-copy.test.cpu.ts'],
    world('copy'),
    ['test/standalone/monitor/commit/sync/store-sync.test.ts'],
    ['test/java/conformance/graph/counterexample.test.cpu.ts'],
  ],
  mutants: [
    requester('NotMarked', "putU64('mon_sync', 'in_sync', 1n), ", ''),
    drop(
      'NotDropped',
      '  ...ERASE_SYNC_PREFIX_OPS,\n',
      "  ...ERASE_SYNC_PREFIX_OPS.filter(({ prefix }) => prefix === 'paxos'),\n",
    ),
    requester('ValuesNotApplied', 'state.store, startVersion, last,', 'state.store, last, last,'),
    provider(
      'TrimIgnored',
      "'synchronizing' ||\n    isTrimmed ||\n    isLost(provider.lastCommitted + 1n)",
      "'synchronizing'",
    ),
    requester('KeepsAccepted', ', eraseUnaccepted(last)]', ']'),
    requester('TakesPromise', "  'last_pn',\n  'accepted_pn',\n", "  'last_pn',\n"),
    drop('DropForgetsPromise', "  putU64(PAXOS_PREFIX, 'accepted_pn', acceptedPn),\n", ''),
    inFile('monitor/start.ts')('HalfCopyKept', '  dropHalfSyncedStore(turn)\n', ''),
    requester('AbortedCopyKept', '  dropStore(turn)\n', ''),
    choice(
      'WrongKindOfSync',
      'lastCommitted < m.paxosFirstVersion',
      'lastCommitted + 1n < m.paxosFirstVersion',
      'liveness',
    ),
    inFile('monitor/commit/sync/state.ts')('PrefixLeftOut', "  'health',\n", ''),
    // The requester would apply one value more, to the same result. It is found because MonSync begins at the store's version.
    provider(
      'CookieOfPaxosVersion',
      'lastCommitted: last } = readVersions(store)',
      'lastCommitted: last } = turn.state.paxos.stored',
    ),
    provider(
      'ChunkOfPaxosVersion',
      'lastCommitted } = readVersions(store)',
      'lastCommitted } = turn.state.paxos.stored',
    ),
    provider('EndsBeforeLastValue', '!hasMoreKeys && lastCommitted >= paxosLast', '!hasMoreKeys'),
    requester(
      'ChunkDoesNotExtendTimeout',
      'cookie }))\n  restartTimeout(turn)\n',
      'cookie }))\n',
      'liveness',
    ),
    provider(
      'ProviderForgetsSlowPeer',
      '{ ...chunk.provider, deadlineMs: deadlineMs(turn) }',
      'chunk.provider',
      'liveness',
    ),
    choice('ProbeTimerEndsCopy', "  turn.emit({ _tag: 'StopTimer', timer: 'probe' })\n", '', 'liveness'),
  ],
}

const small = inFile('io/rocksdb/small-values.ts')
const names = inFile('io/rocksdb/key-names.ts')
const view = inFile('ceph/store/view.ts')

export const CACHES: MutantKind = {
  title: 'caches',
  checks: [
    ['test/standalone/io/rocksdb/caches.test.slow.ts'],
    ['test/standalone/io/rocksdb/memory-kv.test.ts'],
    ['test/standalone/monitor/core/busy-tick.test.cpu.ts'],
  ],
  mutants: [
    small(
      'RangeStaysCached',
      "op.type === 'eraseRange') this.cached.clear()",
      "op.type === 'eraseRange') continue",
    ),
    small('ErasedStaysCached', 'else this.cached.delete', "else if (op.type === 'put') this.cached.delete"),
    small(
      'LargeValueLeavesSmallOne',
      'else this.cached.delete',
      "else if (op.type !== 'put' || op.value.length <= VALUE_BYTES_MAX) this.cached.delete",
    ),
    names('WritesDuringListingLost', '    for (const op of written) applyOp(names, op)\n', ''),
    names(
      'FirstListingIgnoresWrites',
      'this.listed.size + this.listings.size === 0',
      'this.listed.size === 0',
    ),
    names(
      'RangeStaysListed',
      "else if (op.type === 'eraseRange') names.deleteRange",
      "else if (op.type === 'eraseRange' && Boolean(0)) names.deleteRange",
    ),
    inFile('io/rocksdb/rocks-disk.ts')(
      'MissIsAbsence',
      'else if (isIncomplete(found.left)) readCounts.disk += 1',
      'else return E.right(undefined as A)',
    ),
    view('FlushDropsLaterWrite', 'if (tree.get(key) === written) tree.delete(key)', 'tree.delete(key)'),
    view(
      'ErasedRangeShowsDisk',
      'return this.isErased(combined) ? undefined : this.disk',
      'return this.disk',
    ),
    inFile('monitor/commit/leader/tick-services.ts')(
      'EveryEventWaitsForTick',
      "    turn.update({ lateTick: 'next' })\n",
      '    tickServices(turn)\n',
      'liveness',
    ),
    inFile('monitor/client/request/wake.ts')(
      'PaxosWaitsForReaders',
      '!== undefined) scheduleWaiters(turn)',
      '!== undefined) wakeWaiter(turn)',
      'liveness',
    ),
  ],
}
