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
      [ALL, ['test/unit/auth/{*cap*,posix-regex}.test.ts']],
      [ALL, ['test/unit/monitor/access.test.ts', 'test/unit/service/auth/*.test.ts']],
    ],
  },
  {
    title: 'consensus',
    files: /^(?:paxos|election|monitor\/lease)\//,
    checks: [
      [/^paxos/, ['test/{unit,large}/paxos/*.test.ts']],
      [/^election/, ['test/unit/election/*.test.ts']],
      [/^(?:paxos|election)/, ['test/{unit,large}/conformance/*.test.ts']],
      [/^monitor/, ['test/{unit,large}/monitor/{lease,slow}/*.test.ts']],
      [ALL, ['test/unit/monitor/quorum.test.ts', 'test/unit/monitor/election-strategy.test.ts']],
      [/^monitor/, world('overlap')],
    ],
  },
  {
    title: 'requests',
    files: /^monitor\/(?:client\/request\/|commit\/(?:reply-cache|proposal))/,
    checks: [
      [
        ALL,
        [
          'test/unit/monitor/{*once,late-*,forward,request-*,contain,access,quorum,operator/tell/commands}.test.ts',
        ],
      ],
      [/waiter|wake|reply-queue/, ['test/{unit,large}/monitor/*-waiters.test.ts']],
      [/forward/, ['test/large/monitor/many-forwards.test.ts']],
      [/dispatch/, ['test/unit/monitor/osds-ahead.test.ts']],
      [/work\.ts/, ['test/large/monitor/long-reply.test.ts']],
    ],
  },
  {
    title: 'backup',
    files: /^(?:monitor\/operator\/|node\/)?backup\//,
    checks: [
      [/^(backup|node)/, ['test/unit/backup/*.test.ts']],
      [/^monitor/, ['test/unit/monitor/backup.test.ts']],
    ],
  },
]
