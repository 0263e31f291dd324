import assert from 'node:assert/strict'
import { costOf } from '#tools/harness/simulated/cost.ts'

const ROUND = {
  'frames in': 3,
  'frames out': 5,
  'encryptions and decryptions': 16,
  'writes with an fsync': 1,
}

describe('the leader of three monitors', () => {
  it('needs one round of Paxos for a write, and decodes each message, the value and the remembered reply once', () => {
    assert.deepEqual(costOf('write'), { ...ROUND, events: 5, decodes: 5, 'store reads': 6 })
  })

  it('serves a read from memory', () => {
    assert.deepEqual(costOf('read'), {
      'frames in': 1,
      'frames out': 1,
      'encryptions and decryptions': 4,
      events: 1,
      decodes: 1,
      'store reads': 0,
      'writes with an fsync': 0,
    })
  })

  it('needs one round for an osdmap epoch', () => {
    assert.deepEqual(costOf('epoch'), { ...ROUND, events: 6, decodes: 9, 'store reads': 53 })
  })

  it('sends each LEASE as a separate message under Ceph’s lease rule', () => {
    const cost = costOf('write', { monclave_strict_lease: 'false' })
    assert.deepEqual([cost['frames in'], cost['frames out']], [5, 7])
  })
})
