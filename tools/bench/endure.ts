/** Disasters of a large cluster, and the measurement of its recovery from one. */
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { LONG_MS } from '#daemon/watch/long-steps.ts'
import { monStatus } from '../harness/real/mon-status.ts'
import type { Implementation, QuorumCluster } from '../harness/real/quorum-cluster.ts'
import type { Fleet } from '../light/fleet.ts'
import { cpuMsOfProcess, pidOf, type Cell } from './report.ts'
import { growth, peakMiB, processorMs, resetPeakMemory, sentBytes, tcpShortages } from './usage.ts'

export interface Scene {
  readonly cluster: QuorumCluster
  readonly fleet: Fleet
  readonly implementation: Implementation
  /** Where the first monitor shows its metrics; the others follow. */
  readonly metricsPort: number | undefined
  readonly limitMs: number
  /** Gets a line every few seconds. */
  readonly tell: (line: string) => void
}

export interface Disaster {
  readonly title: string
  /** Whether the monitors are started again, which needs an election. */
  readonly restartsMonitors: boolean
  /** Resolves when all that was broken works again, and the cluster has to notice it; with a text if it has not. */
  readonly strike: (scene: Scene) => Promise<string | undefined> | Promise<void>
  /** What else has to hold at the end, besides that all are up and served. */
  readonly isOver?: (scene: Scene, bootsBefore: number) => Promise<boolean>
}

export interface Outcome {
  /** Whether everything worked again within the limit. */
  readonly isWhole: boolean
  readonly recovery: Cell
  readonly step: Cell
  readonly delay: Cell
  readonly elections: Cell
  readonly memory: Cell
  readonly processor: Cell
  /** The share of the simulated daemons in their and the monitors' CPU time. */
  readonly daemons: Cell
  readonly sent: Cell
}

const NO_CELL: Cell = { text: 'not reached', figure: NaN }
export const NOT_REACHED: Outcome = {
  isWhole: false,
  recovery: NO_CELL,
  step: NO_CELL,
  delay: NO_CELL,
  elections: NO_CELL,
  memory: NO_CELL,
  processor: NO_CELL,
  daemons: NO_CELL,
  sent: NO_CELL,
}

const ALL = { every: 1, clientsToo: true } as const
const THIRD = { every: 3, clientsToo: false } as const
const CLIENTS = { every: 0, clientsToo: true } as const
/** How long a power failure lasts. */
const DARK_MS = 2000
/** Until peers that were thought silent reply again. */
const SILENT_MS = 8000
/** As long as no OSD is down, the disaster has not begun. An overloaded leader waits five minutes longer for beacons. */
const LOSS_MS = 600_000
const UNNOTICED = `not marked down in ${LOSS_MS / 1000} s`
const REPORTERS = 10
const POLL_MS = 100
const PROGRESS_MS = 5000

const killMonitors = ({ cluster }: Scene): void => {
  cluster.kill(cluster.names)
}

const startMonitors = async ({ cluster }: Scene): Promise<void> => {
  await Promise.all(cluster.names.map((name) => promisify(execFile)(...cluster.program(name))))
}

/** The monitors' reply; undefined while there is no quorum. */
const replyTo = async ({ cluster }: Scene, words: readonly string[]): Promise<unknown> => {
  const args = ['-c', cluster.conf, '--connect-timeout', '5', ...words, '-f', 'json']
  try {
    return JSON.parse((await promisify(execFile)('ceph', args)).stdout)
  } catch {
    return undefined
  }
}

const upOsds = async (scene: Scene): Promise<number | undefined> =>
  ((await replyTo(scene, ['osd', 'stat'])) as { readonly num_up_osds: number } | undefined)?.num_up_osds

/** Waits until the monitors have marked OSDs down; false when they have not in time. */
const untilLoss = async (scene: Scene, isEnough: (up: number) => boolean): Promise<boolean> => {
  const end = Date.now() + LOSS_MS
  for (let up = await upOsds(scene); up === undefined || !isEnough(up); up = await upOsds(scene)) {
    if (Date.now() > end) return false
    await sleep(POLL_MS)
  }
  return true
}

/** Until the fleet's processes have said so, their counts are those from before, and would pass for a recovery. */
const killInFleet = async (
  { fleet }: Scene,
  whom: typeof ALL | typeof THIRD | typeof CLIENTS,
): Promise<void> => {
  const { osds } = fleet.size
  const left = whom.every === 0 ? osds : osds - Math.ceil(osds / whom.every)
  fleet.order({ _tag: 'Kill', ...whom })
  await sleep(DARK_MS)
  while (fleet.counts.active > left || (whom.clientsToo && fleet.counts.served > 0)) await sleep(POLL_MS)
}

/** Not a disaster: OSDs that have never run, with no osdmap. */
export const FIRST_START: Disaster = {
  title: 'first start of all OSDs and clients',
  restartsMonitors: false,
  strike: ({ fleet }) => {
    fleet.order({ _tag: 'Start', ...ALL })
    return Promise.resolve()
  },
}

export const POOL_PGS = 8192

/** Not a disaster either. A pool has the flag `creating` until the primaries of all its PGs have replied. */
export const poolCreation = (pools: number): Disaster => ({
  title: `${pools * POOL_PGS} placement groups are created`,
  restartsMonitors: false,
  strike: async ({ cluster }) => {
    for (let pool = 0; pool < pools; pool++)
      await promisify(execFile)('ceph', [
        '-c',
        cluster.conf,
        'osd',
        'pool',
        'create',
        `p${pool}`,
        `${POOL_PGS}`,
      ])
  },
  isOver: async (scene) => {
    const listed = (await replyTo(scene, ['osd', 'pool', 'ls', 'detail'])) as
      readonly { readonly flags_names: string }[] | undefined
    return listed?.length === pools && listed.every(({ flags_names }) => !flags_names.includes('creating'))
  },
})

export const POWER_FAILURE: Disaster = {
  title: 'power failure of all machines',
  restartsMonitors: true,
  strike: async (scene) => {
    killMonitors(scene)
    await killInFleet(scene, ALL)
    scene.fleet.order({ _tag: 'Start', ...ALL })
    void startMonitors(scene)
  },
}

export const DISASTERS: readonly Disaster[] = [
  POWER_FAILURE,
  {
    title: 'power failure of a third of the OSDs',
    restartsMonitors: false,
    strike: async (scene) => {
      await killInFleet(scene, THIRD)
      scene.fleet.order({ _tag: 'Start', ...THIRD })
    },
  },
  {
    title: 'power failure of the monitors',
    restartsMonitors: true,
    strike: async (scene) => {
      killMonitors(scene)
      await sleep(DARK_MS)
      void startMonitors(scene)
    },
  },
  {
    title: `every OSD reported as failed by ${REPORTERS} others`,
    restartsMonitors: false,
    strike: async ({ fleet }) => {
      fleet.order({ _tag: 'LosePeers', peers: REPORTERS, forMs: SILENT_MS })
      await sleep(SILENT_MS)
    },
    // In a large cluster all OSDs are still up while the monitors read the reports.
    isOver: ({ fleet }, bootsBefore) => Promise.resolve(fleet.counts.boots > bootsBefore),
  },
  {
    title: 'all OSDs silent until they are marked down',
    restartsMonitors: false,
    strike: async (scene) => {
      scene.fleet.signalOsds('SIGSTOP')
      // They all time out in one tick, but mon_osd_min_up_ratio keeps a third of them up.
      const isLost = await untilLoss(scene, (up) => up <= scene.fleet.size.osds / 2)
      scene.fleet.signalOsds('SIGCONT')
      return isLost ? undefined : UNNOTICED
    },
  },
  {
    title: 'all clients reconnect at once',
    restartsMonitors: false,
    strike: async (scene) => {
      await killInFleet(scene, CLIENTS)
      scene.fleet.order({ _tag: 'Start', ...CLIENTS })
    },
  },
]

interface Elections {
  /** The newest election epoch; it grows by two for each election. */
  readonly epoch: number
  /** The same when all monitors were first in the quorum. */
  readonly wholeEpoch: number | undefined
}

/** Follows the elections until `isOver`. */
const watchElections = async (
  { cluster }: Scene,
  isWhole: boolean,
  isOver: () => boolean,
): Promise<Elections> => {
  let epoch = 0
  let wholeEpoch: number | undefined
  do {
    const said = await Promise.all(cluster.names.map((name) => monStatus(cluster.adminSocket(name))))
    epoch = Math.max(epoch, ...said.map((one) => one?.election_epoch ?? 0))
    const areTogether = said.every(
      (one) => one?.quorum.length === cluster.names.length && one.election_epoch === epoch,
    )
    if (areTogether || isWhole) wholeEpoch ??= epoch
    await sleep(POLL_MS)
  } while (!isOver())
  return { epoch, wholeEpoch }
}

/** The page of metrics of each monitor, which begins their maxima anew; none for Ceph's monitors. */
const scrape = ({ cluster, metricsPort }: Scene): Promise<readonly string[]> =>
  Promise.all(
    metricsPort === undefined
      ? []
      : cluster.names.map(async (_, i) =>
          (await fetch(`http://127.0.0.1:${metricsPort + i}/metrics`)).text(),
        ),
  )

const NOT_OURS: Cell = { text: 'n/a', figure: NaN }
const STEPS_TOLD = 5

/** In CPU time. */
const longestStep = ({ cluster, tell }: Scene, pages: readonly string[]): Cell => {
  if (pages.length === 0) return NOT_OURS
  const steps = pages
    .flatMap((page, i) =>
      [...page.matchAll(/^monclave_step_processor_seconds\{event="(.*)"\} (\S+)$/gm)].map(
        ([, event = '', seconds]) => ({ mon: cluster.names[i] ?? '', event, ms: 1000 * Number(seconds) }),
      ),
    )
    .sort((a, b) => b.ms - a.ms)
  for (const { mon, event, ms } of steps.slice(0, STEPS_TOLD))
    tell(`  ${ms.toFixed(0)} ms mon.${mon} ${event}`)
  const [longest] = steps
  if (longest === undefined) return { text: `under ${LONG_MS} ms`, figure: LONG_MS }
  return { text: `${longest.ms.toFixed(0)} ms, ${longest.event}`, figure: longest.ms }
}

/** By the clock. */
const longestDelay = (pages: readonly string[]): Cell => {
  if (pages.length === 0) return NOT_OURS
  const seconds = Math.max(
    ...pages.map((page) => Number(/^monclave_event_loop_delay_seconds (\S+)$/m.exec(page)?.[1])),
  )
  return { text: `${seconds.toFixed(2)} s`, figure: seconds }
}

const LOG_LINES = 20

const nameOfEnded = ({ cluster }: Scene): string | undefined =>
  cluster.names.find((each) => !existsSync(`/proc/${pidOf(cluster, each)}`))

/** A monitor that has exited makes every figure of its row worthless. */
const endedMonitor = (scene: Scene): Outcome | undefined => {
  const { cluster, tell } = scene
  const name = nameOfEnded(scene)
  if (name === undefined) return undefined
  tell(`mon.${name} has exited:\n${cluster.log(name).trimEnd().split('\n').slice(-LOG_LINES).join('\n')}`)
  return { ...NOT_REACHED, recovery: { text: `mon.${name} has exited`, figure: NaN } }
}

/** The logs are removed with the cluster. */
const tellElections = ({ cluster, tell }: Scene): void => {
  for (const name of cluster.names) {
    const lines = cluster.log(name).match(/^.*(bootstrap|calling monitor election).*$/gm) ?? []
    tell(`mon.${name}:\n${lines.slice(-LOG_LINES).join('\n')}`)
  }
}

const showProgress = ({ implementation, fleet, tell }: Scene, title: string): (() => void) => {
  const began = performance.now()
  const timer = setInterval(() => {
    const { active, served, epoch, boots, stopped } = fleet.counts
    const seconds = ((performance.now() - began) / 1000).toFixed(0)
    const gone = stopped === 0 ? '' : `, ${stopped} stopped`
    tell(
      `${implementation}: ${title}: ${seconds} s: ${active} OSDs up${gone}, ${served} clients served, osdmap ${epoch}, ${boots} boots`,
    )
  }, PROGRESS_MS)
  return () => clearInterval(timer)
}

/** Seconds until everything works, or what did not at the limit or when a monitor exited. */
const recover = async (
  scene: Scene,
  { restartsMonitors, isOver }: Disaster,
  bootsBefore: number,
): Promise<Pick<Outcome, 'isWhole' | 'recovery'>> => {
  const began = performance.now()
  const { fleet, limitMs } = scene
  for (;;) {
    const seconds = (performance.now() - began) / 1000
    // An OSD may not know yet that it is down, so the monitors have the last word.
    if (
      fleet.isWhole &&
      (await isOver?.(scene, bootsBefore)) !== false &&
      (await upOsds(scene)) === fleet.size.osds
    )
      return { isWhole: true, recovery: { text: `${seconds.toFixed(1)} s`, figure: seconds } }
    // Monitors that are being started have no process yet.
    if (seconds * 1000 > limitMs || (!restartsMonitors && nameOfEnded(scene) !== undefined)) {
      const { active, served, managers } = fleet.counts
      const { osds, clients } = fleet.size
      const text = `not in ${seconds.toFixed(0)} s: ${active} of ${osds} up, ${served} of ${clients} served${managers === 0 ? ', no manager' : ''}`
      return { isWhole: false, recovery: { text, figure: seconds } }
    }
    await sleep(POLL_MS)
  }
}

/** Lets the disaster happen, and measures from the moment when everything could work again. */
export const endure = async (disaster: Disaster, scene: Scene): Promise<Outcome> => {
  const stopProgress = showProgress(scene, disaster.title)
  const before = await watchElections(scene, true, () => true)
  await scrape(scene)
  resetPeakMemory(scene.cluster)
  const sentBefore = await sentBytes(scene.cluster)
  const processorBefore = processorMs(scene.cluster)
  const fleetSeconds = (): number =>
    scene.fleet.pids.reduce((sum, pid) => sum + cpuMsOfProcess(pid), 0) / 1000
  const fleetBefore = fleetSeconds()
  const shortagesBefore = tcpShortages()
  const { boots } = scene.fleet.counts
  const unnoticed = await disaster.strike(scene)
  let isOver = false
  const watched = watchElections(scene, !disaster.restartsMonitors, () => isOver)
  const { isWhole, recovery } = await recover(scene, disaster, boots)
  isOver = true
  const { epoch, wholeEpoch = epoch } = await watched
  stopProgress()
  if (tcpShortages() > shortagesBefore)
    scene.tell('the kernel was short of memory for TCP, which can cause elections: raise net.ipv4.tcp_mem')
  const ended = endedMonitor(scene)
  if (ended !== undefined) return ended
  const pages = await scrape(scene)
  const all = Math.ceil((epoch - before.epoch) / 2)
  const late = Math.ceil((epoch - (disaster.restartsMonitors ? wholeEpoch : before.epoch)) / 2)
  if (late > 0) tellElections(scene)
  const mib = peakMiB(scene.cluster)
  const processor = growth(processorBefore, processorMs(scene.cluster)) / 1000
  const daemons = 100 / (1 + processor / (fleetSeconds() - fleetBefore))
  const sentMB = growth(sentBefore, await sentBytes(scene.cluster)) / 1e6
  return {
    isWhole,
    recovery: typeof unnoticed === 'string' ? { text: unnoticed, figure: NaN } : recovery,
    step: longestStep(scene, pages),
    delay: longestDelay(pages),
    elections: { text: `${all}, ${late} after`, figure: late },
    memory: { text: `${mib.toFixed(0)} MiB`, figure: mib },
    processor: { text: `${processor.toFixed(1)} s`, figure: processor },
    daemons: { text: `${daemons.toFixed(0)} %`, figure: daemons },
    sent: { text: `${sentMB.toFixed(1)} MB`, figure: sentMB },
  }
}
