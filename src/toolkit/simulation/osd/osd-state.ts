/** The state, events and effects of a simulated OSD. See osd-step.ts. */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { PgId } from '#ceph/codec/type/pg.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'

/** The persistent state of an OSD, which survives a kill. Numbers are epochs unless noted; 0 for none. */
export interface OsdDisk {
  readonly osdFsid: string
  readonly oldestMap: number
  readonly newestMap: number
  readonly cleanThru: number
  readonly mounted: number
  readonly purgedSnapsLast: number
  /** Milliseconds since 1970; 0 for never. */
  readonly purgedSnapsScrubMs: number
  /** The PGs whose primary this OSD is: those that it has created, unless a `PrimaryOf` event has replaced them. */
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
  /** The simulated process id, which is the nonce in the OSD's addresses. */
  readonly pid: number
  readonly fsid: string
  readonly beaconSeconds: number
  /** Whether the OSD has PGs, which need an up_thru for each new interval. */
  readonly hasPgs: boolean
  /** The addresses of an OSD that listens; other OSDs report addresses derived from their id. */
  readonly addrs?: EntityAddrvec
  readonly device?: OsdDevice
}

/** The values that an OSD reports in its boot metadata. */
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
  /** The map epoch of the OSD's Objecter (its internal client), which follows the maps separately; 0 while it has none. */
  readonly objecterEpoch: number
  readonly bootEpoch: number
  readonly upEpoch: number
  readonly bindEpoch: number
  /** The number of times that the OSD has bound new ports, because it was marked down. */
  readonly rebinds: number
  readonly upThruWanted: number
  /** The unresponsive OSDs that are yet to be reported, each with the time since which it is silent, in milliseconds since 1970. */
  readonly failureQueue: ReadonlyMap<number, number>
  /** Like `failureQueue`, for the OSDs that were already reported in this session. */
  readonly failurePending: ReadonlyMap<number, number>
  readonly beaconMs: number
  readonly reportMs: number
  readonly mapRequestMs: number
  /** When the OSD was wrongly marked down, milliseconds since 1970. */
  readonly markdownsMs: readonly number[]
  readonly hasManager: boolean
}

/** The epochs of the received osdmaps (`first` to `last`), and the epochs that their sender stores (`oldest` to `newest`). */
export interface ReceivedMaps {
  readonly first: number
  readonly last: number
  readonly oldest: number
  readonly newest: number
  /** The map of epoch `last`; undefined when it depends on epochs that this process does not have. */
  readonly map: OsdMap | undefined
  /** Whether that map came as a full map, not as an incremental. */
  readonly isFull: boolean
  readonly fromMonitor: boolean
}

export type OsdEvent = { readonly nowMs: number } & (
  | { readonly _tag: 'SessionOpened' }
  /** The OSD has logged in and is in the CRUSH map. */
  | { readonly _tag: 'Initialized' }
  | { readonly _tag: 'MonEpochs'; readonly oldest: number; readonly newest: number }
  | ({ readonly _tag: 'MapsReceived' } & ReceivedMaps)
  | { readonly _tag: 'PurgedSnaps'; readonly last: number }
  | { readonly _tag: 'PgsToCreate'; readonly pgs: readonly PgId[] }
  | { readonly _tag: 'PrimaryOf'; readonly pgs: readonly PgId[] }
  | { readonly _tag: 'Manager'; readonly isActive: boolean }
  | { readonly _tag: 'PeerSilent'; readonly osd: number; readonly sinceMs: number }
  | { readonly _tag: 'PeerHeard'; readonly osd: number }
  /** A peer that was pinged replies that this OSD is down in its osdmap. */
  | { readonly _tag: 'ToldDead' }
  | { readonly _tag: 'Tick' }
)

export type OsdEffect =
  | { readonly _tag: 'Send'; readonly message: Message }
  /** Requests the monitor's range of osdmaps; the reply is a MonEpochs event, unless the session closes first. */
  | { readonly _tag: 'AskEpochs' }
  /** Subscribes to the next osdmap from `epoch` on, unless that was done already and `force` is not set. */
  | { readonly _tag: 'SubscribeOsdMap'; readonly epoch: number; readonly force: boolean }
  /** Like `SubscribeOsdMap`, for the OSD's Objecter. */
  | { readonly _tag: 'WantOsdMap'; readonly epoch: number }
  | { readonly _tag: 'Log'; readonly prio: number; readonly text: string }
