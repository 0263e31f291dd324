import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cellOfTurns, waitingShare } from '#tools/bench/lasting/waiting.ts'

describe('the benchmark of lasting faults', () => {
  const steady = [900, 1300, 1700, 2100, 2500, 2900]

  it('counts only slow writes, without the pause before them', () => {
    assert.equal(waitingShare([steady], 1000, 3000), 0)
    assert.equal(waitingShare([steady, [900, 1300, 2500, 2900]], 1000, 3000), 0.25)
  })

  it('counts the measured part of a write that began earlier or has no reply', () => {
    assert.equal(waitingShare([[0, 1500, 1800]], 1000, 3000), 0.75)
    assert.equal(waitingShare([[0], []], 1000, 3000), 1)
  })

  it('shows the median and the worst of several turns, unless one has failed', () => {
    assert.equal(cellOfTurns(['9 %, 2', '100 %, 0', '20 %, 11']), '20 % (100 %), 2')
    assert.equal(cellOfTurns(['9 %, 2']), '9 %, 2')
    assert.equal(cellOfTurns(['9 %, 2', undefined]), 'failed')
  })

  it('fails with the reason when it cannot create namespaces', () => {
    const args = ['tools/bench/main.ts', '--rows', 'lasting']
    const { status, stderr } = spawnSync(process.execPath, args, {
      env: { ...process.env, PATH: '/nonexistent' },
      encoding: 'utf8',
    })
    assert.match(stderr, /lasting faults was NOT MEASURED: it needs root/)
    assert.equal(status, 1)
  })
})
