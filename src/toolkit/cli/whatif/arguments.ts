/** Parses the arguments of `monclave whatif`, and reads the steps and the input data that they name. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { releaseOfName } from '#ceph/codec/type/release.ts'
import { optionNameOf } from '#ceph/config/conf-file.ts'
import { splitArgument } from '#ceph/config/split-argument.ts'
import { now } from '#io/os/clock.ts'
import { type CephArguments, parseCephArguments, parseWithCephArgs } from '#toolkit/client/ceph-arguments.ts'
import { readInputFile } from '#toolkit/launch/input-files.ts'
import { parseSettings } from '#toolkit/launch/setting/settings.ts'
import type { WhatifRequest } from '#toolkit/whatif/evaluate.ts'
import { isForeignStep } from '#toolkit/whatif/procedure/procedure.ts'
import { parseRunbook, type RunbookCommand } from '#toolkit/whatif/runbook.ts'
import { splitSteps } from '#toolkit/whatif/step.ts'

const LIST_OPTIONS = ['from', 'set', 'mon', 'steps'] as const
const VALUE_OPTIONS = ['save', 'each', 'hold', 'clients'] as const
const [EVERY_STEP, DEFAULT_OPTIONS] = ['--every-step', '--default-options']

export interface Arguments
  extends
    CephArguments,
    Readonly<Record<(typeof LIST_OPTIONS)[number], readonly string[]>>,
    Readonly<Record<(typeof VALUE_OPTIONS)[number], string | undefined>> {
  readonly judgesEveryStep: boolean
  readonly hasDefaultOptions: boolean
}

export const hasSteps = ({ words, steps }: Arguments): boolean => words.length + steps.length > 0

const findConflict = (args: Arguments): string | undefined => {
  const { format = 'plain', from, steps, save, each, hold, inFile } = args
  if (!['plain', 'json', 'json-pretty'].includes(format))
    return `--format ${format}: choose from plain, json, json-pretty`
  if (from.length > 0 && save !== undefined)
    return '--save takes the dumps of a running cluster, and cannot be combined with --from'
  if (each !== undefined && hold !== undefined) return '--hold cannot be combined with --each'
  if (hold !== undefined && !hasSteps(args))
    return '--hold needs the steps whose data it should keep in place'
  if (hold !== undefined && ['-', ...from, ...steps, inFile].includes(hold))
    return `--hold ${hold}: name a file that is not an input`
  return [...from, ...steps, inFile].filter((path) => path === '-').length > 1
    ? 'only one of --from, --steps and -i can read stdin'
    : undefined
}

export const parseArguments = (argv: readonly string[]): E.Either<string, Arguments> => {
  const optionValues = new Map<string, string[]>(
    [...LIST_OPTIONS, ...VALUE_OPTIONS].map((name) => [`--${name}`, []]),
  )
  const rest: string[] = []
  for (let at = 0; at < argv.length; at++) {
    const argument = argv[at] ?? ''
    const { name, inline } = splitArgument(argument)
    const values = optionValues.get(name)
    const value = values === undefined ? argument : (inline ?? argv[++at])
    if (value === undefined) return E.left(`${argument} needs a value`)
    if (argument !== EVERY_STEP && argument !== DEFAULT_OPTIONS) (values ?? rest).push(value)
  }
  const [from = [], set = [], mon = [], steps = []] = LIST_OPTIONS.map((name) =>
    optionValues.get(`--${name}`),
  )
  const [save, each, hold, clients] = VALUE_OPTIONS.map((name) => optionValues.get(`--${name}`)?.at(-1))
  return E.flatMap(parseWithCephArgs(process.env, rest), (common) => {
    const args = {
      ...common,
      from,
      set,
      mon,
      steps,
      save,
      each,
      hold,
      clients,
      judgesEveryStep: argv.includes(EVERY_STEP),
      hasDefaultOptions: argv.includes(DEFAULT_OPTIONS),
    }
    const conflict = findConflict(args)
    return conflict === undefined ? E.right(args) : E.left(conflict)
  })
}

const readInput = (path: string | undefined): E.Either<string, Buffer | undefined> =>
  path === undefined
    ? E.right(undefined)
    : E.mapLeft((why: string) => `-i ${path}: ${why}`)(readInputFile(path))

const stepOfCommand = (path: string, { line, words }: RunbookCommand) =>
  pipe(
    E.bindTo('args')(
      isForeignStep(words)
        ? E.right<string, CephArguments>({ help: false, words })
        : parseCephArguments(words),
    ),
    E.filterOrElse(
      ({ args }) => args.inFile !== '-',
      () => '-i - needs a shell; name a file',
    ),
    E.filterOrElse(
      ({ args }) => !args.help,
      () => 'with --help, the command is not run; remove the line',
    ),
    // Keyrings and service specifications are not used, and may be on other hosts.
    E.bind('input', ({ args }) =>
      readInput(['auth', 'orch'].includes(args.words[0] ?? '') ? undefined : args.inFile),
    ),
    E.bimap(
      (why) => `${line}: ${why}`,
      ({ args, input }) => ({ words: args.words, place: `${path}:${line}`, input }),
    ),
  )

const readRunbook = (path: string) => {
  const name = path === '-' ? 'stdin' : path
  return pipe(
    readInputFile(path),
    E.mapLeft((why) => ` ${why}`),
    E.flatMap((bytes) => parseRunbook(bytes.toString())),
    E.flatMap(E.traverseArray((command) => stepOfCommand(name, command))),
    E.mapLeft((why) => `--steps ${name}:${why}`),
  )
}

const parsePlace = (text: string): E.Either<string, readonly [string, string]> => {
  const [, name, place] = /^(?:mon\.)?([^=]+)=(.+)$/.exec(text) ?? []
  return name === undefined || place === undefined
    ? E.left(`--mon ${text}: expected NAME=BUCKET`)
    : E.right([name, place])
}

/** The steps of the command line come first, then those of each file. */
export const buildRequest = ({
  words,
  steps,
  set,
  mon,
  clients,
  inFile,
  judgesEveryStep,
}: Arguments): E.Either<string, WhatifRequest> =>
  pipe(
    E.bindTo('typed')(splitSteps(words)),
    E.bind('files', () => E.traverseArray(readRunbook)(steps)),
    E.filterOrElse(
      ({ typed, files }) => steps.length === 0 || typed.length + files.flat().length > 0,
      () => `--steps ${steps.join(', ')}: there is no command; a line that begins with # is a comment`,
    ),
    E.bind('given', () => parseSettings(set)),
    E.bind('places', () => E.traverseArray(parsePlace)(mon)),
    E.bind('oldestClient', (): E.Either<string, number | undefined> =>
      clients === undefined
        ? E.right(undefined)
        : E.fromNullable(`--clients ${clients}: expected the name of a release, such as luminous`)(
            releaseOfName(clients),
          ),
    ),
    E.bind('input', () => readInput(inFile)),
    E.map(({ typed, files, given, places, oldestClient, input = Buffer.alloc(0) }) => ({
      steps: [...typed, ...files.flat().map((step) => step.words)],
      sources: [...typed.map(() => undefined), ...files.flat()],
      input,
      settings: given.map(([name, value]) => [optionNameOf(name), value] as const),
      monitorPlaces: new Map(places),
      oldestClient,
      judgesEveryStep,
      now: now(),
    })),
  )
