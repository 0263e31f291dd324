/** Tests a host that does not respond to a connection attempt, such as one that is switched off. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { Worker } from 'node:worker_threads'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { linuxOnly } from '#tools/harness/linux-only.ts'
import { listeningPeer, testMessage, until } from './loopback.ts'

/** Listens, and then accepts nothing: when its queue is full, the system ignores further connection attempts. */
const BUSY_SERVER = `
  const { parentPort, workerData } = require('node:worker_threads')
  const server = require('node:net').createServer()
  server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    parentPort.postMessage(server.address().port)
    Atomics.wait(workerData, 0, 0)
  })`
const QUEUE = 4

linuxOnly('a full queue that ignores connections').describe('a connection attempt', () => {
  it('is abandoned and retried when the host does not respond', async () => {
    const hold = new Int32Array(new SharedArrayBuffer(4))
    const server = new Worker(BUSY_SERVER, { eval: true, workerData: hold })
    const [port] = (await once(server, 'message')) as readonly unknown[]
    assert(typeof port === 'number')
    const others: readonly Socket[] = Array.from({ length: QUEUE }, () => connect(port, '127.0.0.1'))
    const peer = await listeningPeer({ type: 'mon', num: 0n, limits: { connectTimeoutMs: 100 } })
    const addrs = [entityAddr('msgr2', '127.0.0.1', port)]
    peer.messenger.send(peer.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs }), testMessage('hello'))
    const failures = (): number =>
      peer.log.filter((line) => line.includes('has not replied within 100 ms')).length
    await until(() => failures() >= 2, 'two attempts')
    for (const socket of others) socket.destroy()
    Atomics.notify(hold, 0)
    await server.terminate()
    await peer.messenger.shutdown()()
  })
})
