/** The osdmap of a large cluster, and its daemons and clients as peers of a simulated monitor. */
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { type PackedAddrs, packAddrs, unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import {
  type CrushBucket,
  CRUSH_HASH_RJENKINS1,
  type CrushMap,
  WEIGHT_ONE,
} from '#ceph/map/crush/crush-map.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { CrushDraft } from '#ceph/map/crush/draft.ts'
import { rebuildShadows } from '#ceph/map/crush/shadow.ts'
import { OSD_STATE, OSD_WEIGHT_IN, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { emptyOsdMap, NO_OSD, osdOf, type Osd, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { EMPTY_POOL, type Pool } from '#ceph/map/osd-map/pool.ts'
import type { Peer } from '#ceph/message/connection.ts'
import type { MOSDBoot } from '#ceph/message/osd-boot.ts'
import { bootOf } from '../service/osds.ts'
import { adminPeer } from './simulated-peer.ts'

export const OSDS_PER_HOST = 8
const HOSTS_PER_RACK = 25
export const RACK_OSDS = OSDS_PER_HOST * HOSTS_PER_RACK
/** The largest pool that mon_max_pool_pg_num allows. */
const POOL_PGS_MAX = 65_536
const COPIES = 3
const [HOST, RACK, ROOT] = [1, 3, 11]
const HDD = 0

export const uuidOf = (osd: number): string => `00000000-0000-4000-8000-${osd.toString(16).padStart(12, '0')}`

const packedAddrsOf = (osd: number, use: number): PackedAddrs =>
  packAddrs([
    entityAddr('msgr2', `10.${osd >> 11}.${(osd >> 3) & 255}.1`, 6800 + (osd & 7) * 8 + 2 * use, osd + 1000),
    entityAddr('legacy', `10.${osd >> 11}.${(osd >> 3) & 255}.1`, 6801 + (osd & 7) * 8 + 2 * use, osd + 1000),
  ])

const osdOfId = (osd: number): Osd => ({
  ...NO_OSD,
  state: OSD_STATE.EXISTS | OSD_STATE.UP,
  weight: OSD_WEIGHT_IN,
  uuid: uuidOf(osd),
  info: { ...NO_OSD.info, upFrom: 1 },
  xinfo: { ...NO_OSD.xinfo, features: FEATURES_16 },
  clientAddrs: packedAddrsOf(osd, 0),
  clusterAddrs: packedAddrsOf(osd, 1),
  hbBackAddrs: packedAddrsOf(osd, 2),
  hbFrontAddrs: packedAddrsOf(osd, 3),
})

const bucket = (id: number, type: number, children: readonly (readonly [number, number])[]): CrushBucket => ({
  id,
  type,
  alg: 'straw2',
  hash: CRUSH_HASH_RJENKINS1,
  weight: children.reduce((sum, [, weight]) => sum + weight, 0),
  items: children.map(([item]) => item),
  itemWeights: children.map(([, weight]) => weight),
})

/** Hosts in racks below one root, and every device of class hdd. */
const crushOf = (count: number): CrushMap => {
  const base = defaultCrushMap()
  const buckets: CrushBucket[] = []
  const names = new Map<number, string>([[-1, 'default']])
  let nextId = -2
  const group = (
    type: number,
    name: string,
    size: number,
    items: readonly (readonly [number, number])[],
  ): readonly (readonly [number, number])[] =>
    Array.from({ length: Math.ceil(items.length / size) }, (_, i) => {
      const made = bucket(nextId--, type, items.slice(i * size, (i + 1) * size))
      buckets.push(made)
      names.set(made.id, `${name}${i}`)
      return [made.id, made.weight] as const
    })
  const devices = Array.from({ length: count }, (_, osd) => [osd, WEIGHT_ONE] as const)
  const hosts = group(HOST, 'host', OSDS_PER_HOST, devices)
  const racks = group(RACK, 'rack', HOSTS_PER_RACK, hosts)
  for (const [osd] of devices) names.set(osd, `osd.${osd}`)
  const draft = new CrushDraft({
    ...base,
    maxDevices: count,
    buckets: [bucket(-1, ROOT, racks), ...buckets],
    itemNames: names,
    deviceClasses: new Map(devices.map(([osd]) => [osd, HDD])),
    classNames: new Map([[HDD, 'hdd']]),
  })
  rebuildShadows(draft)
  return draft.done()
}

const poolOf = (pgNum: number): Pool => ({
  ...EMPTY_POOL,
  type: POOL_TYPE.replicated,
  size: COPIES,
  minSize: 2,
  objectHash: 2,
  pgNum,
  pgpNum: pgNum,
  pgNumTarget: pgNum,
  pgpNumTarget: pgNum,
  pgNumPending: pgNum,
  flags: 1n,
  lastChange: 1,
})

/** A healthy map: all OSDs are up and in, and all pools are created. */
export const largeMap = (osds: number, pgs: number): OsdMap => {
  const pools = Array.from({ length: Math.ceil(pgs / POOL_PGS_MAX) }, (_, i) => BigInt(i + 1))
  return {
    ...emptyOsdMap(crushOf(osds)),
    osds: Array.from({ length: osds }, (_, osd) => osdOfId(osd)),
    pools: new Map(pools.map((id) => [id, poolOf(Math.min(pgs, POOL_PGS_MAX))])),
    poolNames: new Map(pools.map((id) => [id, `pool${id}`])),
    poolMax: pools.length,
  }
}

const SMALL_POOL_PGS = 8

export const withSmallPools = (map: OsdMap, count: number): OsdMap => {
  const ids = Array.from({ length: count }, (_, i) => BigInt(map.poolMax + i + 1))
  return {
    ...map,
    pools: new Map([...map.pools, ...ids.map((id) => [id, poolOf(SMALL_POOL_PGS)] as const)]),
    poolNames: new Map([...map.poolNames, ...ids.map((id) => [id, `pool${id}`] as const)]),
    poolMax: map.poolMax + count,
  }
}

/** An OSD at the address that it has in `largeMap`. */
export const osdPeer = (osd: number): Peer => {
  const addrs = unpackAddrs(packedAddrsOf(osd, 0))
  const admin = adminPeer(osd)
  return {
    ...admin,
    type: ENTITY_TYPE.osd,
    num: BigInt(osd),
    addrs,
    socketAddr: addrs[0] ?? admin.socketAddr,
    identity: admin.identity && { ...admin.identity, entityName: { type: ENTITY_TYPE.osd, id: String(osd) } },
  }
}

/** The boot of an OSD that is down in a map with this `epoch`. */
export const bootAt = (epoch: number, osd: number): MOSDBoot => ({
  ...bootOf(osd, {
    currentEpoch: epoch,
    newestMap: epoch,
    mounted: 1,
    cleanThru: epoch,
    osdFsid: uuidOf(osd),
  }),
  version: BigInt(epoch),
  clusterAddrs: unpackAddrs(packedAddrsOf(osd, 1)),
  hbBackAddrs: unpackAddrs(packedAddrsOf(osd, 2)),
  hbFrontAddrs: unpackAddrs(packedAddrsOf(osd, 3)),
})

/** The addresses at which other OSDs know this one. */
export const clientAddrsOf = (map: OsdMap, osd: number) => unpackAddrs(osdOf(map, osd).clientAddrs)

/** The placement groups that an OSD reports: `COPIES` OSDs report each. */
export const pgsOf = (
  map: OsdMap,
  osd: number,
): readonly { readonly pool: bigint; readonly seed: number }[] =>
  [...map.pools].flatMap(([pool, { pgNum }]) => {
    const count = map.osds.length
    const out: { pool: bigint; seed: number }[] = []
    for (let copy = 0; copy < COPIES; copy++)
      for (let seed = (osd + copy * 7) % count; seed < pgNum; seed += count) out.push({ pool, seed })
    return out
  })

/** The two commands that an OSD of `largeMap` sends when it starts. */
export const classCommand = (osd: number, name = 'hdd'): Readonly<Record<string, unknown>> => ({
  prefix: 'osd crush set-device-class',
  class: name,
  ids: [String(osd)],
})

export const placeCommand = (
  id: number,
  host = `host${Math.floor(id / OSDS_PER_HOST)}`,
): Readonly<Record<string, unknown>> => ({
  prefix: 'osd crush create-or-move',
  id,
  weight: 1,
  args: [`host=${host}`, 'root=default'],
})
