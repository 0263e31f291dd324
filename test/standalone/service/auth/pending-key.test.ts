/** Pending keys: entities have them from 17.2.6 on, and nothing that the leader writes may lose one. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { pendingKeyOf } from '#ceph/auth/entity-auth.ts'
import { entityNameKey, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { putU64, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { authService } from '#service/auth/service.ts'
import { putFull } from '#service/proposal/encode.ts'
import { Harness } from '#tools/harness/service/context.ts'

const NAME = entityNameKey(expectDefined(parseEntityName('client.q1'), 'a name'))

for (const release of [RELEASE.quincy, RELEASE.reef, RELEASE.squid, RELEASE.tentacle])
  describe(`a pending key in a cluster of release ${release}`, () => {
    const withPendingKey = (): Harness<'auth'> => {
      const harness = Harness.created(authService, { release })
      harness.command({ prefix: 'auth get-or-create', entity: 'client.q1', caps: ['mon', 'allow r'] })
      harness.context = { ...harness.context, entropy: Buffer.alloc(32, 9) }
      const { code } = harness.command({ prefix: 'auth get-or-create-pending', entity: 'client.q1' })
      assert.equal(code, 0)
      return harness
    }
    const pendingIn = ({ state }: Harness<'auth'>): unknown =>
      pendingKeyOf(expectDefined(state.keys.secrets.get(NAME), 'the entity').auth)

    it('is kept when the capabilities change', () => {
      const harness = withPendingKey()
      const before = pendingIn(harness)
      assert.ok(before !== undefined)
      harness.command({ prefix: 'auth caps', entity: 'client.q1', caps: ['mon', 'allow rw'] })
      assert.deepEqual(pendingIn(harness), before)
    })

    it('is in the full state, from which a monitor with a copied store starts', () => {
      const harness = withPendingKey()
      const before = pendingIn(harness)
      // Enough versions for a full copy.
      for (let i = 0; i < 60; i++) harness.command({ prefix: 'auth add', entity: `client.n${i}` })
      const { store } = harness.context
      const latest = store.u64('auth', 'full_latest')
      assert.ok(latest > 3n, `a full copy after the pending key: ${latest}`)
      const full = expectDefined(store.get('auth', `full_${latest}`), 'a full copy')
      const copied = StoreView.empty.apply(
        transactionOf([...putFull('auth', latest, full), putU64('auth', 'last_committed', latest)]),
      )
      const state = authService.updateFromPaxos(
        { ...harness.context, store: copied },
        authService.initial,
        'everything',
      )
      assert.deepEqual(pendingKeyOf(expectDefined(state.keys.secrets.get(NAME), 'the entity').auth), before)
    })
  })

it('in release 17, an entity without a pending key has the encoding that 17.2.0 reads', () => {
  const harness = Harness.created(authService, { release: RELEASE.quincy })
  harness.command({ prefix: 'auth add', entity: 'client.q1' })
  assert.equal(expectDefined(harness.state.keys.secrets.get(NAME), 'the entity').auth.pendingKey, undefined)
})
