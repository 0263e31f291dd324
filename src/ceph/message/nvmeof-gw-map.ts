import type { Reader } from '../codec/reader.ts'
import { decodeEnum } from '../codec/type/nvmeof-subsystem.ts'
import type { Writer } from '../codec/writer.ts'
import { AVAILABILITIES, type Availability, type GroupName } from '../map/nvmeof-gw-map/gw-map.ts'
import { messageCodec } from './codec.ts'

interface SubsystemView {
  readonly nqn: string
  /** The index is the ANA group. */
  readonly anaStates: readonly { readonly isOptimized: boolean; readonly osdEpoch: number }[]
}

/** What a gateway is told about itself. */
export interface GatewayView {
  readonly id: string
  readonly ownAnaGroup: number
  readonly epoch: number
  /** Version 1 has 16 ANA states for each subsystem. */
  readonly subsystemsVersion: number
  readonly subsystems: readonly SubsystemView[]
  readonly availability: Availability
  /** With `isOutOfOrder`, the gateway ignores the rest, and sends all subsystems in a beacon that follows `sequence`. */
  readonly sequence: bigint
  readonly isOutOfOrder: boolean
  readonly features: bigint
}

/**
 * The ANA groups that an NVMe-oF gateway must serve. A running gateway that is not in the message exits.
 *
 * Grammar: i32 1, u32 epoch, versioned 1 { array of { string pool, string group, versioned 1 { array of view } } }
 * Source: ceph src/messages/MNVMeofGwMap.h; src/nvmeof/NVMeofGwMonitorClient.cc handle_nvmeof_gw_map.
 */
export interface MNVMeofGwMap {
  readonly _tag: 'MNVMeofGwMap'
  readonly epoch: number
  readonly groups: readonly (GroupName & { readonly gateways: readonly GatewayView[] })[]
}

const FORMAT = 1

const decodeList = <A>(r: Reader, item: (r: Reader) => A): readonly A[] => r.versioned(1, () => r.array(item))

const encodeList = <A>(w: Writer, items: readonly A[], item: (w: Writer, a: A) => void, version = 1): void =>
  w.versioned(version, version, () => w.array(items, item))

const decodeSubsystem = (r: Reader): SubsystemView => ({
  nqn: r.string(),
  anaStates: decodeList(r, () => ({ isOptimized: r.u32() === 0, osdEpoch: r.u32() })),
})

const encodeSubsystem = (w: Writer, { nqn, anaStates }: SubsystemView): void => {
  w.string(nqn)
  encodeList(w, anaStates, (_, { isOptimized, osdEpoch }) => {
    w.u32(isOptimized ? 0 : 1)
    w.u32(osdEpoch)
  })
}

const decodeView = (r: Reader): GatewayView => ({
  id: r.string(),
  ...r.versioned(2, (version) => ({
    ownAnaGroup: r.u32(),
    epoch: r.u32(),
    ...r.versioned(2, (subsystemsVersion) => ({ subsystemsVersion, subsystems: r.array(decodeSubsystem) })),
    availability: decodeEnum(r, AVAILABILITIES, 'availability'),
    sequence: version >= 2 ? r.u64() : 0n,
    isOutOfOrder: version >= 2 && r.bool(),
    features: version >= 2 ? r.u64() : 0n,
  })),
})

const encodeView = (w: Writer, view: GatewayView): void => {
  w.string(view.id)
  w.versioned(2, 1, () => {
    w.u32(view.ownAnaGroup)
    w.u32(view.epoch)
    encodeList(w, view.subsystems, encodeSubsystem, view.subsystemsVersion)
    w.u32(AVAILABILITIES.indexOf(view.availability))
    w.u64(view.sequence)
    w.bool(view.isOutOfOrder)
    w.u64(view.features)
  })
}

export const MNVMeofGwMap = messageCodec<MNVMeofGwMap>({
  name: 'MNVMeofGwMap',
  type: 0x800,
  version: 1,
  decode: (r) => {
    const format = r.i32()
    if (format > FORMAT) r.bad(`MNVMeofGwMap format ${format}`)
    return {
      _tag: 'MNVMeofGwMap',
      epoch: r.u32(),
      groups: decodeList(r, () => ({
        pool: r.string(),
        group: r.string(),
        gateways: decodeList(r, decodeView),
      })),
    }
  },
  encode: (w, m) => {
    w.i32(FORMAT)
    w.u32(m.epoch)
    encodeList(w, m.groups, (_, { pool, group, gateways }) => {
      w.string(pool)
      w.string(group)
      encodeList(w, gateways, encodeView)
    })
  },
})
