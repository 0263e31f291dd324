/** Committed state and pending change of the mgr service. */
import type { MonCommand } from '#ceph/codec/type/mon-command.ts'
import type { StringMap } from '#ceph/codec/type/string-map.ts'
import { EMPTY_MGR_MAP, type MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import type { BeaconTable } from '../message/beacon-table.ts'
import type { Committed } from '../proposal/committed.ts'
import { MGR_COMMAND_TABLE } from './command-table.ts'

export interface MgrState extends Committed {
  readonly map: MgrMap
  /** The commands of the active manager; in a new cluster, the default table. */
  readonly commandDescs: readonly MonCommand[]
  /** Whether this cluster has ever had an active manager. */
  readonly everHadActive: boolean
  /** When this monitor loaded the latest mgrmap, on the `steadyMs` clock; undefined if that map has an available manager. */
  readonly inactiveSinceMs: number | undefined
  /** Daemon name → the metadata that it reported. */
  readonly metadata: ReadonlyMap<string, StringMap>
}

export interface MgrPending {
  readonly map: MgrMap
  /** New command descriptions to store; undefined keeps the stored ones. */
  readonly commandDescs: readonly MonCommand[] | undefined
  /** Daemon name → the metadata that it reports; undefined erases the stored metadata. */
  readonly metadata: ReadonlyMap<string, StringMap | undefined>
  /** The leader's in-memory state; not proposed. */
  readonly leaderState: BeaconTable
}

export const INITIAL_MGR_STATE: MgrState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  map: EMPTY_MGR_MAP,
  commandDescs: MGR_COMMAND_TABLE,
  everHadActive: false,
  inactiveSinceMs: undefined,
  metadata: new Map(),
}
