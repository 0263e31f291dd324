import { decodeUtime, encodeUtime, type Utime } from '../codec/type/utime.ts'
import { messageCodec } from './codec.ts'

/** Wire constants. Source: ceph src/messages/MMonPing.h OP_*. */
export const MON_PING_OP = { PING: 1, PING_REPLY: 2 } as const

/**
 * Heartbeat between monitors, with the sender's connection scores for all monitors.
 *
 * Grammar: u8 op, utime stamp, blob tracker, u32 padding length, padding.
 * Source: ceph src/messages/MMonPing.h.
 */
export interface MMonPing {
  readonly _tag: 'MMonPing'
  /** See MON_PING_OP. */
  readonly op: number
  /** The sender's clock; the reply repeats it. */
  readonly stamp: Utime
  /** An encoded ConnectionTracker. */
  readonly tracker: Buffer
  /** Zeros with which Ceph can fill jumbo frames, or a PeerMessage; absent when empty. */
  readonly padding?: Buffer
}

const NO_PADDING = Buffer.alloc(0)

export const MMonPing = messageCodec<MMonPing>({
  name: 'MMonPing',
  type: 140,
  version: 1,
  decode: (r) => {
    const ping: MMonPing = {
      _tag: 'MMonPing',
      op: r.u8(),
      stamp: decodeUtime(r),
      tracker: r.blob(),
    }
    const padding = r.blob()
    return padding.length === 0 ? ping : { ...ping, padding }
  },
  encode: (w, m) => {
    w.u8(m.op)
    encodeUtime(w, m.stamp)
    w.blob(m.tracker)
    w.blob(m.padding ?? NO_PADDING)
  },
})
