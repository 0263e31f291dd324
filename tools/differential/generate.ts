/** Seeded steps from the command table of a release. Each is chosen with the cluster's state after the one before. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { BACKPORTED_COMMANDS } from './mask.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { parseSignature, type Signature } from '#service/command/command-signature.ts'
import { Random } from '../harness/random.ts'
import {
  mdsStep,
  mgrStep,
  osdSteps,
  poolOp,
  poolWithDefault,
  removeSnaps,
  timeoutSteps,
  usageStep,
} from './generate-message.ts'
import { CLIENTS, type Model, type Step, uuidOf, type Value } from './step.ts'
import { type Dice, valueOf } from './values.ts'
import { wideSteps } from './wide-step.ts'

const LEFT_OUT = [
  // They describe the process or the machine.
  /^(log|report|features|time-sync-status|quorum_status|tell|node ls|mon (metadata|scrub|stat)|config (ls|help|generate-minimal-conf))\b/,
  // They change who is in the quorum or may log in, which other tests cover.
  /^(mon (add|rm|remove|set|set_location|feature set|enable-msgr2)|auth wipe)\b/,
  // gateway/ compares `nvme-gw`. Intended differences: see config/first-options.ts and mdsmap/command/mds-rmfailed.ts.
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
    .filter(({ prefix }) => release !== RELEASE.reef || !BACKPORTED_COMMANDS.includes(prefix))

export const diceOf = (random: Random): Dice => ({
  pick: (values) => random.pick(values),
  chance: (percent) => random.below(100) < percent,
})

/** How often an optional argument is given, in percent. The epochs of the two clusters differ. */
const frequency = (prefix: string, name: string): number => {
  // The argument is newer than the versions that are compared.
  if (prefix === 'osd rm-pg-upmap-primary-all') return 0
  if (/^(epoch|prior_version)$/.test(name)) return 0
  if (/^(yes_i|pool2|caps)/.test(name)) return 85
  return /^(osd pool create|fs new)$/.test(prefix) && !/^(pool_type|pg_num|force|erasure.*)$/.test(name)
    ? 10
    : 50
}

export const commandStep = ({ prefix, parameters }: Signature, dice: Dice, model: Model): Step => {
  const args: Record<string, Value> = {}
  for (const parameter of parameters) {
    const name = parameter.get('name') ?? ''
    if (parameter.get('req') !== 'false' || dice.chance(frequency(prefix, name)))
      args[name] = valueOf(prefix, parameter, { ...dice, model, args })
  }
  const input = INPUTS[prefix]
  return { prefix, ...args, ...(input === undefined ? {} : { input }) }
}

const plainGenerator = (release: number, dice: Dice): ((model: Model) => Step) => {
  const commands = commandsOf(release).flatMap((entry) => {
    const weight = WEIGHTS.find(([pattern]) => pattern.test(entry.prefix))?.[1] ?? (entry.isWrite ? 2 : 1)
    return Array.from({ length: weight }, () => entry)
  })
  return (model) => {
    const down = model.osdmap.osds.filter(({ up }) => up === 0)
    if (down.length > 0 && dice.chance(2))
      return { prefix: 'boot', id: dice.pick(down).osd, again: dice.chance(30) }
    if (dice.chance(3)) return dice.chance(10) ? removeSnaps(dice, model) : mdsStep(dice)
    if (dice.chance(2)) return mgrStep(dice)
    if (dice.chance(1)) return usageStep(dice, model)
    const step = dice.chance(5) ? poolOp(dice, model) : commandStep(dice.pick(commands), dice, model)
    return dice.chance(10) ? { ...step, as: dice.pick(Object.keys(CLIENTS)) } : step
  }
}

export const generator = (
  release: number,
  seed: number,
  { isWide = false, hasTicks = false } = {},
): ((model: Model) => Step) => {
  const dice = diceOf(new Random(seed))
  const generate = plainGenerator(release, dice)
  const wide = wideSteps(release, dice)
  /** Sometimes a few steps that belong together. */
  const group = (model: Model): readonly Step[] => {
    if (isWide && dice.chance(15)) return wide()
    if (hasTicks && dice.chance(3)) return timeoutSteps(dice)
    if (dice.chance(3)) return osdSteps(dice, model)
    return dice.chance(1) ? poolWithDefault(dice, model) : []
  }
  const queue: Step[] = []
  return (model) => {
    if (queue.length === 0) queue.push(...group(model))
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
