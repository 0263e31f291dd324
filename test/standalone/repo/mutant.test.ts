import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import manifest from '#spec/manifest.json' with { type: 'json' }
import finders from '#tools/mutant/finder.json' with { type: 'json' }
import { KINDS } from '#tools/mutant/kinds.ts'
import { PROMISES, WHOLE_CHECK } from '#tools/mutant/promise.ts'

const mutants = [...new Set([...KINDS, ...PROMISES, WHOLE_CHECK].flatMap((kind) => kind.mutants))]

describe('the bugs of `make mutants`', () => {
  it('each replace a text that exists in the source', () => {
    const stale = mutants.filter(({ file, from }) => !readFileSync(`src/${file}`, 'utf8').includes(from))
    assert.deepEqual(stale, [])
  })

  it('have distinct names, and finder.json lists only these names, with test files that exist', () => {
    const names = mutants.map(({ name }) => name)
    assert.equal(new Set(names).size, names.length)
    assert.deepEqual(
      Object.entries(finders).filter(([name, [file = '']]) => !names.includes(name) || !existsSync(file)),
      [],
    )
  })

  it('include some for each promise, which also has a row in the table of verification.md', () => {
    const promisesIn = (page: string): readonly unknown[] =>
      [...readFileSync(`docs/${page}.md`, 'utf8').matchAll(/^\| \*\*(.+?)\.?\*\*/gm)].map(
        ([, title]) => title,
      )
    const titles = PROMISES.filter((promise) => promise.mutants.length > 0).map(({ title }) => title)
    assert.deepEqual(promisesIn('guarantees'), titles)
    assert.deepEqual(promisesIn('verification'), titles)
  })

  it('include those of the specifications of leases and store syncs', () => {
    const ofSpec = manifest.models.flatMap(
      ({ name }) => /^Mon(?:Lease|Sync)-mutant-(\w+)$/.exec(name)?.[1] ?? [],
    )
    assert.ok(ofSpec.length > 20)
    assert.deepEqual(
      ofSpec.filter((name) => !mutants.some((mutant) => mutant.name === name)),
      [],
    )
  })
})
