import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { encodeMessage } from '#ceph/message/message.ts'
import type { MRoute } from '#ceph/message/route.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('replies that a deposed leader has routed to a peon before the peon restarted', () => {
  it('reach no client of the new process, however late they arrive', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    const routes: MRoute[] = []
    quorum.watchers.push({
      sent: (_mon, message) => void (message._tag === 'MRoute' && routes.push(message)),
    })
    quorum.startAll()
    for (let i = 0; i < 10; i++) quorum.ask(2, { prefix: 'config-key set', key: 'first', val: `${i}` })
    const late = [...routes]
    quorum.crash(2)
    quorum.start(2)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.partition(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.wait(3000)
    quorum.cutWire(2, 1)
    const [peon, client] = [quorum.mon(2), quorum.client(2)]
    for (let i = 0; i < 10; i++) client.setKey('second', 'never committed')
    quorum.until(() => peon.state.routed.size >= 10, 500)
    const connection = expectDefined(peon.peers.get(0), 'the connection with the old leader')
    for (const message of late)
      quorum.happen(peon, {
        _tag: 'MessageReceived',
        connection,
        message,
        raw: encodeMessage(message, { tid: 0n }),
      })
    assert.deepEqual(
      client.all('MMonCommandAck').map(({ text }) => text),
      [],
    )
  })
})
