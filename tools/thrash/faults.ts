/** The faults. A healthy cluster must go on serving all its data under one fault of its monitors and one of its other daemons. */
import type { Random } from '../harness/random.ts'
import { dropPackets, passPackets } from '../harness/real/network.ts'
import type { Cluster } from './cluster.ts'
import { hostOf, type Layout, OSDS } from './layout.ts'
import { failManager } from './manager.ts'
import { isDegradedStretch, osdDump, type Roles, upOsds, waitUntilClean } from './observe.ts'
import { waitFor } from './wait.ts'

export interface Scene extends Cluster, Roles {
  readonly random: Random
  readonly say: (text: string) => void
  /** Collects the names of the daemons that are killed or frozen. */
  readonly victims: Set<string>
}

type Repair = () => unknown

export interface MonitorFault {
  readonly name: string
  /** Whether the monitor cannot vote meanwhile. Together with the loss of a site, that would leave no majority. */
  readonly losesVote: boolean
  readonly inject: (scene: Scene, monitor: string) => Repair | Promise<Repair>
}

export interface DaemonFault {
  readonly name: string
  readonly appliesTo?: (layout: Layout) => boolean
  /** Whether PGs must not merge during this fault. */
  readonly forbidsMerge?: true
  /** Resolves when the maps show the fault. `monitor` is the one that has the other fault. */
  readonly inject: (scene: Scene, monitor: string) => Repair | Promise<Repair>
}

const NO_REPAIR: Repair = () => undefined
const LATE_POOLS_MAX = 4
const SLOW_SYNC_MS = 150
const LOST_PACKETS_PERCENT = 10

const kill = async (
  { processes, say, victims }: Scene,
  names: readonly string[],
  signal: NodeJS.Signals = 'SIGKILL',
): Promise<Repair> => {
  say(`${signal} for ${names.join(', ')}`)
  for (const name of names) victims.add(name)
  await processes.stop(names, signal)
  return () => names.map((name) => processes.start(name))
}

const freeze = ({ processes, say, victims }: Scene, name: string): Repair => {
  victims.add(name)
  say(`SIGSTOP for ${name}`)
  process.kill(processes.pidOf(name), 'SIGSTOP')
  return () => process.kill(processes.pidOf(name), 'SIGCONT')
}

const losePackets = ({ layout, say }: Scene, monitor: string, percent?: number): Repair => {
  say(`mon.${monitor} loses ${percent ?? 100} % of the packets from its peers`)
  const peers = layout.monitors.filter((peer) => peer !== monitor).map((peer) => hostOf(layout, peer))
  dropPackets(hostOf(layout, monitor), peers, percent)
  return () => passPackets(hostOf(layout, monitor))
}

const delaySyncs = ({ processes, say }: Scene, monitor: string): Repair => {
  say(`each fsync of mon.${monitor} takes ${SLOW_SYNC_MS} ms`)
  const delay = ['--trace=fsync,fdatasync', `--inject=fsync,fdatasync:delay_exit=${SLOW_SYNC_MS}ms`]
  processes.start('strace', ['strace', ['-f', ...delay, '-p', String(processes.pidOf(`mon.${monitor}`))]])
  return () => processes.stop(['strace'], 'SIGTERM')
}

export const MONITOR_FAULTS: readonly MonitorFault[] = [
  { name: 'kill-mon', losesVote: true, inject: (scene, monitor) => kill(scene, [`mon.${monitor}`]) },
  { name: 'freeze-mon', losesVote: true, inject: (scene, monitor) => freeze(scene, `mon.${monitor}`) },
  { name: 'isolate-mon', losesVote: true, inject: losePackets },
  {
    name: 'lossy-mon',
    losesVote: false,
    inject: (scene, monitor) => losePackets(scene, monitor, LOST_PACKETS_PERCENT),
  },
  { name: 'slow-mon', losesVote: false, inject: delaySyncs },
  {
    name: 'restart-mons',
    losesVote: false,
    inject: async (scene) => {
      const restart = await kill(
        scene,
        scene.layout.monitors.map((name) => `mon.${name}`),
      )
      restart()
      return NO_REPAIR
    },
  },
]

/** Lets a random OSD fail in the given way, and waits until it is marked down. */
const failOsd = async (
  scene: Scene,
  fail: (name: string) => Repair | Promise<Repair>,
  osd = scene.random.pick(OSDS),
): Promise<Repair> => {
  const repair = await fail(`osd.${osd}`)
  await waitFor(`osd.${osd} to be marked down`, async () => !(await upOsds(scene)).includes(osd))
  return repair
}

const markOut = async ({ client, say }: Scene, osd: number): Promise<Repair> => {
  say(`osd.${osd} is marked out`)
  await client.command('osd out', { ids: [String(osd)] })
  return () => client.command('osd in', { ids: [String(osd)] })
}

/** An OSD stays away until the monitors have trimmed the maps that it lacks. */
const trimPastOsd = async (scene: Scene): Promise<Repair> => {
  const { client, random, say } = scene
  const osd = random.pick(OSDS)
  const restart = await failOsd(scene, (name) => kill(scene, [name]), osd)
  const markIn = await markOut(scene, osd)
  const { epoch } = await osdDump(scene)
  await waitUntilClean(scene)
  await waitFor(`osdmap ${epoch} to be trimmed`, async () => {
    for (const prefix of ['osd set', 'osd unset']) await client.command(prefix, { key: 'noscrub' })
    return (await client.getVersion('osdmap')).oldest > epoch
  })
  say(`its last osdmap is trimmed`)
  return () => Promise.all([restart(), markIn()])
}

/** Kills a site that does not have the faulty monitor, so that the quorum needs that monitor. */
const killSite = async (scene: Scene, faulty: string): Promise<Repair> => {
  const { monitors, osds, mds } = scene.random.pick(
    scene.layout.sites.filter((site) => !site.monitors.includes(faulty)),
  )
  const repair = await kill(scene, [
    ...monitors.map((name) => `mon.${name}`),
    ...osds.map((osd) => `osd.${osd}`),
    `mds.${mds}`,
  ])
  await waitFor('degraded stretch mode', () => isDegradedStretch(scene))
  if (scene.layout.hasClassAndLatePool === true) {
    scene.say('a pool is created, unless it exists')
    await scene.client.command('osd pool create', {
      pool: `late${scene.random.below(LATE_POOLS_MAX)}`,
      pg_num: 1,
    })
  }
  return repair
}

const isLocal = ({ sites }: Layout): boolean => sites.length === 0

export const SITE_FAULT: DaemonFault = {
  name: 'kill-site',
  appliesTo: (layout) => !isLocal(layout),
  inject: killSite,
}

export const DAEMON_FAULTS: readonly DaemonFault[] = [
  SITE_FAULT,
  { name: 'kill-osd', inject: (scene) => failOsd(scene, (name) => kill(scene, [name])) },
  { name: 'stop-osd', inject: (scene) => failOsd(scene, (name) => kill(scene, [name], 'SIGTERM')) },
  { name: 'freeze-osd', inject: (scene) => failOsd(scene, (name) => freeze(scene, name)) },
  // In stretch mode each OSD has a copy of everything, so no data could move.
  { name: 'out-osd', appliesTo: isLocal, inject: (scene) => markOut(scene, scene.random.pick(OSDS)) },
  // An OSD of 20.2.4 can abort if PGs have merged in epochs that were trimmed while it was away. It dates the merge to the oldest map that
  // it gets, and then loads the one before (ceph src/osd/OSD.cc OSDShard::prime_merges).
  { name: 'trim', appliesTo: isLocal, forbidsMerge: true, inject: trimPastOsd },
  { name: 'fail-mgr', inject: (scene) => failManager(scene).then(() => NO_REPAIR) },
  { name: 'kill-mds', inject: (scene) => kill(scene, [`mds.${scene.activeMds}`]) },
  { name: 'freeze-mds', inject: (scene) => freeze(scene, `mds.${scene.activeMds}`) },
]
