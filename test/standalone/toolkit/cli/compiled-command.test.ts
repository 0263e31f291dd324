/** The built command line: which runs save compiled code, and what its script may contain. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { transformSync } from 'esbuild'

describe('the built command line', () => {
  let directory = ''
  const run = (...args: readonly string[]) =>
    spawnSync(join(directory, 'bin/monclave'), args, { encoding: 'utf8' })
  const copy = (...paths: readonly string[]): void => {
    for (const path of paths) cpSync(path, join(directory, path))
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'command-'))
    copy('bin/monclave', 'package.json')
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  it('tells how to build a checkout', () => {
    const { status, stderr } = run('--version')
    assert.equal(status, 1)
    assert.match(stderr, /^monclave is not built: in a checkout, run `make build`/)
  })

  it('saves compiled code for each command that succeeds', () => {
    copy('dist/commit', 'dist/cli/monclave.cjs', 'dist/cli/monclave-main.cjs')
    symlinkSync(resolve('node_modules'), join(directory, 'node_modules'))
    const runs = [run('--version'), run('vault', 'key', join(directory, 'key')), run('mistyped')]
    assert.deepEqual(
      runs.map(({ status }) => status === 0),
      [true, true, false],
    )
    const uses = readdirSync(join(directory, 'dist/cli')).flatMap(
      (name) => /\.cjs\.\d+\.(.*)/.exec(name)?.[1] ?? [],
    )
    assert.deepEqual(uses.sort(), ['help', 'vault'])
  })

  it('has only ASCII outside its comments, because it is read as Latin-1', () => {
    const script = readFileSync('dist/cli/monclave.cjs', 'utf8')
    const { code } = transformSync(script, { minifyWhitespace: true, legalComments: 'none' })
    assert.equal(/\P{ASCII}.{0,40}/u.exec(code)?.[0], undefined)
  })
})
