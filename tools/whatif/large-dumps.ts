/** The dumps of an invented large cluster: racks of 20 hosts of 10 OSDs, with about 100 PGs and 4 upmaps for each OSD. */
import assert from 'node:assert/strict'
import { encodePgId } from '#ceph/codec/type/pg.ts'
import { type PgKey, pgKey } from '#ceph/codec/type/pg-key.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import { OSD_STATE, OSD_WEIGHT_IN, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import { NO_OSD, type OsdMap, type UpmapItems } from '#ceph/map/osd-map/osd-map.ts'
import { placementsOf } from '#ceph/map/osd-map/placement.ts'
import { encodeObjectStatCollection, NO_OBJECTS } from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import { encodeOsdStat, NO_OSD_STAT } from '#ceph/map/pg-map-digest/osd-stat.ts'
import { EMPTY_STORE_STATFS } from '#ceph/map/pg-map-digest/store-statfs.ts'
import { type CommandJson, createClusterCopy, mapOf, withCommands } from '#toolkit/whatif/copy.ts'
import type { Dumps } from '#toolkit/whatif/dumps.ts'
import { Random } from '../harness/random.ts'

const FSID = '59b9cebe-caae-4653-9c65-c861d9e195dd'
const [HOST_OSDS, RACK_OSDS] = [10, 200]
const DATA_CHUNKS = 8
const TIB = 2 ** 40
/** One copy of a PG fills this part of a TiB, on average. */
const COPY_BYTES = 0.085 * TIB
const OBJECT_BYTES = 4 << 20
/** The fields of pg_stat_t before its sums, and those after them in release 16. */
const [PG_HEAD_BYTES, PG_TAIL_BYTES] = [73, 210]
const ACTIVE_CLEAN = 6

/** Every third rack has larger disks. Units: TiB. */
const sizeOf = (osd: number): number => (Math.floor(osd / RACK_OSDS) % 3 === 0 ? 16 : 12)

const commandsFor = (osds: number): readonly (readonly CommandJson[])[] => {
  const pgs = (perOsd: number): number => 2 ** Math.round(Math.log2(perOsd * osds))
  const create = (pool: string, count: number, more = {}): readonly CommandJson[] => [
    { prefix: 'osd pool create', pool, pg_num: count, pgp_num: count, autoscale_mode: 'off', ...more },
  ]
  const place = (osd: number): readonly string[] =>
    `host=host${Math.floor(osd / HOST_OSDS)} rack=rack${Math.floor(osd / RACK_OSDS)} root=default`.split(' ')
  return [
    Array.from({ length: osds }, (_, id) => ({
      prefix: 'osd crush add',
      id,
      weight: sizeOf(id),
      args: place(id),
    })),
    [{ prefix: 'osd erasure-code-profile set', name: 'wide', profile: [`k=${DATA_CHUNKS}`, 'm=3'] }],
    create('volumes', pgs(16)),
    create('objects', pgs(4), { pool_type: 'erasure', erasure_code_profile: 'wide' }),
    ...Array.from({ length: 8 }, (_, i) => create(`small${i}`, pgs(0.25))),
  ]
}

const mapWith = (count: number): OsdMap => {
  const ratios = { fullRatio: 0.95, backfillfullRatio: 0.9, nearfullRatio: 0.85 }
  const options = { release: RELEASE.pacific, failureDomain: 1, erasureCodeProfile: undefined, ...ratios }
  const osd = { ...NO_OSD, state: OSD_STATE.EXISTS | OSD_STATE.UP, weight: OSD_WEIGHT_IN }
  const map = {
    ...initialOsdMap(FSID, UTIME_ZERO, options),
    ...{ epoch: 1, requireMinCompatClient: RELEASE.luminous, osds: Array.from({ length: count }, () => osd) },
  }
  const absent = { monmap: undefined, statistics: undefined, settings: undefined, fileSystems: undefined }
  let copy = createClusterCopy(
    { map, ...absent },
    ['mon_max_pool_pg_num', 'mon_osd_max_initial_pgs'].map((name) => [name, String(2 ** 20)]),
    0,
  )
  for (const commands of commandsFor(count)) {
    const replied = withCommands(copy, commands)
    assert.equal(replied.reply.code, 0, replied.reply.text)
    copy = replied.copy
  }
  return mapOf(copy)
}

/** Each replaces an OSD by another of its host. */
const withUpmaps = (map: OsdMap, random: Random): OsdMap => {
  const pgUpmapItems = new Map<PgKey, UpmapItems>()
  for (const [seed, { up }] of placementsOf(map, 1n)
    .slice(0, 4 * map.osds.length)
    .entries()) {
    const from = random.pick(up)
    const to = from - (from % HOST_OSDS) + ((from + 1) % HOST_OSDS)
    pgUpmapItems.set(pgKey({ pool: 1n, seed }), [[from, to]])
  }
  return { ...map, pgUpmapItems }
}

const encodePgMap = (w: Writer, map: OsdMap, random: Random): void => {
  const used = map.osds.map(() => 0)
  w.u64(1n)
  w.u32([...map.pools.values()].reduce((sum, { pgNum }) => sum + pgNum, 0))
  for (const [pool, { type }] of map.pools)
    for (const [seed, { up }] of placementsOf(map, pool).entries()) {
      const copyBytes = Math.round(COPY_BYTES * (0.95 + random.below(100) / 1000))
      for (const osd of up) used[osd] = (used[osd] ?? 0) + copyBytes
      const bytes = copyBytes * (type === POOL_TYPE.erasure ? DATA_CHUNKS : 1)
      encodePgId(w, { pool, seed })
      w.versioned(26, 22, () => {
        w.raw(Buffer.alloc(24))
        w.u32(ACTIVE_CLEAN)
        // The log has been trimmed, as in a cluster in use.
        w.raw(Buffer.alloc(PG_HEAD_BYTES).fill(1, 0, 1))
        const numObjects = BigInt(Math.round(bytes / OBJECT_BYTES))
        encodeObjectStatCollection(w, { ...NO_OBJECTS, numBytes: BigInt(bytes), numObjects })
        w.raw(Buffer.alloc(PG_TAIL_BYTES))
      })
    }
  w.u32(used.length)
  for (const [osd, bytes] of used.entries()) {
    const total = sizeOf(osd) * TIB
    const statfs = {
      ...EMPTY_STORE_STATFS,
      total: BigInt(total),
      available: BigInt(Math.max(0, total - bytes)),
    }
    w.i32(osd)
    encodeOsdStat(w, { ...NO_OSD_STAT, statfs })
  }
  // Two epochs, a time, and no statistics by pool.
  w.raw(Buffer.alloc(4 + 4 + 8 + 4))
}

export const largeDumps = (osds: number): Dumps => {
  const random = new Random(1)
  const map = withUpmaps(mapWith(osds), random)
  const mons = [0, 1, 2].map((rack) => ({ name: `host${(rack * RACK_OSDS) / HOST_OSDS}` }))
  const monmap = { epoch: 1, fsid: FSID, min_mon_release: RELEASE.pacific, mons }
  return {
    'quorum.json': Buffer.from(JSON.stringify({ quorum: [0, 1, 2], monmap })),
    osdmap: osdMapBytes(map),
    pgmap: toBytes((w) => w.versioned(8, 8, () => encodePgMap(w, map, random))),
    'config.json': Buffer.from('[]'),
    'osd-config.json': Buffer.from('[]'),
    'fs.json': Buffer.from('[]'),
  }
}
