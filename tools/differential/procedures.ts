/** `make differential ARGS="--procedures 50"`: the same drawn procedures on real monitors of both programs. */
import { MACHINE_NAMES } from '../harness/deployment.ts'
import { Operator } from '../harness/procedures.ts'
import { Random } from '../harness/random.ts'
import type { CephRelease } from '../harness/real/ceph-release.ts'
import type { Implementation } from '../harness/real/quorum-cluster.ts'
import { PORT_COUNT, RealDeployment } from './deployment.ts'

export interface Outcome {
  /** The procedures that have ended with one quorum, the intended monmap and every acknowledged write, and the monitors after each. */
  readonly passed: readonly string[]
  /** Why the next procedure has not, with the steps so far. */
  readonly failure?: string
}

export interface Sequence {
  readonly ceph: CephRelease
  readonly seed: number
  readonly length: number
  readonly signal?: AbortSignal
}

/** The directory of a sequence that fails is kept, for its logs. */
export const runProcedures = async (
  { ceph, seed, length, signal }: Sequence,
  implementation: Implementation,
  port: number,
): Promise<Outcome> => {
  const random = new Random(seed * 7919)
  const site = new RealDeployment(ceph, implementation, port)
  const operator = new Operator(site, random, MACHINE_NAMES.slice(0, random.pick([1, 2, 3, 3, 5])))
  const passed: string[] = []
  try {
    await site.found(operator.members)
    await operator.judge()
    while (passed.length < length) {
      signal?.throwIfAborted()
      passed.push(`${await operator.performAny()} (${operator.members.join('')})`)
    }
    await site.end(false)
    return { passed }
  } catch (error) {
    await site.end(true)
    const why = error instanceof Error ? error.message : String(error)
    return { passed, failure: [...site.notes, why, `logs: ${site.directory}`].join('\n    ') }
  }
}

/** Runs `count` sequences, `jobs` at a time, and prints a line for each. Returns whether none has ended worse than with Ceph's monitors. */
export const compareProcedures = async (
  first: Sequence,
  count: number,
  jobs: number,
  port: number,
): Promise<boolean> => {
  const tally = { same: 0, better: 0, 'both fail': 0, WORSE: 0 }
  const seeds = Array.from({ length: count }, (_, i) => first.seed + i)
  const work = async (ownPort: number): Promise<void> => {
    for (
      let seed = seeds.shift();
      seed !== undefined && first.signal?.aborted !== true;
      seed = seeds.shift()
    ) {
      const [ours, real] = await Promise.all([
        runProcedures({ ...first, seed }, 'ours', ownPort),
        runProcedures({ ...first, seed }, 'real', ownPort + PORT_COUNT),
      ])
      const lead = ours.passed.length - real.passed.length
      const verdict =
        lead > 0 ? 'better' : lead < 0 ? 'WORSE' : ours.failure === undefined ? 'same' : 'both fail'
      tally[verdict]++
      console.log(`seed ${seed}, ${verdict}: ${ours.passed.join('; ')}`)
      if (ours.failure !== undefined) console.log(`  Monclave: ${ours.failure}`)
      if (real.failure !== undefined) console.log(`  ceph-mon: ${real.failure}`)
    }
  }
  await Promise.all(Array.from({ length: jobs }, (_, job) => work(port + 2 * PORT_COUNT * job)))
  const counts = Object.entries(tally).map(([verdict, times]) => `${verdict}: ${times}`)
  console.log(`${first.ceph.version}, sequences of ${first.length} procedures: ${counts.join(', ')}`)
  // A sequence that fails with both has compared nothing.
  return tally.same + tally.better === count
}
