import assert from 'node:assert/strict'
import { allowedSkew } from '../../../src/monitor/quorum/skew.ts'
import { testOptions } from '../../../tools/harness/service/context.ts'

describe('a clock skew', () => {
  it('matters from 0.05 s on where leases end at a time of day, else when tickets are at risk', () => {
    assert.equal(allowedSkew('ceph', testOptions()), 0.05)
    assert.equal(allowedSkew('strict', testOptions()), 60)
    assert.equal(allowedSkew('strict', testOptions({ auth_service_ticket_ttl: '600' })), 10)
  })

  it('matters where the operator says so', () => {
    assert.equal(allowedSkew('strict', testOptions({ mon_clock_drift_allowed: '0.5' })), 0.5)
  })
})
