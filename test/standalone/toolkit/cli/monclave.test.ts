/** Tests the version and the help that the `monclave` program prints. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { buildFullProgram } from '#conformance/cli/program.ts'

/** Of a command's text in the list of all commands, which then needs two lines on a common terminal. */
const SUMMARY_CHARACTERS_MAX = 100

describe('monclave', () => {
  it('prints the version of its package, and the commit of its build', () => {
    const { version } = JSON.parse(readFileSync('package.json', 'utf8')) as { readonly version: string }
    const { stdout } = spawnSync(process.execPath, ['bin/monclave', '--version'], { encoding: 'utf8' })
    assert.equal(stdout, `${version}+commit.${readFileSync('dist/commit', 'utf8')}`)
  })
  it('lists each command in one sentence', () => {
    const texts = buildFullProgram(() => undefined).commands.map((one) => one.summary() || one.description())
    assert.deepEqual(
      texts.filter((text) => text === '' || text.includes('\n') || text.length > SUMMARY_CHARACTERS_MAX),
      [],
    )
  })
})
