/**
 * Counts what each kind of work leaves behind in real monitors: the growth from n to 10 n operations.
 *
 * Caches that fill, and tables that double, grow in some thirds of that range; a leak grows in all three. So the least growth of a third
 * is the `lasting` one, from which a year's total is computed.
 */
import { expectDefined } from '#base/assert.ts'
import { eachMeasure, type ProbedQuorum, type Sample } from './probed-quorum.ts'
import type { Running, Work } from './work.ts'

const YEAR_SECONDS = 365 * 86_400
/** The multiples of n at which samples are taken. */
const STOPS = [1, 4, 7, 10]
const THIRD = 3
/** Without a leak, samples differ by about this much, in bytes or numbers. */
const NOISE = { heap: 20_000, native: 20_000, descriptors: 2, timers: 2 }

export interface Growth {
  /** For each operation, in the process with the most. */
  readonly mean: number
  readonly lasting: number
}

export type Retained = Readonly<Record<keyof Sample, Growth>>

const runOperations = async (
  { operation }: Running,
  from: number,
  to: number,
  parallel = 1,
): Promise<void> => {
  let next = from
  const worker = async (): Promise<void> => {
    while (next < to) await operation(next++)
  }
  await Promise.all(Array.from({ length: parallel }, worker))
}

/** `samples` has those of all processes for each stop. */
const growthOf = (samples: readonly (readonly Sample[])[], measure: keyof Sample, n: number): Growth => {
  const perOperation = (process: number, from: number, to: number): number => {
    const at = (stop: number): number => expectDefined(samples[stop]?.[process], 'a sample')[measure]
    const count = (stop: number): number => n * expectDefined(STOPS[stop], 'a stop')
    return (at(to) - at(from)) / (count(to) - count(from))
  }
  const most = (of: (process: number) => number): number =>
    Math.max(...(samples[0] ?? []).map((_, i) => of(i)))
  return {
    mean: most((process) => perOperation(process, 0, STOPS.length - 1)),
    lasting: most((process) => Math.min(...STOPS.slice(1).map((_, i) => perOperation(process, i, i + 1)))),
  }
}

export const measureRetained = async (
  quorum: ProbedQuorum,
  { n, parallel, begin }: Work,
): Promise<Retained> => {
  const running = await begin(quorum)
  const samples: (readonly Sample[])[] = []
  const sample = async (): Promise<readonly Sample[]> =>
    running.sampleOther === undefined ? quorum.sampleMonitors() : [await quorum.leastOf(running.sampleOther)]
  for (const [i, stop] of STOPS.entries()) {
    await runOperations(running, n * (STOPS[i - 1] ?? 0), n * stop, parallel)
    samples.push(await sample())
  }
  await running.end?.()
  return eachMeasure((measure) => growthOf(samples, measure, n))
}

/** The least growth for each operation that counts as a leak. */
const resolutionOf = ({ n }: Work, measure: keyof typeof NOISE): number => NOISE[measure] / (THIRD * n)

export const leaksOf = (work: Work, retained: Retained, margin = 1): readonly (keyof typeof NOISE)[] =>
  (['heap', 'native', 'descriptors', 'timers'] as const).filter(
    (measure) => retained[measure].lasting > margin * resolutionOf(work, measure),
  )

/** The memory that a monitor would gain in a year of this work: by the leaks that were found, and by the largest that could be missed. */
export const bytesPerYear = (work: Work, retained: Retained) => {
  const operations = YEAR_SECONDS / work.everySeconds
  const leaks = leaksOf(work, retained).filter((measure) => measure === 'heap' || measure === 'native')
  return {
    found: operations * leaks.reduce((sum, measure) => sum + retained[measure].lasting, 0),
    unseen: operations * resolutionOf(work, 'heap'),
  }
}
