/** For each promise of docs/guarantees.md: the tests that `make check` runs, and bugs that these tests alone must find. */
import { expectDefined } from '../../src/base/assert.ts'
import { ANYWHERE } from './anywhere.ts'
import { KINDS } from './kinds.ts'
import { type Check, inFile, type Mutant, type MutantKind } from './mutant.ts'

const known = (...names: readonly string[]): readonly Mutant[] =>
  names.map((name) =>
    expectDefined(
      KINDS.flatMap(({ mutants }) => mutants).find((mutant) => mutant.name === name),
      `the bug ${name}`,
    ),
  )

const PROMISE_TESTS = 'test/unit/monitor/promise.test.ts'

export const PROMISES: readonly MutantKind[] = [
  {
    title: 'Linearizability',
    checks: [
      ['test/unit/monitor/lease', '--grep', 'serves no reads|end a lease|may read|delayed lease'],
      [PROMISE_TESTS, '--fgrep', 'linearizable'],
      ['test/large/contract/request.test.ts', '--grep', 'arrive together do not'],
    ],
    mutants: [
      ...known(
        'NoWait',
        'LeaseNeverEnds',
        'LeaseWithoutAcks',
        'AcceptedReads',
        'RestartForgets',
        'ResetEndsLease',
      ),
      inFile('monitor/commit/conflict.ts')(
        'ConflictIgnored',
        'const key = keyOf(share)',
        'if (groups.size > 0) return run(context, pendings)\n  const key = keyOf(share)',
      ),
    ],
  },
  {
    title: 'At most once',
    checks: [
      ['test/unit/monitor/once.test.ts', '--grep', 'seed 1|being proposed|copied|another client|15 minutes'],
    ],
    mutants: known('PendingIgnored', 'AnswersForgotten'),
  },
  {
    title: 'No effect after the reply',
    checks: [[PROMISE_TESTS, '--fgrep', 'late duplicate']],
    mutants: [
      inFile('monitor/client/request/once.ts')(
        'ReplyWithoutCommit',
        'isWrite(request) && request.tid !== 0n',
        'isWrite(request) && request.tid < 0n',
      ),
    ],
  },
  {
    title: 'Durable when acknowledged',
    checks: [
      ['test/unit/monitor/quorum.test.ts', '--fgrep', 'power failure'],
      [PROMISE_TESTS, '--fgrep', 'lost store'],
      ['test/check/pending.test.ts', 'test/check/upkeep.test.ts'],
      [
        'test/unit/monitor/quorum/admission',
        '--grep',
        'rank 0 has a damaged|needs a member|proposes no value|is refused and named',
      ],
    ],
    mutants: [
      ...known('AcceptNotSynced', 'SentBeforeSync', 'AbstainerCounts'),
      inFile('monitor/commit/proposal.ts')(
        'PreparedSurvivesElection',
        "lateTick: 'none',\n    afterCommit: EMPTY_FIFO,\n    prepared: Table.empty(),",
        "lateTick: 'none',\n    afterCommit: EMPTY_FIFO,",
      ),
      inFile('service/trimmed.ts')('TrimOverlooked', '=== state.firstCommitted', '>= state.firstCommitted'),
      inFile('service/auth/encode.ts')(
        'LaterStashMislabelled',
        "putFull('auth', lastCommitted, full)",
        "putFull('auth', lastCommitted + (lastCommitted > 9n ? 1n : 0n), full)",
      ),
    ],
  },
  {
    title: 'Subscribers never get an older map',
    checks: [[PROMISE_TESTS, '--fgrep', 'subscriber']],
    mutants: [
      inFile('monitor/client/request/dispatch.ts')(
        'StaleConfigSent',
        'waits ? part(false) : message',
        'waits ? part(true) : message',
      ),
      inFile('service/monmap/service.ts')(
        'OlderMonmapSent',
        'epoch === 0n || epoch < start',
        'epoch === 0n || start < 0n',
      ),
    ],
  },
  {
    title: 'Each request gets a reply',
    checks: [
      ['test/unit/monitor/quorum.test.ts', '--grep', 'leader dies|crashes|no quorum|outside a quorum'],
    ],
    mutants: known('ForwardNotRepeated', 'ProbesWaitForAll'),
  },
  {
    title: 'A minority that stalls does not stop the majority',
    checks: [
      ['test/large/monitor/link', '--grep', 'in one direction'],
      ['test/large/monitor/slow/disk.test.ts', '--grep', 'Infinity ms .* the peon'],
    ],
    mutants: known('NobodyIsBarred', 'StallsAreIgnored'),
  },
]

/** The runs of the simulator in `make check`. They share a process, so that the code is compiled once. */
export const SIMULATIONS: Check = ['test/check/simulation.test.ts']

/** The unit tests in `make check`, by title. */
export const UNIT_TESTS: Readonly<Record<string, Check>> = {
  'Election and Paxos: repeated and invalid messages': ['test/unit/election', 'test/unit/paxos'],
  'The store, and the order of events and messages': [
    'test/unit/store/rocks-kv.test.ts',
    'test/unit/store/wal-damage.test.ts',
    'test/unit/node/event-queue.test.ts',
    'test/unit/node/mon-sender.test.ts',
  ],
  'Services: full copies, trimming and pruning': [
    'test/unit/service/auth/service.test.ts',
    'test/unit/service/config/config.test.ts',
    'test/unit/service/kv/encode.test.ts',
    'test/unit/service/kv/subscribe.test.ts',
    'test/unit/service/log/lines.test.ts',
    'test/unit/service/log/log.test.ts',
    'test/unit/service/osdmap/prune.test.ts',
    'test/unit/service/osdmap/purged-snaps.test.ts',
    'test/unit/service/osdmap/removed-snaps.test.ts',
    'test/unit/service/osdmap/trash.test.ts',
    'test/unit/monitor/fsmap-trim.test.ts',
    'test/unit/monitor/reply-cache.test.ts',
  ],
}

/** All tests of `make check`, and the bugs that measure them. */
export const WHOLE_CHECK: MutantKind = {
  title: 'make check',
  checks: [...Object.values(UNIT_TESTS), ...PROMISES.flatMap(({ checks }) => checks), SIMULATIONS],
  mutants: ANYWHERE,
}
