import assert from 'node:assert/strict'
import { assertLimitConstraints, LIMITS } from '#daemon/limits.ts'

describe('the relations between limits', () => {
  it('hold in production', () => assert.doesNotThrow(() => assertLimitConstraints(LIMITS)))

  it('are reported by name when one is violated', () => {
    const { monitor, net } = LIMITS
    const largeValue = { ...LIMITS, monitor: { ...monitor, valueBytesMax: net.frameBytesMax } }
    assert.throws(() => assertLimitConstraints(largeValue), /a value fits a client's frame/)
    const longQueue = { ...LIMITS, net: { ...net, queueBytesMax: net.monFrameBytesMax } }
    assert.throws(() => assertLimitConstraints(longQueue), /fits a monitor's frame/)
  })
})
