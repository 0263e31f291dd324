/**
 * Prints the work of each kind of step as JSON, for a small osdmap and for one with ten times as much of everything:
 * `node --max-opt=0 --no-lazy-feedback-allocation --no-flush-bytecode --expose-gc tools/harness/step-cost/main.ts [REGEXP]`.
 *
 * The work is counted, not timed. V8's counts of blocks of code show loops, and the allocated bytes show copies that V8 makes itself. Only
 * code that is compiled after the counting has begun has counters, so this is a program of its own. The first two steps of a burst may
 * build indexes for the epoch, and are left out.
 */
import { Session } from 'node:inspector/promises'
import { getHeapStatistics } from 'node:v8'

export interface Work {
  readonly blocks: number
  readonly bytes: number
  /** The function with the most blocks. */
  readonly where: string
  readonly changes: number
  readonly changesCrush: boolean
}

const FIRST_STEPS = 2
const RUNS = 3

const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
const [{ burstOf }, { COMMANDS, MESSAGES }, { sceneOf, STEPS }] = await Promise.all([
  import('./burst.ts'),
  import('./requests.ts'),
  import('./scene.ts'),
])

const takeBlocks = async (): Promise<readonly (readonly [where: string, count: number])[]> =>
  (await session.post('Profiler.takePreciseCoverage')).result.flatMap(({ url, functions }) =>
    functions.map(
      ({ functionName, ranges }) =>
        [
          `${url.replace(/.*\/src\//, '')} ${functionName}`,
          ranges.reduce((sum, { count }) => sum + count, 0),
        ] as const,
    ),
  )

/** The count of allocated bytes is exact only after a collection. */
const allocatedBytes = (): number => {
  gc?.({ type: 'minor' })
  return getHeapStatistics().total_allocated_bytes
}

const workOf = async (burst: ReturnType<typeof burstOf>): Promise<Work> => {
  for (let i = 0; i < FIRST_STEPS; i++) burst.step()
  await takeBlocks()
  const before = allocatedBytes()
  for (let i = FIRST_STEPS; i < STEPS; i++) burst.step()
  const bytes = allocatedBytes() - before
  const counts = await takeBlocks()
  const [where] = counts.reduce((a, b) => (a[1] < b[1] ? b : a))
  const blocks = counts.reduce((sum, [, count]) => sum + count, 0)
  return { blocks, bytes, where, changes: burst.changes(), changesCrush: burst.changesCrush() }
}

const names = Object.keys({ ...COMMANDS, ...MESSAGES }).filter((name) =>
  new RegExp(process.argv[2] ?? '').test(name),
)
const contexts = [sceneOf(1).context, sceneOf(10).context]
const table: Record<string, Work[]> = {}
for (const name of names)
  for (const context of contexts) {
    // V8 sometimes allocates for itself, and CRUSH's results for a PG are computed only once. So the cheapest run counts.
    let cheapest = await workOf(burstOf(context, name))
    for (let run = 1; run < (cheapest.changesCrush ? 1 : RUNS); run++) {
      const work = await workOf(burstOf(context, name))
      if (work.bytes < cheapest.bytes) cheapest = { ...work, blocks: Math.min(work.blocks, cheapest.blocks) }
    }
    ;(table[name] ??= []).push(cheapest)
  }
console.log(JSON.stringify(table))
