/**
 * Corrupts each field of each kind of line once, and removes one line of each kind, to find what TLC does not compare. A corruption is
 * named by its kind and field, such as `Send ACCEPT: pn`. All steps of a machine compare their states alike, so these are one kind.
 */
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { type Entry, isGap, isStep } from '../entry.ts'
import { windowsOf } from '../order.ts'
import { fieldsOf, items } from '../tla.ts'
import { FIRST_STATES, runWindows } from '../tlc.ts'
import type { Window } from '../translate.ts'
import { withChangedLines } from './corrupt.ts'
import type { Run } from './tlc-check.ts'

/** A copy is judged up to this many lines after the corrupted one. */
const LINES_AFTER = 80
/** The first lines have trusted states and assumed messages, so they are used only for kinds that no later line has. */
const OPENING_LINES = 60

/** These say which kind a line is, and whose. */
const NAMING = /^(node|machine|action|op|out\.\w+\.kind)$/

/** For each field in a JSON value: its path, and the value with that field changed. Items of lists are named by their `kind`. */
export function* corruptionsOf(
  value: unknown,
  path: readonly string[],
): Generator<readonly [string, unknown]> {
  const name = path.join('.')
  if (Array.isArray(value)) {
    const list = items(value)
    // A list in a list is a pair, without whose second item the line cannot be translated.
    if (list.length > 0 && !/\.\d$/.test(name)) yield [`${name}.length`, list.slice(0, -1)]
    for (const [at, item] of list.entries()) {
      const { kind } = fieldsOf(item)
      const step = typeof kind === 'string' ? kind : Math.min(at, 1).toString()
      for (const [field, changed] of corruptionsOf(item, [...path, step]))
        yield [field, list.with(at, changed)]
    }
  } else if (typeof value === 'object' && value !== null) {
    for (const [key, item] of Object.entries(fieldsOf(value))) {
      const step = path.at(-1) === 'versions' || /^\d+$/.test(key) ? 'any' : key
      for (const [field, changed] of corruptionsOf(item, [...path, step]))
        yield [field, { ...value, [key]: changed }]
    }
  } else if (typeof value === 'boolean') yield [name, !value]
  else if (typeof value === 'number') yield [name, value + 1]
  else if (typeof value === 'string')
    yield [name, /^\d+$/.test(value) ? String(Number(value) + 1) : `${value}x`]
}

const kindOf = (entry: Entry, field: string): string => {
  if (isStep(entry))
    return /^(before|after|received|n)\b/.test(field) ? entry.machine : `${entry.machine} ${entry.action}`
  if (isGap(entry) || /^(n|time|wall|steps|asked)\b/.test(field)) return 'effect'
  const { action, op, isWrite, numbers } = entry
  if (action === 'Write') return `Write ${Object.keys(numbers ?? {}).join()}`
  if (action === 'Send') return `Send ${String(op)}`
  return isWrite === undefined ? action : `${action} ${isWrite ? 'write' : 'read'}`
}

const firstWindow = async (run: Run, lines: number): Promise<Window> =>
  expectDefined((await windowsOf(run, lines).next()).value ?? undefined, 'a window')

/** Returns for each corruption whether it conforms. Errors: a message if TLC fails, or refuses the run itself. */
export const sweep = async (run: Run): Promise<E.Either<string, ReadonlyMap<string, boolean>>> => {
  const original = await firstWindow(run, Infinity)
  const positions = new Map(original.lines.map(({ of }, at) => [of, at]))
  const placed = [...run.values()].flatMap((entries) => {
    let at = 0
    return entries
      .filter((entry) => !isGap(entry))
      .map((entry) => ({ entry, at: (at = positions.get(entry) ?? at) }))
  })
  placed.sort((a, b) => Number(a.at < OPENING_LINES) - Number(b.at < OPENING_LINES) || a.at - b.at)
  const copies = new Map<string, Window>()
  for (const { entry, at } of placed)
    for (const [field, changed] of [['removed', undefined] as const, ...corruptionsOf(entry, [])]) {
      const name = `${kindOf(entry, field)}: ${field}`
      if (copies.has(name) || NAMING.test(field)) continue
      const instead = changed === undefined ? [] : [{ ...entry, ...fieldsOf(changed) }]
      const copy = withChangedLines(run, entry.node, (lines) =>
        lines.toSpliced(lines.indexOf(entry), 1, ...instead),
      )
      copies.set(name, await firstWindow(copy, at + LINES_AFTER))
    }
  const judged = await runWindows([original, ...copies.values()], FIRST_STATES)
  if (E.isLeft(judged)) return judged
  const { results } = judged.right
  if (results.get(0)?._tag !== 'Ended')
    return E.left(`the run does not conform: ${JSON.stringify(results.get(0))}`)
  return E.right(
    new Map([...copies.keys()].map((name, at) => [name, results.get(at + 1)?._tag !== 'Refused'])),
  )
}
