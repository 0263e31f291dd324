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
    checks: [['test/unit/monitor/lease', PROMISE_TESTS, 'test/large/contract/request.test.ts']],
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
    checks: [['test/unit/monitor/once.test.ts', 'test/unit/monitor/reply-cache.test.ts']],
    mutants: known('PendingIgnored', 'AnswersForgotten'),
  },
  {
    title: 'No effect after the reply',
    checks: [[PROMISE_TESTS, 'test/unit/monitor/late-request.test.ts']],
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
      ['test/unit/monitor/quorum.test.ts', PROMISE_TESTS],
      ['test/check/pending.test.ts', 'test/check/upkeep.test.ts'],
      ['test/unit/monitor/quorum/admission', 'test/large/monitor/slow/handover.test.ts'],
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
    checks: [[PROMISE_TESTS, 'test/unit/monitor/returning-subscriber.test.ts']],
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
    checks: [['test/unit/monitor/quorum.test.ts', 'test/large/monitor/many-forwards.test.ts']],
    mutants: known('ForwardNotRepeated', 'ProbesWaitForAll'),
  },
  {
    title: 'A minority that stalls does not stop the majority',
    checks: [['test/large/monitor/link/partition.test.ts'], ['test/large/monitor/slow/follower.test.ts']],
    mutants: known('NobodyIsBarred', 'StallsAreIgnored'),
  },
]

/** The runs of the simulator in `make check`. They share a process, so that the code is compiled once. */
export const SIMULATIONS: Check = ['test/check/simulation.test.ts']

/** The unit tests in `make check`, by title. It leaves out the files that it runs for a promise. */
export const UNIT_TESTS: Readonly<Record<string, Check>> = {
  'Whole monitors: syncs, requests, sessions, access': ['test/unit/monitor'],
  'Election, Paxos, pre-vote and failure detector': [
    'test/unit/election',
    'test/unit/paxos',
    'test/unit/pre-vote',
    'test/unit/detector',
  ],
  'The store, its write-ahead log, and the shell': ['test/unit/store', 'test/unit/node'],
  'The messenger, cephx and capabilities': ['test/unit/net', 'test/unit/auth'],
  'Services, and their trims': ['test/unit/service'],
  'Backups, restore and recover': ['test/unit/backup'],
}

/** All tests of `make check`, and the bugs that measure them. */
export const WHOLE_CHECK: MutantKind = {
  title: 'make check',
  checks: [...Object.values(UNIT_TESTS), ...PROMISES.flatMap(({ checks }) => checks), SIMULATIONS],
  mutants: ANYWHERE,
}
