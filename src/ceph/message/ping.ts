import { messageCodec } from './codec.ts'

/**
 * Checks whether the monitor is alive; the reply is an MPing with a JSON report of health and state.
 *
 * Grammar: nothing in the request; string in the reply.
 * Source: ceph src/messages/MPing.h; src/mon/Monitor.cc Monitor::handle_ping.
 */
export interface MPing {
  readonly _tag: 'MPing'
  /** The report; undefined in the request. */
  readonly report: string | undefined
}

// Ceph sets the reply's payload directly, without the encoder that fills in a compat version.
const COMPAT_UNSET = 0

export const MPing = messageCodec<MPing>({
  name: 'MPing',
  type: 2,
  version: 1,
  compat: COMPAT_UNSET,
  decode: (r) => ({ _tag: 'MPing', report: r.remaining === 0 ? undefined : r.string() }),
  encode: (w, m) => {
    if (m.report !== undefined) w.string(m.report)
  },
})
