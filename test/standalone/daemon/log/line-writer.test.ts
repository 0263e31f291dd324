import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { droppedLines, LineWriter, WAITING_CHARS_MAX, type WriteResult } from '#daemon/log/line-writer.ts'

/** A writer whose output returns `results`, and then accepts everything. */
const writerWith = (...results: (WriteResult | Promise<WriteResult>)[]) => {
  const seen = { text: '', calls: 0, reports: new Array<string>() }
  const write = async (bytes: Buffer): Promise<WriteResult> => {
    seen.calls++
    const result = await (results.shift() ?? E.right(bytes.length))
    if (E.isRight(result)) seen.text += bytes.toString('utf8', 0, result.right)
    return result
  }
  return { seen, writer: new LineWriter({ write }, (text) => seen.reports.push(text)) }
}

describe('a line writer', () => {
  it('continues after a short write and a full output', async () => {
    const { seen, writer } = writerWith(E.right(2), E.right(0), E.right(1))
    for (const line of ['one\n', 'two\n']) writer.write('f', line)
    await writer.end()
    assert.deepEqual([seen.text, seen.reports], ['one\ntwo\n', []])
  })

  it('reports an error once and its losses afterwards, and ends the line that was truncated', async () => {
    const { seen, writer } = writerWith(E.right(2), E.left('full'), E.left('full'))
    for (const line of ['one\n', 'two\n', 'three\n']) writer.write('f', line)
    await writer.flush()
    writer.write('f', 'four\n')
    await writer.flush()
    assert.equal(seen.text, 'on\nfour\n')
    assert.deepEqual(seen.reports, ['problem writing to f: full', '3 log lines for f were dropped: full'])
  })

  it('makes one call to an output that hangs, keeps the newest lines, and counts the others', async () => {
    let release = (_written: WriteResult): void => undefined
    const { seen, writer } = writerWith(new Promise((resolve) => (release = resolve)))
    const [before, width] = [droppedLines(), 1024]
    const count = (10 * WAITING_CHARS_MAX) / width
    for (let i = 0; i < count; i++) writer.write('f', `${i}\n`.padStart(width))
    assert.equal(seen.calls, 1)
    release(E.right(width))
    await writer.flush()
    const dropped = droppedLines() - before
    const newest = Array.from({ length: count - dropped - 1 }, (_, i) => dropped + 1 + i)
    assert.deepEqual(seen.text.trim().split('\n').map(Number), [0, ...newest])
    assert.ok(seen.text.length > WAITING_CHARS_MAX / 2 && seen.text.length <= WAITING_CHARS_MAX + width)
    assert.deepEqual(seen.reports, [
      'problem writing to f: the output is too slow',
      `${dropped} log lines for f were dropped: the output is too slow`,
    ])
  })
})
