/** For each message that a daemon or a peon sends to a service: a random one that is current when it is made. */
import { pendingKeyOf } from '#ceph/auth/entity-auth.ts'
import { indexUsedKeys } from '#ceph/auth/used-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_20 } from '#ceph/codec/type/feature.ts'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { withInlineData } from '#ceph/map/fs-map/compat.ts'
import { daemonOf, filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { NO_OSD } from '#ceph/map/osd-map/osd-map.ts'
import { EMPTY_PG_MAP_DIGEST, encodePgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import type { Message } from '#ceph/message/message.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import type { Session } from '#service/contract.ts'
import { addrsOf } from '#tools/harness/simulated/simulated-peer.ts'
import { FSID, loggedIn, testSession } from '../context.ts'
import { beaconOf as gatewayBeacon, gatewaySession, subsystemOf } from '../gateways.ts'
import { beaconOf, startedOf } from '../managers.ts'
import { bootOf } from '../osds.ts'
import type { Sent } from './all-services.ts'
import type { Process, RandomCluster } from './cluster.ts'

/** What the senders know. */
export type Scene = Pick<
  RandomCluster,
  'random' | 'state' | 'services' | 'process' | 'pg' | 'pgs' | 'nextNumber'
> & {
  readonly context: { readonly now: number }
}

export const sessionOf = ({ type, id, nonce }: Process): Session => {
  const addr = entityAddr('msgr2', '127.0.0.1', 6800, nonce)
  return testSession({ ...loggedIn(type, id), addrs: [addr], socketAddr: addr, features: FEATURES_20 })
}

const fromPeon = (message: Message): Sent => ({ message, session: testSession(loggedIn('mon', '')) })

/** `make` gets a random OSD, and the newest epoch. */
const fromOsd =
  (make: (cluster: Scene, osd: Process, epoch: number, version: bigint) => Message) =>
  (cluster: Scene, osd = cluster.process('osd')): Sent => {
    const { epoch } = cluster.state.map
    return { message: make(cluster, osd, epoch, BigInt(epoch)), session: sessionOf(osd) }
  }

const osdOf = ({ state }: Scene, { id }: Process) => state.map.osds[Number(id)] ?? NO_OSD

const NEXT_MDS_STATE: ReadonlyMap<number, number> = new Map([
  [MDS_STATE.CREATING, MDS_STATE.ACTIVE],
  [MDS_STATE.STARTING, MDS_STATE.ACTIVE],
  [MDS_STATE.REPLAY, MDS_STATE.RECONNECT],
  [MDS_STATE.RESOLVE, MDS_STATE.RECONNECT],
  [MDS_STATE.RECONNECT, MDS_STATE.REJOIN],
  [MDS_STATE.REJOIN, MDS_STATE.ACTIVE],
  [MDS_STATE.STOPPING, MDS_STATE.STOPPED],
])

const mdsBeacon = (cluster: Scene, mds = cluster.process('mds')): Sent => {
  const { map } = cluster.services.mdsmap
  const globalId = BigInt(mds.nonce)
  const current = daemonOf(map, globalId)?.state ?? MDS_STATE.BOOT
  const state = cluster.random.chance(0.04)
    ? cluster.random.pick([MDS_STATE.DNE, MDS_STATE.DAMAGED])
    : (NEXT_MDS_STATE.get(current) ?? current)
  const epoch = filesystemOfDaemon(map, globalId)?.mdsMap.epoch ?? map.standbyEpochs.get(globalId) ?? 0
  return {
    session: sessionOf(mds),
    message: {
      ...{ _tag: 'MMDSBeacon', version: BigInt(epoch), fsid: FSID, globalId, state, name: mds.id, fs: '' },
      ...{ seq: BigInt(cluster.nextNumber()), compat: withInlineData(map.defaultCompat), health: [] },
      ...{ sysInfo: new Map(), mdsFeatures: FEATURES_20 },
    },
  }
}

const healthChecks = ({ random }: Scene) =>
  new Map(
    random.chance(0.5) ? [] : [['TEST', { severity: HEALTH.WARN, summary: 'a test', detail: [], count: 1n }]],
  )

export const MESSAGES = {
  MOSDBoot: fromOsd((cluster, osd, epoch, version) => ({
    ...bootOf(Number(osd.id), { currentEpoch: epoch, newestMap: epoch, osdFsid: osdOf(cluster, osd).uuid }),
    ...{ version, osdFeatures: FEATURES_20, metadata: new Map([['hostname', `h${osd.nonce}`]]) },
  })),
  MOSDAlive: fromOsd((_cluster, _osd, want, version) => ({ _tag: 'MOSDAlive', version, want })),
  MOSDBeacon: fromOsd((cluster, _osd, minLastEpochClean, version) => ({
    ...{ _tag: 'MOSDBeacon', version, pgs: cluster.pgs(), minLastEpochClean, reportIntervalSeconds: 300 },
    lastPurgedSnapsScrub: utimeOfMs(cluster.context.now),
  })),
  MOSDFull: fromOsd(({ random }, _osd, mapEpoch, version) => ({
    ...{ _tag: 'MOSDFull', version, mapEpoch },
    state: random.pick([0, OSD_STATE.NEARFULL, OSD_STATE.FULL]),
  })),
  MOSDFailure: fromOsd((cluster, _osd, epoch, version) => {
    const target = cluster.process('osd')
    const { FAILED, IMMEDIATE } = OSD_FAILURE
    return {
      ...{ _tag: 'MOSDFailure', version, fsid: FSID, epoch, failedForSeconds: 100 },
      ...{ targetOsd: Number(target.id), targetAddrs: unpackAddrs(osdOf(cluster, target).clientAddrs) },
      flags: cluster.random.pick([0, FAILED, FAILED | IMMEDIATE]),
    }
  }),
  MOSDMarkMeDown: fromOsd(({ random }, osd, epoch, version) => ({
    ...{ _tag: 'MOSDMarkMeDown', version, fsid: FSID, epoch, requestAck: true },
    ...{ targetOsd: Number(osd.id), targetAddrs: sessionOf(osd).addrs, downAndDead: random.chance(0.5) },
  })),
  MOSDMarkMeDead: fromOsd((_cluster, { id }, epoch, version) => ({
    ...{ _tag: 'MOSDMarkMeDead', version, fsid: FSID, epoch, targetOsd: Number(id) },
  })),
  MOSDPGTemp: fromOsd((cluster, { id }, mapEpoch, version) => ({
    ...{ _tag: 'MOSDPGTemp', version, mapEpoch, forced: cluster.random.chance(0.2) },
    pgTemp: [[cluster.pg(), cluster.random.chance(0.3) ? [] : [Number(id)]]],
  })),
  MOSDPGCreated: fromOsd((cluster, _osd, _epoch, version) => ({
    _tag: 'MOSDPGCreated',
    version,
    pg: cluster.pg(),
  })),
  MOSDPGReadyToMerge: fromOsd((cluster, _osd, epoch, version) => {
    const { pool } = cluster.pg()
    const pg = { pool, seed: (cluster.state.map.pools.get(pool)?.pgNum ?? 1) - 1 }
    const at = { epoch, version: 1n }
    return {
      ...{ _tag: 'MOSDPGReadyToMerge', version, pg, sourceVersion: at, targetVersion: at },
      ...{ lastEpochStarted: epoch, lastEpochClean: epoch, ready: cluster.random.chance(0.7) },
    }
  }),
  MMDSBeacon: mdsBeacon,
  MMDSLoadTargets: (cluster) => {
    const mds = cluster.process('mds')
    const targets = new Set(cluster.random.chance(0.5) ? [] : [0])
    return {
      session: sessionOf(mds),
      message: { _tag: 'MMDSLoadTargets', version: 0n, globalId: BigInt(mds.nonce), targets },
    }
  },
  MRemoveSnaps: (cluster) => {
    const snaps = new Map([[Number(cluster.pg().pool), [BigInt(1 + cluster.random.below(20))]]])
    return {
      session: sessionOf(cluster.process('mds')),
      message: { _tag: 'MRemoveSnaps', version: 0n, snaps },
    }
  },
  MMgrBeacon: (cluster, mgr = cluster.process('mgr')) => {
    const gid = BigInt(mgr.nonce)
    const make = cluster.services.mgr.map.activeGid === gid ? startedOf : beaconOf
    return { session: sessionOf(mgr), message: make(mgr.id, gid) }
  },
  MMonMgrReport: (cluster) => {
    const mgr = cluster.process('mgr')
    const digest = { ...EMPTY_PG_MAP_DIGEST, purgedSnaps: cluster.state.map.removedSnapsQueue }
    return {
      session: sessionOf(mgr),
      message: {
        ...{
          _tag: 'MMonMgrReport',
          version: 0n,
          gid: BigInt(mgr.nonce),
          healthChecks: healthChecks(cluster),
        },
        ...{ serviceMapBytes: Buffer.alloc(0), progressEvents: new Map() },
        digestBytes: toBytes((w) => encodePgMapDigest(w, digest)),
      },
    }
  },
  MNVMeofGwBeacon: ({ random, state }) => {
    const n = 1 + random.below(2)
    const changes = random.chance(0.3)
      ? ({ availability: 'created', subsystems: [] } as const)
      : { subsystems: [subsystemOf(n)] }
    return {
      session: gatewaySession(n),
      message: gatewayBeacon(n, { ...changes, osdEpoch: state.map.epoch }),
    }
  },
  MLog: (cluster) => {
    const osd = cluster.process('osd')
    const session = sessionOf(osd)
    const seq = BigInt(cluster.nextNumber())
    const entry = {
      ...{
        name: { type: ENTITY_TYPE.osd, id: osd.id },
        rank: { type: ENTITY_TYPE.osd, num: BigInt(osd.id) },
      },
      ...{ addrs: session.addrs, stamp: utimeOfMs(cluster.context.now), seq, prio: CLOG.info },
      ...{ msg: `line ${seq}`, channel: 'cluster' },
    }
    return { session, message: { _tag: 'MLog', version: 0n, fsid: FSID, entries: [entry] } }
  },
  MMonGlobalID: ({ services }) =>
    fromPeon({ _tag: 'MMonGlobalID', version: 0n, oldMaxId: services.auth.maxGlobalId }),
  MMonUsedPendingKeys: ({ services }) => {
    const used = [...services.auth.keys.secrets.values()].flatMap(({ name, auth }) => {
      const key = pendingKeyOf(auth)
      return key === undefined ? [] : [{ name, key }]
    })
    return fromPeon({ _tag: 'MMonUsedPendingKeys', version: 0n, used: indexUsedKeys(used) })
  },
  MMonHealthChecks: (cluster) =>
    fromPeon({ _tag: 'MMonHealthChecks', version: 0n, healthChecks: healthChecks(cluster) }),
  MMonJoin: ({ random }) => {
    const crushLoc = new Map([['host', random.pick(['x', 'y'])]])
    return fromPeon({
      _tag: 'MMonJoin',
      version: 0n,
      fsid: FSID,
      name: 'b',
      addrs: addrsOf(1),
      crushLoc,
      forceLoc: false,
    })
  },
} satisfies { readonly [T in Message['_tag']]?: (cluster: Scene, sender?: Process) => Sent }

export type SentTag = keyof typeof MESSAGES
