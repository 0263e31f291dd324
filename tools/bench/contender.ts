/** The monitors that benchmarks compare, and the order in which they are measured. */
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import { confLines, SHORT_LEASE } from './pause/timers.ts'

export type Contender = Implementation | 'short-lease' | 'short-silence'
export const CONTENDERS: readonly Contender[] = ['ours', 'real', 'short-lease']
/** With Monclave tuned for a fast failover too. */
export const ALL_CONTENDERS: readonly Contender[] = ['ours', 'short-silence', 'real', 'short-lease']
export const SHORT_SILENCE = { monclave_silence: 0.4 }

/** Results of fewer turns are printed, but not written for `make pages`. */
export const PUBLISHED_TURNS_MIN = 5

export const implementationOf = (contender: Contender): Implementation =>
  contender === 'ours' || contender === 'short-silence' ? 'ours' : 'real'

/** Its lines of ceph.conf. */
export const settingsOf = (contender: Contender): readonly string[] =>
  confLines({ ours: {}, real: {}, 'short-lease': SHORT_LEASE, 'short-silence': SHORT_SILENCE }[contender])

/** Measures one after the other, `turns` times, so that a change in the machine's speed affects all alike. */
export const takeTurns = async <C, A>(
  contenders: readonly C[],
  turns: number,
  measure: (contender: C) => Promise<A>,
): Promise<ReadonlyMap<C, readonly A[]>> => {
  const results = new Map(contenders.map((contender) => [contender, new Array<A>()]))
  for (let turn = 0; turn < turns; turn++)
    for (const [contender, all] of results) all.push(await measure(contender))
  return results
}
