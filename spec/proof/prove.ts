/**
 * `make prove`: checks every proof with TLAPS, and that it fails with each of its bugs. Then writes `accepted.json`.
 *
 * `--stretch N` gives the solver N times five seconds for a step; `--threads N` checks N steps at once. Results of steps are
 * kept in `.cache/tlaps/`, so a second run checks only what has changed.
 */
import { spawn, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import {
  ACCEPTED,
  BUGS,
  hashesOf,
  hasTheorems,
  placeOf,
  readSources,
  type Sources,
  SPEC,
  unprovedIn,
  withBug,
} from './sources.ts'

const RELEASE = 'https://github.com/tlaplus/tlapm/releases/tag/1.6.0-pre'
const CACHE = join(SPEC, '..', '.cache', 'tlaps')
/** The exit code of `tlapm --strict` when a step was not proved: src/tlapm_lib.ml of tlapm. */
const STEP_FAILED = 10
const PROGRESS_EVERY = 25

const { values: options } = parseArgs({
  options: {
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

/** Copies the sources into one directory, so that what is checked is what was hashed. */
const copy = (name: string, sources: Sources): string => {
  const directory = join(CACHE, name)
  mkdirSync(directory, { recursive: true })
  for (const [path, text] of sources) writeFileSync(join(directory, basename(path)), text)
  return directory
}

/** Checks these lines of a module, or with 0 and 0 all. In toolbox mode tlapm prints a block of `@!!key:value` for each step. */
const tlapm = async (directory: string, path: string, first = 0, last = 0): Promise<Run> => {
  const file = basename(path)
  const limits = ['--stretch', options.stretch, '--threads', options.threads]
  const child = spawn(
    'tlapm',
    ['--strict', '--method', 'smt', ...limits, '--toolbox', String(first), String(last), file],
    // With a closed stdin tlapm polls it without pause (src/backend/schedule.ml). A larger minor heap makes it faster.
    {
      cwd: directory,
      stdio: ['pipe', 'ignore', 'pipe'],
      env: { OCAMLRUNPARAM: 's=4M,o=400', ...process.env },
    },
  )
  const ended = new Promise<number | null>((done) => child.on('close', done))
  const output: string[] = []
  const block = new Map<string, string>()
  const proved = new Set<string | undefined>()
  const failedLines = new Set<number>()
  for await (const line of createInterface(child.stderr)) {
    output.push(line)
    const [, key = '', value = ''] = /^@!!(\w+):(.*)/.exec(line) ?? []
    block.set(key, value)
    if (key !== 'status') continue
    if (value === 'failed') failedLines.add(Number.parseInt(block.get('loc') ?? '', 10))
    if ((value === 'proved' || value === 'trivial') && !proved.has(block.get('id'))) {
      proved.add(block.get('id'))
      if (proved.size % PROGRESS_EVERY === 0)
        process.stdout.write(`     ${file}: ${proved.size} of ${block.get('count') ?? '?'}\n`)
    }
  }
  const log = join(directory, `${file}.log`)
  writeFileSync(log, output.join('\n'))
  return { exitCode: await ended, provedCount: proved.size, failedLines: [...failedLines], log }
}

const report = (isRight: boolean, text: string): boolean => {
  process.stdout.write(`${isRight ? 'ok  ' : 'FAIL'} ${text}\n`)
  return isRight
}

const isProved = async (directory: string, path: string): Promise<boolean> => {
  const run = await tlapm(directory, path)
  if (run.exitCode === 0 && run.provedCount > 0)
    return report(true, `spec/${path}: ${run.provedCount} obligations`)
  const why =
    run.exitCode === STEP_FAILED
      ? `not proved in lines ${run.failedLines.join(', ')}; on a busy machine, try ARGS="--stretch ${3 * Number(options.stretch)}"`
      : `tlapm ended with code ${String(run.exitCode)}`
  return report(false, `spec/${path}: ${why}; see ${run.log}`)
}

const failsWith = async (sources: Sources, { id, lemma }: (typeof BUGS)[number]): Promise<boolean> => {
  const place = placeOf(sources, lemma)
  if (place === undefined) return report(false, `${id}: there is no lemma ${lemma}`)
  const directory = copy(id, withBug(sources, id))
  // The steps that do not depend on the bug need no second check.
  cpSync(join(CACHE, 'proofs', '.tlacache'), join(directory, '.tlacache'), { recursive: true })
  const run = await tlapm(directory, place.path, place.first, place.last)
  return run.exitCode === STEP_FAILED
    ? report(true, `with the bug ${id}, ${lemma} fails in line ${run.failedLines.join(', ')}`)
    : report(false, `with the bug ${id}, a step of ${lemma} must fail, but none did; see ${run.log}`)
}

const main = async (): Promise<boolean> => {
  const help = spawnSync('tlapm', ['--help'], { encoding: 'utf8' })
  if (help.error !== undefined || !`${help.stdout}${help.stderr}`.includes('--strict'))
    return report(false, `PATH has no tlapm with the option --strict. Install TLAPS from ${RELEASE}`)
  const sources = readSources()
  const unproved = [...sources].flatMap(([path, text]) =>
    unprovedIn(text).map((what) => `spec/${path} has ${what}`),
  )
  if (unproved.length > 0)
    return report(false, `a proof may take nothing for granted: ${unproved.join('; ')}`)
  const directory = copy('proofs', sources)
  const results: boolean[] = []
  for (const [path, text] of sources) if (hasTheorems(text)) results.push(await isProved(directory, path))
  // A proof that fails anyway says nothing about a bug.
  if (results.includes(false)) return false
  for (const bug of BUGS) results.push(await failsWith(sources, bug))
  if (results.includes(false)) return false
  writeFileSync(ACCEPTED, `${JSON.stringify(hashesOf(sources), undefined, 2)}\n`)
  return report(true, 'all proofs are accepted, and recorded in spec/proof/accepted.json')
}

process.exitCode = (await main()) ? 0 : 1
