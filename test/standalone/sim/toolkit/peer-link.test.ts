import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { BLANK_ADDR, entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import { monitorCaller, PeerLink } from '#toolkit/client/peer-link.ts'

describe("a tool's link to a daemon", () => {
  const ask = async (port: number, timeoutMs: number, type: number = ENTITY_TYPE.mon) => {
    const caller = monitorCaller(undefined, [BLANK_ADDR], [CON_MODE.crc])
    const link = new PeerLink(caller, { type, addrs: [entityAddr('msgr2', '127.0.0.1', port)] })
    const reply = await link.ask(encodeMessage({ _tag: 'MMonGetMap' }, { tid: 0n }), timeoutMs, String)
    await link.close()
    return reply
  }

  it('tells a silent daemon from one that closes the connection, and from one that is not running', async () => {
    let closes = false
    const server = createServer((socket) => (closes ? socket.destroy() : socket.on('error', String).resume()))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const address = server.address()
    assert.ok(typeof address === 'object' && address !== null)
    assert.deepEqual(await ask(address.port, 20), E.left('silent'))
    closes = true
    assert.deepEqual(await ask(address.port, 60_000, ENTITY_TYPE.osd), E.left('closed'))
    await once(server.close(), 'close')
    assert.deepEqual(await ask(address.port, 60_000), E.left('refused'))
  })
})
