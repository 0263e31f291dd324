/** The proof of leases has exact arithmetic, and `waitMs` has floating-point numbers. */
import assert from 'node:assert/strict'
import { LEASE_MS_MAX, waitMs } from '#monitor/lease/rule.ts'

describe('the wait for a lease', () => {
  it('satisfies IsLongEnough of spec/proof/LeaseAssumptions.tla for each length and each drift up to 20 %', () => {
    for (let perMille = 0; perMille <= 200; perMille++)
      for (let lengthMs = 0; lengthMs <= LEASE_MS_MAX; lengthMs++) {
        const ms = waitMs(lengthMs, perMille / 1000)
        const outlasts = Number.isInteger(ms) && ms * (1000 - perMille) >= lengthMs * (1000 + perMille)
        const grows = ms <= waitMs(lengthMs + 1, perMille / 1000)
        assert.ok(
          outlasts && grows,
          `${ms} ms for a lease of ${lengthMs} ms with a drift of ${perMille / 1000}`,
        )
      }
  })
})
