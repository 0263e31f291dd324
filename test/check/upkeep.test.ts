/**
 * Services also change their stores at limits and intervals: they stash full copies, trim versions, prune osdmaps and rotate keys. A
 * running monitor does not read these changes, so a mistake shows only at the next start. Here each commit is followed by such a read.
 */
import assert from 'node:assert/strict'
import { contextOf } from '../../src/monitor/context.ts'
import { Turn } from '../../src/monitor/turn.ts'
import { SERVICE_ORDER } from '../../src/service/contract.ts'
import { assertAsInStore } from '../../tools/harness/service/from-scratch.ts'
import { SimulatedQuorum } from '../../tools/harness/simulated/simulated-quorum.ts'

/** More than the 50 versions that the kv service keeps. Beyond 64 entries, equal maps may have different representations. */
const ROUNDS = 54

const SMALL_LIMITS = {
  paxos_min: '10',
  paxos_trim_min: '5',
  paxos_trim_max: '8',
  paxos_service_trim_min: '2',
  paxos_service_trim_max: '3',
  paxos_max_join_drift: '3',
  paxos_stash_full_interval: '7',
  mon_log_full_interval: '4',
  mon_max_log_epochs: '6',
  mon_max_mdsmap_epochs: '6',
  mon_max_mgrmap_epochs: '6',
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
  { prefix: 'log', logtext: [name] },
]

const READS = ['config-key ls', 'auth ls', 'config dump', 'osd tree', 'mgr dump', 'health']

describe('a restart finds every acknowledged write', () => {
  for (const [limits, options, trimmed] of [
    ['the default limits', {}, []],
    ['small limits', SMALL_LIMITS, ['paxos', 'auth', 'config', 'kv', 'logm', 'mdsmap', 'mgr']],
  ] as const)
    it(`after each commit of ${ROUNDS} versions of the services, with ${limits}`, function () {
      this.timeout(0) // Bounded by steps, however busy the machine is.
      const quorum = new SimulatedQuorum({ size: 1, seed: 1, options, writeMsMax: [2] })
      quorum.startAll()
      quorum.until(() => quorum.isQuorum(0))
      quorum.onStep = (mon, before) => {
        for (const service of SERVICE_ORDER)
          if (mon.state.services[service] !== before.services[service])
            assertAsInStore(contextOf(new Turn(mon.state, quorum.stampOf(mon))), service)
      }
      const names = Array.from({ length: ROUNDS }, (_, round) => `n${round}x`)
      const client = quorum.client(0)
      for (const [round, name] of names.entries()) {
        const tids = writesOf(name, round).map((write) => client.command(write))
        quorum.until(() => tids.every((tid) => client.replies(tid).length > 0))
        for (const [reply] of tids.map((tid) => client.replies(tid)))
          assert.equal(reply?.result, 0, reply?.text)
        quorum.wait(2000)
      }
      quorum.onStep = () => undefined
      quorum.crash(0)
      quorum.start(0)
      quorum.until(() => quorum.isQuorum(0))
      for (const prefix of READS) {
        const { data } = quorum.ask(0, { prefix, format: 'json' })
        assert.deepEqual(
          names.filter((name) => !data.includes(prefix === 'config-key ls' ? `${name}.key` : name)),
          [],
          prefix,
        )
      }
      const { store } = quorum.mon(0).state
      assert.ok(store.u64('auth', 'full_latest') > ROUNDS / 2, 'auth has stashed no full copy')
      for (const prefix of trimmed)
        assert.ok(store.u64(prefix, 'first_committed') > 1n, `${prefix} is not trimmed`)
      for (const prefix of ['paxos', 'auth', 'kv', 'logm', 'mdsmap', 'mgr', 'osdmap'])
        for (let v = store.u64(prefix, 'first_committed'); v <= store.u64(prefix, 'last_committed'); v++) {
          assert.ok(store.has(prefix, String(v)), `${prefix} lacks version ${v}`)
          if (prefix === 'osdmap')
            assert.equal(quorum.ask(0, { prefix: 'osd getmap', epoch: Number(v) }).code, 0)
        }
    })
})
