/**
 * The mgrmap: the active manager, the standby managers, and their modules.
 *
 * Grammar: MgrMap = versioned 12/6 or 14/6 { u32 epoch, addrvec active_addrs, u64 active_gid, bool available, string active_name,
 *            map u64 → StandbyInfo, set of string modules, map string → string services, array of ModuleInfo,
 *            utime active_change, map u32 release → set of string, u64 features, u32 last_failure_osd_epoch,
 *            array of addrvec clients, array of string client_names,
 *            version 14: u64 flags, set of string force-disabled always-on modules }
 *          StandbyInfo = versioned 4/1 { u64 gid, string name, set of string (names of modules), array of ModuleInfo,
 *            u64 features }
 * Source: ceph src/mon/MgrMap.h. Version 11 lacks the clients' names; older ones are refused.
 */
import { byBigint, byBytes, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { decodeEntityAddrvec, encodeEntityAddrvec, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { decodeStringMap, encodeStringMap, type StringMap } from '#ceph/codec/type/string-map.ts'
import { decodeUtime, encodeUtime, type Utime, UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { SINCE } from '../release-rule.ts'
import { decodeModuleInfo, encodeModuleInfo, type ModuleInfo } from './module-info.ts'

export interface MgrStandby {
  readonly gid: bigint
  readonly name: string
  readonly availableModules: readonly ModuleInfo[]
  readonly mgrFeatures: bigint
}

/** A RADOS client of the active manager, which is blocklisted together with the manager. */
export interface MgrClientAddrs {
  readonly name: string
  readonly addrs: EntityAddrvec
}

export interface MgrMap {
  readonly epoch: number
  readonly activeAddrs: EntityAddrvec
  /** 0 when no manager is active. */
  readonly activeGid: bigint
  readonly available: boolean
  readonly activeName: string
  readonly standbys: ReadonlyMap<bigint, MgrStandby>
  /** Enabled modules. */
  readonly modules: ReadonlySet<string>
  /** Module → URI of its service. */
  readonly services: StringMap
  readonly availableModules: readonly ModuleInfo[]
  readonly activeChange: Utime
  /** Release → modules that are always on. */
  readonly alwaysOnModules: ReadonlyMap<number, ReadonlySet<string>>
  readonly activeMgrFeatures: bigint
  readonly lastFailureOsdEpoch: number
  readonly clients: readonly MgrClientAddrs[]
  /** The flags and force-disabled modules, since Reef. Absent in maps of earlier releases. */
  readonly control?: MgrControl
}

/** The settings with which an operator disables all managers, or single always-on modules. */
export interface MgrControl {
  /** Bits of MGR_FLAG. */
  readonly flags: bigint
  /** Always-on modules that the operator has force-disabled. */
  /** Absent in version 13, which release 17 writes. */
  readonly forceDisabledModules?: ReadonlySet<string>
}

/** Flags of the mgrmap. Source: ceph src/mon/MgrMap.h. */
export const MGR_FLAG = { DOWN: 1n } as const

export const NO_MGR_CONTROL: MgrControl = { flags: 0n, forceDisabledModules: new Set() }

/** Whether no manager may be active (`mgr set down true`). */
export const isMgrDown = ({ control }: MgrMap): boolean =>
  control !== undefined && (control.flags & MGR_FLAG.DOWN) !== 0n

const ALWAYS_ON_SINCE_OCTOPUS: readonly string[] = [
  'balancer',
  'crash',
  'devicehealth',
  'orchestrator',
  'pg_autoscaler',
  'progress',
  'rbd_support',
  'status',
  'telemetry',
  'volumes',
]

const ALWAYS_ON_UNTIL_PACIFIC: MgrMap['alwaysOnModules'] = new Map([
  [
    RELEASE.nautilus,
    new Set([
      'balancer',
      'crash',
      'devicehealth',
      'orchestrator_cli',
      'progress',
      'rbd_support',
      'status',
      'volumes',
    ]),
  ],
  [RELEASE.octopus, new Set(ALWAYS_ON_SINCE_OCTOPUS)],
  [RELEASE.pacific, new Set(ALWAYS_ON_SINCE_OCTOPUS)],
])

/** The always-on modules by release, as a monitor of `release` lists them. Source: ceph src/mon/MgrMonitor.cc always_on_modules. */
export const alwaysOnModulesOf = (release: number): MgrMap['alwaysOnModules'] =>
  release < SINCE.alwaysOnFromOctopus
    ? ALWAYS_ON_UNTIL_PACIFIC
    : new Map(
        Array.from({ length: release - RELEASE.octopus + 1 }, (_, i) => [
          RELEASE.octopus + i,
          new Set(ALWAYS_ON_SINCE_OCTOPUS),
        ]),
      )

/** The default of mgr_initial_modules, up to release 19. */
export const INITIAL_MODULES: readonly string[] = ['restful', 'iostat', 'nfs']

/** The initial value, before any map is known. */
export const EMPTY_MGR_MAP: MgrMap = {
  epoch: 0,
  activeAddrs: [],
  activeGid: 0n,
  available: false,
  activeName: '',
  standbys: new Map(),
  modules: new Set(),
  services: new Map(),
  availableModules: [],
  activeChange: UTIME_ZERO,
  alwaysOnModules: new Map(),
  activeMgrFeatures: 0n,
  lastFailureOsdEpoch: 0,
  clients: [],
}

/** Epoch 1 of a new cluster: no manager. Source: ceph src/mon/MgrMonitor.cc MgrMonitor::create_initial. */
export const initialMgrMap = (
  modules: Iterable<string> = INITIAL_MODULES,
  release: number = RELEASE.pacific,
): MgrMap =>
  withReleaseDefaults(
    {
      ...EMPTY_MGR_MAP,
      epoch: 1,
      modules: new Set(modules),
      alwaysOnModules: alwaysOnModulesOf(release),
    },
    release,
  )

/** Returns `map` with defaults for the fields that `release` requires and `map` lacks. */
export const withReleaseDefaults = (map: MgrMap, release: number): MgrMap =>
  release < SINCE.mgrFlags || map.control?.forceDisabledModules !== undefined
    ? map
    : {
        ...map,
        control: {
          ...(release < SINCE.forceDisabledModules ? { flags: 0n } : NO_MGR_CONTROL),
          ...map.control,
        },
      }

const STANDBY_V = 4

export const decodeMgrStandby = (r: Reader): MgrStandby =>
  r.versioned(STANDBY_V, (structV) => {
    const gid = r.u64()
    const name = r.string()
    if (structV >= 2) r.set(r.string)
    return {
      gid,
      name,
      availableModules: structV >= 3 ? r.array(decodeModuleInfo) : [],
      mgrFeatures: structV >= 4 ? r.u64() : 0n,
    }
  })

const putString = (w: Writer, text: string): void => w.string(text)

export const encodeMgrStandby = (w: Writer, standby: MgrStandby): void =>
  w.versioned(STANDBY_V, 1, () => {
    w.u64(standby.gid)
    w.string(standby.name)
    // Only the names, for readers older than Mimic.
    w.set(new Set(standby.availableModules.map((module) => module.name)), byBytes, putString)
    w.array(standby.availableModules, encodeModuleInfo)
    w.u64(standby.mgrFeatures)
  })

const MAP_V_CLIENT_NAMES = 12
const MAP_V_OLDEST = 11
const MAP_V_FLAGS = 13
const MAP_V_CONTROL = 14
const MAP_COMPAT = 6

export const decodeMgrMap = (r: Reader): MgrMap =>
  markIfSkipped(r, () =>
    r.versioned(MAP_V_CONTROL, (structV) => {
      if (!r.failed && structV < MAP_V_OLDEST) r.bad(`unsupported MgrMap version ${structV}`)
      const fields = {
        epoch: r.u32(),
        activeAddrs: decodeEntityAddrvec(r),
        activeGid: r.u64(),
        available: r.bool(),
        activeName: r.string(),
        standbys: r.map(r.u64, decodeMgrStandby),
        modules: r.set(r.string),
        services: decodeStringMap(r),
        availableModules: r.array(decodeModuleInfo),
        activeChange: decodeUtime(r),
        alwaysOnModules: r.map(r.u32, (item) => item.set(item.string)),
        activeMgrFeatures: r.u64(),
        lastFailureOsdEpoch: r.u32(),
      }
      const addrs = r.array(decodeEntityAddrvec)
      const names = structV >= MAP_V_CLIENT_NAMES ? r.array(r.string) : addrs.map(() => '')
      if (names.length !== addrs.length) r.bad(`${names.length} names for ${addrs.length} mgr clients`)
      return {
        ...fields,
        clients: addrs.map((a, i) => ({ name: names[i] ?? '', addrs: a })),
        ...(structV >= MAP_V_FLAGS ? { control: decodeControl(r, structV) } : {}),
      }
    }),
  )

const decodeControl = (r: Reader, structV: number): MgrControl => ({
  flags: r.u64(),
  ...(structV >= MAP_V_CONTROL ? { forceDisabledModules: r.set(r.string) } : {}),
})

const versionOf = ({ control }: MgrMap): number =>
  control === undefined
    ? MAP_V_CLIENT_NAMES
    : control.forceDisabledModules === undefined
      ? MAP_V_FLAGS
      : MAP_V_CONTROL

export const encodeMgrMap = (w: Writer, map: MgrMap): void =>
  w.versioned(versionOf(map), MAP_COMPAT, () => {
    w.u32(map.epoch)
    encodeEntityAddrvec(w, map.activeAddrs)
    w.u64(map.activeGid)
    w.bool(map.available)
    w.string(map.activeName)
    w.map(map.standbys, byBigint, (out, gid) => out.u64(gid), encodeMgrStandby)
    w.set(map.modules, byBytes, putString)
    encodeStringMap(w, map.services)
    w.array(map.availableModules, encodeModuleInfo)
    encodeUtime(w, map.activeChange)
    w.map(
      map.alwaysOnModules,
      byNumber,
      (out, release) => out.u32(release),
      (out, modules) => out.set(modules, byBytes, putString),
    )
    w.u64(map.activeMgrFeatures)
    w.u32(map.lastFailureOsdEpoch)
    w.array(map.clients, (out, client) => encodeEntityAddrvec(out, client.addrs))
    w.array(map.clients, (out, client) => out.string(client.name))
    if (map.control === undefined) return
    w.u64(map.control.flags)
    if (map.control.forceDisabledModules !== undefined)
      w.set(map.control.forceDisabledModules, byBytes, putString)
  })

export const mgrMapBytes = (map: MgrMap): Buffer => toBytes((w) => encodeMgrMap(w, map))
