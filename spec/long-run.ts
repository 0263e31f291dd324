/**
 * Checks models that are too large for one sitting, one after the other:
 * `npx tsx spec/long-run.ts [--minutes N] [--workers N] [--folder DIR] [MODEL]...`.
 *
 * TLC keeps its states in the folder and writes a checkpoint there every minute. After the minutes it is ended at its next
 * checkpoint; it may also be killed. The next run continues from the last checkpoint, unless the model has changed. The exit code
 * is 1 when TLC finds a violation or fails.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from './fetch-tla2tools.ts'
import { type Model, readManifest } from './manifest.ts'
import { modelHash } from './model-hash.ts'
import { judge } from './run.ts'
import { parseTlcOutput } from './tlc-output.ts'
import { overrideConfig, tlcArguments } from './tlc.ts'

/** The first takes hours, the second several nights. */
const DEFAULT_MODELS = ['MonSync-widest', 'MonQuorum-wide']
/** The lines that are shown while TLC runs. */
const PROGRESS = /^(?:Progress\(|Starting recovery|Recovery completed)/
const UNFINISHED = 'no violation so far; the same command continues'
const ERROR = /^@!@!@STARTMSG \d+:1 /m

interface Sitting {
  readonly model: Model
  /** Only of this model in this version. */
  readonly folder: string
  readonly ms: number
  readonly workerCount: number
}

/** The folder of TLC's run that has a whole checkpoint. Runs without one are removed. */
const checkpointIn = async (states: string): Promise<string | undefined> => {
  const runs = (existsSync(states) ? await readdir(states) : []).map((name) => join(states, name))
  const whole = runs.find(
    (run) => existsSync(join(run, 'queue.chkpt')) && existsSync(join(run, 'vars.chkpt')),
  )
  for (const run of runs) if (run !== whole) await rm(run, { recursive: true })
  return whole
}

/** What TLC has printed, and whether it was ended at a checkpoint. */
const runUntil = async (
  args: readonly string[],
  ms: number,
): Promise<readonly [string, isStopped: boolean]> => {
  const endMs = performance.now() + ms
  const tlc = spawn('java', args, { cwd: import.meta.dirname, stdio: ['ignore', 'pipe', 'inherit'] })
  const closed = once(tlc, 'close')
  const lines: string[] = []
  // TLC prints its progress just after each checkpoint.
  let isSaved = false
  process.once('SIGTERM', () => tlc.kill('SIGKILL'))
  for await (const line of createInterface({ input: tlc.stdout })) {
    lines.push(line)
    if (PROGRESS.test(line)) process.stdout.write(`${line}\n`)
    if (line.startsWith('Progress(') && isSaved && performance.now() >= endMs) tlc.kill('SIGKILL')
    isSaved ||= line.startsWith('Checkpointing completed')
  }
  await closed
  return [lines.join('\n'), tlc.killed]
}

/** Each worker has its own part of a checkpoint, so their number must stay. */
const workersOf = async (checkpoint: string): Promise<number> =>
  (await readdir(checkpoint)).filter((name) => /-\d+\.chkpt$/.test(name)).length

/** A line on how far the model is. Errors: what is wrong with it. */
const sit = async ({ model, folder, ms, workerCount }: Sitting): Promise<E.Either<string, string>> => {
  const [passed, failed] = [join(folder, 'passed.txt'), join(folder, 'failed.txt')]
  if (existsSync(passed)) return E.right(await readFile(passed, 'utf8'))
  if (existsSync(failed)) return E.left(await readFile(failed, 'utf8'))
  const jar = await tla2toolsJar()
  if (E.isLeft(jar)) return jar
  const config = overrideConfig(await readFile(join(import.meta.dirname, model.config), 'utf8'), model)
  if (E.isLeft(config)) return config
  await mkdir(folder, { recursive: true })
  // Witnesses are noted in registers of TLC, which a checkpoint does not keep.
  await writeFile(join(folder, 'model.cfg'), config.right.replace(/^ +Reachability$/m, ''))
  const from = await checkpointIn(join(folder, 'states'))
  const args = tlcArguments(jar.right, folder, join(folder, 'model.cfg'), {
    module: model.module,
    workerCount: from === undefined ? workerCount : await workersOf(from),
    checkpoints: { from },
  })
  const [output, isStopped] = await runUntil(args, ms)
  const result = parseTlcOutput(output)
  if (result.verdict._tag === 'Failed' && !ERROR.test(output))
    return isStopped
      ? E.right(UNFINISHED)
      : E.left(`TLC has ended early; the same command continues\n${result.verdict.message}`)
  const problems = judge({ ...model, expect: 'ok', actions: [], witnesses: [] }, { ...result, elapsedMs: 0 })
  const text =
    problems.length > 0
      ? `${problems.join('\n')}\nTo begin again, remove ${folder}`
      : `complete, ${result.distinctCount} distinct states and no violation`
  // TLC writes a checkpoint after a violation too, and would continue behind it.
  await writeFile(problems.length > 0 ? failed : passed, text)
  await rm(join(folder, 'states'), { recursive: true, force: true })
  return problems.length > 0 ? E.left(text) : E.right(text)
}

/** The folder for this version of the model; those of other versions are removed. */
const folderOf = async (parent: string, { name, module, constants = {} }: Model): Promise<string> => {
  const hash = await modelHash(join(import.meta.dirname, module), constants)
  const own = resolve(parent, name)
  for (const other of existsSync(own) ? await readdir(own) : [])
    if (other !== hash && /^[0-9a-f]{64}$/.test(other)) {
      process.stdout.write(`${name} has changed since its last run, and begins again\n`)
      await rm(join(own, other), { recursive: true })
    }
  return join(own, hash)
}

/** Prints a line for each model that it has worked on. */
const main = async (): Promise<E.Either<string, undefined>> => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: '480' },
      workers: { type: 'string', default: String(availableParallelism()) },
      folder: { type: 'string', default: join(import.meta.dirname, '..', '.cache', 'long-run') },
    },
  })
  if (!/^\d+$/.test(values.minutes)) return E.left(`--minutes ${values.minutes}: give a whole number`)
  if (!/^[1-9]\d*$/.test(values.workers))
    return E.left(`--workers ${values.workers}: give a whole number from 1 on`)
  const manifest = await readManifest()
  if (E.isLeft(manifest)) return manifest
  const models: Model[] = []
  for (const name of positionals.length > 0 ? positionals : DEFAULT_MODELS) {
    const model = manifest.right.find((each) => each.name === name && each.properties === undefined)
    if (model === undefined) return E.left(`${name}: choose a model of safety from spec/manifest.json`)
    models.push(model)
  }
  const endMs = performance.now() + Number(values.minutes) * 60_000
  for (const model of models) {
    const folder = await folderOf(values.folder, model)
    const sat = await sit({
      model,
      folder,
      ms: endMs - performance.now(),
      workerCount: Number(values.workers),
    })
    if (E.isLeft(sat)) return E.left(`FAIL ${model.name}: ${sat.left}`)
    process.stdout.write(`ok   ${model.name}: ${sat.right}\n`)
    if (sat.right === UNFINISHED) break
  }
  return E.right(undefined)
}

const outcome = await main()
if (E.isLeft(outcome)) process.stdout.write(`${outcome.left}\n`)
process.exitCode = E.isLeft(outcome) ? 1 : 0
