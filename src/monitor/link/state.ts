/** This monitor's links to its peers, and its part in the pre-vote. Units: milliseconds; times are `awakeMs`. */
import type { Heartbeat, LinkReport } from '../../codec/type/heartbeat.ts'
import type { PreVoteMode } from '../../pre-vote/machine.ts'
import type { MonitorState } from '../state.ts'
import type { Turn } from '../turn.ts'
import type { Probation } from './probation.ts'

/** The interval between heartbeats. Waits are counted in these rounds, so that a pause of this process counts as one round. */
export const ROUND_MS = 200

export interface Outage {
  readonly beganMs: number
  /** Whether the peer was in this monitor's quorum when the outage began. */
  readonly wasMember: boolean
}

export interface Link {
  /** `up`: the peer echoes this monitor's heartbeats. `unknown`: it has not had the time for that yet. */
  readonly status: Heartbeat['status']
  readonly isRefused: boolean
  /** Whether the peer has replied to a heartbeat as to an ordinary ping. */
  readonly isUnsupported: boolean
  /** Rounds since the last new echo. */
  readonly silentRounds: number
  /** The peer's last heartbeat, and when it arrived. */
  readonly heartbeat: Heartbeat | undefined
  readonly receivedMs: number
  readonly sentMs: number
  /** The process that sent the last new echo; undefined if the link was never up. */
  readonly peerStartedMs: number | undefined
  readonly minRoundTripMs: number
  /** The outage in progress. */
  readonly outage: Outage | undefined
  /** A leaky bucket of the delays of heartbeats: when it will be empty. */
  readonly delaysDrainedMs: number
  /** How many more segments were lost than is tolerated, and when that was last above the level of suspicion. */
  readonly excessLosses: number
  readonly lossyMs: number
  /** The last probation for each cause. */
  readonly probations: readonly Probation[]
}

const NEW_LINK: Link = {
  status: 'unknown',
  isRefused: false,
  isUnsupported: false,
  silentRounds: 0,
  heartbeat: undefined,
  receivedMs: -Infinity,
  sentMs: -Infinity,
  peerStartedMs: undefined,
  minRoundTripMs: Infinity,
  outage: undefined,
  delaysDrainedMs: 0,
  excessLosses: 0,
  lossyMs: -Infinity,
  probations: [],
}

export interface LinkState {
  /** By the peer's name. */
  readonly peers: ReadonlyMap<string, Link>
  /** For how many more rounds heartbeats are sent; 0 in a healthy quorum. */
  readonly roundsLeft: number
  readonly roundDueMs: number
  /** The recent maxima of a round's lateness, and of a received message's transfer time. */
  readonly lagMs: number
  readonly transferMs: number
  /** This monitor's own report; undefined while it sends no heartbeats. */
  readonly report: LinkReport | undefined
  /** Whether the timer `report` is running. */
  readonly isReportDue: boolean
  readonly mode: PreVoteMode
  readonly withdrawnRounds: number
  /** When this monitor last closed the sessions of its clients. */
  readonly clientsMovedMs: number
  /** For how many rounds a majority has supported this monitor's offer. */
  readonly supportedRounds: number
  /** For how many rounds this monitor has been outside a quorum, and for how many of them a plan has restricted its elections. */
  readonly roundsWithoutQuorum: number
  readonly restrictedRounds: number
  /** When this monitor gave up the pre-vote, because it led to no quorum. */
  readonly suspendedMs: number | undefined
  /** `postponed`: a probe reply would have led to a sync or an election. `rejected`: a peer has refused an election message in this round. */
  readonly join: 'free' | 'postponed' | 'rejected'
}

export const NO_LINKS: LinkState = {
  peers: new Map(),
  roundsLeft: 0,
  roundDueMs: 0,
  lagMs: 0,
  transferMs: 0,
  report: undefined,
  isReportDue: false,
  mode: 'open',
  withdrawnRounds: 0,
  clientsMovedMs: -Infinity,
  supportedRounds: 0,
  roundsWithoutQuorum: 0,
  restrictedRounds: 0,
  suspendedMs: undefined,
  join: 'free',
}

export const updateLinks = (turn: Turn<'link'>, patch: Partial<LinkState>): void =>
  turn.update({ links: { ...turn.state.links, ...patch } })

export const linkTo = ({ links, monmap }: MonitorState, rank: number): Link =>
  links.peers.get(monmap.ranks[rank] ?? '') ?? NEW_LINK

export const updateLink = (turn: Turn<'link'>, rank: number, patch: Partial<Link>): void => {
  const { state } = turn
  const name = state.monmap.ranks[rank]
  if (name !== undefined)
    updateLinks(turn, { peers: new Map(state.links.peers).set(name, { ...linkTo(state, rank), ...patch }) })
}

export const peerRanks = ({ monmap, rank }: MonitorState): readonly number[] =>
  [...monmap.ranks.keys()].filter((other) => other !== rank)

/** Whether this monitor stays out of elections, because the others have a better majority without it. */
export const isWithdrawn = ({ links }: MonitorState): boolean => links.mode === 'withdrawn'
