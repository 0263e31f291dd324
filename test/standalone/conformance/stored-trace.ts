/** Copies of stored traces, in which a test may change a line. */
import assert from 'node:assert/strict'
import { cpSync, existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import { checkTraces } from '#conformance/cli/check-traces.ts'
import { fieldsOf } from '#conformance/trace/tla.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'

/**
 * Runs of three monitors in test/fixture/trace, each as JSON with the text of each file. In both, mon.a leads, is killed, returns and
 * leads again. `rotated` has `monclave_tracing_size = 1048576`, and the files of mon.a begin long after its return. `connectivity` has
 * that strategy, with scores that are fractions.
 */
export const PACKED_RUNS = ['rotated', 'connectivity']

export interface Edit {
  readonly run: string
  /** A file and a line number, as a refusal names them. */
  readonly place: string
  readonly from: string | RegExp
  readonly to: string
}

export const CHANGED_STATE: Edit = {
  run: 'connectivity',
  place: 'c.trace.ndjson:65',
  from: /(?<="after".*)"acceptedPn":"200"/,
  to: '"acceptedPn":"9200"',
}
export const CHANGED_BEGIN: Edit = {
  run: 'life',
  place: 'e.trace.ndjson:23',
  from: '"pn":"400"',
  to: '"pn":"4242"',
}
export const CHANGED_VICTORY: Edit = {
  run: 'life',
  place: 'd.trace.ndjson:8',
  from: '"epoch":10',
  to: '"epoch":12',
}

/** `run` is a directory in traces/, or one of PACKED_RUNS. */
export const copyOfRun = (run: string): ReturnType<typeof mkdtempDisposableSync> => {
  const copy = mkdtempDisposableSync(join(tmpdir(), `${run}-`))
  if (existsSync(join('traces', run))) cpSync(join('traces', run), copy.path, { recursive: true })
  else {
    const json = brotliDecompressSync(readFileSync(`test/fixture/trace/${run}.json.br`)).toString()
    for (const [name, text] of Object.entries(fieldsOf(JSON.parse(json))))
      writeFileSync(join(copy.path, name), String(text))
  }
  return copy
}

export const editedCopy = ({ run, place, from, to }: Edit): ReturnType<typeof copyOfRun> => {
  const copy = copyOfRun(run)
  const [file = '', number] = place.split(':')
  const lines = readFileSync(join(copy.path, file), 'utf8').split('\n')
  const at = Number(number) - 1
  const changed = lines[at]?.replace(from, to) ?? ''
  assert.notEqual(changed, lines[at])
  writeFileSync(join(copy.path, file), lines.with(at, changed).join('\n'))
  return copy
}

/** The exit code of `check-traces`, and its lines that name a place, without the directory. */
export const checkCopy = async (directory: string, tlc: boolean) => {
  const said: string[] = []
  const print = (text: string): number => said.push(...text.split('\n'))
  const code = getOrThrow(await checkTraces(directory, print, { tlc, out: join(directory, 'page.html') }))
  return {
    code,
    lines: said
      .filter((text) => /\.ndjson|cannot tell/.test(text))
      .map((text) => text.replaceAll(`${directory}/`, '')),
  }
}
