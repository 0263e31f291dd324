/**
 * The probes of a monitor that looks for a quorum. Each peer replies with its monmap and its quorum.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::bootstrap.
 */
import { printAddrvec, sameAddr, sameAddrvec, type EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import { PROBE_OP, type MMonProbe } from '#ceph/message/mon-probe.ts'
import { effectiveMonmap } from '#monitor/core/peer-address.ts'
import { ownRelease } from '#monitor/core/release.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { storedMonmap } from '#service/monmap/stored-map.ts'
import { readHistory } from '../admission/history.ts'
import { abstains } from '../admission/marker.ts'
import { storeInfoOf } from '../admission/store-info.ts'
import { isMoving, MOVED_MARKER } from '../monmap/move.ts'
import { sendToAddrs, sendToRank } from '../peer.ts'

const NO_BYTES = Buffer.alloc(0)

export const newProbe = (fsid: string, name: string, release: number): MMonProbe => ({
  _tag: 'MMonProbe',
  fsid,
  op: PROBE_OP.PROBE,
  name,
  quorum: new Set(),
  monmapBytes: NO_BYTES,
  hasEverJoined: true,
  paxosFirstVersion: 0n,
  paxosLastVersion: 0n,
  requiredFeatures: 0n,
  release,
  leader: -1,
})

export const probeMessage = ({ state }: Turn, op: number, fields: Partial<MMonProbe> = {}): MMonProbe => ({
  ...newProbe(state.config.fsid, state.config.name, ownRelease(state).release),
  op,
  hasEverJoined: state.hasEverJoined,
  // Lets the peer work out how much data this monitor is missing; see sync/missing-values.ts.
  ...(op === PROBE_OP.PROBE ? { paxosLastVersion: state.paxos.stored.lastCommitted } : {}),
  ...(op === PROBE_OP.PROBE && isMoving(state) ? { monmapBytes: MOVED_MARKER } : {}),
  storeInfo: storeInfoOf(state),
  ...fields,
})

/**
 * Probes the monitors of the monmap. A member of the cluster looks elsewhere only after a timeout: at the monitors that have probed it,
 * and at the addresses of mon_host, because all monitors may have moved while it was down.
 *
 * Differs (accepts): A monitor that finds no quorum also probes the addresses in `mon_host`, except those that `--inject-monmap` has
 * removed, and follows a monitor there if their histories agree. Ceph's uses these addresses only for the first monmap.
 */
export const probePeers = (turn: Turn): void => {
  const { state } = turn
  const { monmap, rank, extraProbePeers, hasProbeTimedOut, hasEverJoined } = state
  // Probes wait for the disk, so they would pile up for as long as it hangs.
  if (state.peers.disk.hangs) return
  const message = probeMessage(turn, PROBE_OP.PROBE)
  for (const peer of monmap.ranks.keys()) if (peer !== rank) sendToRank(turn, peer, message)
  if (hasEverJoined && !hasProbeTimedOut && !isMoving(state)) return
  const hosts = hasProbeTimedOut || wouldCreateCluster(turn) || isMoving(state) ? otherHosts(turn) : []
  // A store that has lost writes may have a monmap without any of the current members, which keep connecting to it.
  const connected = abstains(state) ? [...state.monConnections.values()].map(({ addrs }) => addrs) : []
  const targets = new Map([
    ...[
      ...withoutAbandoned(turn, hosts),
      ...connected.filter((addrs) => monOfAddrs(monmap, addrs) === undefined),
    ].map((addrs) => [printAddrvec(addrs), addrs] as const),
    ...extraProbePeers,
  ])
  for (const addrs of targets.values())
    if (!sameAddrvec(addrs, turn.state.config.addrs)) sendToAddrs(turn, addrs, message)
}

/**
 * A clone's mon_host may still list the original monitors. If those are Ceph's, a probe would make them adopt the clone's monmap.
 * Source: ceph src/mon/Monitor.cc handle_probe_probe (extra_probe_peers), handle_probe_reply.
 */
const withoutAbandoned = ({ state }: Turn, hosts: readonly EntityAddrvec[]): readonly EntityAddrvec[] => {
  if (hosts.length === 0 || isMoving(state)) return hosts
  const replacedMap = storedMonmap(state.store, readHistory(state.store).injectedEpoch - 1)
  return hosts.filter((addrs) => replacedMap === undefined || monOfAddrs(replacedMap, addrs) === undefined)
}

/** Whether this monitor is alone in its first monmap, and so would create a cluster. */
const wouldCreateCluster = ({ state: { monmap, config, hasEverJoined } }: Turn): boolean =>
  monmap.epoch === 0 && !hasEverJoined && monmap.ranks.length === 1 && monmap.mons.has(config.name)

/**
 * Whether a monitor that would create a cluster must probe other addresses first. A cluster with this fsid may already run there, and
 * a second cluster would attract that cluster's clients. If no reply arrives in time, the monitor creates the cluster.
 *
 * Differs (safe): A monitor that is alone in its first monmap probes the other addresses in `mon_host` for an existing cluster
 *          before it creates one. Ceph's monitor creates one at once.
 */
export const mustProbeFirst = (turn: Turn): boolean =>
  wouldCreateCluster(turn) &&
  !turn.state.hasProbeTimedOut &&
  (otherHosts(turn).length > 0 || turn.state.extraProbePeers.size > 0)

/** The addresses of mon_host that are neither in the monmap nor this monitor's. */
export const otherHosts = ({ state }: Turn): readonly EntityAddrvec[] =>
  state.config.hosts.filter(
    (addrs) =>
      monOfAddrs(effectiveMonmap(state), addrs) === undefined &&
      !addrs.some((addr) => state.config.addrs.some((own) => sameAddr(own, addr))),
  )
