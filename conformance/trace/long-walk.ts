/**
 * Checks traces of any length in a fixed amount of memory: `walk` gets one window of each monitor's lines at a time.
 *
 * Each window ends with a sentinel line that stops `walk`. Otherwise `walk` would treat the end of a window as the end of the trace,
 * and would assume lost messages in order to continue with the other monitors.
 */
import type { TraceLine } from '#consensus/trace/line.ts'
import { walk, type Adapter, type LineResult, type WalkReport } from './walk.ts'

/** A monitor's lines, in chunks of any size. */
export type Chunks = AsyncIterable<readonly TraceLine[]>

/** The result of `longWalk`. The counts cover the whole trace; `explanation` and `rejected` cover only the last window. */
export type LongReport = Pick<WalkReport, 'verdict' | 'explanation' | 'rejected' | 'lineCount' | 'fieldCount'>

/** The minimum number of lines in a monitor's window, unless its trace ends. */
const WINDOW_LINES = 500

const END_OF_WINDOW: TraceLine = {
  node: '',
  n: 0,
  machine: 'paxos',
  action: '',
  args: {},
  before: {},
  after: {},
  out: [],
}

/**
 * Wraps an adapter so that its state is a list of candidate model states. A window can then begin with all the candidates that the previous
 * window left.
 */
const withCandidateLists = <World>(
  adapter: Adapter<World>,
  initial: readonly World[],
  onTaken: (candidates: readonly World[]) => void,
  onPause: () => void,
): Adapter<readonly World[]> => ({
  machine: adapter.machine,
  initial,
  textOf: (worlds) => worlds.slice(0, 1).map(adapter.textOf).join(),
  successors: (worlds, line) => worlds.slice(0, 1).flatMap((world) => adapter.successors(world, line)),
  onEdge: (_before, _line, after) => onTaken(after),
  accept: (worlds, line, mayAssumeLoss): LineResult<readonly World[]> => {
    if (line === END_OF_WINDOW) {
      onPause()
      return { _tag: 'OutOfModel', reason: 'the window ends' }
    }
    const nextWorlds: World[] = []
    let fieldCount = 0
    let reason = 'no candidate'
    for (const world of worlds) {
      const result = adapter.accept(world, line, mayAssumeLoss)
      if (result._tag === 'OutOfModel') return result
      if (result._tag === 'Rejects') reason = result.reason
      else {
        nextWorlds.push(...result.worlds)
        fieldCount = result.fieldCount
      }
    }
    if (nextWorlds.length === 0) return { _tag: 'Rejects', reason }
    const distinct =
      nextWorlds.length === 1
        ? nextWorlds
        : new Map(nextWorlds.map((world) => [adapter.textOf(world), world])).values()
    return { _tag: 'Fits', worlds: [[...distinct]], fieldCount }
  },
})

/** Like `walk`, for streamed lines. `onProgress` gets the number of lines accepted so far. Errors: rejects when reading a chunk fails. */
export const longWalk = async <World>(
  adapter: Adapter<World>,
  perNode: readonly Chunks[],
  onProgress: (takenCount: number) => void = () => undefined,
): Promise<LongReport> => {
  const windows = perNode.map((chunks) => ({
    source: chunks[Symbol.asyncIterator](),
    lines: [] as readonly TraceLine[],
    isWhole: false,
  }))
  let candidates: readonly World[] = [adapter.initial]
  let [takenCount, lineCount, fieldCount] = [0, 0, 0]
  try {
    for (;;) {
      for (const window of windows)
        while (!window.isWhole && window.lines.length < WINDOW_LINES) {
          const next = await window.source.next()
          if (next.done === true) window.isWhole = true
          else window.lines = window.lines.concat(next.value)
        }
      const pauseState = { isPaused: false }
      const report = walk(
        withCandidateLists(
          adapter,
          candidates,
          (after) => (candidates = after),
          () => (pauseState.isPaused = true),
        ),
        windows.map(({ lines, isWhole: isExhausted }) => (isExhausted ? lines : [...lines, END_OF_WINDOW])),
      )
      lineCount += report.lineCount
      fieldCount += report.fieldCount
      if (!pauseState.isPaused) return { ...report, lineCount, fieldCount }
      const acceptedLines = new Set(report.taken)
      for (const window of windows) window.lines = window.lines.filter((line) => !acceptedLines.has(line))
      // `walk` prefers the first monitor, so the order is rotated. The traces must advance together: the model discards old Paxos values,
      // to which a lagging monitor's lines would still refer.
      windows.push(...windows.splice(0, 1))
      takenCount += acceptedLines.size
      onProgress(takenCount)
    }
  } finally {
    for (const { source } of windows) await source.return?.()
  }
}
