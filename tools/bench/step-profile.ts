/** Shows where single steps spent their time: a profile of a whole run, restricted to the steps of interest. */
import type { Profiler } from 'node:inspector'
import { Session } from 'node:inspector/promises'
import { PerformanceObserver } from 'node:perf_hooks'
import { setImmediate as nextTurn } from 'node:timers/promises'

/** The clock of a profile. */
export const profileUs = (): number => Number(process.hrtime.bigint() / 1000n)

/** Collects the garbage collections from now on. The result gives their time between two readings of `profileUs`, in ms. */
export const watchCollections = (): (() => Promise<(fromUs: number, toUs: number) => number>) => {
  const originUs = profileUs() - 1000 * performance.now()
  const pauses: (readonly [atUs: number, ms: number])[] = []
  const observer = new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries())
      pauses.push([originUs + 1000 * startTime, duration])
  })
  observer.observe({ type: 'gc' })
  return async () => {
    // Node.js reports them in later turns of the event loop.
    await nextTurn()
    await nextTurn()
    observer.disconnect()
    return (fromUs, toUs) =>
      pauses.reduce((sum, [atUs, ms]) => sum + (atUs >= fromUs && atUs < toUs ? ms : 0), 0)
  }
}

/** Calls with a smaller share of a step are left out. */
const SHARE_MIN = 0.07

/** Describes the time between two readings of `profileUs` as nested calls with their shares. */
export type Explain = (fromUs: number, toUs: number) => string

export const profiled = async (play: () => void): Promise<Explain> => {
  const session = new Session()
  session.connect()
  await session.post('Profiler.enable')
  await session.post('Profiler.start')
  play()
  const { profile } = await session.post('Profiler.stop')
  session.disconnect()
  return (fromUs, toUs) => describe(profile, fromUs, toUs)
}

const describe = (profile: Profiler.Profile, fromUs: number, toUs: number): string => {
  const { nodes, samples = [], timeDeltas = [] } = profile
  const byId = new Map(nodes.map((node) => [node.id, node]))
  const parents = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child) => [child, id])))
  const hits = new Map<number, number>()
  let atUs = profile.startTime
  for (const [i, sample] of samples.entries()) {
    atUs += timeDeltas[i] ?? 0
    if (atUs < fromUs || atUs > toUs) continue
    for (let id: number | undefined = sample; id !== undefined; id = parents.get(id))
      hits.set(id, (hits.get(id) ?? 0) + 1)
  }
  const root = nodes[0]?.id ?? 0
  const shareOf = (id: number): number => (hits.get(id) ?? 0) / (hits.get(root) ?? 1)
  const print = (id: number): string => {
    const { children = [], callFrame } = byId.get(id) ?? {}
    const shown = children.filter((child) => shareOf(child) >= SHARE_MIN)
    const inner = shown.map(print).join(', ')
    const isPassage = shown.some(
      (child) => shareOf(child) > 0.9 * shareOf(id) && byId.get(child)?.callFrame.functionName !== '',
    )
    if (isPassage || id === root) return inner
    return `${callFrame?.functionName ?? ''} ${(100 * shareOf(id)).toFixed(0)}%${inner === '' ? '' : ` (${inner})`}`
  }
  return print(root)
}
