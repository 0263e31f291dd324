/**
 * Runs the model checker TLC on one model.
 *
 * Two TLC processes on one machine would unpack the standard modules into the same directory, and TLC names its state
 * directory after the start time in seconds. So each run gets its own temporary directory for both. The evaluation cache
 * that TLC calls LazyValue is disabled, because releases before September 2023 can lose states with it.
 */
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from './fetch-tla2tools.ts'
import { followProgress } from './progress.ts'
import { hasInitialStates, parseTlcOutput, type TlcResult, type TlcVerdict } from './tlc-output.ts'

/** Selects TLC's fingerprint function. It is fixed so that the node ids in a dump are the same in every run. */
const FINGERPRINT_INDEX = 1
const WORKER_COUNT = 2
const HEAP_MB = 3000

export interface Simulation {
  readonly seed: number
  /** The maximum number of steps per behaviour. */
  readonly depth: number
  /** If set, TLC writes `count` behaviours to files whose paths begin with `prefix`. Otherwise TLC simulates until it is stopped. */
  readonly files?: { readonly prefix: string; readonly count: number }
}

export interface TlcOptions {
  /** Path of the root module, such as `spec/MCMonElection.tla`. */
  readonly module: string
  /** Path of the configuration, by default the `.cfg` file next to the module. */
  readonly config?: string
  /** An additional directory with modules that the root module extends. */
  readonly library?: string
  /** Overrides for the configuration's constants, as TLA+ text: `MutantId` → `"E2"`, including the quotes. */
  readonly constants?: Readonly<Record<string, string>>
  /** Invariants, checked instead of the configuration's invariants and properties. */
  readonly invariants?: readonly string[]
  /** Temporal properties, checked instead of the configuration's invariants and properties. */
  readonly properties?: readonly string[]
  /** Replaces the configuration's SPECIFICATION formula. */
  readonly specification?: string
  /** The file to which the state graph is written. If set, TLC runs with one worker, so that the order is stable. */
  readonly dump?: string
  /** The number of TLC workers. Must be 1 for liveness checks: with more workers, this version of TLC can miss a violation. */
  readonly workerCount?: number
  /** Set to false to skip counting how often each action is taken. */
  readonly countsActions?: false
  /**
   * Set for models of up to a few tens of thousands of states. Disables the JVM's optimizing compiler, which costs such a model more than
   * it saves, often half of the run time.
   */
  readonly isSmall?: boolean
  /**
   * The time limit. It begins when TLC has computed the initial states, so that a slow start cannot use it up. A run that reaches the limit
   * has the verdict `Stopped`, unless it found a violation.
   */
  readonly stopAfterMs?: number
  /** If set, TLC generates random behaviours instead of searching all states. */
  readonly simulation?: Simulation
  /** If set, TLC writes checkpoints. `from` is the directory of the checkpoint to resume from; see long-run.ts. */
  readonly checkpoints?: { readonly from: string | undefined }
}

export interface TlcRun extends TlcResult {
  readonly elapsedMs: number
}

/** The parts of a configuration that a model may replace. */
export type ConfigChange = Pick<TlcOptions, 'constants' | 'invariants' | 'properties' | 'specification'>

const SECTION =
  /^(INVARIANTS?|PROPERTY|PROPERTIES)\b[\s\S]*?(?=^(?:CONSTANTS?|SPECIFICATION|INIT|NEXT|SYMMETRY|VIEW|CONSTRAINTS?|INVARIANTS?|PROPERTY|PROPERTIES|CHECK_DEADLOCK)\b|$(?![\s\S]))/gm

const formatSection = (title: string, names: readonly string[] | undefined): string =>
  names === undefined || names.length === 0 ? '' : `\n${title}\n  ${names.join('\n  ')}\n`

/** Applies the overrides to the text of a configuration. Errors: a message if an overridden constant is not in the configuration. */
export const overrideConfig = (
  text: string,
  { constants = {}, invariants, properties, specification }: ConfigChange,
): E.Either<string, string> => {
  let configText =
    specification === undefined ? text : text.replace(/^SPECIFICATION .*$/m, `SPECIFICATION ${specification}`)
  for (const [name, value] of Object.entries(constants)) {
    const line = new RegExp(`^(\\s*(?:CONSTANTS?\\s+)?${name}\\s*(?:=|<-)\\s*).*$`, 'm')
    if (!line.test(configText)) return E.left(`the configuration has no constant ${name}`)
    configText = configText.replace(line, (_, head: string) => head + value)
  }
  if (invariants === undefined && properties === undefined) return E.right(configText)
  return E.right(
    `${configText.replace(SECTION, '')}${formatSection('INVARIANTS', invariants)}${formatSection('PROPERTIES', properties)}`,
  )
}

interface Output {
  readonly text: string
  readonly isStopped: boolean
}

const runJava = async (
  args: readonly string[],
  cwd: string,
  stopAfterMs: number | undefined,
): Promise<E.Either<string, Output>> =>
  new Promise((done) => {
    let isStopped = false
    const child = spawn('java', [...args], { cwd, stdio: ['ignore', 'pipe', 'pipe'] })
    const parts: Buffer[] = []
    const outputText = (): string => Buffer.concat(parts).toString('utf8')
    const endProgress = followProgress(args.at(-1) ?? '', outputText)
    let timer: NodeJS.Timeout | undefined
    const stop = (): void => {
      isStopped = true
      child.kill()
    }
    child.stdout.on('data', (part: Buffer) => {
      parts.push(part)
      if (stopAfterMs !== undefined && timer === undefined && hasInitialStates(outputText()))
        timer = setTimeout(stop, stopAfterMs)
    })
    child.stderr.on('data', (part: Buffer) => parts.push(part))
    child.on('error', (problem) => {
      endProgress()
      done(E.left(`java did not start: ${problem.message}`))
    })
    child.on('close', () => {
      endProgress()
      clearTimeout(timer)
      done(E.right({ text: outputText(), isStopped }))
    })
  })

const simulationArguments = ({ seed, depth, files }: Simulation): readonly string[] => [
  '-simulate',
  ...(files === undefined ? [] : [`file=${files.prefix},num=${files.count}`]),
  ...['-seed', String(seed), '-depth', String(depth)],
]

/** Returns the arguments for `java`. TLC keeps its states and temporary files in the given directory. */
export const tlcArguments = (
  jar: string,
  directory: string,
  config: string,
  options: TlcOptions,
): readonly string[] => [
  ...(options.isSmall === true ? ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'] : ['-XX:+UseParallelGC']),
  `-Xmx${HEAP_MB}m`,
  `-Djava.io.tmpdir=${directory}`,
  '-Dtlc2.value.impl.LazyValue.off=true',
  ...(options.library === undefined ? [] : [`-DTLA-Library=${resolve(options.library)}`]),
  // Writes a checkpoint at each of TLC's periodic checks: after three seconds, then every minute. Until a resumed run has written its first
  // checkpoint, it may delete files that the previous checkpoint needs.
  ...(options.checkpoints === undefined ? [] : ['-Dtlc2.TLCGlobals.chkpt=1']),
  '-cp',
  jar,
  'tlc2.TLC',
  '-tool',
  // Counting actions slows TLC down. Dumps do not need the counts, and checkpoints do not preserve them.
  ...(options.countsActions !== false && options.dump === undefined && options.checkpoints === undefined
    ? ['-coverage', '1']
    : []),
  ...(options.checkpoints?.from === undefined ? [] : ['-recover', options.checkpoints.from]),
  ...(options.simulation === undefined ? [] : simulationArguments(options.simulation)),
  '-metadir',
  join(directory, 'states'),
  '-fp',
  String(FINGERPRINT_INDEX),
  '-workers',
  String(options.dump === undefined ? (options.workerCount ?? WORKER_COUNT) : 1),
  // Disables the deadlock check: a state without a successor only means that a bound has been reached.
  '-deadlock',
  ...(options.dump === undefined ? [] : ['-dump', 'dot,actionlabels', resolve(options.dump)]),
  '-config',
  config,
  basename(options.module),
]

/**
 * Checks one model.
 *
 * Errors: a message when TLC cannot be run at all. A model that does not parse yields the verdict `Failed` instead.
 */
export const runTlc = async (options: TlcOptions): Promise<E.Either<string, TlcRun>> => {
  const jar = await tla2toolsJar()
  if (E.isLeft(jar)) return jar
  const configPath = options.config ?? options.module.replace(/\.tla$/, '.cfg')
  const text = await readFile(configPath, 'utf8')
  // With symmetry, a dump would have only one of the states that differ in names.
  const configText = overrideConfig(
    options.dump === undefined ? text : text.replace(/^SYMMETRY .*$/m, ''),
    options,
  )
  if (E.isLeft(configText)) return E.left(`${configPath}: ${configText.left}`)
  const directory = await mkdtemp(join(tmpdir(), 'monclave-tlc-'))
  try {
    const config = join(directory, 'model.cfg')
    await writeFile(config, configText.right)
    const startedMs = performance.now()
    const output = await runJava(
      tlcArguments(jar.right, directory, config, options),
      resolve(dirname(options.module)),
      options.stopAfterMs,
    )
    if (E.isLeft(output)) return output
    const result = parseTlcOutput(output.right.text)
    const verdict: TlcVerdict =
      output.right.isStopped && result.verdict._tag === 'Failed' ? { _tag: 'Stopped' } : result.verdict
    return E.right({ ...result, verdict, elapsedMs: performance.now() - startedMs })
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
