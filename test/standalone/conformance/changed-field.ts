/** Changes one field of a stored trace, and says what a refusal of the copy lacks. */
import { cpSync, mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { EXIT } from '#conformance/cli/check-result.ts'
import { checkTraces } from '#conformance/cli/check-traces.ts'
import { corruptionsOf } from '#conformance/trace/effect/sweep.ts'
import { fieldsOf } from '#conformance/trace/tla.ts'
import { Random } from '#tools/harness/random.ts'

/** Fields that say which line this is; and inputs that no other line repeats, so that only a consequence can be refused. */
const EXEMPT = /^(node|n|machine|action|op|store\..*|monmap\.ranks\.length)$/

/** The innermost name of the field that differs, and its two values. */
const differenceOf = (old: unknown, changed: unknown, name = ''): readonly unknown[] => {
  if (typeof old !== 'object') return [name, old, changed]
  const [before, after] = [fieldsOf(old), fieldsOf(changed)]
  const key =
    Object.keys(before).find((one) => JSON.stringify(before[one]) !== JSON.stringify(after[one])) ?? ''
  return key in after ? differenceOf(before[key], after[key], /^\d+$/.test(key) ? name : key) : [name]
}

/** Undefined if the copy is not refused: test/java/conformance/trace/sweep.test.ts lists the fields that no check reads. */
export const problemsOfRefusal = async (
  seed: number,
  tlc: boolean,
): Promise<readonly string[] | undefined> => {
  const random = new Random(seed)
  using copy = mkdtempDisposableSync(join(tmpdir(), 'changed-field-'))
  const run = random.pick(['follower', 'leader-and-peon-killed'])
  cpSync(join('traces', run), copy.path, { recursive: true })
  const file = random.pick(readdirSync(copy.path).filter((name) => tlc || name.includes('.trace.')))
  const lines = readFileSync(join(copy.path, file), 'utf8').split('\n')
  const at = random.below(lines.length - 1)
  const line: unknown = JSON.parse(lines[at] ?? '')
  const [field, changed] = random.pick([...corruptionsOf(line, [])].filter(([name]) => !EXEMPT.test(name)))
  writeFileSync(join(copy.path, file), lines.with(at, JSON.stringify(changed)).join('\n'))
  const said: string[] = []
  const code = await checkTraces(copy.path, (text) => said.push(text), {
    tlc,
    out: join(copy.path, 'page.html'),
  })
  // The same holds for the versions that a store sync has copied.
  if (String(fieldsOf(line)['action']).startsWith('Store') && field.startsWith('after.')) return undefined
  if (E.isLeft(code)) return [code.left]
  if (code.right !== EXIT.violates) return undefined
  const place = `${file}:${at + 1}`
  const text = said
    .flatMap((one) => one.split('\n'))
    .filter((one) => new RegExp(`${place}\\b`).test(one) && !one.includes('also stopped'))
    .join('\n')
  return [place, ...differenceOf(line, changed)]
    .filter((part) => !text.toLowerCase().includes(String(part).toLowerCase()))
    .map(
      (part) =>
        `seed ${seed}, ${run}/${place}, ${field}: '${String(part)}' is not in: ${text || said.slice(3).join('\n')}`,
    )
}
