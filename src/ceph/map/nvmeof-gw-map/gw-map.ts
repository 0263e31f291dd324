/**
 * The map of NVMe-oF gateways, which exists since release 20.
 *
 * The gateways of a group export the same namespaces. Each namespace is in one ANA (asymmetric namespace access) group, and hosts send its
 * I/O to the one gateway that serves that ANA group. Each gateway owns one ANA group, and has a role in all of them. ANA groups are
 * numbered from 0 here, and from 1 in beacons and in the output of commands.
 *
 * Source: ceph src/mon/NVMeofGwMap.h, NVMeofGwTypes.h.
 */
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import type { Subsystem } from '#ceph/codec/type/nvmeof-subsystem.ts'

/** In the order of their encoding. A gateway is `created` while it starts, or has nothing to export. */
export const AVAILABILITIES = ['created', 'available', 'unavailable', 'deleting'] as const
export type Availability = (typeof AVAILABILITIES)[number]

/** See service/nvmeofgw/machine.ts. */
export type RoleMode = 'standby' | 'active' | 'ownerWaitFailback' | 'waitFailback' | 'waitBlocklist'

export interface RoleTimer {
  readonly isRunning: boolean
  readonly seconds: number
  /** Since 1970. */
  readonly endMs: number
}

/** The state of one gateway for one ANA group. */
export interface Role {
  readonly mode: RoleMode
  /** The osdmap epoch that has blocklisted the previous gateway. */
  readonly osdEpoch: number
  /** A gateway that has replaced a deleted one has none until it needs one. */
  readonly timer: RoleTimer | undefined
}

export interface Gateway {
  readonly ownAnaGroup: number
  /** By ANA group, ascending. */
  readonly roles: ReadonlyMap<number, Role>
  readonly availability: Availability
  /** False from a failure until the gateway restarts. */
  readonly hasStarted: boolean
  readonly isEnabled: boolean
  readonly location: string
  readonly subsystems: readonly Subsystem[]
  /** The nonces of `subsystems` by ANA group, which monitors before 20.2.4 read. Empty if the gateway reports only changes. */
  readonly nonces: ReadonlyMap<number, readonly string[]>
  /** Of its connection to the monitors. */
  readonly addrs: EntityAddrvec
  /** These two are copies of the leader's in-memory values at the last commit; see `Contact`. */
  readonly isMapCurrent: boolean
  readonly beaconCount: number
}

export interface GroupName {
  readonly pool: string
  readonly group: string
}

export interface GatewayGroup extends GroupName {
  /** The epoch of the maps that its gateways receive. */
  readonly epoch: number
  /** By id, ascending. */
  readonly gateways: ReadonlyMap<string, Gateway>
  /** The locations that `nvme-gw disaster-set` has named → whether their ANA groups are being moved back. */
  readonly disasters: ReadonlyMap<string, boolean>
}

export interface NvmeofGwMap {
  readonly epoch: number
  /** By `groupKey`. */
  readonly groups: ReadonlyMap<string, GatewayGroup>
  /** With BEACON_DIFF, gateways report only changes (`beacon-diff`). */
  readonly features: bigint
  readonly everEnabledFeatures: bigint
}

export const BEACON_DIFF = 1n
/** Also the largest number of gateways in a group. */
export const ANA_GROUPS_MAX = 16

export const EMPTY_NVMEOF_GW_MAP: NvmeofGwMap = {
  epoch: 0,
  groups: new Map(),
  features: 0n,
  everEnabledFeatures: 0n,
}

export const groupKey = ({ pool, group }: GroupName): string => JSON.stringify([pool, group])

/** Whether a gateway is told to accept I/O for the ANA group. */
export const isServing = (mode: RoleMode): boolean => mode === 'active' || mode === 'waitBlocklist'

export const namespacesOf = (subsystems: readonly Subsystem[]): Subsystem['namespaces'] =>
  subsystems.flatMap(({ namespaces }) => namespaces)
