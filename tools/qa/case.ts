/**
 * The cases in a checkout of Ceph 16 that concern monitors: each TEST_ function of `qa/standalone`, each test of
 * `qa/workunits/cephtool`, each program of `qa/workunits/mon`, and the tests of librados in `src/test/pybind`.
 */
import { execFileSync } from 'node:child_process'
import { accessSync, constants, readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'

export interface Named {
  /** File and test, such as `mon/osd-crush.sh TEST_crush_rule_dump`. */
  readonly name: string
  /** Whether OSDs run, so that it takes minutes. */
  readonly hasOsds: boolean
}

export interface QaCase extends Named {
  /** The program, below the checkout, and its arguments. */
  readonly command: readonly [file: string, ...args: string[]]
  /** Whether the program expects a running cluster; others start their own daemons. */
  readonly needsCluster: boolean
}

const STANDALONE = 'qa/standalone'
const WORKUNITS = 'qa/workunits'
/** Runs `src/test/pybind/test_rados.py`. */
const PYBIND = join(WORKUNITS, 'rados/test_python.sh')
/** The first two test the test programs, not Ceph. The last is the body of mon/mon-osdmap-prune.sh, which sets its options. */
const NO_CASES = ['special', 'test-ceph-helpers.sh', 'test_mon_osdmap_prune.sh']

const isExecutable = (file: string): boolean => {
  try {
    accessSync(file, constants.X_OK)
    return true
  } catch {
    return false
  }
}

export const filesOf = (root: string, directory: string): readonly string[] =>
  readdirSync(join(root, directory), { withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(sh|py)$/.test(entry.name) && !NO_CASES.includes(entry.name))
    .map(({ name }) => join(directory, name))
    .filter((file) => isExecutable(join(root, file)))
    .sort()

/** The tests that a script defines, by name, with their texts. */
export const testsIn = (text: string): ReadonlyMap<string, string> =>
  new Map(
    [...text.matchAll(/^(?:function )?(TEST_\w+) *\(\)[^]*?^\}/gm)].map(([body, name]) => [
      String(name),
      body,
    ]),
  )

const startsOsds = (text: string): boolean =>
  /\b(run_osd|activate_osd|setup_osds|create_rbd_pool|wait_for_clean)/.test(text)

export const standaloneCases = (root: string, file: string): readonly QaCase[] => {
  const text = readFileSync(join(root, file), 'utf8')
  const name = file.slice(STANDALONE.length + 1)
  const tests = testsIn(text)
  if (tests.size === 0) return [{ name, command: [file], needsCluster: false, hasOsds: startsOsds(text) }]
  return [...tests].map(([test, body]) => ({
    name: `${name} ${test}`,
    command: [file, test],
    needsCluster: false,
    hasOsds: startsOsds(body),
  }))
}

const cephtoolCases = (root: string): readonly QaCase[] => {
  const file = join(WORKUNITS, 'cephtool/test.sh')
  // It prints its commands on stderr.
  const listed = execFileSync('bash', [join(root, file), '-l'], { encoding: 'utf8', stdio: 'pipe' })
  return [...listed.matchAll(/^ {2}(\w+)$/gm)].map(([, test]) => ({
    name: `cephtool ${String(test)}`,
    command: [file, '--asok-does-not-need-root', '-t', String(test)],
    needsCluster: true,
    hasOsds: true,
  }))
}

/** All cases of the checkout in `root`; those that mainly test OSDs come last. */
export const casesIn = (root: string): readonly QaCase[] => {
  const directories = readdirSync(join(root, STANDALONE), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && !NO_CASES.includes(entry.name))
    .map(({ name }) => join(STANDALONE, name))
    .sort()
  const workunits = [...filesOf(root, join(WORKUNITS, 'mon')), PYBIND].map((file) => ({
    name: relative('qa', file),
    command: [file] as const,
    needsCluster: true,
    hasOsds: true,
  }))
  const all = [
    ...cephtoolCases(root),
    ...workunits,
    ...directories.flatMap((directory) =>
      filesOf(root, directory).flatMap((file) => standaloneCases(root, file)),
    ),
  ]
  const isAboutOsds = ({ name }: QaCase): number => Number(/^(erasure-code|osd|scrub)\//.test(name))
  return all.sort((a, b) => isAboutOsds(a) - isAboutOsds(b))
}

/** Whether one of `patterns` matches the name of a case. Commas separate them, and `*` stands for any text. */
export const isChosen = ({ name }: Named, patterns: string): boolean =>
  patterns.split(',').some((pattern) => {
    const parts = pattern.split('*').map((part) => RegExp.escape(part))
    return new RegExp(`^${parts.join('.*')}$`).test(name)
  })
