/** A subscription from version 0 does not say what its client has, so a monitor that may be behind must not serve it. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { SUBSCRIPTION_RULES } from '#monitor/client/session/subscribers.ts'
import { adminPeer } from '#tools/harness/simulated/simulated-peer.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a monitor without a quorum', () => {
  const names = SUBSCRIPTION_RULES.map(({ name }) => name).filter((name) => !name.startsWith('log-'))
  for (const [who, login, isHeld] of [
    ['a new client', { globalIdStatus: 'NEW_OK' }, false],
    ['a client that returns', { globalIdStatus: 'RECLAIM_OK' }, true],
    ['a client that returns without a key', { globalIdStatus: 'NONE', hasClaimedId: true }, true],
  ] as const)
    it(`${isHeld ? 'holds' : 'serves'} all subscriptions from version 0 of ${who}`, () => {
      const quorum = new SimulatedQuorum({ size: 3, seed: 1, options: { monclave_release: 'tentacle' } })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0, 1, 2))
      quorum.wait(1000)
      for (const index of [0, 1, 2]) quorum.crash(index)
      quorum.start(2)
      const identity = { ...expectDefined(adminPeer(0).identity, 'an identity'), ...login }
      const client = quorum.client(2, { identity })
      for (const what of names) client.subscribe(what, 0n)
      const registered = () =>
        [...quorum.mon(2).state.sessions.values()].flatMap(({ subscriptions }) => [...subscriptions.keys()])
      quorum.wait(500)
      assert.deepEqual(
        [registered().length, client.received.length > 0],
        isHeld ? [0, false] : [names.length, true],
      )
      quorum.startAll()
      quorum.until(() => registered().length === names.length)
    })
})
