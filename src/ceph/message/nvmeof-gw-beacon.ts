import {
  decodeChanges,
  decodeEnum,
  decodeSubsystem,
  encodeChanges,
  encodeSubsystem,
  type Subsystem,
} from '../codec/type/nvmeof-subsystem.ts'
import type { GroupName } from '../map/nvmeof-gw-map/gw-map.ts'
import { messageCodec } from './codec.ts'
import { decodePaxosPrefix, encodePaxosPrefix } from './paxos-prefix.ts'

const REPORTED = ['created', 'available', 'unavailable'] as const

/**
 * An NVMe-oF gateway reports that it is alive, and what it exports. Version 1 lists all subsystems, version 2 only those that have changed.
 *
 * Grammar: paxos prefix, string id, string pool, string group, array of subsystem, u32 availability, u32 osdmap epoch, u32 map epoch;
 *          optional in version 2: u64 sequence, changes.
 * Source: ceph src/messages/MNVMeofGwBeacon.h.
 */
export interface MNVMeofGwBeacon extends GroupName {
  readonly _tag: 'MNVMeofGwBeacon'
  readonly version: bigint
  readonly id: string
  readonly subsystems: readonly Subsystem[]
  /** `created` until the process has received its first map. */
  readonly availability: (typeof REPORTED)[number]
  /** The newest blocklist epoch that the gateway has waited for. */
  readonly osdEpoch: number
  readonly mapEpoch: number
  /** Undefined in version 1. */
  readonly sequence: bigint | undefined
}

export const MNVMeofGwBeacon = messageCodec<MNVMeofGwBeacon>({
  name: 'MNVMeofGwBeacon',
  type: 0x801,
  version: 2,
  oldest: 1,
  versionOf: ({ sequence }) => (sequence === undefined ? 1 : 2),
  decode: (r, { version }) => {
    const m: MNVMeofGwBeacon = {
      _tag: 'MNVMeofGwBeacon',
      version: decodePaxosPrefix(r),
      id: r.string(),
      pool: r.string(),
      group: r.string(),
      subsystems: r.array(decodeSubsystem),
      availability: decodeEnum(r, REPORTED, 'availability'),
      osdEpoch: r.u32(),
      mapEpoch: r.u32(),
      sequence: version >= 2 ? 0n : undefined,
    }
    return version >= 2 && r.remaining > 0
      ? { ...m, sequence: r.u64(), subsystems: decodeChanges(r, m.subsystems) }
      : m
  },
  encode: (w, m) => {
    encodePaxosPrefix(w, m.version)
    for (const text of [m.id, m.pool, m.group]) w.string(text)
    w.array(m.subsystems, encodeSubsystem)
    w.u32(REPORTED.indexOf(m.availability))
    w.u32(m.osdEpoch)
    w.u32(m.mapEpoch)
    if (m.sequence === undefined) return
    w.u64(m.sequence)
    encodeChanges(w, m.subsystems)
  },
})
