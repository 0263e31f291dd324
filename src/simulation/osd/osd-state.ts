/** What a simulated OSD knows, what happens to it, and what it does then. See osd-step.ts. */
import type { EntityAddrvec } from '../../codec/type/entity-addr.ts'
import type { PgId } from '../../codec/type/pg.ts'
import type { Message } from '../../message/message.ts'
import type { OsdMap } from '../../map/osd-map/osd-map.ts'

/** What an OSD keeps when its process is killed. Epochs; 0 for none. */
export interface OsdDisk {
  readonly osdFsid: string
  readonly oldestMap: number
  readonly newestMap: number
  readonly cleanThru: number
  readonly mounted: number
  readonly purgedSnapsLast: number
  /** Milliseconds since 1970; 0 for never. */
  readonly purgedSnapsScrubMs: number
  /** The PGs whose primary it is: those that it has created, unless `PrimaryOf` has named others. */
  readonly pgs: readonly PgId[]
}

export const emptyDisk = (osdFsid: string): OsdDisk => ({
  osdFsid,
  oldestMap: 0,
  newestMap: 0,
  cleanThru: 0,
  mounted: 0,
  purgedSnapsLast: 0,
  purgedSnapsScrubMs: 0,
  pgs: [],
})

/** Source: ceph src/osd/OSD.h OSD::osd_state_t. */
export type OsdPhase = 'initializing' | 'preboot' | 'booting' | 'active' | 'waiting for healthy' | 'stopped'

export interface OsdSettings {
  readonly id: number
  /** Of this process: the nonce in its addresses. */
  readonly pid: number
  readonly fsid: string
  readonly beaconSeconds: number
  /** Whether it has placement groups, which need an up_thru after each change of their OSDs. */
  readonly hasPgs: boolean
  /** Of an OSD that listens; the others name addresses that follow from their id. */
  readonly addrs?: EntityAddrvec
  readonly device?: OsdDevice
}

/** What an OSD says about itself when it boots. */
export interface OsdDevice {
  readonly release: number
  readonly host: string
  readonly deviceClass: string
  readonly bytes: number
}

export interface OsdState {
  readonly settings: OsdSettings
  readonly disk: OsdDisk
  readonly phase: OsdPhase
  readonly map: OsdMap | undefined
  /** Of the client inside the OSD, which follows the maps by itself; 0 while it has none. */
  readonly objecterEpoch: number
  readonly bootEpoch: number
  readonly upEpoch: number
  readonly bindEpoch: number
  /** How often it has bound new ports, because it was marked down. */
  readonly rebinds: number
  readonly upThruWanted: number
  /** Silent OSDs that are to be reported → since when, milliseconds since 1970. */
  readonly failureQueue: ReadonlyMap<number, number>
  /** The same for those that were reported in this session. */
  readonly failurePending: ReadonlyMap<number, number>
  readonly beaconMs: number
  readonly reportMs: number
  readonly mapRequestMs: number
  /** When it was wrongly marked down, milliseconds since 1970. */
  readonly markdownsMs: readonly number[]
  readonly hasManager: boolean
}

/** A range of osdmaps, and the range that its sender has. */
export interface Maps {
  readonly first: number
  readonly last: number
  readonly oldest: number
  readonly newest: number
  /** The map of epoch `last`; undefined when it follows on epochs that this process does not have. */
  readonly map: OsdMap | undefined
  /** Whether that map came complete, not as an incremental. */
  readonly isFull: boolean
  readonly fromMonitor: boolean
}

export type OsdEvent = { readonly nowMs: number } & (
  | { readonly _tag: 'SessionOpened' }
  /** It has logged in and is in the CRUSH map. */
  | { readonly _tag: 'Initialized' }
  | { readonly _tag: 'MonEpochs'; readonly oldest: number; readonly newest: number }
  | ({ readonly _tag: 'MapsReceived' } & Maps)
  | { readonly _tag: 'PurgedSnaps'; readonly last: number }
  | { readonly _tag: 'PgsToCreate'; readonly pgs: readonly PgId[] }
  | { readonly _tag: 'PrimaryOf'; readonly pgs: readonly PgId[] }
  | { readonly _tag: 'Manager'; readonly isActive: boolean }
  | { readonly _tag: 'PeerSilent'; readonly osd: number; readonly sinceMs: number }
  | { readonly _tag: 'PeerHeard'; readonly osd: number }
  /** A peer that was pinged answers that this OSD is down in its osdmap. */
  | { readonly _tag: 'ToldDead' }
  | { readonly _tag: 'Tick' }
)

export type OsdEffect =
  | { readonly _tag: 'Send'; readonly message: Message }
  /** Asks the monitor for its range of osdmaps; answered by MonEpochs, unless the session ends. */
  | { readonly _tag: 'AskEpochs' }
  /** Subscribes to the next osdmap from `epoch` on, unless that was done already and `force` is not set. */
  | { readonly _tag: 'SubscribeOsdMap'; readonly epoch: number; readonly force: boolean }
  /** The same for the client inside the OSD. */
  | { readonly _tag: 'WantOsdMap'; readonly epoch: number }
  | { readonly _tag: 'Log'; readonly prio: number; readonly text: string }
