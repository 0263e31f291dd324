import assert from 'node:assert/strict'
import { watchdogIntervalMs, describeStatus } from '#daemon/service-manager.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('the report of a monitor to the service manager', () => {
  it('has the monitor’s phase and the members of its quorum', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 1 })
    quorum.start(0)
    quorum.start(1)
    assert.equal(describeStatus(quorum.mon(1).state), 'probing, no quorum of a,b,c')
    quorum.until(() => quorum.isQuorum(0, 1))
    assert.equal(describeStatus(quorum.mon(1).state), 'peon, quorum a,b of a,b,c')
  })

  it('is due twice per watchdog timeout, if the watchdog is for this process', () => {
    assert.equal(watchdogIntervalMs({ WATCHDOG_USEC: '3000000', WATCHDOG_PID: '7' }, 7), 1500)
    assert.equal(watchdogIntervalMs({ WATCHDOG_USEC: '3000000', WATCHDOG_PID: '7' }, 8), undefined)
    assert.equal(watchdogIntervalMs({ WATCHDOG_USEC: '3000000' }, 8), 1500)
    assert.equal(watchdogIntervalMs({}, 8), undefined)
  })

  it('is never due at a timeout of infinity, and at a long one as rarely as a timer can fire', () => {
    assert.equal(watchdogIntervalMs({ WATCHDOG_USEC: '18446744073709551615' }, 8), undefined)
    assert.equal(watchdogIntervalMs({ WATCHDOG_USEC: '8640000000000' }, 8), 0x7fff_ffff)
  })
})
