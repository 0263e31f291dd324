import assert from 'node:assert/strict'
import { CLOG, type LogEntry } from '#ceph/codec/type/log-entry.ts'
import type { MLog } from '#ceph/message/log.ts'
import type { Message } from '#ceph/message/message.ts'
import { updateFromPaxos } from '#service/log/refresh.ts'
import { logService } from '#service/log/service.ts'
import { INITIAL_LOG_STATE } from '#service/log/state.ts'
import { loggedIn, testOptions } from '#tools/harness/service/context.ts'
import { SESSION, SmallMonitor } from '../small-monitor.ts'

const FSID = '01234567-89ab-cdef-0123-456789abcdef'

const entry = (seq: number, fields: Partial<LogEntry> = {}): LogEntry => ({
  name: SESSION.identity.entityName,
  rank: { type: 4, num: 3n },
  addrs: [],
  stamp: { sec: 1_700_000_000 + seq, nsec: 5 },
  seq: BigInt(seq),
  prio: CLOG.info,
  msg: `line ${seq}`,
  channel: 'cluster',
  ...fields,
})

const mlog = (...entries: readonly LogEntry[]): MLog => ({ _tag: 'MLog', version: 0n, fsid: FSID, entries })

const linesOf = (
  monitor: SmallMonitor<'logm'>,
  args: Readonly<Record<string, unknown>> = {},
): readonly string[] =>
  monitor
    .command({ prefix: 'log last', level: 'debug', ...args })
    .data.toString()
    .split('\n')
    .slice(0, -1)
    .map((line) => line.replace(/^.* : /, ''))

const repliesOf = (monitor: SmallMonitor<'logm'>, message: Message): readonly unknown[] =>
  monitor.message(message).map((effect) => (effect._tag === 'Reply' ? effect.message : effect._tag))

describe('MLog', () => {
  it('is acknowledged with its last sequence number once it is committed', () => {
    const monitor = new SmallMonitor('logm', FSID)
    assert.deepEqual(repliesOf(monitor, mlog(entry(1), entry(2))), [
      { _tag: 'MLogAck', fsid: FSID, last: 2n, channel: '' },
    ])
    assert.deepEqual(linesOf(monitor), ['cluster [INF] line 1', 'cluster [INF] line 2'])
  })

  it('adds only lines that the log does not have yet', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(1), entry(2)))
    monitor.message(mlog(entry(2), entry(3), entry(3)))
    assert.deepEqual(linesOf(monitor), [
      'cluster [INF] line 1',
      'cluster [INF] line 2',
      'cluster [INF] line 3',
    ])
  })

  it('without new lines gets no reply', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(1)))
    assert.deepEqual(repliesOf(monitor, mlog(entry(1))), ['NoReply'])
    assert.deepEqual(repliesOf(monitor, mlog()), ['NoReply'])
  })

  it('of another cluster changes nothing', () => {
    const monitor = new SmallMonitor('logm', FSID)
    assert.deepEqual(
      repliesOf(monitor, { ...mlog(entry(1)), fsid: '00000000-0000-0000-0000-000000000000' }),
      ['NoReply'],
    )
    assert.deepEqual(linesOf(monitor), [])
  })

  it('adds lines only in the name of its sender, unless a monitor sends it', () => {
    const monitor = new SmallMonitor('logm', FSID)
    const foreign = entry(1, { name: { type: 1, id: 'a' }, channel: 'audit' })
    assert.deepEqual(repliesOf(monitor, mlog(foreign)), ['NoReply'])
    monitor.message(mlog(foreign, entry(2)))
    assert.deepEqual(linesOf(monitor), ['cluster [INF] line 2'])
    assert.deepEqual(linesOf(monitor, { channel: 'audit' }), [])
    monitor.message(mlog(foreign), { ...SESSION, ...loggedIn('mon', '') })
    assert.deepEqual(linesOf(monitor, { channel: 'audit' }), ['audit [INF] line 1'])
  })

  it('adds no lines with an unknown level', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(1, { prio: 77 }), entry(2)))
    assert.deepEqual(linesOf(monitor), ['cluster [INF] line 2'])
  })

  it('adds lines in the order of their timestamps', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(9), entry(4)))
    assert.deepEqual(linesOf(monitor), ['cluster [INF] line 4', 'cluster [INF] line 9'])
  })
})

describe('the summary of the log', () => {
  it('keeps mon_log_max_summary lines of each channel', () => {
    const monitor = new SmallMonitor('logm', FSID)
    for (let seq = 1; seq <= 60; seq++) monitor.message(mlog(entry(seq)))
    monitor.message(mlog(entry(61, { channel: 'audit' })))
    const lines = linesOf(monitor, { num: 1000 })
    assert.deepEqual([lines.length, lines[0]], [50, 'cluster [INF] line 11'])
    assert.deepEqual(linesOf(monitor, { num: 1000, channel: 'audit' }), ['audit [INF] line 61'])
  })

  it('gives the lines of all channels in the order of their commits', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(1, { channel: 'audit' })))
    monitor.message(mlog(entry(2)))
    monitor.message(mlog(entry(3, { channel: 'audit' })))
    assert.deepEqual(linesOf(monitor, { channel: '*', num: 3 }), [
      ' [INF] mkfs 01234567-89ab-cdef-0123-456789abcdef',
      'audit [INF] line 1',
      'cluster [INF] line 2',
      'audit [INF] line 3',
    ])
  })

  it('is stored every mon_log_full_interval versions, one version late, and no later version is trimmed', () => {
    const monitor = new SmallMonitor('logm', FSID)
    for (let seq = 1; seq <= 110; seq++) monitor.message(mlog(entry(seq)))
    const { store, services, options } = monitor.context
    assert.deepEqual([...store.keys('logm', 'full_')], ['full_102', 'full_51', 'full_latest'])
    assert.deepEqual(updateFromPaxos(monitor.context, INITIAL_LOG_STATE).summary, services.logm.summary)
    const keepsOne = {
      ...options,
      int: (name: string) => (name === 'mon_max_log_epochs' ? 1 : assert.fail(name)),
    }
    assert.equal(logService.trimTo?.({ ...monitor.context, options: keepsOne }, undefined), 102n)
  })
})

describe('the destinations of the cluster log', () => {
  it('get every committed line', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.effects.length = 0
    const lines = [entry(1), entry(2, { prio: CLOG.warn, channel: 'audit' })]
    monitor.message(mlog(...lines))
    assert.deepEqual(
      monitor.effects,
      lines.map((line) => ({ _tag: 'WriteClusterLog', entry: line })),
    )
  })
})

describe('log- subscriptions', () => {
  const subscribed = (monitor: SmallMonitor<'logm'>, what: string, start: bigint): unknown => {
    const reply = monitor.subscribe(what, start)
    return reply === undefined
      ? undefined
      : [
          reply.next,
          ...reply.messages.map((m) => (m._tag === 'MLog' ? m.entries.map(({ msg }) => msg) : m._tag)),
        ]
  }

  it('start with the newest version, or with the version that they ask for', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(1), entry(2, { prio: CLOG.warn })))
    assert.deepEqual(subscribed(monitor, 'log-info', 0n), [3n, ['line 1', 'line 2']])
    assert.equal(subscribed(monitor, 'log-info', 3n), undefined)
    assert.deepEqual(subscribed(monitor, 'log-info', 1n), [3n, [`mkfs ${FSID}`, 'line 1', 'line 2']])
  })

  it('get the versions that they lack in several messages when the lines are long', () => {
    const isPartial = (lineBytes: number): boolean | undefined => {
      const monitor = new SmallMonitor('logm', FSID)
      // Each commit encodes the summary.
      monitor.context = { ...monitor.context, options: testOptions({ mon_log_max_summary: '1' }) }
      for (let seq = 1; seq <= 40; seq++) monitor.message(mlog(entry(seq, { msg: 'x'.repeat(lineBytes) })))
      return monitor.subscribe('log-info', 1n)?.isPartial
    }
    assert.deepEqual([1000, 1_000_000].map(isPartial), [false, true])
  })

  it('leave out lines below their level, and send no message when no lines remain', () => {
    const monitor = new SmallMonitor('logm', FSID)
    monitor.message(mlog(entry(1), entry(2, { prio: CLOG.warn })))
    assert.deepEqual(subscribed(monitor, 'log-warn', 2n), [3n, ['line 2']])
    assert.deepEqual(subscribed(monitor, 'log-error', 2n), [3n])
  })
})
