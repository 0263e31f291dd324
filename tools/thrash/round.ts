/**
 * One round. It begins with a healthy cluster. During a burst of commands, a monitor has one fault and other daemons another. Unless one
 * of them is an outage, all clients must complete their requests while both last. After the repair, the cluster must become healthy by itself.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '#toolkit/library/client.ts'
import { Random } from '../harness/random.ts'
import { damageInLog } from '../harness/real/quorum-cluster.ts'
import { burst } from './burst.ts'
import type { Clients } from './clients.ts'
import type { Cluster } from './cluster.ts'
import { OSDS } from './layout.ts'
import { incarnations, osdDump, waitUntilHealthy } from './observe.ts'
import type { Measures } from './result.ts'
import type { Repairs, Scene } from './scene.ts'
import type { Round } from './schedule.ts'

/** Between two faults, and before each repair: none, an election, a tick, or a grace period of a metadata server. */
const GAPS_MS = [0, 1000, 5000, 15_000]
/** Below the grace periods of daemons, and beyond all of them. */
const OUTAGES_MS = [10_000, 90_000]

export interface Stage {
  readonly cluster: Cluster
  readonly clients: Clients
  /** The connections that send the commands of a burst. */
  readonly senders: readonly Client[]
  readonly readColdData: () => Promise<unknown>
  readonly say: (text: string) => void
}

const repair = (repairs: Repairs, { random }: Scene): Promise<unknown> =>
  Promise.all(repairs.map((one) => sleep(random.pick(GAPS_MS)).then(one)))

/** Resolves when all faults are repaired. Each part has its own random numbers, because the order of the parts' steps varies. */
const injectFaults = async (round: Round, scene: Scene, { clients, senders }: Stage): Promise<void> => {
  const { monitorFault, daemonFault, commands } = round
  const { random, say } = scene
  const part = (): Scene => ({ ...scene, random: new Random(random.below(2 ** 32)) })
  const [ofMonitors, ofDaemons] = [part(), part()]
  const sent = burst(part(), commands, senders)
  const monitorRepairs = await monitorFault.inject(ofMonitors)
  await sleep(random.pick(GAPS_MS))
  // Without a quorum, both of these wait for the repair of the monitors.
  const injected = Promise.all([daemonFault.inject(ofDaemons), sent])
  if (monitorFault.isOutage ?? daemonFault.isOutage ?? false) await sleep(random.pick(OUTAGES_MS))
  else await injected.then(() => clients.check())
  say('repairing')
  await Promise.all([
    repair(monitorRepairs, ofMonitors),
    injected.then(([repairs]) => repair(repairs, ofDaemons)),
  ])
}

export const runRound = async (round: Round, stage: Stage): Promise<Measures> => {
  const { cluster, clients, say } = stage
  const { layout, quorum } = cluster
  const roles = await waitUntilHealthy(cluster)
  await clients.forgetMerges()
  const [before, { epoch }] = [await incarnations(cluster), await osdDump(cluster)]
  const random = new Random(round.seed)
  const monitor = random.pick([roles.leader, random.pick(layout.monitors)])
  const [victims, unheard] = [new Set<string>(), new Set<string>()]
  const scene = { ...cluster, ...roles, random, say, monitor, osd: random.pick(OSDS), victims, unheard }
  say(`mon.${roles.leader} leads, and mds.${roles.activeMds} is active`)

  const recovered = injectFaults(round, scene, stage).then(async () => {
    const repairedMs = performance.now()
    await waitUntilHealthy(cluster)
    const seconds = (performance.now() - repairedMs) / 1000
    await clients.check()
    return seconds
  })
  const waitSeconds = await clients.longestWaitDuring(recovered)
  await stage.readColdData()
  const [damage] = layout.monitors.flatMap((name) => damageInLog(quorum, name))
  if (damage !== undefined) throw new Error(`a monitor has logged: ${damage}`)

  const after = await incarnations(cluster)
  const evicted = [...before.keys()].filter(
    (name) => after.get(name) !== before.get(name) && !victims.has(name),
  )
  const faultless = evicted.find((name) => name.startsWith('mds.') && !unheard.has(name))
  if (faultless !== undefined) throw new Error(`${faultless} was replaced although it had no fault`)
  const epochs = (await osdDump(cluster)).epoch - epoch
  return { waitSeconds, recoverySeconds: await recovered, epochs, evicted }
}
