/**
 * Watches this monitor's disk (detector/disk.ts), and sends its status while that is not `well`. Each peer then tests its own disk, because
 * an idle peer would not notice that its disk hangs too.
 */
import { withEntry, withoutEntry } from '../../../base/ordered.ts'
import type { DiskStatus } from '../../../codec/type/peer-message.ts'
import { afterDiskRound, afterSync } from '../../../detector/disk.ts'
import { isRunning } from '../../../detector/probation.ts'
import { DISK } from '../../../detector/tuning.ts'
import { describeDisk } from '../../../service/health/slow-disk.ts'
import { erase } from '../../../store/transaction.ts'
import { sendPeerMessage } from '../../core/peer-message.ts'
import { programOf } from '../peer/support.ts'
import { reviewPace } from '../peer/pace.ts'
import type { Turn } from '../../core/turn.ts'
import { clockOf, isWithdrawn, peerRanks, updatePeers } from '../peer/access.ts'

/** Called at the end of each step: keeps the timer running while a sync is in progress or the disk is not well. */
export const watchDisk = (turn: Turn<'peer'>): void => {
  const { peers, writes } = turn.state
  if (peers.isDiskWatched || (peers.disk.status === 'well' && !writes.some(({ durable }) => durable))) return
  updatePeers(turn, { isDiskWatched: true })
  turn.emit({ _tag: 'StartTimer', timer: 'disk', ms: peers.pace.roundMs })
}

export const runDiskRound = (turn: Turn<'peer'>): void => {
  reviewPace(turn)
  const { state, awakeMs } = turn
  const { peers, writes, sync, config, phase } = state
  const disk = afterDiskRound(clockOf(state, awakeMs), peers.pace, peers.disk, {
    sinceMs: writes.find(({ durable }) => durable)?.sinceMs,
    // The syncs of a full store sync are long on any disk.
    mayLeave: peers.report?.isEnabled === true && sync.requester?.full !== true,
    isWithdrawn: isWithdrawn(state),
  })
  updatePeers(turn, { disk, isDiskWatched: false })
  const { status, isStalling, stalledMs } = disk
  if (status === 'well' && peers.disk.status === 'well') return
  recordStatus(turn, config.name, status)
  for (const rank of state.rank < 0 ? [] : peerRanks(state))
    if (programOf(state, rank) !== 'ceph') sendPeerMessage(turn, rank, { _tag: 'DiskStatus', status })
  turn.defer({ _tag: 'ReviewLinks' })
  const needsTest =
    status === 'withdrawn' ||
    (status === 'suspect' && phase === 'probing') ||
    (isStalling && awakeMs - stalledMs >= DISK.testMs)
  // Each request of a store sync would wait for the test.
  if (needsTest && sync.requester === undefined) testDisk(turn)
}

/** Records the end of a durable write that was issued at `sinceMs`. */
export const recordSync = (turn: Turn<'peer'>, sinceMs: number): void => {
  const { pace, disk } = turn.state.peers
  updatePeers(turn, { disk: afterSync(clockOf(turn.state, turn.awakeMs), pace, disk, sinceMs) })
}

/** Starts a durable write that changes nothing, unless another one is in progress. */
const testDisk = (turn: Turn): void => {
  if (!turn.state.writes.some(({ durable }) => durable)) turn.write([erase('monitor', 'disk_test')], true)
}

/** Tests a doubtful disk before a sync of recent values, so that a monitor which is still slow withdraws before it slows the quorum. */
export const testDiskBeforeSync = (turn: Turn): void => {
  const { status, probation } = turn.state.peers.disk
  if (status !== 'well' && !isRunning(clockOf(turn.state, turn.awakeMs), probation)) testDisk(turn)
}

const recordStatus = (turn: Turn<'peer'>, name: string, status: DiskStatus): void => {
  const { slowDisks: slow } = turn.state.peers
  if (status === 'suspect') return
  if (status !== (slow.get(name)?.status ?? 'well')) turn.log(0, `mon.${name} ${describeDisk(status)}`)
  const slowDisks =
    status === 'well' ? withoutEntry(slow, name) : withEntry(slow, name, { status, heardMs: turn.awakeMs })
  updatePeers(turn, { slowDisks })
}

export const handleDiskStatus = (turn: Turn<'peer'>, from: number, status: DiskStatus): void => {
  recordStatus(turn, turn.state.monmap.ranks[from] ?? '', status)
  if (status !== 'well' && status !== 'withdrawn' && turn.state.peers.disk.status === 'well') testDisk(turn)
}

/** Removes the status of monitors whose last report has expired. */
export const expireDiskReports = (turn: Turn<'peer'>): void => {
  const { slowDisks } = turn.state.peers
  const unexpired = [...slowDisks].filter(([, { heardMs }]) => turn.awakeMs - heardMs < DISK.reportMs)
  if (unexpired.length < slowDisks.size) updatePeers(turn, { slowDisks: new Map(unexpired) })
}
