/** Translates the election's steps into the lines of spec/TraceMonElection.tla. */
import type { Wait } from '#conformance/trace/entry.ts'
import type { History } from '#conformance/trace/history.ts'
import {
  type Fields,
  items,
  type SpecLine,
  type Tla,
  tlaRecord,
  tlaSet,
  tlaString,
  tlaTuple,
} from '#conformance/trace/tla.ts'
import type { TraceLine } from '#consensus/trace/line.ts'

/** The messages of this many epochs are remembered. An older one is assumed to have been sent. */
const EPOCHS_KEPT = 200

const NONE = -1

/** TLC has only integers, and MonElection only compares the scores of one list with each other and with 0. So their order suffices. */
const wholeScores = (scores: readonly number[]): readonly number[] =>
  scores.every(Number.isInteger)
    ? scores
    : scores.map((score) => (score < 0 ? NONE : scores.filter((other) => other < score).length))

const scoresText = (scores: unknown): Tla =>
  wholeScores(items(scores).map(Number))
    .map((score, rank) => `(${rank} :> ${score})`)
    .join(' @@ ') || '<<>>'

const stateText = (state: Fields): Tla =>
  tlaRecord({
    mode: tlaString(state['mode']),
    epoch: Number(state['epoch']),
    stored: Number(state['stored']),
    scores: scoresText(state['scores']),
    leaderAcked: Number(state['leaderAcked'] ?? NONE),
    leaderScores: scoresText(state['leaderScores']),
    ackedMe: tlaSet(state['ackedMe']),
    leader: Number(state['leader'] ?? NONE),
    quorum: tlaSet(state['quorum']),
  })

const outputText = ({ kind, epoch, to, quorum, scores }: Fields): Tla =>
  tlaRecord({
    kind: tlaString(kind),
    epoch: Number(epoch),
    ...(kind !== 'write' && { to: Number(to ?? NONE), quorum: tlaSet(quorum), scores: scoresText(scores) }),
  })

const messageKey = (from: unknown, to: unknown, kind: unknown, { epoch, quorum }: Fields): string =>
  JSON.stringify([from, to, kind, epoch, quorum])

export class ElectionLines {
  private newestEpoch = 0
  /** Messages of earlier epochs may be forgotten. */
  private oldestEpoch = 0
  private readonly history: History
  /** The epoch of each message that was sent. */
  private readonly sent = new Map<string, number>()

  constructor(history: History) {
    this.history = history
  }

  waitOf(line: TraceLine): Wait | undefined {
    const { action, args, node } = line
    if (!action.startsWith('Receive')) return undefined
    const monitor = this.history.monitor(node)
    const sender = this.history.monitors[this.history.indexes(line)[Number(args['from'])] ?? NONE]
    const kind = action.replace('Receive', '').toLowerCase()
    if (this.sent.has(messageKey(sender?.index, monitor.index, kind, args))) return undefined
    const epoch = Number(args['epoch'])
    const mayBeMissing = epoch < this.oldestEpoch || sender?.mayHaveSent([epoch, 0]) === true
    return { mayBeMissing, position: monitor.lastCommitted }
  }

  /** Forgets old messages, and returns the oldest epoch that is kept. */
  endWindow(): number {
    this.oldestEpoch = Math.max(0, this.newestEpoch - EPOCHS_KEPT)
    for (const [key, epoch] of this.sent) if (epoch < this.oldestEpoch) this.sent.delete(key)
    return this.oldestEpoch
  }

  take(line: TraceLine, isAssumed: boolean): SpecLine {
    const { action, args, before, after, out } = line
    const monitor = this.history.monitor(line.node)
    const indexes = this.history.indexes(line)
    const isFirst = action === 'Restart' || !monitor.isElectionKnown
    monitor.isElectionKnown = true
    this.newestEpoch = Math.max(this.newestEpoch, Number(after['epoch']))
    for (const item of out.filter(({ kind }) => kind !== 'write'))
      this.sent.set(
        messageKey(monitor.index, indexes[Number(item['to'])], item['kind'], item),
        Number(item['epoch']),
      )
    const fields = {
      event: tlaString(action),
      isFirst,
      isAssumed,
      // A monitor that is not in the monmap only probes.
      rank: Math.max(0, line.monmap?.ranks.indexOf(line.node) ?? monitor.index),
      ranks: tlaTuple(indexes.map(String)),
      persisted: Number(args['persistedEpoch'] ?? after['persisted']),
      from: Number(args['from'] ?? NONE),
      epoch: Number(args['epoch'] ?? 0),
      quorum: tlaSet(args['quorum']),
      scores: scoresText(args['scores']),
      senderScores: scoresText(args['senderScores']),
      hasEverJoined: args['hasEverJoined'] === true,
      before: stateText(before),
      after: stateText(after),
      out: tlaTuple(out.map(outputText)),
    }
    return ['Election', fields]
  }
}
