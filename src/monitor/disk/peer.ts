/**
 * The disk status that monitors exchange. A monitor whose status is not `well` sends it twice per second. Each peer then tests its
 * own disk, because an idle peer would not notice that its disk hangs too. The result is in its heartbeats, and in DiskIsFast for
 * earlier versions.
 */
import { withEntry, withoutEntry } from '../../base/ordered.ts'
import type { DiskStatus } from '../../codec/type/peer-message.ts'
import { describeDisk } from '../../service/health/slow-disk.ts'
import { erase } from '../../store/transaction.ts'
import { markPeerAlive, handlePeerLeft } from '../liveness/failure-detector.ts'
import { sendPeerMessage } from '../quorum/peer-message.ts'
import { isCephMon } from '../release.ts'
import type { Turn } from '../turn.ts'
import type { DiskLatency } from './state.ts'

/** An fsync that takes less than this is fast. */
export const FAST_SYNC_MS = 500
/** A peer's report about its disk is valid for this long. */
const REPORT_VALID_MS = 3000

export const updateDisk = (turn: Turn<'disk'>, patch: Partial<DiskLatency>): void =>
  turn.update({ diskLatency: { ...turn.state.diskLatency, ...patch } })

/** Starts a durable write that changes nothing, unless another one is in progress. */
export const testDisk = (turn: Turn): void => {
  if (!turn.state.writes.some(({ durable }) => durable)) turn.write([erase('monitor', 'disk_test')], true)
}

/**
 * Tests a slow disk before a sync of recent Paxos values. The sync waits for the test, so a monitor that is still slow withdraws instead.
 */
export const testDiskBeforeSync = (turn: Turn): void => {
  if (turn.state.diskLatency.status !== 'well') testDisk(turn)
}

export const broadcastStatus = (turn: Turn<'disk'>): void => {
  const { monmap, config, rank: ownRank, diskLatency } = turn.state
  const { status } = diskLatency
  updateDisk(turn, { statusSentMs: turn.awakeMs })
  recordStatus(turn, config.name, status)
  if (ownRank < 0) return
  for (const [rank, name] of monmap.ranks.entries())
    if (rank !== ownRank && !isCephMon(turn.state, name))
      sendPeerMessage(turn, rank, { _tag: 'DiskStatus', status })
}

const recordStatus = (turn: Turn<'disk'>, name: string, status: DiskStatus): void => {
  const { slow } = turn.state.diskLatency
  if (status === 'suspect') return
  if (status !== (slow.get(name)?.status ?? 'well')) turn.log(0, `mon.${name} ${describeDisk(status)}`)
  updateDisk(turn, {
    slow:
      status === 'well' ? withoutEntry(slow, name) : withEntry(slow, name, { status, heardMs: turn.awakeMs }),
  })
}

export const handleDiskStatus = (turn: Turn<'disk' | 'liveness'>, from: number, status: DiskStatus): void => {
  const name = turn.state.monmap.ranks[from] ?? ''
  recordStatus(turn, name, status)
  if (status === 'withdrawn') handlePeerLeft(turn, from, describeDisk(status))
  else markPeerAlive(turn, from)
  if (status === 'well') return
  const { requesters } = turn.state.diskLatency
  updateDisk(turn, {
    requesters: new Set(requesters).add(name),
  })
  if (turn.state.diskLatency.status === 'well') testDisk(turn)
}

/** Records that a durable write took `tookMs`. If it was fast, replies to the peers that are waiting for a disk test. */
export const handleDurableWriteDone = (turn: Turn<'disk'>, tookMs: number): void => {
  const { diskLatency, monmap, quorum } = turn.state
  const { requesters, status } = diskLatency
  if (requesters.size === 0 && status === 'well') return
  updateDisk(turn, { requesters: new Set(), lastSyncMs: tookMs })
  if (tookMs >= FAST_SYNC_MS || status === 'slow' || status === 'withdrawn') return
  for (const [rank, name] of monmap.ranks.entries())
    if (requesters.has(name))
      sendPeerMessage(turn, rank, { _tag: 'DiskIsFast', hasQuorum: quorum.ranks.length > 0 })
}

/** Removes the status of monitors whose last report has expired. */
export const expireDiskReports = (turn: Turn<'disk'>): void => {
  const { slow } = turn.state.diskLatency
  const unexpired = [...slow].filter(([, { heardMs }]) => turn.awakeMs - heardMs < REPORT_VALID_MS)
  if (unexpired.length < slow.size) updateDisk(turn, { slow: new Map(unexpired) })
}
