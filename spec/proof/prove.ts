/**
 * `make prove`: checks every proof with TLAPS, and that TLC refutes its theorem with each injected bug. Then writes `accepted.json`.
 *
 * `--proof NAME` checks and records only that proof; `--module NAME` checks only one module, and records nothing.
 * `--z3 PATH` and `--seed N`, both repeatable, add a solver or a random seed with which each step must also be proved.
 * `--stretch N` multiplies the five-second timeout per step by N; `--threads N` checks N modules in parallel. Step and module
 * results are cached in `.cache/tlaps/` for each prover and set of solvers, so a second run checks only what has changed.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import { readManifest } from '#conformance/tlc/manifest.ts'
import { findMismatches, tlcOptionsOf } from '#conformance/tlc/model-run.ts'
import { runTlc } from '#conformance/tlc/tlc.ts'
import { writeAcceptance } from './accepted.ts'
import {
  hashesOf,
  hasTheorems,
  findRefutingModel,
  PROOFS,
  readSources,
  type Sources,
  SPEC,
  findUnproved,
} from './sources.ts'
import { findProver, type Prover, runTlapm, STEP_FAILED } from './tlapm.ts'

const { values: options } = parseArgs({
  options: {
    proof: { type: 'string' },
    module: { type: 'string' },
    z3: { type: 'string', multiple: true, default: [] },
    seed: { type: 'string', multiple: true, default: [] },
    stretch: { type: 'string', default: '6' },
    threads: { type: 'string', default: String(availableParallelism()) },
  },
})
const stretch = Number(options.stretch)
const threadCount = Number(options.threads)

const waitingJobs: (() => void)[] = []
let unfinishedCount = 0

/** Runs `job` as soon as fewer than `--threads` others are running. */
const enqueue = async <A>(job: () => Promise<A>): Promise<A> => {
  unfinishedCount += 1
  if (unfinishedCount > threadCount) await new Promise<void>((start) => waitingJobs.push(start))
  try {
    return await job()
  } finally {
    unfinishedCount -= 1
    waitingJobs.shift()?.()
  }
}

const report = (isOk: boolean, text: string): boolean => {
  process.stdout.write(`${isOk ? 'ok  ' : 'FAIL'} ${text}\n`)
  return isOk
}

const namesOf = (prover: Prover): readonly string[] => [prover, ...prover.solvers].map(({ name }) => name)

const cacheOf = (prover: Prover, directory: string): string =>
  join(
    SPEC,
    '..',
    '.cache',
    'tlaps',
    ...namesOf(prover).map((name) => name.replace(/[^\w.]+/g, '-')),
    directory,
  )

/** Copies the sources into one directory, so that tlapm checks exactly the texts whose hashes are recorded. */
const copySources = (directory: string, sources: Sources): string => {
  mkdirSync(directory, { recursive: true })
  for (const [path, text] of sources) writeFileSync(join(directory, basename(path)), text)
  return directory
}

/**
 * Proves a module unless it is unchanged since its last proof: tlapm does not cache its checks of cited facts, most of its work.
 * Returns the number of obligations, or 0 if the module is not proved.
 */
const proveModule = async (prover: Prover, directory: string, path: string): Promise<number> => {
  const hash = createHash('sha256')
  for (const file of readSources([basename(path, '.tla')]).keys())
    hash.update(readFileSync(join(directory, basename(file))))
  const cacheFile = join(directory, `${basename(path)}.${hash.digest('hex')}.proved`)
  const cachedCount = existsSync(cacheFile) ? Number(readFileSync(cacheFile, 'utf8')) : 0
  if (cachedCount > 0) {
    report(true, `spec/${path}: unchanged since it was proved`)
    return cachedCount
  }
  const run = await enqueue(() => runTlapm(prover, { directory, path, stretch }))
  if (run.exitCode === 0 && run.provedCount > 0) {
    writeFileSync(cacheFile, String(run.provedCount))
    report(true, `spec/${path}: ${run.provedCount} obligations`)
    return run.provedCount
  }
  const why =
    run.exitCode === STEP_FAILED
      ? `not proved in lines ${run.failedLines.join(', ')}; on a busy machine, try ARGS="--stretch ${3 * stretch}"`
      : `tlapm ended with code ${String(run.exitCode)}`
  report(false, `spec/${path}: ${why}; see ${run.log}`)
  return 0
}

/** Checks that the theorem is false with the bug: TLC must find a behaviour that violates one of its properties. */
const isRefutedWithBug = async (sources: Sources, id: string): Promise<boolean> => {
  const manifest = await readManifest()
  if (E.isLeft(manifest)) return report(false, `spec/manifest.json: ${manifest.left}`)
  const model = findRefutingModel(manifest.right, sources, id)
  if (model === undefined)
    return report(
      false,
      `spec/manifest.json has no model in which the bug ${id} violates a theorem's property`,
    )
  const run = await runTlc({ ...tlcOptionsOf(model), workerCount: 1, countsActions: false })
  if (E.isLeft(run)) return report(false, `${model.name}: TLC did not run: ${run.left}`)
  const { verdict } = run.right
  const problems = findMismatches(model, run.right)
  return verdict._tag === 'Violated' && problems.length === 0
    ? report(
        true,
        `with the bug ${id}, TLC finds a counterexample to ${verdict.property} of ${verdict.trace.length} states`,
      )
    : report(false, `${model.name}: ${problems.join('; ')}`)
}

const checkAndRecordProof = async (prover: Prover, name: string): Promise<boolean> => {
  const proof = PROOFS[name]
  if (proof === undefined)
    return report(false, `there is no proof ${name}; choose one of ${Object.keys(PROOFS).join(', ')}`)
  const sources = readSources(proof.modules)
  const unproved = [...sources].flatMap(([path, text]) =>
    findUnproved(text).map((what) => `spec/${path} has ${what}`),
  )
  if (unproved.length > 0)
    return report(false, `a proof may take nothing for granted: ${unproved.join('; ')}`)
  const directory = copySources(cacheOf(prover, 'proofs'), sources)
  const modules = [...sources].filter(([, text]) => hasTheorems(text))
  const counts = await Promise.all(modules.map(([path]) => proveModule(prover, directory, path)))
  // A proof that fails anyway says nothing about a bug.
  if (counts.includes(0)) return false
  const results = await Promise.all(proof.bugs.map((id) => enqueue(() => isRefutedWithBug(sources, id))))
  if (results.includes(false)) return false
  const obligations = counts.reduce((sum, count) => sum + count, 0)
  const solvers = prover.solvers.map((solver) => solver.name)
  writeAcceptance(name, { prover: prover.name, solvers, obligations, hashes: hashesOf(sources) })
  return report(
    true,
    `the proof of ${name}, ${obligations} obligations, is accepted and recorded in spec/proof/accepted.json`,
  )
}

const main = async (): Promise<boolean> => {
  if (!(stretch > 0 && threadCount >= 1))
    return report(false, '--stretch and --threads need positive numbers')
  const found = findProver(options.z3, options.seed)
  if (E.isLeft(found)) return report(false, found.left)
  const prover = found.right
  report(true, namesOf(prover).join(', '))
  if (options.module !== undefined) {
    const sources = readSources([options.module])
    const path = `proof/${options.module}.tla`
    return sources.has(path)
      ? (await proveModule(prover, copySources(cacheOf(prover, 'proofs'), sources), path)) > 0
      : report(false, `there is no spec/${path}`)
  }
  const names = options.proof === undefined ? Object.keys(PROOFS) : [options.proof]
  const results = await Promise.all(names.map((name) => checkAndRecordProof(prover, name)))
  const acceptedCount = results.filter(Boolean).length
  return report(
    acceptedCount === names.length,
    `${acceptedCount} of ${names.length} proofs accepted in ${Math.round(process.uptime())} s`,
  )
}

process.exitCode = (await main()) ? 0 : 1
