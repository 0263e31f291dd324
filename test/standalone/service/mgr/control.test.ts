/** Managers and modules that an operator disables. */
import assert from 'node:assert/strict'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { goodCommand } from '#tools/harness/service/command-of.ts'
import { testSession } from '#tools/harness/service/context.ts'
import { beaconOf, ManagedCluster, startedOf } from '#tools/harness/service/managers.ts'

const tentacle = (): ManagedCluster => {
  const cluster = new ManagedCluster()
  cluster.harness.context = { ...cluster.harness.context, release: RELEASE.tentacle }
  cluster.beacon(beaconOf('x', 10n))
  cluster.beacon(beaconOf('y', 11n))
  cluster.beacon(startedOf('x', 10n))
  return cluster
}

describe('mgr set down', () => {
  it('promotes a remaining standby when it is reverted', () => {
    const cluster = tentacle()
    for (const val of ['true', 'false']) cluster.command({ prefix: 'mgr set', var: 'down', val })
    assert.equal(cluster.map.activeName, 'y')
  })

  it('removes all managers, and lets none become active until it is reverted', () => {
    const cluster = tentacle()
    cluster.command({ prefix: 'mgr set', var: 'down', val: 'true' })
    assert.deepEqual([cluster.map.activeName, cluster.map.standbys.size], ['', 1])
    assert.deepEqual(cluster.tick(), [])
    cluster.beacon(beaconOf('y', 11n))
    assert.deepEqual([cluster.map.activeName, cluster.map.standbys.size], ['', 0])
    cluster.command({ prefix: 'mgr set', var: 'down', val: 'false' })
    cluster.beacon(beaconOf('y', 11n))
    assert.equal(cluster.map.activeName, 'y')
  })
})

describe('a module that is always on', () => {
  it('can be disabled by force, and enabled again', () => {
    const cluster = tentacle()
    const disabled = (): readonly string[] => [...(cluster.map.control?.forceDisabledModules ?? [])]
    const force = { prefix: 'mgr module force disable', module: 'balancer' }
    assert.match(cluster.command(force), /run again with --yes-i-really-mean-it/)
    cluster.command({ ...force, yes_i_really_mean_it: true })
    assert.deepEqual(disabled(), ['balancer'])
    assert.equal(cluster.command(force), 'Module "balancer" is already disabled')
    cluster.command({ prefix: 'mgr module enable', module: 'balancer', force: true })
    assert.deepEqual(disabled(), [])
  })

  it('is listed as a `module` in XML while it is disabled by force', () => {
    const cluster = tentacle()
    cluster.command({ prefix: 'mgr module force disable', module: 'balancer', yes_i_really_mean_it: true })
    const { known, command } = goodCommand({ prefix: 'mgr module ls', format: 'xml' }, RELEASE.tentacle)
    const request = { session: testSession(), message: beaconOf('', 0n), tid: 1n, command }
    const reply = known.query?.(cluster.harness.context, request, command)
    assert.ok(reply !== undefined && 'data' in reply)
    assert.match(reply.data.toString(), /<force_disabled_modules><module>balancer<\/module>/)
  })

  it('is shown as disabled by force, also if it had been enabled before it became always on', () => {
    const cluster = tentacle()
    const shown = (prefix: string, format: string): string =>
      cluster.harness.command({ prefix, format }).data.toString()
    const disable = (module: string): string =>
      cluster.command({ prefix: 'mgr module force disable', module, yes_i_really_mean_it: true })
    cluster.change({ ...cluster.map, modules: new Set(['balancer']) })
    assert.deepEqual(['balancer', 'crash', ''].map(disable), ['', '', "Module name wasn't passed!"])
    assert.equal(cluster.map.modules.size, 0)
    assert.match(
      shown('mgr dump', 'json'),
      /"force_disabled_modules":\{"module":"balancer","module":"crash"\},"last_failure_osd_epoch":0,"active_clients":\[\{"name":"rbd"/,
    )
    assert.match(shown('mgr module ls', 'plain'), /^crash +off \(always on but force-disabled\)/m)
  })
})

it('the activation of the standby that replaces an unresponsive manager is logged', () => {
  assert.deepEqual(tentacle().pass(40, [beaconOf('y', 11n)]), [
    'Activating manager daemon y',
    'Manager daemon x is unresponsive, replacing it with standby daemon y',
  ])
})
