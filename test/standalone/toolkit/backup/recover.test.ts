/** The refusals that test/ceph/cluster/recover.test.ts cannot show with three monitors on one machine. */
import assert from 'node:assert/strict'
import {
  type Consent,
  type RecoveryFacts,
  type PeerStatus,
  recoveryRefusal,
} from '#toolkit/backup/recover/verdict.ts'

const DEAD: readonly PeerStatus[] = ['a', 'b', 'c'].map((name) => ({ name, is: 'not running' }))

const ALL = ['a', 'b', 'c', 'd']

const refusal = (d: PeerStatus, consent: Partial<Consent> = {}, epoch = 7): string => {
  const left = { atMs: 2, confirmedMs: 1, mayHaveWithdrawn: false }
  const facts: RecoveryFacts = {
    name: 'e',
    version: 50n,
    osdmapEpoch: 7,
    left,
    others: [...DEAD, d],
    osdsEpoch: epoch,
  }
  return recoveryRefusal(facts, { lost: [], acceptLoss: false, ...consent }) ?? 'none'
}

describe('the recovery of one of five monitors', () => {
  it('needs the name of a monitor whose machine is silent (OthersReturn)', () => {
    const d: PeerStatus = { name: 'd', is: 'silent' }
    assert.match(refusal(d, { acceptLoss: true }), /add --lost d$/)
    assert.match(refusal(d, { lost: ['x'] }), /^--lost x: the other monitors are/)
    assert.equal(refusal(d, { lost: ALL }), 'none')
  })

  it('does not mistake a second survivor that is stopped for a lost monitor', () => {
    assert.match(
      refusal({ name: 'd', is: 'not running' }, { acceptLoss: true }),
      /perhaps not lost.*--lost a b c d$/,
    )
  })

  it('must be run on the survivor with the newest data', () => {
    assert.match(refusal({ name: 'd', is: 'alive', version: 51n }), /recover with mon\.d$/)
    assert.equal(refusal({ name: 'd', is: 'alive', version: 50n }, { lost: ['a', 'b', 'c'] }), 'none')
  })

  it('does not remove a monitor that replies', () => {
    assert.match(
      refusal({ name: 'd', is: 'alive', version: 50n }, { lost: ['d'] }),
      /listed as lost, but replies/,
    )
  })

  it('needs confirmation when OSDs show that the other monitors continued without it', () => {
    assert.match(
      refusal({ name: 'd', is: 'not running' }, { lost: ALL }, 8),
      /OSDs have osdmap 8.*--accept-loss$/,
    )
    assert.equal(refusal({ name: 'd', is: 'not running' }, { lost: ALL, acceptLoss: true }, 8), 'none')
  })
})
