/** Follows docs/changing-paxos.md on a copy of the source: applies each diff, runs each command, and compares its output with the page. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { tla2toolsJar } from '#conformance/tlc/fetch-tla2tools.ts'
import { commandsOf, examplesIn, patternOf, type ShownCommand } from '#tools/docs/examples.ts'

const PAGE = 'docs/changing-paxos.md'
const COPIED = [
  'src',
  'spec',
  'conformance',
  'tools',
  'bin',
  'Makefile',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
]

/** The first line names the file. The old lines must occur in it exactly once. */
const applyDiff = (copy: string, diff: string): void => {
  const [header = '', ...lines] = diff.trimEnd().split('\n')
  const file = join(copy, header.replace('--- ', ''))
  const side = (other: string): string =>
    lines.flatMap((line) => (line.startsWith(other) ? [] : `${line.slice(1)}\n`)).join('')
  const parts = readFileSync(file, 'utf8').split(side('+'))
  assert.equal(parts.length, 2, `${header} does not fit`)
  writeFileSync(file, parts.join(side('-')))
}

/** The shown lines must be printed in their order, and the command must fail exactly if they say so. */
const runCommand = (copy: string, { line, output }: ShownCommand): void => {
  // Without the variables of an outer `make ci`.
  const env = {
    ...process.env,
    MAKEFLAGS: '',
    MAKELEVEL: '',
    TIER: '',
    RESULTS_FILE: undefined,
  }
  const { status, stdout } = spawnSync('bash', ['-c', `${line} 2>&1`], { cwd: copy, env, encoding: 'utf8' })
  let rest = stdout.split('\n')
  for (const shown of output.filter((text) => !/^\s*…?$/.test(text))) {
    const at = rest.findIndex((printed) => patternOf(shown).test(printed))
    assert.ok(at >= 0, `${line} does not print '${shown}':\n${stdout}`)
    rest = rest.slice(at + 1)
  }
  assert.equal(
    status !== 0,
    output.some((shown) => /FAIL|DOES NOT CONFORM/.test(shown)),
    stdout,
  )
}

describe(PAGE, function () {
  this.timeout(0) // Bounded by states or steps, however busy the machine is.
  let copy = ''

  before(async function () {
    if (E.isLeft(await tla2toolsJar())) this.skip()
    mkdirSync('.cache', { recursive: true })
    copy = mkdtempSync(resolve('.cache/changing-paxos-'))
    for (const name of COPIED) cpSync(name, join(copy, name), { recursive: true })
    mkdirSync(join(copy, '.cache'))
    symlinkSync(resolve('node_modules'), join(copy, 'node_modules'))
    // So that make does not install the packages again.
    utimesSync(join(copy, 'package-lock.json'), 0, 0)
  })

  after(() => {
    if (copy !== '') rmSync(copy, { recursive: true })
  })

  it('leads from a counterexample to equal graphs and a refused trace @nightly', () => {
    for (const example of examplesIn(PAGE))
      if (example.language === 'diff') applyDiff(copy, example.text)
      else for (const command of commandsOf(example)) runCommand(copy, command)
  })
})
