/** The initial state of a new simulated cluster: its first osdmap, its OSDs and their data. */
import * as E from 'fp-ts/lib/Either.js'
import { invariant } from '#base/assert.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { setDeviceClass } from '#ceph/map/crush/class-edit.ts'
import { CRUSH_ITEM_NONE } from '#ceph/map/crush/crush-map.ts'
import { CrushDraft } from '#ceph/map/crush/draft.ts'
import { insertItem, parseLocation } from '#ceph/map/crush/edit.ts'
import { OSD_STATE, OSD_WEIGHT_IN, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { INITIAL_OSD_MAP_OPTIONS, initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import { NO_OSD, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { EMPTY_POOL, type Pool } from '#ceph/map/osd-map/pool.ts'
import { nearlyEvenPgSizes } from './pg-table.ts'
import type { Plan } from './plan.ts'

export interface Layout extends Pick<Plan, 'osds' | 'pools'> {
  /** The map's OSDs are down, and have no uuids yet. */
  readonly map: OsdMap
  /** Options for the cluster's ceph.conf. */
  readonly settings: readonly (readonly [name: string, value: string])[]
}

/** The minimum number of OSDs: three replicas need three hosts. */
export const OSDS_MIN = 3
/** The maximum number of OSDs: each OSD takes three of the system's ephemeral ports, of which Linux has 28,232. */
export const OSDS_MAX = 8000
export const OSD_BYTES = 4e12
/** CRUSH weight per byte: a TiB has weight 1.0, which is stored as 0x10000. */
export const WEIGHT_PER_BYTE = 0x10000 / 2 ** 40

const OSDS_PER_HOST_MAX = 20
const HOSTS_PER_RACK = 5
const HOSTS_MIN = 10
const PGS_PER_OSD = 100
const COPIES = 3
const USED_SHARE = 0.4
const POOL_ID = 1n
const RJENKINS = 2
const AUTOSCALE_OFF = 0

export const osdCountError = (count: number): string | undefined =>
  Number.isInteger(count) && count >= OSDS_MIN && count <= OSDS_MAX
    ? undefined
    : `the number of simulated OSDs must be from ${OSDS_MIN} to ${OSDS_MAX}, not ${count}`

const dataPool = (pgNum: number): Pool => ({
  ...EMPTY_POOL,
  type: POOL_TYPE.replicated,
  size: COPIES,
  minSize: COPIES - 1,
  objectHash: RJENKINS,
  pgNum,
  pgpNum: pgNum,
  pgNumTarget: pgNum,
  pgpNumTarget: pgNum,
  pgNumPending: pgNum,
  pgAutoscaleMode: AUTOSCALE_OFF,
  lastChange: 1,
  flags: POOL_FLAG.HASHPSPOOL,
  peeringCrushMandatoryMember: CRUSH_ITEM_NONE,
  applicationMetadata: new Map([['rados', new Map()]]),
})

/** Generates a layout with `count` identical OSDs in hosts and racks, and the pool `data`. */
export const generatedLayout = (count: number, release: number = RELEASE.pacific): Layout => {
  const empty = initialOsdMap(UUID_ZERO, UTIME_ZERO, { ...INITIAL_OSD_MAP_OPTIONS, release })
  const ids = Array.from({ length: count }, (_, id) => id)
  const perHost = Math.min(OSDS_PER_HOST_MAX, Math.ceil(count / HOSTS_MIN))
  const draft = new CrushDraft(empty.crush)
  for (const id of ids) {
    const host = Math.floor(id / perHost)
    const location = parseLocation([
      `host=host${host}`,
      `rack=rack${Math.floor(host / HOSTS_PER_RACK)}`,
      'root=default',
    ])
    const inserted = insertItem(draft, id, Math.round(OSD_BYTES * WEIGHT_PER_BYTE), `osd.${id}`, location)
    invariant(E.isRight(inserted), `osd.${id} has no place in the CRUSH map`)
  }
  setDeviceClass(draft, ids, 'hdd')
  const pgNum = 2 ** Math.round(Math.log2((count * PGS_PER_OSD) / COPIES))
  return {
    map: {
      ...empty,
      crush: draft.done(),
      osds: ids.map(() => ({ ...NO_OSD, state: OSD_STATE.EXISTS, weight: OSD_WEIGHT_IN })),
      pools: new Map([[POOL_ID, dataPool(pgNum)]]),
      poolNames: new Map([[POOL_ID, 'data']]),
      poolMax: Number(POOL_ID),
    },
    osds: ids.map((id) => ({ id, bytes: OSD_BYTES, otherBytes: 0, isStopped: false })),
    pools: { [String(POOL_ID)]: nearlyEvenPgSizes(pgNum, (count * OSD_BYTES * USED_SHARE) / COPIES) },
    settings: [],
  }
}
