/** A run of TLC that is stopped and resumed has the same result as an uninterrupted one. Needs Java and the model checker's jar. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import manifest from '#spec/manifest.json' with { type: 'json' }

describe('a long run of a model @nightly', function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  const directory = mkdtempSync(join(tmpdir(), 'long-run-'))

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
  })

  after(() => rmSync(directory, { recursive: true }))

  const sit = (
    models: string,
    minutes: number,
    workers: number,
  ): readonly [status: number | null, output: string] => {
    const options = ['--minutes', `${minutes}`, '--workers', `${workers}`, '--folder', directory]
    const { status, stdout } = spawnSync(process.execPath, [
      'conformance/tlc/long-run.ts',
      ...options,
      ...models.split(' '),
    ])
    return [status, stdout.toString()]
  }

  it('resumes from its checkpoint, also with another number of workers, finds all states, and begins the next model', () => {
    const model = 'MonElection'
    const distinct = manifest.models.find(({ name }) => name === model)?.distinct
    // TLC writes its first checkpoint after three seconds, when it has a fraction of these states.
    const [, begun] = sit(`${model} MonElection-alone`, 0, 1)
    assert.match(begun, /ok +MonElection: .*the same command continues\n$/)
    const [status, output] = sit(`${model} MonElection-alone`, 60, 2)
    assert.match(output, /^ok +MonElection-alone: complete/m)
    assert.match(output, /^Recovery completed/m)
    assert.ok(output.includes(`complete, ${String(distinct)} distinct states`), output)
    assert.equal(status, 0)
  })

  it('ends a model whose states exceed the limit, and begins the next one', () => {
    const [status, output] = sit('--gigabytes 0 MonSync-widest MonElection-alone', 60, 1)
    assert.match(output, /^ok +MonSync-widest: incomplete: .*\nok +MonElection-alone: complete/m)
    assert.equal(status, 0)
  })

  it('does not resume after a violation', () => {
    const first = sit('MonRecover-mutant-AcceptedDropped', 60, 1)
    const second = sit('MonRecover-mutant-AcceptedDropped', 60, 1)
    for (const [status, output] of [first, second]) {
      assert.match(output, /^FAIL .*NothingLost is violated/m)
      assert.equal(status, 1)
    }
  })
})
