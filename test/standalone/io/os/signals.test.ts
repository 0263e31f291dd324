import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'

/** A process with a call in libuv's pool that never returns: it reads from a pipe that stays empty. */
const PROGRAM = `
  import koffi from 'koffi'
  import { handleSignals } from './src/io/os/signals.ts'
  handleSignals({ onShutdown: () => console.log('stopping'), onReopen: () => undefined })
  const byte = Buffer.alloc(1)
  koffi.load(null).func('read', 'long', ['int', 'void *', 'size_t']).async(0, byte, 1, () => byte)
  setInterval(() => undefined, 1000)
  console.log('ready')
`

describe('the second signal to stop', () => {
  it('terminates a process whose calls to the store have not returned', async () => {
    const child = spawn(process.execPath, ['--input-type=module', '--eval', PROGRAM], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const killer = setTimeout(() => child.kill('SIGKILL'), 240_000)
    const exited = once(child, 'exit')
    for (const line of ['ready', 'stopping']) {
      const [said] = (await once(child.stdout, 'data')) as [Buffer]
      assert.equal(said.toString().trim(), line)
      child.kill('SIGTERM')
    }
    assert.deepEqual(await exited, [1, null])
    clearTimeout(killer)
  })
})
