/**
 * The recorder's cost from the samples of two runs, with and without it.
 *
 * The processor time of two runs differs by more than the recorder takes, so each run is measured in its own `rest`: the work
 * that the recorder does not change. The cost is the recorder's own code, and what it adds to the collection of `garbage`.
 */
import type { Frame } from './samples.ts'

/**
 * `garbage`: collections of young objects, and asynchronous writing of files. A `full` collection comes only every few seconds, so
 * their share scatters more than the recorder takes. The `compiler` ends after some minutes. The last two count in no total.
 */
export type Kind = 'recorder' | 'garbage' | 'rest' | 'full' | 'compiler'

/** The samples of one stretch of time. */
export type Counts = Record<Kind, number>

const RECORDER = /^src\/daemon\/(?:replay\/|trace\/recorder)/
/** The functions of these files also call the monitor's own work: its step, reads of the store, and tapped computations. */
const CALLERS = ['src/daemon/replay/tape.ts', 'src/daemon/trace/recorder.ts']
/** Not the tables, whose sizes the recorder asks for. */
const MONITOR = /^src\/(?:monitor|service|consensus|ceph\/(?:store|auth)|io\/rocksdb)\/(?!.*-table\.ts)/
const FULL = /v8::internal::.*(?:MarkCompact|(?:Concurrent|Incremental)Marking|MarkingVisitor|::Sweeper::)/
const YOUNG = /v8::internal::.*(?:CollectGarbage|Scaveng|ArrayBufferSweeper)/
/** The second: libc's `write` has no frame pointer, which hides its caller in the thread pool. */
const FILES = /uv__?fs_|node::fs::|node:internal\/fs\/promises|_file_write_iter .*libc_write worker /
const COMPILER = /v8::internal::(?:compiler::|maglev::|baseline::|Optimizing)/

export const kindOf = (stack: readonly Frame[]): Kind => {
  const names = stack.map(({ name }) => name)
  if (names.some((name) => COMPILER.test(name))) return 'compiler'
  if (names.some((name) => FULL.test(name))) return 'full'
  if (names.some((name) => YOUNG.test(name))) return 'garbage'
  const at = stack.findIndex(({ file }) => RECORDER.test(file))
  if (at < 0) return FILES.test(names.join(' ')) ? 'garbage' : 'rest'
  const isCalled =
    CALLERS.includes(stack[at]?.file ?? '') && stack.slice(0, at).some(({ file }) => MONITOR.test(file))
  return isCalled ? 'rest' : 'recorder'
}

/** Whether the recorder was writing down the state with which a file begins. */
export const isSnapshot = (stack: readonly Frame[]): boolean =>
  stack.some(
    ({ name, file }) => file === 'src/daemon/replay/snapshot.ts' || /\baddSnapshotChunk\b/.test(name),
  )

/** Units: percent of the time of the monitor that does not record. `error` is half the width of the 95 % confidence interval. */
export interface Figure {
  readonly percent: number
  readonly error: number
}

/** With fewer stretches, the interval would have to be wider. */
export const STRETCHES_MIN = 20
const STUDENT_95 = 2.1

const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0)

/** Samples of these kinds for each sample of the rest, and the variance of that, from the scatter of the stretches. */
const ratioOf = (
  run: readonly Counts[],
  kinds: readonly Kind[],
): readonly [ratio: number, variance: number] => {
  const own = (counts: Counts): number => sum(kinds.map((kind) => counts[kind]))
  const rest = sum(run.map((counts) => counts.rest))
  const ratio = sum(run.map(own)) / rest
  const squares = sum(run.map((counts) => (own(counts) - ratio * counts.rest) ** 2))
  return [ratio, (squares * run.length) / (run.length - 1) / rest ** 2]
}

/** By how much these kinds take longer in `recording` than in `plain`. */
export const excessOf = (
  recording: readonly Counts[],
  plain: readonly Counts[],
  kinds: readonly Kind[],
): Figure => {
  const [[more, moreVariance], [base, baseVariance]] = [ratioOf(recording, kinds), ratioOf(plain, kinds)]
  const scale = 100 / (1 + ratioOf(plain, ['garbage'])[0])
  return {
    percent: scale * (more - base),
    error: scale * STUDENT_95 * Math.sqrt(moreVariance + baseVariance),
  }
}
