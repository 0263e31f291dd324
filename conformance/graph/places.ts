/** Finds an action in its specification, and the files that implement it. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { definitionOf } from '../tlc/definition.ts'

const ROOT = join(import.meta.dirname, '../..')

/** For each specification that is compared with the code: where the actions are that no `Source:` comment names. */
export const MAIN_FILES = {
  MonElection: ['src/consensus/election/handler.ts', 'src/consensus/election/guard.ts'],
  MonPaxos: ['src/consensus/paxos/term.ts', 'src/consensus/paxos/step.ts'],
  MonPreVote: ['src/consensus/pre-vote/plan.ts', 'src/consensus/pre-vote/machine.ts'],
  MonLease: ['src/monitor/lease/lease.ts'],
  MonRead: ['src/monitor/lease/confirm.ts'],
  MonMembership: ['src/monitor/quorum/admission/'],
  MonSync: ['src/monitor/commit/sync/requester.ts', 'src/monitor/commit/sync/provider.ts'],
  MonRequest: ['src/monitor/client/request/once.ts', 'src/monitor/client/request/forward.ts'],
  MonRecover: ['src/toolkit/backup/recover/verdict.ts'],
  MonNvmeof: ['src/service/nvmeofgw/'],
  MonBeacon: [
    'src/service/message/beacon-timeout.ts',
    'src/service/mdsmap/timeout.ts',
    'src/monitor/commit/leader/timers.ts',
  ],
  MonOsd: ['src/monitor/client/request/order.ts', 'src/service/osdmap/join/'],
} as const

export type Specification = keyof typeof MAIN_FILES

/** The files with a comment such as "Source: `HandleBegin` in spec/MonPaxos.tla". */
const filesCiting = (module: Specification, action: string): readonly string[] => {
  const citation = new RegExp(`Source:(?:(?!\\*/)[^])*?\`${action}\`(?:(?!\\*/)[^])*?spec/${module}\\.tla`)
  return readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })
    .map((name) => `src/${name}`)
    .filter((path) => path.endsWith('.ts') && citation.test(readFileSync(join(ROOT, path), 'utf8')))
    .sort()
}

export const placesOf = (module: Specification, action: string): readonly string[] => {
  const citing = filesCiting(module, action)
  return [
    `  specification: ${definitionOf(`MC${module}`, action) ?? `spec/${module}.tla`}`,
    `  handler:       ${(citing.length > 0 ? citing : MAIN_FILES[module]).join(', ')}`,
  ]
}
