/** The PeerMessage with which monitors measure their links and hold the pre-vote; see consensus/detector/ and consensus/pre-vote/plan.ts. */
import * as Eq from 'fp-ts/lib/Eq.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import * as t from 'io-ts'
import { sameNumbers, sameStrings } from '#base/ordered.ts'

/** Changes whenever a field or its meaning does. Monitors of different versions hold no pre-vote; those up to 0.5.0 send no version. */
export const HEARTBEAT_PROTOCOL = 2

const Numbers = t.readonlyArray(t.number)
const Plan = t.union([t.null, t.type({ members: Numbers, barred: Numbers, isSettled: t.boolean })])

/** See `RecentStalls` in consensus/detector/stall.ts. */
const RecentStalls = t.type({ longestMs: t.number, isRepeated: t.boolean })

const LinkReport = t.type({
  /** The monmap to which all ranks refer. */
  monmapEpoch: t.number,
  names: t.readonlyArray(t.string),
  /** False if the sender holds elections by Ceph's rules only. */
  isEnabled: t.boolean,
  /** By rank, the status of each link at the sender's end; see consensus/detector/link.ts. */
  links: t.readonlyArray(t.keyof({ unknown: null, up: null, down: null, refused: null })),
  /** By rank, the stalls that the sender has seen of each peer. At its own rank, those of its disk. */
  stalls: t.readonlyArray(RecentStalls),
  diskHangs: t.boolean,
  /** Whether each link is known to be up or down. */
  isComplete: t.boolean,
  /** False while the sender's disk hangs, and after `quorum exit`. */
  canVote: t.boolean,
  reach: Numbers,
  offer: Plan,
  plan: Plan,
  isLeader: t.boolean,
  isSyncing: t.boolean,
  isWithdrawn: t.boolean,
  abstains: t.boolean,
  /** The sender's quorum, empty if it has none, and the epoch of its latest quorum. */
  quorum: Numbers,
  quorumEpoch: t.number,
})

export const Heartbeat = t.type({
  _tag: t.literal('Heartbeat'),
  protocol: t.literal(HEARTBEAT_PROTOCOL),
  fsid: t.string,
  /** Identifies the sender's process. */
  startedMs: t.number,
  sentMs: t.number,
  /** The `sentMs` of the receiver's last heartbeat, and how long ago the sender got it. */
  echoMs: t.number,
  heldMs: t.number,
  /** The link at the sender's end. Unless it is up, the receiver replies at once. */
  status: t.keyof({ unknown: null, up: null, down: null }),
  /** How late the sender's rounds are, and how much delay its load may explain. */
  lagMs: t.number,
  slackMs: t.number,
  /** Whether the sender is short of CPU time; see consensus/detector/load.ts. */
  isStarved: t.boolean,
  /** The average time of the sender's durable writes. */
  syncMs: t.number,
  /** For how long the sender has been without a complete store; see monitor/commit/sync/incomplete.ts. */
  incompleteMs: t.union([t.null, t.number]),
  /** For how many more rounds the sender's heartbeats are frequent. */
  roundsLeft: t.number,
  report: LinkReport,
})

export type LinkReport = Readonly<t.TypeOf<typeof LinkReport>>
export type Heartbeat = Readonly<t.TypeOf<typeof Heartbeat>>

const [value, numbers, strings] = [Eq.eqStrict, Eq.fromEquals(sameNumbers), Eq.fromEquals(sameStrings)]
const planFields = Eq.struct<NonNullable<LinkReport['plan']>>({
  members: numbers,
  barred: numbers,
  isSettled: value,
})
const plan = Eq.fromEquals<LinkReport['plan']>((a, b) => a !== null && b !== null && planFields.equals(a, b))

const stalls = RA.getEq(Eq.struct<LinkReport['stalls'][number]>({ longestMs: value, isRepeated: value }))

export const { equals: isSameReport } = Eq.struct<LinkReport>({
  monmapEpoch: value,
  names: strings,
  isEnabled: value,
  links: strings,
  stalls,
  diskHangs: value,
  isComplete: value,
  canVote: value,
  reach: numbers,
  offer: plan,
  plan,
  isLeader: value,
  isSyncing: value,
  isWithdrawn: value,
  abstains: value,
  quorum: numbers,
  quorumEpoch: value,
})
