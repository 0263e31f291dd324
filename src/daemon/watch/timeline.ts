/** Elections and proposals, as monitors report them to each other and to the status page. */
import * as t from 'io-ts'

const MaybeMs = t.union([t.number, t.undefined])

export const Election = t.readonly(
  t.type({
    /** Milliseconds since 1970. */
    atMs: t.number,
    epoch: t.number,
    leader: t.string,
    members: t.readonlyArray(t.string),
    /** Why the previous quorum ended, as this monitor saw it. */
    why: t.string,
    /** True if another monitor called the election. `why` then only names that monitor, whose own report has the cause. */
    isHearsay: t.boolean,
    /** How long this monitor was out of quorum, or hung before that. */
    tookMs: t.number,
    /** True if `tookMs` counts from the monitor's start, so that the outage may have been longer. Earlier versions omit it. */
    isSinceStart: t.union([t.boolean, t.undefined]),
    /** The epoch of the quorum whose end `why` explains; undefined after a start. Earlier versions omit it. */
    leftEpoch: t.union([t.number, t.undefined]),
  }),
)

export const Proposal = t.readonly(
  t.type({
    /** The time of the commit, in ms since 1970. */
    atMs: t.number,
    version: t.number,
    services: t.readonlyArray(t.string),
    bytes: t.number,
    /** Time from the arrival of the oldest request at the leader to BEGIN; undefined on a peon, or if no request was waiting. */
    queueMs: MaybeMs,
    /** Time from BEGIN until the value was on the leader's disk; undefined on a peon. */
    diskMs: MaybeMs,
    /** Time from BEGIN until the last peon had accepted the value; undefined on a peon, and for a monitor alone in its quorum. */
    peersMs: MaybeMs,
    /** Time from BEGIN to the commit. */
    commitMs: t.number,
    /** Time from the commit until all services had read the value, and replies were ready. */
    applyMs: t.number,
  }),
)

export type Election = t.TypeOf<typeof Election>
export type Proposal = t.TypeOf<typeof Proposal>
