/**
 * The checks to which daemons of Ceph 20.2.5 put a service ticket.
 * Source: ceph src/auth/cephx/CephxProtocol.cc cephx_verify_authorizer, in pull request 71231.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { expectDefined } from '#base/assert.ts'
import { encodeAuthTicket } from '#ceph/auth/cephx/auth-ticket.ts'
import { buildSessionAuthInfo } from '#ceph/auth/cephx/service-ticket.ts'
import { rotateServices } from '#ceph/auth/key-server.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { CRYPTO_TYPE } from '#ceph/codec/type/crypto-type.ts'
import { decodeEntityName, ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { CLIENT_ADMIN, entropyFor, NOW, SERVER } from './cluster.ts'

const NO_OWNER = 2n ** 64n - 1n
const entropy = entropyFor('tickets')

const nanoseconds = (from: Utime, until: Utime): bigint =>
  BigInt(until.sec - from.sec) * 1_000_000_000n + BigInt(until.nsec - from.nsec)

const issue = (keys: typeof SERVER.keys, serviceTicketTtlSeconds: number, nowMs: number) =>
  expectDefined(
    buildSessionAuthInfo(
      keys,
      { ...SERVER.options, serviceTicketTtlSeconds },
      ENTITY_TYPE.osd,
      { name: CLIENT_ADMIN, globalId: 4100n },
      { now: utimeOfMs(nowMs), entropy, label: 'test', keyType: CRYPTO_TYPE.aes },
    ),
    'a ticket',
  )

describe('a service ticket', () => {
  it('has no owner, does not allow everything, and has exactly one string of capabilities', () => {
    const { ticket } = issue(SERVER.keys, 3600, NOW)
    const r = new Reader(toBytes((w) => encodeAuthTicket(w, ticket)).subarray(1))
    decodeEntityName(r)
    assert.deepEqual([r.u64(), r.u64(), ticket.caps.allowAll], [4100n, NO_OWNER, false])
    assert.deepEqual(
      ticket.caps.caps,
      toBytes((w) => w.string('allow *')),
    )
  })

  it('never lives longer than the key that seals it, however its ttl changes and the clocks disagree', async () => {
    const step = fc.record({
      pauseMs: fc.nat(20_000_000),
      ttl: fc.constantFrom(1.5, 30, 3600, 86_400),
      aheadMs: fc.constantFrom(0, 5_000_000),
    })
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 10 }), (steps) => {
        let [keys, nowMs] = [SERVER.keys, NOW]
        for (const { pauseMs, ttl, aheadMs } of steps) {
          nowMs += pauseMs
          const options = { ...SERVER.options, serviceTicketTtlSeconds: ttl }
          const [own, agreed] = [utimeOfMs(nowMs + aheadMs), utimeOfMs(nowMs)]
          const rotating =
            rotateServices(keys.data.rotating, options, own, entropy, () => agreed) ?? keys.data.rotating
          keys = { ...keys, data: { ...keys.data, rotating } }
          const { ticket, secretId, sessionKey } = issue(keys, ttl, nowMs)
          const { key, expiration } = expectDefined(
            rotating.get(ENTITY_TYPE.osd)?.secrets.get(secretId),
            'a key',
          )
          const lifetime = nanoseconds(ticket.created, ticket.expires)
          assert.ok(lifetime > 0n && lifetime <= nanoseconds(key.created, expiration))
          assert.deepEqual(sessionKey.created, ticket.created)
          assert.ok(Math.max(ticket.created.nsec, ticket.expires.nsec) < 1e9)
        }
      }),
    )
  })
})
