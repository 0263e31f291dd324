/**
 * Handles MDS beacons. Every few seconds an MDS daemon reports that it is alive, with its current or requested state. Its first beacon
 * makes it a standby. The reply echoes the beacon's sequence number; without replies the daemon considers itself disconnected. If the
 * requested state is refused, the daemon gets a map in which it does not appear, and restarts.
 *
 * A requested state is considered only if the daemon has seen the latest map of its file system.
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_beacon, prepare_beacon, _updated.
 */
import { withEntry } from '#base/ordered.ts'
import { EMPTY_COMPAT_SET, encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import { printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { withInlineData } from '#ceph/map/fs-map/compat.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { withDaemon, withStandby } from '#ceph/map/fs-map/fs-map-change.ts'
import {
  allDaemons,
  daemonOf,
  findFilesystemByName,
  filesystemOfDaemon,
} from '#ceph/map/fs-map/fs-map-query.ts'
import {
  EMPTY_MDS_INFO,
  FSCID_NONE,
  MDS_STATE,
  type MdsInfo,
  mdsStateName,
} from '#ceph/map/fs-map/mds-info.ts'
import { EMPTY_MDS_MAP } from '#ceph/map/fs-map/mds-map.ts'
import { isLaggy } from '#ceph/map/fs-map/mds-map-query.ts'
import type { MMDSBeacon } from '#ceph/message/mds-beacon.ts'
import type { Request, ServiceEffect, ServicePendings, UpdateResult, Context } from '../contract.ts'
import { clusterLog, ignoreRequest, rejectAsInvalid, withLeftOut } from '../proposal/effects.ts'
import { withAcknowledgement } from './acknowledged.ts'
import { beaconError, cutBeacon } from './beacon-check.ts'
import { withFsMap } from './fs-command.ts'
import { changedPendings } from './outcome.ts'
import { changeState, type StateChange } from './rank-state.ts'
import { withDaemonFailed, withDaemonsFailed } from './remove-daemon.ts'
import { mdsHealthBytes } from './reports.ts'
import { mdsMapMessage } from './subscribe.ts'
import { withBeacon } from './timeout.ts'

/** A beacon being handled, with the pending values so far. */
interface ReceivedBeacon {
  readonly context: Context
  readonly pendings: ServicePendings
  readonly request: Request
  readonly m: MMDSBeacon
}

export const prepareBeacon = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  m: MMDSBeacon,
): UpdateResult => {
  const why = beaconError(context, pendings.mdsmap.map, request.session, m)
  if (why !== undefined) return rejectAsInvalid(request, why)
  const { kept, notes } = cutBeacon(m)
  return withLeftOut(request, notes, handleBeacon({ context, pendings, request, m: kept }))
}

const handleBeacon = (received: ReceivedBeacon): UpdateResult => {
  const { context, pendings, request, m } = received
  const info = daemonOf(context.services.mdsmap.map, m.globalId)
  const pendingInfo = daemonOf(pendings.mdsmap.map, m.globalId)
  if (pendingInfo === undefined)
    return m.state === MDS_STATE.BOOT ? handleBoot(received) : sendNullMap(received, pendings)
  // The daemon is only in the pending map so far; its beacons are ignored until that map is committed.
  if (info === undefined) return ignoreRequest(request)
  return handleKnownDaemon(received, info, pendingInfo)
}

const handleKnownDaemon = (received: ReceivedBeacon, info: MdsInfo, pendingInfo: MdsInfo): UpdateResult => {
  const { context, m, request } = received
  if (m.state === MDS_STATE.DNE) return handleShutdown(received)
  if (info.stateSeq > m.seq) return ignoreRequest(request)
  const epoch = epochFor(context.services.mdsmap.map, m.globalId)
  const isOutdated =
    BigInt(epoch) !== m.version || pendingInfo.state !== info.state || pendingInfo.rank !== info.rank
  if (!isOutdated && m.state === MDS_STATE.BOOT && !isLaggy(info)) return ignoreRequest(request)
  return isOutdated || !hasChanges(received, pendingInfo)
    ? {
        _tag: 'Replied',
        effects: [{ _tag: 'Reply', request, message: beaconReply(received, epoch) }],
        pendings: { mdsmap: withBeaconTime(received).mdsmap },
      }
    : applyBeacon(received, pendingInfo)
}

/** Returns the epoch of the latest map that is relevant to a daemon. */
const epochFor = (map: FsMap, gid: bigint): number =>
  filesystemOfDaemon(map, gid)?.mdsMap.epoch ?? map.standbyEpochs.get(gid) ?? map.epoch

/** Returns the daemon's join_fscid: the id of the file system that its mds_join_fs names, or FSCID_NONE. */
const joinFscidOf = (map: FsMap, { fs }: MMDSBeacon): number =>
  fs === '' ? FSCID_NONE : (findFilesystemByName(map, fs)?.fscid ?? FSCID_NONE)

const hasChanges = ({ pendings, m }: ReceivedBeacon, info: MdsInfo): boolean => {
  const health = pendings.mdsmap.health.get(m.globalId) ?? []
  return (
    isLaggy(info) ||
    info.state !== m.state ||
    info.joinFscid !== joinFscidOf(pendings.mdsmap.map, m) ||
    !mdsHealthBytes(health).equals(mdsHealthBytes(m.health))
  )
}

const withBeaconTime = ({ context, pendings, m }: ReceivedBeacon): ServicePendings => {
  const { mdsmap } = pendings
  const leaderState = withAcknowledgement(context, withBeacon(context, mdsmap.leaderState, m.globalId), m)
  return { ...pendings, mdsmap: { ...mdsmap, leaderState } }
}

const beaconReply = ({ context, m }: ReceivedBeacon, epoch: number): MMDSBeacon => ({
  ...{ _tag: 'MMDSBeacon', version: BigInt(epoch), fsid: context.fsid, globalId: m.globalId },
  ...{ state: m.state, seq: m.seq, name: m.name, mdsFeatures: FEATURES_16, fs: '' },
  ...{ compat: EMPTY_COMPAT_SET, health: [], sysInfo: new Map() },
})

// The maximum epoch, so that the daemon accepts the empty map as newer than its own.
const NULL_EPOCH = 0xffff_ffff

/** Sends a daemon an empty map, which means that the daemon is not, or no longer, in the FSMap. */
const sendNullMap = (
  { context, pendings, request }: ReceivedBeacon,
  after: ServicePendings,
  effects: readonly ServiceEffect[] = [],
): UpdateResult => {
  const message = mdsMapMessage(context, { ...EMPTY_MDS_MAP, epoch: NULL_EPOCH }, request.session)
  const reply: ServiceEffect = { _tag: 'Reply', request, message }
  const changes = changedPendings(pendings, after)
  return Object.keys(changes).length === 0
    ? { _tag: 'Replied', effects: [...effects, reply] }
    : { _tag: 'Prepared', pendings: changes, effects, afterCommit: [reply] }
}

const evict = (received: ReceivedBeacon): UpdateResult =>
  sendNullMap(received, withDaemonFailed(received.context, received.pendings, received.m.globalId))

/** The daemon waits up to a second for the acknowledgement before it exits. Source: ceph src/mds/MDSDaemon.cc MDSDaemon::suicide. */
const handleShutdown = (received: ReceivedBeacon): UpdateResult => {
  const { context, request } = received
  const message = beaconReply(received, context.services.mdsmap.map.epoch)
  const ack: ServiceEffect = { _tag: 'Reply', request, message }
  const result = evict(received)
  return result._tag === 'Prepared' ? { ...result, afterCommit: [ack, ...result.afterCommit] } : result
}

/** Proposes the changes in `after`. The daemon gets its reply after the commit, following the new map from its subscription. */
const proposeAndAck = (
  received: ReceivedBeacon,
  after: ServicePendings,
  effects: readonly ServiceEffect[],
): UpdateResult => {
  const { pendings, request, m } = received
  const text = `mds.${m.name} ${printAddrvec(request.session.addrs)} ${mdsStateName(m.state)}`
  return {
    _tag: 'Prepared',
    pendings: changedPendings(pendings, after),
    effects,
    afterCommit: [
      clusterLog('debug', text),
      { _tag: 'Reply', request, message: beaconReply(received, after.mdsmap.map.epoch) },
    ],
  }
}

const handleBoot = (received: ReceivedBeacon): UpdateResult => {
  const { context, request, m } = received
  const isUnique = context.options.bool('mds_enforce_unique_name')
  const previousInstances = allDaemons(received.pendings.mdsmap.map).filter(
    (info) => isUnique && info.name === m.name,
  )
  const withoutEarlier = withDaemonsFailed(
    context,
    withBeaconTime(received),
    previousInstances.map((info) => info.gid),
  )
  const { map, health, metadata } = withoutEarlier.mdsmap
  const after = {
    ...withoutEarlier,
    mdsmap: {
      ...withoutEarlier.mdsmap,
      map: withStandby(map, {
        ...EMPTY_MDS_INFO,
        gid: m.globalId,
        name: m.name,
        addrs: request.session.addrs,
        mdsFeatures: m.mdsFeatures,
        stateSeq: m.seq,
        compat: m.compat,
        joinFscid: joinFscidOf(map, m),
      }),
      health: withEntry(health, m.globalId, m.health),
      metadata: m.sysInfo.size === 0 ? metadata : withEntry(metadata, m.globalId, m.sysInfo),
    },
  }
  return proposeAndAck(
    received,
    after,
    previousInstances.map((info) => clusterLog('info', `daemon mds.${info.name} restarted`)),
  )
}

// Whether the daemon's compat set has changed. A daemon older than 16.2.5 reports none.
const hasCompatChanged = ({ compat }: MMDSBeacon, info: MdsInfo): boolean =>
  compat.incompat.size > 0 &&
  !toBytes((w) => encodeCompatSet(w, withInlineData(compat))).equals(
    toBytes((w) => encodeCompatSet(w, withInlineData(info.compat))),
  )

const applyBeacon = (received: ReceivedBeacon, info: MdsInfo): UpdateResult => {
  const { m } = received
  if (hasCompatChanged(m, info)) {
    const warning = clusterLog('warn', `daemon mds.${info.name} compat changed unexpectedly`)
    return sendNullMap(received, withDaemonFailed(received.context, received.pendings, info.gid), [warning])
  }
  const before = withBeaconTime(received)
  const { map, health } = before.mdsmap
  const clearedMetrics = (health.get(info.gid) ?? []).filter((old) =>
    m.health.every((one) => one.type !== old.type),
  )
  const withHealth = {
    ...before,
    mdsmap: { ...before.mdsmap, health: withEntry(health, info.gid, m.health) },
  }
  const withLaggyCleared = withFsMap(
    withHealth,
    withDaemon(map, info.gid, { laggySince: UTIME_ZERO, joinFscid: joinFscidOf(map, m) }),
  )
  const change: StateChange = changeState(received.context, withLaggyCleared, info, m)
  if (change._tag === 'Refused') return evict(received)
  // Differs (output): the cluster log line "MDS health message cleared" shows the daemon's name. Ceph prints its rank, or `?`.
  const effects = [
    ...clearedMetrics.map((old) =>
      clusterLog('info', `MDS health message cleared (mds.${m.name}): ${old.message}`),
    ),
    ...change.log.map((text) => clusterLog('info', text)),
  ]
  return change._tag === 'Left'
    ? sendNullMap(received, change.pendings, effects)
    : proposeAndAck(received, change.pendings, effects)
}
