/**
 * The map of NVMe-oF gateways, which exists since release 20. The gateways in it are kept as bytes and not decoded.
 *
 * Grammar: versioned 3/1 { u32 epoch, gateways and their timers, u64 enabled features, u64 the same features again }
 * Source:  ceph src/mon/NVMeofGwMap.h; recorded from 20.2.4.
 */
import type { Reader } from '../codec/reader.ts'
import { toBytes } from '../codec/writer.ts'

export interface NvmeofGwMap {
  readonly epoch: number
  /** The gateways and their timers, as they are encoded in the map. */
  readonly gateways: Buffer
  /** Feature bits. With BEACON_DIFF, gateways may report only changes (`beacon-diff`). */
  readonly features: bigint
}

const STRUCT_V = 3
const FEATURES_BYTES = 16
export const BEACON_DIFF = 1n

/** The encoding of `gateways` when there are none: three empty maps, an empty struct and one more empty map. */
const NO_GATEWAYS = toBytes((w) => {
  w.u32(0)
  w.u32(0)
  w.u32(0)
  w.versioned(1, 1, () => undefined)
  w.u32(0)
})

export const EMPTY_NVMEOF_GW_MAP: NvmeofGwMap = { epoch: 0, gateways: NO_GATEWAYS, features: 0n }

/**
 * Whether the map contains gateways. Only the leading count of gateway groups is read, because a group's other entries remain after its
 * last gateway is deleted.
 */
export const hasGateways = ({ gateways }: NvmeofGwMap): boolean =>
  gateways.subarray(0, 4).some((byte) => byte !== 0)

export const decodeNvmeofGwMap = (r: Reader): NvmeofGwMap =>
  r.versioned(STRUCT_V, () => {
    const epoch = r.u32()
    const gateways = r.raw(Math.max(0, r.remaining - FEATURES_BYTES))
    const features = r.u64()
    r.u64()
    return { epoch, gateways, features }
  })

export const nvmeofGwMapBytes = ({ epoch, gateways, features }: NvmeofGwMap): Buffer =>
  toBytes((w) =>
    w.versioned(STRUCT_V, 1, () => {
      w.u32(epoch)
      w.raw(gateways)
      w.u64(features)
      w.u64(features)
    }),
  )
