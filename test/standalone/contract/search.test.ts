import assert from 'node:assert/strict'
import { NO_STRETCH_MODE } from '#ceph/map/osd-map/osd-map.ts'
import { FIELD_RULES } from '#service/osdmap/join/fields.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { startWithMap } from '../monitor/core/start-with-map.ts'
import { withCheckedJoins } from './checked-join.ts'
import { RARE_ROUNDS } from './rare-rounds.ts'
import { type Action, perform, unexplained } from './round.ts'
import { Search, WRITES } from './search.ts'
import { triples } from './triples.ts'

const SEED = Number(process.env['SEED'] ?? 1)
const TRIED_SHARE_MIN = 0.6

describe("commands, OSDs' messages and ticks that arrive together", function () {
  this.timeout(0) // Bounded by rounds, however busy the machine is.
  const neverRefusing = new Set<string>()
  const restores: (() => unknown)[] = []

  before(() => {
    for (const [field, rule] of Object.entries(FIELD_RULES)) {
      // No step has the fields whose rule ignores it.
      if (!('needsOwnEpoch' in rule) || rule.needsOwnEpoch.length === 0) continue
      const { needsOwnEpoch } = rule
      const watched: typeof needsOwnEpoch = (candidate) => {
        const refuses = needsOwnEpoch(candidate)
        if (refuses) neverRefusing.delete(field)
        return refuses
      }
      neverRefusing.add(field)
      Object.assign(rule, { needsOwnEpoch: watched })
      restores.push(() => Object.assign(rule, { needsOwnEpoch }))
    }
  })

  after(() => restores.forEach((restore) => restore()))

  it('give the replies and the contents of some serial order, in two rounds for each command', () => {
    withCheckedJoins(() => {
      for (const violation of new Search(SEED).violations(2 * WRITES.length)) assert.fail(violation)
    })
  })

  it('do so for each command before and after another call or one that undoes it, and in rare states', () => {
    const search = new Search(SEED)
    const tried = new Set<string | undefined>()
    withCheckedJoins(() => {
      for (const calls of triples(search)) {
        tried.add(calls[0]?.fields.prefix)
        const violation = search.trial(calls)
        if (violation !== undefined) assert.fail(`SEED=${SEED}: ${violation}`)
      }
      for (const { before = [], together } of RARE_ROUNDS) {
        for (const fields of before) search.run(search.command(fields))
        const calls = together.map((one) =>
          'prefix' in one ? search.command(one) : search.command(one[0], Buffer.from(one[1])),
        )
        assert.equal(search.trial(calls), undefined)
      }
    })
    assert.ok(tried.size > TRIED_SHARE_MIN * WRITES.length, `only ${tried.size} commands were tried`)
  })

  it('give each transition of stretch mode an epoch of its own', () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: SEED, options: { paxos_propose_interval: '0' } })
    const stretchMode = { ...NO_STRETCH_MODE, enabled: true, bucketCount: 2, degraded: 1 }
    startWithMap(quorum, { ...largeMap(2, 0), stretchMode })
    const mon = quorum.mon(0)
    quorum.until(() => mon.state.areServicesActive && mon.state.writes.length === 0)
    const [busy, ...actions] = [
      { prefix: 'log', logtext: ['busy'] },
      { prefix: 'osd force_recovery_stretch_mode', yes_i_really_mean_it: true },
      { prefix: 'osd force_healthy_stretch_mode', yes_i_really_mean_it: true },
    ].map((fields, at): Action => ({ _tag: 'Command', number: 1000 + at, fields }))
    const together = perform(mon.state, quorum.stampOf(mon), [busy!, ...actions])
    assert.equal(unexplained(mon.state, quorum.stampOf(mon), actions, together), undefined)
    const { map } = together.state.services.osdmap
    assert.deepEqual([map.stretchMode.degraded, map.epoch - mon.state.services.osdmap.map.epoch], [0, 2])
  })

  it('have made the rule of each field refuse a step, in the tests above', () => {
    assert.deepEqual([...neverRefusing], [])
  })

  it('let `pg repeer` take effect beside a primary_temp whose OSD is down', () => {
    const search = new Search(SEED)
    const commands = [
      { prefix: 'osd primary-temp', pgid: '1.0', id: 4 },
      { prefix: 'pg repeer', pgid: '1.0' },
    ]
    assert.equal(search.round(commands.map((fields) => search.command(fields))), undefined)
    assert.equal(search.state.map.pgTemp.size, 1)
  })
})
