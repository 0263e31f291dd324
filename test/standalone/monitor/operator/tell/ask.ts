/** Runs commands to one monitor, with only the part of its state that they read. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { type Stamp } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { Turn } from '#monitor/core/turn.ts'
import { findTell } from '#monitor/operator/tell/commands.ts'
import type { TellTurn } from '#monitor/operator/tell/tell-command.ts'
import { parsedCommand } from '#tools/harness/service/command-of.ts'
import { replyOf } from '#tools/harness/service/completed.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

export const turnOf = (state: object, at: number | Stamp = 0): TellTurn =>
  new Turn({ config: {}, ...state } as MonitorState, typeof at === 'number' ? stampAt(at) : at)

export type Said = readonly [code: number, text: string, data: string]

export const ask = (turn: TellTurn, prefix: string, args: Readonly<Record<string, unknown>> = {}): Said => {
  const found = findTell(parsedCommand({ prefix, format: 'json', ...args }), RELEASE.tentacle)
  const told = E.isLeft(found) ? found.left : found.right.definition.run(turn, found.right.command)
  assert.ok(!('after' in told), `${prefix} is answered later`)
  const { code, text, data } = replyOf(turn.state, told)
  return [code, text, data.toString()]
}

/** The names of the effects and tasks that a command has requested. */
export const orderedBy = (turn: TellTurn): readonly string[] =>
  turn.effects.map((effect) =>
    effect._tag === 'Maintain' && typeof effect.task === 'string' ? effect.task : effect._tag,
  )
