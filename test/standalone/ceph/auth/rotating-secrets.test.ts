import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { expectDefined } from '#base/assert.ts'
import { generateKey } from '#ceph/auth/crypto-key.ts'
import {
  currentSecret,
  KEY_ROTATE_NUM,
  NO_SECRETS,
  type RotatingSecrets,
  rotateSecrets,
} from '#ceph/auth/rotating-secrets.ts'
import { addSeconds, compareUtime, type Utime, utimeOfMs } from '#ceph/codec/type/utime.ts'
import { entropyFor, NOW } from './cluster.ts'

const TTL = 3600
const start = utimeOfMs(NOW)
const later = (seconds: number): Utime => addSeconds(start, seconds)

const rotate = (secrets: RotatingSecrets, at: Utime): RotatingSecrets =>
  rotateSecrets(secrets, at, TTL, (id) => generateKey(entropyFor('keys'), `${id}`, at))

const expirations = ({ secrets }: RotatingSecrets): readonly (readonly [bigint, number])[] =>
  [...secrets].map(([id, { expiration }]) => [id, expiration.sec - start.sec])

const idAt = (secrets: RotatingSecrets, at: Utime): bigint =>
  expectDefined(currentSecret(secrets, at, TTL), 'a current key').id

describe('rotating secrets', () => {
  const first = rotate(NO_SECRETS, start)

  it('begin as three keys, one lifetime apart', () => {
    assert.deepEqual(expirations(first), [
      [1n, TTL],
      [2n, 2 * TTL],
      [3n, 3 * TTL],
    ])
  })

  it('do not change until the middle key has expired', () => {
    assert.equal(rotate(first, later(2 * TTL - 1)), first)
    assert.deepEqual(expirations(rotate(first, later(2 * TTL))), [
      [2n, 2 * TTL],
      [3n, 3 * TTL],
      [4n, 4 * TTL],
    ])
  })

  it('keep only the newest key after a long pause', () => {
    assert.deepEqual(expirations(rotate(first, later(100 * TTL))), [
      [3n, 3 * TTL],
      [4n, 102 * TTL],
      [5n, 103 * TTL],
    ])
  })

  it('encrypt with the second oldest key, and with the newest once that key has expired', () => {
    assert.equal(idAt(first, start), 2n)
    assert.equal(idAt(first, later(2 * TTL)), 2n)
    assert.equal(idAt(first, later(2 * TTL + 1)), 3n)
  })

  it('never give a ticket a longer lifetime than the newest key has left', () => {
    const secret = expectDefined(currentSecret(first, later(2.5 * TTL), TTL), 'a current key')
    assert.equal(secret.ttlSeconds, TTL / 2)
    assert.equal(expectDefined(currentSecret(first, start, TTL), 'a current key').ttlSeconds, TTL)
  })

  it('have no current key for a service without keys', () => {
    assert.equal(currentSecret(NO_SECRETS, start, TTL), undefined)
  })

  it('are always three in order of expiration, with a valid middle key, whenever they rotate', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 5 * TTL }), { maxLength: 30 }), (pauses) => {
        let secrets = NO_SECRETS
        let at = start
        for (const pause of pauses) {
          at = addSeconds(at, pause)
          secrets = rotate(secrets, at)
          const list = [...secrets.secrets.values()].map(({ expiration }) => expiration)
          assert.equal(list.length, KEY_ROTATE_NUM)
          assert(
            list.every((e, i) => i === 0 || compareUtime(e, expectDefined(list[i - 1], 'a predecessor')) > 0),
          )
          assert(compareUtime(expectDefined(list[1], 'the middle one'), at) > 0)
          assert.equal(rotate(secrets, at), secrets)
        }
      }),
    )
  })
})
