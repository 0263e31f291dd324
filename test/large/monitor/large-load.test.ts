import assert from 'node:assert/strict'
import { known } from '../../../src/base/assert.ts'
import { LARGE_COUNT } from '../../../src/monitor/commit/refresh.ts'
import type { MonitorState } from '../../../src/monitor/state.ts'
import { step } from '../../../src/monitor/step.ts'
import type { Happening } from '../../../src/node/event-queue.ts'
import { SERVICE_ORDER } from '../../../src/service/contract.ts'
import { SERVICES } from '../../../src/service/registry.ts'
import { largeMap } from '../../../tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '../../../tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '../../unit/monitor/start-with-map.ts'

interface Step {
  readonly event: Happening['_tag']
  readonly loaded: readonly string[]
  readonly after: MonitorState
}

const settled = (osds: number): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 3, options: { paxos_min: '2', paxos_trim_min: '2' } })
  startWithMap(quorum, largeMap(osds, 64))
  quorum.until(() => quorum.isQuorum(0, 1, 2) && quorum.mon(2).state.services.osdmap.map.epoch > 0)
  quorum.ask(0, { prefix: 'config set', who: 'mon', name: 'mon_max_pg_per_osd', value: '777' })
  quorum.wait(2000)
  quorum.crash(2)
  quorum.until(() => quorum.isQuorum(0, 1))
  return quorum
}

/** The steps of the third monitor until it is in the quorum again. */
const stepsOfReturn = (quorum: SimulatedQuorum): readonly Step[] => {
  const steps: Step[] = []
  quorum.onStep = ({ index, state: after }, before, { _tag: event }) => {
    const loaded = SERVICE_ORDER.filter(
      (name) =>
        after.services[name] !== before.services[name] && after.services[name] !== SERVICES[name].initial,
    )
    if (index === 2) steps.push({ event, loaded, after })
  }
  quorum.start(2)
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  return steps
}

/** Each load of all services, as its steps. */
const loadsIn = (steps: readonly Step[]): readonly (readonly Step[])[] =>
  steps.flatMap((first, at) => {
    if (first.after.unfinished.length === 0 || first.event === 'Continued') return []
    return [steps.slice(at, steps.findIndex(({ after }, i) => i > at && after.unfinished.length === 0) + 1)]
  })

const assertInPortions = ([first, ...rest]: readonly Step[]): void => {
  assert.equal(first?.loaded.at(-1), 'osdmap')
  assert.ok(rest.some(({ loaded }) => loaded.includes('auth')))
  for (const { event, loaded } of rest) {
    assert.equal(event, 'Continued')
    assert.ok(loaded.length <= 1, loaded.join())
  }
  assert.equal(rest.at(-1)?.after.config.options.int('mon_max_pg_per_osd'), 777)
}

describe('a monitor that reads all services from its store', () => {
  it('does so in one step in a small cluster', () => {
    const steps = stepsOfReturn(settled(10))
    assert.ok(steps[0]?.loaded.includes('osdmap') === true && steps[0].loaded.includes('config'))
    assert.deepEqual(loadsIn(steps), [])
  })

  it('takes a step for each in a large cluster, at its start and after a store copy', () => {
    const quorum = settled(LARGE_COUNT)
    for (let i = 0; i < 30; i++) quorum.ask(0, { prefix: 'config-key set', key: `k${i}`, val: 'v' })
    const loads = loadsIn(stepsOfReturn(quorum))
    assert.deepEqual(
      loads.map(([first]) => first?.event),
      ['Started', 'MessageReceived'],
    )
    loads.forEach(assertInPortions)
    assert.equal(quorum.ask(2, { prefix: 'config-key get', key: 'k29' }).data, 'v')
  })

  it('reads the rest first when another event comes too early', () => {
    const quorum = settled(LARGE_COUNT)
    const load = known(loadsIn(stepsOfReturn(quorum))[0], 'a load')
    const [first, last] = [known(load[0], 'a step').after, known(load.at(-1), 'a step').after]
    const [state] = step(first, {
      _tag: 'KeepaliveReceived',
      connection: 1,
      ...quorum.stampOf(quorum.mon(2)),
    })
    assert.deepEqual(state.unfinished, [])
    assert.equal(state.rank, 2)
    for (const name of SERVICE_ORDER)
      assert.equal(state.services[name].lastCommitted, last.services[name].lastCommitted, name)
  })
})
