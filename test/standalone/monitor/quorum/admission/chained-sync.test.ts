import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { erase, transactionOf } from '#ceph/store/transaction.ts'
import { isSyncIncomplete } from '#monitor/commit/sync/drop.ts'
import { RETRY_DELAY_MS } from '#monitor/commit/sync/requester.ts'
import { abstains } from '#monitor/quorum/admission/marker.ts'
import { crashedStore } from '#tools/harness/simulated/store-fault.ts'
import { A, B, C, D, E, form, founded, linesWith, read, TRIMMING, write } from './scenario.ts'

describe('a full sync whose provider has emptied its own store', () => {
  for (const [what, keepsCookies, failure] of [
    ['is ended by the provider', false, 'does not know our cookie'],
    [
      'is not taken for complete if the provider keeps the cookie, as earlier versions do',
      true,
      'only a part of a store',
    ],
  ] as const)
    it(what, () => {
      const quorum = founded(5, { options: TRIMMING })
      const [requester, provider] = [quorum.mon(A), quorum.mon(B)]
      for (const index of [A, B]) {
        quorum.crash(index)
        write(quorum, C, `${index}`, 20)
      }
      for (const index of [C, D, E]) quorum.crash(index)
      for (const index of [A, B]) quorum.start(index)
      quorum.until(() =>
        [...provider.state.sync.providers.values()].some(({ lastKey }) => lastKey !== undefined),
      )
      quorum.stop(A)
      const { providers } = provider.state.sync
      quorum.start(C)
      quorum.until(() => provider.state.phase === 'synchronizing')
      quorum.crash(C)
      quorum.until(() => provider.state.phase === 'probing')
      if (keepsCookies) provider.state = { ...provider.state, sync: { ...provider.state.sync, providers } }
      quorum.resume(A)
      quorum.wait(5000)
      assert.equal(linesWith(quorum, failure).length, 1)
      const { store } = requester.state
      assert.deepEqual(
        [isSyncIncomplete(store), abstains(requester.state), store.has('mkfs', 'monmap')],
        [true, true, false],
      )
      assert.equal(read(form(quorum, A, B, C, D, E), A), `${B}`)
    })
})

describe('a sync that its provider keeps refusing', () => {
  it('is repeated only after a delay', () => {
    const quorum = founded(3)
    const next = crashedStore(quorum, C).u64('paxos', 'last_committed') + 1n
    write(quorum, A, 'new', 20)
    quorum.crash(B)
    quorum.start(A, crashedStore(quorum, A).apply(transactionOf([erase('paxos', `${next}`)])))
    const refusedMs: number[] = []
    quorum.onEffect = (_, effect) => {
      if (
        effect._tag === 'Send' &&
        effect.message._tag === 'MMonSync' &&
        effect.message.op === SYNC_OP.NO_COOKIE
      )
        refusedMs.push(quorum.now)
    }
    quorum.start(C)
    quorum.until(() => refusedMs.length === 11)
    assert.ok(quorum.now - expectDefined(refusedMs[0], 'a refusal') >= 10 * RETRY_DELAY_MS)
  })
})
