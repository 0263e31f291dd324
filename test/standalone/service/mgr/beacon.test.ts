import assert from 'node:assert/strict'
import { addrKey } from '#ceph/codec/type/addr-key.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { MGR_FLAG } from '#ceph/map/mgr-map/mgr-map.ts'
import type { MMgrBeacon } from '#ceph/message/mgr-beacon.ts'
import { BYTES_MAX, CLIENTS_MAX } from '#service/mgr/beacon-check.ts'
import { MGR_COMMAND_TABLE } from '#service/mgr/command-table.ts'
import { beaconOf, ManagedCluster, startedOf } from '#tools/harness/service/managers.ts'

const names = ({ map }: ManagedCluster): readonly string[] => [
  map.activeName,
  ...[...map.standbys.values()].map(({ name }) => name),
]

const withTwo = (): ManagedCluster => {
  const cluster = new ManagedCluster()
  cluster.beacon(beaconOf('x', 10n))
  cluster.beacon(beaconOf('y', 11n))
  cluster.beacon(startedOf('x', 10n))
  return cluster
}

describe('managers', () => {
  it('become active when they are the first, and standbys otherwise', () => {
    const cluster = new ManagedCluster()
    assert.deepEqual(cluster.beacon(beaconOf('x', 10n)), ['Activating manager daemon x'])
    assert.deepEqual(cluster.beacon(beaconOf('y', 11n)), ['Standby manager daemon y started'])
    assert.deepEqual([names(cluster), cluster.map.available], [['x', 'y'], false])
    assert.deepEqual([...cluster.harness.state.metadata.keys()], ['x', 'y'])
  })

  it('provide their commands once they are active and available', () => {
    const cluster = withTwo()
    const commandDescs = MGR_COMMAND_TABLE.slice(0, 2).map((row) => ({ ...row, flags: 0n }))
    cluster.beacon(startedOf('x', 10n, { available: false }))
    assert.deepEqual(cluster.beacon(startedOf('x', 10n, { commandDescs })), [
      'Manager daemon x is now available',
    ])
    // The monitor, not the manager, sets the flag that marks a manager's command.
    assert.deepEqual(cluster.harness.state.commandDescs, MGR_COMMAND_TABLE.slice(0, 2))
  })

  it('cause no new map with a beacon that reports nothing new', () => {
    const cluster = withTwo()
    const { epoch } = cluster.map
    cluster.beacon(startedOf('x', 10n))
    cluster.beacon(beaconOf('y', 11n))
    assert.equal(cluster.map.epoch, epoch)
  })

  it('that restart while active are active again; the old instance and its clients are blocklisted', () => {
    const cluster = withTwo()
    assert.deepEqual(cluster.beacon(beaconOf('x', 12n)), [
      'Active manager daemon x restarted',
      'Activating manager daemon x',
    ])
    const fenced = [entityAddr('any', '127.0.0.1', 6800, 10), entityAddr('any', '127.0.0.1', 0, 1010)]
    assert.deepEqual([...(cluster.osdmap?.inc.newBlocklist.keys() ?? [])], fenced.map(addrKey))
    assert.deepEqual([cluster.map.activeGid, cluster.map.lastFailureOsdEpoch], [12n, 7])
    assert.deepEqual([...cluster.harness.state.metadata.keys()], ['x', 'y'])
  })

  for (const [how, replace] of Object.entries<(cluster: ManagedCluster) => unknown>({
    'by a standby': (cluster) => cluster.command({ prefix: 'mgr fail' }),
    'by none': (cluster) => ['y', 'x'].map((who) => cluster.command({ prefix: 'mgr fail', who })),
    'by their next process': (cluster) => cluster.beacon(beaconOf('x', 12n)),
  }))
    it(`that were replaced ${how} are not readmitted by a late beacon, but told to restart`, () => {
      const cluster = withTwo()
      replace(cluster)
      const { map } = cluster
      assert.deepEqual(cluster.beacon(startedOf('x', 10n)), ['mgrmap 4294967295, active 0'])
      assert.equal(cluster.map, map)
    })

  it('that restart as standbys are listed once', () => {
    const cluster = withTwo()
    cluster.beacon(beaconOf('y', 13n))
    assert.deepEqual([names(cluster), [...cluster.map.standbys.keys()]], [['x', 'y'], [13n]])
  })
})

describe('a silent manager', () => {
  it('is replaced by a standby after mon_mgr_beacon_grace', () => {
    const cluster = withTwo()
    assert.deepEqual(cluster.pass(30, [beaconOf('y', 11n)]), [])
    assert.deepEqual(cluster.pass(5, [beaconOf('y', 11n)]), [
      'Manager daemon x is unresponsive, replacing it with standby daemon y',
    ])
    assert.deepEqual([names(cluster), cluster.map.available], [['y'], false])
    assert.equal(cluster.osdmap?.inc.newBlocklist.size, 2)
  })

  it('gets five more minutes while the leader has a backlog, but no more time in a mere burst of logins', () => {
    for (const [load, seconds] of [
      ['behind', 330],
      ['overload', 30],
    ] as const) {
      const cluster = withTwo()
      cluster.harness.context = { ...cluster.harness.context, load }
      assert.deepEqual(cluster.pass(seconds, [beaconOf('y', 11n)]), [])
      assert.equal(cluster.pass(5, [beaconOf('y', 11n)]).length, 1)
    }
  })

  it('is removed from the standbys, and does not take over', () => {
    const cluster = withTwo()
    assert.deepEqual(cluster.pass(40, []), [
      'Manager daemon x is unresponsive.  No standby daemons available.',
    ])
    assert.deepEqual(names(cluster), [''])
  })

  it('gets the full grace period again after a pause of the monitor', () => {
    const cluster = withTwo()
    cluster.harness.wait(60_000)
    assert.deepEqual(cluster.tick(), [])
    assert.deepEqual(names(cluster), ['x', 'y'])
  })
})

describe('mgr fail', () => {
  it('replaces the active manager, by name, by id or by default', () => {
    for (const who of [undefined, 'x', '10']) {
      const cluster = withTwo()
      assert.equal(cluster.command({ prefix: 'mgr fail', who }), 'Activating manager daemon y,')
      assert.deepEqual([names(cluster), cluster.osdmap?.inc.newBlocklist.size], [['y'], 2])
    }
  })

  it('of a standby does not affect the active manager', () => {
    const cluster = withTwo()
    assert.equal(cluster.command({ prefix: 'mgr fail', who: 'y' }), '')
    assert.deepEqual([names(cluster), cluster.osdmap], [['x'], undefined])
  })

  it('reports that there is no such manager, or no active one', () => {
    assert.equal(new ManagedCluster().command({ prefix: 'mgr fail' }), 'Currently no active mgr')
    const reply = withTwo().command({ prefix: 'mgr fail', who: 'z' })
    assert.equal(reply, "Daemon not found 'z', already failed?")
  })
})

describe('a beacon changes nothing when', () => {
  const CASES: Readonly<Record<string, readonly [Partial<MMgrBeacon>, RegExp]>> = {
    'it is for another cluster': [{ fsid: '00000000-0000-0000-0000-000000000001' }, /for the cluster/],
    'it is in another name': [{ name: 'z' }, /has the name of another/],
    'it has no global id': [{ gid: 0n }, /no global id/],
    'it has the id of another manager': [{ gid: 11n }, /global id of mgr.y/],
    'it is available nowhere': [{ serverAddrs: [] }, /has no address/],
  }
  for (const [title, [changes, why]] of Object.entries(CASES))
    it(title, () => {
      const cluster = withTwo()
      cluster.beacon(startedOf('x', 10n, { available: false }))
      const before = cluster.harness.context.store
      const refused = cluster.beacon(startedOf('x', 10n, changes), 'x')
      assert.equal(refused.length, 1)
      assert.match(refused[0] ?? '', why)
      assert.equal(cluster.harness.context.store, before)
    })
})

describe('a manager becomes available without the part of its beacon that has', () => {
  const huge = (bytes: number): string => 'a'.repeat(bytes)
  const table = (signature: string): Partial<MMgrBeacon> => ({
    commandDescs: [signature, 'pg stat'].map((one) => ({
      signature: one,
      help: '',
      module: 'mgr',
      perms: 'r',
      flags: 0n,
    })),
  })
  const client = { name: 'rbd', addrs: [] }
  const module = { name: 'm', canRun: false, errorString: huge(BYTES_MAX.modules), options: new Map() }
  const CASES: Readonly<Record<string, readonly [Partial<MMgrBeacon>, string]>> = {
    'too much metadata': [{ metadata: new Map([['k', huge(BYTES_MAX.metadata)]]) }, '1 entries of metadata'],
    'too long a service': [{ services: new Map([['k', huge(BYTES_MAX.services)]]) }, '1 services'],
    'too many clients': [{ clients: Array.from({ length: CLIENTS_MAX + 1 }, () => client) }, '1025 clients'],
    'too long an error of a module': [{ modules: [module] }, '1 descriptions of modules'],
    'a nameless command': [table('name=who,type=CephString'), '2 commands'],
    'a parameter without a type': [table('pg dump name=who'), '2 commands'],
  }
  for (const [title, [changes, what]] of Object.entries(CASES))
    it(title, () => {
      const cluster = withTwo()
      cluster.beacon(startedOf('x', 10n, { available: false }))
      assert.ok(
        cluster
          .beacon(startedOf('x', 10n, changes), 'x')
          .join()
          .includes(`1 of its ${what} are left out`),
      )
      assert.ok(cluster.map.available)
    })
})

it('no manager becomes active while an operator has set managers down', () => {
  const cluster = new ManagedCluster()
  const control = { flags: MGR_FLAG.DOWN, forceDisabledModules: new Set<string>() }
  cluster.change({ ...cluster.map, control })
  cluster.beacon(beaconOf('x', 10n))
  assert.deepEqual(names(cluster), [''])
})
