/**
 * MgrMonitor: which manager daemon is active, and its modules, services and commands.
 *
 * Keys: mgr/N = MgrMap; mgr/ever_had_active_mgr = 1 once a manager has been active;
 *       mgr_command_descs/"" = vector of MonCommand; mgr_metadata/NAME = map string → string.
 * Source: ceph src/mon/MgrMonitor.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { byBytes, sortedEntries } from '#base/ordered.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import {
  COMMAND_FLAG,
  decodeMonCommand,
  encodeMonCommand,
  type MonCommand,
} from '#ceph/codec/type/mon-command.ts'
import { decodeStringMap, encodeStringMap } from '#ceph/codec/type/string-map.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { decodeMgrMap, initialMgrMap, mgrMapBytes, withReleaseDefaults } from '#ceph/map/mgr-map/mgr-map.ts'
import { erase, put, putU64, type Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import type { PaxosService, Context } from '../contract.ts'
import { READ_MON } from '../message/access.ts'
import type { BeaconTable } from '../message/beacon-table.ts'
import { dispatchMessages } from '../message/message-handler.ts'
import { putHealth, putVersion } from '../proposal/encode.ts'
import { withFirstCommitted } from '../proposal/trimmed.ts'
import { prepareBeacon } from './beacon.ts'
import { mgrCommands } from './command-table.ts'
import { mgrHealth } from './health.ts'
import { INITIAL_MGR_STATE, type MgrPending, type MgrState } from './state.ts'
import { printMgrSummary } from './summary.ts'
import { onActive, tick } from './tick.ts'

const COMMAND_DESCS = 'mgr_command_descs'
const METADATA_PREFIX = 'mgr_metadata'
const EVER_HAD_ACTIVE = 'ever_had_active_mgr'

const readCommandDescs = ({ store, release }: Context): readonly MonCommand[] => {
  const bytes = store.get(COMMAND_DESCS, '')
  const decoded = bytes === undefined ? undefined : decodeFrom((r) => r.array(decodeMonCommand), bytes)
  return decoded !== undefined && E.isRight(decoded) ? decoded.right : mgrCommands(release)
}

const readMetadata = (store: StoreView): MgrState['metadata'] =>
  new Map(
    [...store.range(METADATA_PREFIX)].flatMap(([name, bytes]) => {
      const fields = decodeFrom(decodeStringMap, bytes)
      return E.isRight(fields) ? [[name, fields.right] as const] : []
    }),
  )

const updateFromPaxos = (context: Context, state: MgrState): MgrState => {
  const { store, steadyMs } = context
  const lastCommitted = store.u64('mgr', 'last_committed')
  if (lastCommitted === state.lastCommitted) return withFirstCommitted(store, 'mgr', state)
  const bytes = store.get('mgr', lastCommitted.toString())
  invariant(bytes !== undefined, `mgrmap ${lastCommitted} is committed, but missing in the store`)
  const map = decodeFrom(decodeMgrMap, bytes)
  invariant(E.isRight(map), `mgrmap ${lastCommitted} in the store cannot be decoded`)
  return {
    firstCommitted: store.u64('mgr', 'first_committed'),
    lastCommitted,
    map: map.right,
    commandDescs: readCommandDescs(context),
    everHadActive: store.u64('mgr', EVER_HAD_ACTIVE) !== 0n,
    inactiveSinceMs: map.right.available ? undefined : steadyMs,
    metadata: readMetadata(store),
  }
}

const newLeaderState = ({ steadyMs }: Context): BeaconTable => ({ watches: new Map(), tickMs: steadyMs })

const createInitial = (context: Context): MgrPending => ({
  map: initialMgrMap(
    context.options
      .string('mgr_initial_modules')
      .split(/[\s,]+/)
      .filter((name) => name !== ''),
    context.release,
  ),
  commandDescs: mgrCommands(context.release),
  metadata: new Map(),
  leaderState: newLeaderState(context),
})

const createPending = (context: Context, previous?: MgrPending): MgrPending => {
  const { map } = context.services.mgr
  return {
    map: withReleaseDefaults({ ...map, epoch: map.epoch + 1 }, context.release),
    commandDescs: undefined,
    metadata: new Map(),
    leaderState: previous?.leaderState ?? newLeaderState(context),
  }
}

const metadataOps = ({ metadata }: MgrPending): readonly Op[] => {
  const entries = sortedEntries(metadata, byBytes)
  return [
    ...entries.flatMap(([name, fields]) =>
      fields === undefined
        ? []
        : [
            put(
              METADATA_PREFIX,
              name,
              toBytes((w) => encodeStringMap(w, fields)),
            ),
          ],
    ),
    ...entries.flatMap(([name, fields]) => (fields === undefined ? [erase(METADATA_PREFIX, name)] : [])),
  ]
}

const commandOps = ({ commandDescs }: MgrPending): readonly Op[] => {
  if (commandDescs === undefined) return []
  const flaggedCommands = commandDescs.map((row) => ({ ...row, flags: row.flags | COMMAND_FLAG.mgr }))
  return [
    put(
      COMMAND_DESCS,
      '',
      toBytes((w) => w.array(flaggedCommands, encodeMonCommand)),
    ),
  ]
}

const encodePending = (context: Context, pending: MgrPending): readonly Op[] => [
  ...putVersion(context, 'mgr', BigInt(pending.map.epoch), mgrMapBytes(pending.map)),
  ...metadataOps(pending),
  ...(pending.map.activeGid === 0n ? [] : [putU64('mgr', EVER_HAD_ACTIVE, 1n)]),
  putHealth('mgr', mgrHealth(context, pending)),
  ...commandOps(pending),
]

export const mgrService: PaxosService<'mgr'> = {
  name: 'mgr',
  workingState: (state, { map }) => ({ ...state, map }),
  initial: INITIAL_MGR_STATE,
  reads: ['mgr'],
  updateFromPaxos,
  createInitial,
  createPending,
  encodePending,
  // Only the leader handles the managers' beacons.
  ...dispatchMessages({ MMgrBeacon: { update: prepareBeacon } }),
  tick,
  onActive,
  describe: ({ services, now }) => {
    const { map } = services.mgr
    return `mgrmap e${map.epoch}: ${printMgrSummary(map, now)}`
  },
  subscriptions: new Map([
    ['mgrmap', [READ_MON]],
    // The digest is sent on a timer, not after commits; see monitor/client/session/mgr-digest.ts.
    ['mgrdigest', [READ_MON]],
  ]),
  subscribe: (context, _session, { what, start }) => {
    const { map } = context.services.mgr
    return what !== 'mgrmap' || map.epoch === 0 || BigInt(map.epoch) < start
      ? undefined
      : { messages: [{ _tag: 'MMgrMap', map }], next: BigInt(map.epoch) + 1n }
  },
  trimTo: ({ services, options }) => {
    const epochsKept = BigInt(options.int('mon_max_mgrmap_epochs'))
    const { lastCommitted } = services.mgr
    return lastCommitted > epochsKept ? lastCommitted - epochsKept : 0n
  },
}
