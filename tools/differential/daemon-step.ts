/** Steps that are messages of OSDs, MDSs and managers. Each is made from the maps of the cluster that receives it. */
import { type EntityAddrvec, entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { defaultCompatOf, withInlineData } from '#ceph/map/fs-map/compat.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { NO_OSD_STAT } from '#ceph/map/pg-map-digest/osd-stat.ts'
import { NO_POOL_STAT } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { releaseInfoOf } from '#ceph/map/release.ts'
import { EMPTY_SERVICE_MAP, encodeServiceMap } from '#ceph/map/service-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { managerReport, moduleOption } from '../light/manager-message.ts'
import { osdMessage } from './osd-step.ts'
import type { Identity } from './session.ts'
import type { FsDump, MgrDump, OsdDump, Step } from './step.ts'

interface Cluster {
  readonly fsid: string
  readonly release: number
  /** Counts these steps; it makes nonces, global ids and sequence numbers. */
  readonly serial: number
  readonly json: <A>(prefix: string) => Promise<A>
}

export interface Sent {
  readonly entity: string
  readonly daemon: Identity['daemon']
  readonly message: Message
  /** Of feed.ts. The daemon stays connected and follows them, until its next message that names feeds. */
  readonly feeds?: readonly string[]
}

/** Undefined if the daemon is in no state to send the message. */
type Sender = (cluster: Cluster, step: Step) => Promise<Sent | undefined>

/** Only for the maps: monitors do not connect to daemons. */
const daemonAddrs = (offset: number, nonce: number): EntityAddrvec => [
  entityAddr('msgr2', '127.0.0.1', 6800 + offset, nonce),
]

/** OSD `id` starts, or boots `again` after it was wrongly marked down. */
const boot: Sender = async ({ fsid, release, serial, json }, step) => {
  const id = Number(step['id'])
  const { epoch, osds } = await json<OsdDump>('osd dump')
  const osd = osds.find((each) => each.osd === id)
  if (osd?.up !== 0) return undefined
  const at = (offset: number): EntityAddrvec => daemonAddrs(4 * id + offset, serial)
  const { connectionFeatures, version } = releaseInfoOf(release)
  const message: Message = {
    _tag: 'MOSDBoot',
    version: BigInt(epoch),
    superblock: {
      ...{
        clusterFsid: fsid,
        whoami: id,
        osdFsid: osd.uuid,
        weight: 0,
        cleanThru: osd.up_from === 0 ? 0 : epoch,
        mounted: osd.up_from,
      },
      ...{ currentEpoch: epoch, oldestMap: 1, newestMap: epoch, mapTrimLowerBound: 1 },
      compatFeatures: { compat: new Map(), roCompat: new Map(), incompat: new Map() },
      ...(release >= RELEASE.tentacle ? { mapsHeld: [[1, epoch]] } : {}),
      purgedSnapsLast: 0,
      lastPurgedSnapsScrub: UTIME_ZERO,
    },
    ...{
      clusterAddrs: at(1),
      hbBackAddrs: at(2),
      hbFrontAddrs: at(3),
      bootEpoch: step['again'] === true ? osd.up_from : 0,
    },
    metadata: new Map(
      Object.entries({ ceph_version_short: version, hostname: `h${id}`, osd_objectstore: 'bluestore' }),
    ),
    osdFeatures: connectionFeatures,
  }
  return {
    entity: `osd.${id}`,
    daemon: { num: BigInt(id), addrs: at(0) },
    message,
    feeds: ['osd_pg_creates', 'config'],
  }
}

const osdReport: Sender = async ({ fsid, serial, json }, step) => {
  const id = Number(step['id'])
  const { epoch, osds } = await json<OsdDump>('osd dump')
  const up = new Map(osds.filter((each) => each.up === 1).map((each) => [each.osd, each.public_addr]))
  if (!up.has(id) || !up.has(Number(step['target'] ?? id))) return undefined
  const addrsOf = (osd: number): EntityAddrvec => daemonAddrs(4 * osd, Number(up.get(osd)?.split('/')[1]))
  const message = osdMessage({ fsid, serial, id, epoch, version: BigInt(epoch), addrsOf }, step)
  return { entity: `osd.${id}`, daemon: { num: BigInt(id), addrs: addrsOf(id) }, message }
}

/** An MDS removes the snapshots `snaps` of `pool`. */
const removeSnaps: Sender = (_, { pool, snaps }) => {
  const ids = [snaps].flat().map((snap) => BigInt(Number(snap)))
  const message: Message = { _tag: 'MRemoveSnaps', version: 0n, snaps: new Map([[Number(pool), ids]]) }
  return Promise.resolve({ entity: 'mds.m0', daemon: { num: 0n, addrs: daemonAddrs(100, 0) }, message })
}

const NEXT_STATE: Readonly<Record<string, number>> = {
  'up:creating': MDS_STATE.ACTIVE,
  'up:starting': MDS_STATE.ACTIVE,
  'up:replay': MDS_STATE.RECONNECT,
  'up:reconnect': MDS_STATE.REJOIN,
  'up:rejoin': MDS_STATE.ACTIVE,
  'up:active': MDS_STATE.ACTIVE,
  'up:stopping': MDS_STATE.STOPPED,
}

/** MDS `id` asks for `state` or its next state, prefers the file system `fs`, and reports the health metric `metric`. */
const mdsBeacon: Sender = async ({ fsid, release, serial, json }, step) => {
  const { id, metric, fs = '' } = step
  const name = `m${String(id)}`
  const { filesystems, standbys } = await json<FsDump>('fs dump')
  const held = filesystems
    .flatMap(({ mdsmap }) => Object.values(mdsmap.info).map((info) => ({ ...info, epoch: mdsmap.epoch })))
    .find((info) => info.name === name)
  const standby = standbys.find((info) => info.name === name)
  const known = held ?? standby
  const state = known === undefined ? MDS_STATE.BOOT : (step['state'] ?? NEXT_STATE[known.state])
  if (state === undefined || (standby !== undefined) !== (state === MDS_STATE.STANDBY)) return undefined
  const gid = known?.gid ?? 1000 + serial
  const metadata = new Map([['client_id', '1']])
  const message: Message = {
    _tag: 'MMDSBeacon',
    ...{ version: BigInt(held?.epoch ?? 0), fsid, globalId: BigInt(gid), seq: BigInt(serial) },
    ...{ state: Number(state), name, fs: String(fs), sysInfo: new Map([['hostname', name]]) },
    health:
      metric === undefined ? [] : [{ type: Number(metric), severity: HEALTH.ERR, message: 'a', metadata }],
    compat: withInlineData(defaultCompatOf(release)),
    mdsFeatures: releaseInfoOf(release).connectionFeatures,
  }
  return {
    entity: `mds.${name}`,
    daemon: { num: -1n, addrs: daemonAddrs(100 + Number(id), gid) },
    message,
    feeds: ['mdsmap'],
  }
}

const fromManager = (name: string, gid: number, message: Message): Sent => ({
  entity: `mgr.${name}`,
  daemon: { num: -1n, addrs: daemonAddrs(200, gid) },
  message,
  feeds: ['config'],
})

/** Manager `name` is `available` or not, perhaps after a `restart`; its module `broken` cannot run. */
const mgrBeacon: Sender = async ({ fsid, release, serial, json }, step) => {
  const [name, available] = [String(step['name']), step['available'] === true]
  const map = await json<MgrDump>('mgr dump')
  const old = [{ name: map.active_name, gid: map.active_gid }, ...map.standbys].find(
    (one) => one.name === name,
  )
  const gid = old === undefined || step['restart'] === true ? 1000 + serial : old.gid
  const modules = ['balancer', 'iostat', 'nfs', 'x'].map((module) => ({
    name: module,
    canRun: module !== step['broken'],
    errorString: '',
    options: new Map([['y', moduleOption('y', {})]]),
  }))
  return fromManager(name, gid, {
    _tag: 'MMgrBeacon',
    ...{ version: 0n, fsid, name, gid: BigInt(gid), available, modules, commandDescs: [] },
    serverAddrs: available ? daemonAddrs(200, gid) : [],
    metadata: new Map([['hostname', name]]),
    services: new Map(available ? [['x', 'http://192.0.2.1/']] : []),
    clients: available ? [{ name: 'x', addrs: daemonAddrs(201, gid) }] : [],
    mgrFeatures: releaseInfoOf(release).connectionFeatures,
  })
}

/** The active manager reports `objects` objects in each pool, some degraded, PGs in state `state`, and perhaps `purged` snapshots. */
const mgrReport: Sender = async ({ serial, json }, step) => {
  const { active_name: name, active_gid: gid } = await json<MgrDump>('mgr dump')
  if (gid === 0) return undefined
  const { pools, osds } = await json<OsdDump>('osd dump')
  const numObjects = BigInt(Number(step['objects']))
  const numBytes = numObjects << 22n
  const counts = {
    numObjects,
    numBytes,
    numObjectCopies: 3n * numObjects,
    numObjectsDegraded: numObjects / 8n,
  }
  const storeStats = { ...NO_POOL_STAT.storeStats, allocated: 3n * numBytes, dataStored: 3n * numBytes }
  const pgSum = { ...NO_POOL_STAT, stats: { ...NO_POOL_STAT.stats, ...counts }, storeStats, numStoreStats: 3 }
  const statfs = { ...storeStats, total: 1n << 40n, available: 1n << 39n }
  const osdSum = { ...NO_OSD_STAT, statfs, numOsds: 3, numPerPoolOsds: 3, numPerPoolOmapOsds: 3 }
  const report = managerReport(osds.length, {
    ...{ pgSum, osdSum, numPg: 8n, numPgActive: 6n },
    poolSums: new Map(pools.map(({ pool }) => [pool, pgSum])),
    numPgByState: new Map([[BigInt(Number(step['state'])), 8]]),
    availSpaceByRule: new Map([0, 1].map((rule) => [rule, statfs.available])),
    purgedSnaps: new Map(step['purged'] === true ? pools.map(({ pool }) => [BigInt(pool), [[2n, 2n]]]) : []),
    osdSumByClass: new Map([['ssd', osdSum]]),
  })
  const serviceMapBytes = toBytes((w) => encodeServiceMap(w, { ...EMPTY_SERVICE_MAP, epoch: serial }))
  return fromManager(name, gid, { ...report, serviceMapBytes, gid: BigInt(gid) })
}

/** By the prefix of the step. */
export const SENDERS: Readonly<Record<string, Sender>> = {
  boot,
  'osd-report': osdReport,
  'remove-snaps': removeSnaps,
  beacon: mdsBeacon,
  'mgr-beacon': mgrBeacon,
  'mgr-report': mgrReport,
}
