import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { TraceReader } from '#conformance/cli/trace-reader.ts'

const step = (n: number): object => ({
  n,
  machine: 'paxos',
  action: 'Step',
  args: {},
  before: {},
  after: {},
  out: [],
  hasEffects: true,
})
const sync = (n: number, steps: number): object => ({ n, steps, action: 'Sync' })
const checkpoint = (n: number, gap?: string): object => ({
  n,
  steps: n,
  action: 'Checkpoint',
  clock: '',
  wall: [10 * n, 0],
  gap,
})
const start = (clock = ''): object => ({ n: 0, steps: 0, action: 'Start', clock })

type Files = Readonly<Record<string, readonly object[]>>

/** Every file ends with a part of a line, as if copied from a running monitor. */
const read = async (files: Files, sinceMs = 0): Promise<string> => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'trace-reader-'))
  const directory = temporary.path
  const pathOf = (name: string): string =>
    join(directory, `a.${name.replace(/^\d$/, '0000000$&.trace')}.ndjson`)
  for (const [name, lines] of Object.entries(files))
    writeFileSync(
      pathOf(name),
      `${lines.map((line) => `${JSON.stringify({ node: 'a', ...line })}\n`).join('')}{"no`,
    )
  const reader = await new TraceReader('a', Object.keys(files).map(pathOf)).since(sinceMs)
  const texts: string[] = []
  for await (const entry of reader.entries())
    texts.push(entry.action === 'Gap' ? `(${reader.origins.get(entry) ?? 'no effects'})` : entry.action)
  return texts.join(' ').replace(/\/\S+0(\d)\.trace\.ndjson/, '$1')
}

describe('the reader of traces', () => {
  const first = [checkpoint(0), step(0)]
  const cases: readonly (readonly [string, Files, string])[] = [
    ['joins consecutive files', { 2: [checkpoint(1)] }, 'Checkpoint'],
    ['marks a restart', { 2: [start()] }, '(a restart) Start'],
    ['repeats why the monitor has left a gap', { 2: [checkpoint(1, 'full')] }, '(full) Checkpoint'],
    ['marks a missing file', { 3: [start()] }, '(a file is missing or empty before 3) Start'],
    ['marks a file that ends early', { 2: [checkpoint(2)] }, '(lines are missing before 2) Checkpoint'],
    ['marks a missing line', { 1: [...first, step(2), step(3)] }, '(lines are missing before 1:3)'],
    [
      'continues after damage',
      { 1: [...first, {}, step(1)], 2: [checkpoint(2)] },
      '(1:3 is damaged) Checkpoint',
    ],
  ]
  for (const [title, files, rest] of cases)
    it(title, async () => assert.equal(await read({ 1: first, ...files }), `Checkpoint Step ${rest}`))

  it('skips only the files that end before a time', async () => {
    const files = { 1: first, 2: [checkpoint(1)] }
    assert.equal(await read(files, 9000), 'Checkpoint Step Checkpoint')
    assert.equal(await read(files, 11_000), 'Checkpoint')
  })

  it('merges the two files of monclave_trace, across a restart and a reboot', async () => {
    const trace = [0, 1, 2, 0, 0, 1].map(step)
    assert.equal(
      await read({ trace, effects: [start(), sync(1, 2), start(), sync(1, 1), start('new')] }),
      'Start Step Step Sync Step Start Step Sync (a restart) Start Step (no effects) Step',
    )
  })
})
