import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { finishWork } from '#base/work.ts'
import { encodeAuthFullWork } from '#ceph/auth/auth-version.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { decodeTransaction, type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { StoreView } from '#ceph/store/view.ts'
import { authService } from '#service/auth/service.ts'
import type { AuthPending } from '#service/auth/state.ts'
import type { ServicePendings, UpdateResult, Context } from '#service/contract.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { Harness, testOptions, testSession, loggedIn } from '#tools/harness/service/context.ts'

const DAY_MS = 24 * 3600_000

// What a recorded Paxos value changes for the auth service.
const recordedOps = (name: string): readonly Op[] => {
  const value = decodeWhole(decodeTransaction, fixture(`auth/${name}`))
  assert(E.isRight(value))
  return value.right.ops.filter(
    ({ prefix, key }) => prefix === 'auth' || (prefix === 'health' && key === 'auth'),
  )
}

const namesOf = (ops: readonly Op[]): readonly string[] =>
  ops.map(({ type, prefix, key }) => `${type} ${prefix} ${key}`)

const preparedBy = (result: UpdateResult | undefined): AuthPending => {
  assert(result?._tag === 'Prepared')
  return expectDefined(result.pendings.auth, 'a pending value')
}

const NO_PENDING = { auth: { changes: [] } } as unknown as ServicePendings

const tick = (context: Context): UpdateResult | undefined => authService.tick?.(context, NO_PENDING)

/** A monitor with the state that the real one had after Paxos value 3. */
const recorded = (): Harness<'auth'> => {
  const harness = Harness.created(authService)
  const store = StoreView.empty.apply(transactionOf(recordedOps('fresh-paxos-3.bin')))
  const context = { ...harness.context, store, globalIds: { lastAllocated: 4096n, max: 4096n } }
  const auth = authService.updateFromPaxos(context, authService.initial, 'everything')
  harness.context = { ...context, services: { ...context.services, auth } }
  return harness
}

describe('the auth service of a new cluster', () => {
  it('writes its first version to the same store keys as a real monitor, in the same order', () => {
    const keyring = put('mkfs', 'keyring', fixture('auth/fresh-keyring'))
    const { ops } = Harness.created(authService, { store: StoreView.empty.apply(transactionOf([keyring])) })
    const real = recordedOps('fresh-paxos-3.bin')
    assert.deepEqual(namesOf(ops), namesOf(real))
    assert.deepEqual(ops.slice(1), real.slice(1))
    assert.equal((ops[0] as { value: Buffer }).value.length, (real[0] as { value: Buffer }).value.length)
  })

  it('raises the global id limit next, and writes the same bytes as a real monitor', () => {
    const harness = recorded()
    const pending = preparedBy(authService.onActive?.(harness.context, NO_PENDING))
    harness.propose(pending)
    assert.deepEqual(harness.ops, recordedOps('fresh-paxos-5.bin'))
    assert.equal(harness.state.maxGlobalId, 14096n)
  })

  it('erases the keyring of mkfs once its keys are committed', () => {
    const keyring = put('mkfs', 'keyring', fixture('auth/fresh-keyring'))
    const { context } = Harness.created(authService, {
      store: StoreView.empty.apply(transactionOf([keyring])),
    })
    assert.deepEqual(namesOf(authService.localOps?.(context) ?? []), ['erase mkfs keyring'])
    assert.deepEqual(authService.localOps?.({ ...context, store: StoreView.empty }), [])
  })

  it('creates no entity keys when no authentication method needs them', () => {
    const options = testOptions({ auth_cluster_required: 'none', auth_service_required: 'none' })
    assert.equal(Harness.created(authService, { options }).state.keys.secrets.size, 0)
  })
})

describe('the auth service', () => {
  const grown = (versions: number): Harness<'auth'> => {
    const harness = Harness.created(authService)
    for (let i = 1; i < versions; i++)
      harness.command({ prefix: 'auth get-or-create', entity: `client.${i}` })
    return harness
  }

  it('stashes a full copy with its second version, and when the last copy is about to be trimmed', () => {
    const harness = grown(1)
    const stashes: string[] = []
    for (let i = 2; i <= 50; i++) {
      harness.command({ prefix: 'auth get-or-create', entity: `client.${i}` })
      const full = harness.ops.find(({ key }) => key.startsWith('full_') && key !== 'full_latest')
      if (full !== undefined) stashes.push(`${i} ${full.key}`)
    }
    assert.deepEqual(stashes, ['2 full_1', '22 full_21', '42 full_41'])
  })

  it('reads the same state from the latest full copy and later versions as from all versions', () => {
    const { context, state } = grown(30)
    const anew = authService.updateFromPaxos(context, authService.initial, 'everything')
    assert.deepEqual(finishWork(encodeAuthFullWork(anew)), finishWork(encodeAuthFullWork(state)))
    assert.equal(anew.lastCommitted, 30n)
  })

  it('reads everything again when a sync has replaced the store with an older one', () => {
    const later = grown(5)
    const { context } = grown(3)
    const after = authService.updateFromPaxos(context, later.state, 'everything')
    assert.equal(after.keys.version, 3n)
  })

  it('keeps the same state object when the store has no new version', () => {
    const { context, state } = grown(3)
    assert.equal(authService.updateFromPaxos(context, state, 'everything'), state)
  })

  it('rotates keys when they are due, and not before', () => {
    const harness = grown(2)
    assert.equal(tick(harness.context), undefined)
    harness.wait(2 * 3600_000)
    harness.propose(preparedBy(tick(harness.context)))
    const maxIds = [...harness.state.keys.rotating].map(([service, { maxId }]) => [service, maxId])
    assert.deepEqual(maxIds, [
      [ENTITY_TYPE.mon, 4n],
      [ENTITY_TYPE.mds, 4n],
      [ENTITY_TYPE.osd, 4n],
      [ENTITY_TYPE.mgr, 4n],
      [ENTITY_TYPE.auth, 3n],
    ])
    assert.equal(harness.state.keys.rotatingVersion, 2n)
    assert.equal(tick(harness.context), undefined)
    harness.wait(6 * DAY_MS)
    harness.propose(preparedBy(tick(harness.context)))
    assert.equal(harness.state.keys.rotating.get(ENTITY_TYPE.auth)?.maxId, 4n)
  })

  it('raises the global id limit when half of the reserved ids are used', () => {
    const { context, state } = grown(2)
    const low = { ...context, globalIds: { lastAllocated: 9095n, max: 14096n } }
    const raised = [{ _tag: 'GlobalId', maxGlobalId: state.maxGlobalId + 10000n }]
    assert.deepEqual(preparedBy(tick(low)).changes, raised)
  })

  it('raises the global id limit when a peon asks', () => {
    const harness = grown(2)
    const { maxGlobalId } = harness.state
    const ask = { _tag: 'MMonGlobalID', version: 0n, oldMaxId: maxGlobalId } as const
    harness.message(ask, testSession(loggedIn('mon', '')))
    assert.equal(harness.state.maxGlobalId, maxGlobalId + 10000n)
  })

  it('replies to MAuth with rotating service keys for an OSD, and refuses a client', () => {
    const harness = grown(2)
    harness.command({ prefix: 'auth get-or-create', entity: 'osd.0', caps: ['mon', 'allow profile osd'] })
    const session = testSession()
    const osd = {
      ...session,
      identity: { ...session.identity, entityName: { type: ENTITY_TYPE.osd, id: '0' } },
    }
    const rotating = {
      _tag: 'MAuth',
      version: 0n,
      protocol: 2,
      payload: Buffer.from([0, 4]),
      monmapEpoch: 0,
    } as const
    const [reply] = harness.message(rotating, osd)
    assert(reply?._tag === 'Reply' && reply.message._tag === 'MAuthReply')
    assert.equal(reply.message.result, 0)
    assert.equal(reply.message.globalId, 4100n)
    assert(reply.message.payload.length > 100)
    const [refused, said] = harness.message(rotating)
    assert(refused?._tag === 'Reply' && refused.message._tag === 'MAuthReply')
    assert.equal(refused.message.result, -13)
    assert(said?._tag === 'Refused')
    assert.equal(said.refusal.kind, 'NoServiceKeys')
  })
})
