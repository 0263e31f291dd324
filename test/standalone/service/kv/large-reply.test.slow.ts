import assert from 'node:assert/strict'
import { ERRNO } from '#ceph/errno.ts'
import { REPLY_BYTES_MAX } from '#service/kv/keys.ts'
import { SmallMonitor } from '../small-monitor.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'
const VALUE_BYTES = 60_000
const COUNT = Math.ceil(REPLY_BYTES_MAX / VALUE_BYTES)

describe('keys and values that are too large for one reply', () => {
  const monitor = new SmallMonitor('kv', FSID)
  before(() => {
    for (let n = 0; n < COUNT; n++)
      monitor.command({ prefix: 'config-key set', key: `text/${n}` }, Buffer.alloc(VALUE_BYTES, 'x'))
    for (let n = 0; n < COUNT; n++)
      monitor.command({ prefix: 'config-key set', key: `binary/${n}` }, Buffer.alloc(VALUE_BYTES))
  })

  it('make `config-key dump` fail unless a longer prefix is given', () => {
    const all = monitor.command({ prefix: 'config-key dump' })
    assert.equal(all.code, -ERRNO.E2BIG)
    assert.match(all.text, /specify a longer prefix/)
    assert.equal(monitor.command({ prefix: 'config-key dump', key: 'text/1' }).code, 0)
  })

  it('are measured by their stored size, not by their printed size', () => {
    assert.equal(monitor.command({ prefix: 'config-key dump', key: 'binary/' }).code, -ERRNO.E2BIG)
    const binary = monitor.command({ prefix: 'config-key dump', key: 'binary/0' })
    assert.match(binary.data.toString(), /"binary\/0": "<<< binary blob of length 60000 >>>"/)
  })

  it('reach a subscriber in several messages, of which the first is as large as a reply', () => {
    const reply = monitor.subscribe('kv:', 0n)
    const [message] = reply?.messages ?? []
    assert.ok(message?._tag === 'MKVData' && message.data.size > 0.99 * COUNT && message.data.size < COUNT)
    assert.deepEqual([reply?.isPartial, reply?.next, message.version], [true, 0n, 0n])
  })
})
