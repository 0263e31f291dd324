import assert from 'node:assert/strict'
import { allowedSkew } from '#monitor/quorum/clock/skew.ts'
import { testOptions } from '#tools/harness/service/context.ts'

describe('a clock skew', () => {
  it('is reported from 0.05 s on under Ceph’s lease rule, and otherwise only when tickets are at risk', () => {
    assert.equal(allowedSkew('ceph', testOptions()), 0.05)
    assert.equal(allowedSkew('strict', testOptions()), 60)
    assert.equal(allowedSkew('strict', testOptions({ auth_service_ticket_ttl: '600' })), 10)
  })

  it('is reported from mon_clock_drift_allowed on if the operator sets that option', () => {
    assert.equal(allowedSkew('strict', testOptions({ mon_clock_drift_allowed: '0.5' })), 0.5)
  })
})
