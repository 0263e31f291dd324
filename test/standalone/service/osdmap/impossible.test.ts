/** A message that no correct OSD can send is refused with a reason, and changes nothing. */
import assert from 'node:assert/strict'
import type { Message } from '../../../../src/message/message.ts'
import { bootOf, sessionOf, withOsdsUp } from '../../../../tools/harness/service/osds.ts'

const POOL = { pool: 1n, seed: 0 }
const NO_POOL = { pool: 1n << 40n, seed: 0 }

const MESSAGES: Readonly<Record<string, readonly [osd: number, message: Message]>> = {
  'a boot under an id that nobody created': [7000, bootOf(7000)],
  'a boot with the data of another': [0, bootOf(1)],
  'an unknown state of being full': [0, { _tag: 'MOSDFull', version: 1n, mapEpoch: 1, state: 1 }],
  'a placement group created in a pool that there never was': [
    0,
    { _tag: 'MOSDPGCreated', version: 1n, pg: NO_POOL },
  ],
  'a placement group served by an OSD that there is not': [
    0,
    { _tag: 'MOSDPGTemp', version: 1n, mapEpoch: 1, pgTemp: [[POOL, [0, 77_777]]], forced: true },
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
