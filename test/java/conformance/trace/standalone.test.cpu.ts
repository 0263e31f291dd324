/** spec/TraceMonEffects.tla runs with TLC alone, on the files that its configuration names. */
import assert from 'node:assert/strict'
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '../../../../conformance/tlc/fetch-tla2tools.ts'
import { SPEC } from '../../../../conformance/tlc/manifest.ts'
import { runTlc } from '../../../../conformance/tlc/tlc.ts'
import { tlaRecord, tlaTuple } from '../../../../conformance/trace/tla.ts'

const MODULE = 'TraceMonEffects'
const LIFE = '../traces/life'

const toTla = (json: unknown): string => {
  if (Array.isArray(json)) return tlaTuple(json.map(toTla))
  if (typeof json === 'boolean') return String(json).toUpperCase()
  if (typeof json !== 'object' || json === null) return JSON.stringify(json)
  const fields = Object.entries(json).map(([name, value]) => [name, toTla(value)] as const)
  return fields.length === 0 ? tlaTuple([]) : tlaRecord(Object.fromEntries(fields))
}

const linesOf = (path: string): readonly unknown[] =>
  readFileSync(join(SPEC, path), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line))

/** A substitute for the module Json, which the pinned release of TLC lacks. It knows only these files. */
const jsonModule = (paths: readonly string[]): string =>
  [
    '---- MODULE Json ----',
    'LOCAL INSTANCE Integers',
    ...paths.map((path, at) => `JsonFile${at} == ${toTla(linesOf(path))}`),
    `ndJsonDeserialize(path) == CASE ${paths.map((path, at) => `path = "${path}" -> JsonFile${at}`).join(' [] ')}`,
    '====\n',
  ].join('\n')

describe(`${MODULE} without the command check-traces`, () => {
  it('takes every line of the recorded life of a cluster', async function () {
    this.timeout(0) // Bounded by the trace.
    if (E.isLeft(await tla2toolsJar())) this.skip()
    const names = readdirSync(join(SPEC, LIFE)).filter((name) => name.endsWith('.effects.ndjson'))
    const directory = mkdtempSync(join(tmpdir(), 'monclave-effects-'))
    try {
      writeFileSync(join(directory, 'Json.tla'), jsonModule(names.map((name) => `${LIFE}/${name}`)))
      const module = join(directory, `${MODULE}.tla`)
      copyFileSync(join(SPEC, `${MODULE}.tla`), module)
      const run = await runTlc({
        module,
        config: join(SPEC, `${MODULE}.cfg`),
        library: SPEC,
        workerCount: 1,
        isSmall: true,
        countsActions: false,
      })
      if (E.isLeft(run)) assert.fail(run.left)
      assert.deepEqual(run.right.verdict, { _tag: 'Ok' })
      assert.ok(run.right.printed.has('all lines taken'))
    } finally {
      rmSync(directory, { recursive: true })
    }
  })
})
