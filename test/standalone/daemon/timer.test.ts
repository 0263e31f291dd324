import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { createTimers } from '#daemon/timer.ts'

/** Timers fire in the turn in which they expire, but after the sockets have been read. */
const wait = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(() => setImmediate(resolve), ms))

describe('timers', () => {
  it('fire once, with their name', async () => {
    const fired: string[] = []
    const t = createTimers<'a' | 'b'>((name) => fired.push(name))
    t.start('b', 1)
    t.start('a', 60)
    await wait(100)
    assert.deepEqual(fired, ['b', 'a'])
  })

  it('replace a running timer of the same name', async () => {
    const fired: string[] = []
    const t = createTimers<'a'>((name) => fired.push(name))
    t.start('a', 1)
    t.start('a', 1e9)
    await wait(15)
    assert.deepEqual(fired, [])
    t.start('a', 1)
    await wait(50)
    assert.deepEqual(fired, ['a'])
  })

  it('do not fire when they are stopped, one by one or all at once', async () => {
    const fired: string[] = []
    const t = createTimers<'a' | 'b'>((name) => fired.push(name))
    t.start('a', 1)
    t.stop('a')
    t.start('a', 5)
    t.start('b', 5)
    t.stopAll()
    await wait(20)
    assert.deepEqual(fired, [])
  })

  it('can be stopped by a message that arrived while the process was busy', async () => {
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const peer = connect((server.address() as AddressInfo).port, '127.0.0.1')
    const [socket] = (await once(server, 'connection')) as [Socket]
    const fired: string[] = []
    const t = createTimers<'a'>((name) => fired.push(name))
    socket.on('data', () => t.stop('a'))
    await wait(5)
    t.start('a', 5)
    peer.write('I am alive')
    const busyUntilMs = Date.now() + 50
    while (Date.now() < busyUntilMs);
    await wait(20)
    assert.deepEqual(fired, [])
    peer.destroy()
    socket.destroy()
    server.close()
  })

  it('do not fire at once when their delay exceeds the maximum', async () => {
    const fired: string[] = []
    const t = createTimers<'a'>((name) => fired.push(name))
    t.start('a', 1e12)
    await wait(10)
    assert.deepEqual(fired, [])
    t.stopAll()
  })
})
