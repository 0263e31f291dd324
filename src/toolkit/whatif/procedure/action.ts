/**
 * A step such as `orch osd rm 3` stands for several changes, and the cluster is judged after each. An action makes one change, or
 * returns further actions. It runs when those before it are judged, so it can depend on their result.
 */
import * as E from 'fp-ts/lib/Either.js'
import { osdIsUp } from '#ceph/map/osd-map/osd-map.ts'
import { done } from '#service/command/reply.ts'
import { type CommandJson, mapOf, withCommands, withDownOsdsOut } from '../copy.ts'
import { truncatedList } from '../name-list.ts'
import type { Power } from '../power.ts'
import { skipped, type StepContext, type StepOutcome, withStep } from '../step.ts'
import { doubt } from '../verdict/finding.ts'

export interface ActionContext extends StepContext {
  /** Whether the OSD has no copy of any PG, and gets none. */
  readonly isEmpty: (osd: number) => boolean
}

/** Errors: a message for an invalid step. */
export type Action = (context: ActionContext) => E.Either<string, StepOutcome | readonly Action[]>

export const sequence =
  (plan: (context: ActionContext) => readonly Action[]): Action =>
  (context) =>
    E.right(plan(context))

export const step =
  (...words: readonly string[]): Action =>
  (context) =>
    withStep(context, words)

/** `down` or `up` for any number of OSDs. */
export const switchOsds = (verb: 'down' | 'up', osds: readonly number[]): Action =>
  sequence(() => (osds.length === 0 ? [] : [step(verb, ...osds.map((osd) => `osd.${osd}`))]))

/** The commands share an epoch. */
export const commands =
  (all: readonly CommandJson[]): Action =>
  ({ copy }) => {
    const { replies, reply, copy: next } = withCommands(copy, all)
    return E.right({
      copy: next,
      reply: reply.code < 0 ? reply : done(replies.map(({ text }) => text.trim()).join('; ')),
    })
  }

export const changePower =
  (change: (power: Power) => Partial<Power>): Action =>
  ({ copy, power }) =>
    E.right({ copy, reply: done(), power: { ...power, ...change(power) } })

/** Keeps OSDs from starting again. */
export const disable = (osds: readonly number[]): Action =>
  changePower(({ disabled }) => ({ disabled: [...disabled, ...osds] }))

/** Adds a sentence to the output, without an effect on the verdict. */
export const caveat =
  (text: string): Action =>
  ({ copy }) =>
    E.right({ copy, reply: done(), caveat: text })

export const cannotTell =
  (reason: string, remedy: string): Action =>
  ({ copy }) =>
    E.right(skipped(copy, doubt(reason, remedy)))

/**
 * Waits until `osd safe-to-destroy` succeeds. For running OSDs, that says nothing about the PGs of others. An OSD that is down needs
 * all PGs to be active+clean.
 *
 * Source: ceph src/mgr/DaemonServer.cc, the command `osd safe-to-destroy`.
 */
export const untilSafeToDestroy = (osds: readonly number[]): readonly Action[] => [
  ({ copy }) =>
    E.right({
      copy: withDownOsdsOut(copy),
      reply: done(),
      waitsFor: osds.every((osd) => osdIsUp(mapOf(copy), osd)) ? osds : 'all',
    }),
  sequence(({ isEmpty }) => {
    const names = osds.flatMap((osd) => (isEmpty(osd) ? [] : `osd.${osd}`))
    return names.length === 0
      ? []
      : [
          cannotTell(
            `\`safe-to-destroy\` never succeeds, because PGs stay on ${truncatedList(names)}`,
            'mark the OSDs out, and make sure that others can take their PGs',
          ),
        ]
  }),
]
