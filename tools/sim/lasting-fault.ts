/**
 * Faults that never heal, while an eligible monitor has good links to a majority. After the time that the quorum has to adapt, there may be
 * one election, and clients may wait for the share of the time that `LIMITS` gives.
 */
import assert from 'node:assert/strict'
import { minQuorum } from '#ceph/map/mon-map/rank.ts'
import { stallsOf } from '#monitor/detection/peer/stalls.ts'
import { isEligible } from '#monitor/detection/peer/support.ts'
import { HuntingClient } from './hunting-client.ts'
import type { Cluster } from './system/cluster.ts'

const TURN_MS = 10
/**
 * `lost`: links are cut, or disks hang. `stalling`: a monitor stands still for half of the time. It costs elections until each timeout has
 * grown, and then commits wait for it, as in Ceph.
 */
const LIMITS = {
  lost: { adaptingMs: 10_000, waitedShare: 0.01 },
  stalling: { adaptingMs: 30_000, waitedShare: 0.9 },
}
const RESTART_MS = 400

/** Monitors are given by their indices. A periodic fault lasts `ms`, and returns after the same time. */
export type LastingFault =
  | { readonly kind: 'cut' | 'oneWay' | 'blackHole'; readonly mon: number; readonly peer: number }
  | { readonly kind: 'lossy'; readonly mon: number; readonly share: number }
  | {
      readonly kind: 'flapping' | 'pausing' | 'slowDisk'
      readonly mon: number
      readonly ms: number
    }

export interface Trial {
  readonly faults: readonly LastingFault[]
  /** The monitors that are restarted when the faults begin. */
  readonly restarted?: readonly number[]
  readonly forMs?: number
}

/** Brings the cluster into the state that `fault` has `atMs` after its beginning. */
export const applyFault = (cluster: Cluster, fault: LastingFault, atMs: number): void => {
  const { network, mons } = cluster
  const mon = cluster.mon(fault.mon)
  const phaseMs = 'ms' in fault ? atMs % (2 * fault.ms) : atMs
  const [begins, ends] = [phaseMs === 0, 'ms' in fault && phaseMs === fault.ms]
  switch (fault.kind) {
    case 'cut':
      cluster.cutPair(mon, cluster.mon(fault.peer))
      return
    case 'oneWay':
      network.cutWire(fault.mon, fault.peer)
      return
    case 'blackHole':
      network.dropLargePackets(fault.mon, fault.peer)
      return
    case 'lossy':
      for (const { index } of mons) network.losePackets(index, fault.mon, fault.share)
      return
    case 'flapping':
      if (begins || ends) network.setUnplugged(fault.mon, begins)
      return
    case 'pausing':
      // A monitor that is restarted hangs again as soon as it runs.
      if (begins || atMs === RESTART_MS + TURN_MS) mon.stop()
      if (ends) mon.resume()
      return
    case 'slowDisk':
      mon.disk.syncMs = fault.ms
  }
}

/** Runs a trial on a whole quorum, with a client at each monitor, and asserts the promise. The faults remain. */
export const endure = async (
  cluster: Cluster,
  trial: Trial,
  pass = (ms: number): Promise<void> => cluster.wait(ms),
): Promise<void> => {
  const { faults, restarted = [], forMs = 30_000 } = trial
  const isStalling = faults.some(({ kind }) => kind === 'flapping' || kind === 'pausing')
  const { adaptingMs, waitedShare } = LIMITS[isStalling ? 'stalling' : 'lost']
  // The faults of an earlier trial have lengthened the timeouts.
  const timeoutsMs = cluster.mons.flatMap(({ state }) => stallsOf(state).map(({ timeoutMs }) => timeoutMs))
  const formationMs = adaptingMs + Math.max(0, ...timeoutsMs)
  const clients = cluster.mons.map((mon) => new HuntingClient(cluster, mon))
  const epochs = new Set<number>()
  for (let atMs = -1000; atMs < formationMs + forMs; atMs += TURN_MS) {
    if (atMs === 0) cluster.note(`lasting: ${JSON.stringify(trial)}`)
    for (const mon of restarted.map((index) => cluster.mon(index))) {
      if (atMs === 0) mon.crash()
      if (atMs === RESTART_MS) mon.start()
    }
    if (atMs >= 0) for (const fault of faults) applyFault(cluster, fault, atMs)
    for (const client of clients) client.turn()
    const leader = cluster.leader()
    if (atMs >= formationMs && leader !== undefined) epochs.add(leader.state.quorum.epoch)
    await pass(TURN_MS)
  }
  const waitedMs = clients.map((client) => Math.round(client.waitedMs(cluster.now - forMs)))
  for (const client of clients) client.close()
  const share = waitedMs.reduce((sum, ms) => sum + ms) / (clients.length * forMs)
  assert.ok(
    share <= waitedShare && epochs.size <= 2,
    `QuorumStays: clients waited ${waitedMs.join()} ms, with ${epochs.size} quorums, under ${JSON.stringify(trial)}`,
  )
}

/**
 * Draws faults that spare only one eligible monitor, its links to a majority, and the processes and disks of that majority.
 */
export const drawTrial = ({ mons, random }: Cluster): Trial => {
  const { index: hub } = random.pick(mons.filter(({ state }) => isEligible(state, state.rank)))
  const others = random.shuffled([...mons.keys()].filter((index) => index !== hub))
  const spared = [hub, ...others.slice(0, minQuorum(mons.length) - 1)]
  const chance = random.pick([0, 0.2, 0.5, 1])
  const links = [...mons.keys()]
    .flatMap((a) => [...mons.keys()].filter((b) => a < b).map((b) => random.shuffled([a, b])))
    .filter(
      (ends) => !(ends.includes(hub) && ends.every((end) => spared.includes(end))) && random.chance(chance),
    )
    .map(([mon = 0, peer = 0]) => ({
      kind: random.pick(['cut', 'cut', 'oneWay', 'blackHole'] as const),
      mon,
      peer,
    }))
  const faulty = others.filter((mon) => !spared.includes(mon))
  const stall = { kind: random.pick(['flapping', 'pausing'] as const), ms: random.pick([1500, 2000]) }
  const monitors = random.chance(0.4)
    ? faulty.slice(0, 1).map((mon) => ({ ...stall, mon }))
    : faulty.filter(() => random.chance(0.7)).map((mon) => ({ kind: 'slowDisk', mon, ms: Infinity }) as const)
  const restartChance = random.pick([0, 0, 0.3, 1])
  return {
    faults: [...links, ...monitors],
    restarted: [...mons.keys()].filter(() => random.chance(restartChance)),
  }
}
