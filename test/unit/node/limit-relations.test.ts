import assert from 'node:assert/strict'
import { assertLimitRelations, BYTE_LIMITS } from '../../../src/node/limit-relations.ts'

describe('the limits of bytes', () => {
  it('let every message that a monitor makes reach its peer', () => {
    assert.doesNotThrow(() => assertLimitRelations(BYTE_LIMITS))
  })

  it('are refused with the name of the relation that they violate', () => {
    const { frame, monFrame } = BYTE_LIMITS
    assert.throws(() => assertLimitRelations({ ...BYTE_LIMITS, value: frame }), /a value fits/)
    assert.throws(() => assertLimitRelations({ ...BYTE_LIMITS, queue: monFrame }), /fits a monitor's frame/)
  })
})
