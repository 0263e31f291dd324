/** Chooses the action for the words of a step. */
import * as E from 'fp-ts/lib/Either.js'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { mapOf } from '../copy.ts'
import { isNew } from '../power.ts'
import { osdsNamed, withStep } from '../step.ts'
import { type Action, cannotTell, disable, sequence, step, untilSafeToDestroy } from './action.ts'
import { hostAction, isHostProgram } from './host-programs.ts'
import { orchestratorAction, removeDrained } from './orchestrator.ts'

/** Begins the step for a sentence in a runbook. */
export const PROSE = '##'
/** Begins the step for a loop around `osd safe-to-destroy`; the names of OSDs or buckets follow. */
export const UNTIL_SAFE = 'until-safe-to-destroy'

/** A step as its user would recognize it. */
export const printStep = ([first = '', ...rest]: readonly string[]): string =>
  (first === UNTIL_SAFE ? ['until ceph osd safe-to-destroy', ...rest] : [first, ...rest]).join(' ')

const proseAction = (words: readonly string[]): Action =>
  cannotTell(
    `\`${words.slice(0, 6).join(' ')}\` is no known command, and was not judged`,
    'write the whole command on a line of its own, such as `ceph osd set noout` or `wait`, or write `##` before a remark',
  )

/** For the commands that remove the key of an OSD, or create that of a new OSD. */
const keyAction = (words: readonly string[]): Action | undefined => {
  const [, command, id] = /^auth (del|rm|add|get-or-create) osd\.(\d+)(?: |$)/.exec(words.join(' ')) ?? []
  if (id === undefined) return undefined
  return sequence(({ copy, power }) => {
    const [map, osd] = [mapOf(copy), Number(id)]
    if (command !== 'del' && command !== 'rm') return isNew(power.first, map, osd) ? [] : [step(...words)]
    return osdIsUp(map, osd)
      ? [
          cannotTell(
            `osd.${osd} loses its key while it runs, and fails when its tickets expire`,
            `write \`down osd.${osd}\` before it`,
          ),
        ]
      : [disable([osd])]
  })
}

/** Whether the words are no arguments of `ceph`, so that `-i` and the like have another meaning. */
export const isForeignStep = ([first = '']: readonly string[]): boolean =>
  ['#', PROSE, 'ssh'].includes(first) || isHostProgram(first)

export const actionOfStep = (words: readonly string[]): Action => {
  const [first = '', ...rest] = words
  if (first === PROSE) return proseAction(rest)
  if (first === UNTIL_SAFE) return ({ copy }) => E.map(untilSafeToDestroy)(osdsNamed(mapOf(copy), rest))
  if (first === 'wait') return sequence(() => [step(...words), removeDrained])
  if (first === 'ssh' && isHostProgram(rest[1] ?? '')) return hostAction(rest.slice(1), rest[0])
  if (isHostProgram(first)) return hostAction(words, undefined)
  return (
    (first === 'orch' ? orchestratorAction(rest) : keyAction(words)) ??
    ((context) => withStep(context, words))
  )
}
