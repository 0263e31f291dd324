/**
 * Counts the work that the leader of three monitors does for one command in a simulated quorum, and compares its system calls with those of
 * ceph-mon.
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { median } from '../harness/median.ts'
import {
  type Implementation,
  type QuorumCluster,
  startQuorum,
  waitForQuorum,
} from '../harness/real/quorum-cluster.ts'
import { costOf } from '../harness/simulated/cost.ts'
import { PUBLISHED_TURNS_MIN } from './contender.ts'
import type { Table } from './figures.ts'
import { load } from './load.ts'
import { pidOf, printTable, TITLES } from './report.ts'

const LOADS = [
  ['write', 'write'],
  ['read', 'read'],
  ['epoch', 'flag'],
] as const
const COMMANDS = 200
const CALLS: Readonly<Record<string, RegExp>> = {
  'write and send system calls': /^(p?writev?(64)?|sendmsg|sendto)$/,
  'wake-ups': /^epoll_p?wait$/,
  futex: /^futex$/,
  'all system calls': /^total$/,
}

/** Reads strace's summary, which is empty if it could not attach. The result is in the order of `CALLS`. */
export const callsPerCommand = (summary: string): readonly number[] => {
  const lines = [...summary.matchAll(/^(\w+) +(\d+)$/gm)]
  if (lines.length === 0)
    throw new Error(
      'strace has counted nothing: it needs the right to trace the monitor, so run this as root',
    )
  return Object.values(CALLS).map(
    (names) =>
      lines.reduce((sum, [, name = '', count]) => sum + (names.test(name) ? Number(count) : 0), 0) / COMMANDS,
  )
}

const countCalls = (cluster: QuorumCluster, kind: string): readonly number[] => {
  const file = join(cluster.directory, 'calls')
  rmSync(file, { force: true })
  // strace must start after the client has connected: a traced monitor is slow, so the client would need many attempts to reach it.
  const strace = ['strace', '-f', '-c', '-U', 'name,calls', '-o', file, '-p', pidOf(cluster, 'a')]
  load(cluster, kind, 1, `${COMMANDS}x`, 'a', strace)
  return callsPerCommand(readFileSync(file, 'utf8'))
}

const callsFor = (cluster: QuorumCluster, kind: string): readonly string[] => {
  load(cluster, kind, 1, `${COMMANDS}x`, 'a')
  // A count includes the monitor's periodic work, so single counts differ.
  const turns = Array.from({ length: PUBLISHED_TURNS_MIN }, () => countCalls(cluster, kind))
  return Object.keys(CALLS).map((_, i) => median(turns.flatMap((counts) => counts[i] ?? [])).toFixed(1))
}

export const printCounts = async (port: number, chosen: readonly Implementation[]): Promise<Table> => {
  const costs = LOADS.map(([kind]) => costOf(kind))
  const titles = ["the leader's operations per command", ...Object.keys(costs[0] ?? {})]
  const columns = LOADS.map(([kind], i) => [kind, ...Object.values(costs[i] ?? {}).map(String)])
  const hasStrace = spawnSync('strace', ['-V']).status === 0
  if (!hasStrace) process.stderr.write('system calls are not counted: install strace\n')
  for (const [nth, as] of hasStrace ? chosen.entries() : []) {
    process.stderr.write(`${as}: system calls\n`)
    // Otherwise Ceph makes one epoch a second.
    const cluster = startQuorum(
      port + 10 * nth,
      [as, as, as],
      ['paxos propose interval = 0.001', 'paxos min wait = 0.001'],
    )
    try {
      await waitForQuorum(cluster)
      titles.push(...Object.keys(CALLS).map((name) => `${name}, ${TITLES[as]}`))
      for (const [i, [, kind]] of LOADS.entries()) columns[i]?.push(...callsFor(cluster, kind))
    } finally {
      cluster.stop()
    }
  }
  return printTable([titles, ...columns])
}
