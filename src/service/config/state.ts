/** Committed state and pending change of the config service. */
import type { Committed } from '../proposal/committed.ts'
import { EMPTY_CONFIG_MAP, type ConfigMap } from './config-map.ts'

/** Maps a key below `config/` (`osd/class:ssd/NAME`) to its new value, or to undefined for a removal. */
export type ConfigChanges = ReadonlyMap<string, string | undefined>

export interface ConfigState extends Committed {
  readonly map: ConfigMap
  /** The map at `previousVersion`, used to notify only the sessions whose options changed. If undefined, every session is notified. */
  readonly previousMap: ConfigMap | undefined
  readonly previousVersion: bigint
  /** The release whose option table was used to build the map. */
  readonly release: number | undefined
  /** Whether the map was reloaded without a new version, because a client wrote its keys through `config-key`. */
  readonly isReread: boolean
  /** Keys below `config/` and their values, as they are in the store. */
  readonly current: ReadonlyMap<string, string>
  /** Changes that the tick proposes: it removes invalid keys and renames options that an older release named differently. */
  readonly cleanup: ConfigChanges
}

/** A version holds the changes of one command, and a proposal may have several versions. */
export interface ConfigPending {
  /** The changes of one step; the proposal has them in the kv service's pending value. */
  readonly changes: ConfigChanges
  readonly versionCount: number
}

export const INITIAL_CONFIG_STATE: ConfigState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  map: EMPTY_CONFIG_MAP,
  previousMap: EMPTY_CONFIG_MAP,
  previousVersion: 0n,
  release: undefined,
  isReread: false,
  current: new Map(),
  cleanup: new Map(),
}
