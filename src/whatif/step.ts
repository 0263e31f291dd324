/** One step of `monclave whatif`: a Ceph command; `down`, `up`, `out` or `in` for OSDs and CRUSH buckets; or `add` for a new host. */
import * as E from 'fp-ts/lib/Either.js'
import { memoizeByValue } from '../base/memo.ts'
import { NO_ADDRS } from '../codec/type/packed-addrs.ts'
import { releaseName } from '../codec/type/release.ts'
import { crushMapBytes } from '../map/crush/codec.ts'
import { bucketOf, itemWeight, WEIGHT_ONE } from '../map/crush/crush-map.ts'
import { devicesUnder, itemIdOfName, locationMap } from '../map/crush/location.ts'
import { classOfItem } from '../map/crush/tree.ts'
import { OSD_STATE, OSD_WEIGHT_IN } from '../map/osd-map/constant.ts'
import { osdExists, osdIsDestroyed, osdIsUp, type OsdMap, osdOf } from '../map/osd-map/osd-map.ts'
import type { Pool } from '../map/osd-map/pool.ts'
import { SINCE } from '../map/release-rule.ts'
import { monCommands } from '../monitor/command/registry.ts'
import { commandOfArgv } from '../service/command-argv.ts'
import { parseSignature } from '../service/command-signature.ts'
import type { Context } from '../service/contract.ts'
import { mgrCommands } from '../service/mgr/command-table.ts'
import { canMarkIn, canMarkUp } from '../service/osdmap/osd/may-mark.ts'
import { done } from '../service/reply.ts'
import { type StepResult, type CommandJson, mapOf, withCommands, commitIncremental } from './copy.ts'
import { compileCrushText, isCrushText } from './input/crush-text.ts'
import { doubt, type Finding } from './verdict/finding.ts'

/** The result of a step, with what its verdict needs besides the new map. */
export interface StepOutcome extends StepResult {
  readonly commands?: readonly CommandJson[]
  /** For `down` and `up`, which stop and start processes: the buckets whose machines are switched off or on. */
  readonly switched?: { readonly isOff: boolean; readonly buckets: readonly number[] }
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

const osdsNamed = (map: OsdMap, names: readonly string[]): E.Either<string, readonly number[]> => {
  if (names.length === 0) return E.left('name an OSD or a CRUSH bucket, such as osd.3, a host or a rack')
  const osds = new Set<number>()
  for (const name of names) {
    const idText = /^(?:osd\.)?(\d+)$/.exec(name)?.[1]
    const id = itemIdOfName(map.crush, name) ?? (idText === undefined ? undefined : Number(idText))
    if (id === undefined || (id >= 0 && !osdExists(map, id)))
      return E.left(`there is no OSD or CRUSH bucket ${name}; \`osd tree\` lists them`)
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
    ({ service, signature }) =>
      service === 'osdmap' && (signature === text || signature.startsWith(`${text} name=`)),
  )
  const hint = text === 'config set' ? '; --set NAME=VALUE changes an option of the monitors' : ''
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

/** Commands of manager modules, which the command table lacks. */
const MODULE_COMMANDS = ['balancer', 'orch', 'cephadm', 'crash', 'progress', 'tell']
const HARMLESS_MODULE_COMMAND = /^(?:balancer (?:on|off|status|eval)|orch (?:ps|ls|status)|crash ls)(?: |$)/

/** For a runbook: passes over a command that cannot be rehearsed, with a doubt unless it is harmless. Errors: `why`, for invalid steps. */
export const withSkippedStep = (
  copy: Context,
  words: readonly string[],
  why: string,
): E.Either<string, StepOutcome> => {
  const isKnown = why.startsWith(NOT_REHEARSED)
  if (!isKnown && !MODULE_COMMANDS.includes(words[0] ?? '')) return E.left(why)
  const isHarmless = isKnown
    ? commandsStarting(copy.release, words).every(({ perms }) => !perms.includes('w'))
    : HARMLESS_MODULE_COMMAND.test(words.join(' '))
  const findings = isHarmless
    ? []
    : [
        doubt(
          `\`${words.slice(0, 2).join(' ')}\` cannot be rehearsed`,
          'replace it by its effect, such as `down HOST` or --set NAME=VALUE, or remove it',
        ),
      ]
  return E.right({ copy, reply: done('not rehearsed'), findings })
}

/** Runs one step. Errors: a message if the arguments are not a valid step. A command that the monitor refuses yields a reply instead. */
export const withStep = (
  copy: Context,
  words: readonly string[],
  input: Buffer,
): E.Either<string, StepOutcome> => {
  const [verb = '', ...rest] = words
  const map = mapOf(copy)
  if (verb === 'add')
    return E.flatMap(withHost(copy, rest, 1), (first) =>
      E.map((all: StepResult) => ({ ...all, firstBoot: mapOf(first.copy) }))(withHost(copy, rest)),
    )
  if (['down', 'up', 'out', 'in'].includes(verb))
    return E.map((osds: readonly number[]): StepOutcome => {
      const result =
        verb === 'up'
          ? markUp(copy, osds)
          : withCommands(copy, [{ prefix: `osd ${verb}`, ids: osds.map(String) }])
      const buckets = rest.map((name) => itemIdOfName(map.crush, name) ?? 0).filter((id) => id < 0)
      return verb === 'down' || verb === 'up'
        ? { ...result, switched: { isOff: verb === 'down', buckets } }
        : result
    })(osdsNamed(map, rest))
  return E.flatMap(parseStepCommand(copy.release, words), (json) => {
    const isText = ['osd setcrushmap', 'osd crush set'].includes(String(json['prefix'])) && isCrushText(input)
    const data = isText
      ? E.map(crushMapBytes)(compileCrushText(input.toString(), copy.release >= SINCE.rulesForAnySize))
      : E.right(input)
    if (E.isLeft(data)) return E.left(`the text of -i does not compile: ${data.left}`)
    const stepResult = withCommands(copy, [json], data.right)
    return E.right({
      copy: withTargetsReached(map, stepResult.copy),
      reply: stepResult.reply,
      commands: [json],
    })
  })
}
