/** Runs `monclave whatif`: reads its arguments and the dumps, and prints the prediction. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { printable } from '#base/text.ts'
import { outputProblem, writeOutput } from '#io/os/write-output.ts'
import { targetOfArguments } from '#toolkit/client/ceph-command.ts'
import { inputFilesAt, readInputs } from '#toolkit/launch/input-files.ts'
import { decodeSnapshot, type Snapshot, withDefaultOptions } from '#toolkit/whatif/dumps.ts'
import {
  evaluateWhatif,
  type OnProgress,
  type WhatifRequest,
  type WhatifResult,
} from '#toolkit/whatif/evaluate.ts'
import { holdFileText, planHold } from '#toolkit/whatif/hold.ts'
import { decodeInputs, NO_OSDMAP } from '#toolkit/whatif/input/snapshot.ts'
import { whatifResultJson } from '#toolkit/whatif/json.ts'
import { holdLines, printWhatifResult } from '#toolkit/whatif/print.ts'
import { surveyFailures } from '#toolkit/whatif/survey.ts'
import { printSurvey, surveyJson, surveyVerdict } from '#toolkit/whatif/survey-output.ts'
import { verdictOf } from '#toolkit/whatif/verdict/finding.ts'
import { type Arguments, buildRequest, hasSteps, parseArguments } from './arguments.ts'
import { saveDumps } from './dump-directory.ts'
import { READ_TIMEOUT_S, readCluster } from './read-cluster.ts'

const EXIT = { available: 0, unavailable: 1, refused: 2, failed: 3, cannot_tell: 4 } as const
const PROGRESS_MS = 2000

// Writes through the stream, which waits for a slow reader. A reader that has closed the pipe must not change the exit code.
const print = (stream: NodeJS.WriteStream, text: string): void => {
  if (stream.listenerCount('error') === 0) stream.on('error', () => undefined)
  // The result on stdout may be JSON, and is escaped where it is formatted.
  stream.write(`${stream === process.stderr ? printable(text) : text}\n`)
}

const progressOf = (what: string): OnProgress => {
  let lastMs = performance.now()
  return (done, total) => {
    if (done === total || performance.now() - lastMs < PROGRESS_MS) return
    lastMs = performance.now()
    print(process.stderr, `judged ${done} of ${total} ${what}`)
  }
}

const readSnapshot = (paths: readonly string[]): E.Either<string, Snapshot> =>
  pipe(
    readInputs(paths),
    E.flatMap((files) => decodeInputs(files)),
    E.mapLeft((why) => `--from ${why === NO_OSDMAP ? `${paths.join(', ')}: ` : ''}${why}`),
  )

const loadSnapshot = (args: Arguments): TE.TaskEither<string, Snapshot> =>
  args.from.length === 0
    ? pipe(
        targetOfArguments(args, process.env, READ_TIMEOUT_S),
        TE.flatMap((target) => () => readCluster(target)),
        TE.mapLeft((why) => `the cluster cannot be read: ${why}`),
        TE.map(({ dumps, problems }) => {
          for (const problem of problems) print(process.stderr, `not read: ${problem}`)
          return dumps
        }),
        TE.tapEither((dumps) => (args.save === undefined ? E.right(undefined) : saveDumps(args.save, dumps))),
        TE.flatMapEither((dumps) => decodeSnapshot(dumps, true)),
      )
    : TE.fromEither(readSnapshot(args.from))

const output = ({ format = 'plain' }: Arguments, text: () => string, json: () => unknown): void =>
  print(
    process.stdout,
    format === 'plain' ? text() : JSON.stringify(json(), undefined, format === 'json' ? undefined : 2),
  )

const outputResult = (args: Arguments, whatifResult: WhatifResult): E.Either<string, number> => {
  const { outFile, hold: holdFile = '' } = args
  const { snapshot, prediction, replies } = whatifResult
  const last = replies.at(-1)
  let resultToPrint = whatifResult
  if (outFile !== undefined && outFile !== '-' && last !== undefined && prediction !== undefined) {
    const written = writeOutput(outFile, last.reply.data)
    if (E.isLeft(written)) return E.left(`-o ${outFile}: ${written.left}`)
    const reply = { ...last.reply, data: Buffer.alloc(0) }
    resultToPrint = { ...whatifResult, replies: replies.with(-1, { ...last, reply }) }
  }
  const hold = args.hold === undefined ? undefined : prediction && planHold(snapshot.map, prediction)
  if (hold !== undefined) {
    const written = writeOutput(holdFile, holdFileText(snapshot.map, hold))
    if (E.isLeft(written)) return E.left(`--hold ${holdFile}: ${written.left}`)
  }
  output(
    args,
    () => printWhatifResult(resultToPrint, hold && holdLines(holdFile, hold)),
    () => ({ ...whatifResultJson(resultToPrint), hold }),
  )
  if (prediction === undefined) return E.right(EXIT.refused)
  return E.right(EXIT[verdictOf(prediction.findings)])
}

const answer = (args: Arguments, snapshot: Snapshot, request: WhatifRequest): E.Either<string, number> =>
  args.each === undefined
    ? E.flatMap(evaluateWhatif(snapshot, request, progressOf('steps')), (result) =>
        outputResult(args, result),
      )
    : E.flatMap(surveyFailures(snapshot, args.each, request, progressOf('failures')), (survey) => {
        if (survey.failures.length === 0) return outputResult(args, { ...survey, prediction: undefined })
        output(
          args,
          () => printSurvey(survey),
          () => surveyJson(survey),
        )
        return E.right(EXIT[surveyVerdict(survey)])
      })

const outputsProblem = ({ from, steps, inFile, outFile, hold }: Arguments): string | undefined => {
  const inputs = inputFilesAt([...from, ...steps, ...(inFile === undefined ? [] : [inFile])])
  const problems = Object.entries({ '-o': outFile, '--hold': hold }).flatMap(([option, path = '-']) => {
    const problem = path === '-' ? undefined : outputProblem(path, inputs)
    return problem === undefined ? [] : [`${option} ${path}: ${problem}`]
  })
  return problems[0]
}

const execute = async (args: Arguments, help: string): Promise<E.Either<string, number>> => {
  if (args.help) {
    print(process.stdout, help.trimEnd())
    return E.right(EXIT.available)
  }
  const hasQuestion = hasSteps(args) || args.each !== undefined
  if (!hasQuestion && args.save === undefined) return E.left(help.trimEnd())
  const problem = outputsProblem(args)
  if (problem !== undefined) return E.left(problem)
  const request = buildRequest(args)
  if (E.isLeft(request)) return request
  const snapshot = await loadSnapshot(args)()
  if (E.isLeft(snapshot)) return snapshot
  if (args.save !== undefined) print(process.stderr, `saved the dumps in ${args.save}`)
  const cluster = args.hasDefaultOptions ? withDefaultOptions(snapshot.right) : snapshot.right
  return hasQuestion ? answer(args, cluster, request.right) : E.right(EXIT.available)
}

/** Runs the command and returns its exit code. */
export const runWhatif = async (argv: readonly string[], help: string): Promise<number> => {
  const args = parseArguments(argv)
  // Exceptions are caught because Node.js would exit with 1, which here means that data would become unavailable.
  const result = E.isLeft(args)
    ? args
    : await execute(args.right, help).catch((error: unknown) =>
        E.left(error instanceof Error ? (error.stack ?? error.message) : String(error)),
      )
  if (E.isRight(result)) return result.right
  print(process.stderr, result.left)
  return EXIT.failed
}
