/** Finds the prover and its solvers, and runs it on one module. */
import { spawn, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { basename, delimiter, dirname, join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import * as E from 'fp-ts/lib/Either.js'

const RELEASE = 'https://github.com/tlaplus/tlapm/releases/tag/1.6.0-pre'
/** The exit code of `tlapm --strict` when a step was not proved: src/tlapm_lib.ml of tlapm. */
export const STEP_FAILED = 10
/** The options with which tlapm itself runs Z3. */
const Z3_OPTIONS = '-smt2 -v:0 AUTO_CONFIG=false smt.MBQI=true'
const Z3_DEFAULT_SEED = '0'
const PROGRESS_EVERY = 25

export interface Prover {
  readonly name: string
  /** Each of these must prove each step. `command` is a shell command that solves the query in `$file`. */
  readonly solvers: readonly { readonly name: string; readonly command: string }[]
  readonly env: NodeJS.ProcessEnv
}

const outputOf = (program: string, option: string, env = process.env): string => {
  const { error, stdout, stderr } = spawnSync(program, [option], { encoding: 'utf8', env })
  return error === undefined ? `${stdout}${stderr}`.trim() : ''
}

/** Finds the tlapm in PATH. The solvers are its own Z3 and `otherZ3s`, each with the default seed and with `otherSeeds`. */
export const findProver = (
  otherZ3s: readonly string[],
  otherSeeds: readonly string[],
): E.Either<string, Prover> => {
  if (!outputOf('tlapm', '--help').includes('--strict'))
    return E.left(`PATH has no tlapm with the option --strict. Install TLAPS from ${RELEASE}`)
  const badSeed = otherSeeds.find((seed) => !/^\d{1,9}$/.test(seed))
  if (badSeed !== undefined) return E.left(`--seed needs a number of up to nine digits, not "${badSeed}"`)
  const backends = join(dirname(outputOf('tlapm', '--where')), 'backends', 'bin')
  // A larger OCaml minor heap makes tlapm faster.
  const env = {
    OCAMLRUNPARAM: 's=4M,o=400',
    ...process.env,
    PATH: [backends, process.env['PATH']].join(delimiter),
  }
  const solvers = []
  for (const z3 of ['z3', ...otherZ3s.map((path) => resolve(path))]) {
    const [, version] = /^Z3 version (\S+)/.exec(outputOf(z3, '-version', env)) ?? []
    if (version === undefined) return E.left(`"${z3} -version" does not print a version of Z3`)
    for (const seed of new Set([Z3_DEFAULT_SEED, ...otherSeeds]))
      solvers.push({
        name: `Z3 ${version} seed ${seed}`,
        command: `'${z3.replaceAll("'", "'\\''")}' ${Z3_OPTIONS} smt.random_seed=${seed} "$file"`,
      })
  }
  return E.right({ name: `tlapm ${outputOf('tlapm', '--version')}`, solvers, env })
}

/** A shell command that prints `unsat`, which means "proved", only if each of `commands` does. */
export const unanimousSolver = (commands: readonly string[]): string =>
  [...commands.map((command) => `${command} | grep -qx unsat`), 'echo unsat'].join(' && ')

interface Target {
  readonly directory: string
  readonly path: string
  readonly stretch: number
}

interface Run {
  readonly exitCode: number | null
  readonly provedCount: number
  readonly failedLines: readonly number[]
  readonly log: string
}

/** Checks a module. In toolbox mode, tlapm prints `@!!key:value` lines for each step. */
export const runTlapm = async (
  { solvers, env }: Prover,
  { directory, path, stretch }: Target,
): Promise<Run> => {
  const file = basename(path)
  const method = ['--method', 'smt', '--solver', unanimousSolver(solvers.map(({ command }) => command))]
  // More threads would run only the solvers in parallel, but tlapm itself takes most of the time.
  const limits = ['--stretch', String(stretch), '--threads', '1']
  const child = spawn(
    'tlapm',
    ['--strict', ...method, ...limits, '--cache-dir', '.tlacache', '--toolbox', '0', '0', file],
    // stdin stays open because tlapm busy-polls a closed stdin (src/backend/schedule.ml).
    { cwd: directory, stdio: ['pipe', 'ignore', 'pipe'], env },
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
