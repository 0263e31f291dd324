/** The faults of other daemons, and of whole sites. */
import { addDaemon } from './cluster.ts'
import { DAEMONS, type Layout, MANAGERS } from './layout.ts'
import { failManager } from './manager.ts'
import { isDegradedStretch, osdDump, upOsds, waitUntilClean } from './observe.ts'
import { cutOff, type Fault, freeze, kill, type Repairs, type Scene } from './scene.ts'
import { waitFor } from './wait.ts'

export interface DaemonFault extends Fault {
  readonly appliesTo?: (layout: Layout) => boolean
  /** The kinds of commands that must not be sent meanwhile. */
  readonly excludes?: readonly string[]
}

const LATE_POOLS_MAX = 4

/** Lets the round's OSD fail in the given way, and waits until it is marked down. */
const failOsd = async (
  scene: Scene,
  fail: (name: string) => Repairs | Promise<Repairs> = (name) => kill(scene, [name]),
): Promise<Repairs> => {
  const repairs = await fail(`osd.${scene.osd}`)
  await waitFor(`osd.${scene.osd} to be marked down`, async () => !(await upOsds(scene)).includes(scene.osd))
  return repairs
}

const markOut = async ({ client, say, osd }: Scene): Promise<Repairs> => {
  say(`osd.${osd} is marked out`)
  await client.command('osd out', { ids: [String(osd)] })
  return [() => client.command('osd in', { ids: [String(osd)] })]
}

/** An OSD stays away until the monitors have trimmed the maps that it lacks. */
const trimPastOsd = async (scene: Scene): Promise<Repairs> => {
  const { client, say } = scene
  const repairs = [...(await failOsd(scene)), ...(await markOut(scene))]
  const { epoch } = await osdDump(scene)
  await waitUntilClean(scene)
  await waitFor(`osdmap ${epoch} to be trimmed`, async () => {
    for (const prefix of ['osd set', 'osd unset']) await client.command(prefix, { key: 'nodeep-scrub' })
    return (await client.getVersion('osdmap')).oldest > epoch
  })
  say(`its last osdmap is trimmed`)
  return repairs
}

/** An OSD loses its disk. When its data has other copies, an empty OSD gets its id. */
const replaceOsd = async (scene: Scene): Promise<Repairs> => {
  const { client, osd, say } = scene
  await failOsd(scene)
  const replace = async (): Promise<void> => {
    const markIn = await markOut(scene)
    await waitUntilClean(scene)
    say(`osd.${osd} is destroyed, and created again`)
    await client.command('osd destroy-actual', { id: osd, yes_i_really_mean_it: true })
    addDaemon(scene, 'osd', String(osd))
    for (const repair of markIn) await repair()
  }
  return [replace]
}

/** Kills a site that does not have the faulty monitor, so that the quorum needs that monitor. */
const killSite = async (scene: Scene): Promise<Repairs> => {
  const { monitors, osds, mds } = scene.random.pick(
    scene.layout.sites.filter((site) => !site.monitors.includes(scene.monitor)),
  )
  const repairs = await kill(scene, [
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
  return repairs
}

const cutOffOne = (scene: Scene): Repairs => {
  const { random, osd, activeMds } = scene
  return cutOff(scene, [random.pick([`osd.${osd}`, `mds.${activeMds}`, `mgr.${random.pick(MANAGERS)}`])])
}

const replaceManager = async (scene: Scene): Promise<Repairs> => {
  for (const manager of MANAGERS) scene.victims.add(`mgr.${manager}`)
  await failManager(scene)
  return []
}

const isLocal = ({ sites }: Layout): boolean => sites.length === 0

export const SITE_FAULT: DaemonFault = {
  name: 'kill-site',
  appliesTo: (layout) => !isLocal(layout),
  inject: killSite,
}

export const DAEMON_FAULTS: readonly DaemonFault[] = [
  SITE_FAULT,
  { name: 'kill-osd', inject: failOsd },
  { name: 'stop-osd', inject: (scene) => failOsd(scene, (name) => kill(scene, [name], 'SIGTERM')) },
  { name: 'freeze-osd', inject: (scene) => failOsd(scene, (name) => freeze(scene, name)) },
  // In stretch mode each OSD has a copy of everything, so no data could move.
  { name: 'out-osd', appliesTo: isLocal, inject: markOut },
  { name: 'replace-osd', appliesTo: isLocal, inject: replaceOsd },
  // An OSD of 20.2.4 can abort if PGs have merged in epochs that were trimmed while it was away. It dates the merge to the oldest map that
  // it gets, and then loads the one before (ceph src/osd/OSD.cc OSDShard::prime_merges).
  { name: 'trim', appliesTo: isLocal, excludes: ['pg-num', 'weights'], inject: trimPastOsd },
  { name: 'fail-mgr', inject: replaceManager },
  { name: 'kill-mds', inject: (scene) => kill(scene, [`mds.${scene.activeMds}`]) },
  { name: 'freeze-mds', inject: (scene) => freeze(scene, `mds.${scene.activeMds}`) },
  { name: 'cut-one', isOutage: true, inject: cutOffOne },
  { name: 'cut-all', isOutage: true, inject: (scene) => cutOff(scene, DAEMONS) },
]
