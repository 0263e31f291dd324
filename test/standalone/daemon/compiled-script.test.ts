/**
 * A script's compiled code: stored beside the script with the same permissions, and not used when it is damaged or belongs
 * to another script or another Node.js.
 */
import assert from 'node:assert/strict'
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { saveCompiledCode, saveCodeWhenQuiet, runScript } from '#daemon/compiled-script.ts'

describe('the compiled code of a script', () => {
  const directory = mkdtempSync(join(tmpdir(), 'script-'))
  const path = join(directory, 'script.cjs')
  const codePaths = (): readonly string[] =>
    readdirSync(directory).flatMap((name) => (/[.]cjs[.]\d+$/.test(name) ? [join(directory, name)] : []))
  const write = (reply: string): void =>
    writeFileSync(
      path,
      `exports.reply = () => require('node:path').basename(__filename) + '${reply}'\n` +
        `exports.isPrime = (n) => { for (let i = 2; i * i <= n; i++) if (n % i === 0) return false; return n > 1 }\n`,
    )
  const reply = (): unknown => {
    const said = (runScript(path) as { readonly reply: () => unknown }).reply()
    saveCodeWhenQuiet()
    return said
  }
  /** The test process may be busy, so this waits without a limit. */
  const kept = async (isKept: () => boolean): Promise<void> => {
    while (!isKept()) await sleep(50)
  }

  after(() => rmSync(directory, { recursive: true }))

  it('is stored beside the script, with the same permissions', async () => {
    write('1')
    chmodSync(path, 0o640)
    assert.equal(reply(), 'script.cjs1')
    await kept(() => codePaths().length === 1)
    assert.equal(statSync(codePaths()[0]!).mode & 0o777, 0o640)
    assert.equal(reply(), 'script.cjs1')
  })

  it('grows by the functions that a later run has called', async () => {
    const [codePath = ''] = codePaths()
    const { size } = statSync(codePath)
    assert.equal((runScript(path) as { readonly isPrime: (n: number) => boolean }).isPrime(91), false)
    saveCodeWhenQuiet()
    await kept(() => statSync(codePath).size > size)
    assert.equal(reply(), 'script.cjs1')
  })

  it('is regenerated when it is damaged', async () => {
    const [codePath = ''] = codePaths()
    const whole = readFileSync(codePath)
    const damaged = Buffer.from(whole.map((byte, at) => (at % 50 === 49 ? byte ^ 0xff : byte)))
    writeFileSync(codePath, damaged)
    assert.equal(reply(), 'script.cjs1')
    await kept(() => !readFileSync(codePath).equals(damaged))
  })

  it('is not used for another script of the same length', () => {
    write('2')
    assert.equal(reply(), 'script.cjs2')
  })

  it('has a file for each use, which no number of other runs keeps from growing', () => {
    write('3')
    const sizeAfter = (use: string, run: (isPrime: (n: number) => boolean) => unknown): number => {
      run((runScript(path, use) as { readonly isPrime: (n: number) => boolean }).isPrime)
      saveCompiledCode()
      return statSync(`${codePaths()[0]!}.${use}`).size
    }
    const idle = Array.from({ length: 6 }, () => sizeAfter('help', () => undefined))
    assert.ok(sizeAfter('prime', (isPrime) => isPrime(91)) > Math.max(...idle))
  })

  for (const [other, property, value] of [
    ['release', 'version', 'v20.0.0'],
    ['build', 'execPath', import.meta.filename],
  ] as const)
    it(`is not used by another ${other} of Node.js with the same V8`, () => {
      const runsAfterOneMore = (): number => {
        runScript(path)
        saveCompiledCode()
        return readFileSync(codePaths()[0]!).readUInt32LE(4)
      }
      write(other)
      assert.deepEqual([runsAfterOneMore(), runsAfterOneMore()], [1, 2])
      const own = process[property]
      Object.defineProperty(process, property, { value })
      try {
        assert.equal(runsAfterOneMore(), 1)
      } finally {
        Object.defineProperty(process, property, { value: own })
      }
    })
})
