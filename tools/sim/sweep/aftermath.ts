/** What must hold for our monitors once a fault has healed. Ceph's remember nothing of it, so there is no control. */
import { expectDefined } from '#base/assert.ts'
import { STARVATION } from '#consensus/detector/tuning.ts'
import { stallsOf } from '#monitor/detection/peer/stalls.ts'
import { whyPreVoteIsOff } from '#monitor/detection/peer/support.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Monitor } from '../system/monitor.ts'
import type { Cell } from './cell.ts'
import { untilWhole } from './cluster.ts'
import type { Roles } from './trial.ts'

/** The documented bound for forming a quorum. What was sent before the fault healed may still take its time. */
const REJOIN_MS = 10_000
/** A fresh quorum needs up to 1.6 s to go on without a monitor, and Ceph's needs 15 s. */
export const SECOND_WAIT_MS_MAX = 2000
/** Health is committed on a tick, and idle monitors exchange their reports every 3 s. */
const REPORTING_MS = 15_000
const SETTLING_MS = 1000

const write = async (cluster: Cluster, mon: Monitor): Promise<number> => {
  const fromMs = cluster.now
  await cluster.ask(mon, { prefix: 'config-key set', key: 'k', val: String(fromMs) })
  return cluster.now - fromMs
}

/** The codes of all health checks, except those that the dead daemons explain. */
const healthOf = async (cluster: Cluster): Promise<readonly string[]> => {
  const { data } = await cluster.ask(cluster.mon(0), { prefix: 'health', detail: 'detail' })
  return data.toString().match(/(?<=^\[\w+\] )(?!OSD_(\w+_)?DOWN|MGR_DOWN)\w+/gm) ?? []
}

/** Everything that decides how fast the next failover is, and what the operator sees. */
export const conditionOf = async (cluster: Cluster): Promise<readonly string[]> => [
  ...cluster.mons.flatMap(({ name, state }) => {
    const { pace, mode } = state.peers
    // The slack for the last large message fades, but never reaches 0.
    return [
      `mon.${name} has a quorum of ${state.quorum.ranks.length}, in the mode ${mode}`,
      `the pace of mon.${name} is ${JSON.stringify({ ...pace, slackMs: pace.slackMs > pace.silenceMs })}`,
      `the pre-vote of mon.${name} is ${whyPreVoteIsOff(state) === undefined ? 'on' : `off: ${whyPreVoteIsOff(state)}`}`,
      `mon.${name} knows of the stalls ${JSON.stringify(stallsOf(state))}`,
    ]
  }),
  ...(await healthOf(cluster)).map((code) => `health has ${code}`),
]

/** Returns what is wrong if `mon` hangs or dies now, and brings it back. */
const lose = async (cluster: Cluster, mon: Monitor, how: 'hangs' | 'dies'): Promise<readonly string[]> => {
  const asked = expectDefined(
    cluster.mons.findLast((other) => other !== mon),
    'another monitor',
  )
  await write(cluster, asked)
  await cluster.wait(SETTLING_MS)
  cluster.note(`mon.${mon.name} ${how}`)
  if (how === 'hangs') mon.stop()
  else mon.crash()
  const waitMs = await write(cluster, asked)
  if (how === 'hangs') mon.resume()
  else mon.start()
  return [
    ...(waitMs > SECOND_WAIT_MS_MAX
      ? [`then mon.${mon.name} ${how}: a write waits ${(waitMs / 1000).toFixed(1)} s`]
      : []),
    ...((await untilWhole(cluster, REJOIN_MS)) ? [] : [`then mon.${mon.name} ${how}, and does not return`]),
  ]
}

/**
 * Each monitor that has had no fault hangs in turn, and one of them dies: a restart of all would erase what must end by itself. After the
 * time for which stalls are recent, the quorum must be in the condition `fresh`. Returns what does not hold.
 */
export const aftermathOf = async (
  cluster: Cluster,
  cell: Cell,
  { victims, peer }: Roles,
  fresh: readonly string[],
): Promise<readonly string[]> => {
  const inTransitMs = cell.gap === undefined && cell.kind !== 'loss' ? 1000 * cell.value : 0
  await cluster.wait(inTransitMs)
  if (!(await untilWhole(cluster, REJOIN_MS))) return ['the quorum is not whole again']
  const others = cluster.mons.filter(
    (mon) => !victims.includes(mon) && (cell.kind !== 'link' || mon !== peer),
  )
  const problems: string[] = []
  for (const mon of others) problems.push(...(await lose(cluster, mon, 'hangs')))
  if (others.length > 0) problems.push(...(await lose(cluster, cluster.random.pick(others), 'dies')))
  const recentMs = cluster.mon(0).state.config.options.ms('monclave_probation_max')
  await cluster.wait(Math.max(recentMs, STARVATION.holdMs) + REPORTING_MS)
  const lasting = (await conditionOf(cluster)).filter((line) => !fresh.includes(line))
  return [...problems, ...lasting.map((line) => `in the end, ${line}`)]
}
