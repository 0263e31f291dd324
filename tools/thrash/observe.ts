/** Reads the state of the cluster. */
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import * as J from 'fp-ts/lib/Json.js'
import * as t from 'io-ts'
import { queryAdminSocket } from '#io/admin/client.ts'
import { leaderOfAll } from '../harness/real/mon-status.ts'
import type { Cluster } from './cluster.ts'
import { INITIAL_PGS, OSDS, SCALED_POOL } from './layout.ts'
import { waitFor } from './wait.ts'

const OsdDump = t.type({
  epoch: t.number,
  osds: t.array(
    t.type({
      osd: t.number,
      up: t.number,
      down_at: t.number,
      public_addrs: t.type({ addrvec: t.array(t.type({ addr: t.string })) }),
    }),
  ),
  pools: t.array(
    t.type({
      pool: t.number,
      pool_name: t.string,
      flags_names: t.string,
      size: t.number,
      crush_rule: t.number,
      type: t.number,
      tier_of: t.number,
      application_metadata: t.UnknownRecord,
      pg_num: t.number,
      pg_num_target: t.number,
      pg_placement_num: t.number,
      last_pg_merge_meta: t.UnknownRecord,
    }),
  ),
  pg_temp: t.array(t.type({ pgid: t.string })),
  stretch_mode: t.type({ degraded_stretch_mode: t.number }),
})
export type OsdDump = t.TypeOf<typeof OsdDump>
const MgrStat = t.type({ available: t.boolean, active_name: t.string, num_standby: t.number })
const FsStatus = t.type({
  fsmap: t.type({ by_rank: t.array(t.type({ name: t.string, status: t.string })), 'up:standby': t.number }),
})
const MdsInfo = t.type({ gid: t.number, name: t.string })
const FsDump = t.type({
  standbys: t.array(MdsInfo),
  filesystems: t.array(t.type({ mdsmap: t.type({ info: t.record(t.string, MdsInfo) }) })),
})
// The forms of these two replies depend on the release.
const OsdStatus = t.type({ newest_map: t.union([t.number, t.string]) })
const StatSequence = t.union([t.number, t.type({ stat_seq: t.number })])

export const decode = <A>(type: t.Type<A>, json: unknown): A => {
  if (!type.is(json)) throw new Error(`expected ${type.name}, but got ${JSON.stringify(json)}`)
  return json
}

/** The reply of the admin socket `file` in the cluster's directory; undefined while it does not serve the command. */
export const askSocket = async <A>(
  { quorum }: Cluster,
  file: string,
  prefix: string,
  type: t.Type<A>,
): Promise<A | undefined> => {
  const reply = await queryAdminSocket(join(quorum.directory, file), { prefix, format: 'json' })()
  const json = E.flatMap(reply, (bytes) => J.parse(bytes.toString()))
  return E.isRight(json) ? decode(type, json.right) : undefined
}

export const osdDump = async ({ client }: Cluster): Promise<OsdDump> =>
  decode(OsdDump, await client.command('osd dump'))

export const upOsds = async (cluster: Cluster): Promise<readonly number[]> =>
  (await osdDump(cluster)).osds.filter(({ up }) => up === 1).map(({ osd }) => osd)

export const isDegradedStretch = async (cluster: Cluster): Promise<boolean> =>
  (await osdDump(cluster)).stretch_mode.degraded_stretch_mode !== 0

export const areAllPgs = async ({ client }: Cluster, state: 'active' | 'clean'): Promise<boolean> => {
  const { pgs_by_state } = (await client.command('status')).pgmap
  const states = pgs_by_state.map(({ state_name }) => state_name.split('+'))
  if (states.flat().includes('inconsistent')) throw new Error('a scrub has found an inconsistent PG')
  return states.length > 0 && states.every((flags) => flags.includes(state) && !flags.includes('stale'))
}

/** Waits until the monitors have statistics that `osd` took at `epoch` or later. Older ones may still show PGs as clean. */
const flushStatistics = async (cluster: Cluster, osd: number, epoch: number): Promise<void> => {
  const socket = `ceph-osd.${osd}.asok`
  let sequence = Infinity
  await waitFor(`statistics of osd.${osd} at epoch ${epoch}`, async () => {
    const status = await askSocket(cluster, socket, 'status', OsdStatus)
    if (status === undefined || Number(status.newest_map) < epoch) return false
    const flushed = (await askSocket(cluster, socket, 'flush_pg_stats', StatSequence)) ?? Infinity
    sequence = Math.min(sequence, typeof flushed === 'number' ? flushed : flushed.stat_seq)
    return Number(await cluster.client.command('osd last-stat-seq', { id: osd })) >= sequence
  })
}

export const waitUntilClean = async (cluster: Cluster): Promise<void> => {
  const { epoch } = await osdDump(cluster)
  await Promise.all((await upOsds(cluster)).map((osd) => flushStatistics(cluster, osd, epoch)))
  await waitFor('clean PGs', () => areAllPgs(cluster, 'clean'))
}

const ask = async <A>({ client }: Cluster, prefix: string, type: t.Type<A>): Promise<A> =>
  decode(type, JSON.parse((await client.commandBytes(prefix, { format: 'json' })).toString()))

export const waitForManagers = (cluster: Cluster): Promise<void> =>
  waitFor('an active manager and its standby', async () => {
    const { available, num_standby } = await ask(cluster, 'mgr stat', MgrStat)
    return available && num_standby === cluster.processes.countOf('mgr') - 1
  })

/**
 * Name → a number that changes when the monitors mark that daemon down, or replace it. A metadata server that is replaced restarts within its
 * process, and gets a new global id. Of the managers, only the active one is listed.
 */
export const incarnations = async (cluster: Cluster): Promise<ReadonlyMap<string, number>> => {
  const { standbys, filesystems } = await ask(cluster, 'fs dump', FsDump)
  const servers = [...standbys, ...filesystems.flatMap(({ mdsmap }) => Object.values(mdsmap.info))]
  return new Map([
    ...(await osdDump(cluster)).osds.map(({ osd, down_at }) => [`osd.${osd}`, down_at] as const),
    ...servers.map(({ name, gid }) => [`mds.${name}`, gid] as const),
    [`mgr.${(await ask(cluster, 'mgr stat', MgrStat)).active_name}`, 0],
  ])
}

const hasFinalPgs = (pool: OsdDump['pools'][number]): boolean => {
  const scaled = pool.flags_names.includes('bulk') ? INITIAL_PGS : 1
  const target = pool.pool_name === SCALED_POOL ? scaled : pool.pg_num_target
  return pool.pg_num === target && pool.pg_placement_num === target
}

/** The daemons that have a special role. */
export interface Roles {
  readonly leader: string
  readonly activeMds: string
}

/** Waits until the cluster has its full redundancy, so that it must survive the next faults. */
export const waitUntilHealthy = async (cluster: Cluster): Promise<Roles> => {
  const { quorum, layout, client, processes } = cluster
  await waitFor('all OSDs', async () => (await upOsds(cluster)).length === OSDS.length)
  await waitFor('the end of degraded stretch mode', async () => !(await isDegradedStretch(cluster)))
  await waitForManagers(cluster)
  await waitFor('PGs to split or merge', async () => (await osdDump(cluster)).pools.every(hasFinalPgs))
  await waitUntilClean(cluster)
  let [leader, activeMds] = ['', '']
  await waitFor('an active metadata server and its standbys', async () => {
    const { fsmap } = decode(FsStatus, await client.command('status'))
    activeMds = fsmap.by_rank.find(({ status }) => status === 'up:active')?.name ?? ''
    return activeMds !== '' && fsmap['up:standby'] === processes.countOf('mds') - 1
  })
  await waitFor('a quorum of all monitors', async () => {
    leader = (await leaderOfAll(quorum.adminSocket, layout.monitors)) ?? ''
    return leader !== ''
  })
  return { leader, activeMds }
}
