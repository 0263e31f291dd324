/** What one login costs a monitor, in operations: thousands of clients log in at once after a power failure. */
import assert from 'node:assert/strict'
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { Socket } from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { continueAuth, startAuth } from '#ceph/auth/auth-server.ts'
import { entityClient } from '#ceph/auth/cephx/client.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { listeningPeer, testPeer, until } from '#test/standalone/io/net/loopback.ts'
import { credentialsOf, ENTRIES, entropyFor, NOW, SERVER } from './cluster.ts'

const COUNTED = [
  'createHmac',
  'createCipheriv',
  'createDecipheriv',
  'createHash',
  'hkdfSync',
  'randomBytes',
] as const

/** How often `run` calls functions of node:crypto. */
const cryptoCalls = (run: () => void): Partial<Record<(typeof COUNTED)[number], number>> => {
  const counts: Partial<Record<(typeof COUNTED)[number], number>> = {}
  const before = COUNTED.map((name) => [name, crypto[name]] as const)
  for (const [name, original] of before)
    Object.assign(crypto, {
      [name]: (...args: unknown[]): unknown => {
        counts[name] = (counts[name] ?? 0) + 1
        return Reflect.apply(original, crypto, args)
      },
    })
  syncBuiltinESMExports()
  try {
    run()
  } finally {
    Object.assign(crypto, Object.fromEntries(before))
    syncBuiltinESMExports()
  }
  return counts
}

describe('a login', () => {
  it('takes the monitor these calls of crypto functions, with tickets for three services', () => {
    const wantedServices = ENTITY_TYPE.mon | ENTITY_TYPE.osd | ENTITY_TYPE.mgr
    const credentials = credentialsOf(ENTRIES.ADMIN, { wantedServices })
    const client = entityClient(credentials, [CON_MODE.secure], entropyFor('client'))
    const [hello, last] = [entropyFor('hello'), entropyFor('last')]
    const events = { peerType: ENTITY_TYPE.client, ...client.request }
    const first = startAuth(SERVER, events, { now: NOW, entropy: hello })
    assert.ok(first.reply._tag === 'AuthReplyMore')
    const proof = client.more(first.reply.payload)
    assert.ok(E.isRight(proof))
    const counts = cryptoCalls(() => {
      startAuth(SERVER, events, { now: NOW, entropy: Buffer.from(hello) })
      const attempt = expectDefined(first.attempt, 'an attempt')
      const done = continueAuth(SERVER, attempt, proof.right.payload, { now: NOW, entropy: last })
      assert.equal(done.reply._tag, 'AuthDone')
    })
    // One cipher for the proof, one for the secret of the connection, and two for each ticket.
    assert.deepEqual(counts, { createCipheriv: 10, createHmac: 9 })
  })

  it('takes the monitor five writes to its socket', async () => {
    const mon = await listeningPeer({ type: 'mon', num: 0n, mode: 'secure' })
    const client = testPeer({ type: 'client', mode: 'secure' })
    const port = portOf(expectDefined(mon.messenger.addrs[0], 'an address'))
    // eslint-disable-next-line @typescript-eslint/unbound-method -- it is called with the socket as `this`.
    const { write } = Socket.prototype
    let writes = 0
    Socket.prototype.write = function (this: Socket, ...args: unknown[]) {
      if (this.localPort === port) writes++
      return Reflect.apply(write, this, args) as boolean
    }
    try {
      client.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: mon.messenger.addrs })
      await until(() => client.of('ConnectionReady').length === 1, 'the connection')
    } finally {
      Socket.prototype.write = write
      await Promise.all([mon, client].map(({ messenger }) => messenger.shutdown()()))
    }
    assert.equal(writes, 5)
  })
})
