/**
 * A plugin of mocha for the generators that tools/ci/test names. It fails them if, by V8's block coverage, they never reach some refusal or
 * some handler of failed I/O. So a new one needs a generator that causes it. V8 counts only in code that is compiled after this file has run.
 */
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { Session } from 'node:inspector/promises'
import { pathToFileURL } from 'node:url'

const REFUSAL = /return (false|undefined)|NoRoom/
const FAILURE = /throw |catch|E\.left|isLeft|fail|refus|lost|cannot|silent|NO_COOKIE|abandon|ReadError/i
/** V8 also counts the right operands of these operators. */
const OPERAND = /^(\?\.|\?\?|\|\||&&)/

/** Files, and what marks a branch in them: a word in its code, or earlier in its first line. */
const MARKED: readonly (readonly [files: string, mark: RegExp])[] = [
  ['src/service/{proposal/working,osdmap/join/*}.ts', REFUSAL],
  ['src/daemon/runtime.ts', FAILURE],
  ['src/toolkit/client/{mon-link,mon-session,peer-link}.ts', FAILURE],
  ['src/toolkit/backup/vault/{follow,source,write-queue,chain}.ts', FAILURE],
]

const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage', { detailed: true })

const unreachedIn = (file: string, mark: RegExp, scripts: readonly Profiler.ScriptCoverage[]): string[] => {
  const script = scripts.find(({ url }) => url === pathToFileURL(file).href)
  if (script === undefined) return [`${file} was not loaded`]
  const text = readFileSync(file, 'utf8')
  return script.functions
    .flatMap(({ ranges }) => ranges.filter(({ count }) => count === 0))
    .flatMap(({ startOffset, endOffset }) => {
      const before = text.slice(0, startOffset + text.slice(startOffset).search(/\S/))
      if (OPERAND.test(text.slice(before.length, endOffset))) return []
      const code = text.slice(before.lastIndexOf('\n') + 1, endOffset).trim()
      return mark.test(code) ? `${file}:${before.split('\n').length}: ${code.replace(/\n[^]*/, '')}` : []
    })
}

export const mochaHooks = {
  async afterAll(): Promise<void> {
    const { result } = await session.post('Profiler.takePreciseCoverage')
    session.disconnect()
    const unreached = MARKED.flatMap(([files, mark]) =>
      globSync(files).flatMap((file) => unreachedIn(file, mark, result)),
    )
    assert.ok(unreached.length === 0, `no test has reached ${unreached.join('\n  or ')}`)
  },
}
