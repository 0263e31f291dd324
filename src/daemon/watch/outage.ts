/** Tells the reader of the status page why its monitor is in no quorum, and what to do. */
import { monOfAddrs } from '#ceph/map/mon-map/rank.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import { isAway } from '#monitor/detection/peer/access.ts'

const majorityOf = ({ monmap }: MonitorState): number => Math.floor(monmap.ranks.length / 2) + 1

const listOf = (names: readonly string[]): string => names.map((name) => `mon.${name}`).join(', ')

/** Whether too few members of this monitor's quorum are reachable, even if it has not left that quorum yet. */
export const hasLostQuorum = (state: MonitorState): boolean =>
  state.quorum.ranks.filter((rank) => !isAway(state.peers, state.monmap.ranks[rank] ?? '')).length <
  majorityOf(state)

/** `members` are those of a quorum without this monitor; empty if it knows none. */
export const adviceFor = (state: MonitorState, members: readonly string[]): readonly string[] => {
  const { config, monmap, monConnections, peers, admission } = state
  if (members.length > 0)
    return [
      `mon.${config.name} is outside the quorum of ${listOf(members)}. Their pages and \`ceph status\` have the cluster’s health.`,
      `If it does not join them, \`ceph daemon mon.${config.name} mon_status\` and its log say why.`,
    ]
  if (admission.blocked !== undefined) return [admission.blocked.message]
  const connected = new Set([...monConnections.values()].map(({ addrs }) => monOfAddrs(monmap, addrs)?.name))
  const missing = monmap.ranks.filter(
    (name) => name !== config.name && (isAway(peers, name) || !connected.has(name)),
  )
  const neededCount = majorityOf(state) - (monmap.ranks.length - missing.length)
  if (neededCount <= 0)
    return [
      'Enough monitors are connected for an election. If it does not end, check their logs, disks and links.',
    ]
  return [
    `A quorum needs ${majorityOf(state)} of ${monmap.ranks.length} monitors, and mon.${config.name} cannot reach ${listOf(missing)}.`,
    `Start ${neededCount} of them, or repair the network. If they run, they may have a quorum that this monitor cannot see.`,
    'Only if they are lost for good, use `monclave recover`.',
  ]
}
