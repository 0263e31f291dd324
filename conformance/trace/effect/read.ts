/** Reads the traces of effects of one run. */
import { readFile } from 'node:fs/promises'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { effectsPathOf } from '#consensus/trace/effect.ts'
import { describeSystemError } from '#io/os/system-error.ts'

/** The fields that are needed here; spec/TraceMonProcess.tla interprets the others. */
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
