/** A message that no correct OSD can send is refused with a reason, and changes nothing. */
import assert from 'node:assert/strict'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdOf } from '#ceph/map/osd-map/osd-map.ts'
import type { Message } from '#ceph/message/message.ts'
import { bootOf, sessionOf, withOsdsUp } from '#tools/harness/service/osds.ts'

const NO_POOL = { pool: 1n << 40n, seed: 0 }

const MESSAGES: Readonly<Record<string, readonly [osd: number, message: Message]>> = {
  'a boot under an id that nobody created': [7000, bootOf(7000)],
  'a boot with the data of another': [0, bootOf(1)],
  'a placement group created in a pool that there never was': [
    0,
    { _tag: 'MOSDPGCreated', version: 1n, pg: NO_POOL },
  ],
}

describe('an OSD that sends an impossible message', () => {
  for (const [what, [osd, message]] of Object.entries(MESSAGES))
    it(`is refused: ${what}`, () => {
      const harness = withOsdsUp(2)
      harness.command({
        prefix: 'osd pool create',
        pool: 'p',
        pg_num: 1,
        size: 1,
        yes_i_really_mean_it: true,
      })
      const { map } = harness.state
      const effects = harness.message(message, sessionOf(osd))
      assert.deepEqual(
        effects.map(({ _tag }) => _tag),
        ['Refused', 'NoReply'],
      )
      assert.equal(harness.state.map, map)
    })
})

describe('a message with one impossible part', () => {
  it('sets the known states of being full', () => {
    const harness = withOsdsUp(1)
    const { state } = osdOf(harness.state.map, 0)
    harness.message(
      { _tag: 'MOSDFull', version: 1n, mapEpoch: 1, state: OSD_STATE.FULL | (1 << 30) },
      sessionOf(0),
    )
    assert.equal(osdOf(harness.state.map, 0).state, state | OSD_STATE.FULL)
  })

  it('sets the pg_temp of the other PGs', () => {
    const harness = withOsdsUp(2)
    harness.command({ prefix: 'osd pool create', pool: 'p', pg_num: 2 })
    const pgTemp = [[0, 77_777], [1]].map((osds, seed) => [{ pool: 1n, seed }, osds] as const)
    harness.message({ _tag: 'MOSDPGTemp', version: 1n, mapEpoch: 1, pgTemp, forced: true }, sessionOf(0))
    assert.deepEqual([...harness.state.map.pgTemp.values()], [[1]])
  })
})
