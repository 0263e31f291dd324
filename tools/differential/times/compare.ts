/**
 * `--times`: compares when things happen. Both clusters have short timeouts and get each step of a scenario at the same moment. Each fact
 * must begin and end equally often, and within a tick of the other cluster. A change lies between two polls, so a busy machine widens the
 * tolerance instead of causing differences.
 */
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { optionsForRelease } from '#ceph/config/option.ts'
import type { CephRelease } from '#tools/harness/real/ceph-release.ts'
import type { MonitorProgram } from '#tools/harness/real/quorum-cluster.ts'
import { SETTINGS, Side } from '../side.ts'
import { type Change, Observed } from './observed.ts'
import { type Scenario, SHORT_TIMEOUTS, TICK_S } from './scenario.ts'

type Changes = ReadonlyMap<string, readonly Change[]>

/** The ports of one pair of clusters. */
const PORTS = 10

const gapMs = (a: Change, b: Change): number => Math.max(a.afterMs - b.beforeMs, b.afterMs - a.beforeMs)

/** The facts that differ, with their times in seconds since `beganMs`. */
export const compareChanges = (
  ours: Changes,
  real: Changes,
  toleranceMs: number,
  beganMs = 0,
): readonly string[] =>
  [...new Set([...ours.keys(), ...real.keys()])].flatMap((fact) => {
    const [a = [], b = []] = [ours.get(fact), real.get(fact)]
    if (a.length === b.length && a.every((one, i) => gapMs(one, b[i] ?? one) <= toleranceMs)) return []
    const print = (changes: readonly Change[]): string =>
      changes
        .map(
          ({ beforeMs }, i) =>
            `${i % 2 === 0 ? 'from' : 'until'} ${((beforeMs - beganMs) / 1000).toFixed(1)} s`,
        )
        .join(' ') || 'never'
    return [`${fact}: ours ${print(a)}; Ceph ${print(b)}`]
  })

/** Later lines replace earlier ones for the same option. */
const settingsOf = (ceph: CephRelease, { settings = [] }: Scenario): readonly string[] => {
  const known = optionsForRelease(Number.parseInt(ceph.version, 10))
  const lines = [...SETTINGS, ...SHORT_TIMEOUTS, ...settings].map(
    (line) => [optionNameOf(line.replace(/=.*/, '')), line] as const,
  )
  return [...new Map(lines.filter(([name]) => known.has(name))).values()]
}

/** Returns the differences, and the number of changes that were compared. */
export const runScenario = async (
  ceph: CephRelease,
  port: number,
  scenario: Scenario,
): Promise<{ readonly differences: readonly string[]; readonly count: number }> => {
  const sideOf = (first: number, program: MonitorProgram): Side =>
    new Side(first, ceph, [program], settingsOf(ceph, scenario))
  const sides = [sideOf(port, 'ours'), sideOf(port + PORTS / 2, ceph.programs)] as const
  const [ours, real] = [new Observed(sides[0]), new Observed(sides[1])]
  try {
    await Promise.all(sides.map((side) => side.ready()))
    const beganMs = performance.now()
    // A timer begins when its cluster has got the step, which one may do earlier than the other.
    let skewMs = 0
    for (const step of scenario.steps) {
      const [first = 0, second = 0] = await Promise.all(
        [ours, real].map((one) => one.run(step).then(() => performance.now())),
      )
      skewMs = Math.max(skewMs, Math.abs(first - second))
    }
    await Promise.all([ours.poll(), real.poll()])
    const differences = compareChanges(ours.changes, real.changes, 1000 * TICK_S + skewMs, beganMs)
    return { differences, count: [...real.changes.values()].flat().length }
  } finally {
    await Promise.all([ours.stop(), real.stop()])
  }
}

/** Runs `jobs` scenarios at a time, and prints each result. Returns whether none has differed. */
export const compareTimes = async (
  { ceph, port, signal }: { readonly ceph: CephRelease; readonly port: number; readonly signal: AbortSignal },
  scenarios: readonly Scenario[],
  jobs: number,
): Promise<boolean> => {
  const queue = scenarios.values()
  const work = async (job: number): Promise<boolean> => {
    let isEqual = true
    for (const scenario of queue) {
      if (signal.aborted) return false
      const { differences, count } = await runScenario(ceph, port + PORTS * job, scenario)
      const verdict = differences.length === 0 ? `${count} changes at the same times` : 'DIFFERS'
      console.log([`${ceph.version}, ${scenario.name}: ${verdict}`, ...differences].join('\n  '))
      isEqual &&= differences.length === 0
    }
    return isEqual
  }
  return (await Promise.all(Array.from({ length: jobs }, (_, job) => work(job)))).every(Boolean)
}
