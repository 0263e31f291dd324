/** Monclave's own client at simulated monitors. Only its backoff uses the real clock. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { AUTH_METHOD, CON_MODE } from '#ceph/auth/contract.ts'
import type { ConnectionId } from '#ceph/message/connection.ts'
import { decodeMessage } from '#ceph/message/message.ts'
import { NEW_IDENTITY } from '#toolkit/client/client-messenger.ts'
import { TIMER_MS_MAX } from '#toolkit/client/link-options.ts'
import { MonLink } from '#toolkit/client/mon-link.ts'
import { clientMachine } from '#tools/sim/system/client.ts'
import { Cluster } from '#tools/sim/system/cluster.ts'
import { ADMIN, firstKeyOf } from '#tools/sim/system/keys.ts'

const NEVER = TIMER_MS_MAX
const LINK = {
  ...{ methods: [AUTH_METHOD.cephx], modes: [CON_MODE.secure], targetRank: -1, hasHeaderCrc: true },
  ...{ huntIntervalMs: NEVER / 2, keepaliveMs: NEVER, silenceTimeoutMs: NEVER, readyTimeoutMs: NEVER },
}
/** Each subset of so many connections after the loss fails. */
const CONNECTIONS = 4

interface Failures {
  /** Bit k stands for connection k after the loss. */
  readonly connections: number
  readonly when: 'at once' | 'after the login'
  readonly huntParallel: number
}

/** A client with an unanswered request, which loses its first monitor. `events` gets the global id of each login. */
const startClient = (cluster: Cluster, { connections, when, huntParallel }: Failures, nonce: number) => {
  const events: (bigint | string)[] = []
  const failing = new Set<ConnectionId>()
  let dialled = 0
  const fail = (id: ConnectionId): void => link.messenger.close(id, 'read ECONNRESET')
  const monitors = cluster.mons.map(({ addrs: [addr] }) => ({
    ...{ addr: expectDefined(addr, 'an address'), legacyAddr: undefined, priority: 0, weight: 1 },
  }))
  const link: MonLink = new MonLink(
    {
      monitors,
      entityName: ADMIN,
      key: firstKeyOf(cluster.firstStore, ADMIN),
      link: { ...LINK, huntParallel },
    },
    {
      onConnected: (_, { globalId }) => {
        if (events.push(globalId) === 1) fail(expectDefined(link.connection, 'a connection'))
      },
      onIdentityLost: (why) => events.push(why),
      onRefused: () => events.push(link.problem),
      ...{ onLost: () => undefined, onMessage: () => undefined, bytesInFlight: () => 1 },
    },
    {
      createMessenger: (authClient, onEvent) => {
        const { messenger } = clientMachine(cluster, ADMIN, nonce, authClient, (event) => {
          if (event._tag === 'ConnectionReady' && failing.has(event.connection)) fail(event.connection)
          else if (event._tag !== 'MessageReceived' || !failing.has(event.connection)) onEvent(event)
        })
        const connectTo = messenger.connectTo.bind(messenger)
        messenger.connectTo = (...args) => {
          const id = connectTo(...args)
          if (events.length === 0 || dialled >= CONNECTIONS || (connections & (1 << dialled++)) === 0)
            return id
          failing.add(id)
          if (when === 'at once') cluster.loop.after(0, () => fail(id))
          return id
        }
        return messenger
      },
      ...{ claim: () => NEW_IDENTITY, decode: decodeMessage },
      admitHunt: (begin) => {
        begin()
        return () => undefined
      },
    },
  )
  link.open()
  return { link, events }
}

describe('a client whose request is unanswered when it loses its monitor', function () {
  this.timeout(0) // Bounded by simulated time, however busy the machine is.

  it('keeps its global id, whichever of the next connections fail', async () => {
    const cluster = new Cluster({ size: 3, seed: 1 })
    for (const mon of cluster.mons) mon.start()
    await cluster.until(() => cluster.isQuorum(cluster.mons))
    await cluster.wait(5000)
    const cases = Array.from({ length: 2 ** CONNECTIONS }, (_, connections) =>
      (['at once', 'after the login'] as const).flatMap((when) =>
        [1, 3].map((huntParallel) => ({ connections, when, huntParallel })),
      ),
    ).flat()
    const clients = cases.map((failures, at) => ({ failures, ...startClient(cluster, failures, 1000 + at) }))
    const endMs = cluster.now + 120_000
    while (clients.some(({ events }) => events.length < 2) && cluster.now < endMs) {
      await cluster.wait(20)
      await sleep(5)
    }
    const closed = Promise.all(clients.map(({ link }) => link.close()))
    await cluster.wait(10_000)
    await closed
    for (const { failures, events } of clients)
      assert.deepEqual(events, [events[0], events[0]], `${JSON.stringify(failures)}: ${events.join()}`)
  })
})
