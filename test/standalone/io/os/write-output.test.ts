import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { writeOutput } from '#io/os/write-output.ts'

describe('an output file', () => {
  let directory: string
  const at = (name: string): string => join(directory, name)
  beforeEach(() => (directory = fs.mkdtempSync(join(tmpdir(), 'output-'))))
  afterEach(() => fs.rmSync(directory, { recursive: true }))

  /** Runs `code` in a process that has imported the functions, after the shell's `setup`. */
  const inProcess = (setup: string, code: string) => {
    const imports = `import { writeOutput } from './src/io/os/write-output.ts'; import { replaceFile } from './src/io/os/replace-file.ts'`
    const node = `exec node --input-type=module -e "$0" "$1"`
    return spawnSync('sh', ['-c', `${setup}; ${node}`, `${imports}; ${code}`, at('out')], {
      encoding: 'utf8',
    })
  }

  it('is private if it is new, and keeps its mode otherwise', () => {
    fs.writeFileSync(at('old'), 'old', { mode: 0o640 })
    for (const name of ['new', 'old']) assert.ok(E.isRight(writeOutput(at(name), 'text')))
    assert.deepEqual(
      ['new', 'old'].map((name) => fs.statSync(at(name)).mode & 0o777),
      [0o600, 0o640],
    )
  })

  it('is written in place, whether it grows or shrinks, so that its other names and attributes stay', () => {
    fs.writeFileSync(at('out'), 'old')
    fs.linkSync(at('out'), at('link'))
    for (const text of ['much longer', 'short', '']) {
      assert.ok(E.isRight(writeOutput(at('out'), text)))
      assert.equal(fs.readFileSync(at('link'), 'utf8'), text)
    }
  })

  it('is not left behind if it is new, and only a part can be written', () => {
    const { stdout } = inProcess(
      'ulimit -f 4096',
      'console.log(writeOutput(process.argv[1], Buffer.alloc(8 << 20)).left)',
    )
    assert.deepEqual([stdout.includes('File too large'), fs.readdirSync(directory)], [true, []])
  })

  it('does not replace an input under another name', () => {
    fs.writeFileSync(at('in'), 'input')
    fs.symlinkSync('in', at('link'))
    assert.match(String(E.toUnion(writeOutput(at('link'), 'text', { inputs: [at('in')] }))), /also an input/)
    assert.equal(fs.readFileSync(at('in'), 'utf8'), 'input')
  })

  it('keeps its content if only a part of the new one can be written', () => {
    fs.writeFileSync(at('out'), 'old')
    const { stdout } = inProcess(
      'ulimit -f 4096',
      'console.log(writeOutput(process.argv[1], Buffer.alloc(8 << 20)).left)',
    )
    assert.match(stdout, /File too large/)
    assert.deepEqual([fs.readdirSync(directory), fs.readFileSync(at('out'), 'utf8')], [['out'], 'old'])
  })

  it("leaves a signal that arrives meanwhile to the program's own handler", () => {
    const code = `process.on('SIGHUP', () => console.log('handled')); const done = replaceFile(process.argv[1], 'new', { flush: true })
      process.kill(process.pid, 'SIGHUP'); await done; console.log(process.listenerCount('SIGTERM'))`
    assert.equal(inProcess(':', code).stdout, 'handled\n0\n')
    assert.equal(fs.readFileSync(at('out'), 'utf8'), 'new')
  })
})
