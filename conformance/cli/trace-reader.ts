/** Reads the files of one monitor as a stream of steps and effects, and marks where lines are missing. */
import { existsSync, statSync } from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { effectsPathOf } from '#consensus/trace/effect.ts'
import { TraceLine } from '#consensus/trace/line.ts'
import { rotationNumberOf } from '#toolkit/cli/read-trace.ts'
import { interleave } from '../trace/effect/interleave.ts'
import { EffectLine } from '../trace/effect/read.ts'
import { type Entry, type Gap, isStep } from '../trace/entry.ts'
import { linesOf } from './read-lines.ts'

/** The effects of earlier releases can only be ordered in memory. Those of a larger trace are left out. */
const UNORDERED_BYTES_MAX = 64 << 20

type Line = TraceLine | EffectLine

export const RESTART = 'a restart'

const parseLine = (text: string): Line | undefined => {
  const json = E.tryCatch((): unknown => JSON.parse(text), String)
  if (E.isLeft(json) || typeof json.right !== 'object' || json.right === null) return undefined
  const line = json.right
  if ('machine' in line) return TraceLine.is(line) ? line : undefined
  return EffectLine.is(line) ? line : undefined
}

const collect = async <A>(items: AsyncIterable<A>): Promise<readonly A[]> => {
  const all: A[] = []
  for await (const item of items) all.push(item)
  return all
}

export class TraceReader {
  readonly name: string
  /** The file and the number of each line that was read, and the reason for each gap. */
  readonly origins = new WeakMap<Entry, string>()
  private readonly paths: readonly string[]

  /** `paths` are the rotating files of `monclave_tracing`, oldest first, or the one file of `monclave_trace`. */
  constructor(name: string, paths: readonly string[]) {
    this.name = name
    this.paths = paths
  }

  /** Errors: rejects if a file cannot be read, or if that of `monclave_trace`, which has no checkpoints, is damaged. */
  entries(withEffects = true): AsyncGenerator<Entry, void> {
    const [path = ''] = this.paths
    if (rotationNumberOf(path) !== undefined) return this.rotatingEntries()
    const effectsPath = effectsPathOf(path) ?? ''
    return withEffects && existsSync(effectsPath)
      ? this.mergedEntries(path, effectsPath)
      : this.wholeFile(path, isStep)
  }

  /** The same trace without the files that end before this time of day. */
  async since(ms: number): Promise<TraceReader> {
    let first = 0
    for (const [at, path] of this.paths.entries())
      for await (const [line] of this.lines(path)) {
        if (line !== undefined && !isStep(line) && 1000 * ((line.wall?.[0] ?? Infinity) + 1) <= ms) first = at
        break
      }
    return new TraceReader(this.name, this.paths.slice(first))
  }

  private gap(why: string): Gap {
    const gap: Gap = { node: this.name, action: 'Gap' }
    this.origins.set(gap, why)
    return gap
  }

  /** Yields undefined for a line that is malformed, or of another monitor. */
  private async *lines(path: string): AsyncGenerator<readonly [Line | undefined, origin: string]> {
    let count = 0
    for await (const texts of linesOf(path))
      for (const text of texts) {
        const origin = `${path}:${++count}`
        if (text === '') continue
        const line = parseLine(text)
        if (line !== undefined) this.origins.set(line, origin)
        yield [line?.node === this.name ? line : undefined, origin]
      }
  }

  /** After a line that is damaged or missing, the trace continues with the checkpoint of the next file. */
  private async *rotatingEntries(): AsyncGenerator<Entry, void> {
    /** What comes next if nothing is missing; undefined at the beginning and in a gap. */
    let next: { file: number; step: number; effect: number } | undefined
    for (const path of this.paths) {
      const file = rotationNumberOf(path) ?? 0
      let isFirst = true
      for await (const [line, origin] of this.lines(path)) {
        if (isFirst && line !== undefined && !isStep(line) && line.clock !== undefined) {
          const { action, n, steps = 0, gap } = line
          if (next !== undefined && file !== next.file)
            yield this.gap(`a file is missing or empty before ${path}`)
          else if (next !== undefined && (gap !== undefined || n !== next.effect || steps !== next.step))
            yield this.gap(gap ?? (action === 'Start' ? RESTART : `lines are missing before ${path}`))
          next = { file: file + 1, step: steps, effect: n }
        }
        isFirst = false
        if (
          line === undefined ||
          next === undefined ||
          line.n !== (isStep(line) ? next.step++ : next.effect++)
        ) {
          yield this.gap(line === undefined ? `${origin} is damaged` : `lines are missing before ${origin}`)
          next = undefined
          break
        }
        yield line
      }
    }
  }

  private async *wholeFile<A extends Line>(
    path: string,
    is: (line: Line) => line is A,
  ): AsyncGenerator<A, void> {
    let next = 0
    for await (const [line, origin] of this.lines(path)) {
      if (line === undefined || !is(line))
        throw new Error(`${origin}: not a line of a trace of mon.${this.name}`)
      if (line.n !== 0 && line.n !== next) throw new Error(`${origin}: numbered ${line.n} after ${next - 1}`)
      next = line.n + 1
      yield line
    }
  }

  private async *mergedEntries(path: string, effectsPath: string): AsyncGenerator<Entry, void> {
    const steps = this.wholeFile(path, isStep)
    const effects = this.wholeFile(effectsPath, (line): line is EffectLine => !isStep(line))
    try {
      const first = await effects.next()
      if (first.done === true) yield* steps
      else if (first.value.steps !== undefined) yield* this.merge(steps, first.value, effects)
      else if (statSync(path).size > UNORDERED_BYTES_MAX) yield* steps
      else yield* interleave(await collect(steps), [first.value, ...(await collect(effects))])
    } finally {
      await effects.return()
    }
  }

  /** Each effect says how many steps of its process precede it. Either file may end early, as they are copied one after the other. */
  private async *merge(
    steps: AsyncIterable<TraceLine>,
    first: EffectLine,
    rest: AsyncIterator<EffectLine, void>,
  ): AsyncGenerator<Entry, void> {
    let head: EffectLine | undefined = first
    async function* takeWhile(holds: (effect: EffectLine) => boolean): AsyncGenerator<EffectLine> {
      while (head?.steps !== undefined && holds(head)) {
        yield head
        head = (await rest.next()).value ?? undefined
      }
    }
    const hasEnded = (): boolean => head?.steps === undefined
    let [clock, hasEffects] = [first.clock, false]
    for await (const step of steps) {
      if (step.n === 0) {
        const orphans = await collect(takeWhile(({ action }) => action !== 'Start'))
        // A process that is killed before its first step leaves only the line Start.
        const start = (
          await collect(takeWhile(({ action }) => step.hasEffects === true && action === 'Start'))
        ).at(-1)
        // The files are not fsynced, so a reboot may lose their last lines.
        if (orphans.length > 0 || (start !== undefined && start.clock !== clock)) yield this.gap(RESTART)
        clock = start?.clock ?? clock
        hasEffects = start !== undefined
        if (start !== undefined) yield start
      } else if (hasEffects && hasEnded()) {
        hasEffects = false
        yield { node: this.name, action: 'Gap', ofEffects: true }
      }
      yield step
      yield* takeWhile(({ action, steps: count = 0 }) => action !== 'Start' && count <= step.n + 1)
    }
  }
}
