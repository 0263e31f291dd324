/**
 * Formats a cluster state of the production code (a world) and the corresponding state of the spec as the same canonical text.
 *
 * Format: one line per monitor `mode epoch/stored/disk leaderAcked ackedMe leader quorum scores leaderScores | outbox`, then the
 *         queues that are not empty, then the fault count. Scores are listed when they are not 0. States are compared by these texts.
 *         spec/counterexample/ stores their digests: after changing the format, see conformance/graph/generate/main.ts.
 */
import { invariant } from '#base/assert.ts'
import { byNumber } from '#base/ordered.ts'
import {
  asFunction,
  asInt,
  asItems,
  asRecord,
  asString,
  byRank,
  type TlaValue,
} from '#conformance/tlc/tla-value.ts'
import type { ElectionState } from '#consensus/election/state.ts'
import { specTextOf } from '../spec-text.ts'
import type { ElectionMessage, ElectionWorld, Outgoing } from './world.ts'

/** The state of one monitor in the spec. */
export interface MonitorFields {
  readonly mode: string
  readonly epoch: number
  readonly stored: number
  readonly leaderAcked: number | null
  readonly ackedMe: readonly number[]
  readonly leader: number | null
  readonly quorum: readonly number[]
  readonly scores: readonly number[]
  readonly leaderScores: readonly number[]
}

const optionalRankText = (rank: number | null): string => (rank === null ? '-' : String(rank))
const rankSetText = (ranks: readonly number[]): string => `{${[...ranks].sort(byNumber).join(',')}}`

const scoresText = (scores: readonly number[], label = ''): readonly string[] => {
  const nonZero = scores.flatMap((score, at) => (score === 0 ? [] : [`${at}:${score}`]))
  return nonZero.length === 0 ? [] : [`(${label}${nonZero.join(',')})`]
}

const itemText = (item: Outgoing | ElectionMessage): string =>
  [
    item.kind,
    ...('to' in item ? [`>${item.to}`] : []),
    item.epoch,
    ...('quorum' in item && item.quorum.length > 0 ? [rankSetText(item.quorum)] : []),
    ...('scores' in item ? scoresText(item.scores) : []),
  ].join(' ')

const monitorText = (mon: MonitorFields, disk: number, outbox: readonly Outgoing[]): string =>
  [
    `${mon.mode} ${mon.epoch}/${mon.stored}/${disk}`,
    optionalRankText(mon.leaderAcked),
    rankSetText(mon.ackedMe),
    optionalRankText(mon.leader),
    rankSetText(mon.quorum),
    ...scoresText(mon.scores),
    ...scoresText(mon.leaderScores, 'leader '),
    ...(outbox.length === 0 ? [] : [`| ${outbox.map(itemText).join(', ')}`]),
  ].join(' ')

const queueTexts = (net: readonly (readonly (readonly ElectionMessage[])[])[]): readonly string[] =>
  net.flatMap((queues, from) =>
    queues.flatMap((queue, to) =>
      queue.length === 0 ? [] : [`${from}>${to}: ${queue.map(itemText).join(', ')}`],
    ),
  )

const stateText = (
  mon: readonly MonitorFields[],
  disk: readonly number[],
  outbox: readonly (readonly Outgoing[])[],
  net: readonly (readonly (readonly ElectionMessage[])[])[],
  faults: number,
): string =>
  [
    ...mon.map((monitor, at) => monitorText(monitor, disk[at] ?? 0, outbox[at] ?? [])),
    ...queueTexts(net),
    `faults ${faults}`,
  ].join('\n')

const implMonitorFields = (state: ElectionState): MonitorFields => ({
  ...state,
  stored: state.storedEpoch,
  ackedMe: [...state.ackedMe.keys()],
})

/** The text of one monitor's election state and the epoch on its disk, for models that include more than the election. */
export const implElectionText = (state: ElectionState, disk: number): string =>
  monitorText(implMonitorFields(state), disk, [])

/** Formats a world as canonical text. Errors: asserts that the `persistedEpoch` of every running monitor equals the epoch on its disk. */
export const worldText = (world: ElectionWorld): string => {
  for (const [at, { mode, persistedEpoch }] of world.mon.entries())
    invariant(
      mode === 'down' || persistedEpoch === world.disk[at],
      `mon ${at} has persistedEpoch ${persistedEpoch}, but its disk has epoch ${world.disk[at] ?? 0}`,
    )
  return stateText(world.mon.map(implMonitorFields), world.disk, world.outbox, world.net, world.faults)
}

const NONE = -1
const optionalRank = (value: TlaValue | undefined): number | null => {
  const found = asInt(value)
  return found === NONE ? null : found
}

/** Scores by rank; the spec omits those that are 0. */
const scoresOf = (value: TlaValue | undefined): readonly number[] => {
  const nonZero = new Map([...asFunction(value)].map(([rank, score]) => [Number(rank), asInt(score)]))
  return Array.from({ length: Math.max(-1, ...nonZero.keys()) + 1 }, (_, rank) => nonZero.get(rank) ?? 0)
}

const monitorOf = (value: TlaValue | undefined): MonitorFields => {
  const record = asRecord(value)
  return {
    mode: asString(record.get('mode')),
    epoch: asInt(record.get('epoch')),
    stored: asInt(record.get('stored')),
    leaderAcked: optionalRank(record.get('leaderAcked')),
    ackedMe: asItems(record.get('ackedMe')).map(asInt),
    leader: optionalRank(record.get('leader')),
    quorum: asItems(record.get('quorum')).map(asInt),
    scores: scoresOf(record.get('scores')),
    leaderScores: scoresOf(record.get('leaderScores')),
  }
}

/** The same text as `implElectionText`, from a TLA+ value. */
export const specElectionText = (value: TlaValue | undefined, disk: number): string =>
  monitorText(monitorOf(value), disk, [])

const messageOf = (record: ReadonlyMap<string, TlaValue>): ElectionMessage => {
  const kind = asString(record.get('kind'))
  invariant(kind === 'propose' || kind === 'ack' || kind === 'victory', `unknown message kind ${kind}`)
  return {
    kind,
    epoch: asInt(record.get('epoch')),
    quorum: asItems(record.get('quorum')).map(asInt),
    scores: scoresOf(record.get('scores')),
  }
}

const outgoingOf = (value: TlaValue): Outgoing => {
  const record = asRecord(value)
  return asString(record.get('kind')) === 'write'
    ? { kind: 'write', epoch: asInt(record.get('epoch')) }
    : { ...messageOf(record), to: asInt(record.get('to')) }
}

/** Formats a state that TLC has dumped as canonical text. */
export const specText = specTextOf({}, (state): string =>
  stateText(
    byRank(state.get('mon')).map(monitorOf),
    byRank(state.get('disk')).map(asInt),
    byRank(state.get('outbox')).map((box) => asItems(box).map(outgoingOf)),
    byRank(state.get('net')).map((queues) =>
      byRank(queues).map((queue) => asItems(queue).map((message) => messageOf(asRecord(message)))),
    ),
    asInt(state.get('faults')),
  ),
)
