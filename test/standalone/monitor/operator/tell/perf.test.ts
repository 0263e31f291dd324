import assert from 'node:assert/strict'
import { releaseName } from '#ceph/codec/type/release.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { INITIAL_COUNTERS } from '#monitor/operator/tell/counter-values.ts'
import { fixture } from '#test/fixture/fixture.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'
import { ask as answerOf, turnOf } from './ask.ts'

const PG_ACTIVE_CLEAN = 6n
const PG_ACTIVE = 2n

const monOf = (release: number, size = 1): MonitorState => {
  const options = { monclave_release: releaseName(release) }
  const quorum = new SimulatedQuorum({ size, seed: 5, options })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(...quorum.mons.keys()))
  return quorum.mon(0).state
}

type Schema = Readonly<Record<string, string | number>>
type Groups<A> = Readonly<Record<string, Readonly<Record<string, A>>>>

/** The output of `perf schema` on real monitors. */
interface RealCounter {
  readonly path: string
  readonly type: number
  readonly priority: number
  readonly units: string
  readonly nick: string
  readonly releases: readonly number[]
}

const REAL = JSON.parse(fixture('counters/ceph-mon.json').toString()) as readonly RealCounter[]

/** Those that this monitor leaves out; src/monitor/operator/tell/perf-counter.ts says why. */
const LEFT_OUT = [
  /^AsyncMessenger::Worker-[12]\./,
  /^AsyncMessenger::Worker-0\.msgr_(running_(send|recv|fast_dispatch)_time|send_messages_queue_lat|handle_ack_lat|(recv|send)_encrypted_bytes)$/,
  /^finisher-/,
  /^prioritycache(:\w+\.|\.(target|unmapped|cache)_bytes$)/,
  /^rocksdb(-cache-default\.|\.rocksdb_write_)/,
  /^throttle-(msgr_|.*\.(?!val$|max$))/,
]

describe('the counters of a monitor at its admin socket', () => {
  let state: MonitorState
  before(() => {
    const mon = monOf(20, 3)
    const { mgrstat } = mon.services
    const numPgByState = new Map([
      [PG_ACTIVE_CLEAN, 5],
      [PG_ACTIVE, 2],
    ])
    const digest = { ...mgrstat.digest, numPgByState }
    state = {
      ...mon,
      ...INITIAL_COUNTERS,
      counters: { 'paxos.commit': 7, 'mon.election_win': 2 },
      averages: { 'paxos.begin_latency': { count: 4, sum: 10 }, 'paxos.begin_keys': { count: 4, sum: 12 } },
      services: { ...mon.services, mgrstat: { ...mgrstat, digest } },
    }
  })

  const ask = (prefix: string, args: Readonly<Record<string, string>> = {}, turn = turnOf(state)): unknown =>
    JSON.parse(answerOf(turn, prefix, args)[2])

  it('are those of ceph-mon 16.2.15, 18.2.7 and 20.2.4, except for the ones that are left out', () => {
    for (const release of [16, 18, 20]) {
      const turn = turnOf(monOf(release))
      const schema = ask('counter schema', {}, turn) as Readonly<
        Record<string, readonly { readonly counters: Readonly<Record<string, Schema>> }[]>
      >
      const ours = Object.entries(schema).flatMap(([group, [one]]) =>
        Object.entries(one?.counters ?? {}).map(([name, { type, priority, units, nick }]) =>
          JSON.stringify([`${group}.${name}`, type, priority, units, nick]),
        ),
      )
      const real = REAL.filter(
        ({ path, releases }) => releases.includes(release) && !LEFT_OUT.some((left) => left.test(path)),
      ).map(({ path, type, priority, units, nick }) => JSON.stringify([path, type, priority, units, nick]))
      // Those of backups are of release 21.
      const older = ours.filter((text) => !text.startsWith('["mon.backup_'))
      assert.deepEqual(older.sort(), real.sort(), `release ${release}`)
      assert.equal(ours.length - older.length, 5)
    }
  })

  it('have values as Ceph prints them: times in seconds, averages with their count and sum', () => {
    const { paxos } = ask('perf dump') as Groups<unknown>
    assert.equal(paxos?.['commit'], 7)
    assert.equal(paxos['begin'], 0)
    assert.deepEqual(paxos['begin_keys'], { avgcount: 4, sum: 12 })
    assert.match(
      answerOf(turnOf(state), 'perf dump', { logger: 'paxos', counter: 'begin_latency' })[2],
      /^\{"paxos":\{"begin_latency":\{"avgcount":4,"sum":0\.010000000,"avgtime":0\.002500000\}\}\}/,
    )
  })

  it('can be listed for one group, or one at a time', () => {
    assert.deepEqual(Object.keys(ask('perf dump', { logger: 'paxos' }) as object), ['paxos'])
    assert.deepEqual(ask('perf dump', { logger: 'paxos', counter: 'commit' }), { paxos: { commit: 7 } })
    assert.deepEqual(ask('perf dump', { logger: 'paxos', counter: 'nothing' }), { paxos: {} })
    assert.deepEqual(ask('perf dump', { logger: 'nobody' }), {})
  })

  it('include statistics of the cluster', () => {
    const { cluster } = ask('perf dump') as Groups<number>
    const names = [
      'num_mon',
      'num_mon_quorum',
      'num_osd',
      'num_pg_active',
      'num_pg_active_clean',
      'num_pg_peering',
    ]
    assert.deepEqual(
      names.map((name) => cluster?.[name]),
      [3, 3, 0, 7, 5, 0],
    )
  })

  it('are listed with labels for ceph-exporter', () => {
    const dump = ask('counter dump') as Groups<unknown>
    assert.deepEqual(dump['paxos'], [
      { labels: {}, counters: (ask('perf dump') as Groups<unknown>)['paxos'] },
    ])
    const counters = { msgr_connection_ready_timeouts: 0, msgr_connection_idle_timeouts: 0 }
    assert.deepEqual(dump['AsyncMessenger::Worker'], [{ labels: { id: '0' }, counters }])
    assert.ok(!('AsyncMessenger::Worker' in (ask('perf dump') as object)))
  })

  it('can be reset to 0, all of them or one group, except for gauges', () => {
    const measured = {
      counters: { 'rocksdb.compact': 3, 'rocksdb.compact_queue_len': 2 },
      averages: { 'rocksdb.get_latency': { count: 5, sum: 1 } },
    }
    const turn = turnOf({ ...state, runtimeCounters: measured })
    const rocksdb = (): unknown =>
      (ask('perf dump', { logger: 'rocksdb' }, turn) as Groups<unknown>)['rocksdb']
    assert.deepEqual(ask('perf reset', { var: 'paxos' }, turn), { success: 'perf reset paxos' })
    assert.deepEqual(turn.state.counters, { 'mon.election_win': 2 })
    assert.deepEqual(turn.state.averages, {})
    const before = rocksdb() as object
    assert.deepEqual(ask('perf reset', { var: 'all' }, turn), { success: 'perf reset all' })
    assert.deepEqual(turn.state.counters, {})
    const get_latency = { avgcount: 0, sum: 0, avgtime: 0 }
    assert.deepEqual(rocksdb(), { ...before, compact: 0, get_latency })
    assert.deepEqual(ask('perf reset', { var: 'nope' }, turn), { error: 'Not find: nope' })
  })

  it('include no histograms', () => {
    assert.deepEqual(ask('perf histogram dump', { logger: 'paxos' }), { paxos: {} })
    const schema = ask('perf histogram schema') as object
    assert.deepEqual(Object.keys(schema), Object.keys(ask('perf schema') as object))
    assert.ok(Object.values(schema).every((group) => Object.keys(group as object).length === 0))
  })
})

describe('the counters of Paxos', () => {
  it('count what a leader and its peons write, and how long it takes', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 6 })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    quorum.wait(5000)
    const [leader, peon] = [0, 1].map((index) => quorum.mon(index).state)
    assert.ok(leader !== undefined && peon !== undefined)
    const commits = Number(leader.paxos.stored.lastCommitted)
    assert.equal(leader.counters['paxos.commit'], commits)
    assert.equal(leader.averages['paxos.commit_latency']?.count, commits)
    assert.equal(peon.counters['paxos.store_state'], peon.counters['paxos.commit'])
    for (const { averages, counters } of [leader, peon]) {
      const { count = 0, sum = 0 } = averages['paxos.begin_latency'] ?? {}
      assert.equal(count, counters['paxos.begin'])
      // A simulated write takes some milliseconds.
      assert.ok(sum > 0 && sum < 60 * count, `${sum} ms for ${count} writes`)
    }
    assert.ok((leader.counters['paxos.new_pn'] ?? 0) > 0)
    assert.ok((peon.counters['paxos.collect'] ?? 0) > 0)
  })
})
