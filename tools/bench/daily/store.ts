/** Generates the store of a large cluster in use: pools with upmaps, OSDs that have booted, keys, options and a blocklist. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type CommandArguments, connect } from '#toolkit/library/client.ts'
import type { QuorumCluster } from '#tools/harness/real/quorum-cluster.ts'
import { Fleet } from '#tools/light/fleet.ts'
import { startLightCluster } from '#tools/light/light-cluster.ts'
import { until } from '../failover.ts'
import { forEachConcurrently } from '../isolated.ts'

const PER_OSD = { keys: 10, clients: 1.5, options: 1, blocked: 5 } as const
/** The last OSDs are down, so that they can be purged. */
export const DOWN_OSDS = 10
const COMMANDS_AT_ONCE = 500
const SETTLE_MS = 1000

const SETTINGS = [
  // The daemons are gone when the operations run.
  'mon osd report timeout = 1000000',
  'mon osd down out interval = 0',
  'mon mgr beacon grace = 1000000',
  // Light OSDs do not peer, so they would never ask to remove such mappings.
  'mon osd prime pg temp = false',
  'paxos propose interval = 0.05',
  'paxos min wait = 0.01',
]

const fill = async ({ conf }: QuorumCluster, osds: number): Promise<void> => {
  const client = await connect({ conf })
  const repeat = (perOsd: number, prefix: string, argsOf: (i: number) => CommandArguments): Promise<void> =>
    forEachConcurrently(
      Array.from({ length: perOsd * osds }, (_, i) => argsOf(i)),
      COMMANDS_AT_ONCE,
      async (args) => void (await client.command(prefix, args)),
    )
  await repeat(PER_OSD.keys, 'config-key set', (i) => ({
    key: `mgr/cephadm/item.${i}`,
    val: JSON.stringify({ id: i, text: 'x'.repeat(i % 100 === 0 ? 10_000 : 200) }),
  }))
  await repeat(PER_OSD.clients, 'auth get-or-create', (i) => ({
    entity: `client.user${i}`,
    caps: ['mon', 'profile rbd', 'osd', `profile rbd pool=volumes namespace=n${i}`],
  }))
  await repeat(PER_OSD.options, 'config set', (i) => ({
    who: `osd.${i}`,
    name: 'osd_max_backfills',
    value: '2',
  }))
  await repeat(PER_OSD.blocked, 'osd blocklist', (i) => ({
    blocklistop: 'add',
    addr: `127.9.${i % 200}.${1 + (i % 97)}:0/${1000 + i}`,
    expire: 1e8,
  }))
  await client.command('osd down', { ids: Array.from({ length: DOWN_OSDS }, (_, i) => String(osds - 1 - i)) })
  await client.close()
}

/** Returns a cluster whose only monitor has stopped. */
export const generateStore = async (port: number, osds: number): Promise<QuorumCluster> => {
  const cluster = await startLightCluster(port, ['ours'], osds, SETTINGS, true)
  try {
    const fleet = await Fleet.launch(cluster, {
      osds,
      clients: 0,
      beaconSeconds: 300,
      heartbeatSeconds: 6,
      hasPgs: true,
    })
    fleet.order({ _tag: 'Start', every: 1, clientsToo: true })
    await until('all OSDs are up', () => fleet.isWhole).finally(() => fleet.stop())
    await fill(cluster, osds)
    await sleep(SETTLE_MS)
    cluster.kill('a', 'SIGTERM')
    return cluster
  } catch (error) {
    cluster.stop()
    throw error
  }
}
