/** The log from release 17 on: each line has a key of its own. */
import assert from 'node:assert/strict'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { logService } from '#service/log/service.ts'
import { logValueBytes, readLogValue } from '#service/log/value.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { FSID, Harness, testOptions } from '#tools/harness/service/context.ts'

const entry = (seq: number, channel = 'cluster', prio: number = CLOG.info): LogEntry => ({
  ...{ name: { type: 8, id: 'admin' }, rank: { type: 8, num: 4100n }, addrs: [], seq: BigInt(seq) },
  ...{ stamp: { sec: 1_700_000_000 + seq, nsec: 0 }, prio, msg: `line ${seq}`, channel },
})

const add = (harness: Harness<'logm'>, ...entries: readonly LogEntry[]): void =>
  void harness.message({ _tag: 'MLog', version: 0n, fsid: FSID, entries })

const last = (harness: Harness<'logm'>, args: Readonly<Record<string, unknown>> = {}): readonly string[] =>
  harness
    .command({ prefix: 'log last', level: 'debug', ...args })
    .data.toString()
    .split('\n')
    .slice(0, -1)
    .map((line) => line.replace(/^.*\] /, ''))

const keys = (harness: Harness<'logm'>): readonly string[] =>
  [...harness.context.store.keys('logm')].filter((key) => key.includes('/'))

const quincy = (options: Readonly<Record<string, string>> = {}): Harness<'logm'> =>
  Harness.created(logService, { release: RELEASE.quincy, options: testOptions(options) })

describe('the log of release 17', () => {
  it('reads recorded values and writes the same bytes', () => {
    for (const name of ['logm-1', 'logm-3']) {
      const bytes = fixture(`map/release-20/${name}.bin`)
      const store = StoreView.empty.apply(transactionOf([put('logm', '1', bytes)]))
      assert.deepEqual(logValueBytes(readLogValue(store, 1n)), bytes)
    }
  })

  it('numbers the lines of each channel', () => {
    const harness = quincy()
    add(harness, entry(1), entry(2, 'audit'), entry(3))
    assert.deepEqual(keys(harness), ['audit/00000000', ...[0, 1, 2].map((n) => `cluster/0000000${n}`)])
    assert.deepEqual(last(harness, { num: 2 }), ['line 1', 'line 3'])
    assert.deepEqual(last(harness, { num: 2, channel: '*' }), ['line 2', 'line 3'])
    assert.deepEqual(last(harness, { channel: 'cephadm' }), [])
  })

  it('drops a duplicate line', () => {
    const harness = quincy()
    add(harness, entry(1))
    add(harness, entry(1), entry(2))
    assert.deepEqual(last(harness, { num: 9 }).slice(-2), ['line 1', 'line 2'])
    assert.equal(keys(harness).length, 3)
  })

  it('erases the oldest lines beyond mon_log_max, a version later', () => {
    const harness = quincy({ mon_log_max: '3' })
    add(harness, ...[1, 2, 3, 4].map((seq) => entry(seq)))
    add(harness, entry(5))
    assert.deepEqual(keys(harness)[0], 'cluster/00000002')
    assert.deepEqual(last(harness), ['line 2', 'line 3', 'line 4', 'line 5'])
  })

  it('writes a summary when the last one is 50 versions old, and can be restored from it', () => {
    const harness = quincy()
    for (let seq = 1; seq <= 110; seq++) add(harness, entry(seq))
    const summaries = [...harness.context.store.keys('logm', 'full_')]
    assert.deepEqual(summaries, ['full_102', 'full_51', 'full_latest'])
    const again = logService.updateFromPaxos(harness.context, logService.initial, 'everything')
    assert.deepEqual(again.summary, harness.state.summary)
  })

  it('keeps the lines from the summary of release 16', () => {
    const harness = Harness.created(logService)
    add(harness, entry(1), entry(2, 'audit'))
    assert.deepEqual(keys(harness), [])
    harness.context = { ...harness.context, release: RELEASE.reef }
    assert.deepEqual(last(harness), ['line 1'])
    add(harness, entry(3))
    assert.deepEqual(keys(harness), ['/00000000', 'audit/00000000', 'cluster/00000000', 'cluster/00000001'])
    assert.deepEqual(last(harness), ['line 1', 'line 3'])
    // The earlier lines are already in the log file.
    assert.deepEqual(
      harness.state.fresh.map(({ msg }) => msg),
      ['line 3'],
    )
  })
})
