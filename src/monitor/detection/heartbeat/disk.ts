/** Watches this monitor's disk (consensus/detector/disk.ts). Its report announces the stalls, and whether the disk hangs. */
import { afterDiskRound, afterSync } from '#consensus/detector/disk.ts'
import type { MonitorState } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { clockOf, updatePeers } from '../peer/access.ts'
import { reviewPace } from '../peer/pace.ts'
import { seenByAll } from '../peer/stalls.ts'
import { reportsOf } from '../peer/support.ts'
import { hurry } from './round.ts'

/** When the oldest durable write in progress was issued. Those of a full store sync are long on any disk, and are not watched. */
const pendingSinceMs = ({ writes, sync }: MonitorState): number | undefined =>
  sync.requester?.full === true ? undefined : writes.find(({ durable }) => durable)?.sinceMs

/** Called at the end of each step: keeps the timer running while an fsync is in progress. */
export const watchDisk = (turn: Turn<'peer'>): void => {
  const { peers } = turn.state
  if (peers.isDiskWatched || pendingSinceMs(turn.state) === undefined) return
  updatePeers(turn, { isDiskWatched: true })
  turn.emit({ _tag: 'StartTimer', timer: 'disk', ms: peers.pace.roundMs })
}

export const runDiskRound = (turn: Turn<'peer'>): void => {
  reviewPace(turn)
  updatePeers(turn, { isDiskWatched: false })
  const { state, awakeMs } = turn
  const { pace, disk: last } = state.peers
  const sinceMs = pendingSinceMs(state)
  if (sinceMs === undefined) return
  const otherStallMs = seenByAll(reportsOf(state), state.rank).longestMs
  const disk = afterDiskRound(clockOf(state, awakeMs), pace, last, { sinceMs, otherStallMs })
  updatePeers(turn, { disk })
  // Other messages wait for the fsync, so only heartbeats show a peer of another version that this monitor runs.
  if (disk.waitedMs > pace.roundMs) hurry(turn)
  if (disk.hangs === last.hangs) return
  turn.log(0, `the disk hangs: an fsync has lasted for ${Math.round(disk.waitedMs)} ms`)
  turn.defer({ _tag: 'ReviewLinks' })
}

/** Records the end of a durable write that was issued at `sinceMs`. */
export const recordSync = (turn: Turn<'peer'>, sinceMs: number): void => {
  const { pace, disk: last } = turn.state.peers
  const disk = afterSync(clockOf(turn.state, turn.awakeMs), pace, last, sinceMs)
  updatePeers(turn, { disk })
  if (last.hangs) turn.log(0, 'the disk answers again')
  if (disk.stalls !== last.stalls) turn.defer({ _tag: 'ReviewLinks' })
}
