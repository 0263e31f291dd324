/** Runs load.py, which measures requests of one kind through librados. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import type { QuorumCluster } from '../harness/real/quorum-cluster.ts'

const Load = t.type({
  count: t.number,
  perSecond: t.number,
  p50Ms: t.number,
  p99Ms: t.number,
  failures: t.number,
  failure: t.string,
})
export type Load = t.TypeOf<typeof Load>

export const rateText = ({ perSecond, p50Ms, p99Ms }: Pick<Load, 'perSecond' | 'p50Ms' | 'p99Ms'>): string =>
  `${perSecond.toFixed(0)}/s, p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms`

const LOADER = join(import.meta.dirname, 'load.py')

/**
 * Runs load.py, which defines the names of `kind`; each client sends its next request when the last one has its reply. The
 * clients connect to `monitor` if given, otherwise to any monitor.
 */
export const load = (
  cluster: QuorumCluster,
  kind: string,
  clients: number,
  secondsOrCount: number | `${number}x`,
  monitor?: string,
): Load => {
  const args = [LOADER, cluster.conf, kind, String(secondsOrCount), String(clients)]
  if (monitor !== undefined) args.push(cluster.adminSocket(monitor))
  const out = execFileSync('/usr/bin/python3', args, { encoding: 'utf8' })
  const result = Load.decode(JSON.parse(out))
  if (E.isLeft(result)) throw new Error(`load.py printed ${out}`)
  if (result.right.failures > 0)
    throw new Error(`${kind}: ${result.right.failures} failed: ${result.right.failure}`)
  return result.right
}
