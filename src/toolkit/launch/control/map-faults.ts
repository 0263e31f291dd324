/** The faults that are stored in the osdmap. `monclave status` shows, and a reset undoes, the same list. */
import * as E from 'fp-ts/lib/Either.js'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { OPTIONS } from '#ceph/config/option.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { OSD_WEIGHT_IN, osdMapFlagNames, osdStateNames } from '#ceph/map/osd-map/constant.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { trySystemCall } from '#io/os/system-error.ts'
import { FIRST_MAP_FILE } from '#toolkit/simulation/plan.ts'
import { type OsdDump, RATIOS } from '../daemon/osd-dump.ts'
import type { Commands } from '../first-commands.ts'
import { type ClusterFiles, HOST } from '../local-cluster.ts'
import { confValue } from '../setting/settings.ts'
import { placeFaults } from './crush-places.ts'

export interface MapFault {
  readonly text: string
  /** To be sent in this order. */
  readonly undo: Commands
}

/** The flags of `osd set` that hold something back. `pause` appears as two flags. */
const FLAG = /^(?:no|pauserd)/
/** The osdmap has ratios as floats, and weights in units of 1/65,536. */
const TOLERANCE = 1e-4

/** The first osdmap of a simulation, which may copy the flags and weights of a real cluster. Other clusters begin without any. */
export const simulatedMap = ({ directory }: ClusterFiles): OsdMap | undefined => {
  const bytes = trySystemCall(() => readFileSync(join(directory, FIRST_MAP_FILE)))
  return E.getOrElseW(() => undefined)(E.flatMap(bytes, osdMapOf))
}

const flagFaults = (map: OsdDump, first: OsdMap | undefined): readonly MapFault[] =>
  map.flags
    .split(',')
    .filter((flag) => FLAG.test(flag) && !osdMapFlagNames(first?.flags ?? 0).includes(flag))
    .map((flag) => flag.replace('pauserd', 'pause'))
    .map((flag) => ({ text: `the flag ${flag} is set`, undo: [['osd', 'unset', flag]] }))

const groupFaults = (map: OsdDump, first: OsdMap | undefined): readonly MapFault[] => {
  const named = (bits: ReadonlyMap<number, number>, names: ReadonlyMap<number, string>) =>
    [...bits].map(([id, state]) => [names.get(id), state] as const)
  const firstStates = new Map(
    first === undefined
      ? []
      : [
          ...first.osds.map(({ state }, id) => [`osd.${id}`, state] as const),
          ...named(first.crushNodeFlags, first.crush.itemNames),
          ...named(first.deviceClassFlags, first.crush.classNames),
        ],
  )
  return [
    ...map.osds.map(({ osd, state }) => [`osd.${osd}`, state] as const),
    ...Object.entries(map.crush_node_flags),
    ...Object.entries(map.device_class_flags),
  ].flatMap(([who, flags]) =>
    flags
      .filter((flag) => FLAG.test(flag) && !osdStateNames(firstStates.get(who) ?? 0).includes(flag))
      .map((flag) => ({ text: `${who} has the flag ${flag}`, undo: [['osd', 'unset-group', flag, who]] })),
  )
}

const weightFaults = (map: OsdDump, first: OsdMap | undefined): readonly MapFault[] =>
  map.osds.flatMap(({ osd, weight }) => {
    const wanted = (first?.osds[osd]?.weight ?? OSD_WEIGHT_IN) / OSD_WEIGHT_IN
    if (Math.abs(weight - wanted) < TOLERANCE) return []
    const text = `osd.${osd} ${weight === 0 ? 'is out' : `has the weight ${weight.toFixed(2)}`}`
    return [{ text, undo: [['osd', 'reweight', `osd.${osd}`, String(wanted)]] }]
  })

const ratioFaults = (cluster: ClusterFiles, map: OsdDump): readonly MapFault[] => {
  const undo = RATIOS.flatMap((name) => {
    const option = `mon_osd_${name}_ratio`
    const given = Number(confValue(cluster, option) ?? OPTIONS.get(option)?.default)
    // Source: ceph src/mon/OSDMonitor.cc create_initial.
    const wanted = given > 1 ? given / 100 : given
    return Math.abs(map[`${name}_ratio`] - wanted) < TOLERANCE
      ? []
      : [['osd', `set-${name}-ratio`, String(wanted)]]
  })
  const text = map.full_ratio < TOLERANCE ? 'the cluster is full' : 'the full ratios are changed'
  return undo.length === 0 ? [] : [{ text, undo }]
}

const quotaFaults = (map: OsdDump, first: OsdMap | undefined): readonly MapFault[] =>
  map.pools.flatMap((pool) => {
    const { quotaMaxBytes = 0n, quotaMaxObjects = 0n } = first?.pools.get(BigInt(pool.pool)) ?? {}
    const undo = Object.entries({ bytes: quotaMaxBytes, objects: quotaMaxObjects })
      .filter(
        ([unit, wanted]) =>
          (unit === 'bytes' ? pool.quota_max_bytes : pool.quota_max_objects) !== Number(wanted),
      )
      .map(([unit, wanted]) => ['osd', 'pool', 'set-quota', pool.pool_name, `max_${unit}`, String(wanted)])
    return undo.length === 0 ? [] : [{ text: `pool ${pool.pool_name} has a quota`, undo }]
  })

/**
 * All entries but the fences of replaced daemons. Such a fence names one process of this machine, by a port and a nonce. Those of a manager's
 * clients have no port, and expire together with it. Source: ceph src/mon/MgrMonitor.cc drop_active; MDSMonitor.cc fail_mds_gid.
 */
export const blocklistFaults = (map: OsdDump): readonly MapFault[] => {
  const entries = Object.entries(map.blocklist)
  const isReplaced = (address: string): boolean =>
    address.startsWith(`${HOST}:`) &&
    !/:0\/|\/0$/.test(address) &&
    !map.osds.some(({ public_addr: own }) => own === address)
  const fenceEnds = new Set(entries.flatMap(([address, end]) => (isReplaced(address) ? end : [])))
  const fault = (address: string, ...words: readonly string[]): MapFault => ({
    text: `${address} is blocklisted`,
    undo: [['osd', 'blocklist', ...words, 'rm', address]],
  })
  return [
    ...entries.flatMap(([address, end]) => (fenceEnds.has(end) ? [] : fault(address))),
    ...Object.keys(map.range_blocklist ?? {}).map((range) => fault(range.replace('cidr:', ''), 'range')),
  ]
}

/** Errors: a message for the user. */
export const mapFaults = async (
  cluster: ClusterFiles,
  map: OsdDump,
): Promise<E.Either<string, readonly MapFault[]>> => {
  const first = simulatedMap(cluster)
  const finders = [flagFaults, groupFaults, weightFaults, quotaFaults, blocklistFaults]
  const faults = [...ratioFaults(cluster, map), ...finders.flatMap((find) => find(map, first))]
  return E.map((misplaced: readonly MapFault[]) => [...faults, ...misplaced])(await placeFaults(cluster))
}
