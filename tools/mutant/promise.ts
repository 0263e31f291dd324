/** For each promise of docs/guarantees.md: its tests, and bugs that these tests alone must find. */
import { expectDefined } from '#base/assert.ts'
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

const PROMISE_TESTS = 'test/standalone/monitor/core/promise.test.ts'

export const PROMISES: readonly MutantKind[] = [
  {
    title: 'Linearizability',
    checks: [['test/standalone/monitor/lease', PROMISE_TESTS, 'test/standalone/contract/request.test.ts']],
    mutants: [
      ...known(
        'NoWait',
        'LeaseNeverEnds',
        'LeaseWithoutAcks',
        'AcceptedReads',
        'RestartForgets',
        'ResetEndsLease',
      ),
      inFile('service/proposal/working.ts')(
        'ConflictIgnored',
        'if (open.working.isEmpty) return context',
        'if (open.dirty.size >= 0) return context',
      ),
    ],
  },
  {
    title: 'At most once',
    checks: [
      [
        'test/standalone/monitor/client/request/once.test.ts',
        'test/standalone/monitor/commit/reply-cache.test.ts',
      ],
    ],
    mutants: known('PendingIgnored', 'AnswersForgotten'),
  },
  {
    title: 'No effect after the reply',
    checks: [[PROMISE_TESTS, 'test/standalone/monitor/client/request/late-request.test.ts']],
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
      ['test/standalone/monitor/quorum/quorum.test.ts', PROMISE_TESTS],
      ['test/standalone/sim/pending.test.ts', 'test/standalone/sim/upkeep.test.ts'],
      ['test/standalone/monitor/quorum/admission'],
    ],
    mutants: [
      ...known('AcceptNotSynced', 'SentBeforeSync', 'AbstainerCounts'),
      inFile('monitor/commit/proposal.ts')(
        'PreparedSurvivesElection',
        "lateTick: 'none',\n    prepared: Table.empty(),",
        "lateTick: 'none',",
      ),
      inFile('service/proposal/trimmed.ts')(
        'TrimOverlooked',
        '=== state.firstCommitted',
        '>= state.firstCommitted',
      ),
      inFile('service/auth/encode.ts')(
        'LaterStashMislabelled',
        "putFull('auth', lastCommitted, full)",
        "putFull('auth', lastCommitted + (lastCommitted > 9n ? 1n : 0n), full)",
      ),
    ],
  },
  {
    title: 'Subscribers never get an older map',
    checks: [[PROMISE_TESTS, 'test/standalone/monitor/client/session/returning-subscriber.test.ts']],
    mutants: [
      inFile('monitor/client/session/returning-client.ts')(
        'StaleConfigSent',
        'session.id, partOf(message, false))',
        'session.id, message)',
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
      [
        'test/standalone/monitor/quorum/quorum.test.ts',
        'test/standalone/monitor/client/request/many-forwards.test.ts',
      ],
    ],
    mutants: known('ForwardNotRepeated', 'ProbesWaitForAll'),
  },
  {
    title: 'An unresponsive minority does not stop the majority',
    checks: [
      ['test/standalone/monitor/detection/link/partition.test.ts'],
      ['test/standalone/monitor/detection/slow/disk.test.cpu.ts'],
    ],
    mutants: known('NobodyIsBarred', 'StallsAreIgnored'),
  },
]

/** The runs of the simulator in `make check`. They share a process, so that the code is compiled once. */
export const SIMULATIONS: Check = ['test/standalone/sim/simulation.test.cpu.ts']

/** The unit tests of the monitor's core and services, by title. */
export const UNIT_TESTS: Readonly<Record<string, Check>> = {
  'Whole monitors: syncs, requests, sessions, access': ['test/standalone/monitor'],
  'Election, Paxos, pre-vote and failure detector': [
    'test/standalone/consensus/election',
    'test/standalone/consensus/paxos',
    'test/standalone/consensus/pre-vote',
    'test/standalone/consensus/detector',
  ],
  'The store, its write-ahead log, and the shell': ['test/standalone/io/rocksdb', 'test/standalone/daemon'],
  'The messenger, cephx and capabilities': ['test/standalone/io/net', 'test/standalone/ceph/auth'],
  'Services, and their trims': ['test/standalone/service'],
  'Backups, restore and recover': ['test/standalone/toolkit/backup'],
}

/** All these tests, and the bugs that measure them. */
export const WHOLE_CHECK: MutantKind = {
  title: 'make check and make test',
  checks: [...Object.values(UNIT_TESTS), ...PROMISES.flatMap(({ checks }) => checks), SIMULATIONS],
  mutants: ANYWHERE,
}
