/** Measures how long a quorum acknowledges no write when one of its monitors fails, restarts or joins. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { FAULTS, type Fault, longestGap, type Scene } from '../harness/real/faults.ts'
import { Links, linkSettings } from '../harness/real/links.ts'
import { wholeQuorum } from '../harness/real/mon-status.ts'
import { makeQuorum, type QuorumCluster } from '../harness/real/quorum-cluster.ts'
import { type Contender, implementationOf, settingsOf } from './contender.ts'
import type { Cell, Row } from './report.ts'
import { monotonicMs, Writers } from './writers.ts'

const NAMES = ['a', 'b', 'c']
const NEW_NAME = 'd'
const POLL_MS = 20
/** A one-way cut that stops writes is noticed within this time. */
export const WATCHED_MS = 2000
export const PROGRESS_MS = 500
const RECOVERY_MS_MAX = 90_000
/** Time for leases, elections and clients to settle. */
export const REST_MS = 1000

export const until = async (what: string, holds: () => Promise<boolean> | boolean): Promise<void> => {
  const end = monotonicMs() + RECOVERY_MS_MAX
  while (!(await holds())) {
    if (monotonicMs() > end) throw new Error(`after ${RECOVERY_MS_MAX} ms still not: ${what}`)
    await sleep(POLL_MS)
  }
}

const whole = (cluster: QuorumCluster, names: readonly string[]): Promise<string> =>
  wholeQuorum(cluster.adminSocket, names, RECOVERY_MS_MAX)

export const seconds = (ms: number): Cell => ({ text: `${(ms / 1000).toFixed(2)} s`, figure: ms })

/** The longest time without an acknowledged write, from now until `act` is done and writes are acknowledged again. */
const gapDuring = async (
  cluster: QuorumCluster,
  names: readonly string[],
  act: (flows: () => Promise<void>) => Promise<void> | void,
): Promise<Cell> => {
  const writers = await Writers.start(cluster, names)
  const flows = async (): Promise<void> => {
    const fromMs = monotonicMs() + PROGRESS_MS
    await until('writes are acknowledged', () => (writers.ackedMs.at(-1) ?? 0) > fromMs)
  }
  try {
    await flows()
    const fromMs = monotonicMs()
    await act(flows)
    await flows()
    return seconds(longestGap(writers.ackedMs, fromMs, monotonicMs()))
  } finally {
    writers.stop()
  }
}

const faultGap = async (fault: Fault, cluster: QuorumCluster, links: Links): Promise<Cell> => {
  await whole(cluster, NAMES)
  await sleep(REST_MS)
  const leader = await whole(cluster, NAMES)
  const peon = NAMES.findLast((name) => name !== leader) ?? ''
  const scene: Scene = { cluster, links, leader, peon }
  return gapDuring(cluster, NAMES, async (flows) => {
    assert.equal(await whole(cluster, NAMES), leader, 'the leader has changed before the fault')
    fault.begin(scene)
    await sleep(WATCHED_MS)
    await flows()
    fault.end(scene)
    await whole(cluster, NAMES)
  })
}

/** Time from the start of the last process to the first acknowledged write. */
const restartGap = async (cluster: QuorumCluster): Promise<Cell> => {
  await whole(cluster, NAMES)
  const writers = await Writers.start(cluster, NAMES)
  try {
    await sleep(PROGRESS_MS)
    cluster.kill(NAMES)
    await sleep(PROGRESS_MS)
    const started = NAMES.map((name) => promisify(execFile)(...cluster.program(name)))
    const fromMs = monotonicMs()
    await until('a write is acknowledged', () => (writers.ackedMs.at(-1) ?? 0) > fromMs)
    await Promise.all(started)
    return seconds((writers.ackedMs.find((ms) => ms > fromMs) ?? Infinity) - fromMs)
  } finally {
    writers.stop()
  }
}

const addedGap = async (cluster: QuorumCluster): Promise<Cell> => {
  await whole(cluster, NAMES)
  return gapDuring(cluster, NAMES, async () => {
    cluster.ok(['mon', 'add', NEW_NAME, cluster.addressOf(NEW_NAME)])
    cluster.makeFurther(NEW_NAME, cluster.program('a')[0] === 'ceph-mon' ? 'real' : 'ours')
    await promisify(execFile)(...cluster.program(NEW_NAME))
    await whole(cluster, [...NAMES, NEW_NAME])
  })
}

type GapRow = Omit<Row, 'measure'> & {
  readonly measure: (cluster: QuorumCluster, links: Links) => Promise<Cell>
}

const targetOf = (gapMax: number): string => `<= ${gapMax.toFixed(1)} s`

/** The other faults are noticed by the same timers as a leader that is stopped or cut off. */
const MEASURED_FAULTS = FAULTS.filter(({ title }) => /^leader|killed/.test(title))

export const FAILOVER_ROWS: readonly GapRow[] = [
  ...MEASURED_FAULTS.map((fault) => ({
    title: fault.title,
    target: targetOf(fault.gapMax),
    measure: (cluster: QuorumCluster, links: Links) => faultGap(fault, cluster, links),
  })),
  { title: 'all killed and started', target: targetOf(1), measure: restartGap },
  { title: 'a monitor added', target: targetOf(0.5), measure: addedGap },
]

/** Each row gets a new quorum: the stall of one fault would lengthen the timeout for the next. */
export const measureFailover = async (
  contender: Contender,
  port: number,
  { measure }: GapRow,
): Promise<Cell> => {
  const cluster = makeQuorum(
    port,
    NAMES.map(() => implementationOf(contender)),
    [...settingsOf(contender), ...linkSettings(port, NAMES)],
  )
  const links = await Links.open(cluster)
  try {
    for (const name of NAMES) cluster.start(name)
    return await measure(cluster, links)
  } finally {
    links.close()
    cluster.stop()
  }
}
