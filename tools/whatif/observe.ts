/** What the real daemons of the judge's cluster report. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { runAdminSocketCommand, runQuorumCommand } from '#toolkit/client/ceph-command.ts'
import type { JudgedCluster } from './cluster.ts'

export interface ReportedPg {
  readonly pgid: string
  readonly state: string
  readonly up: readonly number[]
  readonly acting: readonly number[]
  readonly stat_sum: { readonly num_objects_misplaced: number; readonly num_objects_degraded: number }
}

export interface Observed {
  readonly pgs: readonly ReportedPg[]
  /** OSD → the bytes in use; only for OSDs that report a size. */
  readonly used: ReadonlyMap<number, number>
}

interface PgMap {
  readonly pg_stats: readonly ReportedPg[]
  readonly osd_stats: readonly { osd: number; statfs: { total: number; available: number } }[]
}

const POLL_MS = 1000
/** Reports reach the manager a few seconds late. */
const QUIET_POLLS = 7
const POLLS_MAX = 300

const ask = async <A>({ quorum }: JudgedCluster, line: string): Promise<A> => {
  const reply = await runQuorumCommand(quorum.directory, line.split(' '), { format: 'json' })
  assert.ok(E.isRight(reply), E.toUnion(reply))
  // The manager prints `inf` and `nan` for some figures.
  return JSON.parse(reply.right.replace(/:-?(?:inf|nan)\b/g, ':null')) as A
}

const PEERING = /peering|activating|unknown|stale|creating|premerge/

/** Waits until nothing has changed for some seconds; with `toTheEnd`, also until nothing waits for recovery. */
export const settled = async (cluster: JudgedCluster, toTheEnd: boolean): Promise<Observed> => {
  let [last, quiet] = ['', 0]
  for (let polls = 0; polls < POLLS_MAX; polls++) {
    await sleep(POLL_MS)
    const { pg_map: map } = await ask<{ pg_map: PgMap }>(cluster, 'pg dump')
    const { pools } = await ask<{ pools: readonly Record<string, number>[] }>(cluster, 'osd dump')
    const used = new Map(
      map.osd_stats.flatMap(({ osd, statfs: { total, available } }) =>
        total === 0 ? [] : [[osd, total - available] as const],
      ),
    )
    const isBusy =
      map.pg_stats.some(({ state }) => PEERING.test(state) || (toTheEnd && /backfill|recover/.test(state))) ||
      pools.some(
        (pool) =>
          toTheEnd &&
          (pool['pg_num'] !== pool['pg_num_target'] ||
            pool['pg_placement_num'] !== pool['pg_placement_num_target']),
      )
    const seen = JSON.stringify([
      map.pg_stats.map(({ state, up, acting }) => [state.replace(/\+scrubbing|\+deep/g, ''), up, acting]),
      [...used.values()].map((bytes) => Math.round(bytes / 2 ** 21)),
    ])
    quiet = isBusy || seen !== last ? 0 : quiet + 1
    last = seen
    if (quiet === QUIET_POLLS) return { pgs: map.pg_stats, used }
  }
  assert.fail(`the cluster does not settle:\n${cluster.quorum.ok(['status'])}`)
}

/** OSD → the bytes that its BlueStore has been given to write since its start; only for OSDs that run. */
export const writtenBytes = async (cluster: JudgedCluster): Promise<ReadonlyMap<number, number>> => {
  const written = new Map<number, number>()
  for (const osd of await ask<readonly number[]>(cluster, 'osd ls')) {
    const { code, out } = await runAdminSocketCommand(
      join(cluster.quorum.directory, `ceph-osd.${osd}.asok`),
      ['perf', 'dump'],
    )
    if (code !== 0) continue
    const { bluestore } = JSON.parse(out.toString()) as { bluestore: Record<string, number> }
    const counters = Object.entries(bluestore).filter(([name]) => /write_(?:big|small)_bytes$/.test(name))
    written.set(
      osd,
      counters.reduce((sum, [, bytes]) => sum + bytes, 0),
    )
  }
  return written
}
