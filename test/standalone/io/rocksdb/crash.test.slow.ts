import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openKv } from '#daemon/store/open-kv.ts'
import { entriesOf } from '#tools/harness/store/entries.ts'
import { right } from '#tools/harness/store/right.ts'
import { entriesAfter } from './crash-key.ts'

const ROUNDS = 6
const ALIVE_MS_MAX = 120

describe('rocks-kv under SIGKILL', () => {
  const directory = mkdtempSync(join(tmpdir(), 'rocks-crash-'))
  const path = join(directory, 'store.db')

  after(() => {
    rmSync(directory, { recursive: true })
  })

  // Kills the writer some time after its first acknowledgement; returns the last number that it acknowledged.
  const killedWriter = (first: number): Promise<number> =>
    new Promise((resolve, reject) => {
      const child = spawn(
        process.execPath,
        ['test/standalone/io/rocksdb/crash-writer.ts', path, String(first)],
        {
          stdio: ['ignore', 'pipe', 'inherit'],
        },
      )
      let output = ''
      child.stdout.on('data', (chunk: Buffer) => {
        if (output === '') setTimeout(() => child.kill('SIGKILL'), Math.random() * ALIVE_MS_MAX)
        output += chunk.toString()
      })
      child.once('error', reject)
      child.once('close', (_code, signal) => {
        if (signal !== 'SIGKILL') reject(new Error('the writer ended by itself'))
        // An incomplete line does not acknowledge anything.
        const lines = output.slice(0, output.lastIndexOf('\n')).split('\n')
        resolve(Math.max(...lines.map(Number)))
      })
    })

  it('loses no acknowledged transaction, and applies none partially', async () => {
    let last = 0
    for (let round = 0; round < ROUNDS; round++) {
      const acknowledged = await killedWriter(last + 1)
      const kv = await right(openKv(path, { create: false }))
      const entries = new Map(entriesOf(kv))
      await right(kv.close)
      last = Number(entries.get('p\0last')?.toString())
      assert.ok(last >= acknowledged, `acknowledged ${acknowledged}, found ${last}`)
      assert.deepEqual(
        new Map([...entries].map(([key, value]) => [key, value.toString()])),
        entriesAfter(last),
      )
    }
  })
})
