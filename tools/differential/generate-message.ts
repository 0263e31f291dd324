/** Seeded steps that are not commands: requests of librados, messages of daemons, and timeouts. */
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { OSD_FAILURE } from '#ceph/message/osd-failure.ts'
import { POOL_OP } from '#ceph/message/pool-op.ts'
import type { Model, Step } from './step.ts'
import { TIMEOUTS } from './timeout-step.ts'
import { type Dice, newPool } from './values.ts'

const OSDS = [0, 1, 2, 3, 4, 5]
const MISSING = 99

const poolId = ({ pick }: Dice, { osdmap }: Model): number =>
  pick([MISSING, ...osdmap.pools.map(({ pool }) => pool)])

/** -1 stands for the default. */
const ruleId = ({ pick }: Dice, { crush }: Model): number =>
  pick([-1, MISSING, ...crush.rules.map((rule) => rule.rule_id)])

export const poolOp = (dice: Dice, model: Model): Step => {
  const name = newPool({ ...dice, model, args: {} })
  const op = dice.pick([POOL_OP.CREATE, ...Object.values(POOL_OP)])
  if (op === POOL_OP.CREATE) return { prefix: 'pool-op', op, name, rule: ruleId(dice, model) }
  const pool = poolId(dice, model)
  return { prefix: 'pool-op', op, pool, name: dice.pick(['a', 'b']), snap: dice.pick([1, 2, 3, 9]) }
}

/** Only for client.admin and pools that exist: a monitor does not reply to a request that it refuses. */
export const usageStep = ({ pick }: Dice, { osdmap }: Model): Step =>
  pick<Step>([
    { prefix: 'statfs' },
    ...osdmap.pools.flatMap(({ pool, pool_name: name }) => [
      { prefix: 'statfs', pool },
      { prefix: 'pool-stats', name },
    ]),
  ])

/** Options `osd_pool_default_*`: the usual value, and others. */
const POOL_DEFAULTS = [
  'size 3 1 2',
  'min_size 0 1 5',
  'pgp_num 0 2 8',
  'pg_autoscale_mode on off warn',
  'flag_bulk false true',
  'flag_nopgchange false true',
  'flag_hashpspool true false',
]

/** A pool is created while one default has another value. */
export const poolWithDefault = (dice: Dice, model: Model): readonly Step[] => {
  const line = dice.chance(50) ? `crush_rule -1 ${ruleId(dice, model)}` : dice.pick(POOL_DEFAULTS)
  const [option = '', usual = '', ...others] = line.split(' ')
  const set = (value: string): Step => ({
    prefix: 'tell config set',
    var: `osd_pool_default_${option}`,
    val: [value],
  })
  return [
    set(dice.pick(others)),
    dice.pick<Step>([
      { prefix: 'pool-op', op: POOL_OP.CREATE, name: 'd' },
      { prefix: 'osd pool create', pool: 'd' },
    ]),
    set(usual),
    { prefix: 'osd pool rm', pool: 'd', pool2: 'd', yes_i_really_really_mean_it: true },
  ]
}

export const osdSays = (id: number, what: string, fields: Partial<Step> = {}): Step => ({
  prefix: 'osd-report',
  ...{ id, what },
  ...fields,
})

/** The PGs of a pool are created, and its last one is merged, or is not ready for that. */
export const mergeSteps = (
  id: number,
  pool: number,
  name: string,
  pgs: number,
  ready: boolean,
): readonly Step[] => [
  ...Array.from({ length: pgs }, (_, seed) => osdSays(id, 'created', { pool, seed })),
  ...['pg_num', 'pgp_num_actual', 'pg_num_actual'].map((variable) => ({
    prefix: 'osd pool set',
    ...{ pool: name, var: variable, val: String(pgs - 1) },
  })),
  osdSays(id, 'merge', { pool, seed: pgs - 1, ready }),
]

export const osdSteps = ({ pick, chance }: Dice, { osdmap }: Model): readonly Step[] => {
  const id = pick(OSDS)
  const small = osdmap.pools.filter((pool) => pool.pg_num <= 4 && !pool.flags_names.includes('nopgchange'))
  if (small.length > 0 && chance(35)) {
    const { pool, pool_name: name, pg_num: pgs, size } = pick(small)
    if (chance(40)) return mergeSteps(id, pool, name, pgs, chance(70))
    const osds = chance(25) || size > OSDS.length ? [] : [...OSDS, ...OSDS].slice(id, id + size)
    return [osdSays(id, 'pg-temp', { pool, seed: 0, osds, forced: chance(50) })]
  }
  const { FAILED, IMMEDIATE } = OSD_FAILURE
  const failure = {
    target: id,
    flags: pick([0, FAILED, FAILED, FAILED | IMMEDIATE]),
    seconds: pick([0, 200_000]),
  }
  return pick([
    [osdSays(id, 'stop', { dead: chance(50) })],
    [
      osdSays(id, 'full', {
        state: pick([0, 0, OSD_STATE.NEARFULL, OSD_STATE.BACKFILLFULL, OSD_STATE.FULL]),
      }),
    ],
    [osdSays(id, 'alive')],
    [osdSays(id, 'beacon', { seconds: 100_000 })],
    [osdSays(id, 'log', { level: pick(Object.values(CLOG)) })],
    [1, pick([1, 2, 3])].map((offset) => osdSays((id + offset) % OSDS.length, 'failure', failure)),
  ])
}

export const removeSnaps = (dice: Dice, model: Model): Step => ({
  prefix: 'remove-snaps',
  pool: poolId(dice, model),
  snaps: dice.pick([[2], [2, 3], [9]]),
})

const METRICS = Array.from({ length: 13 }, (_, i) => i + 1)

export const mdsStep = ({ pick, chance }: Dice): Step => ({
  prefix: 'beacon',
  id: pick([0, 1, 2]),
  ...(chance(20) ? { fs: pick(['f0', 'f1']) } : {}),
  ...(chance(20) ? { metric: pick(METRICS) } : {}),
  ...(chance(6) ? { state: pick([MDS_STATE.DAMAGED, MDS_STATE.DNE]) } : {}),
})

/** Of the PG_STATE flags. */
const PG_BITS = Array.from({ length: 35 }, (_, bit) => 2 ** bit)

export const mgrStep = ({ pick, chance }: Dice): Step =>
  chance(35)
    ? {
        prefix: 'mgr-report',
        objects: pick([0, 0, 3, 1000]),
        state: pick(PG_BITS) + pick(PG_BITS),
        purged: chance(50),
      }
    : {
        prefix: 'mgr-beacon',
        name: pick(['a', 'b']),
        ...(chance(15) ? { restart: true } : { available: chance(50) }),
        ...(chance(20) ? { broken: 'nfs' } : {}),
      }

/** A timeout of beacons, which one standby survives. */
export const FAILOVERS: Readonly<Record<string, readonly Step[]>> = {
  'mds-beacon': [
    { prefix: 'beacon', id: 3 },
    { prefix: 'beacon', id: 3, state: MDS_STATE.STANDBY },
    { prefix: 'timeout', of: 'mds-beacon', alive: true },
  ],
  'mgr-beacon': [
    { prefix: 'mgr-beacon', name: 'c' },
    { prefix: 'timeout', of: 'mgr-beacon', alive: true },
  ],
}

export const timeoutSteps = ({ pick, chance }: Dice): readonly Step[] => {
  const of = pick(Object.keys(TIMEOUTS))
  return (chance(50) ? FAILOVERS[of] : undefined) ?? [{ prefix: 'timeout', of }]
}
