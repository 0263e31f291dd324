/** A random OSDMap that exercises every step of placement many times. */
import { pgKey } from '#ceph/codec/type/pg-key.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { type CrushMap, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { OSD_STATE, POOL_FLAG, POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { initialOsdMap } from '#ceph/map/osd-map/initial.ts'
import { NO_OSD, type Osd, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { EMPTY_POOL, type Pool } from '#ceph/map/osd-map/pool.ts'
import type { Random } from '#tools/harness/random.ts'
import { ERASURE_RULE, RULE_COUNT } from '../crush/random-map.ts'

const PG_COUNT = 6400

const osd = (random: Random): Osd => {
  if (random.chance(0.03)) return NO_OSD
  const part = random.below(16) * (WEIGHT_ONE / 16)
  return {
    ...NO_OSD,
    state: random.chance(0.1) ? OSD_STATE.EXISTS : OSD_STATE.EXISTS | OSD_STATE.UP,
    weight: random.chance(0.2) ? part : WEIGHT_ONE,
    primaryAffinity: random.chance(0.3) ? random.below(WEIGHT_ONE) : WEIGHT_ONE,
  }
}

const pool = (random: Random, rule: number): Pool => {
  const pgpNum = random.pick([PG_COUNT, PG_COUNT / 2, 4096])
  return {
    ...EMPTY_POOL,
    objectHash: 2,
    pgNum: PG_COUNT,
    pgpNum,
    pgNumTarget: PG_COUNT,
    pgpNumTarget: pgpNum,
    pgNumPending: PG_COUNT,
    type: rule < ERASURE_RULE ? POOL_TYPE.replicated : POOL_TYPE.erasure,
    size: rule < ERASURE_RULE ? 1 + random.below(4) : 3 + random.below(3),
    minSize: 1,
    crushRule: rule,
    flags: random.chance(0.8) ? POOL_FLAG.HASHPSPOOL : 0n,
  }
}

/** A pool for each rule of `crush`; a tenth of the groups has an upmap, fewer have temporary overrides. */
export const randomOsdMap = (random: Random, crush: CrushMap): OsdMap => {
  const pools = new Map(
    Array.from({ length: RULE_COUNT }, (_, rule) => [BigInt(rule + 1), pool(random, rule)]),
  )
  const device = (): number => random.below(crush.maxDevices)
  const devices = (count: number): readonly number[] =>
    random.shuffled(Array.from({ length: crush.maxDevices }, (_, id) => id)).slice(0, count)
  const some = <A>(chance: number, make: (size: number) => A): ReadonlyMap<ReturnType<typeof pgKey>, A> => {
    const chosen = new Map<ReturnType<typeof pgKey>, A>()
    for (const [id, { pgNum, size }] of pools)
      for (let seed = 0; seed < pgNum; seed++)
        if (random.chance(chance)) chosen.set(pgKey({ pool: id, seed }), make(size))
    return chosen
  }
  return {
    ...initialOsdMap('11111111-2222-3333-4444-555555555555', utimeOfMs(1_700_000_000_000)),
    crush,
    osds: Array.from({ length: crush.maxDevices }, () => osd(random)),
    hasPrimaryAffinity: true,
    poolMax: pools.size,
    pools,
    poolNames: new Map([...pools.keys()].map((id) => [id, `pool${id}`])),
    pgUpmap: some(0.05, devices),
    pgUpmapItems: some(0.1, () =>
      Array.from({ length: 1 + random.below(6) }, () => [device(), device()] as const),
    ),
    pgTemp: some(0.05, devices),
    primaryTemp: some(0.05, device),
  }
}
