/**
 * Checks models that are too large to finish in one run, one after the other:
 * `node conformance/tlc/long-run.ts [--minutes N] [--gigabytes N] [--workers N] [--folder DIR] [MODEL]...`.
 *
 * TLC keeps its states in DIR and writes a checkpoint there every minute. After `--minutes`, TLC is stopped at its next
 * checkpoint; killing it is safe too. The next run resumes from the last checkpoint, unless the model has changed. The exit code
 * is 1 when TLC finds a violation or fails. A model whose states need more than `--gigabytes` is ended there, and its states are deleted.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from './fetch-tla2tools.ts'
import { type Model, readManifest, SPEC } from './manifest.ts'
import { modelHash } from './model-hash.ts'
import { findMismatches } from './model-run.ts'
import { overrideConfig, tlcArguments } from './tlc.ts'
import { parseTlcOutput } from './tlc-output.ts'

/** The models to check if none is specified. Neither has been run to completion. */
const DEFAULT_MODELS = ['MonSync-widest', 'MonQuorum-wide']
/** Matches the lines of TLC's output that are echoed while it runs. */
const PROGRESS_LINE = /^(?:Progress\(|Starting recovery|Recovery completed)/
const UNFINISHED = 'no violation so far; the same command continues'
const ERROR_MESSAGE_START = /^@!@!@STARTMSG \d+:1 /m

interface RunSettings {
  readonly model: Model
  /** The working directory, which is specific to this version of the model. */
  readonly directory: string
  readonly timeLimitMs: number
  readonly bytesMax: number
  readonly workerCount: number
}

/** Returns the directory of the TLC run that has a complete checkpoint, if any, and deletes the directories of all other runs. */
const findCheckpoint = async (states: string): Promise<string | undefined> => {
  const runs = (existsSync(states) ? await readdir(states) : []).map((name) => join(states, name))
  const resumableRun = runs.find(
    (run) => existsSync(join(run, 'queue.chkpt')) && existsSync(join(run, 'vars.chkpt')),
  )
  for (const run of runs) if (run !== resumableRun) await rm(run, { recursive: true })
  return resumableRun
}

/** TLC deletes files of its queue at any time. */
const bytesIn = (directory: string): number =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).reduce(
    (sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  )

/** Runs TLC until it exits, or until its first checkpoint at which `isOver`. Returns TLC's output, and whether TLC was killed. */
const runUntil = async (
  args: readonly string[],
  isOver: () => boolean,
): Promise<readonly [string, isStopped: boolean]> => {
  const tlc = spawn('java', args, { cwd: SPEC, stdio: ['ignore', 'pipe', 'inherit'] })
  const closed = once(tlc, 'close')
  const lines: string[] = []
  // TLC prints its progress just after each checkpoint.
  let hasCheckpoint = false
  process.once('SIGTERM', () => tlc.kill('SIGKILL'))
  for await (const line of createInterface({ input: tlc.stdout })) {
    lines.push(line)
    if (PROGRESS_LINE.test(line)) process.stdout.write(`${line}\n`)
    if (line.startsWith('Progress(') && hasCheckpoint && isOver()) tlc.kill('SIGKILL')
    hasCheckpoint ||= line.startsWith('Checkpointing completed')
  }
  await closed
  return [lines.join('\n'), tlc.killed]
}

/** Counts the workers that wrote a checkpoint. Each worker writes its own part, so a resumed run must use the same number. */
const countWorkers = async (checkpoint: string): Promise<number> =>
  (await readdir(checkpoint)).filter((name) => /-\d+\.chkpt$/.test(name)).length

/** Starts or resumes the check of one model, and returns a status line. Errors: the violation, or the reason why TLC failed. */
const continueCheck = async ({
  model,
  directory,
  timeLimitMs,
  bytesMax,
  workerCount,
}: RunSettings): Promise<E.Either<string, string>> => {
  const [passedFile, failedFile] = [join(directory, 'passed.txt'), join(directory, 'failed.txt')]
  if (existsSync(passedFile)) return E.right(await readFile(passedFile, 'utf8'))
  if (existsSync(failedFile)) return E.left(await readFile(failedFile, 'utf8'))
  const jar = await tla2toolsJar()
  if (E.isLeft(jar)) return jar
  const config = overrideConfig(await readFile(join(SPEC, model.config), 'utf8'), model)
  if (E.isLeft(config)) return config
  await mkdir(directory, { recursive: true })
  // The Reachability check is removed: it records witnesses in TLC registers, which a checkpoint does not preserve.
  await writeFile(join(directory, 'model.cfg'), config.right.replace(/^ +Reachability$/m, ''))
  const from = await findCheckpoint(join(directory, 'states'))
  const args = tlcArguments(jar.right, directory, join(directory, 'model.cfg'), {
    module: model.module,
    workerCount: from === undefined ? workerCount : await countWorkers(from),
    checkpoints: { from },
  })
  const deadlineMs = performance.now() + timeLimitMs
  const isTooLarge = (): boolean => bytesIn(directory) > bytesMax
  const [output, isStopped] = await runUntil(args, () => performance.now() >= deadlineMs || isTooLarge())
  const result = parseTlcOutput(output)
  const { verdict } = result
  const isUnfinished = verdict._tag === 'Failed' && !ERROR_MESSAGE_START.test(output)
  if (isUnfinished && isStopped && isTooLarge()) {
    const incomplete = `incomplete: no violation in ${bytesMax / 1e9} GB of states. To start over, remove ${directory}`
    await writeFile(passedFile, incomplete)
    await rm(join(directory, 'states'), { recursive: true })
    return E.right(incomplete)
  }
  if (isUnfinished)
    return isStopped
      ? E.right(UNFINISHED)
      : E.left(`TLC exited early; the same command continues\n${verdict.message}`)
  const problems = findMismatches(
    { ...model, expect: 'ok', actions: [], witnesses: [] },
    { ...result, elapsedMs: 0 },
  )
  const text =
    problems.length > 0
      ? `${problems.join('\n')}\nTo start over, remove ${directory}`
      : `complete, ${result.distinctCount} distinct states and no violation`
  // The result is saved and the states are deleted: TLC also writes a checkpoint after a violation, and would resume past the violation.
  await writeFile(problems.length > 0 ? failedFile : passedFile, text)
  await rm(join(directory, 'states'), { recursive: true, force: true })
  return problems.length > 0 ? E.left(text) : E.right(text)
}

/** Returns the directory for this version of the model, and deletes the directories of other versions. */
const prepareDirectory = async (parent: string, { name, module, constants = {} }: Model): Promise<string> => {
  const hash = await modelHash(join(SPEC, module), constants)
  const modelDirectory = resolve(parent, name)
  for (const other of existsSync(modelDirectory) ? await readdir(modelDirectory) : [])
    if (other !== hash && /^[0-9a-f]{64}$/.test(other)) {
      process.stdout.write(`${name} has changed since its last run, and starts over\n`)
      await rm(join(modelDirectory, other), { recursive: true })
    }
  return join(modelDirectory, hash)
}

/** Checks the selected models until the time limit, and prints a status line for each. */
const main = async (): Promise<E.Either<string, undefined>> => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: '480' },
      gigabytes: { type: 'string', default: 'Infinity' },
      workers: { type: 'string', default: String(availableParallelism()) },
      folder: { type: 'string', default: join(SPEC, '..', '.cache', 'long-run') },
    },
  })
  if (!/^\d+$/.test(values.minutes)) return E.left(`--minutes ${values.minutes}: give a whole number`)
  if (!(Number(values.gigabytes) >= 0)) return E.left(`--gigabytes ${values.gigabytes}: give a number`)
  if (!/^[1-9]\d*$/.test(values.workers))
    return E.left(`--workers ${values.workers}: give a whole number from 1 on`)
  const manifest = await readManifest()
  if (E.isLeft(manifest)) return manifest
  const models: Model[] = []
  for (const name of positionals.length > 0 ? positionals : DEFAULT_MODELS) {
    const model = manifest.right.find(
      (candidate) => candidate.name === name && candidate.properties === undefined,
    )
    if (model === undefined) return E.left(`${name}: choose a safety model from spec/manifest.json`)
    models.push(model)
  }
  const deadlineMs = performance.now() + Number(values.minutes) * 60_000
  for (const model of models) {
    const directory = await prepareDirectory(values.folder, model)
    const status = await continueCheck({
      model,
      directory,
      timeLimitMs: deadlineMs - performance.now(),
      bytesMax: 1e9 * Number(values.gigabytes),
      workerCount: Number(values.workers),
    })
    if (E.isLeft(status)) return E.left(`FAIL ${model.name}: ${status.left}`)
    process.stdout.write(`ok   ${model.name}: ${status.right}\n`)
    if (status.right === UNFINISHED) break
  }
  return E.right(undefined)
}

const outcome = await main()
if (E.isLeft(outcome)) process.stdout.write(`${outcome.left}\n`)
process.exitCode = E.isLeft(outcome) ? 1 : 0
