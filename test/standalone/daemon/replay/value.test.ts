import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { EMPTY_FIFO, type Fifo, fifoItems, fifoPush } from '#base/fifo.ts'
import { SharedMap } from '#base/shared-map.ts'
import { Table } from '#base/table.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { readValue, writeValue } from '#daemon/replay/value.ts'

const again = <A>(value: A): A => {
  const r = new Reader(toBytes((w) => writeValue(w, value)))
  const read = readValue(r)
  assert.ok(!r.failed && r.remaining === 0)
  // That it has the type of `value` is what the tests assert.
  return read as A
}

describe('a recorded value', () => {
  it('is read as it was written', async () => {
    const anything = fc.anything({ withBigInt: true, withMap: true, withSet: true, withNullPrototype: false })
    await fc.assert(
      fc.property(anything, (value) => assert.deepEqual(again(value), value)),
      { seed: 1, numRuns: 500 },
    )
  })

  it('may be a number at either side of 64 and 128 bits', () => {
    for (const bits of [0n, 64n, 65n, 127n, 128n])
      for (const n of [(1n << bits) - 1n, 1n << bits, 0xfedc_ba98_7654_3210n << bits, -(1n << bits)])
        assert.equal(again(n), n)
  })

  it('keeps the order of tables, and which objects are the same', () => {
    const shared = { bytes: Buffer.from('shared') }
    const value = again({
      table: Table.of([
        [2, shared],
        [1, { ...shared }],
      ]),
      map: SharedMap.of([
        ['b', shared],
        ['a', shared],
      ]),
    })
    assert.deepEqual(
      [[...value.table.keys()], [...value.map.keys()]],
      [
        [1, 2],
        ['b', 'a'],
      ],
    )
    assert.equal(value.table.get(2), value.map.get('a'))
    assert.notEqual(value.table.get(1), value.map.get('a'))
  })

  it('may be a queue of a hundred thousand', () => {
    const items = Array.from({ length: 100_000 }, (_, i) => i)
    assert.deepEqual(fifoItems(again(items.reduce<Fifo<number>>(fifoPush, EMPTY_FIFO))), items)
  })

  it('is refused if it has a function or an object of an unknown class', () => {
    assert.throws(() => again({ run: () => 1 }), /a function cannot be recorded/)
    assert.throws(() => again([new Date(0)]), /class Date cannot be recorded/)
  })
})

describe('the pending changes of config-key', () => {
  it('are redacted also if they are too many for a Map', () => {
    const changes = SharedMap.of([['dm-crypt/x', Buffer.from('a secret')]])
    const bytes = toBytes((w) => writeValue(w, { changes }))
    assert.deepEqual([bytes.includes('xxxxxxxx'), bytes.includes('a secret')], [true, false])
  })
})
