/**
 * Parses the lines of a trace, and refuses invalid ones.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { PathReporter } from 'io-ts/lib/PathReporter.js'

const Fields = t.record(t.string, t.unknown)

const MessageId = t.readonly(t.type({ connection: t.number, session: t.number, seq: t.string }))

const Monmap = t.readonly(t.type({ epoch: t.number, ranks: t.readonlyArray(t.string) }))

const Store = t.readonly(
  t.intersection([
    t.type({ abstention: t.string }),
    t.partial({ monmapEpoch: t.number, isEmpty: t.boolean }),
  ]),
)

/** A trace line of the election or the Paxos state machine; the machine's adapter interprets the fields. */
export const TraceLine = t.readonly(
  t.intersection([
    t.type({
      node: t.string,
      n: t.number,
      machine: t.keyof({ election: null, paxos: null }),
      action: t.string,
      args: Fields,
      before: Fields,
      after: Fields,
      out: t.readonlyArray(Fields),
    }),
    t.partial({ received: MessageId, monmap: Monmap, store: Store, hasEffects: t.boolean }),
  ]),
)

export type TraceLine = t.TypeOf<typeof TraceLine>

/** What distinguishes an effect (effect.ts), which a rotating file has between its steps. */
const Effect = t.type({ time: t.UnknownArray, steps: t.number })

/** Parses one line; undefined for an effect. A Left describes what is wrong with the line. */
const parseTraceLine = (text: string): E.Either<string, TraceLine | undefined> => {
  const json = E.tryCatch(
    () => JSON.parse(text) as unknown,
    () => 'a line is not JSON',
  )
  if (E.isLeft(json)) return json
  if (Effect.is(json.right)) return E.right(undefined)
  const decoded = TraceLine.decode(json.right)
  return E.isLeft(decoded) ? E.left(PathReporter.report(decoded).join('; ')) : decoded
}

/** Pairs of consecutive actions that a single packed message may cause; see monitor/commit/packing.ts. */
const PACKED_ACTIONS = new Map([
  ['HandleCommit', 'HandleLease'],
  ['HandleLeaseAck', 'HandleAccept'],
])

/** Tracks the last sequence number of each session of one process. A message whose number is not higher is out of order. */
class SequenceChecker {
  private readonly last = new Map<string, { readonly seq: bigint; readonly action: string }>()

  /**
   * Returns an error if the line's message is out of order. Steps without a message, and messages without a sequence number, are always
   * valid.
   */
  checkOrder({ received, action }: TraceLine): string | undefined {
    if (received === undefined || received.seq === '0') return undefined
    if (!/^\d+$/.test(received.seq)) return `the sequence number '${received.seq}' is not a number`
    const session = `${received.connection}.${received.session}`
    const last = this.last.get(session)
    const seq = BigInt(received.seq)
    this.last.set(session, { seq, action })
    if (
      last === undefined ||
      seq > last.seq ||
      (seq === last.seq && PACKED_ACTIONS.get(last.action) === action)
    )
      return undefined
    return `message ${seq} of connection ${session} comes after ${last.seq}`
  }
}

/**
 * Parses all steps in one file of a monitor's trace.
 *
 * Errors: the first line that is malformed, whose counter `n` is not consecutive, or whose message arrived after a later one of
 *         its session. Each process counts from 0. A last line that was truncated by a crash is skipped.
 */
export const parseTraceLines = (
  text: string,
  onLine?: (line: TraceLine, lineNumber: number) => void,
): E.Either<string, readonly TraceLine[]> => {
  const lines: TraceLine[] = []
  let sequenceChecker = new SequenceChecker()
  const texts = text.split('\n')
  for (const [index, lineText] of texts.entries()) {
    if (lineText === '') continue
    const line = parseTraceLine(lineText)
    if (E.isLeft(line)) {
      if (index === texts.length - 1) break
      return E.left(`line ${index + 1}: ${line.left}`)
    }
    if (line.right === undefined) continue
    const previous = lines.at(-1)?.n ?? (line.right.action === 'Checkpoint' ? line.right.n - 1 : -1)
    if (line.right.n !== 0 && line.right.n !== previous + 1)
      return E.left(`line ${index + 1} is numbered ${line.right.n} after ${previous}`)
    if (line.right.n === 0) sequenceChecker = new SequenceChecker()
    const problem = sequenceChecker.checkOrder(line.right)
    if (problem !== undefined) return E.left(`line ${index + 1}: ${problem}`)
    lines.push(line.right)
    onLine?.(line.right, index + 1)
  }
  return E.right(lines)
}
