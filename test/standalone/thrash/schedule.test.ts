import assert from 'node:assert/strict'
import { Random } from '#tools/harness/random.ts'
import { DAEMON_FAULTS, MONITOR_FAULTS, SITE_FAULT } from '#tools/thrash/faults.ts'
import { LAYOUTS } from '#tools/thrash/layout.ts'
import { schedule } from '#tools/thrash/schedule.ts'

const rounds = (seed: number, length: number) =>
  LAYOUTS.flatMap((layout) => {
    const drawn = schedule(layout, new Random(seed), [])
    return Array.from({ length }, () => drawn.next().value)
  })

describe('the schedule of `make thrash`', () => {
  it('depends only on the seed', () => {
    assert.deepEqual(rounds(1, 20), rounds(1, 20))
    assert.notDeepEqual(rounds(1, 20), rounds(2, 20))
  })

  it('has every fault within eight rounds of each layout', () => {
    assert.deepEqual(new Set(rounds(1, 8).flat()), new Set([...MONITOR_FAULTS, ...DAEMON_FAULTS]))
  })

  it('leaves a majority of monitors when a site is lost', () => {
    const besideSite = rounds(1, 100).flatMap(([{ name }, other]) => (other === SITE_FAULT ? name : []))
    assert.deepEqual(new Set(besideSite), new Set(['lossy-mon', 'slow-mon', 'restart-mons']))
  })
})
