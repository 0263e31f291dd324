import assert from 'node:assert/strict'
import { EMPTY_FIFO, fifoItems, fifoPush } from '#base/fifo.ts'
import { entityAddr, BLANK_ADDR } from '#ceph/codec/type/entity-addr.ts'
import type { ClientIdent, SessionReconnect } from '#io/net/msgr2/frame.ts'
import { newSession, type OwnIdent, type Session } from '#io/net/msgr2/session.ts'
import {
  identProblem,
  validateIdent,
  validateReconnect,
  lossyServerIdent,
  peerKey,
  type Verdict,
} from '#io/net/msgr2/session-table.ts'
import { testMessage } from '../loopback.ts'

const LOW = entityAddr('msgr2', '10.0.0.1', 3300)
const HIGH = entityAddr('msgr2', '10.0.0.2', 3300)
const own = (addr = LOW): OwnIdent => ({
  addrs: [addr],
  num: 0n,
  featuresSupported: 0xfn,
  featuresRequired: 1n,
})
const FRESH = { globalSeq: 50n, cookie: 77n }

const ident = (changes: Partial<ClientIdent> = {}): ClientIdent => ({
  _tag: 'CLIENT_IDENT',
  addrs: [HIGH],
  target: LOW,
  gid: 1n,
  globalSeq: 10n,
  supported: 0xffn,
  required: 0n,
  flags: 0n,
  cookie: 5n,
  ...changes,
})
const ask = (changes: Partial<SessionReconnect> = {}): SessionReconnect => ({
  _tag: 'SESSION_RECONNECT',
  addrs: [HIGH],
  clientCookie: 5n,
  serverCookie: 6n,
  globalSeq: 10n,
  connectSeq: 3n,
  messageSeq: 2n,
  ...changes,
})
const session = (changes: Partial<Session> = {}): Session => ({
  ...newSession([HIGH]),
  phase: 'READY',
  clientCookie: 5n,
  serverCookie: 6n,
  peerGlobalSeq: 9n,
  connectSeq: 2n,
  inSeq: 4n,
  ...changes,
})
const frameOf = (verdict: Verdict): unknown => (verdict._tag === 'Refuse' ? verdict.reason : verdict.frame)
const accepted = (verdict: Verdict): Extract<Verdict, { _tag: 'Accept' }> => {
  assert(verdict._tag === 'Accept', JSON.stringify(verdict._tag))
  return verdict
}

describe('CLIENT_IDENT', () => {
  it('must name an address of its sender and one of ours, including the nonce', () => {
    assert.equal(identProblem(ident(), own()), undefined)
    assert.equal(identProblem(ident({ addrs: [] }), own())?._tag, 'Refuse')
    assert.equal(identProblem(ident({ addrs: [BLANK_ADDR] }), own())?._tag, 'Refuse')
    assert.equal(identProblem(ident({ target: { ...LOW, nonce: 1 } }), own())?._tag, 'Refuse')
  })

  it('without a required feature gets IDENT_MISSING_FEATURES', () => {
    const problem = identProblem(ident({ supported: 0xen }), own())
    assert(problem?._tag === 'Correct')
    assert.deepEqual(problem.frame, { _tag: 'IDENT_MISSING_FEATURES', features: 1n })
  })

  it('of a new peer begins a session', () => {
    const { session: made, frame, remoteReset } = accepted(validateIdent(undefined, ident(), own(), FRESH))
    assert.deepEqual(
      [made.phase, made.clientCookie, made.serverCookie, made.peerGlobalSeq, made.inSeq, remoteReset],
      ['READY', 5n, 77n, 10n, 0n, false],
    )
    assert.deepEqual(frame, {
      _tag: 'SERVER_IDENT',
      addrs: [LOW],
      gid: 0n,
      globalSeq: 50n,
      supported: 0xfn,
      required: 1n,
      flags: 0n,
      cookie: 77n,
    })
  })

  it('of a Ceph monitor that replaces one of ours is accepted, although its global_seq is 1 again', () => {
    for (const phase of ['BACKOFF', 'STANDBY', 'READY'] as const) {
      const left = session({ phase, peerGlobalSeq: 1_797_719_556_718n })
      const verdict = accepted(validateIdent(left, ident({ cookie: 55n, globalSeq: 1n }), own(), FRESH))
      assert.deepEqual(
        [verdict.remoteReset, verdict.session.phase, verdict.session.peerGlobalSeq],
        [true, 'READY', 1n],
      )
    }
  })

  it('of an attempt older than the session is stale', () => {
    assert.match(
      String(frameOf(validateIdent(session({ peerGlobalSeq: 11n }), ident(), own(), FRESH))),
      /stale/,
    )
  })

  it('with another cookie means that the peer restarted', () => {
    const verdict = accepted(validateIdent(session({ outSeq: 9n }), ident({ cookie: 8n }), own(), FRESH))
    assert.equal(verdict.remoteReset, true)
    assert.deepEqual([verdict.session.clientCookie, verdict.session.outSeq], [8n, 0n])
  })

  it('with the same cookie continues an interrupted session setup', () => {
    const verdict = accepted(validateIdent(session({ outSeq: 9n }), ident(), own(), FRESH))
    assert.equal(verdict.remoteReset, false)
    assert.deepEqual([verdict.session.outSeq, verdict.session.inSeq], [9n, 0n])
  })

  it('in a race with our own attempt waits if the peer’s address is higher, and wins if it is lower', () => {
    const racing = session({ phase: 'CONNECTING', clientCookie: 3n, serverCookie: 0n, connectSeq: 0n })
    const lost = validateIdent(racing, ident(), own(LOW), FRESH)
    assert(lost._tag === 'Correct' && lost.existing?.mustConnect === true)
    assert.deepEqual(lost.frame, { _tag: 'WAIT' })
    const won = validateIdent(racing, ident({ addrs: [LOW], target: HIGH }), own(HIGH), FRESH)
    assert.equal(accepted(won).session.clientCookie, 5n)
  })

  it('is accepted while our side is in STANDBY or BACKOFF', () => {
    for (const phase of ['STANDBY', 'BACKOFF'] as const) {
      const idle = session({ phase, clientCookie: 3n, serverCookie: 0n })
      accepted(validateIdent(idle, ident(), own(LOW), FRESH))
    }
  })

  it('of a lossy peer always gets a reply with the lossy flag and no cookie', () => {
    const { flags, cookie } = lossyServerIdent(own(), 3n)
    assert.deepEqual([flags, cookie], [1n, 0n])
  })

  it('replaces a session that turned out to be lossy', () => {
    accepted(validateIdent(session({ lossy: true, peerGlobalSeq: 99n }), ident(), own(), FRESH))
  })
})

describe('SESSION_RECONNECT', () => {
  const frame = (existing: Session | undefined, changes: Partial<SessionReconnect> = {}): unknown =>
    frameOf(validateReconnect(existing, ask(changes), own()))

  it('for an unknown session, or with another client cookie, gets a full reset', () => {
    assert.deepEqual(frame(undefined), { _tag: 'SESSION_RESET', full: true })
    assert.deepEqual(frame(session(), { clientCookie: 4n }), { _tag: 'SESSION_RESET', full: true })
  })

  it('for a session whose SERVER_IDENT we never received gets a partial reset', () => {
    assert.deepEqual(frame(session({ serverCookie: 0n })), { _tag: 'SESSION_RESET', full: false })
  })

  it('with an old global_seq or connect_seq gets a reply with ours', () => {
    assert.deepEqual(frame(session({ peerGlobalSeq: 12n })), {
      _tag: 'SESSION_RETRY_GLOBAL',
      globalSeq: 12n,
    })
    assert.deepEqual(frame(session({ connectSeq: 4n })), { _tag: 'SESSION_RETRY', connectSeq: 4n })
  })

  it('with our own connect_seq waits if the peer’s address is higher, and wins if it is lower', () => {
    const level = session({ phase: 'CONNECTING', connectSeq: 3n })
    assert.deepEqual(frame(level), { _tag: 'WAIT' })
    accepted(validateReconnect({ ...level, peerAddrs: [LOW] }, ask({ addrs: [LOW] }), own(HIGH)))
    accepted(validateReconnect({ ...level, phase: 'BACKOFF' }, ask(), own()))
  })

  it('gets a reply with the last seq that we received, and drops messages that the peer has', () => {
    const messages = [1n, 2n, 3n].map((seq) => ({ ...testMessage('m'), seq }))
    const sent = messages.reduce<Session['sent']>(fifoPush, EMPTY_FIFO)
    const verdict = accepted(validateReconnect(session({ sent }), ask(), own()))
    assert.deepEqual(fifoItems(verdict.session.sent), messages.slice(2))
    assert.deepEqual(verdict.frame, { _tag: 'SESSION_RECONNECT_OK', messageSeq: 4n })
    assert.deepEqual(
      [verdict.session.phase, verdict.session.connectSeq, verdict.session.peerGlobalSeq],
      ['READY', 3n, 10n],
    )
    assert.deepEqual([verdict.session.clientCookie, verdict.session.serverCookie], [5n, 6n])
  })
})

describe('peerKey', () => {
  it('distinguishes addresses by type, nonce, ip and port', () => {
    const keys = [
      [LOW],
      [HIGH],
      [LOW, HIGH],
      [{ ...LOW, nonce: 1 }],
      [{ ...LOW, type: 1 }],
      [entityAddr('msgr2', '10.0.0.1', 3301)],
    ].map(peerKey)
    assert.equal(new Set(keys).size, keys.length)
  })
})
