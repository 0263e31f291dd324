import assert from 'node:assert/strict'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import type { UnstampedEvent } from '#daemon/event-queue.ts'
import { printLogText } from '#monitor/core/effect.ts'
import { REFUSAL_LINES_MAX, REFUSAL_WINDOW_MS } from '#monitor/operator/log/refusal-log.ts'
import { step } from '#monitor/step.ts'
import { LoneMonitor } from '#test/standalone/fuzz/lone-monitor.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

interface Line {
  readonly level: number
  readonly text: string
}

const ENTROPY = Buffer.alloc(32, 9)
const KEY = generateKey(ENTROPY, 'a key of nobody', UTIME_ZERO)
const PEER = entityAddr('msgr2', '192.0.2.7', 4711)

describe('refusals in the log', () => {
  let monitor: LoneMonitor
  let attempt: number
  beforeEach(() => {
    monitor = new LoneMonitor()
    attempt = 1
  })

  /** The lines of debug_auth that the event causes, and the challenge that the peer receives. */
  const happen = (event: UnstampedEvent): { lines: readonly Line[]; challenge: Buffer | undefined } => {
    const [state, effects] = step(monitor.state, { ...event, ...stampAt(monitor.now), entropy: ENTROPY })
    monitor.state = state
    const lines = effects.flatMap((e) =>
      e._tag === 'Log' && e.subsystem === 'auth' ? [{ level: e.level, text: printLogText(e.text) }] : [],
    )
    const [reply] = effects.flatMap((e) => (e._tag === 'AuthReplyReady' ? [e.reply] : []))
    return { lines, challenge: reply?._tag === 'AuthReplyMore' ? reply.payload : undefined }
  }

  const refuse = (id = 'nobody', modes: readonly number[] = [CON_MODE.crc]): readonly Line[] => {
    const entityName = { type: ENTITY_TYPE.client, id }
    const credentials = { entityName, key: KEY, globalId: 0n, oldTicket: undefined, wantedServices: 0x20 }
    const client = entityClient(credentials, modes, ENTROPY)
    const of = { attempt: attempt++, socketAddr: PEER } as const
    const { request } = client
    const first = happen({ _tag: 'AuthRequestReceived', ...of, peerType: ENTITY_TYPE.client, ...request })
    if (first.challenge === undefined) return first.lines
    const more = client.more(first.challenge)
    assert.ok(more._tag === 'Right')
    const { payload } = more.right
    return [...first.lines, ...happen({ _tag: 'AuthRequestMoreReceived', ...of, payload }).lines]
  }

  const tick = (): readonly Line[] => happen({ _tag: 'TimerFired', timer: 'tick' }).lines

  it('name the client, its address and the reason, at level 0', () => {
    const [line, ...more] = refuse()
    assert.deepEqual(line, {
      level: 0,
      text: 'client.nobody at v2:192.0.2.7:4711/0 refused with -13: unknown entity',
    })
    assert.deepEqual(more, [])
  })

  it('also appear when an open session requests keys that it may not have', () => {
    const connection = monitor.connect(adminPeer(1))
    monitor.forgetSent()
    const payload = Buffer.from([0, 4])
    const ask = { _tag: 'MAuth', version: 0n, protocol: 2, payload, monmapEpoch: 0 } as const
    monitor.receive(connection, encodeMessage(ask, { tid: 1n }))
    const refused =
      /^client.admin at v2:127.0.0.9:1\/0 refused with -13: its entity type has no rotating keys$/
    assert.equal(monitor.log.filter((text) => refused.test(text)).length, 1)
  })

  it('have a limited length even for a very long entity name', () => {
    const [line] = refuse('x'.repeat(5000))
    assert.ok(line !== undefined && line.text.length < 300, line?.text)
    assert.match(line.text, /: unknown entity$/)
  })

  it('are limited at the default level, and the number of omitted ones is logged later', () => {
    const lines = Array.from({ length: 1000 }, () => refuse()).flat()
    assert.equal(lines.filter(({ level }) => level <= 5).length, REFUSAL_LINES_MAX)
    assert.equal(lines.length, 1000)
    assert.deepEqual(tick(), [])
    monitor.now += REFUSAL_WINDOW_MS
    assert.deepEqual(tick(), [
      { level: 0, text: '990 more refusals within a minute: UnknownEntity; debug_auth 10 logs each one' },
    ])
    assert.deepEqual(tick(), [])
    assert.equal(refuse()[0]?.level, 0)
  })

  it('of one kind do not suppress those of another kind', () => {
    for (let i = 0; i < 100; i++) refuse()
    monitor.handle({ _tag: 'TimerFired', timer: 'tick' })
    assert.deepEqual(refuse('nobody', [77]), [
      {
        level: 1,
        text: 'a peer at v2:192.0.2.7:4711/0 refused with -95: connection mode 77 is not allowed, only secure,crc',
      },
    ])
  })

  it('are logged again after a minute without a tick', () => {
    const quiet = (): readonly number[] => refuse().map(({ level }) => level)
    for (let i = 0; i < REFUSAL_LINES_MAX; i++) refuse()
    assert.deepEqual(quiet(), [10])
    monitor.now += REFUSAL_WINDOW_MS
    assert.deepEqual(quiet(), [0, 0])
  })
})
