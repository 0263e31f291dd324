/** Proposals, as monitors report them to each other and to the status page. */
import * as t from 'io-ts'

const MaybeMs = t.union([t.number, t.undefined])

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

export type Proposal = t.TypeOf<typeof Proposal>
