import assert from 'node:assert/strict'
import { callsPerCommand } from '#tools/bench/counts.ts'

describe('the counts of system calls', () => {
  it("are those of strace's summary, per command", () => {
    const summary = 'sendmsg 300\nwritev 100\nepoll_wait 200\nfutex 600\ntotal 1200\n'
    assert.deepEqual(callsPerCommand(summary), [2, 1, 3, 6])
  })

  it('are an error, and not zero, if strace could not attach', () => {
    assert.throws(() => callsPerCommand(''), /strace has counted nothing/)
  })
})
