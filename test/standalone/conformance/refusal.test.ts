import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EXIT } from '#conformance/cli/check-result.ts'
import { TraceReader } from '#conformance/cli/trace-reader.ts'
import { contradictionFinder } from '#conformance/trace/contradiction.ts'
import type { Entry } from '#conformance/trace/entry.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { listTraceFiles } from '#toolkit/cli/read-trace.ts'
import { writeLongTrace } from '#tools/harness/long-trace.ts'
import {
  CHANGED_BEGIN,
  CHANGED_STATE,
  CHANGED_VICTORY,
  checkCopy,
  copyOfRun,
  type Edit,
  editedCopy,
  PACKED_RUNS,
} from './stored-trace.ts'

type PerNode = readonly (readonly Entry[])[]

const entriesIn = async (directory: string): Promise<PerNode> =>
  Array.fromAsync(getOrThrow(await listTraceFiles(directory)), ([name, paths]) =>
    Array.fromAsync(new TraceReader(name, paths).entries(false)),
  )

const assertNoContradiction = (perNode: PerNode): void => {
  assert.ok(perNode.flat().length > 100)
  assert.deepEqual(perNode.flat().flatMap(contradictionFinder(perNode)), [])
}

describe('an unchanged trace has no contradiction', () => {
  for (const run of [...readdirSync('traces').filter((name) => name !== 'README.md'), ...PACKED_RUNS])
    it(`in ${run}, also if the trace of any monitor begins late or has a gap`, async () => {
      using copy = copyOfRun(run)
      const perNode = await entriesIn(copy.path)
      assertNoContradiction(perNode)
      for (const [at, entries] of perNode.entries()) {
        const third = Math.floor(entries.length / 3)
        const gap: Entry = { node: entries[0]?.node ?? '', action: 'Gap' }
        assertNoContradiction(perNode.with(at, entries.slice(third)))
        assertNoContradiction(perNode.with(at, entries.toSpliced(third, third, gap)))
      }
    })

  it('in a long one, of which a check keeps only the last lines of each monitor', async () => {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'long-trace-'))
    writeLongTrace(directory.path, 5000)
    assertNoContradiction((await entriesIn(directory.path)).map((entries) => entries.slice(-1000)))
  })
})

describe('a refusal without TLC', () => {
  const refusalOf = async (edit: Edit): Promise<readonly string[]> => {
    using copy = editedCopy(edit)
    const { code, lines } = await checkCopy(copy.path, false)
    assert.equal(code, EXIT.violates)
    return lines
  }

  it('names only the line whose state the handlers contradict', async () => {
    assert.deepEqual(await refusalOf(CHANGED_STATE), [
      'c.trace.ndjson:65: mon.c, HandleBegin: after.acceptedPn is "9200", the model has "200"',
    ])
  })

  it('adds the line that has sent a changed message', async () => {
    assert.deepEqual(await refusalOf(CHANGED_BEGIN), [
      'e.trace.ndjson:23: mon.e, HandleBegin: args.pn is "4242", the model has "400"',
      'a.trace.ndjson:505 sends BEGIN with pn = "400", but e.trace.ndjson:23 receives it with "4242"',
    ])
  })

  for (const [edit, sender, hint] of [
    [CHANGED_VICTORY, 'a.trace.ndjson:270', /VICTORY with epoch = 10, .* with 12$/],
    [
      { run: 'life', place: 'b.trace.ndjson:52', from: '"epoch":7', to: '"epoch":9' },
      'a.trace.ndjson:120',
      /PROPOSE with epoch = 7, .* with 9$/,
    ],
    [
      { run: 'leader-and-peon-killed', place: 'b.trace.ndjson:63', from: '"epoch":11', to: '"epoch":13' },
      'c.trace.ndjson:83',
      /ACK with epoch = 11, .* with 13$/,
    ],
  ] as const)
    it(`shows both ends of the election message in ${edit.run}/${edit.place} as equals`, async () => {
      const [title, ...lines] = await refusalOf(edit)
      assert.equal(title, 'The check cannot tell which of these 2 lines is wrong:')
      assert.deepEqual(
        lines.slice(0, -1).map((line) => line.split(': ')[0]),
        [edit.place, sender],
      )
      assert.match(lines.at(-1) ?? '', hint)
    })
})
