/** `monclave check-traces` on changed copies of the recorded life: missing evidence is never "conforms". */
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { EXIT } from '#conformance/cli/check-result.ts'
import { checkTraces } from '#conformance/cli/check-traces.ts'
import { isTermStart, isVote } from '#conformance/graph/membership/rules.ts'
import { parseTraceLines, type TraceLine } from '#consensus/trace/line.ts'

type Lines = readonly TraceLine[]

const check = async (change: (lines: Lines) => Lines): Promise<readonly [number, string]> => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'evidence-'))
  const directory = temporary.path
  for (const file of ['a', 'b', 'c', 'd', 'e'].map((name) => `${name}.trace.ndjson`)) {
    const lines = parseTraceLines(readFileSync(join('traces/life', file), 'utf8'))
    assert.ok(E.isRight(lines))
    let n = 0
    const renumbered = change(lines.right).map((line) => ({ ...line, n: (n = line.n === 0 ? 0 : n + 1) }))
    writeFileSync(join(directory, file), renumbered.map((line) => `${JSON.stringify(line)}\n`).join(''))
  }
  const said: string[] = []
  const code = await checkTraces(directory, (text) => said.push(text), {
    tlc: false,
    out: join(directory, 'page.html'),
  })
  return [E.isRight(code) ? code.right : assert.fail(code.left), said.join('\n')]
}

const each =
  (change: (line: TraceLine) => TraceLine) =>
  (lines: Lines): Lines =>
    lines.map(change)

/** Changes the monmap epoch with which `names` begin their terms in a monmap of three. */
const withEpoch = (epoch: number, names: string): ((lines: Lines) => Lines) =>
  each((line) =>
    isTermStart(line) && line.monmap?.ranks.length === 3 && names.includes(line.node)
      ? { ...line, monmap: { ...line.monmap, epoch } }
      : line,
  )

describe('check-traces', () => {
  it('names the file and the line of a refused election step', async () => {
    const isVictory = ({ node, action }: TraceLine): boolean => node === 'b' && action === 'ReceiveVictory'
    const [code, said] = await check(
      each((line) => (isVictory(line) ? { ...line, after: { ...line.after, epoch: 1000 } } : line)),
    )
    assert.equal(code, EXIT.violates)
    assert.match(said, /b\.trace\.ndjson:\d+: mon\.b, .*ReceiveVictory: .*epoch.*1000/)
  })

  for (const [what, change, code, reason] of [
    [
      'does not check traces without Paxos',
      (lines: Lines) => lines.filter(({ machine }) => machine !== 'paxos'),
      EXIT.notChecked,
      /NOT CHECKED: the traces have no Paxos events/,
    ],
    [
      'does not check votes that omit the store',
      each(({ store, ...line }) =>
        store === undefined || isVote({ ...line, store }) ? line : { ...line, store },
      ),
      EXIT.notChecked,
      /lacks the field store or monmap\n.*\nNOT CHECKED/,
    ],
    [
      'rejects a monmap epoch that goes back',
      withEpoch(0, 'abc'),
      EXIT.violates,
      /goes back from epoch \d to 0/,
    ],
    ['rejects a quorum with two monmaps', withEpoch(99, 'c'), EXIT.violates, /with another monmap/],
    [
      'rejects an ACCEPT without an fsync, whatever the handlers do',
      each((line) =>
        line.action === 'HandleBegin'
          ? { ...line, out: line.out.filter(({ kind }) => kind !== 'write') }
          : line,
      ),
      EXIT.violates,
      /has not asked for an fsync/,
    ],
  ] as const)
    it(what, async () => {
      const [actual, text] = await check(change)
      assert.match(text, reason)
      assert.equal(actual, code)
    })
})
