import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { encodeMessage } from '#ceph/message/message.ts'
import { mustRead, type StoreMiss } from '#ceph/store/read-error.ts'
import {
  ALL_LANES_BYTES_MAX,
  BACKLOG_SLICE_MS_MAX,
  EVENT_BYTES,
  EventQueue,
  LANE_BYTES_MAX,
  LANE_EVENTS_MAX,
  LOADS_PER_VALUE_MAX,
  MISSES_MAX,
  RANGE_BYTES_MAX,
  VALUES_MAX,
  type UnstampedEvent,
  SLICE_MS,
} from '#daemon/event-queue.ts'

const RANGE: StoreMiss = { _tag: 'StoreMiss', key: 'k', of: 'range' }

/** A queue in which the events of the connections in `missing` need the disk, and a disk that loads only on request. */
const setUp = (isStarted = true, nextMiss = () => RANGE) => {
  const missing = new Set<number>()
  const handled: string[] = []
  const mistakes: unknown[] = []
  const loads: { readonly aheadBytes: number; readonly done: (isLoaded: boolean) => void }[] = []
  let waits = true
  const queue = new EventQueue({
    handle: (event) => {
      const name = 'connection' in event ? event.connection : -1
      if (missing.has(name) && !waits) mustRead(E.left(nextMiss()))
      handled.push(`${event._tag} ${name}${waits ? ' waits' : ''}`)
    },
    advance: () => true,
    clockMs: () => 0,
    defer: setImmediate,
    onInternalError: (error) => mistakes.push(error),
    setBlockingReads: (wait) => {
      waits = wait
    },
    load: (_miss, aheadBytes, done) => loads.push({ aheadBytes, done }),
  })
  const loaded = (isLoaded = true): void => loads.shift()?.done(isLoaded)
  if (isStarted) {
    queue.add({ _tag: 'Started' })
    handled.length = 0
  }
  return { queue, missing, handled, mistakes, loads, loaded }
}

const keepalive = (connection: number): UnstampedEvent => ({ _tag: 'KeepaliveReceived', connection })
const closed = (connection: number): UnstampedEvent => ({ _tag: 'ConnectionClosed', connection, reason: '' })
const received = (connection: number, bytes: number): UnstampedEvent => {
  const message = { _tag: 'MMonGetMap' } as const
  const raw = { ...encodeMessage(message, { tid: 0n }), data: Buffer.alloc(bytes) }
  return { _tag: 'MessageReceived', connection, raw, message }
}

describe('a queue that is scheduled', () => {
  it('runs once however often it was scheduled, lets other events in after each time slice, and gets more time the more of them arrive', () => {
    const handled: string[] = []
    const deferred: (() => void)[] = []
    const queue: EventQueue = new EventQueue({
      handle: ({ _tag }) => {
        handled.push(_tag)
        queue.schedule('requests')
        queue.schedule('requests')
      },
      advance: () => true,
      clockMs: () => (handled.length * SLICE_MS) / 2,
      defer: (run) => deferred.push(run),
      onInternalError: assert.ifError,
      setBlockingReads: () => undefined,
      load: () => assert.fail('nothing is read'),
    })
    queue.add({ _tag: 'Started' })
    queue.add(keepalive(1))
    assert.deepEqual([handled, deferred.length], [['Started', 'Resume', 'Resume', 'KeepaliveReceived'], 1])
    deferred.pop()?.()
    assert.deepEqual([handled.slice(4), deferred.length], [['Resume', 'Resume'], 1])
    const resumesAfter = (arrivals: number): number => {
      for (let i = 0; i < arrivals; i++) queue.add(keepalive(1))
      const before = handled.length
      deferred.pop()?.()
      return handled.length - before
    }
    assert.deepEqual([0, 10, 1000].map(resumesAfter), [2, 20, (2 * BACKLOG_SLICE_MS_MAX) / SLICE_MS])
  })
})

describe('an event that arrives before the monitor has started', () => {
  it('is handled after the start', () => {
    const { queue, handled } = setUp(false)
    queue.add(keepalive(1))
    queue.add(closed(1))
    assert.deepEqual(handled, [])
    queue.add({ _tag: 'Started' })
    queue.add(keepalive(2))
    assert.deepEqual(handled, [
      'Started -1 waits',
      'KeepaliveReceived 1',
      'ConnectionClosed 1',
      'KeepaliveReceived 2',
    ])
  })
})

describe('an event that needs data that is not in memory', () => {
  it('is handled after the load, before later events of its connection, but does not delay others', () => {
    const { queue, missing, handled, loaded } = setUp()
    missing.add(1)
    for (const event of [keepalive(1), closed(1), keepalive(2)]) queue.add(event)
    assert.deepEqual(handled, ['KeepaliveReceived 2'])
    missing.clear()
    loaded()
    assert.deepEqual(handled.slice(1), ['KeepaliveReceived 1', 'ConnectionClosed 1'])
  })

  it('doubles the read-ahead at each miss, and finally waits for the disk', () => {
    const { queue, missing, handled, loads, loaded } = setUp()
    missing.add(1)
    queue.add(keepalive(1))
    const ahead: number[] = []
    while (loads.length > 0) {
      ahead.push(loads[0]?.aheadBytes ?? 0)
      loaded()
    }
    assert.deepEqual(handled, ['KeepaliveReceived 1 waits'])
    assert.ok(ahead.length <= MISSES_MAX)
    assert.ok(ahead.slice(0, -1).every((bytes, i) => i === 0 || bytes === 2 * (ahead[i - 1] ?? 0)))
    assert.equal(
      ahead.reduce((sum, bytes) => sum + bytes),
      RANGE_BYTES_MAX,
    )
  })

  for (const [what, different, expected] of [
    ['loads hundreds of values one by one, up to a limit', Infinity, VALUES_MAX],
    ['waits for the disk when the cache does not keep the values that were loaded', 500, 500 + MISSES_MAX],
    ['does so after few loads if these are few and large', 3, 3 * LOADS_PER_VALUE_MAX + 1],
  ] as const)
    it(what, () => {
      let count = 0
      const next = (): StoreMiss => ({ _tag: 'StoreMiss', key: `${count++ % different}`, of: 'value' })
      const { queue, missing, handled, loads, loaded } = setUp(true, next)
      missing.add(1)
      queue.add(keepalive(1))
      while (loads.length > 0) loaded()
      assert.equal(count, expected)
      assert.deepEqual(handled, ['KeepaliveReceived 1 waits'])
    })

  it('waits for the disk when the load fails, so that it gets the error', () => {
    const { queue, missing, handled, loaded } = setUp()
    missing.add(1)
    queue.add(keepalive(1))
    loaded(false)
    assert.deepEqual(handled, ['KeepaliveReceived 1 waits'])
  })

  it('waits for the disk when too many events are queued behind it', () => {
    const { queue, missing, handled } = setUp()
    missing.add(1)
    for (let i = 0; i <= LANE_EVENTS_MAX; i++) queue.add(keepalive(1))
    assert.deepEqual(handled, ['KeepaliveReceived 1 waits'])
  })

  it('waits for the disk when too many bytes are queued behind it', () => {
    const { queue, missing, handled } = setUp()
    missing.add(1)
    for (const bytes of [LANE_BYTES_MAX, LANE_BYTES_MAX - 1, 1]) queue.add(received(1, bytes))
    assert.deepEqual(handled, [])
    queue.add(received(1, 1))
    assert.deepEqual(handled, ['MessageReceived 1 waits'])
  })

  it('waits for the disk beyond a total over all connections, which loaded events free again', () => {
    const { queue, missing, handled, loads, loaded } = setUp()
    const LANES = 16
    for (let round = 0; round < 2; round++) {
      for (let connection = -1; connection <= LANES; connection++) missing.add(connection)
      for (let connection = 0; connection < LANES; connection++)
        queue.add(received(connection, ALL_LANES_BYTES_MAX / LANES - EVENT_BYTES))
      queue.add({ _tag: 'TimerFired', timer: 'tick' })
      assert.equal(handled.length, 0)
      for (const event of [received(LANES, 0), keepalive(0)]) queue.add(event)
      assert.deepEqual(handled, [`MessageReceived ${LANES} waits`, 'MessageReceived 0 waits'])
      missing.clear()
      while (loads.length > 0) loaded()
      assert.equal(handled.splice(0).length, LANES + 3)
    }
  })

  it('keeps waiting for the disk until its lane is within the limits again', () => {
    const { queue, missing, handled } = setUp()
    missing.add(1)
    for (const bytes of [0, 0, 0, LANE_BYTES_MAX + 1]) queue.add(received(1, bytes))
    assert.deepEqual(handled, Array(3).fill('MessageReceived 1 waits'))
  })

  it('is dropped when it comes from a timer that is then stopped', () => {
    const { queue, missing, handled, loaded } = setUp()
    missing.add(-1)
    queue.add({ _tag: 'TimerFired', timer: 'tick' })
    queue.dropTimerEvent('tick')
    missing.clear()
    loaded()
    assert.deepEqual(handled, [])
  })
})

describe('the start of a monitor', () => {
  it('waits for the disk when it reads', () => {
    const { queue, missing, handled } = setUp()
    missing.add(-1)
    queue.add({ _tag: 'Started' })
    assert.deepEqual(handled, ['Started -1 waits'])
  })
})
