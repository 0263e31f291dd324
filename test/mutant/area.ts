/** The areas of `make mutation-sample`, and their tests. None of these needs Java or Ceph's programs. */
import { type Check, world } from './mutant.ts'

export interface Area {
  readonly title: string
  /** Paths below src/. */
  readonly files: RegExp
  /** The fastest first, each with the files that it concerns. */
  readonly checks: readonly (readonly [RegExp, Check])[]
}

const ALL = /^/

export const AREAS: readonly Area[] = [
  {
    title: 'capabilities',
    files: /^auth\/cap\//,
    checks: [
      [ALL, ['test/auth/{*cap*,posix-regex}.test.ts']],
      [ALL, ['test/monitor/access.test.ts', 'test/service/auth/*.test.ts']],
    ],
  },
  {
    title: 'consensus',
    files: /^(?:paxos|election|monitor\/lease)\//,
    checks: [
      [/^paxos/, ['test/paxos/!(*.long).test.ts']],
      [/^election/, ['test/election/!(*.long).test.ts']],
      [/^(?:paxos|election)/, ['test/conformance/!(*.long).test.ts']],
      [/^monitor/, ['test/monitor/{lease,slow}/!(*.long).test.ts']],
      [ALL, ['test/monitor/quorum.test.ts', 'test/monitor/election-strategy.test.ts']],
      [/^monitor/, world('overlap')],
    ],
  },
  {
    title: 'requests',
    files: /^monitor\/(?:request\/|commit\/(?:answer-memory|proposal))/,
    checks: [
      [ALL, ['test/monitor/{*once,late-*,forward,request-*,contain,access,quorum,tell/commands}.test.ts']],
      [/waiter|answers-due/, ['test/monitor/*-waiters.test.ts']],
      [/forward/, ['test/monitor/many-forwards.test.ts']],
      [/dispatch/, ['test/monitor/osds-ahead.test.ts']],
      [/work\.ts/, ['test/monitor/long-answer.test.ts']],
    ],
  },
  {
    title: 'backup',
    files: /^(?:monitor\/)?backup\//,
    checks: [
      [/^backup/, ['test/backup/!(*.long).test.ts']],
      [/^monitor/, ['test/monitor/backup.test.ts']],
    ],
  },
]
