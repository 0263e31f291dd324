/** What the monitors of a quorum use of the machine. It is measured in the same way for both kinds of monitors. */
import { readFileSync, writeFileSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { queryAdminSocket } from '#io/admin/client.ts'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'
import { cpuMsOf, pidOf } from './report.ts'

/** A total so far for each monitor, by the id of its process. */
type Totals = ReadonlyMap<string, number>

/** The sum of the monitors' increases. A process that has been started since `before` has no entry there. */
export const growth = (before: Totals, after: Totals): number =>
  [...after].reduce((sum, [pid, total]) => sum + total - (before.get(pid) ?? 0), 0)

export const processorMs = (cluster: QuorumCluster): Totals =>
  new Map(cluster.names.map((name) => [pidOf(cluster, name), cpuMsOf(cluster, name)]))

/** Bytes sent to daemons, clients and other monitors. ceph-mon has one such counter for each thread of its messenger. */
export const sentBytes = async (cluster: QuorumCluster): Promise<Totals> => {
  const totals = new Map<string, number>()
  for (const name of cluster.names) {
    const dump = await queryAdminSocket(cluster.adminSocket(name), { prefix: 'perf dump', format: 'json' })()
    if (E.isLeft(dump)) throw new Error(`mon.${name} shows no counters: ${dump.left.cause.message}`)
    const counters = [...dump.right.toString().matchAll(/"msgr_send_bytes": ?(\d+)/g)]
    totals.set(
      pidOf(cluster, name),
      counters.reduce((sum, [, bytes]) => sum + Number(bytes), 0),
    )
  }
  return totals
}

/** How often the kernel has been short of memory for TCP. It then drops segments, also between monitors. Source: tcp(7) tcp_mem. */
export const tcpShortages = (): number => {
  const [names = [], values = []] = readFileSync('/proc/net/netstat', 'utf8')
    .split('\n')
    .map((line) => line.split(' '))
  return Number(values[names.indexOf('TCPMemoryPressures')])
}

const RESET_PEAK = '5'
export const resetPeakMemory = (cluster: QuorumCluster): void => {
  for (const name of cluster.names) writeFileSync(`/proc/${pidOf(cluster, name)}/clear_refs`, RESET_PEAK)
}

export const peakMiB = (cluster: QuorumCluster): number =>
  Math.max(
    ...cluster.names.map((name) => {
      const status = readFileSync(`/proc/${pidOf(cluster, name)}/status`, 'utf8')
      return Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)?.[1]) / 1024
    }),
  )
