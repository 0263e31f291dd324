/** What the stores of a cluster contain when it is upgraded from one release to the next. */
import assert from 'node:assert/strict'
import { releaseOfName } from '#ceph/codec/type/release.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const SERVICES_16 = ['auth', 'mdsmap', 'mgr', 'mgrstat', 'monmap', 'osdmap']

const raise = (quorum: SimulatedQuorum, release: string): void => {
  const leader = quorum.leader()
  assert.ok(leader !== undefined)
  const sure = { yes_i_really_mean_it: true }
  assert.equal(quorum.ask(leader.index, { prefix: 'mon set-min-release', release, ...sure }).code, 0)
  const isRaised = (): boolean =>
    quorum.mons.every(({ state }) => state.monmap.minMonRelease === releaseOfName(release))
  quorum.until(() => isRaised() && quorum.isQuorum(0, 1, 2), 60_000, `release ${release}`)
  // Some ticks, in which services write the values that are new in the release.
  quorum.wait(20_000)
}

it('a cluster of release 16 is upgraded to 18, then to 20, and keeps its cluster log', () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 1620 })
  const keys = (prefix: string): readonly string[] => {
    const all = quorum.mons.map(({ state }) => [...state.store.keys(prefix)])
    for (const those of all) assert.deepEqual(those, all[0], prefix)
    return all[0] ?? []
  }
  const health = (): readonly string[] =>
    keys('health').filter((key) => !/_committed$|^(health|leader|mutes|quorum)$/.test(key))
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(10_000)
  assert.deepEqual(health(), SERVICES_16)
  assert.deepEqual(keys('nvmeofgw'), [])
  const lines = quorum.ask(0, { prefix: 'log last', num: 5, level: 'debug' }).data
  assert.equal(lines.split('\n').length > 5, true)

  raise(quorum, 'reef')
  assert.deepEqual(health(), SERVICES_16)
  assert.deepEqual(keys('nvmeofgw'), [])
  assert.ok(keys('logm').includes('cluster/00000000'))
  assert.ok(keys('logm').includes('/00000000'))

  raise(quorum, 'tentacle')
  assert.deepEqual(keys('nvmeofgw'), ['1', '2', 'first_committed', 'last_committed'])
  for (const service of ['logm', 'nvmeofgw']) assert.ok(health().includes(service), service)
  const all = quorum.ask(0, { prefix: 'log last', num: 10_000, level: 'debug' }).data
  for (const line of lines.split('\n')) assert.ok(all.includes(line), line)
})

it('a new cluster of release 20 has the first values of all services of that release', () => {
  const quorum = new SimulatedQuorum({ size: 3, seed: 20, options: { monclave_release: 'tentacle' } })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(10_000)
  const { state } = quorum.mon(0)
  const { osdmap, mgr, nvmeofgw } = state.services
  assert.equal(osdmap.map.requireOsdRelease, releaseOfName('tentacle'))
  assert.equal(osdmap.map.erasureCodeProfiles.get('default')?.get('plugin'), 'isa')
  assert.deepEqual([...mgr.map.modules].sort(), ['iostat', 'nfs', 'nvmeof'])
  assert.equal(nvmeofgw.lastCommitted, 2n)
  for (const service of ['logm', 'config', 'kv', 'nvmeofgw'])
    assert.ok(state.store.has('health', service), service)
})
