/** What every PaxosService promises; see src/service/contract.ts. */
import assert from 'node:assert/strict'
import { NO_CHANGES } from '#ceph/store/changes.ts'
import { contextOf } from '#monitor/core/context.ts'
import { Turn } from '#monitor/core/turn.ts'
import { SERVICE_ORDER, type ServiceName, type ServiceStates, type Context } from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'
import { assertAsInStore } from '#tools/harness/service/from-scratch.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { stampAt } from '#tools/harness/simulated/stamp.ts'

const updated = <N extends ServiceName>(
  context: Context,
  name: N,
  state: ServiceStates[N],
): ServiceStates[N] => SERVICES[name].updateFromPaxos(context, state, NO_CHANGES)

describe('each service of a quorum, after several services have committed changes', () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 21 })
  let context: Context

  before(() => {
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
    quorum.ask(0, { prefix: 'osd pool create', pool: 'p', pg_num: 8 })
    quorum.ask(0, { prefix: 'auth get-or-create', entity: 'client.x', caps: ['mon', 'allow r'] })
    quorum.ask(0, { prefix: 'config set', who: 'global', name: 'osd_max_backfills', value: '2' })
    quorum.ask(0, { prefix: 'config-key set', key: 'k', val: 'v' })
    quorum.ask(0, { prefix: 'health mute', code: 'MON_DISK_LOW' })
    quorum.ask(0, { prefix: 'mon set-weight', name: 'b', weight: 3 })
    quorum.ask(0, { prefix: 'log', logtext: ['hello'] })
    quorum.wait(5_000)
    context = contextOf(new Turn(quorum.mon(1).state, stampAt(quorum.now)))
  })

  for (const name of SERVICE_ORDER) {
    it(`${name}: its state is the same object when the store has nothing new`, () => {
      const state = context.services[name]
      assert.equal(updated(context, name, state), state)
    })

    it(`${name}: its state is what a new monitor reads from the store`, () => {
      assertAsInStore(context, name)
    })
  }
})
