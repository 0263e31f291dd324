/**
 * MDSMonitor: file systems, and the metadata servers (MDS) that serve them.
 *
 * Keys: mdsmap/N = FSMap; see reports.ts for the keys of the daemons' health reports and metadata.
 * Source: ceph src/mon/MDSMonitor.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { defaultCompatOf } from '#ceph/map/fs-map/compat.ts'
import { type Filesystem, fsMapBytes } from '#ceph/map/fs-map/fs-map.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { PaxosService, Context } from '../contract.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { putHealth, putVersion } from '../proposal/encode.ts'
import { withFirstCommitted } from '../proposal/trimmed.ts'
import { prepareBeacon } from './beacon.ts'
import { fsHealth } from './health.ts'
import { prepareLoadTargets } from './load-targets.ts'
import { reportedFindings } from './metric.ts'
import { readFsMap } from './read-fs-map.ts'
import { putReports, pruneReports, readStoredReports } from './reports.ts'
import { withTimestamps } from './stamp.ts'
import {
  INITIAL_MDSMAP_STATE,
  type MdsmapPending,
  type MdsmapState,
  EMPTY_MDS_LEADER_STATE,
} from './state.ts'
import { subscribeFsMap } from './subscribe.ts'
import { mdsSummary } from './summary.ts'
import { tick } from './tick.ts'

const updateFromPaxos = ({ store }: Context, state: MdsmapState): MdsmapState => {
  const lastCommitted = store.u64('mdsmap', 'last_committed')
  if (lastCommitted === state.lastCommitted) return withFirstCommitted(store, 'mdsmap', state)
  const bytes = store.get('mdsmap', lastCommitted.toString())
  invariant(bytes !== undefined, `fsmap ${lastCommitted} is committed, but missing in the store`)
  const map = readFsMap(bytes)
  invariant(E.isRight(map), `fsmap ${lastCommitted} in the store cannot be decoded`)
  return {
    firstCommitted: store.u64('mdsmap', 'first_committed'),
    lastCommitted,
    map: map.right,
    ...readStoredReports(store),
  }
}

/** Creates the pending map of the next epoch, without data pools that were removed from the osdmap. */
const createPending = ({ services }: Context, previous?: MdsmapPending): MdsmapPending => {
  const { map, lastCommitted, health, metadata } = services.mdsmap
  const { pools } = services.osdmap.map
  const filesystems = [...map.filesystems].map(([fscid, fs]): readonly [number, Filesystem] => {
    const dataPools = fs.mdsMap.dataPools.filter((pool) => pools.has(pool))
    return [fscid, { ...fs, mdsMap: { ...fs.mdsMap, dataPools } }]
  })
  return {
    map: { ...map, filesystems: new Map(filesystems), epoch: Number(lastCommitted) + 1 },
    health,
    metadata,
    leaderState: previous?.leaderState ?? EMPTY_MDS_LEADER_STATE,
  }
}

const createInitial = (context: Context): MdsmapPending => {
  const pending = createPending(context)
  return { ...pending, map: { ...pending.map, defaultCompat: defaultCompatOf(context.release) } }
}

const encodePending = (context: Context, pending: MdsmapPending): readonly Op[] => {
  const { map } = pending
  const reports = pruneReports(pending, map)
  const bytes = fsMapBytes(withTimestamps(context, map))
  return [
    ...putVersion(context, 'mdsmap', BigInt(map.epoch), bytes),
    ...putReports(context.services.mdsmap, reports),
    putHealth('mdsmap', fsHealth(map, reportedFindings(map, reports))),
  ]
}

export const mdsmapService: PaxosService<'mdsmap'> = {
  name: 'mdsmap',
  workingState: (state, { map }) => ({ ...state, map }),
  initial: INITIAL_MDSMAP_STATE,
  reads: ['mdsmap'],
  updateFromPaxos,
  createInitial,
  createPending,
  encodePending,
  // Only the leader knows when each daemon sent its last beacon, so beacons have no `query` handler and all go to the leader.
  ...dispatchMessages({
    MMDSBeacon: { update: prepareBeacon },
    MMDSLoadTargets: { update: prepareLoadTargets },
  }),
  tick,
  onActive: tick,
  onCommit: tick,
  describe: ({ services }) => `fsmap ${mdsSummary(services.mdsmap.map)}`,
  subscriptions: new Map(
    ['fsmap', 'fsmap.user', 'mdsmap', 'mdsmap.'].map((name) => [name, [{ service: 'mds', perms: 'r' }]]),
  ),
  subscribe: subscribeFsMap,
  trimTo: ({ services, options }) => {
    const epochsKept = BigInt(options.int('mon_max_mdsmap_epochs'))
    const { lastCommitted } = services.mdsmap
    const forceTrimTo = BigInt(options.int('mon_mds_force_trim_to'))
    const floor = forceTrimTo > 0n && forceTrimTo <= lastCommitted ? forceTrimTo : 0n
    return lastCommitted - epochsKept > floor ? lastCommitted - epochsKept : floor
  },
}
