/** A port that is open before the messenger exists. */
import assert from 'node:assert/strict'
import { connect } from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { EarlyPort } from '#io/net/early-port.ts'
import { freePorts } from '#toolkit/launch/process/monitor-process.ts'
import { testMessage, testPeer, until, type TestPeer } from './loopback.ts'

describe('an early port', () => {
  const peers: TestPeer[] = []
  const peer = (options: Parameters<typeof testPeer>[0]): TestPeer => {
    const made = testPeer(options)
    peers.push(made)
    return made
  }
  afterEach(async () => {
    await Promise.all(peers.splice(0).map(({ messenger }) => messenger.shutdown()()))
  })

  it('holds clients until a monitor takes over the port, which then serves them and later ones', async () => {
    const [port = 0] = await freePorts(1)
    const early = expectDefined(await EarlyPort.open('127.0.0.1', port), 'the port')
    const addrs = [entityAddr('msgr2', '127.0.0.1', port)]
    const [first, second, late] = [0, 1, 2].map(() => peer({ type: 'client' }))
    const dial = (client: TestPeer | undefined): void => {
      const { messenger } = expectDefined(client, 'a client')
      messenger.send(messenger.connectTo({ type: ENTITY_TYPE.mon, addrs }), testMessage('hello'))
    }
    dial(first)
    dial(second)
    await new Promise((resolve) => setTimeout(resolve, 50))
    assert.deepEqual([...(first?.events ?? []), ...(second?.events ?? [])], [])
    const mon = peer({ type: 'mon', num: 0n, addrs })
    assert.ok(E.isRight(await mon.messenger.bind(expectDefined(addrs[0], 'an address'), early)()))
    dial(late)
    await until(() => mon.messages().length === 3, 'three messages')
  })

  it('hands over the connected clients with the data that they have sent, but none that has disconnected', async () => {
    const [port = 0] = await freePorts(1)
    const early = expectDefined(await EarlyPort.open('127.0.0.1', port), 'the port')
    const sockets = ['leaves', 'stays'].map((text) => {
      const socket = connect(port, '127.0.0.1')
      socket.write(text)
      return socket
    })
    await new Promise((resolve) => setTimeout(resolve, 50))
    sockets[0]?.destroy()
    await new Promise((resolve) => setTimeout(resolve, 50))
    const heard: string[] = []
    const server = early.handOver((socket) =>
      socket.on('data', (chunk) => heard.push(chunk.toString())).resume(),
    )
    sockets[1]?.write(', and goes on')
    await until(() => heard.join('') === 'stays, and goes on', 'what the client has sent')
    sockets[1]?.destroy()
    server.close()
  })

  it('is free again after it is closed', async () => {
    const [port = 0] = await freePorts(1)
    const early = expectDefined(await EarlyPort.open('127.0.0.1', port), 'the port')
    assert.equal(await EarlyPort.open('127.0.0.1', port), undefined)
    const client = peer({ type: 'client' })
    client.messenger.connectTo({
      type: ENTITY_TYPE.mon,
      addrs: [entityAddr('msgr2', '127.0.0.1', port)],
    })
    await new Promise((resolve) => setTimeout(resolve, 50))
    await early.close()
    const again = expectDefined(await EarlyPort.open('127.0.0.1', port), 'the port, again')
    await again.close()
  })
})
