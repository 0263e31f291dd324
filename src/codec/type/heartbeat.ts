/** The PeerMessage with which monitors measure their links and hold the pre-vote; see detector/ and pre-vote/plan.ts. */
import * as Eq from 'fp-ts/lib/Eq.js'
import * as t from 'io-ts'
import { sameNumbers, sameStrings } from '../../base/ordered.ts'

const Numbers = t.readonlyArray(t.number)
const Plan = t.union([
  t.null,
  t.type({ members: Numbers, barred: Numbers, grade: t.number, isSettled: t.boolean }),
])

const LinkReport = t.type({
  /** The monmap to which all ranks refer. */
  monmapEpoch: t.number,
  names: t.readonlyArray(t.string),
  /** False if the sender holds elections by Ceph's rules only. */
  isEnabled: t.boolean,
  /** By rank, the grade of each link at the sender's end, and its LinkFault or ''. At its own rank, the sender's own grade. */
  grades: Numbers,
  faults: t.readonlyArray(t.string),
  /** All peers, if the sender's disk may be stalling. Up to 0.4.0, also those whose links have had some delays. */
  suspects: Numbers,
  /** Whether each link is known to be up or down. */
  isComplete: t.boolean,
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

const FirstFields = t.type({
  _tag: t.literal('Heartbeat'),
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
  /** For how many more rounds the sender's heartbeats are frequent. */
  roundsLeft: t.number,
  report: LinkReport,
})

/** Version 0.2.0 does not send these. */
const LaterFields = t.partial({
  /**
   * Always empty and false. Versions up to 0.4.0 would otherwise send frequent heartbeats for ever, and leave out a monitor for lost
   * packets. Their own `late` names the members that delay commits.
   */
  late: Numbers,
  hasDsack: t.boolean,
  /** Present while the sender has no complete store; see monitor/commit/sync/incomplete.ts. */
  incompleteMs: t.number,
  /** Whether the sender is short of CPU time; see detector/load.ts. */
  isStarved: t.boolean,
  /** From 0.5.0 on: the average time of the sender's durable writes, and `ownProbationsMs` of monitor/detection/peer/faults.ts. */
  syncMs: t.number,
  probationsMs: Numbers,
})

export const Heartbeat = t.intersection([FirstFields, LaterFields])

export type LinkReport = Readonly<t.TypeOf<typeof LinkReport>>
export type Heartbeat = Readonly<t.TypeOf<typeof Heartbeat>>

const [value, numbers, strings] = [Eq.eqStrict, Eq.fromEquals(sameNumbers), Eq.fromEquals(sameStrings)]
const planFields = Eq.struct<NonNullable<LinkReport['plan']>>({
  members: numbers,
  barred: numbers,
  grade: value,
  isSettled: value,
})
const plan = Eq.fromEquals<LinkReport['plan']>((a, b) => a !== null && b !== null && planFields.equals(a, b))

export const { equals: isSameReport } = Eq.struct<LinkReport>({
  monmapEpoch: value,
  names: strings,
  isEnabled: value,
  grades: numbers,
  faults: strings,
  suspects: numbers,
  isComplete: value,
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
