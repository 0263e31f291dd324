/**
 * `monclave check-traces`: replays the traces of a quorum through this build's handlers, and checks the rules of membership. Traces may have any length: the files are
 * streamed three times (for the election, to find the proposals that trim, and for Paxos), and are never in memory as a whole.
 */
import * as E from 'fp-ts/lib/Either.js'
import { electionAdapter, electionLines } from '../election/adapter.ts'
import { longWalk, type LongReport } from '../trace/long-walk.ts'
import { COMMIT_ACTIONS, trimsOf, type Trims } from '../paxos/trims.ts'
import { paxosAdapter } from '../paxos/adapter.ts'
import { TraceLine } from '../../src/trace/line.ts'
import { EXIT, progressReporter } from './check-result.ts'
import { linesOf, catchReadError } from './read-lines.ts'
import { listTraces } from '../../src/cli/read-trace.ts'

const parseTraceLine = (text: string): TraceLine | undefined => {
  const json = E.tryCatch((): unknown => JSON.parse(text), String)
  return E.isRight(json) && TraceLine.is(json.right) ? json.right : undefined
}

/** One monitor's trace file. Reading stops at a line that is malformed or out of sequence, and adds an error message to `problems`. */
class TraceFile {
  private readonly name: string
  private readonly path: string
  private readonly problems: string[]

  constructor(name: string, path: string, problems: string[]) {
    this.name = name
    this.path = path
    this.problems = problems
  }

  /** Yields all lines or, with a list of substrings, only the lines that contain one of them; the other lines are not parsed. */
  async *lines(substrings?: readonly string[]): AsyncGenerator<readonly TraceLine[]> {
    let [count, next] = [0, 0]
    for await (const texts of linesOf(this.path)) {
      const lines: TraceLine[] = []
      for (const text of texts) {
        count++
        if (text === '' || substrings?.some((substring) => text.includes(substring)) === false) continue
        const line = parseTraceLine(text)
        if (line?.node !== this.name)
          return void this.addProblem(count, `not a line of a trace of mon.${this.name}`)
        if (substrings === undefined && line.n !== 0 && line.n !== next)
          return void this.addProblem(count, `numbered ${line.n} after ${next - 1}`)
        next = line.n + 1
        lines.push(line)
      }
      yield lines
    }
  }

  private addProblem(line: number, problem: string): void {
    this.problems.push(`${this.path}:${line}: ${problem}`)
  }
}

async function* readElectionLines(
  file: TraceFile,
  rankOf: ReadonlyMap<string, number>,
): AsyncGenerator<readonly TraceLine[]> {
  for await (const lines of file.lines(['"election"'])) yield electionLines(lines, rankOf)
}

const collectTrims = async (files: readonly TraceFile[]): Promise<Trims> => {
  const trims: Trims[] = []
  for (const file of files) for await (const lines of file.lines(COMMIT_ACTIONS)) trims.push(trimsOf([lines]))
  return new Map(trims.flatMap((chunkTrims) => [...chunkTrims]))
}

const VERDICT = {
  conforms: [EXIT.conforms, 'conforms'],
  violates: [EXIT.violates, 'DOES NOT CONFORM'],
  outOfModel: [EXIT.notChecked, 'NOT CHECKED from there on'],
} as const

const SCOPE =
  'not compared: the syncs, messages and replies that really happened; TLC checks these in a checkout, with conformance/run.ts'

const resourceUsageText = (events: number): string => {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  const seconds = (userCPUTime + systemCPUTime) / 1e6
  const rate = Math.round(events / seconds).toLocaleString('en')
  return `${events.toLocaleString('en')} events in ${seconds.toFixed(1)} s of CPU time, ${rate} events/s, at most ${Math.round(maxRSS / 1024)} MiB of memory`
}

const check = async (
  paths: ReadonlyMap<string, string>,
  print: (text: string) => void,
): Promise<E.Either<string, number>> => {
  const problems: string[] = []
  const files = [...paths].map(([name, path]) => new TraceFile(name, path, problems))
  const rankOf = new Map([...paths.keys()].map((name, at) => [name, at]))
  const walks: readonly (readonly [string, () => Promise<LongReport>])[] = [
    [
      'election',
      () =>
        longWalk(
          electionAdapter(rankOf),
          files.map((file) => readElectionLines(file, rankOf)),
        ),
    ],
    [
      'Paxos',
      async () =>
        longWalk(
          paxosAdapter(rankOf, await collectTrims(files)),
          files.map((file) => file.lines()),
          progressReporter(print),
        ),
    ],
  ]
  let events = 0
  for (const [machine, walk] of walks) {
    const { verdict, rejected, lineCount, fieldCount } = await walk()
    if (problems[0] !== undefined) return E.left(problems[0])
    events += lineCount
    print(
      `${machine}: ${lineCount.toLocaleString('en')} events, ${fieldCount.toLocaleString('en')} fields compared with the handlers of this build`,
    )
    if (verdict === 'conforms' && lineCount === 0) {
      print(`NOT CHECKED: the traces have no ${machine} events`)
      return E.right(EXIT.notChecked)
    }
    if (verdict === 'conforms') continue
    for (const { line, reason } of rejected())
      print(`mon.${line.node}, event ${line.n} of its process, ${line.action}: ${reason}`)
    print(VERDICT[verdict][1])
    return E.right(VERDICT[verdict][0])
  }
  print(SCOPE)
  print(resourceUsageText(events))
  print(VERDICT.conforms[1])
  return E.right(VERDICT.conforms[0])
}

/**
 * Prints the result and returns the exit code. The monitors' ranks must be in the order of their names. Errors: a message when a file is
 * not a trace.
 */
export const checkTraces = async (
  directory: string,
  print: (text: string) => void,
): Promise<E.Either<string, number>> => {
  const paths = await listTraces(directory)
  if (E.isLeft(paths)) return paths
  if (paths.right.size === 0)
    return E.left(`${directory}: no traces found; see monclave run --monclave-trace`)
  return catchReadError(directory, check(paths.right, print))
}
