import assert from 'node:assert/strict'
import { parsedCommand } from '#tools/harness/service/command-of.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { ask, turnOf } from './ask.ts'

const tell = (quorum: SimulatedQuorum, index: number, prefix: string, args: object = {}): void =>
  quorum.happen(quorum.mon(index), {
    _tag: 'AdminRequest',
    id: 1,
    command: parsedCommand({ prefix, ...args }),
  })

const formed = (size: number, options: Readonly<Record<string, string>> = {}): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size, seed: 1, options })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  quorum.wait(10_000)
  return quorum
}

describe('a monitor that is told to leave the quorum', () => {
  it('stays out until it is told to enter', () => {
    for (const [index, others] of [
      [0, [1, 2]],
      [1, [0, 2]],
    ] as const) {
      const quorum = formed(3)
      tell(quorum, index, 'quorum exit')
      quorum.until(() => quorum.isQuorum(...others))
      quorum.wait(60_000)
      assert.ok(quorum.isQuorum(...others), quorum.describe())
      assert.equal(quorum.mon(index).state.phase, 'electing')
      tell(quorum, index, 'quorum enter')
      quorum.until(() => quorum.isQuorum(0, 1, 2))
    }
  })

  it('forms a quorum again when it is the only monitor', () => {
    const quorum = formed(1)
    tell(quorum, 0, 'quorum exit')
    quorum.until(() => quorum.isQuorum(0))
  })
})

describe('a monitor that is told to copy the store again', () => {
  it('does so at its next start, and loses no data', () => {
    const quorum = formed(3)
    assert.equal(quorum.ask(0, { prefix: 'config-key set', key: 'a', val: 'b' }).code, 0)
    tell(quorum, 2, 'sync_force')
    assert.equal(quorum.mon(2).state.store.u64('mon_sync', 'force_sync'), 0n)
    tell(quorum, 2, 'sync_force', { yes_i_really_mean_it: true })
    quorum.wait(1000)
    quorum.crash(2)
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.store.get('mon_config_key', 'a') === undefined)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    assert.equal(quorum.mon(2).state.store.get('mon_config_key', 'a')?.toString(), 'b')
    assert.equal(quorum.mon(2).state.store.u64('mon_sync', 'force_sync'), 0n)
  })
})

interface Ops {
  readonly ops: readonly {
    readonly description: string
    readonly duration: number
    readonly type_data: {
      readonly events: readonly { readonly event: string }[]
      readonly info: { readonly forwarded_to_leader: boolean }
    }
  }[]
}

describe('tracked requests', () => {
  const opsOf = (quorum: SimulatedQuorum, index: number, prefix: string): Ops['ops'] => {
    const { state } = quorum.mon(index)
    const { ops } = JSON.parse(ask(turnOf(state, quorum.stampOf(quorum.mon(index))), prefix)[2]) as Ops
    return ops.filter(({ description }) => description.includes('config-key'))
  }

  it('are listed while they wait, and afterwards among the slow ones if they took long', () => {
    const quorum = formed(3, { mon_op_history_slow_op_threshold: '2' })
    quorum.crash(0)
    quorum.crash(1)
    quorum.wait(15_000)
    const client = quorum.client(2)
    const tid = client.setKey('patient', 'x')
    quorum.wait(2000)
    const [waiting] = opsOf(quorum, 2, 'ops')
    assert.ok(waiting !== undefined && waiting.duration >= 1)
    assert.deepEqual(
      waiting.type_data.events.map(({ event }) => event),
      ['initiated', 'wait_for_quorum'],
    )
    assert.deepEqual(opsOf(quorum, 2, 'dump_historic_ops'), [])
    quorum.start(0)
    quorum.start(1)
    quorum.until(() => client.replies(tid).length === 1)
    assert.deepEqual(opsOf(quorum, 2, 'ops'), [])
    const [done] = opsOf(quorum, 2, 'dump_historic_ops')
    assert.ok(done !== undefined && done.duration >= 2)
    assert.ok(done.type_data.info.forwarded_to_leader)
    const slow = JSON.parse(
      ask(turnOf(quorum.mon(2).state, quorum.stampOf(quorum.mon(2))), 'dump_historic_slow_ops')[2],
    ) as {
      readonly Ops: Ops['ops']
    }
    assert.ok(slow.Ops.some(({ description }) => description === done.description))
  })

  it('are removed from the history after ten minutes', () => {
    const quorum = formed(3)
    quorum.ask(1, { prefix: 'config-key set', key: 'a', val: 'b' })
    assert.equal(opsOf(quorum, 1, 'dump_historic_ops').length, 1)
    quorum.ask(1, { prefix: 'config-key set', key: 'b', val: 'b' })
    const lasted = opsOf(quorum, 1, 'dump_historic_ops_by_duration').map(({ duration }) => duration)
    assert.equal(lasted.length, 2)
    assert.ok(lasted[0]! >= lasted[1]!)
    quorum.wait(601_000)
    assert.equal(opsOf(quorum, 1, 'dump_historic_ops').length, 0)
  })
})
