import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { toBytes, wrapVersionedChunks } from '#ceph/codec/writer.ts'
import { decoded } from '#tools/harness/decoded.ts'

describe('the output of a writer', () => {
  it('has every string, even one that does not fit into the initial buffer', () => {
    const texts = ['', 'ü', 'ascii, then Ā', 'x'.repeat(300), 'not UTF-8: \udcff', 'y'.repeat(5000)]
    const bytes = toBytes((w) => void w.array(texts, (out, text) => void out.string(text)))
    assert.deepEqual(
      decoded((r) => r.array(r.string), bytes),
      texts,
    )
  })

  it('is the same for every initial size of the buffer', () => {
    const write = (room?: number): Buffer => toBytes((w) => void w.string('one'.repeat(100)), room)
    for (const room of [1, 304, 400, 100_000]) assert.deepEqual(write(room), write())
  })

  it('allocates one buffer of its own size, once a value of that size has been written', () => {
    const write = (): Buffer =>
      toBytes((w) => w.array(Array<string>(100).fill('a field of metadata'), (out, text) => out.string(text)))
    const { length } = write()
    const allocations = mock.method(Buffer, 'allocUnsafe')
    try {
      write()
      assert.deepEqual(
        allocations.mock.calls.map((call) => call.arguments),
        [[length]],
      )
    } finally {
      allocations.mock.restore()
    }
  })

  it('is not changed by values that are written inside it, after it, or after a failure', () => {
    const text = (value: string): Buffer => toBytes((w) => w.latin1(value))
    const outer = toBytes((w) => {
      w.latin1('a')
      w.raw(text('b'))
      w.latin1('c')
    })
    assert.throws(() => toBytes((w) => [1, 256].forEach((n) => w.u8(n))), RangeError)
    const large = text('x'.repeat(100_000))
    assert.deepEqual([outer, text('de'), text(''), large].map(String), ['abc', 'de', '', 'x'.repeat(100_000)])
  })

  it('has the same envelope whether it is written in several chunks or in one', () => {
    const pieces = wrapVersionedChunks(3, 1, [Buffer.from('ab'), Buffer.from('c')], 1)
    const joined = Buffer.concat([...pieces, Buffer.from('d')])
    const whole = toBytes((w) => {
      w.versioned(3, 1, () => void w.raw(Buffer.from('abcd')))
    })
    assert.deepEqual(joined, whole)
  })
})
