/** How late this monitor and its peers handle events. A late message is no fault of its link if the load of the monitors explains it. */
import { minQuorum } from '../../map/mon-map/rank.ts'
import { isOverloaded, maxBusyMs } from '../liveness/overload.ts'
import type { Turn } from '../turn.ts'
import { linkTo, peerRanks, updateLinks } from './state.ts'

/** A round that is late shows only a part of the pauses of its process. Longer pauses of a single monitor are a fault. */
const OWN_LAG = { factor: 3, slackMsMax: 400 }
/** If the rounds of a majority are later than `msMin`, all monitors are short of CPU time. */
const COMMON_LAG = { factor: 20, msMin: 80 }
const LAG_MS_MAX = 600
/** Heartbeats wait behind messages of at least this size, which are assumed to take a millisecond per kilobyte. */
const BULK = { bytesMin: 32 << 10, bytesPerMs: 1000 }
const SLACK_MS_MAX = 10_000
/** Per round. */
const DECAY = 0.9

const latenessMs = ({ awakeMs, state }: Turn): number =>
  Math.min(awakeMs - state.links.roundDueMs, LAG_MS_MAX)

/** Called at the beginning of each round. */
export const measureLag = (turn: Turn<'link'>): void => {
  const { lagMs, transferMs } = turn.state.links
  updateLinks(turn, { lagMs: Math.max(DECAY * lagMs, latenessMs(turn)), transferMs: DECAY * transferMs })
}

export const recordReceivedBytes = (turn: Turn<'link'>, bytes: number): void => {
  if (bytes < BULK.bytesMin) return
  const transferMs = Math.min(bytes / BULK.bytesPerMs, SLACK_MS_MAX)
  updateLinks(turn, { transferMs: Math.max(turn.state.links.transferMs, transferMs) })
}

/** How long any monitor may pause, because a majority lags. A minority cannot raise it. */
export const commonSlackMs = ({ state }: Turn): number => {
  if (state.links.roundsLeft === 0) return 0
  const peerLagsMs = peerRanks(state)
    .map((rank) => linkTo(state, rank))
    .map(({ status, heartbeat }) => (status === 'down' ? 0 : (heartbeat?.lagMs ?? 0)))
  const lagsMs = [state.links.lagMs, ...peerLagsMs].sort((a, b) => b - a)
  return COMMON_LAG.factor * Math.max(0, (lagsMs[minQuorum(lagsMs.length) - 1] ?? 0) - COMMON_LAG.msMin)
}

/** How much delay this monitor's own load explains. A leader has more work than its peons. */
export const ownSlackMs = (turn: Turn): number => {
  if (isOverloaded(turn)) return SLACK_MS_MAX
  const { lagMs, transferMs } = turn.state.links
  const pauseMs = Math.min(
    OWN_LAG.factor * Math.max(lagMs, latenessMs(turn)),
    OWN_LAG.slackMsMax + maxBusyMs(turn),
  )
  return Math.max(pauseMs, transferMs)
}
