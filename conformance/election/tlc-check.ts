/** Checks the election lines of a real trace with TLC, against spec/TraceMonElection.tla. */
import type * as E from 'fp-ts/lib/Either.js'
import type { TraceLine } from '../../src/trace/line.ts'
import { items, type Tla, tlaRecord, tlaSet, tlaString, tlaTuple } from '../trace/tla.ts'
import { runTraceSpec, type TlcTraceResult } from '../trace/tlc.ts'
import { ranksOf } from './ranks.ts'

type Fields = TraceLine['args']

const NONE = -1

const scoresText = (scores: unknown): Tla =>
  items(scores)
    .map((score, rank) => `(${rank} :> ${Number(score)})`)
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
    ...(kind !== 'write' && { to: Number(to), quorum: tlaSet(quorum), scores: scoresText(scores) }),
  })

const specText = (line: TraceLine, rankOf: ReadonlyMap<string, number>): Tla => {
  const { action, args, after, out } = line
  const { node, indexes, own } = ranksOf(line, rankOf)
  return tlaRecord({
    action: tlaString(action),
    node,
    rank: own.rank,
    ranks: tlaTuple(indexes.map(String)),
    persisted: Number(after['persisted']),
    from: Number(args['from'] ?? NONE),
    epoch: Number(args['epoch'] ?? 0),
    quorum: tlaSet(args['quorum']),
    scores: scoresText(args['scores']),
    senderScores: scoresText(args['senderScores']),
    hasEverJoined: args['hasEverJoined'] === true,
    after: stateText(after),
    out: tlaTuple(out.map(outputText)),
  })
}

/** Runs TLC on the lines that the trace checker has accepted, in that order. Errors: those of `runTraceSpec`. */
export const checkElectionsWithTlc = (
  acceptedLines: readonly TraceLine[],
  rankOf: ReadonlyMap<string, number>,
): Promise<E.Either<string, TlcTraceResult>> =>
  runTraceSpec({
    modules: ['TraceMonElection', 'MonElection'],
    constants: `Monitors = ${tlaSet([...rankOf.values()])}`,
    definitions: [],
    lines: acceptedLines.map((line) => ({ text: specText(line, rankOf), of: [line] })),
    beyond: [],
  })
