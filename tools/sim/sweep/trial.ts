/** Runs the fault of one cell on a simulated cluster, while a client of a healthy peon writes, and daemons die. */
import { expectDefined } from '#base/assert.ts'
import { HuntingClient } from '../hunting-client.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Monitor } from '../system/monitor.ts'
import { type Cell, scheduleOf } from './cell.ts'
import type { Program } from './cluster.ts'
import { blockingSyncs } from './control.ts'
import { Daemons, type Deaths } from './deaths.ts'
import { type Experience, experienceIn, secondsInWrites } from './waits.ts'

const TURN_MS = 50
/** The client writes for this time before the fault, so that heartbeats are frequent. */
const LEAD_MS = 1000
/** The longest wait for the last write, after the fault has healed. */
const HEALING_MS = 60_000

/** The OSD dies this long after the fault's lasting effect has begun. */
const OSD_DEATH_MS = 250
/** Only a fault of this length outlasts the grace of a manager. */
const MANAGER_FAULT_MS = 50_000

export interface Trial extends Experience {
  readonly deaths: Deaths
  /** The seconds that the client has spent in writes while the manager was dead. */
  readonly withoutQuorum: number
}

export interface Roles {
  readonly victims: readonly Monitor[]
  /** The other end of a faulty link. */
  readonly peer: Monitor
  /** The client's first monitor. */
  readonly healthy: Monitor
}

/** The faulty peon is never the tiebreaker of stretch mode, which is the last monitor. */
export const rolesOf = (cluster: Cluster, { victim, kind }: Cell): Roles => {
  const leader = expectDefined(cluster.leader(), 'a leader')
  const peons = cluster.mons.filter((mon) => mon !== leader)
  const peon = (at: number): Monitor => expectDefined(peons[at], 'a peon')
  const victims = { leader: [leader], peon: [peon(1)], all: cluster.mons }[victim]
  // Three monitors have one link between peons, so there the client is at the leader.
  if (kind === 'link' && victim === 'peon') return { victims, peer: peon(0), healthy: peons[2] ?? leader }
  return { victims, peer: peon(1), healthy: peon(0) }
}

/** Returns a function that begins or ends the fault. */
const switchOf = (cluster: Cluster, cell: Cell, program: Program, { victims, peer }: Roles) => {
  const { network, mons } = cluster
  const ms = 1000 * cell.value
  const isFaulty = (index: number): boolean => victims.includes(cluster.mon(index))
  const begin: Record<Cell['kind'], (mon: Monitor) => unknown> = {
    fsync: (mon) =>
      program === 'ours'
        ? (mon.disk.syncMs = ms)
        : (cluster.watchers = [blockingSyncs(({ index }) => (isFaulty(index) ? ms : 0))]),
    'round trip': () => (network.delayMs = (from, to) => (isFaulty(from) || isFaulty(to) ? ms / 2 : 0)),
    loss: (mon) => mons.forEach(({ index }) => network.losePackets(index, mon.index, cell.value / 100)),
    pause: (mon) => mon.stop(),
    outage: (mon) => network.setUnplugged(mon.index, true),
    link: (mon) => cluster.cutPair(mon, peer),
  }
  return (isOn: boolean): void => {
    if (isOn) return void victims.forEach(begin[cell.kind])
    cluster.heal()
    cluster.watchers = []
    network.delayMs = () => 0
    for (const mon of victims) {
      mon.disk.syncMs = 0
      mon.resume()
    }
  }
}

export const endure = async (
  cluster: Cluster,
  cell: Cell,
  program: Program,
  roles: Roles,
): Promise<Trial> => {
  const schedule = scheduleOf(cell)
  const setFault = switchOf(cluster, cell, program, roles)
  const withManagers = schedule.onsetMs + schedule.lastingMs >= MANAGER_FAULT_MS
  const daemons = await Daemons.start(cluster, roles.healthy, withManagers)
  const client = new HuntingClient(cluster, roles.healthy)
  const cancel = cluster.admin.process.scheduler.every(TURN_MS, () => {
    client.turn()
    daemons.turn()
  })
  await cluster.wait(LEAD_MS + cluster.random.below(LEAD_MS))
  const beganMs = cluster.now
  daemons.killManager()
  cluster.loop.after(schedule.onsetMs + OSD_DEATH_MS, () => daemons.killOsd(program))
  for (let period = 0; period < schedule.periods; period++) {
    cluster.note('the fault begins')
    setFault(true)
    await cluster.wait(schedule.onMs)
    cluster.note('the fault ends')
    setFault(false)
    await cluster.wait(schedule.offMs)
  }
  await cluster.waitFor(() => client.writes.at(-1)?.toMs !== Infinity && daemons.isSettled, HEALING_MS)
  cancel()
  client.close()
  const deaths = daemons.end()
  const withoutQuorum = secondsInWrites(client.writes, beganMs, beganMs + 1000 * (deaths.manager ?? 0))
  return { ...experienceIn(client.writes, schedule, beganMs, cluster.now), deaths, withoutQuorum }
}
