import assert from 'node:assert/strict'
import { STEP_ITEMS_MAX } from '#base/work.ts'
import { SmallMonitor } from '../small-monitor.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'

const set = (monitor: SmallMonitor<'kv'>, key: string, val: string): void =>
  void monitor.command({ prefix: 'config-key set', key, val })

const rm = (monitor: SmallMonitor<'kv'>, key: string): void =>
  void monitor.command({ prefix: 'config-key rm', key })

const data = (monitor: SmallMonitor<'kv'>, what: string, start: bigint): unknown => {
  const reply = monitor.subscribe(what, start)
  if (reply === undefined) return undefined
  const [message] = reply.messages
  assert.ok(message?._tag === 'MKVData')
  const entries = [...message.data].map(([key, value]) => `${key}=${value?.toString() ?? '-'}`)
  return [reply.next, message.version, message.prefix, message.incremental, entries]
}

describe('kv: subscriptions', () => {
  const monitor = new SmallMonitor('kv', FSID)
  before(() => {
    set(monitor, 'mgr/a', '1')
    set(monitor, 'mgrx', '2')
    set(monitor, 'other', '3')
    rm(monitor, 'mgr/a')
    set(monitor, 'mgr/b', '4')
  })

  it('begin with everything under the prefix', () => {
    assert.deepEqual(data(monitor, 'kv:mgr', 0n), [7n, 6n, 'mgr', false, ['mgr/b=4', 'mgrx=2']])
  })

  it('continue with the keys under the prefix that later versions changed', () => {
    assert.deepEqual(data(monitor, 'kv:mgr/', 2n), [7n, 6n, 'mgr/', true, ['mgr/a=-', 'mgr/b=4']])
    assert.deepEqual(data(monitor, 'kv:nothing', 5n), [7n, 6n, 'nothing', true, []])
  })

  it('count the bytes of keys towards the size of a message', () => {
    const isPartial = (keyBytes: number): boolean | undefined => {
      const own = new SmallMonitor('kv', FSID)
      for (const key of ['first', 'a'.repeat(keyBytes), 'last']) set(own, key, '')
      return own.subscribe('kv:', 3n)?.isPartial
    }
    const full = (STEP_ITEMS_MAX - 1) * 4096
    assert.deepEqual([full - 1, full].map(isPartial), [false, true])
  })

  it('send nothing while there is no new version', () => {
    assert.equal(data(monitor, 'kv:mgr', 7n), undefined)
  })

  it('send everything again when the start version is the oldest one kept', () => {
    assert.deepEqual(data(monitor, 'kv:other', 1n), [7n, 6n, 'other', false, ['other=3']])
  })
})
