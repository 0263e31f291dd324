/** Reads the traces of effects of one run, and refuses a run whose evidence is incomplete. */
import { readFile } from 'node:fs/promises'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { describeSystemError } from '../../src/node/os/system-error.ts'
import { effectsPathOf } from '../../src/trace/effect.ts'

/** The fields that are needed here; spec/TraceMonEffects.tla interprets the others. */
export const EffectLine = t.intersection([
  t.type({ node: t.string, n: t.number, action: t.string }),
  t.partial({
    clock: t.string,
    time: t.tuple([t.number, t.number]),
    wall: t.tuple([t.number, t.number]),
    steps: t.number,
    gap: t.string,
    quorum: t.array(t.string),
    isWrite: t.boolean,
    version: t.number,
    numbers: t.record(t.string, t.number),
  }),
  t.UnknownRecord,
])
export type EffectLine = t.TypeOf<typeof EffectLine>

/** The lines of each monitor, by name. */
export type Effects = ReadonlyMap<string, readonly EffectLine[]>

/** A last line without a newline was cut short by a crash, and is skipped. */
const parseEffects = (name: string, text: string): E.Either<string, readonly EffectLine[]> => {
  const lines: EffectLine[] = []
  for (const [at, lineText] of text.split('\n').slice(0, -1).entries()) {
    const json = E.tryCatch((): unknown => JSON.parse(lineText), String)
    if (E.isLeft(json) || !EffectLine.is(json.right) || json.right.node !== name)
      return E.left(`${at + 1}: not an effect of mon.${name}`)
    const expected = json.right.action === 'Start' ? 0 : (lines.at(-1)?.n ?? NaN) + 1
    if (json.right.n !== expected) return E.left(`${at + 1}: lines are missing before this one`)
    lines.push(json.right)
  }
  return E.right(lines)
}

/** Reads the effects beside the traces at `tracePaths`. Errors: a message about the first file that is missing or damaged. */
export const readEffects = async (
  tracePaths: ReadonlyMap<string, string>,
): Promise<E.Either<string, Effects>> => {
  const effects = new Map<string, readonly EffectLine[]>()
  for (const [name, tracePath] of tracePaths) {
    const path = effectsPathOf(tracePath) ?? tracePath
    const lines = await readFile(path, 'utf8').then(
      (text) => parseEffects(name, text),
      (error: unknown) => E.left(` ${describeSystemError(error)}`),
    )
    if (E.isLeft(lines)) return E.left(`${path}:${lines.left}`)
    effects.set(name, lines.right)
  }
  return E.right(effects)
}

/** Why the effects cannot be checked, if they cannot. `lastCommitted` is the newest version in the traces of the handlers. */
export const missingEvidence = (effects: Effects, lastCommitted: number): string | undefined => {
  const all = [...effects.values()].flat()
  const late = [...effects].find(([, [first]]) => first?.numbers?.['lastCommitted'] !== 0)
  if (late !== undefined) return `the effects of mon.${late[0]} do not begin with its first start`
  if (new Set(all.flatMap(({ clock }) => clock ?? [])).size > 1)
    return 'the monitors have not run on one machine without a reboot, so their effects cannot be ordered'
  const untraced = all.flatMap(({ quorum }) => quorum ?? []).find((name) => !effects.has(name))
  if (untraced !== undefined) return `mon.${untraced} was in a quorum, but has no trace`
  const newest = all.reduce(
    (max, { action, version = 0 }) => (action === 'Commit' ? Math.max(max, version) : max),
    0,
  )
  return newest === 0 || newest < lastCommitted
    ? `the effects have ${newest} commits, and the traces of the handlers ${lastCommitted}`
    : undefined
}
