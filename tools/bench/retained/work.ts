/** The kinds of work whose leftovers are measured, and how often a monitor does each in a year. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { CON_MODE } from '#ceph/auth/contract.ts'
import { entryOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { BLANK_ADDR, withNonce, withType } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { readKeyring } from '#daemon/conf/keyring-file.ts'
import { CUT_OFF } from '#daemon/net/cut-off.ts'
import { readStore, requireQuorum } from '#toolkit/backup/vault/source.ts'
import { makeKey } from '#toolkit/backup/vault/vault.ts'
import { withSession } from '#toolkit/client/mon-session.ts'
import { monitorCaller, PeerLink } from '#toolkit/client/peer-link.ts'
import { emptyDisk } from '#toolkit/simulation/osd/osd-state.ts'
import { SharedMaps } from '#toolkit/simulation/osd/shared-maps.ts'
import { SimulatedOsd } from '#toolkit/simulation/osd/simulated-osd.ts'
import { lightKey, osdUuid } from '#tools/light/light-cluster.ts'
import { LightManager } from '#tools/light/light-manager.ts'
import { type ProbedQuorum, right, type Sample, TICK_MS, until } from './probed-quorum.ts'

export interface Running {
  readonly operation: (i: number) => Promise<unknown>
  /** Samples the process that is measured in place of the monitors. */
  readonly sampleOther?: () => Promise<Sample>
  readonly end?: () => unknown
}

export interface Work {
  readonly title: string
  readonly n: number
  /** How many operations run at the same time; one by default. */
  readonly parallel?: number
  /** The seconds between two operations at one monitor, in a cluster of 1,000 OSDs. */
  readonly everySeconds: number
  readonly begin: (quorum: ProbedQuorum) => Running | Promise<Running>
}

const [MINUTE, HOUR, DAY] = [60, 3600, 86_400]
const MONCLAVE = join(import.meta.dirname, '../../../bin/monclave')

const commit = (quorum: ProbedQuorum, i: number): Promise<void> =>
  quorum.command({ prefix: 'config-key set', key: 'k', val: `${i}`.padEnd(1000) })

const monitorAddrs = (quorum: ProbedQuorum, rank: number) =>
  quorum.target(rank).monitors.map(({ addr }) => addr)

const sessions = (protocol: 'v2' | 'v1'): Work => ({
  title: `sessions over msgr ${protocol}`,
  n: 60,
  parallel: 4,
  everySeconds: 10,
  begin: (quorum) => ({
    operation: async () =>
      right(await withSession(quorum.target(0, protocol), (session) => session.command({ prefix: 'fsid' }))),
  }),
})

/** Changes the weights of 32 OSDs, in one epoch. */
const reweight = (quorum: ProbedQuorum, i: number): Promise<void> => {
  const weights = Array.from({ length: 32 }, (_, osd) => [osd + 1, String(0xffff - i)] as const)
  return quorum.command({ prefix: 'osd reweightn', weights: JSON.stringify(Object.fromEntries(weights)) })
}

const osdmapEpoch = async (quorum: ProbedQuorum, which: 'oldest' | 'newest'): Promise<number> => {
  const reply = await quorum.exchange(
    { _tag: 'MMonGetVersion', handle: 0n, what: 'osdmap' },
    'MMonGetVersionReply',
  )
  assert.ok(reply._tag === 'MMonGetVersionReply')
  return Number(which === 'oldest' ? reply.oldestVersion : reply.version)
}

const osdmapEpochs = async (quorum: ProbedQuorum): Promise<Running> => {
  const first = await osdmapEpoch(quorum, 'newest')
  return {
    operation: (i) => reweight(quorum, i),
    end: async () => assert.ok((await osdmapEpoch(quorum, 'oldest')) > first, 'no osdmap was trimmed'),
  }
}

/** mon.c misses more commits than the others keep. */
const storeSyncs = (quorum: ProbedQuorum): Running => {
  const cutOff = (peers: readonly string[]) => quorum.admin('c', { prefix: CUT_OFF, peers })
  const syncs = (): number => quorum.cluster.log('c').split('store sync (full)').length
  return {
    operation: async () => {
      const before = syncs()
      await cutOff(['a', 'b'])
      await quorum.whole(['a', 'b'])
      for (let i = 0; i < 30; i++) await commit(quorum, i)
      await cutOff([])
      await until('a store sync', () => syncs() > before)
      await quorum.whole()
    },
  }
}

/** Each monitor has the session of one OSD. */
const beacons = async (quorum: ProbedQuorum): Promise<Running> => {
  const settings = { beaconSeconds: 300, heartbeatSeconds: 6, hasPgs: false, maps: new SharedMaps() }
  const osds = [0, 1, 2].map((id) => {
    const options = { id, key: lightKey(`osd.${id}`), monitors: [monitorAddrs(quorum, id)], ...settings }
    return new SimulatedOsd(options, emptyDisk(osdUuid(id)))
  })
  for (const osd of osds) osd.start()
  await until('the OSDs boot', () => osds.every(({ isServing }) => isServing))
  return {
    operation: async (i) => {
      const osd = expectDefined(osds[i % osds.length], 'an OSD')
      assert.ok(osd.isServing)
      const clean = { pgs: [], minLastEpochClean: osd.epoch, lastPurgedSnapsScrub: UTIME_ZERO }
      osd.sendToMonitor({
        _tag: 'MOSDBeacon',
        version: BigInt(osd.epoch),
        reportIntervalSeconds: 300,
        ...clean,
      })
      // A beacon has no reply. This command passes through the leader too, so that no backlog builds up.
      if (i % 30 === 0) await quorum.command({ prefix: 'osd unset', key: 'noout' })
    },
    end: async () => {
      for (const osd of osds) osd.kill()
      await quorum.command({ prefix: 'osd down', ids: osds.map(({ id }) => String(id)) })
    },
  }
}

const managerReports = async (quorum: ProbedQuorum): Promise<Running> => {
  const monitors = [0, 1, 2].map((rank) => monitorAddrs(quorum, rank))
  const manager = new LightManager({ monitors, osds: quorum.osds })
  manager.start()
  await until('the manager is available', () => manager.isAvailable)
  return {
    operation: () => manager.report(),
    end: async () => {
      manager.kill()
      await quorum.command({ prefix: 'mgr fail' })
    },
  }
}

/** The requests of a vault, without its pauses. */
const vaultPolls = async (quorum: ProbedQuorum): Promise<Running> => {
  const keyring = right(readKeyring(join(quorum.cluster.directory, 'keyring')))
  const { key } = expectDefined(entryOf(keyring, MON_ENTITY), 'the key of mon.')
  const peer = { type: ENTITY_TYPE.mon, addrs: monitorAddrs(quorum, 0) }
  const link = new PeerLink(
    monitorCaller(key, [withNonce(withType(BLANK_ADDR, 'any'), 1)], [CON_MODE.secure]),
    peer,
  )
  const handlers = { entries: () => undefined, commit: () => undefined }
  let version = await readStore(link, undefined, handlers)
  return {
    operation: async () => {
      await requireQuorum(link)
      version = await readStore(link, version, handlers)
    },
    end: () => link.close(),
  }
}

const vaultProcess = async (quorum: ProbedQuorum): Promise<Running> => {
  const { directory, cluster } = quorum
  const recipient = await makeKey(join(directory, 'vault.key'))
  const args = [
    '--recipient',
    recipient,
    '--keyring',
    join(cluster.directory, 'keyring'),
    '--conf',
    cluster.conf,
  ]
  const vault = spawn(
    join(directory, 'node'),
    [MONCLAVE, 'vault', 'run', join(directory, 'vault'), ...args],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  )
  process.once('exit', () => vault.kill())
  await new Promise((resolve) => vault.stdout.on('data', resolve))
  // With the short history of the other measurements, the vault would need a full copy after each pause.
  await quorum.command({ prefix: 'config set', who: 'mon', name: 'paxos_min', value: '200' })
  return {
    operation: (i) => commit(quorum, i),
    sampleOther: () => sleep(500).then(() => quorum.sample('other', join(directory, 'vault'))),
    end: () => vault.kill(),
  }
}

/** One request reads this many incremental osdmaps, which are too large for the store's own cache of small values. */
const READS_PER_REQUEST = 10

const storeReads = async (quorum: ProbedQuorum): Promise<Running> => {
  for (let i = 0; i < READS_PER_REQUEST; i++) await reweight(quorum, i)
  const last = await osdmapEpoch(quorum, 'newest')
  const range = { fullFirst: 0, fullLast: 0, incFirst: last - READS_PER_REQUEST + 1, incLast: last }
  const reads = async (): Promise<number> =>
    Number(/"get": (\d+)/.exec(await quorum.admin('b', { prefix: 'perf dump', logger: 'rocksdb' }))?.[1])
  let expected = await reads()
  return {
    operation: async (i) => {
      expected++
      if (i % READS_PER_REQUEST === 0)
        await quorum.exchange({ _tag: 'MMonGetOSDMap', version: 0n, ...range }, 'MOSDMap')
    },
    end: async () => assert.ok((await reads()) >= expected, 'the reads have not reached RocksDB'),
  }
}

const READS: Work = { title: 'reads of the store', n: 10_000, everySeconds: 1 / 3, begin: storeReads }

export const WORKS: readonly Work[] = [
  READS,
  { title: 'commits', n: 300, everySeconds: 1, begin: (quorum) => ({ operation: (i) => commit(quorum, i) }) },
  { title: 'osdmap epochs, with trims', n: 20, everySeconds: 10 * MINUTE, begin: osdmapEpochs },
  {
    title: 'compactions',
    n: 15,
    everySeconds: 2 * MINUTE,
    begin: (quorum) => ({ operation: (i) => commit(quorum, i).then(() => quorum.compact('a')) }),
  },
  sessions('v2'),
  sessions('v1'),
  {
    title: 'failed logins',
    n: 60,
    parallel: 20,
    everySeconds: MINUTE,
    begin: (quorum) => ({
      operation: async (i) => {
        const entityName = { type: ENTITY_TYPE.client, id: i % 2 === 0 ? 'admin' : `unknown${i}` }
        const target = { ...quorum.target(0), entityName, key: lightKey('nobody') }
        const outcome = await withSession(target, () => assert.fail('logged in'))
        assert.match(String(E.toUnion(outcome)), /authentication refused/)
      },
    }),
  },
  {
    title: 'subscriptions',
    n: 300,
    everySeconds: 10,
    begin: (quorum) => {
      const what = new Map([['osdmap', { start: 0n, onetime: true }]])
      return { operation: () => quorum.exchange({ _tag: 'MMonSubscribe', what, hostname: '' }, 'MOSDMap') }
    },
  },
  {
    title: 'elections',
    n: 20,
    everySeconds: DAY,
    begin: (quorum) => ({
      operation: () => quorum.admin('a', { prefix: 'quorum enter' }).then(() => quorum.whole()),
    }),
  },
  { title: 'store syncs', n: 2, everySeconds: 30 * DAY, begin: storeSyncs },
  {
    title: 'scrubs',
    n: 5,
    everySeconds: DAY,
    begin: (quorum) => ({
      operation: () =>
        until('a scrub', async () => (await quorum.tryCommand({ prefix: 'mon scrub' })) !== -ERRNO.EBUSY),
    }),
  },
  { title: 'beacons of OSDs', n: 1000, everySeconds: 0.3, begin: beacons },
  { title: 'beacons and reports of the manager', n: 40, everySeconds: 2, begin: managerReports },
  {
    title: 'log lines',
    n: 100,
    everySeconds: 2,
    begin: (quorum) => ({ operation: (i) => quorum.command({ prefix: 'log', logtext: [`line ${i}`] }) }),
  },
  {
    title: 'scrapes of metrics',
    n: 60,
    everySeconds: 15,
    begin: ({ metricsUrl }) => ({
      operation: async () => assert.match(await (await fetch(metricsUrl)).text(), /^monclave_/m),
    }),
  },
  {
    title: 'traced commits',
    n: 100,
    everySeconds: 1,
    begin: async (quorum) => {
      const tracing = (value: string) =>
        quorum.command({ prefix: 'config set', who: 'mon', name: 'monclave_tracing', value })
      await tracing('true')
      return { operation: (i) => commit(quorum, i), end: () => tracing('false') }
    },
  },
  {
    title: 'backups, with their removal',
    n: 10,
    everySeconds: HOUR,
    begin: (quorum) => ({
      operation: async () => {
        assert.match(await quorum.admin('a', { prefix: 'backup' }), /"path"/)
        await quorum.admin('a', { prefix: 'backup_cleanup' })
      },
    }),
  },
  { title: 'polls of a vault', n: 200, everySeconds: 0.4, begin: vaultPolls },
  { title: 'idle ticks', n: 15, everySeconds: 5, begin: () => ({ operation: () => sleep(TICK_MS) }) },
  { title: "commits, in the vault's own process", n: 100, everySeconds: 1, begin: vaultProcess },
]
