import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { countSteps, readTrace } from '#toolkit/cli/read-trace.ts'
import { EVENTS_MAX, writeReport } from '#toolkit/cli/write-report.ts'

describe('the events of `monclave report`', () => {
  let directory: string
  before(() => (directory = mkdtempSync(join(tmpdir(), 'report-'))))
  after(() => rmSync(directory, { recursive: true }))

  it('are counted as they are parsed, without the effects among them', async () => {
    const path = join(directory, 'mixed')
    const parts = ['effects', 'trace'].map((kind) => readFileSync(`traces/life/a.${kind}.ndjson`))
    writeFileSync(path, Buffer.concat(parts))
    const steps = await readTrace('traces/life/a.trace.ndjson')
    assert.deepEqual(countSteps(path), E.map((lines: readonly unknown[]) => lines.length)(steps))
  })

  it('are counted in all files before any is parsed', async () => {
    const problemOf = async (count: number): Promise<string> => {
      for (const [name, lines] of [
        ['a', EVENTS_MAX - 1],
        ['b', count],
      ] as const)
        writeFileSync(join(directory, `${name}.trace.ndjson`), '"machine":\n'.repeat(lines))
      return E.toUnion(await writeReport([directory], join(directory, 'page.html'), () => undefined))
    }
    assert.match(await problemOf(1), /line 1: a line is not JSON/)
    assert.match(await problemOf(2), /^more than 500000 events/)
  })
})
