/**
 * A replaced manager or MDS is fenced completely. The commit that takes its role away blocklists every address that it has last reported,
 * and tells its successor to wait for that osdmap. What the daemons have reported is recorded here, and not read from the monitor's maps.
 */
import assert from 'node:assert/strict'
import { type EntityAddr, entityAddr, printAddr, withType } from '#ceph/codec/type/entity-addr.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import type { MMgrBeacon } from '#ceph/message/mgr-beacon.ts'
import type { ServiceStates } from '#service/contract.ts'
import type { CommandJson } from '#tools/harness/service/command-of.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { RandomCluster } from '#tools/harness/service/random/cluster.ts'
import { MESSAGES, sessionOf } from '#tools/harness/service/random/messages.ts'

const SEEDS = 4 * Number(process.env['MONCLAVE_FUZZ_FACTOR'] ?? 1)
const STEPS = 600
const SURE = { yes_i_really_mean_it: true }
/** The default of mon_mgr_blocklist_interval and mon_mds_blocklist_interval. */
const BLOCKLIST_MS = 86_400_000
const DAEMONS = [
  ['mds', 'xyz'],
  ['mgr', 'xy'],
] as const

interface Role {
  readonly name: string
  /** The osdmap for which the next holder waits. */
  readonly awaitedEpoch: (services: ServiceStates) => number | undefined
}

/** The daemons that may write to the OSDs, by their global ids. */
const rolesIn = ({ mgr, mdsmap }: ServiceStates): ReadonlyMap<bigint, Role> => {
  const roles = new Map<bigint, Role>()
  if (mgr.map.activeGid !== 0n)
    roles.set(mgr.map.activeGid, { name: 'mgr', awaitedEpoch: (after) => after.mgr.map.lastFailureOsdEpoch })
  for (const [fscid, { mdsMap }] of mdsmap.map.filesystems)
    for (const [rank, gid] of mdsMap.up)
      roles.set(gid, {
        name: `mds ${fscid}:${rank}`,
        awaitedEpoch: (after) => after.mdsmap.map.filesystems.get(fscid)?.mdsMap.lastFailureOsdEpoch,
      })
  return roles
}

const bothProtocols = (port: number, nonce: number): readonly EntityAddr[] => [
  entityAddr('msgr2', '127.0.0.1', port, nonce),
  entityAddr('legacy', '127.0.0.1', port + 1, nonce),
]

const blocklistName = (addr: EntityAddr): string => printAddr(withType(addr, 'any'))

class FencedCluster {
  readonly cluster: RandomCluster
  /** What has replaced a daemon, such as `mgr by mgr fail`. */
  readonly causes = new Set<string>()
  private readonly reported = new Map<bigint, readonly EntityAddr[]>()
  private readonly beacons = new Map<bigint, MMgrBeacon>()

  constructor(seed: number) {
    this.cluster = new RandomCluster(seed)
    // The first daemons have reported before this record began.
    for (const [type, ids] of DAEMONS) for (const id of ids) this.cluster.restart(type, id)
  }

  step(): void {
    const { cluster } = this
    const { random } = cluster
    const choice = random.below(100)
    cluster.wait(100)
    if (choice < 35) this.managerBeacon()
    else if (choice < 75) this.mdsBeacon()
    else if (choice < 79) cluster.restart(random.pick(['mds', 'mgr'] as const))
    else if (choice < 85) this.silence()
    else this.command(random.pick(this.commands()))
  }

  private commands(): readonly CommandJson[] {
    const { cluster } = this
    const { random } = cluster
    const mds = cluster.process('mds')
    const set = (name: string, val: string): CommandJson => ({
      prefix: 'fs set',
      fs_name: 'f',
      var: name,
      val,
      ...SURE,
    })
    return [
      { prefix: 'mgr fail' },
      { prefix: 'mgr fail', who: cluster.process('mgr').id },
      { prefix: 'mgr set', var: 'down', val: random.pick(['true', 'false', 'false', 'false']) },
      { prefix: 'mds fail', role_or_gid: random.pick([mds.id, 'f:0', 'f:1']), ...SURE },
      { prefix: 'mds rm', gid: mds.nonce },
      { prefix: 'fs fail', fs_name: 'f', ...SURE },
      ...[0, 1, 0, 1].map((rank) => ({ prefix: 'mds repaired', role: `f:${rank}` })),
      ...[1, 2, 3].map(() => set('joinable', 'true')),
      set('max_mds', random.pick(['1', '2'])),
      set('allow_standby_replay', random.pick(['true', 'false'])),
    ]
  }

  private command(fields: CommandJson): void {
    this.check(String(fields['prefix']), () => this.cluster.run(fields))
  }

  /** One daemon of each type sends no beacon for longer than its grace. */
  private silence(): void {
    const { cluster } = this
    const [mgr, mds] = [cluster.process('mgr').id, cluster.process('mds').id]
    for (let i = 0; i < 7; i++) {
      for (const id of 'xy') if (id !== mgr) this.managerBeacon(id)
      for (const id of 'xyz') if (id !== mds) this.mdsBeacon(id)
      this.check('a tick', () => cluster.pass(5000))
    }
  }

  /** Each beacon of an active manager changes at most one thing, so that no other change can hide it. */
  private managerBeacon(id?: string): void {
    const { cluster } = this
    const { random } = cluster
    const mgr = cluster.process('mgr', id)
    const gid = BigInt(mgr.nonce)
    const last = this.beacons.get(gid) ?? beaconOf(mgr.id, gid)
    const { clients } = last
    const at = random.below(clients.length)
    const newAddr = (): EntityAddr => entityAddr('any', '127.0.0.1', 0, cluster.nextNumber())
    const changes: readonly Partial<MMgrBeacon>[] = [
      {},
      { available: last.serverAddrs.length > 0 },
      { serverAddrs: bothProtocols(6900, cluster.nextNumber()) },
      {
        serverAddrs: last.serverAddrs.map((addr, i) =>
          i === 1 ? { ...addr, nonce: cluster.nextNumber() } : addr,
        ),
      },
      ...[1, 2].map(() => ({
        clients: [...clients, { name: random.pick(['', 'rbd', 'volumes']), addrs: [newAddr()] }],
      })),
      { clients: clients.toSpliced(at, 1) },
      { clients: clients.map((client, i) => (i === at ? { ...client, addrs: [newAddr()] } : client)) },
      {
        clients: clients.map((client, i) =>
          i === at ? { ...client, addrs: [...client.addrs, newAddr()] } : client,
        ),
      },
    ]
    const isActive = cluster.services.mgr.map.activeGid === gid
    const message = isActive ? { ...last, ...random.pick(changes) } : last
    this.beacons.set(gid, message)
    this.reported.set(gid, [...message.serverAddrs, ...message.clients.flatMap(({ addrs }) => addrs)])
    this.check('a beacon', () => cluster.deliver({ session: sessionOf(mgr), message }))
  }

  private mdsBeacon(id?: string): void {
    const { cluster } = this
    const mds = cluster.process('mds', id)
    const { session, message } = MESSAGES.MMDSBeacon(cluster, mds)
    assert.equal(message._tag, 'MMDSBeacon')
    const addrs = bothProtocols(6800, mds.nonce)
    this.reported.set(message.globalId, addrs)
    const deliver = (): void =>
      cluster.deliver({
        session: { ...session, addrs },
        message: { ...message, fs: mds.id === 'z' ? 'f' : '' },
      })
    // A daemon that has stopped its rank has no successor.
    if (message.state === MDS_STATE.STOPPED) deliver()
    else this.check(message.state === MDS_STATE.DAMAGED ? 'damage' : 'a beacon', deliver)
  }

  private check(cause: string, act: () => unknown): void {
    const { cluster } = this
    const before = cluster.services
    act()
    const [after, roles] = [cluster.services, rolesIn(cluster.services)]
    for (const [gid, { name, awaitedEpoch }] of rolesIn(before)) {
      const addrs = this.reported.get(gid)
      if (addrs === undefined || roles.get(gid)?.name === name) continue
      this.causes.add(`${name.slice(0, 3)} by ${cause}`)
      const why = `${name} is replaced after:\n${cluster.steps.slice(-12).join('\n')}`
      const listed = this.blocklisted()
      assert.deepEqual(
        addrs.map(blocklistName).filter((addr) => !listed.has(addr)),
        [],
        why,
      )
      // A daemon that finds itself blocklisted starts again, with new addresses.
      for (const [type, ids] of DAEMONS)
        for (const id of ids) if (BigInt(cluster.process(type, id).nonce) === gid) cluster.restart(type, id)
      if (addrs.length === 0) continue
      const epoch = awaitedEpoch(after) ?? 0
      assert.ok(
        epoch > before.osdmap.map.epoch && epoch <= after.osdmap.map.epoch,
        `the successor waits for osdmap ${epoch}; ${why}`,
      )
    }
  }

  /** The addresses that stay blocklisted for the whole interval. */
  private blocklisted(): ReadonlySet<string> {
    const { cluster } = this
    const { data } = cluster.command({ prefix: 'osd blocklist ls' })
    const entries = data
      .toString()
      .trim()
      .split('\n')
      .map((line) => line.split(' '))
    const untilMs = cluster.context.now + BLOCKLIST_MS
    return new Set(
      entries.filter(([, until = '']) => Date.parse(until) >= untilMs).map(([addr = '']) => addr),
    )
  }
}

describe('a replaced manager or MDS', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.

  it('has all addresses that it has last reported blocklisted before its successor is active', () => {
    const causes = new Set<string>()
    for (let seed = 1; seed <= SEEDS; seed++) {
      const fenced = new FencedCluster(seed)
      for (let step = 0; step < STEPS; step++) fenced.step()
      for (const cause of fenced.causes) causes.add(cause)
    }
    const expected = [
      ...['a beacon', 'a tick', 'damage', 'fs fail', 'mds fail'].map((cause) => `mds by ${cause}`),
      ...['a beacon', 'a tick', 'mgr fail', 'mgr set'].map((cause) => `mgr by ${cause}`),
    ]
    assert.deepEqual(
      expected.filter((cause) => !causes.has(cause)),
      [],
    )
  })
})
