import assert from 'node:assert/strict'
import { configService } from '#service/config/service.ts'
import { SERVICE_ORDER, type ServicePendings } from '#service/contract.ts'
import { kvService } from '#service/kv/service.ts'
import { logService } from '#service/log/service.ts'
import { testContext } from '#tools/harness/service/context.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const OPTION = 'auth_allow_insecure_global_id_reclaim'
const KEY = `config/mon/${OPTION}`

const started = (size: number, seed: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed })
  quorum.startAll()
  return quorum
}

const isAllowed = (quorum: SimulatedQuorum): readonly boolean[] =>
  quorum.mons.map(({ state }) => state.config.options.bool(OPTION))

const keysOf = (quorum: SimulatedQuorum): readonly string[] =>
  Object.keys(
    JSON.parse(quorum.ask(0, { prefix: 'config-key dump', key: 'config', format: 'json' }).data) as object,
  )

describe('auth_allow_insecure_global_id_reclaim', () => {
  it('is false on all monitors of a new cluster, without a health warning', () => {
    for (const size of [1, 3]) {
      const quorum = started(size, 1)
      quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
      quorum.wait(20_000)
      assert.deepEqual(
        isAllowed(quorum),
        quorum.mons.map(() => false),
      )
      assert.doesNotMatch(quorum.ask(0, { prefix: 'health', detail: 'detail' }).data, /GLOBAL_ID/)
    }
  })

  it('is stored as by `config set`: it has a history, and `config rm` and `config reset` change it', () => {
    const quorum = started(1, 2)
    quorum.until(() => quorum.isQuorum(0))
    assert.deepEqual(keysOf(quorum), ['config-history/2/', `config-history/2/+mon/${OPTION}`, KEY])
    assert.equal(quorum.mon(0).state.store.get('mon_config_key', KEY)?.toString(), 'false')
    assert.equal(quorum.ask(0, { prefix: 'config rm', who: 'mon', name: OPTION }).code, 0)
    assert.deepEqual(isAllowed(quorum), [true])
    assert.equal(quorum.ask(0, { prefix: 'config reset', num: 2 }).code, 0)
    assert.deepEqual(isAllowed(quorum), [false])
  })

  it('is also set when the leader dies after it creates the first values and before it sets the option', () => {
    for (let seed = 1; seed <= 3; seed++) {
      const quorum = started(3, seed)
      quorum.until(() => quorum.mons.some(({ state }) => state.services.config.lastCommitted > 0n))
      quorum.crash(0)
      quorum.until(() => quorum.isQuorum(1, 2))
      quorum.wait(1000)
      assert.ok(quorum.mon(1).state.store.has('mon_config_key', KEY), `seed ${seed}`)
    }
  })

  it('is not changed in an existing cluster', () => {
    const onActive = (logVersion: bigint): unknown => {
      const first = { ...configService.initial, firstCommitted: 1n, lastCommitted: 1n }
      const states = Object.fromEntries(SERVICE_ORDER.map((name) => [name, first]))
      const context = testContext({ ...states, logm: { ...logService.initial, lastCommitted: logVersion } })
      const pendings = { config: configService.createPending(context), kv: kvService.createPending(context) }
      return configService.onActive?.(context, pendings as ServicePendings)
    }
    assert.notEqual(onActive(1n), undefined)
    assert.equal(onActive(2n), undefined)
  })

  it('is not set again after an operator removes it', () => {
    const quorum = started(3, 3)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.ask(0, { prefix: 'config rm', who: 'mon', name: OPTION })
    quorum.crash(0)
    quorum.until(() => quorum.isQuorum(1, 2))
    quorum.wait(10_000)
    assert.ok(!quorum.mon(1).state.store.has('mon_config_key', KEY))
  })
})
