/** Style rules that no linter checks: sizes, names of files, and banned calls with what to use instead. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { projectFiles } from '#tools/harness/project-files.ts'
import MOCHA from '../../../.mocharc.json' with { type: 'json' }

const FILE_LINES_MAX = 400

const SOURCE = /^(src|test|conformance|spec|tools)\/.*\.(ts|mjs|cjs)$/

const files = projectFiles()
const sources = files
  .filter((path) => SOURCE.test(path))
  .map((path) => [path, readFileSync(path, 'utf8')] as const)

interface Ban {
  readonly pattern: RegExp
  readonly instead: string
  /** Files of src/ in which it is allowed. */
  readonly allowed: RegExp
}

const SHELL = /^src\/(io|daemon(?!\/replay|\/watch)|toolkit\/(cli|library))\//
const BANS: readonly Ban[] = [
  {
    pattern: /\bsetTimeout\(|\bsetInterval\(/,
    instead: 'daemon/timer.ts, or the scheduler of io/net/system.ts',
    // The store's adapter batches writes, and repeats calls that koffi refuses.
    allowed:
      /^src\/(io\/(os|download|admin|net\/system\.ts|rocksdb\/(rocks-kv|rocksdb-call)\.ts)|daemon(?!\/replay)|toolkit\/(cli|client|simulation|launch|library))\b/,
  },
  { pattern: /\bsetImmediate\(|\bqueueMicrotask\(/, instead: 'an effect', allowed: SHELL },
  {
    pattern: /\bnew Date\(\)/,
    instead: 'the `now` of the event',
    allowed: /^src\/(io\/os|daemon(?!\/replay|\/watch)|toolkit\/cli)\//,
  },
  {
    pattern: /\bprocess\.(env|argv|exit|hrtime|pid)\b/,
    instead: 'a parameter',
    allowed:
      /^src\/(io\/(os|download)|daemon(?!\/replay|\/watch)|toolkit\/(cli|client|launch|library|backup))\//,
  },
  {
    pattern: /\bthrow\s/,
    instead: 'a Left, or an assertion of base/assert.ts',
    // A step may read the store anywhere, and has no result when a read fails; users of the library expect exceptions.
    // A job passes on what its work has thrown. Backups, vaults and downloads reject promises, as their libraries do.
    // The recorder passes on the errors of reads that it notes.
    allowed:
      /^src\/(base\/assert|ceph\/store\/(read-error|long-range)|daemon\/replay\/tape|toolkit\/library\/map|io\/(download\/proxy|os\/replace-file)|(daemon|toolkit)\/backup\/[\w/-]+)\.ts$/,
  },
  { pattern: /\bkoffi\.(load|config)\(/, instead: 'io/os/ffi.ts', allowed: /^src\/io\/os\/ffi\.ts$/ },
  { pattern: /\bas any\b|: any\b|<any>/, instead: '`unknown` and a type guard', allowed: /^$/ },
  { pattern: /@ts-(ignore|nocheck|expect-error)/, instead: 'the correct type', allowed: /^$/ },
  { pattern: /\b(TODO|FIXME|XXX)\b/, instead: 'finished code', allowed: /^$/ },
]

const withoutComments = (text: string): string =>
  text
    .replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' '))
    .replace(/(^|\s)\/\/.*$/gm, '$1')

const offences = (ban: Ban): readonly string[] =>
  sources
    .filter(([path]) => path.startsWith('src/') && !ban.allowed.test(path))
    .flatMap(([path, text]) => {
      const code = /TODO|@ts/.test(ban.pattern.source) ? text : withoutComments(text)
      return code
        .split('\n')
        .flatMap((line, i) => (ban.pattern.test(line) ? [`${path}:${i + 1} ${line.trim()}`] : []))
    })

describe('the style of the project', () => {
  it(`no source file is longer than ${FILE_LINES_MAX} lines`, () => {
    const long = sources
      .map(([path, text]) => [path, text.split('\n').length - 1] as const)
      .filter(([, lines]) => lines > FILE_LINES_MAX)
    assert.deepEqual(long, [])
  })

  for (const ban of BANS)
    it(`${ban.pattern.source} is used only where it is allowed; use instead: ${ban.instead}`, () => {
      assert.deepEqual(offences(ban), [])
    })

  it('no test shortens the timeout of .mocharc.json, which only ends tests that hang', () => {
    const shortened = sources.filter(([, text]) =>
      [...text.matchAll(/this\.timeout\(([1-9][\d_]*)\)/g)].some(
        ([, ms = '']) => Number(ms.replaceAll('_', '')) < MOCHA.timeout,
      ),
    )
    assert.deepEqual(
      shortened.map(([path]) => path),
      [],
    )
  })

  it('every module of src has a doc comment', () => {
    const silent = sources
      .filter(([path]) => path.startsWith('src/'))
      .filter(([, text]) => !text.includes('/**'))
      .map(([path]) => path)
    assert.deepEqual(silent, [])
  })

  it('every directory of src has tests in the directory of test/standalone with the same name', () => {
    const namesOf = (pattern: RegExp): readonly string[] => [
      ...new Set(files.flatMap((path) => pattern.exec(path)?.[1] ?? [])),
    ]
    const tested = namesOf(/^test\/standalone\/([^/]+)\/.*\.test\.ts$/)
    assert.deepEqual(
      namesOf(/^src\/([^/]+)\//).filter((name) => !tested.includes(name)),
      [],
    )
  })

  it('file names are kebab-case', () => {
    const name = /(^|\/)[a-z0-9]+(-[a-z0-9]+)*(\.[a-z]+)*\.ts$/
    assert.deepEqual(
      sources.map(([path]) => path).filter((path) => path.endsWith('.ts') && !name.test(path)),
      [],
    )
  })

  it('no file is named index, utils, common, helpers or misc', () => {
    const bag = /(^|\/)(index|utils?|common|helpers?|misc)\.ts$/
    assert.deepEqual(
      sources.map(([path]) => path).filter((path) => bag.test(path)),
      [],
    )
  })
})
