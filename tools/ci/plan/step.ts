/** The steps of `make ci` after `make test`: those that always run, and one for each further test file. */
import { globSync, readFileSync } from 'node:fs'

/**
 * `computing` steps have no sockets and no real clock, and run at low priority. `serial` ones look for free ports, and would find the
 * same ones. `ceph` ones mostly wait, and each file has its own ports.
 */
export type Lane = 'computing' | 'serial' | 'ceph'

/** What a machine may lack; tools/ci/others finds that out. */
export type Need = 'tlc' | 'ceph' | 'containers'

export interface Step {
  readonly name: string
  readonly lane: Lane
  readonly command: readonly [program: string, ...args: string[]]
  /** The test file, or the directory of the tool that the step runs. Steps with the same path never run at the same time. */
  readonly path?: string
  readonly need?: Need
  /** Runs first in every run, and to its end. */
  readonly isAlways?: boolean
  /** Has passed also if it has run no test. */
  readonly mayBeEmpty?: boolean
}

/** Stands for all of `make test` in the record of what has passed. */
export const MAKE_TEST = 'make test'

const RANDOM_FAULTS = 'test/standalone/sim/random-fault.test.cpu.ts'
/** At low priority a test may take many times longer than usual. */
const COMPUTING_TIMEOUT = '--timeout=3600000'
const LONG_TIMEOUT = '--timeout=900000'

const make = (...args: readonly string[]): Step['command'] => ['make', '--no-print-directory', ...args]

export const mocha = (...args: readonly string[]): Step['command'] => [
  'mocha',
  '--reporter=tools/ci/counting-reporter.cjs',
  ...args,
]

const always = (name: string, lane: Lane, command: Step['command'], more?: Partial<Step>): Step => ({
  ...{ name, lane, command, isAlways: true },
  ...more,
})

const alwaysSteps = (isNightly: boolean, hasTlc: boolean): readonly Step[] => [
  always('check', 'serial', make('check'), { need: 'tlc' }),
  // Without TLC it counts a skip.
  always('conformance', 'serial', make('conformance', `ARGS=${hasTlc ? '' : '--no-graph'}`)),
  always('newer-ceph', 'ceph', ['tools/ci/newer-ceph'], { need: 'ceph', mayBeEmpty: true }),
  always('lint', 'computing', ['eslint', '.']),
  always('spec', 'computing', make('spec', `TIER=${isNightly ? 'everyday' : 'check'}`), { need: 'tlc' }),
  always('types', 'computing', ['tsc', '-p', '.']),
  always('page-types', 'computing', ['tsc', '-p', 'src/toolkit/report/page']),
  always('status-page-types', 'computing', ['tsc', '-p', 'src/daemon/watch/page']),
  always('format', 'computing', ['prettier', '--check', '--log-level', 'warn', '.']),
  always('dependencies', 'computing', [
    'depcruise',
    ...['--config', 'tools/ci/import-rules.cjs', 'src', 'conformance', 'spec', 'tools'],
  ]),
  always('docs', 'computing', make('docs')),
  always(
    'variants',
    'computing',
    mocha(COMPUTING_TIMEOUT, '--fail-zero', '--grep=@variant', 'test/standalone/monitor'),
  ),
]

/** Long jobs, on a small input. */
const jobSteps = (isNightly: boolean): readonly Step[] => [
  {
    ...{ name: 'check-cephadm', lane: 'serial', path: 'tools/cephadm', need: 'containers' },
    command: make('check-cephadm', `ARGS=${isNightly ? '' : '--short'}`),
  },
  {
    ...{ name: 'conformance-hour', lane: 'serial', path: 'tools/trace', need: 'containers' },
    command: make('conformance-hour', 'SHORT=1'),
  },
  {
    name: 'nightly',
    lane: 'computing',
    path: 'tools/mutant',
    need: 'tlc',
    command: make('nightly', 'SHORT=1'),
  },
]

const laneOf = (path: string): Lane => {
  if (path.endsWith('.cpu.ts')) return 'computing'
  return /^test\/(ceph|privileged)\//.test(path) ? 'ceph' : 'serial'
}

const optionsOf = (path: string, isLong: boolean): readonly string[] => {
  if (laneOf(path) === 'computing') return [COMPUTING_TIMEOUT]
  if (isLong || path.startsWith('test/external/package/')) return [LONG_TIMEOUT, '--exit']
  return laneOf(path) === 'ceph' ? ['--exit'] : []
}

/** The tests with the tag `@nightly` are a step of their own, so that the deadline cuts off less. */
const stepsOfFile = (path: string): readonly Step[] => {
  const lane = laneOf(path)
  const hasNightly = /@nightly|nightlyIf/.test(readFileSync(path, 'utf8'))
  const usual: Step = {
    ...{ name: path, lane, path, isAlways: path === RANDOM_FAULTS, mayBeEmpty: hasNightly },
    ...(lane === 'ceph' && { need: 'ceph' }),
    command: mocha(...optionsOf(path, false), '--grep=@nightly', '--invert', path),
  }
  const nightly: Step = {
    ...{ name: `${path} @nightly`, lane, path },
    ...(lane === 'ceph' && { need: 'containers' }),
    command: mocha(...optionsOf(path, true), '--grep=@nightly', path),
  }
  return hasNightly ? [usual, nightly] : [usual]
}

const isOfMakeTest = (path: string): boolean => /^test\/(standalone|story)\/.*\.test\.ts$/.test(path)

export const allSteps = (isNightly: boolean, hasTlc = true): readonly Step[] => [
  ...alwaysSteps(isNightly, hasTlc),
  ...jobSteps(isNightly),
  ...globSync('test/**/*.test{,.slow,.cpu}.ts')
    .filter((path) => !isOfMakeTest(path))
    .sort()
    .flatMap(stepsOfFile),
]
