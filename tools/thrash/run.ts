/**
 * Thrashes one cluster. main.ts starts this program in namespaces of its own, with the layout's name before its own arguments.
 *
 * A round begins with a healthy cluster. It starts a split or merge of PGs, and injects one fault of a monitor and one of other daemons.
 * All clients must complete their requests while both faults last, and again after the repair.
 */
import { execFileSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { Random } from '../harness/random.ts'
import { createNetwork } from '../harness/real/network.ts'
import { createCluster } from './cluster.ts'
import { bootGuest, startBlockWorkload } from './guest.ts'
import { FILE_POOL, hostOf, INITIAL_PGS, LAYOUTS } from './layout.ts'
import { MANAGER_SETTINGS, prepareManagers } from './manager.ts'
import { findRelease } from './needs.ts'
import { areAllPgs, mdsIds, osdDump, waitUntilHealthy } from './observe.ts'
import { parseOptions } from './options.ts'
import { schedule } from './schedule.ts'
import { waitForRequests } from './wait.ts'
import { startFileWorkload, startObjectWorkload } from './workload.ts'

/** The second fault comes at once, during the election, or after the quorum has gone on without the first. */
const GAPS_MS = [0, 1000, 10_000]

const SETTINGS = [
  ...MANAGER_SETTINGS,
  'mon tick interval = 1',
  'mon osd reporter subtree level = osd',
  // Frequent failures would otherwise lengthen the grace period beyond the limit for a request.
  'mon osd adjust heartbeat grace = false',
  // PGs split and merge without delay.
  'target max misplaced ratio = 1',
  // Maps are trimmed after tens of epochs instead of hundreds.
  'mon min osdmap epochs = 10',
  'paxos service trim min = 5',
  'osd beacon report interval = 5',
  'osd pg stat report interval max = 5',
  'osd pg stat report interval max epochs = 5',
  'paxos propose interval = 0.2',
  'mon client hunt interval max multiple = 1',
  // A client whose monitor hangs hears of a new metadata server late, and must not be evicted for that.
  'mds reconnect timeout = 300',
  // The manager's module `volumes` unmounts when it is idle. If no metadata server replies within this timeout, it abandons its sessions,
  // and the next one waits for them as above. Source: ceph src/client/Client.cc Client::_close_sessions.
  'client shutdown timeout = 0',
]

const [layoutName, ...args] = process.argv.slice(2)
const say = (text: string): void =>
  console.log(`${new Date().toTimeString().slice(0, 8)} ${layoutName}: ${text}`)

// The first process of a PID namespace gets only the signals that it handles. All others end with it.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1))
process.on('uncaughtException', ({ message }) => {
  say(`FAILED: ${message}`)
  process.exit(1)
})

const options = parseOptions(args)
const layout = {
  ...expectDefined(
    LAYOUTS.find(({ name }) => name === layoutName),
    'the layout',
  ),
  hasClassAndLatePool: !options.real && options.seed % 2 === 0,
}
const release = expectDefined(findRelease(options.release), 'the release')

say(`creating a cluster of Ceph ${release.version}`)
createNetwork(layout.monitors.map((name) => hostOf(layout, name)))
const cluster = await createCluster(layout, release, options.real, SETTINGS, prepareManagers)
bootGuest(cluster)
let roles = await waitUntilHealthy(cluster)
say('starting the clients')
const workloads = [
  ...layout.pools.map((pool) => startObjectWorkload(cluster, pool)),
  startFileWorkload(cluster, options.seed),
  await startBlockWorkload(cluster),
]

const pendingRequests = async (): Promise<readonly string[]> => {
  const lists = workloads.map(async ({ name, pending }) =>
    (await pending()).map((text) => `${name}: ${text}`),
  )
  return (await Promise.all(lists)).flat()
}

/**
 * Resets the clients' sessions with the OSDs, which removes their backoffs and makes the clients resend their requests.
 *
 * An OSD drops a client's requests for a PG until the client has acknowledged its backoff. A merge during that time loses requests, under
 * any monitor, and the delayed replies of our clients make that likely; see test/findings/merge-loses-request.sh. So sessions are reset if
 * requests hang in a round with a merge, and before a split creates a merged PG again.
 */
const resetOsdSessions = async (): Promise<void> => {
  for (const { addr } of (await osdDump(cluster)).osds.flatMap(({ public_addrs }) => public_addrs.addrvec))
    execFileSync('ss', ['--tcp', '--kill', 'state', 'established', 'src', addr], { stdio: 'ignore' })
}

let hangsAfterMerges = 0

const resendAfterMerge = (waiting: readonly string[]): Promise<void> => {
  hangsAfterMerges++
  say(`  resetting the sessions with the OSDs, because a merge may have lost ${waiting.join(', ')}`)
  return resetOsdSessions()
}

/** Waits twice, because the requests that are pending at first may have been answered before the last event. */
const checkClients = async (hasMerge = false): Promise<void> => {
  const arePgsActive = () => areAllPgs(cluster, 'active')
  for (let pass = 0; pass < 2; pass++)
    await waitForRequests(pendingRequests, arePgsActive, hasMerge ? resendAfterMerge : undefined)
}

const mergedPools = new Set<string>()

/** Resolves to whether a merge has begun. */
const splitOrMerge = async (random: Random, forbidsMerge = false): Promise<boolean> => {
  const pool = random.pick([...layout.pools, FILE_POOL])
  const more = 1 + random.below(2)
  const current = (await osdDump(cluster)).pools.find(({ pool_name }) => pool_name === pool)?.pg_num
  const isMerge = current !== INITIAL_PGS
  const target = isMerge ? INITIAL_PGS : INITIAL_PGS + more
  if (isMerge && forbidsMerge) return false
  if (isMerge) mergedPools.add(pool)
  else if (mergedPools.has(pool)) await resetOsdSessions()
  say(`  pool ${pool} goes from ${current} to ${target} PGs`)
  await cluster.client.command('osd pool set', { pool, var: 'pg_num', val: String(target) })
  return isMerge
}

let idsBefore = await mdsIds(cluster)

/** Fails if the monitors have replaced a metadata server that is not among `victims`. */
const checkMetadataServers = async (victims: ReadonlySet<string>): Promise<void> => {
  const ids = await mdsIds(cluster)
  for (const [name, id] of idsBefore)
    if (ids.get(name) !== id && !victims.has(`mds.${name}`))
      throw new Error(`mds.${name} was replaced although it had no fault`)
  idsBefore = ids
}

await checkClients()
const random = new Random(options.seed)
const endMs = performance.now() + (options.minutes * 60_000) / options.layouts.length
let round = 0
for (const [monitorFault, daemonFault] of schedule(layout, random, options.only)) {
  say(`round ${++round}: ${monitorFault.name} and ${daemonFault.name}; mon.${roles.leader} leads`)
  const victims = new Set<string>()
  const scene = { ...cluster, ...roles, random, victims, say: (text: string) => say(`  ${text}`) }
  const hasMerge = await splitOrMerge(random, daemonFault.forbidsMerge)
  const monitor = random.pick([roles.leader, random.pick(layout.monitors)])
  const repairs = [await monitorFault.inject(scene, monitor)]
  await sleep(random.pick(GAPS_MS))
  repairs.push(await daemonFault.inject(scene, monitor))
  await checkClients(hasMerge)
  say('  all clients work; repairing')
  for (const repair of random.shuffled(repairs)) await repair()
  roles = await waitUntilHealthy(cluster)
  await checkClients(hasMerge)
  await checkMetadataServers(victims)
  if (performance.now() >= endMs) break
}
const { oldest, newest } = await cluster.client.getVersion('osdmap')
const counts = workloads.map(({ name, completed }) => `${name} ${completed()}`).join(', ')
say(
  `passed. Rounds: ${round}. Operations: ${counts}. Osdmaps: ${newest}, of which ${oldest - 1} were trimmed. ` +
    `Hangs after merges: ${hangsAfterMerges}.`,
)
process.exit(0)
