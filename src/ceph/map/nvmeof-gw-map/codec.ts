/**
 * The stored encoding of the map of NVMe-oF gateways. A group's fields are spread over several tables, whose key is { string pool, string
 * group }. Ceph leaves entries for groups without gateways in them, which are dropped.
 *
 * Grammar: versioned 3/1 { u32 epoch, table of gateways, table of timers, table of u32 epoch (version 2), and from version 3:
 *          versioned 1 { for each gateway: u8 disabled, string location, changes }, table of map string → bool,
 *          u64 features ever enabled, u64 features }
 * Source:  ceph src/mon/NVMeofGwMap.h, NVMeofGwSerialize.h; compared with the stores of 20.2.4.
 */
import { byBytes, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { decodeEntityAddrvec, encodeEntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import {
  decodeChanges,
  decodeEnum,
  decodeSubsystem,
  encodeChanges,
  encodeSubsystem,
} from '#ceph/codec/type/nvmeof-subsystem.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import {
  ANA_GROUPS_MAX,
  AVAILABILITIES,
  type Gateway,
  type GatewayGroup,
  groupKey,
  type GroupName,
  type NvmeofGwMap,
  type RoleTimer,
} from './gw-map.ts'

/** 0 marks an unused entry. */
const MODES = ['standby', 'standby', 'active', 'ownerWaitFailback', 'waitFailback', 'waitBlocklist'] as const
/** Ceph stores this flag with each blocklist epoch, and never clears it. */
const IS_FAILOVER = 1

const mapValues = <K, A, B>(map: ReadonlyMap<K, A>, convert: (value: A, key: K) => B): ReadonlyMap<K, B> =>
  new Map([...map].map(([key, value]) => [key, convert(value, key)]))

const decodeName = (r: Reader): GroupName => ({ pool: r.string(), group: r.string() })
const decodeTable = <A>(r: Reader, value: (r: Reader) => A): ReadonlyMap<string, A> =>
  r.map(() => groupKey(decodeName(r)), value)

const decodeGateway = (r: Reader, version: number): Gateway => {
  // Version 1 is written while the quorum has monitors of an older release. It has arrays of a fixed length.
  const byAnaGroup = <A>(value: () => A): ReadonlyMap<number, A> =>
    version >= 2 ? r.map(r.u32, value) : new Map(Array.from({ length: ANA_GROUPS_MAX }, value).entries())
  const ownAnaGroup = r.u32()
  const modes = byAnaGroup(() => decodeEnum(r, MODES, 'ANA state'))
  const availability = decodeEnum(r, AVAILABILITIES, 'availability')
  const [hasStarted, isMapCurrent] = [r.u16() !== 0, r.u16() !== 0]
  const subsystems = r.array(decodeSubsystem)
  const osdEpochs = byAnaGroup(() => {
    const epoch = r.u32()
    r.skip(version >= 2 ? 4 : 1)
    return epoch
  })
  return {
    ownAnaGroup,
    roles: mapValues(modes, (mode, ana) => ({ mode, osdEpoch: osdEpochs.get(ana) ?? 0, timer: undefined })),
    availability,
    hasStarted,
    isEnabled: true,
    location: '',
    subsystems,
    nonces: r.map(r.u32, () => r.array(r.string)),
    addrs: version >= 3 ? decodeEntityAddrvec(r) : [],
    isMapCurrent,
    beaconCount: version >= 3 ? r.u16() : 0,
  }
}

type Gateways = GatewayGroup['gateways']
type Timers = ReadonlyMap<number, RoleTimer>

const decodeGateways = (r: Reader): Gateways =>
  r.versioned(3, (version) => r.map(r.string, () => decodeGateway(r, version)))

const decodeTimer = (r: Reader): RoleTimer => ({
  isRunning: r.u32() !== 0,
  seconds: r.u8(),
  endMs: Number(r.u64()),
})

const decodeTimers = (r: Reader): Timers =>
  r.versioned(2, (version) =>
    version >= 2 ? r.map(r.u32, decodeTimer) : new Map(r.array(decodeTimer).entries()),
  )

const decodeAdditions = (r: Reader, gateways: Gateways): Gateways =>
  mapValues(gateways, (gateway) => ({
    ...gateway,
    isEnabled: r.u8() === 0,
    location: r.string(),
    subsystems: decodeChanges(r, gateway.subsystems),
  }))

/** Also drops the roles in ANA groups that no gateway owns. */
const withTimers = (gateways: Gateways, timers: ReadonlyMap<string, Timers> | undefined): Gateways => {
  const owned = new Set([...gateways.values()].map(({ ownAnaGroup }) => ownAnaGroup))
  return mapValues(gateways, (gateway, id) => {
    const roles = new Map([...gateway.roles].filter(([ana]) => owned.has(ana)))
    return {
      ...gateway,
      roles: mapValues(roles, (role, ana) => ({ ...role, timer: timers?.get(id)?.get(ana) })),
    }
  })
}

export const decodeNvmeofGwMap = (r: Reader): NvmeofGwMap =>
  markIfSkipped(r, () =>
    r.versioned(3, (version) => {
      const epoch = r.u32()
      const basic = r.map(decodeName, decodeGateways)
      const timers = decodeTable(r, () => r.versioned(1, () => r.map(r.string, decodeTimers)))
      const epochs = version >= 2 ? decodeTable(r, r.u32) : undefined
      const whole =
        version >= 3
          ? r.versioned(1, () => mapValues(basic, (gateways) => decodeAdditions(r, gateways)))
          : basic
      const disasters = version >= 3 ? decodeTable(r, () => r.map(r.string, r.bool)) : undefined
      const [everEnabledFeatures, features] = version >= 3 ? [r.u64(), r.u64()] : [0n, 0n]
      const groups = new Map<string, GatewayGroup>()
      for (const [name, gateways] of whole) {
        const key = groupKey(name)
        if (gateways.size > 0)
          groups.set(key, {
            ...name,
            epoch: epochs?.get(key) ?? epoch,
            gateways: withTimers(gateways, timers.get(key)),
            disasters: disasters?.get(key) ?? new Map(),
          })
      }
      return { epoch, groups, features, everEnabledFeatures }
    }),
  )

const encodeByAnaGroup = <A>(w: Writer, map: ReadonlyMap<number, A>, write: (value: A) => void): void =>
  w.map(
    map,
    byNumber,
    (_, ana) => w.u32(ana),
    (_, value) => write(value),
  )

const encodeByName = <A>(
  w: Writer,
  map: ReadonlyMap<string, A>,
  write: (w: Writer, value: A) => void,
): void => w.map(map, byBytes, (_, name) => w.string(name), write)

const encodeTable = (
  w: Writer,
  groups: readonly GatewayGroup[],
  write: (group: GatewayGroup) => void,
): void =>
  w.array(groups, (_, group) => {
    w.string(group.pool)
    w.string(group.group)
    write(group)
  })

const encodeGateway = (w: Writer, gateway: Gateway): void => {
  w.u32(gateway.ownAnaGroup)
  encodeByAnaGroup(w, gateway.roles, ({ mode }) => w.u32(MODES.lastIndexOf(mode)))
  w.u32(AVAILABILITIES.indexOf(gateway.availability))
  w.u16(Number(gateway.hasStarted))
  w.u16(Number(gateway.isMapCurrent))
  w.array(gateway.subsystems, encodeSubsystem)
  encodeByAnaGroup(w, gateway.roles, ({ osdEpoch }) => {
    w.u32(osdEpoch)
    w.u32(IS_FAILOVER)
  })
  encodeByAnaGroup(w, gateway.nonces, (nonces) => w.array(nonces, (_, nonce) => w.string(nonce)))
  encodeEntityAddrvec(w, gateway.addrs)
  w.u16(gateway.beaconCount)
}

const timersOf = ({ gateways }: GatewayGroup): ReadonlyMap<string, Timers> => {
  const all = mapValues(
    gateways,
    ({ roles }) => new Map([...roles].flatMap(([ana, { timer }]) => (timer ? [[ana, timer]] : []))),
  )
  return new Map([...all].filter(([, { size }]) => size > 0))
}

const encodeTimers = (w: Writer, timers: Timers): void =>
  w.versioned(2, 2, () =>
    encodeByAnaGroup(w, timers, ({ isRunning, seconds, endMs }) => {
      w.u32(Number(isRunning))
      w.u8(seconds)
      w.u64(BigInt(endMs))
    }),
  )

const encodeAdditions = (w: Writer, { gateways }: GatewayGroup): void => {
  for (const { isEnabled, location, subsystems } of gateways.values()) {
    w.bool(!isEnabled)
    w.string(location)
    encodeChanges(w, subsystems)
  }
}

export const sortedGroups = ({ groups }: NvmeofGwMap): readonly GatewayGroup[] =>
  [...groups.values()].sort((a, b) => byBytes(a.pool, b.pool) || byBytes(a.group, b.group))

const encodeBody = (w: Writer, map: NvmeofGwMap): void => {
  const groups = sortedGroups(map)
  const timed = groups.filter((group) => timersOf(group).size > 0)
  const inDisaster = groups.filter(({ disasters }) => disasters.size > 0)
  w.u32(map.epoch)
  encodeTable(w, groups, ({ gateways }) => w.versioned(3, 3, () => encodeByName(w, gateways, encodeGateway)))
  encodeTable(w, timed, (group) => w.versioned(1, 1, () => encodeByName(w, timersOf(group), encodeTimers)))
  encodeTable(w, groups, ({ epoch }) => w.u32(epoch))
  w.versioned(1, 1, () => groups.forEach((group) => encodeAdditions(w, group)))
  encodeTable(w, inDisaster, ({ disasters }) => encodeByName(w, disasters, (_, isOver) => w.bool(isOver)))
  w.u64(map.everEnabledFeatures)
  w.u64(map.features)
}

export const nvmeofGwMapBytes = (map: NvmeofGwMap): Buffer =>
  toBytes((w) => w.versioned(3, 1, () => encodeBody(w, map)))
