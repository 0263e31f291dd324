/** One step of `monclave whatif`: a Ceph command; `down`, `up`, `out` or `in` for OSDs, machines and buckets; `add`; or `wait`. */
import * as E from 'fp-ts/lib/Either.js'
import { memoizeByValue } from '#base/memo.ts'
import { NO_ADDRS } from '#ceph/codec/type/packed-addrs.ts'
import { releaseName } from '#ceph/codec/type/release.ts'
import { crushMapBytes } from '#ceph/map/crush/codec.ts'
import { bucketOf, itemWeight, WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { devicesUnder, itemIdOfName, locationMap } from '#ceph/map/crush/location.ts'
import { classOfItem } from '#ceph/map/crush/tree.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdIsDestroyed, osdIsUp, type OsdMap, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { commandOfArgv } from '#service/command/command-argv.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import { done } from '#service/command/reply.ts'
import type { Context } from '#service/contract.ts'
import { mgrCommands } from '#service/mgr/command-table.ts'
import { canMarkIn, canMarkUp } from '#service/osdmap/osd/may-mark.ts'
import {
  type StepResult,
  type CommandJson,
  isRehearsable,
  mapOf,
  withCommands,
  commitIncremental,
  withDownOsdsOut,
} from './copy.ts'
import { compileCrushText, isCrushText } from './input/crush-text.ts'
import { truncatedList } from './name-list.ts'
import { canStart, itemNamed, type Power, switchedOff, switchedOn, type Target, targetOf } from './power.ts'
import { isHarmlessCommand, isModuleCommand, isOwnRefusal } from './unrehearsed.ts'
import { doubt, type Finding, REMEDY } from './verdict/finding.ts'

/** The result of a step, with what its verdict needs besides the new map. */
export interface StepOutcome extends StepResult {
  readonly commands?: readonly CommandJson[]
  /** For `down` and `up`, which stop and start processes. */
  readonly power?: Power
  /** For `down`: whether only processes end, or machines may lose their power. */
  readonly end?: 'process' | 'power'
  /** The step lasts until all PGs are active+clean, or those on some OSDs. */
  readonly waitsFor?: 'all' | readonly number[]
  /** A sentence for the user. */
  readonly caveat?: string
  /** For `add`: the map while only the first new OSD exists. */
  readonly firstBoot?: OsdMap
  readonly findings?: readonly Finding[]
}

const SEPARATOR = 'then'

/** Splits the arguments into steps at each `then`. */
export const splitSteps = (words: readonly string[]): E.Either<string, readonly (readonly string[])[]> => {
  const steps: string[][] = words.length === 0 ? [] : [[]]
  for (const arg of words)
    if (arg === SEPARATOR) steps.push([])
    else steps.at(-1)?.push(arg)
  return steps.some((step) => step.length === 0)
    ? E.left(`\`${SEPARATOR}\` needs a command before it and one after it`)
    : E.right(steps)
}

export const osdsNamed = (map: OsdMap, names: readonly string[]): E.Either<string, readonly number[]> => {
  if (names.length === 0) return E.left('name an OSD or a CRUSH bucket, such as osd.3, a host or a rack')
  const osds = new Set<number>()
  for (const name of names) {
    const id = itemNamed(map, name)
    if (id === undefined) return E.left(`there is no OSD or CRUSH bucket ${name}; \`osd tree\` lists them`)
    const bucketOsds = devicesUnder(map.crush, id).filter((osd) => osdExists(map, osd))
    if (bucketOsds.length === 0) return E.left(`${name} has no OSDs`)
    for (const osd of bucketOsds) osds.add(osd)
  }
  return E.right([...osds])
}

const printOsdCount = ({ length }: readonly number[]): string => `${length} OSD${length === 1 ? '' : 's'}`

/** Marks the OSDs up, and in where appropriate, as booting them would. */
const markUp = (copy: Context, osds: readonly number[]): StepResult => {
  const map = mapOf(copy)
  const osdsToMarkUp = osds.filter(
    (osd) => !osdIsUp(map, osd) && !osdIsDestroyed(map, osd) && canMarkUp(map, osd),
  )
  const autoMarkInStates =
    (copy.options.bool('mon_osd_auto_mark_new_in') ? OSD_STATE.NEW : 0) |
    (copy.options.bool('mon_osd_auto_mark_auto_out_in') ? OSD_STATE.AUTOOUT : 0) |
    (copy.options.bool('mon_osd_auto_mark_in') ? OSD_STATE.EXISTS : 0)
  const osdsToMarkIn = osdsToMarkUp.filter(
    (osd) => (osdOf(map, osd).state & autoMarkInStates) !== 0 && canMarkIn(map, osd),
  )
  const weightOf = (osd: number): number => osdOf(map, osd).xinfo.oldWeight || OSD_WEIGHT_IN
  return {
    copy: commitIncremental(copy, {
      newUpClient: new Map(osdsToMarkUp.map((osd) => [osd, NO_ADDRS])),
      newWeight: new Map(osdsToMarkIn.map((osd) => [osd, weightOf(osd)])),
    }),
    reply: done(`marked up ${printOsdCount(osdsToMarkUp)}`),
  }
}

const withNote = ({ reply, ...rest }: StepOutcome, note: string, names: readonly string[]): StepOutcome => ({
  ...rest,
  reply: names.length === 0 ? reply : { ...reply, text: `${note}: ${truncatedList(names)}. ${reply.text}` },
})

export const withDown = (copy: Context, power: Power, target: Target): StepOutcome => {
  const { osds, areas, neighbours } = target
  const result = withCommands(copy, osds.length === 0 ? [] : [{ prefix: 'osd down', ids: osds.map(String) }])
  const end = areas.length > 0 ? 'power' : 'process'
  return withNote(
    { ...result, end, power: switchedOff(power, mapOf(copy), target) },
    'also stops',
    neighbours,
  )
}

export const withUp = (copy: Context, power: Power, target: Target): StepOutcome => {
  const map = mapOf(copy)
  const dead = target.osds.filter((osd) => !osdIsUp(map, osd) && !canStart(power, map, target, osd))
  return withNote(
    {
      ...markUp(
        copy,
        target.osds.filter((osd) => !dead.includes(osd)),
      ),
      power: switchedOn(power, map, target),
    },
    'failed earlier, and not started',
    dead.map((osd) => `osd.${osd}`),
  )
}

/**
 * Runs the orchestrator's commands that stop and start daemons; undefined for other words. A host in maintenance has the flag noout.
 * Source: ceph src/pybind/mgr/cephadm/module.py enter_host_maintenance, exit_host_maintenance.
 */
const withOrchestratorStep = (copy: Context, power: Power, words: readonly string[]) => {
  const line = words.filter((word) => !['--force', '--yes-i-really-mean-it'].includes(word)).join(' ')
  const [, action, name = ''] =
    /^orch host maintenance (enter|exit) (\S+)$/.exec(line) ??
    /^orch daemon (stop|start) ((?:osd|mon|mds)\.\S+)$/.exec(line) ??
    []
  if (action === undefined) return undefined
  return E.map((target: Target): StepOutcome => {
    const host = name
      .split('.', 1)
      .filter((bucket) => target.areas.length > 0 && itemIdOfName(mapOf(copy).crush, bucket) !== undefined)
    const prefix = action === 'enter' ? 'osd set-group' : 'osd unset-group'
    const flagged = withCommands(copy, host.length === 0 ? [] : [{ prefix, flags: 'noout', who: host }]).copy
    return action === 'enter' || action === 'stop'
      ? { ...withDown(flagged, power, target), end: 'process' }
      : withUp(flagged, power, target)
  })(targetOf(power, mapOf(copy), [name]))
}

/** Runs `add NEW like OLD`: adds a sibling bucket of OLD with the same number of OSDs, of the same classes and weights. */
const withHost = (
  copy: Context,
  words: readonly string[],
  osdsMax = Infinity,
): E.Either<string, StepResult> => {
  const [name = '', like, model = ''] = words
  if (words.length !== 3 || like !== 'like') return E.left('expected: add NEW_HOST like HOST')
  const map = mapOf(copy)
  const { crush } = map
  const bucket = bucketOf(crush, itemIdOfName(crush, model) ?? 0)
  if (bucket === undefined || bucket.items.length === 0 || bucket.items.some((item) => item < 0))
    return E.left(`${model} is not a CRUSH bucket that holds only OSDs; \`osd tree\` lists the hosts`)
  if (itemIdOfName(crush, name) !== undefined) return E.left(`${name} exists already`)
  const ids: number[] = []
  for (let id = 0; ids.length < Math.min(osdsMax, bucket.items.length); id++)
    if (!osdExists(map, id)) ids.push(id)
  const type = crush.typeNames.get(bucket.type) ?? ''
  const args = [[type, name], ...locationMap(crush, bucket.id)].map((pair) => pair.join('='))
  const epochs: readonly (readonly CommandJson[])[] = [
    ids.map(() => ({ prefix: 'osd create' })),
    bucket.items.slice(0, ids.length).flatMap((item, i) => {
      const deviceClass = classOfItem(crush, item)
      return deviceClass === undefined
        ? []
        : [{ prefix: 'osd crush set-device-class', class: deviceClass, ids: [String(ids[i])] }]
    }),
    ids.map((id, i) => ({ prefix: 'osd crush add', id, weight: itemWeight(bucket, i) / WEIGHT_ONE, args })),
  ]
  let next = copy
  for (const commands of epochs) {
    const stepResult = withCommands(next, commands)
    if (stepResult.reply.code < 0) return E.right(stepResult)
    next = stepResult.copy
  }
  const text = `added ${type} ${name} with ${printOsdCount(ids)}: ${ids.join(', ')}`
  return E.right({ copy: markUp(next, ids).copy, reply: done(text) })
}

/** The manager forwards these commands to the monitor, if it finds no data on the OSD. */
const FORWARDED_COMMANDS = ['osd purge', 'osd destroy']

const commandTable = memoizeByValue((release: number) =>
  [...monCommands(release), ...mgrCommands(release)].map(({ signature, perms }) => ({
    signature,
    perms,
    prefix: parseSignature(signature).prefix,
  })),
)

const commandsStarting = (release: number, words: readonly string[]) => {
  const line = `${words.join(' ')} `
  return commandTable(release).filter(({ prefix }) => line.startsWith(prefix) && line[prefix.length] === ' ')
}

const NOT_REHEARSED = "only the monitors' commands on OSDs, pools, PGs and CRUSH can be rehearsed"

export const parseStepCommand = (
  release: number,
  words: readonly string[],
): E.Either<string, CommandJson> => {
  const json = commandOfArgv(
    commandsStarting(release, words).map(({ signature }) => signature),
    words,
  )
  if (E.isLeft(json)) return E.left(`${json.left} (release ${releaseName(release)})`)
  const { prefix, id } = json.right
  const text = String(prefix)
  if (FORWARDED_COMMANDS.includes(text))
    return E.right({ prefix: `${text}-actual`, id, yes_i_really_mean_it: true })
  const isOsdmapCommand = monCommands(release).some(
    (known) =>
      isRehearsable(known) && (known.signature === text || known.signature.startsWith(`${text} name=`)),
  )
  const hint = text === 'config set' ? '; --set NAME=VALUE supplies an option that the prediction uses' : ''
  return isOsdmapCommand ? json : E.left(NOT_REHEARSED + hint)
}

/** Moves pg_num and pgp_num to their targets, as the manager would, in the pools whose targets differ from those in `before`. */
const withTargetsReached = (before: OsdMap, copy: Context): Context => {
  const changedPools = [...mapOf(copy).pools].flatMap(([id, { pgNumTarget, pgpNumTarget }]) => {
    const old = before.pools.get(id)
    return old?.pgNumTarget === pgNumTarget && old.pgpNumTarget === pgpNumTarget ? [] : [id]
  })
  const step = (from: Context, pgNumOf: (pool: Pool) => number): Context => {
    const newPools = new Map<bigint, Pool>()
    for (const [id, pool] of mapOf(from).pools) {
      const { pgNumTarget: pgNumPending } = pool
      const [pgNum, pgpNum] = [pgNumOf(pool), Math.min(pool.pgpNumTarget, pgNumPending)]
      if (changedPools.includes(id) && (pgNum !== pool.pgNum || pgpNum !== pool.pgpNum))
        newPools.set(id, { ...pool, pgNum, pgNumPending, pgpNum })
    }
    return newPools.size === 0 ? from : commitIncremental(from, { newPools })
  }
  // The epoch that announces a merge removes the upmaps of the PGs that take part.
  const withMergeAnnounced = step(copy, (pool) => Math.max(pool.pgNum, pool.pgNumTarget))
  return step(withMergeAnnounced, (pool) => pool.pgNumTarget)
}

export const skipped = (copy: Context, ...findings: readonly Finding[]): StepOutcome => ({
  copy,
  reply: done('not rehearsed'),
  findings,
})

/** Passes over a command that cannot be rehearsed: if it is harmless, or in a runbook with a doubt. Errors: `why`, for all others. */
const withSkippedStep = (
  copy: Context,
  words: readonly string[],
  why: string,
  isInRunbook: boolean,
): E.Either<string, StepOutcome> => {
  const isKnown = why.startsWith(NOT_REHEARSED)
  if (isHarmlessCommand(words) || (isKnown && onlyReads(copy, words))) return E.right(skipped(copy))
  if (!isInRunbook || !(isKnown || isModuleCommand(words))) return E.left(why)
  const remedy =
    words[0] === 'config'
      ? REMEDY.trial
      : 'replace it by its effect, such as `down HOST`, `out HOST` and `wait`, or remove it'
  return E.right(skipped(copy, doubt(`\`${words.slice(0, 2).join(' ')}\` cannot be rehearsed`, remedy)))
}

const onlyReads = (copy: Context, words: readonly string[]): boolean => {
  const commands = commandsStarting(copy.release, words)
  return commands.length > 0 && commands.every(({ perms }) => !perms.includes('w'))
}

/** For a line of a runbook that is either a comment, or a command after root's prompt. */
const withAmbiguousLine = (copy: Context, [program, ...words]: readonly string[]): StepOutcome =>
  program === 'ceph' && (words.join() === '-s' || isHarmlessCommand(words) || onlyReads(copy, words))
    ? skipped(copy)
    : skipped(
        copy,
        doubt(
          `\`# ${[program, ...words.slice(0, 3)].join(' ')}\` may be a comment, or a command after root's prompt`,
          'remove the `#` if it is a command, or write `##` if it is a comment',
          'prompt',
        ),
      )

const withCommand = (
  copy: Context,
  json: CommandJson,
  words: readonly string[],
  input: Buffer,
): E.Either<string, StepOutcome> => {
  const takesCrush =
    ['osd setcrushmap', 'osd crush set'].includes(String(json['prefix'])) && json['id'] === undefined
  if (takesCrush && input.length === 0) return E.left('it needs a CRUSH map, but -i FILE is missing or empty')
  const data =
    takesCrush && isCrushText(input)
      ? E.map(crushMapBytes)(compileCrushText(input.toString(), copy.release >= SINCE.rulesForAnySize))
      : E.right(input)
  if (E.isLeft(data)) return E.left(`the text of -i does not compile: ${data.left}`)
  const { copy: next, reply } = withCommands(copy, [json], data.right)
  if (reply.code < 0 && isHarmlessCommand(words)) return E.right(skipped(copy))
  if (reply.code < 0 && isOwnRefusal(copy.release, String(json['prefix']), reply.text))
    return E.right(
      skipped(
        copy,
        doubt(
          `Ceph's monitor accepts a command that Monclave's refuses as unsafe: ${reply.text}`,
          'leave it out',
        ),
      ),
    )
  return E.right({ copy: withTargetsReached(mapOf(copy), next), reply, commands: [json] })
}

/** What a step needs besides its words. */
export interface StepContext {
  readonly copy: Context
  readonly power: Power
  readonly input: Buffer
  readonly isInRunbook: boolean
}

/** Runs one step. Errors: a message if the arguments are not a valid step. A command that the monitor refuses yields a reply instead. */
export const withStep = (
  { copy, power, input, isInRunbook }: StepContext,
  words: readonly string[],
): E.Either<string, StepOutcome> => {
  const [verb = '', ...rest] = words
  const map = mapOf(copy)
  if (verb === '#' && isInRunbook) return E.right(withAmbiguousLine(copy, rest))
  if (verb === 'wait')
    return rest.length > 0
      ? E.left('`wait` takes no arguments; it waits until all PGs are active+clean')
      : E.right({ copy: withDownOsdsOut(copy), reply: done(), waitsFor: 'all' })
  if (verb === 'add')
    return E.flatMap(withHost(copy, rest, 1), (first) =>
      E.map((all: StepResult) => ({ ...all, firstBoot: mapOf(first.copy) }))(withHost(copy, rest)),
    )
  if (verb === 'down' || verb === 'up')
    return E.map((target: Target) => (verb === 'down' ? withDown : withUp)(copy, power, target))(
      targetOf(power, map, rest),
    )
  if (verb === 'out' || verb === 'in')
    return E.map((osds: readonly number[]) =>
      withCommands(copy, [{ prefix: `osd ${verb}`, ids: osds.map(String) }]),
    )(osdsNamed(map, rest))
  const json = parseStepCommand(copy.release, words)
  return E.isRight(json)
    ? withCommand(copy, json.right, words, input)
    : (withOrchestratorStep(copy, power, words) ?? withSkippedStep(copy, words, json.left, isInRunbook))
}
