/** Runs `monclave whatif`: reads its arguments and the dumps, and prints the prediction. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { readFileSync, writeFileSync } from 'node:fs'
import { type CephArguments, parseWithCephArgs } from '../../client/ceph-arguments.ts'
import { targetOfArguments } from '../../client/ceph-command.ts'
import { splitArgument } from '../../config/split-argument.ts'
import { optionNameOf } from '../../config/option.ts'
import { parseSettings } from '../../launch/settings.ts'
import { now } from '../../node/os/clock.ts'
import { trySystemCall } from '../../node/os/system-error.ts'
import { type Dumps, decodeSnapshot } from '../../whatif/dumps.ts'
import { whatifResultJson } from '../../whatif/json.ts'
import { printWhatifResult } from '../../whatif/print.ts'
import { type WhatifRequest, type WhatifResult, evaluateWhatif } from '../../whatif/evaluate.ts'
import { splitSteps } from '../../whatif/step.ts'
import { readDumps, saveDumps } from '../../client/dump-directory.ts'
import { READ_TIMEOUT_S, readCluster } from './read-cluster.ts'

const EXIT = { available: 0, unavailable: 1, refused: 2, failed: 3 } as const
const STDIN = 0

interface Arguments extends CephArguments {
  readonly from: string | undefined
  readonly save: string | undefined
  readonly set: readonly string[]
}

const parseArguments = (argv: readonly string[]): E.Either<string, Arguments> => {
  const optionValues = new Map<string, string[]>(['--from', '--save', '--set'].map((name) => [name, []]))
  const rest: string[] = []
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at] ?? ''
    const { name, inline } = splitArgument(argument)
    const values = optionValues.get(name)
    const value = values === undefined ? argument : (inline ?? argv[++at])
    if (value === undefined) return E.left(`${argument} needs a value`)
    ;(values ?? rest).push(value)
  }
  const [from, save, set = []] = [
    optionValues.get('--from')?.at(-1),
    optionValues.get('--save')?.at(-1),
    optionValues.get('--set'),
  ]
  return E.flatMap(parseWithCephArgs(process.env, rest), (args) => {
    if (!['plain', 'json', 'json-pretty'].includes(args.format ?? 'plain'))
      return E.left(`--format ${args.format ?? ''}: choose from plain, json, json-pretty`)
    return from !== undefined && save !== undefined
      ? E.left('--save takes the dumps of a running cluster, and cannot be combined with --from')
      : E.right({ ...args, from, save, set })
  })
}

const buildRequest = ({ words, set, inFile }: Arguments): E.Either<string, WhatifRequest> =>
  pipe(
    E.bindTo('steps')(splitSteps(words)),
    E.bind('given', () => parseSettings(set)),
    E.bind('input', () =>
      E.mapLeft((why: string) => `-i ${inFile ?? ''}: ${why}`)(
        trySystemCall(() =>
          inFile === undefined ? Buffer.alloc(0) : readFileSync(inFile === '-' ? STDIN : inFile),
        ),
      ),
    ),
    E.map(({ steps, given, input }) => ({
      steps,
      input,
      settings: given.map(([name, value]) => [optionNameOf(name), value] as const),
      now: now(),
    })),
  )

// Writes through the stream, which waits for a slow reader. A reader that has closed the pipe must not change the exit code.
const print = (stream: NodeJS.WriteStream, text: string): void => {
  if (stream.listenerCount('error') === 0) stream.on('error', () => undefined)
  stream.write(`${text}\n`)
}

const loadDumps = (args: Arguments): TE.TaskEither<string, Dumps> =>
  args.from === undefined
    ? pipe(
        targetOfArguments({ connectTimeoutS: READ_TIMEOUT_S, ...args }, process.env),
        TE.flatMap((target) => () => readCluster(target)),
        TE.mapLeft((why) => `the cluster cannot be read: ${why}`),
        TE.map(({ dumps, problems }) => {
          for (const problem of problems) print(process.stderr, `not read: ${problem}`)
          return dumps
        }),
        TE.tapEither((dumps) => (args.save === undefined ? E.right(undefined) : saveDumps(args.save, dumps))),
      )
    : TE.fromEither(readDumps(args.from))

const outputResult = (
  { format = 'plain', outFile }: Arguments,
  whatifResult: WhatifResult,
): E.Either<string, number> => {
  const { prediction, replies } = whatifResult
  const last = replies.at(-1)
  let resultToPrint = whatifResult
  if (outFile !== undefined && outFile !== '-' && last !== undefined && prediction !== undefined) {
    const written = trySystemCall(() => writeFileSync(outFile, last.reply.data))
    if (E.isLeft(written)) return E.left(`-o ${outFile}: ${written.left}`)
    const reply = { ...last.reply, data: Buffer.alloc(0) }
    resultToPrint = { ...whatifResult, replies: replies.with(-1, { ...last, reply }) }
  }
  const indent = format === 'json' ? undefined : 2
  print(
    process.stdout,
    format === 'plain'
      ? printWhatifResult(resultToPrint)
      : JSON.stringify(whatifResultJson(resultToPrint), undefined, indent),
  )
  if (prediction === undefined) return E.right(EXIT.refused)
  return E.right(prediction.unavailable.length === 0 ? EXIT.available : EXIT.unavailable)
}

const execute = async (args: Arguments, help: string): Promise<E.Either<string, number>> => {
  if (args.help) {
    print(process.stdout, help.trimEnd())
    return E.right(EXIT.available)
  }
  if (args.words.length === 0 && args.save === undefined) return E.left(help.trimEnd())
  const request = buildRequest(args)
  if (E.isLeft(request)) return request
  const dumps = await loadDumps(args)()
  if (E.isLeft(dumps)) return dumps
  if (args.save !== undefined) print(process.stderr, `saved the dumps in ${args.save}`)
  if (args.words.length === 0) return E.right(EXIT.available)
  return pipe(
    decodeSnapshot(dumps.right),
    E.mapLeft((why) => (args.from === undefined ? why : `--from ${args.from}: ${why}`)),
    E.flatMap((snapshot) => evaluateWhatif(snapshot, request.right)),
    E.flatMap((whatifResult) => outputResult(args, whatifResult)),
  )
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
