/**
 * Checks that `step` is a pure function: it returns the same result twice, the second time without memos, and its state holds no running
 * work.
 */
import assert from 'node:assert/strict'
import { types } from 'node:util'
import { BTree } from '#base/btree.ts'
import { Memo } from '#base/memo.ts'
import { Options } from '#ceph/config/options.ts'
import { printLogText } from '#monitor/core/effect.ts'
import type { MonitorEvent } from '#monitor/core/event.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { step } from '#monitor/step.ts'

/** The contents of an object, without its caches and its layout in memory. */
const partsOf = (value: object): readonly (readonly [string, unknown])[] => {
  if (value instanceof Options) return [['values', value.values]]
  if (value instanceof BTree) return Object.entries(value.toArray())
  return Object.entries(Symbol.iterator in value ? [...(value as Iterable<unknown>)] : value)
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null

/** The path of the first difference. What both share is not looked into. */
const difference = (a: unknown, b: unknown): string | undefined => {
  if (Object.is(a, b)) return undefined
  if (!isObject(a) || !isObject(b) || types.isGeneratorObject(a)) return ''
  if (Buffer.isBuffer(a)) return Buffer.isBuffer(b) && a.equals(b) ? undefined : ''
  const [ours, theirs] = [new Map(partsOf(a)), new Map(partsOf(b))]
  for (const name of new Set([...ours.keys(), ...theirs.keys()])) {
    const path = difference(ours.get(name), theirs.get(name))
    if (path !== undefined) return `.${name}${path}`
  }
  return undefined
}

export const assertPure = (run: typeof step, before: MonitorState, event: MonitorEvent): void => {
  const outcome = (): object => {
    const [state, effects] = run(before, event)
    const shown = effects.map((effect) =>
      effect._tag === 'Log' ? printLogText(effect.text) : effect._tag === 'StartJob' ? effect.job : effect,
    )
    return { state, effects: shown }
  }
  const first = outcome()
  Memo.clear()
  const path = difference(first, outcome())
  assert.ok(path === undefined, `the step of ${event._tag} is not pure: it differs in ${path}`)
}

/** `step`, of which one call in `period` is checked. */
export const sampledStep = (disk: { wait: boolean }, period = Infinity): typeof step => {
  let count = 0
  return (state, event) => {
    const stepped = step(state, event)
    if (++count % period !== 0) return stepped
    disk.wait = true
    assertPure(step, state, event)
    return stepped
  }
}
