/** The failure detector's part of a monitor's state, which the models of store syncs and followers supply. */
import { expectDefined } from '../../src/base/assert.ts'
import type { Heartbeat } from '../../src/codec/type/heartbeat.ts'
import type { MonitorState } from '../../src/monitor/core/state.ts'
import { NO_LINK } from '../../src/monitor/detection/peer/access.ts'
import { GRADE } from '../../src/pre-vote/plan.ts'

/** The report of a monitor that has good links, no plan, and this quorum. */
export const reportOf = ({ monmap }: MonitorState, quorum: readonly number[]): Heartbeat['report'] => ({
  monmapEpoch: monmap.epoch,
  names: monmap.ranks,
  isEnabled: true,
  grades: monmap.ranks.map(() => GRADE.good),
  faults: monmap.ranks.map(() => ''),
  suspects: [],
  isComplete: true,
  reach: monmap.ranks.map(() => GRADE.good),
  offer: null,
  plan: null,
  isLeader: false,
  isSyncing: false,
  isWithdrawn: false,
  abstains: false,
  quorum,
  quorumEpoch: 0,
})

/** The state after a heartbeat with these fields has arrived from `rank`, at `awakeMs`. */
export const withHeartbeat = (
  state: MonitorState,
  rank: number,
  awakeMs: number,
  fields: Partial<Heartbeat> & Pick<Heartbeat, 'report'>,
): MonitorState => {
  const times = { startedMs: 0, sentMs: 0, echoMs: 0, heldMs: 0, lagMs: 0, slackMs: 0 }
  const heartbeat = { _tag: 'Heartbeat', status: 'up', roundsLeft: 0, ...times, ...fields } as const
  const link = { ...NO_LINK, status: 'up', receivedMs: awakeMs, heartbeat } as const
  const links = new Map(state.peers.links).set(expectDefined(state.monmap.ranks[rank], 'a peer'), link)
  return { ...state, peers: { ...state.peers, links } }
}

export const withPreVoteMode = (state: MonitorState, mode: MonitorState['peers']['mode']): MonitorState => ({
  ...state,
  peers: { ...state.peers, mode },
})
