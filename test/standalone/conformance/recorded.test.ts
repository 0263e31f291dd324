/** Traces of real processes that are kept in `traces/`, and one of the first release, which recorded no effects. */
import { equal, ok } from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { electionAdapter, electionLines } from '#conformance/graph/election/adapter.ts'
import { paxosAdapter } from '#conformance/graph/paxos/adapter.ts'
import { trimsOf } from '#conformance/graph/paxos/trims.ts'
import { walk } from '#conformance/trace/walk.ts'
import type { TraceLine } from '#consensus/trace/line.ts'
import { readTrace } from '#toolkit/cli/read-trace.ts'

const TRACES = join(import.meta.dirname, '../../../traces')
const SUFFIX = '.trace.ndjson'
const directories = [
  ...readdirSync(TRACES, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [entry.name] : [],
  ),
  '../test/fixture/trace/without-effects',
]

describe('recorded traces', () => {
  for (const directory of directories) {
    const names = readdirSync(join(TRACES, directory))
      .filter((file) => file.endsWith(SUFFIX))
      .map((file) => file.slice(0, -SUFFIX.length))
      .sort()
    const rankOf = new Map(names.map((name, at) => [name, at]))
    const perNode: (readonly TraceLine[])[] = []

    before(async () => {
      for (const name of names) {
        const lines = await readTrace(join(TRACES, directory, name + SUFFIX))
        ok(E.isRight(lines), E.isLeft(lines) ? lines.left : '')
        perNode.push(lines.right)
      }
    })

    it(`of ${directory} conform to the election specification`, () => {
      const report = walk(
        electionAdapter(rankOf),
        perNode.map((lines) => electionLines(lines, rankOf)),
      )
      equal(report.verdict, 'conforms', report.explanation.join('\n'))
      ok(report.lineCount > 50)
    })

    it(`of ${directory} conform to the Paxos specification`, () => {
      const report = walk(paxosAdapter(rankOf, trimsOf(perNode)), perNode)
      equal(report.verdict, 'conforms', report.explanation.join('\n'))
      ok(report.lineCount > 200)
    })
  }
})
