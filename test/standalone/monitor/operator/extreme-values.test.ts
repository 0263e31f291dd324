/** Every read, on a state with the largest values that a real cluster can have: exabytes, more than 2^53 objects, the longest names. */
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { HEALTH } from '#ceph/codec/type/health.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { NO_OBJECTS } from '#ceph/map/pg-map-digest/object-stat-sum.ts'
import { NO_OSD_STAT } from '#ceph/map/pg-map-digest/osd-stat.ts'
import { NO_POOL_STAT, type PoolStat } from '#ceph/map/pg-map-digest/pool-stat.ts'
import { buildOsdTree } from '#daemon/watch/osd-tree.ts'
import { READINGS } from '#daemon/watch/readings.ts'
import { monCommands } from '#monitor/client/command/registry.ts'
import { tellCommands } from '#monitor/operator/tell/commands.ts'
import { parseSignature } from '#service/command/command-signature.ts'
import { WatchedQuorum } from '#test/standalone/daemon/watch/watched-quorum.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { bootOf, peerOf } from '#tools/harness/service/osds.ts'
import { managerPeer, SimulatedManagers } from '#tools/harness/simulated/simulated-manager.ts'
import { managerReport } from '#tools/light/manager-message.ts'

type Command = Readonly<Record<string, unknown>>

/** Odd, so that no double has it. */
const HUGE = (1n << 62n) + 1n
const I32_MAX = 2 ** 31 - 1
const LAST_OSD = 9999
const [POOL, HOST, FS] = ['p'.repeat(4096), 'h'.repeat(4096), 'f'.repeat(128)]
const MANAGER_GID = 1n << 31n
const FORMATS = ['plain', 'json', 'json-pretty', 'xml']

const SETUP: readonly Command[] = [
  { prefix: 'osd create', uuid: bootOf(0).superblock.osdFsid, id: LAST_OSD },
  { prefix: 'osd crush add', id: LAST_OSD, weight: 100, args: ['root=default', `host=${HOST}`] },
  ...[POOL, 'meta'].map((pool) => ({ prefix: 'osd pool create', pool, pg_num: 1 })),
  { prefix: 'fs new', fs_name: FS, metadata: 'meta', data: POOL, fscid: 2 ** 30, force: true },
  ...['max_bytes', 'max_objects'].map((field) => ({
    prefix: 'osd pool set-quota',
    pool: POOL,
    field,
    val: `${HUGE}`,
  })),
  ...['target_size_bytes', 'compression_max_blob_size'].map((name) => ({
    prefix: 'osd pool set',
    pool: POOL,
    var: name,
    val: `${HUGE}`,
  })),
  { prefix: 'fs set', fs_name: FS, var: 'max_file_size', val: `${HUGE}` },
  { prefix: 'config set', who: 'global', name: 'mon_data_size_warn', value: `${HUGE}` },
  { prefix: 'osd blocklist', blocklistop: 'add', addr: '192.0.2.1:65535/4294967295', expire: 2e9 },
]

const ARGUMENTS: Command = {
  ...{ pool: POOL, poolname: POOL, pool_name: POOL, fs_name: FS, name: HOST, node: HOST, id: LAST_OSD },
  ...{ pgid: '1.0', object: POOL, entity: 'client.admin', who: 'osd.0', property: 'hostname' },
}
const ARGUMENTS_FOR: Readonly<Record<string, Command>> = {
  'osd pool get': { var: 'all' },
  'config get': { var: 'mon_data_size_warn' },
  df: { detail: 'detail' },
  health: { detail: 'detail' },
  'osd pool ls': { detail: 'detail' },
}
/** These are no reads. */
const CHANGES =
  /^(abort|assert|quorum (enter|exit)|sync_force|add_bootstrap|backup|compact|config (set|unset)|injectargs|messenger dump)/

const everyField = <A extends object>(fields: A, value: (name: string) => bigint): A =>
  // The cast is safe: all fields are bigints.
  Object.fromEntries(Object.keys(fields).map((name) => [name, value(name)])) as A

/** Counts of 32 bits get their own maximum. Deltas may be negative. */
const statOf = (value: bigint): PoolStat => ({
  ...NO_POOL_STAT,
  stats: everyField(NO_OBJECTS, (name) => (/Mode/.test(name) ? BigInt(I32_MAX) : value)),
  storeStats: everyField(NO_POOL_STAT.storeStats, () => (value < 0n ? 0n : value)),
  ...{ logSize: value, ondiskLogSize: value, up: I32_MAX, acting: I32_MAX, numStoreStats: I32_MAX },
})

const extremeReport = (delta: bigint) => {
  const pgSum = statOf(HUGE)
  const counts = { numOsds: I32_MAX, numPerPoolOsds: I32_MAX, numPerPoolOmapOsds: I32_MAX, numPgs: I32_MAX }
  const osdSum = {
    ...NO_OSD_STAT,
    ...counts,
    statfs: { ...pgSum.storeStats, available: 2n, internallyReserved: 0n },
    seq: HUGE,
    numShardsRepaired: HUGE,
  }
  const stampDelta = { sec: 0, nsec: 1_000_000 }
  const report = managerReport(1, {
    ...{ pgSum, osdSum, numPg: HUGE, numPgActive: HUGE, stampDelta, pgSumDelta: statOf(delta) },
    poolSums: new Map([1, 2].map((pool) => [pool, pgSum])),
    poolSumDeltas: new Map([[1n, [statOf(delta), stampDelta]]]),
    numPgByState: new Map([6n, 1n << 62n].map((state) => [state, I32_MAX])),
    numPgByPool: new Map([[1n, HUGE]]),
    availSpaceByRule: new Map([[0, HUGE]]),
    purgedSnaps: new Map([[1n, [[HUGE, 1n]]]]),
    osdSumByClass: new Map([[HOST, osdSum]]),
  })
  const healthChecks = new Map([
    ['PG_DEGRADED', { severity: HEALTH.WARN, summary: POOL, detail: [POOL], count: HUGE }],
  ])
  return { ...report, healthChecks, gid: MANAGER_GID }
}

const commandsOf = (table: readonly { readonly signature: string }[]): readonly Command[] =>
  table.flatMap(({ signature }) => {
    const { prefix, parameters } = parseSignature(signature)
    const required = parameters.flatMap((parameter) => {
      const name = parameter.get('name') ?? ''
      const value = ARGUMENTS[name] ?? parameter.get('strings')?.split('|')[0] ?? 'x'
      return parameter.get('req') === 'false' ? [] : [[name, parameter.has('n') ? [value] : value] as const]
    })
    const command = { prefix, ...Object.fromEntries(required), ...ARGUMENTS_FOR[prefix] }
    return CHANGES.test(prefix) ? [] : FORMATS.map((format) => ({ ...command, format }))
  })

/** HUGE after it has been a double, and what else JavaScript prints for a number that has gone wrong. */
const inexact = ({ prefix, format }: Command, output: string): readonly string[] =>
  (output.match(/.{0,40}\b(?:4611686018427387904|4611686018427388000|NaN|Infinity|undefined)\b/g) ?? []).map(
    (text) => `${String(prefix)} in ${String(format)}: ${text}`,
  )

describe('a monitor of a cluster with extreme values', () => {
  let quorum: WatchedQuorum
  let managers: SimulatedManagers
  const errors = (): readonly string[] =>
    quorum.log.flatMap((line, i) =>
      line.includes('internal error') ? `${line} ${quorum.log[i + 1] ?? ''}` : [],
    )

  const report = (delta: bigint): void => {
    quorum.client(0, managerPeer('x')).send(extremeReport(delta))
    quorum.until(() => quorum.mon(0).state.services.mgrstat.digest.pgSumDelta.stats.numBytes === delta)
  }
  const tell = (command: Command): string => {
    const client = quorum.client(0)
    client.send({ _tag: 'MCommand', fsid: FSID, cmd: [JSON.stringify(command)], data: Buffer.alloc(0) })
    quorum.until(() => client.all('MCommandReply').length > 0)
    quorum.leave(client)
    return expectDefined(client.all('MCommandReply')[0], 'a reply').data.toString()
  }

  before(() => {
    quorum = new WatchedQuorum(1, {
      monclave_release: 'tentacle',
      mon_mgr_beacon_grace: '100000',
      enable_availability_tracking: 'true',
    })
    for (const command of SETUP) assert.equal(quorum.ask(0, command).code, 0, String(command['prefix']))
    quorum.client(0, peerOf(LAST_OSD)).send(bootOf(LAST_OSD))
    managers = new SimulatedManagers(quorum)
    managers.activate('x', MANAGER_GID)
    report(HUGE)
  })

  it('replies to every read command, in every format', () => {
    const reads = monCommands(RELEASE.tentacle).filter(({ perms }) => !perms.includes('w'))
    const failures = commandsOf(reads).flatMap((command) => {
      quorum.log.length = 0
      const { data } = quorum.ask(0, command)
      return [...errors(), ...inexact(command, data)]
    })
    assert.deepEqual(failures, [])
    assert.match(quorum.ask(0, { prefix: 'df', format: 'json' }).data, new RegExp(`"total_bytes":${HUGE},`))
  })

  it('replies to every command of `tell`, and prints its counters exactly', () => {
    quorum.log.length = 0
    const found = commandsOf(tellCommands(RELEASE.tentacle)).flatMap((command) =>
      inexact(command, tell(command)),
    )
    assert.deepEqual([...errors(), ...found], [])
    assert.match(
      tell({ prefix: 'perf dump', format: 'json' }),
      new RegExp(`"osd_bytes":${HUGE},.*"num_object":${HUGE},`),
    )
  })

  it('ticks, and informs its manager, also while the statistics fall', () => {
    quorum.log.length = 0
    report(-HUGE)
    const subscriber = quorum.client(0)
    subscriber.subscribe('mgrdigest', 0n)
    managers.configure(5, 0)
    for (const format of FORMATS) quorum.ask(0, { prefix: 'status', format })
    quorum.wait(15_000)
    assert.deepEqual(errors(), [])
    assert.ok(subscriber.all('MMgrDigest').length > 0 && managers.all('MMgrReport').length > 0)
  })

  it('has a status page and metrics', () => {
    const { state } = quorum.mon(0)
    assert.doesNotMatch(JSON.stringify([quorum.view(0), buildOsdTree(state.services.osdmap.map)]), /NaN/)
    const input = {
      state,
      clocks: quorum.clocks,
      history: quorum.history(0),
      traffic: [],
      storeReads: { memory: 0, disk: 0 },
      droppedLines: () => 0,
    }
    assert.ok(READINGS.flatMap(({ read }) => read(input)).every(([value]) => Number.isFinite(value)))
  })
})
