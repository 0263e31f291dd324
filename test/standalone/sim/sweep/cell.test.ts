import assert from 'node:assert/strict'
import { Options } from '#ceph/config/options.ts'
import * as TUNING from '#consensus/detector/tuning.ts'
import { BACKOFF_MS_MAX, CONNECT_TIMEOUT_MS, READY_TIMEOUT_MS } from '#io/net/limit.ts'
import { CELLS, LAYOUTS, SECONDS, seriesTitle } from '#tools/sim/sweep/cell.ts'
import { waitsOf } from '#tools/sim/sweep/waits.ts'

describe('the sweep', () => {
  it('has a value between any two timeouts, and beyond all', () => {
    const options = Options.of({ cluster: 'ceph', type: 'mon', id: 'a', host: 'h', pid: 1, home: '/' })
    const timeoutsMs = [
      ...(['monclave_lease', 'monclave_vote_grace', 'monclave_silence', 'monclave_keepalive'] as const).map(
        (name) => options.ms(name),
      ),
      ...(['mon_probe_timeout', 'mon_election_timeout', 'mon_lease'] as const).map((name) =>
        options.ms(name),
      ),
      options.ms('mon_lease') * options.float('mon_lease_ack_timeout_factor'),
      ...[TUNING.ROUND_MS, TUNING.ECHO_MS, TUNING.IDLE_ROUND_MS, TUNING.SUSPENSION_MS.min],
      ...[BACKOFF_MS_MAX, CONNECT_TIMEOUT_MS, READY_TIMEOUT_MS],
    ]
    const limits = [0, ...new Set(timeoutsMs), Infinity].sort((a, b) => a - b)
    const uncovered = limits
      .slice(1)
      .filter((ms, at) => !SECONDS.some((value) => 1000 * value > (limits[at] ?? 0) && 1000 * value < ms))
    assert.deepEqual(uncovered, [])
  })

  it('tries each series in each layout', () => {
    const single = CELLS.filter(({ victim }) => victim !== 'all')
    const places = new Set(single.map((cell) => `${seriesTitle(cell)} ${cell.layout}`))
    assert.equal(places.size, new Set(single.map(seriesTitle)).size * LAYOUTS.length)
  })

  it('counts the measured part of each write of over a second, even without a reply', () => {
    const writes = [
      { fromMs: 0, toMs: 1500 },
      { fromMs: 2000, toMs: 3000 },
      { fromMs: 8000, toMs: Infinity },
    ]
    assert.deepEqual(waitsOf(writes, 1000, 11_000), { blocked: 35, longest: 3 })
  })
})
