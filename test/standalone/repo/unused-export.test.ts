import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { importedPath } from '#tools/build/import-path.ts'
import { projectFiles } from '#tools/harness/project-files.ts'

const IMPORT = /(?:import|export)\s+(?:type\s+)?(\*\s+as\s+\w+|\{[^}]*\})\s+from\s+'([.#][^']+)'/g
const DYNAMIC_IMPORT = /\bimport\('([.#][^']+)'\)/g
const EXPORT = /^export (?:async )?(?:const|function\*?|class|interface|type) (\w+)/gm

const files = projectFiles().filter((path) => /^(src|test|conformance|spec|tools)\/.*\.ts$/.test(path))
const texts = new Map(files.map((path) => [path, readFileSync(path, 'utf8')]))

const used = new Set<string>()
const usedBySource = new Set<string>()
for (const [path, text] of texts) {
  const use = (file: string, name: string): void => {
    for (const uses of /^(src|conformance\/(cli|ceph-log))\//.test(path) ? [used, usedBySource] : [used])
      uses.add(`${importedPath(path, file)} ${name}`)
  }
  for (const [, what = '', file = ''] of text.matchAll(IMPORT))
    if (what.startsWith('*')) use(file, '*')
    else
      for (const name of what.slice(1, -1).split(','))
        use(file, name.trim().replace(/^type\s+|\s+as\s.*/g, ''))
  for (const [, file = ''] of text.matchAll(DYNAMIC_IMPORT)) use(file, '*')
}

const FOR_TESTS = [
  // The peer's half of a codec or protocol, which stays beside ours.
  'decodeChallengeBlob',
  'decodeMonCap',
  'encodeMonCap',
  'encodeOsdInfo',
  'encodeServiceTicketRequest',
  // Defaults and names, for pure code that runs without a monitor.
  'DEFAULT_AUTH_OPTIONS',
  'PROFILE_NAMES',
  // For the manual's sum of the limits, and for the checks in conformance/.
  'memoryBounds',
  'readTrace',
]

describe('every export of a module of src', () => {
  it('is imported somewhere', () => {
    const unused = [...texts]
      .filter(([path]) => path.startsWith('src/') && !used.has(`${path} *`))
      .flatMap(([path, text]) => [...text.matchAll(EXPORT)].map(([, name = '']) => `${path} ${name}`))
      .filter((name) => !used.has(name))
    assert.deepEqual(unused, [])
  })

  it('is used by the program or offered by the library, not only by tests', () => {
    const forTests = [...texts]
      .filter(([path]) => /^src\/(?!toolkit\/library\/map)/.test(path) && !usedBySource.has(`${path} *`))
      .flatMap(([path, text]) =>
        [...text.matchAll(EXPORT)]
          .map(([, name = '']) => name)
          .filter(
            (name) =>
              !usedBySource.has(`${path} ${name}`) && text.split(new RegExp(`\\b${name}\\b`)).length === 2,
          ),
      )
    assert.deepEqual(forTests.sort(), FOR_TESTS.toSorted())
  })
})
