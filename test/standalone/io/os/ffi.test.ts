/** koffi's configuration belongs to the process, so each test has its own. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

describe('a store in a process that has loaded another shared library', () => {
  const directory = mkdtempSync(join(tmpdir(), 'ffi-'))
  after(() => {
    rmSync(directory, { recursive: true })
  })

  /** Runs `first`, and only then imports the store. Returns the outcomes of loading RocksDB and of an asynchronous call. */
  const outcomesAfter = (first: string): unknown => {
    const program = `${first}
      const library = await (await import('./src/io/download/rocksdb.ts')).rocksdbLibrary()
      const { callAsync } = await import('./src/io/rocksdb/rocksdb-call.ts')
      const { open, optionsCreate } = library.right
      const opened = await callAsync(library.right, (error, done) => open.async(optionsCreate(), process.argv[1], error, done))
      console.log(JSON.stringify([library._tag, opened.left.message.includes('does not exist') ? 'called' : 'refused']))`
    const args = ['--input-type=module', '-e', program]
    return JSON.parse(execFileSync(process.execPath, [...args, directory], { encoding: 'utf8' }))
  }

  it('works if the library was loaded by our own code', () => {
    assert.deepEqual(outcomesAfter("(await import('./src/io/os/openssl-gcm.ts')).fastestGcm()"), [
      'Right',
      'called',
    ])
  })

  it('loads RocksDB if the program itself uses koffi, but makes no call with a stack that is too small', () => {
    assert.deepEqual(outcomesAfter("(await import('koffi')).default.load(null)"), ['Right', 'refused'])
  })
})
