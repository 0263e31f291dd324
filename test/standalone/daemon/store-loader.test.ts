import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { combinedKey } from '#ceph/store/key.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { SLOW_MS, storeLoader } from '#daemon/store/store-loader.ts'

const [PEER, CLIENT] = [1, 2]

const from = (connection: number, message: Message = { _tag: 'MMonGetMap' }): UnstampedEvent => ({
  _tag: 'MessageReceived',
  connection,
  message,
  raw: encodeMessage(message, { tid: 0n }),
})

const GET_CHUNK: Message = {
  _tag: 'MMonSync',
  op: SYNC_OP.GET_CHUNK,
  cookie: 1n,
  lastCommitted: 0n,
  lastKey: ['', ''],
  chunk: Buffer.alloc(0),
}

const loaded = async (event: UnstampedEvent, takesMs = 0) => {
  const seen = { isUrgent: false, lines: [] as string[] }
  let nowMs = 0
  const load = storeLoader({
    load: (_miss, _bytes, isUrgent) => () => {
      seen.isUrgent = isUrgent === true
      nowMs += takesMs
      return Promise.resolve(E.right(undefined))
    },
    state: () => ({
      monConnections: new Map([[PEER, { addrs: [], features: 0n, resets: 0 }]]),
      encodingJob: 7,
    }),
    clockMs: () => nowMs,
    log: (line) => seen.lines.push(line),
  })
  const miss = { _tag: 'StoreMiss', key: combinedKey('osdmap', '7'), of: 'value' } as const
  assert.ok(await new Promise((done) => load(miss, 0, done, event)))
  return seen
}

describe('a load of missed data', () => {
  const CASES: readonly (readonly [string, UnstampedEvent, boolean])[] = [
    ["a peer's message", from(PEER), true],
    ['a finished write', { _tag: 'WriteDone', write: 1 }, true],
    ['a proposal', { _tag: 'TimerFired', timer: 'propose' }, true],
    ['a client', from(CLIENT), false],
    ['a store sync', from(PEER, GET_CHUNK), false],
    ['a long output', { _tag: 'Resume', runnable: 8 }, false],
    ['a large proposal', { _tag: 'Resume', runnable: 7 }, true],
    ['a scrub', { _tag: 'TimerFired', timer: 'scrub' }, false],
  ]
  for (const [what, event, isUrgent] of CASES)
    it(`is ${isUrgent ? '' : 'not '}urgent for ${what}`, async () => {
      assert.equal((await loaded(event)).isUrgent, isUrgent)
    })

  it('is logged when it was urgent and slow', async () => {
    assert.deepEqual((await loaded(from(PEER), SLOW_MS)).lines, [
      `slow disk: a peer's MMonGetMap has waited ${SLOW_MS} ms for data of 'osdmap'`,
    ])
    assert.deepEqual((await loaded(from(PEER), SLOW_MS - 1)).lines, [])
    assert.deepEqual((await loaded(from(CLIENT), SLOW_MS)).lines, [])
  })
})
