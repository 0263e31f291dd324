/** A quorum that rises from release 20 to 21. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ELECTION_STRATEGY } from '#ceph/map/mon-map/mon-map.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const SURE = { yes_i_really_mean_it: true }

describe('a quorum that has risen to release 21', () => {
  let quorum: SimulatedQuorum
  const settle = (): void => {
    quorum.wait(1000)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
  }
  const ask = (prefix: string, fields: object = {}) => quorum.ask(0, { prefix, ...fields })
  const ok = (prefix: string, fields: object = {}): string => {
    const { code, text, data } = ask(prefix, fields)
    assert.equal(code, 0, text)
    return data
  }

  beforeEach(() => {
    quorum = new SimulatedQuorum({ size: 3, seed: 21, options: { monclave_release: 'tentacle' } })
    quorum.startAll()
    settle()
    ok('mon set-min-release', { release: 'umbrella', ...SURE })
    settle()
  })

  it('converts its pools with require_osd_release, and has the same maps after a restart', () => {
    ok('osd pool create', { pool: 'ec', pool_type: 'erasure' })
    const counts = (): readonly unknown[] =>
      quorum.mons.map(({ state }) => state.services.osdmap.map.pools.get(1n)?.dataShardCount)
    assert.deepEqual(counts(), [undefined, undefined, undefined])
    ok('osd require-osd-release', { release: 'umbrella', ...SURE })
    quorum.crash(2)
    quorum.start(2)
    settle()
    assert.deepEqual(counts(), [2, 2, 2])
    assert.equal(quorum.mon(2).state.monmap.minMonRelease, RELEASE.umbrella)
    assert.match(String(quorum.mon(2).state.store.get('monitor', 'feature_set')), /umbrella ondisk layout/)
  })

  it('has the new fields, commands, defaults and health checks', () => {
    assert.match(
      ok('status', { format: 'json' }),
      /"active_name":"","active_since":"[^"]+","num_standbys":0,"standbys":\[\]/,
    )
    assert.equal(ok('config get', { who: 'mon', key: 'mon_max_pg_per_osd' }), '500\n')
    for (const group of ['a', 'b']) ok('nvme-gw create', { id: `gw-${group}`, pool: 'p', group })
    const shown = JSON.parse(ok('nvme-gw show-all')) as readonly { readonly group: string }[]
    assert.deepEqual(
      shown.map(({ group }) => group),
      ['a', 'b'],
    )
    ok('osd erasure-code-profile set', { name: 'old', profile: ['plugin=shec'] })
    ok('config set', { who: 'mon', name: 'mon_warn_on_colocated_monitors', value: 'true' })
    quorum.wait(11_000)
    const health = ok('health', { detail: 'detail' })
    assert.match(health, /EC profile 'old' uses deprecated plugin 'shec'/)
    assert.match(health, /MON_COLOCATED: 3 monitors \(a,b,c\) share the same ip/)
  })

  it('finds the tiebreaker of stretch mode, and sets the election strategy', () => {
    for (const name of ['east', 'west'])
      ok('osd crush add-bucket', { name, type: 'datacenter', args: ['root=default'] })
    const place = (name: string, site: string): void => {
      ok('mon set_location', { name, args: [`datacenter=${site}`] })
      settle()
    }
    const enable = (more = {}) =>
      ask('mon enable_stretch_mode', {
        new_crush_rule: 'replicated_rule',
        dividing_bucket: 'datacenter',
        ...more,
      })
    for (const name of ['a', 'b', 'c']) place(name, 'east')
    assert.match(enable().text, /found monitors only in: east$/)
    place('b', 'west')
    assert.match(enable().text, /must have a monitor in a third datacenter/)
    place('c', 'north')
    assert.match(enable({ tiebreaker_mon: 'b' }).text, /tiebreaker must be in a third location/)
    assert.equal(enable().code, 0)
    settle()
    const { tiebreakerMon, strategy, stretchModeEnabled } = quorum.mon(1).state.monmap
    assert.deepEqual(
      [tiebreakerMon, strategy, stretchModeEnabled],
      ['c', ELECTION_STRATEGY.connectivity, true],
    )
  })
})

it('stretch mode of release 21 allows a monitor in a fourth location if the tiebreaker is named, and survives its loss', () => {
  const quorum = new SimulatedQuorum({ size: 4, seed: 21, options: { monclave_release: 'umbrella' } })
  quorum.startAll()
  const ask = (prefix: string, fields: object) => {
    quorum.wait(1000)
    quorum.until(() => quorum.isQuorum(0, 1, 2, 3))
    return quorum.ask(0, { prefix, ...fields })
  }
  for (const name of ['east', 'west'])
    ask('osd crush add-bucket', { name, type: 'datacenter', args: ['root=default'] })
  for (const [name, site] of Object.entries({ a: 'east', b: 'west', c: 'north', d: 'south' }))
    ask('mon set_location', { name, args: [`datacenter=${site}`] })
  const fields = { new_crush_rule: 'replicated_rule', dividing_bucket: 'datacenter' }
  assert.equal(ask('mon enable_stretch_mode', fields).code, -22)
  assert.equal(ask('mon enable_stretch_mode', { ...fields, tiebreaker_mon: 'c' }).code, 0)
  ask('fsid', {})
  quorum.crash(3)
  quorum.wait(60_000)
  assert.ok(quorum.isQuorum(0, 1, 2))
  assert.match(
    quorum.ask(0, { prefix: 'osd dump', format: 'json' }).data,
    /"stretch_mode_enabled":true,.*"degraded_stretch_mode":0/,
  )
})
