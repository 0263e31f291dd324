import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { EMPTY_FIFO, fifoItems, fifoPeek, fifoPush, fifoShift, type Fifo } from '#base/fifo.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { QUEUE_BYTES_MAX, QUEUE_MESSAGES_MAX } from '#io/net/limit.ts'
import {
  applyAck,
  beginConnect,
  enqueue,
  leaveStandby,
  newSession,
  openSession,
  applyReceived,
  applyReconnectOk,
  applyReset,
  applyRetry,
  applyServerIdent,
  applySocketLoss,
  asReady,
  takeWaiting,
  type OwnIdent,
  type Session,
} from '#io/net/msgr2/session.ts'
import { NET_SIZES } from '#io/net/net-context.ts'
import { testMessage } from '../loopback.ts'

const US = entityAddr('msgr2', '10.0.0.1', 3300)
const THEM = entityAddr('msgr2', '10.0.0.2', 3300)
const OWN: OwnIdent = { addrs: [US], num: 0n, featuresSupported: 7n, featuresRequired: 1n }
const fresh = newSession([THEM])

const queued = (session: Session, count: number): Session => {
  let next = session
  for (let i = 0; i < count; i++) {
    const after = enqueue(next, testMessage(`m${i}`), NET_SIZES)
    assert(E.isRight(after))
    next = after.right
  }
  return next
}
const sentSeqs = ({ sent }: Session): readonly bigint[] => fifoItems(sent).map(({ seq }) => seq)
const established = (session: Session): Session => ({
  ...asReady(session),
  clientCookie: 5n,
  serverCookie: 6n,
})

describe('Fifo', () => {
  it('is an array with push and shift', async () => {
    const acts = fc.array(fc.option(fc.nat(), { nil: undefined }), { maxLength: 60 })
    await fc.assert(
      fc.property(acts, (all) => {
        let fifo: Fifo<number> = EMPTY_FIFO
        const model: number[] = []
        for (const act of all) {
          if (act === undefined) {
            assert.equal(fifoPeek(fifo), model.shift())
            fifo = fifoShift(fifo)
          } else {
            model.push(act)
            fifo = fifoPush(fifo, act)
          }
          assert.deepEqual([fifo.length, fifoItems(fifo), fifoPeek(fifo)], [model.length, model, model[0]])
        }
      }),
    )
  })
})

describe('a lossless session', () => {
  it('numbers messages when they are sent, from 1, and keeps them until they are acknowledged', () => {
    const [sent, messages] = takeWaiting(queued(fresh, 3))
    assert.deepEqual(
      messages.map(({ seq }) => seq),
      [1n, 2n, 3n],
    )
    assert.deepEqual(sentSeqs(applyAck(sent, 2n)), [3n])
    assert.equal(applyAck(sent, 3n).queuedBytes, 0)
    assert.deepEqual(sentSeqs(applyAck(sent, 99n)), [])
  })

  it('drops messages that it has already received', () => {
    const first = expectDefined(applyReceived(fresh, 1n), 'a new message')
    assert.equal(first.inSeq, 1n)
    assert.equal(applyReceived(first, 1n), undefined)
    assert.equal(applyReceived(first, 3n)?.inSeq, 3n)
  })

  it('refuses more messages and more bytes than its limits', () => {
    const full: Session = { ...fresh, waiting: { ...fresh.waiting, length: QUEUE_MESSAGES_MAX } }
    assert(E.isLeft(enqueue(full, testMessage('one more'), NET_SIZES)))
    assert(E.isLeft(enqueue({ ...fresh, queuedBytes: QUEUE_BYTES_MAX }, testMessage('x'), NET_SIZES)))
  })

  it('sends CLIENT_IDENT until it is established, then SESSION_RECONNECT with the same cookies', () => {
    const [opened, first] = openSession(beginConnect(fresh, 4n), OWN, THEM, 9n)
    assert(first._tag === 'CLIENT_IDENT')
    assert.deepEqual(
      [first.cookie, first.globalSeq, first.flags, first.gid, first.required],
      [9n, 4n, 0n, 0n, 1n],
    )
    const [again, second] = openSession(beginConnect(opened, 5n), OWN, THEM, 10n)
    assert(second._tag === 'CLIENT_IDENT' && second.cookie === 9n)
    const server = applyServerIdent(
      again,
      {
        _tag: 'SERVER_IDENT',
        addrs: [THEM],
        gid: 1n,
        globalSeq: 8n,
        supported: 7n,
        required: 0n,
        flags: 0n,
        cookie: 11n,
      },
      THEM,
    )
    assert(E.isRight(server) && server.right.phase === 'READY')
    const lost = applySocketLoss(queued(server.right, 1))[0]
    const [, third] = openSession(beginConnect(lost, 6n), OWN, THEM, 12n)
    assert.deepEqual(third, {
      _tag: 'SESSION_RECONNECT',
      addrs: [US],
      clientCookie: 9n,
      serverCookie: 11n,
      globalSeq: 6n,
      connectSeq: 1n,
      messageSeq: 0n,
    })
  })

  it('refuses a server without the dialled address, and becomes lossy if the server says so', () => {
    const ident = {
      _tag: 'SERVER_IDENT' as const,
      addrs: [US],
      gid: 1n,
      globalSeq: 8n,
      supported: 7n,
      required: 0n,
      flags: 1n,
      cookie: 0n,
    }
    assert(E.isLeft(applyServerIdent(fresh, ident, THEM)))
    const lossy = applyServerIdent(fresh, { ...ident, addrs: [US, THEM] }, THEM)
    assert(E.isRight(lossy) && lossy.right.lossy)
  })

  it('reconnects at once after a lost connection, and backs off from 0.2 s to 1 s after failed attempts', () => {
    let [session, after] = applySocketLoss(queued(established(fresh), 1))
    assert.deepEqual(after, { _tag: 'Reconnect', afterMs: 0 })
    const waits: number[] = []
    for (let i = 0; i < 9; i++) {
      ;[session, after] = applySocketLoss(beginConnect(session, 1n))
      waits.push(after._tag === 'Reconnect' ? after.afterMs : -1)
    }
    assert.deepEqual(waits, [200, 400, 800, 1000, 1000, 1000, 1000, 1000, 1000])
    assert.equal(session.connectSeq, 10n)
    assert.equal(applySocketLoss(asReady(session))[1]._tag === 'Reconnect', true)
    assert.equal(asReady(session).backoffMs, 0)
  })

  it('goes to STANDBY when it has nothing to send, unless the peer was told to wait for it', () => {
    assert.equal(applySocketLoss(established(fresh))[0].phase, 'STANDBY')
    const [nudged, after] = applySocketLoss({ ...beginConnect(fresh, 1n), mustConnect: true })
    assert.equal(nudged.phase, 'BACKOFF')
    assert.deepEqual(after, { _tag: 'Reconnect', afterMs: 200 })
    assert.equal(leaveStandby({ ...established(fresh), phase: 'STANDBY' }).connectSeq, 1n)
    assert.equal(leaveStandby(fresh).connectSeq, 0n)
  })

  it('gives the peer a second to connect after WAIT, even with nothing to send', () => {
    assert.deepEqual(applySocketLoss({ ...beginConnect(fresh, 1n), phase: 'WAIT' })[1], {
      _tag: 'Reconnect',
      afterMs: 1000,
    })
  })

  it('sends again only what the peer lacks', () => {
    const [sent] = takeWaiting(queued(established(fresh), 5))
    assert.deepEqual(sentSeqs(applyReconnectOk(sent, 3n)), [4n, 5n])
    const [more, messages] = takeWaiting(queued(applyReconnectOk(sent, 3n), 1))
    assert.deepEqual([messages[0]?.seq, sentSeqs(more)], [6n, [4n, 5n, 6n]])
  })

  it('forgets everything on a full reset, but keeps its messages on a partial reset', () => {
    const [sent] = takeWaiting(queued({ ...established(fresh), inSeq: 4n, connectSeq: 3n }, 2))
    const full = applyReset(sent, true)
    assert.deepEqual(
      [full.clientCookie, full.serverCookie, full.inSeq, full.outSeq, full.sent.length, full.queuedBytes],
      [0n, 0n, 0n, 0n, 0, 0],
    )
    const half = applyReset(sent, false)
    assert.deepEqual(
      [half.clientCookie, half.serverCookie, half.connectSeq, half.inSeq, half.sent.length],
      [5n, 0n, 0n, 0n, 2],
    )
  })

  it('raises connect_seq above the peer’s after SESSION_RETRY', () => {
    assert.equal(applyRetry(established(fresh), 7n).connectSeq, 8n)
  })
})
