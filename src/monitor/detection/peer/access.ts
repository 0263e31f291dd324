/** Reads and updates the state of state.ts within that of the monitor. */
import { isDown, NEW_LINK } from '#consensus/detector/link.ts'
import type { Clock } from '#consensus/detector/stall.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import type { PeerLink, PeerState } from './state.ts'

const NO_LINK: PeerLink = { ...NEW_LINK, isUnsupported: false, sentMs: -Infinity }

export const clockOf = ({ config }: MonitorState, awakeMs: number): Clock => ({
  nowMs: awakeMs,
  recentMs: config.options.ms('monclave_probation_max'),
  voteMs: config.options.ms('mon_election_timeout'),
})

export const updatePeers = (turn: Turn<'peer'>, patch: Partial<PeerState>): void =>
  turn.update({ peers: { ...turn.state.peers, ...patch } })

export const linkTo = ({ peers, monmap }: MonitorState, rank: number): PeerLink =>
  peers.links.get(monmap.ranks[rank] ?? '') ?? NO_LINK

export const updateLink = (turn: Turn<'peer'>, rank: number, patch: Partial<PeerLink>): void => {
  const { state } = turn
  const name = state.monmap.ranks[rank]
  if (name !== undefined)
    updatePeers(turn, { links: new Map(state.peers.links).set(name, { ...linkTo(state, rank), ...patch }) })
}

export const peerRanks = ({ monmap, rank }: MonitorState): readonly number[] =>
  monmap.ranks.map((_, other) => other).filter((other) => other !== rank)

/** Whether the monitor `name` is silent or refuses connections. */
export const isAway = ({ links }: PeerState, name: string): boolean => isDown(links.get(name) ?? NO_LINK)

/** Whether this monitor stays out of elections, because the others have a better majority without it. */
export const isWithdrawn = ({ peers }: MonitorState): boolean => peers.mode === 'withdrawn'
