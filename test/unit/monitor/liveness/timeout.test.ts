/** The table of docs/leases.md, with the values on both sides of each limit. */
import assert from 'node:assert/strict'
import { silenceTimeoutMs, type TimeoutInputs } from '../../../../src/monitor/liveness/timeout.ts'

const DEFAULTS: TimeoutInputs = {
  silenceMs: 1000,
  cephTimeoutMs: 10_000,
  usesFastTimeouts: true,
  isOverloaded: false,
  relapses: 0,
  roundTripMs: 0,
  maxBusyMs: 0,
}

const CASES: readonly (readonly [situation: string, inputs: Partial<TimeoutInputs>, ms: number])[] = [
  ['by default', {}, 1000],
  ['with monclave_silence = 0.3', { silenceMs: 300 }, 300],
  ['with monclave_silence = 20', { silenceMs: 20_000 }, 10_000],
  ['after one relapse', { relapses: 1 }, 4000],
  ['after two relapses', { relapses: 2 }, 10_000],
  ['after two relapses with monclave_silence = 0.3', { relapses: 2, silenceMs: 300 }, 4800],
  ['with a round trip of 200 ms', { roundTripMs: 200 }, 1000],
  ['with a round trip of 201 ms', { roundTripMs: 201 }, 1005],
  ['with a round trip of 3 s', { roundTripMs: 3000 }, 10_000],
  ['with 1,000 OSDs', { maxBusyMs: 1000 }, 1000],
  ['with 1,001 OSDs', { maxBusyMs: 1001 }, 1001],
  ['with 30,000 OSDs', { maxBusyMs: 30_000 }, 10_000],
  [
    'with one relapse, 5,000 OSDs and a round trip of 600 ms',
    { relapses: 1, maxBusyMs: 5000, roundTripMs: 600 },
    5000,
  ],
  ['during overload', { isOverloaded: true }, 10_000],
  ["while Ceph's timers apply", { usesFastTimeouts: false }, 10_000],
  ["while Ceph's timers apply with mon_lease = 0.25", { usesFastTimeouts: false, cephTimeoutMs: 500 }, 500],
]

describe('a member of the quorum may be silent', () => {
  for (const [situation, inputs, ms] of CASES)
    it(`for ${ms} ms ${situation}`, () => {
      assert.equal(silenceTimeoutMs({ ...DEFAULTS, ...inputs }), ms)
    })
})
