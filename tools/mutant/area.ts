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
    files: /^ceph\/auth\/cap\//,
    checks: [
      [ALL, ['test/standalone/ceph/auth/{*cap*,posix-regex}.test.ts']],
      [
        ALL,
        ['test/standalone/monitor/client/session/access.test.ts', 'test/standalone/service/auth/*.test.ts'],
      ],
    ],
  },
  {
    title: 'consensus',
    files: /^(?:consensus\/(?:paxos|election)|monitor\/lease)\//,
    checks: [
      [/^consensus\/paxos/, ['test/standalone/consensus/paxos/*.test*.ts']],
      [/^consensus\/election/, ['test/standalone/consensus/election/*.test.ts']],
      [/^consensus/, ['test/standalone/conformance/*.test{,.slow}.ts']],
      [/^monitor/, ['test/standalone/monitor/{lease,detection/slow}/*.test*.ts']],
      [
        ALL,
        [
          'test/standalone/monitor/quorum/quorum.test.ts',
          'test/standalone/monitor/quorum/election/election-strategy.test.ts',
        ],
      ],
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
          'test/standalone/monitor/**/{*once,late-*,forward,request-*,contain,access,quorum,commands}.test.ts',
        ],
      ],
      [/waiter|wake|reply-queue/, ['test/standalone/monitor/client/request/*-waiters.test*.ts']],
      [/forward/, ['test/standalone/monitor/client/request/many-forwards.test.ts']],
      [/dispatch/, ['test/standalone/monitor/client/request/osds-ahead.test.ts']],
      [/work\.ts/, ['test/standalone/monitor/client/request/long-reply.test.cpu.ts']],
    ],
  },
  {
    title: 'backup',
    files: /^(?:monitor\/operator|daemon|toolkit)\/backup\//,
    checks: [
      [/^(?:toolkit|daemon)/, ['test/standalone/toolkit/backup/*.test.ts']],
      [/^monitor/, ['test/standalone/monitor/operator/backup/backup.test.ts']],
    ],
  },
]
