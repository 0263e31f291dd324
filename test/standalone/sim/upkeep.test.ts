/**
 * Services also change their stores at limits and intervals: they stash full copies, trim versions, prune osdmaps, rotate keys and let
 * entries expire. A running monitor does not read most of these changes, so a mistake shows only at the next start. Here each commit is
 * followed by such a read.
 */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { FEATURES_16 } from '#ceph/codec/type/feature.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { EMPTY_PG_MAP_DIGEST, encodePgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import type { MMonMgrReport } from '#ceph/message/mon-mgr-report.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { contextOf } from '#monitor/core/context.ts'
import { Turn } from '#monitor/core/turn.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { fullMapBytes } from '#service/osdmap/version.ts'
import { SERVICES } from '#service/registry.ts'
import { assertAsInStore } from '#tools/harness/service/from-scratch.ts'
import { beaconOf } from '#tools/harness/service/managers.ts'
import { managerPeer } from '#tools/harness/simulated/simulated-manager.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** More than the 50 versions that the kv service keeps. Beyond 64 entries, equal maps may have different representations. */
const ROUNDS = 54

const SMALL_LIMITS = {
  paxos_min: '10',
  paxos_trim_min: '5',
  paxos_trim_max: '8',
  paxos_service_trim_min: '1',
  paxos_service_trim_max: '3',
  paxos_max_join_drift: '3',
  paxos_stash_full_interval: '7',
  mon_log_full_interval: '4',
  mon_max_log_epochs: '6',
  mon_max_mdsmap_epochs: '6',
  mon_max_mgrmap_epochs: '6',
  mon_max_nvmeof_epochs: '6',
  mon_log_max: '20',
  mon_min_osdmap_epochs: '5',
  mon_osdmap_full_prune_min: '10',
  mon_osdmap_full_prune_interval: '4',
  mon_osdmap_full_prune_txsize: '7',
  auth_service_ticket_ttl: '30',
}

const writesOf = (name: string, round: number): readonly Readonly<Record<string, unknown>>[] => [
  { prefix: 'config-key set', key: `${name}.key`, val: 'v' },
  { prefix: 'auth get-or-create', entity: `client.${name}` },
  { prefix: 'config set', who: `client.${name}`, name: 'debug_ms', value: '1' },
  { prefix: 'osd crush add-bucket', name, type: 'host' },
  { prefix: 'mgr module enable', module: name, force: '--force' },
  { prefix: 'fs flag set', flag_name: 'enable_multiple', val: String(round % 2 === 1) },
  { prefix: 'health mute', code: name, sticky: true },
  { prefix: 'health mute', code: `BRIEF${round}`, sticky: true, ttl: '3s' },
  { prefix: 'osd blocklist', blocklistop: 'add', addr: `192.0.2.${round + 1}` },
  { prefix: 'osd blocklist', blocklistop: 'add', addr: `198.51.100.${round + 1}`, expire: 3.5 },
  { prefix: 'log', logtext: [name] },
]

const READS = ['config-key ls', 'auth ls', 'config dump', 'osd tree', 'mgr dump', 'health']

const MANAGER_GID = 10n

const reportOf = (round: number): MMonMgrReport => ({
  _tag: 'MMonMgrReport',
  version: 0n,
  healthChecks: new Map(),
  serviceMapBytes: Buffer.alloc(0),
  progressEvents: new Map(),
  gid: MANAGER_GID,
  digestBytes: toBytes((w) => encodePgMapDigest(w, { ...EMPTY_PG_MAP_DIGEST, numPg: BigInt(round + 1) })),
})

const NAMES = Array.from({ length: ROUNDS }, (_, round) => `n${round}x`)

/** Osdmaps are pruned only while they cannot be trimmed, so trimming is blocked for the first half of the rounds. */
const writeRounds = (quorum: SimulatedQuorum, hasGateways: boolean): void => {
  const [client, manager] = [quorum.client(0), quorum.client(0, managerPeer('x'))]
  for (const [round, name] of NAMES.entries()) {
    manager.send(beaconOf('x', MANAGER_GID, { mgrFeatures: FEATURES_16 }))
    manager.send(reportOf(round))
    const tids = [
      ...writesOf(name, round),
      {
        prefix: 'config set',
        who: 'mon',
        name: 'mon_debug_block_osdmap_trim',
        value: String(round < ROUNDS / 2),
      },
      ...(hasGateways ? [{ prefix: 'nvme-gw create', id: name, pool: 'p', group: name }] : []),
    ].map((write) => client.command(write))
    quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
    for (const [reply] of tids.map((tid) => client.replies(tid))) assert.equal(reply?.result, 0, reply?.text)
    quorum.wait(2000)
  }
}

/** Exactly the versions from the first to the last committed one are stored. */
const assertVersions = (store: StoreView, prefix: string): void => {
  const [first, last] = [store.u64(prefix, 'first_committed'), store.u64(prefix, 'last_committed')]
  for (let v = 1n; v <= last; v++) assert.equal(store.has(prefix, String(v)), v >= first, `${prefix} ${v}`)
}

/** Checks the store after each commit. Returns the epochs whose full osdmaps have been rebuilt after pruning. */
const checkEachCommit = (quorum: SimulatedQuorum): ReadonlySet<number> => {
  const fullMaps = new Map<number, Buffer>()
  const pruned = new Set<number>()
  quorum.onStep = (mon, before) => {
    const { services, store } = mon.state
    for (const service of SERVICE_ORDER)
      if (services[service] !== before.services[service])
        assertAsInStore(contextOf(new Turn(mon.state, quorum.stampOf(mon))), service)
    if (services.osdmap === before.services.osdmap) return
    const { firstCommitted, map } = services.osdmap
    for (let epoch = Number(firstCommitted); epoch <= map.epoch; epoch++) {
      if (pruned.has(epoch) && firstCommitted === before.services.osdmap.firstCommitted) continue
      const bytes = expectDefined(fullMapBytes(store, epoch, map), `osdmap ${epoch}`)
      assert.ok(bytes.equals(fullMaps.get(epoch) ?? bytes), `osdmap ${epoch} has changed`)
      fullMaps.set(epoch, bytes)
      if (!store.has('osdmap', `full_${epoch}`)) pruned.add(epoch)
    }
  }
  return pruned
}

const assertWritesAreRead = (quorum: SimulatedQuorum, hasGateways: boolean): void => {
  for (const prefix of READS) {
    const { data } = quorum.ask(0, { prefix, format: 'json' })
    const lost = NAMES.filter((name) => !data.includes(prefix === 'config-key ls' ? `${name}.key` : name))
    assert.deepEqual(lost, [], prefix)
  }
  assert.doesNotMatch(quorum.ask(0, { prefix: 'health', format: 'json' }).data, /BRIEF/)
  const blocked = quorum.ask(0, { prefix: 'osd blocklist ls' }).data
  assert.equal(blocked.match(/192\.0\.2\./g)?.length, ROUNDS)
  assert.doesNotMatch(blocked, /198\.51\.100\./)
  const { mgrstat, nvmeofgw } = quorum.mon(0).state.services
  assert.equal(mgrstat.digest.numPg, BigInt(ROUNDS))
  assert.equal(nvmeofgw.map.groups.size, hasGateways ? ROUNDS : 0)
}

describe('a restart finds every acknowledged write', () => {
  for (const [release, limits] of [
    ['pacific', 'the default'],
    ['pacific', 'small'],
    ['tentacle', 'small'],
  ] as const)
    it(`after each commit of ${ROUNDS} versions of the services of ${release}, with ${limits} limits`, function () {
      this.timeout(0) // Bounded by steps, however busy the machine is.
      const [isSmall, hasGateways] = [limits === 'small', release === 'tentacle']
      const options = { ...(isSmall && SMALL_LIMITS), monclave_release: release }
      const quorum = new SimulatedQuorum({ size: 1, seed: 1, options, writeMsMax: [2] })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0))
      const pruned = checkEachCommit(quorum)
      writeRounds(quorum, hasGateways)
      // The last trims are commits without a new version. A leader that overlooks one repeats it at every tick.
      quorum.wait(20_000)
      const mon = quorum.mon(0)
      quorum.until(() => mon.state.paxos.mode === 'leader.active')
      for (const service of SERVICE_ORDER)
        assertAsInStore(contextOf(new Turn(mon.state, quorum.stampOf(mon))), service)
      quorum.onStep = () => undefined
      quorum.crash(0)
      quorum.start(0)
      quorum.until(() => quorum.isQuorum(0))
      assertWritesAreRead(quorum, hasGateways)
      const { store } = quorum.mon(0).state
      assert.ok(store.u64('auth', 'full_latest') > ROUNDS / 2, 'auth has stashed no full copy')
      assert.equal(pruned.size > 0, isSmall, 'osdmaps are pruned')
      for (const prefix of ['paxos', ...SERVICE_ORDER.filter((name) => SERVICES[name].trimTo)]) {
        if (prefix === 'nvmeofgw' && !hasGateways) continue
        if (isSmall) assert.ok(store.u64(prefix, 'first_committed') > 1n, `${prefix} is not trimmed`)
        // The config service stores its changes in the kv service.
        if (prefix !== 'config') assertVersions(store, prefix)
      }
    })
})
