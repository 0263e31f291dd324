/** Committed state and pending change of the monmap service. */
import type { MonMetadata } from '#ceph/codec/type/mon-metadata.ts'
import { type MonMap, EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import type { Committed } from '../proposal/committed.ts'

export interface MonmapState extends Committed {
  readonly map: MonMap
  /** The metadata that every monitor reported when it last joined a quorum. */
  readonly metadata: MonMetadata
  /** The stored encoding of `metadata`; empty while there is none. */
  readonly metadataBytes: Buffer
}

export interface MonmapPending {
  /** The map of the next epoch. */
  readonly map: MonMap
  /** Whether the pending map already has a change. Further changes wait for the next epoch. */
  readonly isChanged: boolean
}

export const INITIAL_MONMAP_STATE: MonmapState = {
  firstCommitted: 0n,
  lastCommitted: 0n,
  map: EMPTY_MON_MAP,
  metadata: new Map(),
  metadataBytes: Buffer.alloc(0),
}
