import assert from 'node:assert/strict'
import { Random } from '#tools/harness/random.ts'
import { COMMAND_KINDS } from '#tools/thrash/commands.ts'
import { DAEMON_FAULTS, SITE_FAULT } from '#tools/thrash/daemon-faults.ts'
import { LAYOUTS } from '#tools/thrash/layout.ts'
import { MONITOR_FAULTS } from '#tools/thrash/monitor-faults.ts'
import { schedule } from '#tools/thrash/schedule.ts'

const rounds = (seed: number, length: number, only: readonly string[] = []) =>
  LAYOUTS.flatMap((layout) => [...schedule(layout, new Random(seed), only).take(length)])

describe('the schedule of `make thrash`', () => {
  it('depends only on the seed', () => {
    assert.deepEqual(rounds(1, 20), rounds(1, 20))
    assert.notDeepEqual(rounds(1, 20), rounds(2, 20))
  })

  it('has every fault and every kind of command within eleven rounds of each layout', () => {
    const drawn = rounds(1, 11).flatMap((round) => [round.monitorFault, round.daemonFault, ...round.commands])
    assert.deepEqual(new Set(drawn), new Set([...MONITOR_FAULTS, ...DAEMON_FAULTS, ...COMMAND_KINDS]))
  })

  it('leaves a majority of monitors when a site is lost', () => {
    const besideSite = rounds(1, 100).filter(({ daemonFault }) => daemonFault === SITE_FAULT)
    assert.deepEqual(
      new Set(besideSite.map(({ monitorFault }) => monitorFault.name)),
      new Set(['lossy-mon', 'slow-mon', 'restart-mons', 'small-disk']),
    )
  })

  it('sends no commands that a fault excludes, also if they are asked for', () => {
    const trims = rounds(1, 50, ['pg-num', 'flags']).filter(({ daemonFault }) => daemonFault.name === 'trim')
    assert.deepEqual(
      new Set(trims.flatMap(({ commands }) => commands.map(({ name }) => name))),
      new Set(['flags']),
    )
  })
})
