/** The state of a scrub: the chunk of the store that is being compared, or read from the disk. */
import type { MMonScrub, ScrubResult } from '#ceph/message/mon-scrub.ts'

/** A position in the store: the last key that was compared; both empty for the beginning. */
export type ScrubPosition = readonly [prefix: string, key: string]

export type ScrubState =
  | Comparison
  /** The leader is loading the chunk after `place`. */
  | { readonly _tag: 'Loading'; readonly place: ScrubPosition }
  /** A peon is loading the chunk that its leader has asked for. */
  | { readonly _tag: 'Asked'; readonly connection: number; readonly asked: MMonScrub }

/** The leader waits for the peons' checksums of the chunk after `place`. */
export interface Comparison {
  readonly _tag: 'Comparing'
  readonly place: ScrubPosition
  /** The Paxos version at which all monitors compare. */
  readonly version: bigint
  /** The last key of the chunk. */
  readonly lastKey: ScrubPosition
  /** Whether this is the last chunk of the store. */
  readonly isLast: boolean
  /** The checksums of each monitor, by rank; the leader's own come first. */
  readonly results: ReadonlyMap<number, ScrubResult>
}
