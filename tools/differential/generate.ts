/** Seeded steps from the command table of a release. Each is chosen with the cluster's state after the one before. */
import fc from 'fast-check'
import { expectDefined } from '../../src/base/assert.ts'
import { COMMAND_FLAG } from '../../src/codec/type/mon-command.ts'
import { MDS_STATE } from '../../src/map/fs-map/mds-info.ts'
import { OSD_STATE } from '../../src/map/osd-map/constant.ts'
import { POOL_OP } from '../../src/message/pool-op.ts'
import { monCommands } from '../../src/monitor/command/registry.ts'
import { parseSignature, type Signature } from '../../src/service/command-signature.ts'
import { CLIENTS, type Model, type Step, uuidOf, type Value } from './step.ts'
import { type Dice, newPool, valueOf } from './values.ts'
import { wideSteps } from './wide-step.ts'

const LEFT_OUT = [
  // They describe the process or the machine.
  /^(log|report|features|time-sync-status|quorum_status|tell|node ls|mon (metadata|scrub|stat)|config (ls|help|generate-minimal-conf))\b/,
  // They change who is in the quorum or may log in, which other tests cover.
  /^(mon (add|rm|remove|set|set_location|feature set|enable-msgr2)|auth wipe)\b/,
  // Intended differences: see service/nvmeofgw/service.ts, config/first-options.ts and mdsmap/command/mds-rmfailed.ts.
  /^(nvme-gw|mds rmfailed|config (log|reset))\b/,
]

const WEIGHTS: readonly (readonly [RegExp, number])[] = [
  [/^osd pool set$/, 80],
  [/^(fs set|osd pool create)$/, 24],
  [
    /^(fs new|osd pool (get|rm)|osd erasure-code-profile set|osd (in|unset|map|new)|pg map|config set|fs authorize|osd crush set)$/,
    8,
  ],
]

const INPUTS: Readonly<Record<string, string>> = {
  'osd setcrushmap': 'crushmap',
  'auth import': '[client.u0]\nkey = AQAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAA==\ncaps mon = "allow r"\n',
  'config assimilate-conf': '[osd]\nosd max backfills = 3\nnothing = 1\n',
}

interface Entry extends Signature {
  readonly isWrite: boolean
}

export const commandsOf = (release: number): readonly Entry[] =>
  monCommands(release)
    .filter(({ flags }) => (flags & (COMMAND_FLAG.noforward | COMMAND_FLAG.obsolete)) === 0n)
    .map(({ signature, perms }) => ({ ...parseSignature(signature), isWrite: perms.includes('w') }))
    .filter(({ prefix }) => !LEFT_OUT.some((pattern) => pattern.test(prefix)))

const diceOf = (seed: number): Dice => {
  const numbers = expectDefined(
    fc.sample(fc.noBias(fc.infiniteStream(fc.nat())), { seed, numRuns: 1 })[0],
    'a stream',
  )
  const below = (limit: number): number => Number(numbers.next().value) % limit
  return {
    pick: (values) => expectDefined(values[below(values.length)], 'a value'),
    chance: (percent) => below(100) < percent,
  }
}

/** How often an optional argument is given, in percent. The epochs of the two clusters differ. */
const frequency = (prefix: string, name: string): number => {
  if (/^(epoch|prior_version)$/.test(name)) return 0
  if (/^(yes_i|pool2|caps)/.test(name)) return 85
  return /^(osd pool create|fs new)$/.test(prefix) && !/^(pool_type|pg_num|force|erasure.*)$/.test(name)
    ? 10
    : 50
}

const commandStep = ({ prefix, parameters }: Signature, dice: Dice, model: Model): Step => {
  const args: Record<string, Value> = {}
  for (const parameter of parameters) {
    const name = parameter.get('name') ?? ''
    if (parameter.get('req') !== 'false' || dice.chance(frequency(prefix, name)))
      args[name] = valueOf(prefix, parameter, { ...dice, model, args })
  }
  const input = INPUTS[prefix]
  return { prefix, ...args, ...(input === undefined ? {} : { input }) }
}

const poolOp = (dice: Dice, model: Model): Step => {
  const op = dice.pick(Object.values(POOL_OP))
  const pool = op === POOL_OP.CREATE ? 0 : dice.pick([99, ...model.osdmap.pools.map((each) => each.pool)])
  const name = op === POOL_OP.CREATE ? newPool({ ...dice, model, args: {} }) : dice.pick(['a', 'b'])
  return { prefix: 'pool-op', op, pool, name, snap: dice.pick([1, 2, 3, 9]) }
}

const osdStep = ({ pick, chance }: Dice): Step => ({
  prefix: 'osd-report',
  id: pick([0, 1, 2, 3, 4, 5]),
  ...(chance(80)
    ? { state: pick([0, 0, 0, OSD_STATE.NEARFULL, OSD_STATE.BACKFILLFULL, OSD_STATE.FULL]) }
    : {}),
})

const METRICS = Array.from({ length: 13 }, (_, i) => i + 1)

const mdsStep = ({ pick, chance }: Dice): Step => ({
  prefix: 'beacon',
  id: pick([0, 1, 2]),
  ...(chance(20) ? { fs: pick(['f0', 'f1']) } : {}),
  ...(chance(20) ? { metric: pick(METRICS) } : {}),
  ...(chance(6) ? { state: pick([MDS_STATE.DAMAGED, MDS_STATE.DNE]) } : {}),
})

/** Of the PG_STATE flags. */
const PG_BITS = Array.from({ length: 35 }, (_, bit) => 2 ** bit)

const mgrStep = ({ pick, chance }: Dice): Step =>
  chance(35)
    ? { prefix: 'mgr-report', objects: pick([0, 0, 3, 1000]), state: pick(PG_BITS) + pick(PG_BITS) }
    : {
        prefix: 'mgr-beacon',
        name: pick(['a', 'b']),
        ...(chance(15) ? { restart: true } : { available: chance(50) }),
        ...(chance(20) ? { broken: 'nfs' } : {}),
      }

const plainGenerator = (release: number, dice: Dice): ((model: Model) => Step) => {
  const commands = commandsOf(release).flatMap((entry) => {
    const weight = WEIGHTS.find(([pattern]) => pattern.test(entry.prefix))?.[1] ?? (entry.isWrite ? 2 : 1)
    return Array.from({ length: weight }, () => entry)
  })
  return (model) => {
    const down = model.osdmap.osds.filter(({ up }) => up === 0)
    if (down.length > 0 && dice.chance(1)) return { prefix: 'boot', id: dice.pick(down).osd }
    if (dice.chance(3)) return mdsStep(dice)
    if (dice.chance(2)) return mgrStep(dice)
    if (dice.chance(1)) return osdStep(dice)
    const step = dice.chance(3) ? poolOp(dice, model) : commandStep(dice.pick(commands), dice, model)
    return dice.chance(10) ? { ...step, as: dice.pick(Object.keys(CLIENTS)) } : step
  }
}

export const generator = (release: number, seed: number, isWide = false): ((model: Model) => Step) => {
  const dice = diceOf(seed)
  const generate = plainGenerator(release, dice)
  if (!isWide) return generate
  const wide = wideSteps(release, dice)
  const queue: Step[] = []
  return (model) => {
    if (queue.length === 0 && dice.chance(15)) queue.push(...wide())
    return queue.shift() ?? generate(model)
  }
}

/** Six OSDs that are up, on a host each, in two data centers. */
export const OSD_STEPS: readonly Step[] = [0, 1, 2, 3, 4, 5].flatMap((id) => [
  { prefix: 'osd new', uuid: uuidOf(id), id },
  { prefix: 'osd crush add', id, weight: 1, args: [`host=h${id}`, `datacenter=d${id % 2}`, 'root=default'] },
  { prefix: 'boot', id },
])

/**
 * A peon that joins late has no global ids for logins before its tick. This makes the next leader allocate more.
 * Source: ceph src/mon/AuthMonitor.cc AuthMonitor::on_active.
 */
const preallocate = (ids: number): Step => ({
  prefix: 'config set',
  who: 'mon',
  name: 'mon_globalid_prealloc',
  value: `${ids}`,
})

export const STRETCH_STEPS: readonly Step[] = [
  preallocate(1e5),
  ...['a', 'b', 'c'].map((name, i) => ({ prefix: 'mon set_location', name, args: [`datacenter=d${i}`] })),
  { prefix: 'mon set election_strategy', strategy: 'connectivity' },
  { prefix: 'osd pool create', pool: 'p0' },
  {
    prefix: 'mon enable_stretch_mode',
    tiebreaker_mon: 'c',
    new_crush_rule: 'replicated_rule',
    dividing_bucket: 'datacenter',
  },
]

const TOGGLE: Step = { prefix: 'mon toggle', name: 'b' }

/** Phases after STRETCH_STEPS: a site is lost, its monitor returns, and one of its OSDs starts the recovery. */
export const OUTAGE: readonly (readonly Step[])[] = [
  [{ prefix: 'osd down', ids: ['1', '3', '5'] }, TOGGLE],
  [preallocate(1e7), TOGGLE],
  [{ prefix: 'boot', id: 1 }],
]
