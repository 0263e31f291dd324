/** While no client reads, a quorum lets its leases expire and has longer lease rounds. */
import type { Turn } from '../core/turn.ts'
import { roundMs } from './option.ts'

/** The quorum counts as idle this long after the last read request. */
const IDLE_AFTER_MS = 3000

/** Whether no client has read lately, so that no lease is needed. */
export const isIdle = (turn: Turn): boolean => turn.awakeMs - turn.state.lease.lastReadMs >= IDLE_AFTER_MS

/** Whether lease rounds use the longer idle interval, which applies only after a LEASE has announced it to the peons. */
export const areRoundsIdle = (turn: Turn): boolean =>
  isIdle(turn) && turn.state.lease.nextMs === roundMs(turn.state.config.options, true)
