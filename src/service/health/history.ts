/** MON_HISTORY_DIFFERS: running monitors with this cluster's fsid and key are refused; see monitor/quorum/admission/refusal.ts. */
import { type EntityAddrvec, printAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH, type HealthCheck } from '#ceph/codec/type/health.ts'
import type { OptionsView } from '#ceph/config/view.ts'
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { Context } from '../contract.ts'

export interface RefusedPeer {
  readonly name: string
  readonly addrs: EntityAddrvec
  readonly difference: 'values' | 'monmap' | 'refusal'
  /** Whether its last message showed that it is in a quorum. */
  readonly isInQuorum?: boolean
  /** Whether this process had admitted it before. */
  readonly wasAdmitted?: boolean
  /** The `steadyMs` of its last message. */
  readonly heardMs: number
}

/** By addresses. */
export type RefusedPeers = ReadonlyMap<string, RefusedPeer>

const SILENT_PERIODS_MAX = 3

/** Whether a peer that was last heard at `heardMs` counts as running. Depending on the phase, one of these timers repeats the probes. */
export const isRecent = (heardMs: number, steadyMs: number, options: OptionsView): boolean =>
  steadyMs - heardMs <
  SILENT_PERIODS_MAX *
    Math.max(
      options.ms('mon_tick_interval'),
      options.ms('mon_probe_timeout'),
      options.ms('mon_election_timeout'),
    )

const DIFFERENCES = {
  values: 'it has committed other values for the same Paxos versions',
  monmap: 'its monmap was not committed by this cluster',
  refusal: 'it does not accept the monmap of this cluster',
}

export const describeRefusal = ({ name, addrs, difference }: RefusedPeer): string =>
  `mon.${name} at ${printAddrvec(addrs)} has another history and is refused: ${DIFFERENCES[difference]}`

const REMEDY =
  'a store was cloned, rolled back or given another monmap, and each side may have writes that the other lacks: ' +
  'stop a refused member, move its data directory aside and recreate it; isolate a clone from this network'

type Checks = readonly (readonly [code: string, check: HealthCheck])[]

const checksOf = (
  { steadyMs, options, monmap }: Context,
  refused: readonly RefusedPeer[],
  detailOf: (peers: readonly RefusedPeer[]) => readonly string[],
): Checks => {
  const peers = refused.filter(({ heardMs }) => isRecent(heardMs, steadyMs, options))
  if (peers.length === 0) return []
  const severity = peers.some(({ addrs }) => monOfAddrs(monmap, addrs) !== undefined)
    ? HEALTH.ERR
    : HEALTH.WARN
  const names = peers.map(({ name }) => `mon.${name}`).sort()
  const summary = `${names.join(', ')} ${peers.length === 1 ? 'has' : 'have'} another history than the quorum`
  return [
    ['MON_HISTORY_DIFFERS', { severity, summary, detail: detailOf(peers), count: BigInt(peers.length) }],
  ]
}

/** The peers that the leader refuses. */
export const historyHealth = (context: Context): Checks =>
  checksOf(context, [...context.refusedPeers.values()], (peers) => [
    ...peers.map(describeRefusal).sort(),
    REMEDY,
  ])

/** The peers that a peon refuses. The leader probes the monitors of the monmap itself, but may never hear of others. */
export const peonHistoryHealth = (context: Context): Checks => {
  const { refusedPeers, monmap, quorum, self } = context
  if (refusedPeers.size === 0 || quorum.leader === self.rank) return []
  const outsiders = [...refusedPeers.values()].filter(({ addrs }) => monOfAddrs(monmap, addrs) === undefined)
  return checksOf(context, outsiders, (peers) =>
    peers
      .map(
        (peer) =>
          `mon.${self.name} reports: ${describeRefusal(peer)}; stop it, or isolate it from this network`,
      )
      .sort(),
  )
}
