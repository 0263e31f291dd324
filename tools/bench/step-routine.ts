/** The everyday work of a large cluster, with all daemons and clients active at once: further rows of `make bench ARGS="--rows steps"`. */
import { expectDefined } from '#base/assert.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { pgOfKey } from '#ceph/codec/type/pg-key.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { countUpOsds } from '#ceph/map/osd-map/osd-map.ts'
import { placementOf } from '#ceph/map/osd-map/placement.ts'
import type { Message } from '#ceph/message/message.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import { FSID } from '../harness/service/context.ts'
import { clientAddrsOf, RACK_OSDS, uuidOf } from '../harness/simulated/large-cluster.ts'
import type { SimulatedClient } from '../harness/simulated/simulated-client.ts'
import { SimulatedManagers } from '../harness/simulated/simulated-manager.ts'
import { adminPeer } from '../harness/simulated/simulated-peer.ts'
import { MANAGER_SUBSCRIPTIONS, managerReport } from '../light/manager-message.ts'
import { CLIENTS, type Cluster, FIRST_CLIENT, FIRST_OSD, OSDS, PGS, primaryGroups } from './step-cluster.ts'
import { allDown, bootAll, carryOut, command, logLine, subscribe } from './step-messages.ts'

const DEVICE = JSON.stringify({ wear_level: '0.01', attachments: 'x'.repeat(200) })
/** The changes of a balancer's round. */
const UPMAPS = 1000

/** It takes the place of the active one. */
const startManager = ({ quorum }: Cluster, id: string): SimulatedClient => {
  quorum.ask(0, { prefix: 'mgr fail' })
  new SimulatedManagers(quorum).activate(id, BigInt(quorum.now >>> 0))
  const entityName = { type: ENTITY_TYPE.mgr, id }
  const identity = { ...expectDefined(adminPeer(1).identity, 'an identity'), entityName }
  return quorum.client(0, { type: ENTITY_TYPE.mgr, identity })
}

const poolOp = (op: number, snapId: bigint): Message => ({
  _tag: 'MPoolOp',
  version: 0n,
  fsid: FSID,
  pool: 1,
  op,
  snapId,
  name: '',
  crushRule: 0,
})

/** What `send` sends waits for an election, so that it is all due at once. */
const duringElection = (cluster: Cluster, send: () => void): void => {
  const { quorum } = cluster
  quorum.crash(2)
  quorum.until(() => quorum.mon(0).state.phase === 'electing')
  send()
  quorum.until(() => quorum.isQuorum(0, 1))
  quorum.start(2)
  cluster.settle()
  quorum.until(() => quorum.mons.every(({ state }) => state.waiters.size === 0), 120_000, 'nobody waits')
  cluster.connectAll()
}

const untilCaughtUp = ({ quorum }: Cluster): void => {
  quorum.wait(1000)
  quorum.until(() => quorum.mons.every(({ state }) => state.sendQueues.bySession.size === 0))
}

/** Each begins with a healthy cluster. */
export const ROUTINES: Readonly<Record<string, (cluster: Cluster) => void>> = {
  'a manager starts': (cluster) => {
    const { quorum } = cluster
    for (let osd = 0; osd < OSDS; osd++) {
      const fields = { prefix: 'config-key set', key: `device/DISK_${osd}`, val: DEVICE }
      cluster.send(FIRST_CLIENT, 0, command(fields))
    }
    quorum.wait(5000)
    const manager = startManager(cluster, 'x')
    const what = new Map(MANAGER_SUBSCRIPTIONS.map((name) => [name, { start: 0n, onetime: false }]))
    manager.send({ _tag: 'MMonSubscribe', what, hostname: 'h' })
    for (let i = 0; i < 5; i++) {
      manager.send(managerReport(OSDS))
      quorum.wait(2000)
    }
  },
  'followers of the log': (cluster) => {
    cluster.clients(() => subscribe('log-info', 0n))
    cluster.osds((osd) => logLine(cluster, osd, 2n))
    cluster.quorum.wait(5000)
    for (let i = 0; i < 3; i++) cluster.send(FIRST_CLIENT, i % CLIENTS, subscribe('log-debug', 1n))
    untilCaughtUp(cluster)
    cluster.closeClients()
  },
  'clients with old maps': (cluster) => {
    const { epoch } = cluster.map
    cluster.clients((i) => subscribe('osdmap', BigInt(1 + (i % epoch))))
    untilCaughtUp(cluster)
    cluster.closeClients()
  },
  'a new pool': (cluster) => {
    const { quorum } = cluster
    const creating = () => [...cluster.leader.state.services.osdmap.creatingPgs.pgs.keys()]
    carryOut(cluster, { prefix: 'osd pool create', pool: 'fresh', pg_num: PGS / 64 })
    for (const prefix of ['osd out', 'osd in']) quorum.ask(0, { prefix, ids: ['0'] })
    for (let round = 0; creating().length > 0; round++) {
      const { map } = cluster
      for (const key of creating()) {
        const created = { _tag: 'MOSDPGCreated', version: 0n, pg: pgOfKey(key) } as const
        cluster.send(FIRST_OSD, placementOf(map, key).actingPrimary, created)
      }
      quorum.ask(0, { prefix: round % 2 === 0 ? 'osd set' : 'osd unset', key: 'nodeep-scrub' })
      quorum.wait(1000)
    }
  },
  'alive and full': (cluster) => {
    const { epoch } = cluster.map
    const version = BigInt(epoch)
    cluster.osds(() => ({ _tag: 'MOSDAlive', version, want: epoch }))
    for (const state of [OSD_STATE.NEARFULL, 0]) {
      cluster.osds(() => ({ _tag: 'MOSDFull', version, mapEpoch: epoch, state }))
      cluster.quorum.wait(5000)
    }
  },
  snapshots: (cluster) => {
    const { quorum } = cluster
    const first = (cluster.map.pools.get(1n)?.snapSeq ?? 0n) + 2n
    for (let round = 0; round < 2; round++) cluster.clients(() => poolOp(POOL_OP.CREATE_UNMANAGED_SNAP, 0n))
    quorum.wait(5000)
    cluster.clients((i) => poolOp(POOL_OP.DELETE_UNMANAGED_SNAP, first + 2n * BigInt(i)))
    quorum.wait(5000)
    process.stdout.write(`  ${cluster.map.removedSnapsQueue.get(1n)?.length ?? 0} intervals to purge\n`)
    const manager = startManager(cluster, 'y')
    for (let i = 0; i < 10; i++) {
      manager.send(managerReport(OSDS, { purgedSnaps: cluster.map.removedSnapsQueue }))
      quorum.wait(2000)
    }
    process.stdout.write(`  ${cluster.map.removedSnapsQueue.get(1n)?.length ?? 0} are left\n`)
    const last = cluster.map.epoch
    duringElection(cluster, () =>
      cluster.osds(() => ({ _tag: 'MMonGetPurgedSnaps', version: 0n, start: 1, last })),
    )
  },
  'everybody asks': (cluster) => {
    const questions: readonly Message[] = [
      { _tag: 'MStatfs', version: 0n, fsid: FSID, pool: 1n },
      { _tag: 'MGetPoolStats', version: 0n, fsid: FSID, pools: ['pool1'] },
      ...['status', 'df', 'health', 'osd stat', 'osd pool ls', 'mgr dump', 'versions'].map((prefix) =>
        command({ prefix, format: 'json' }),
      ),
    ]
    for (const question of questions) duringElection(cluster, () => cluster.clients(() => question))
  },
  'a balancer': (cluster) => {
    carryOut(cluster, { prefix: 'osd set-require-min-compat-client', version: 'luminous' })
    for (const [osd, [pg]] of primaryGroups(cluster.map, UPMAPS)) {
      const fields = { prefix: 'osd pg-upmap-items', pgid: `1.${pg?.seed.toString(16) ?? ''}` }
      cluster.send(FIRST_CLIENT, 0, command({ ...fields, id: [osd, osd ^ 2] }))
    }
    cluster.quorum.wait(5000)
  },
  'a rack comes and goes': (cluster) => {
    const ids = Array.from({ length: RACK_OSDS }, (_, i) => OSDS + i)
    const exist = (): number => ids.filter((id) => (cluster.map.osds[id]?.state ?? 0) !== 0).length
    for (const [i, id] of ids.entries())
      cluster.send(FIRST_CLIENT, i % CLIENTS, command({ prefix: 'osd new', uuid: uuidOf(id) }))
    cluster.quorum.until(() => exist() === RACK_OSDS, 120_000, 'all exist')
    for (const [i, id] of ids.entries())
      cluster.send(
        FIRST_CLIENT,
        i % CLIENTS,
        command({ prefix: 'osd purge-actual', id, yes_i_really_mean_it: true }),
      )
    cluster.quorum.until(() => exist() === 0, 120_000, 'all are purged')
  },
  'all OSDs are stopped': (cluster) => {
    const { map } = cluster
    cluster.osds((osd) => ({
      _tag: 'MOSDMarkMeDown',
      version: BigInt(map.epoch),
      fsid: FSID,
      targetOsd: osd,
      targetAddrs: clientAddrsOf(map, osd),
      epoch: map.epoch,
      requestAck: true,
      downAndDead: true,
    }))
    cluster.quorum.until(() => countUpOsds(cluster.map) < OSDS / 2, 120_000, 'most are down')
    allDown(cluster)
    bootAll(cluster)
  },
}
