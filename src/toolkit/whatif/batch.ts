/**
 * Runs long sequences of upmap and weight commands, as balancers print them, in one epoch. Upmaps of different PGs are independent, so
 * judging them together loses nothing. Weights are combined only where mapping all PGs after each of them would take minutes.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parsePgKey } from '#ceph/codec/type/pg-key.ts'
import { WEIGHT_ONE } from '#ceph/map/crush/crush-map.ts'
import { itemIdOfName } from '#ceph/map/crush/location.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { type CommandJson, mapOf, withCommands } from './copy.ts'
import { crushWeightOf } from './fullness.ts'
import { sumOf } from './health.ts'
import { parseStepCommand, type StepOutcome } from './step.ts'
import { doubt } from './verdict/finding.ts'

/** Shorter sequences are judged step by step. */
const BATCH_STEPS_MIN = 20
/** The number of PG placements that a sequence of weights may cost if it is judged step by step. */
const PLACEMENTS_MAX = 500_000
/** While no weight changes by more than this factor, the maps between the first and the last of a sequence are similar to these two. */
const SMALL_FACTOR = 1.25

const UPMAP = /^osd (?:rm-)?pg-upmap(?:-items)?$/
const WEIGHT = /^osd (?:reweight|crush reweight|crush weight-set reweight-compat)$/

const isSmallChange = (map: OsdMap, { id, name, item, weight }: CommandJson): boolean => {
  const old =
    typeof id === 'number'
      ? (map.osds[id]?.weight ?? 0)
      : crushWeightOf(map, itemIdOfName(map.crush, String(name ?? item)) ?? Infinity)
  const next = Number(weight) * WEIGHT_ONE
  return next <= old * SMALL_FACTOR && old <= next * SMALL_FACTOR
}

/** The command of each step; undefined for the other kinds of steps. */
export const commandsOfSteps = (
  release: number,
  steps: readonly (readonly string[])[],
): readonly (CommandJson | undefined)[] =>
  steps.length < BATCH_STEPS_MIN
    ? []
    : steps.map((words) => E.getOrElseW(() => undefined)(parseStepCommand(release, words)))

/** Runs the sequence that begins at index `first`; undefined if that step has to run alone. */
export const withBatch = (
  copy: Context,
  all: readonly (CommandJson | undefined)[],
  first: number,
): (StepOutcome & { readonly replies: readonly CommandReply[] }) | undefined => {
  const map = mapOf(copy)
  const kind = [UPMAP, WEIGHT].find((pattern) => pattern.test(String(all[first]?.['prefix'])))
  const commands: CommandJson[] = []
  const pgs = new Set<unknown>()
  for (
    let command = all[first];
    command !== undefined && kind?.test(String(command['prefix'])) === true;
    command = all[first + commands.length]
  ) {
    if (kind === UPMAP && pgs.add(parsePgKey(String(command['pgid']))).size === commands.length) break
    commands.push(command)
  }
  const placements = commands.length * sumOf([...map.pools.values()], ({ pgNum }) => pgNum)
  if (commands.length < BATCH_STEPS_MIN || (kind === WEIGHT && placements <= PLACEMENTS_MAX)) return undefined
  const isUnchecked = kind === WEIGHT && !commands.every((command) => isSmallChange(map, command))
  const findings = isUnchecked
    ? [
        doubt(
          'a long sequence of large weight changes was judged only at its end',
          'pass --every-step, which takes longer',
        ),
      ]
    : []
  return { ...withCommands(copy, commands), commands, findings }
}
