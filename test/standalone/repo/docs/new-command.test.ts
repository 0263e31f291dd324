/** Follows the instructions of docs/new-command.md on a copy of the source. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

const PAGE = 'docs/new-command.md'
/** A file that the page names, and the next code below it. */
const STEP = /`((?:src|test)\/[\w/.-]+\.(?:ts|json))`[^`]*?:\n\n```(ts|diff)\n(.*?)^```$/gms

/** Applies `diff`: inserts each line that begins with `+` after the line above it, which must exist. */
const changed = (text: string, diff: string): string => {
  const lines = text.split('\n')
  let at = -1
  for (const line of diff.trimEnd().split('\n')) {
    if (line.startsWith('+')) lines.splice(++at, 0, line.slice(1))
    else {
      at = lines.indexOf(line.slice(1))
      assert.ok(at >= 0, `there is no line '${line.slice(1)}'`)
    }
  }
  return lines.join('\n')
}

describe(PAGE, () => {
  // Inside the project, where packages are found.
  mkdirSync('.cache', { recursive: true })
  const copy = mkdtempSync(resolve('.cache/new-command-'))
  after(() => {
    rmSync(copy, { recursive: true })
  })

  it('adds a command that passes its test', () => {
    for (const directory of ['package.json', 'src', 'test/standalone', 'tools/harness'])
      cpSync(directory, join(copy, directory), { recursive: true })
    const steps = [...readFileSync(PAGE, 'utf8').matchAll(STEP)]
    assert.equal(steps.length, 4)
    for (const [, path = '', kind, text = ''] of steps) {
      const file = join(copy, path)
      writeFileSync(file, kind === 'diff' ? changed(readFileSync(file, 'utf8'), text) : text)
    }
    const tests = steps.flatMap(([, path = '']) => (path.endsWith('.test.ts') ? [join(copy, path)] : []))
    const mocha = [resolve('node_modules/mocha/bin/mocha.js'), ...tests]
    assert.match(execFileSync(process.execPath, mocha, { encoding: 'utf8' }), /2 passing/)
  })
})
