/** The messenger of a process that gets little CPU time. The tests fire its timers themselves. */
import assert from 'node:assert/strict'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { KEEPALIVES_MAX } from '#io/net/limit.ts'
import { NODE_SCHEDULER, type Scheduler } from '#io/net/system.ts'
import { listeningPeer, testMessage, type TestPeer, type TestPeerOptions, until } from './loopback.ts'

/** A duration that no other timer has, by which a test recognizes its timer. */
const MARKED_MS = 654_321

describe('a messenger that is short of CPU time', () => {
  const peers: TestPeer[] = []
  afterEach(() => Promise.all(peers.splice(0).map(({ messenger }) => messenger.shutdown()())))

  /** Returns a monitor with `options` once it has delivered a message to another. */
  const connected = async (options: Partial<TestPeerOptions>): Promise<TestPeer> => {
    const sender = await listeningPeer({ type: 'mon', num: 0n, ...options })
    const receiver = await listeningPeer({ type: 'mon', num: 1n, limits: { keepaliveMs: MARKED_MS } })
    peers.push(sender, receiver)
    const connection = sender.messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: receiver.messenger.addrs })
    sender.messenger.send(connection, testMessage('hello'))
    await until(() => receiver.messages().length === 1, 'the message')
    return sender
  }

  it('keeps a connection that it sees only in the poll after its timeout', async () => {
    let attempts = 0
    let deferred: (() => void)[] | undefined
    const scheduler: Partial<Scheduler> = {
      defer: (run) => (deferred === undefined ? NODE_SCHEDULER.defer(run) : void deferred.push(run)),
      after: (ms, run) => {
        if (ms !== MARKED_MS || ++attempts > 1) return NODE_SCHEDULER.after(ms, run)
        // The first timeout expires at once. What it defers runs after the poll that shows the connection, which cancels the timer.
        const afterPoll: (() => void)[] = []
        deferred = afterPoll
        run()
        deferred = undefined
        return () => afterPoll.splice(0).forEach(NODE_SCHEDULER.defer)
      },
    }
    await connected({ scheduler, limits: { connectTimeoutMs: MARKED_MS } })
    assert.equal(attempts, 1)
  })

  for (const factor of [1, 3])
    it(`replaces a socket after ${factor} times the usual number of unanswered keepalives, if that is its wait factor`, async () => {
      let checkSilence = (): void => assert.fail('the messenger has no keepalive timer')
      const every: Scheduler['every'] = (ms, run) => {
        if (ms === MARKED_MS) checkSilence = run
        return NODE_SCHEDULER.every(ms, run)
      }
      const limits = { keepaliveMs: MARKED_MS, waitFactor: () => factor }
      const { log } = await connected({ scheduler: { every }, limits })
      const isReplaced = (): boolean => log.some((line) => line.includes('the peer does not reply'))
      // The first check notes the peer's last bytes. No reply can arrive during this loop.
      for (let sent = 0; sent <= factor * KEEPALIVES_MAX; sent++) checkSilence()
      assert.ok(!isReplaced())
      checkSilence()
      assert.ok(isReplaced())
    })
})
