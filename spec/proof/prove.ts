/**
 * `make prove`: checks every proof with TLAPS, and checks that each injected bug makes the proof fail. Then writes `accepted.json`.
 *
 * `--proof NAME` checks and records only that proof; `--module NAME` checks only one module, and records nothing.
 * `--stretch N` multiplies the solver's five-second timeout per step by N; `--threads N` checks N steps in parallel. Step and
 * module results are cached in `.cache/tlaps/`, so a second run checks only what has changed.
 */
import { spawn, spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import {
  ACCEPTED_FILE,
  type Bug,
  hashesOf,
  hasTheorems,
  findLemma,
  PROOFS,
  readSources,
  type Sources,
  SPEC,
  findUnproved,
  withBug,
} from './sources.ts'

const RELEASE = 'https://github.com/tlaplus/tlapm/releases/tag/1.6.0-pre'
const CACHE = join(SPEC, '..', '.cache', 'tlaps')
/** The exit code of `tlapm --strict` when a step was not proved: src/tlapm_lib.ml of tlapm. */
const STEP_FAILED = 10
const PROGRESS_EVERY = 25

const { values: options } = parseArgs({
  options: {
    proof: { type: 'string' },
    module: { type: 'string' },
    stretch: { type: 'string', default: '6' },
    threads: { type: 'string', default: String(availableParallelism()) },
  },
})

interface Run {
  readonly exitCode: number | null
  readonly provedCount: number
  readonly failedLines: readonly number[]
  readonly log: string
}

/** Copies the sources into one directory, so that tlapm checks exactly the texts whose hashes are recorded. */
const copySources = (name: string, sources: Sources): string => {
  const directory = join(CACHE, name)
  mkdirSync(directory, { recursive: true })
  for (const [path, text] of sources) writeFileSync(join(directory, basename(path)), text)
  return directory
}

/** Checks lines `first` to `last` of a module, or all if both are 0. In toolbox mode, tlapm prints `@!!key:value` lines for each step. */
const runTlapm = async (directory: string, path: string, first = 0, last = 0): Promise<Run> => {
  const file = basename(path)
  const limits = ['--stretch', options.stretch, '--threads', options.threads]
  const child = spawn(
    'tlapm',
    ['--strict', '--method', 'smt', ...limits, '--toolbox', String(first), String(last), file],
    // stdin stays open because tlapm busy-polls a closed stdin (src/backend/schedule.ml). A larger OCaml minor heap makes tlapm faster.
    {
      cwd: directory,
      stdio: ['pipe', 'ignore', 'pipe'],
      env: { OCAMLRUNPARAM: 's=4M,o=400', ...process.env },
    },
  )
  const exitCodePromise = new Promise<number | null>((done) => child.on('close', done))
  const output: string[] = []
  const block = new Map<string, string>()
  const provedIds = new Set<string | undefined>()
  const failedLines = new Set<number>()
  for await (const line of createInterface(child.stderr)) {
    output.push(line)
    const [, key = '', value = ''] = /^@!!(\w+):(.*)/.exec(line) ?? []
    block.set(key, value)
    if (key !== 'status') continue
    if (value === 'failed') failedLines.add(Number.parseInt(block.get('loc') ?? '', 10))
    if ((value === 'proved' || value === 'trivial') && !provedIds.has(block.get('id'))) {
      provedIds.add(block.get('id'))
      if (provedIds.size % PROGRESS_EVERY === 0)
        process.stdout.write(`     ${file}: ${provedIds.size} of ${block.get('count') ?? '?'}\n`)
    }
  }
  const log = join(directory, `${file}.log`)
  writeFileSync(log, output.join('\n'))
  return { exitCode: await exitCodePromise, provedCount: provedIds.size, failedLines: [...failedLines], log }
}

const report = (isOk: boolean, text: string): boolean => {
  process.stdout.write(`${isOk ? 'ok  ' : 'FAIL'} ${text}\n`)
  return isOk
}

/** Proves a module unless it is unchanged since its last proof. tlapm does not cache its checks of cited facts, most of its work. */
const proveModule = async (directory: string, path: string): Promise<boolean> => {
  const files = [...readSources([basename(path, '.tla')]).keys()].map((file) =>
    join(directory, basename(file)),
  )
  const texts = files.map((file) => readFileSync(file, 'utf8')).join('')
  const cacheFile = join(directory, `${basename(path)}.proved`)
  if (existsSync(cacheFile) && readFileSync(cacheFile, 'utf8') === texts)
    return report(true, `spec/${path}: unchanged since it was proved`)
  const run = await runTlapm(directory, path)
  if (run.exitCode === 0 && run.provedCount > 0) {
    writeFileSync(cacheFile, texts)
    return report(true, `spec/${path}: ${run.provedCount} obligations`)
  }
  const why =
    run.exitCode === STEP_FAILED
      ? `not proved in lines ${run.failedLines.join(', ')}; on a busy machine, try ARGS="--stretch ${3 * Number(options.stretch)}"`
      : `tlapm ended with code ${String(run.exitCode)}`
  return report(false, `spec/${path}: ${why}; see ${run.log}`)
}

const failsWithBug = async (sources: Sources, { id, lemma }: Bug): Promise<boolean> => {
  const place = findLemma(sources, lemma)
  if (place === undefined) return report(false, `${id}: there is no lemma ${lemma}`)
  const directory = copySources(id, withBug(sources, id))
  // The steps that do not depend on the bug need no second check.
  cpSync(join(CACHE, 'proofs', '.tlacache'), join(directory, '.tlacache'), { recursive: true })
  const run = await runTlapm(directory, place.path, place.first, place.last)
  return run.exitCode === STEP_FAILED
    ? report(true, `with the bug ${id}, ${lemma} fails in line ${run.failedLines.join(', ')}`)
    : report(false, `with the bug ${id}, a step of ${lemma} must fail, but none did; see ${run.log}`)
}

/** Writes the hashes of `sources` to accepted.json, and keeps the hashes that are recorded for the other proofs. */
const recordHashes = (sources: Sources): void => {
  const allSources = readSources()
  const oldHashes = t.record(t.string, t.string).decode(JSON.parse(readFileSync(ACCEPTED_FILE, 'utf8')))
  const hashes = Object.entries({ ...(E.isRight(oldHashes) ? oldHashes.right : {}), ...hashesOf(sources) })
    .filter(([path]) => allSources.has(path))
    .sort(([a], [b]) => (a < b ? -1 : 1))
  writeFileSync(ACCEPTED_FILE, `${JSON.stringify(Object.fromEntries(hashes), undefined, 2)}\n`)
}

const checkAndRecordProof = async (name: string): Promise<boolean> => {
  const proof = PROOFS[name]
  if (proof === undefined)
    return report(false, `there is no proof ${name}; choose one of ${Object.keys(PROOFS).join(', ')}`)
  const sources = readSources(proof.modules)
  const unproved = [...sources].flatMap(([path, text]) =>
    findUnproved(text).map((what) => `spec/${path} has ${what}`),
  )
  if (unproved.length > 0)
    return report(false, `a proof may take nothing for granted: ${unproved.join('; ')}`)
  const directory = copySources('proofs', sources)
  const results: boolean[] = []
  for (const [path, text] of sources) if (hasTheorems(text)) results.push(await proveModule(directory, path))
  // A proof that fails anyway says nothing about a bug.
  if (results.includes(false)) return false
  for (const bug of proof.bugs) results.push(await failsWithBug(sources, bug))
  if (results.includes(false)) return false
  recordHashes(sources)
  return report(true, `the proof of ${name} is accepted, and recorded in spec/proof/accepted.json`)
}

const main = async (): Promise<boolean> => {
  const help = spawnSync('tlapm', ['--help'], { encoding: 'utf8' })
  if (help.error !== undefined || !`${help.stdout}${help.stderr}`.includes('--strict'))
    return report(false, `PATH has no tlapm with the option --strict. Install TLAPS from ${RELEASE}`)
  if (options.module !== undefined) {
    const sources = readSources([options.module])
    const path = `proof/${options.module}.tla`
    return sources.has(path)
      ? proveModule(copySources('proofs', sources), path)
      : report(false, `there is no spec/${path}`)
  }
  const results: boolean[] = []
  for (const name of options.proof === undefined ? Object.keys(PROOFS) : [options.proof])
    results.push(await checkAndRecordProof(name))
  return !results.includes(false)
}

process.exitCode = (await main()) ? 0 : 1
