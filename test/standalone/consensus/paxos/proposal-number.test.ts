import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { proposalNumber, rank } from '#base/brand.ts'
import { highestPn, newProposalNumber } from '#consensus/paxos/proposal-number.ts'

describe('proposal numbers', () => {
  it('are the next multiple of 100 plus the monitor’s rank', () => {
    assert.equal(newProposalNumber(proposalNumber(0n), rank(0)), 100n)
    assert.equal(newProposalNumber(proposalNumber(100n), rank(0)), 200n)
    assert.equal(newProposalNumber(proposalNumber(302n), rank(1)), 401n)
  })

  it('are greater than the last one, and identify the monitor that generated them', async () => {
    await fc.assert(
      fc.property(fc.bigInt(0n, 1n << 60n), fc.integer({ min: 0, max: 99 }), (last, owner) => {
        const made = newProposalNumber(proposalNumber(last), rank(owner))
        assert.ok(made > last)
        assert.equal(Number(made % 100n), owner)
      }),
    )
  })

  it('never collide between two monitors', async () => {
    await fc.assert(
      fc.property(
        fc.bigInt(0n, 1_000_000n),
        fc.bigInt(0n, 1_000_000n),
        fc.integer({ min: 0, max: 98 }),
        (a, b, owner) => {
          assert.notEqual(
            newProposalNumber(proposalNumber(a), rank(owner)),
            newProposalNumber(proposalNumber(b), rank(owner + 1)),
          )
        },
      ),
    )
  })

  it('are compared as numbers', () => {
    assert.equal(highestPn(proposalNumber(200n), proposalNumber(1001n), proposalNumber(999n)), 1001n)
  })
})
