import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { EMPTY_PG_MAP_DIGEST } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { osdLastStatSeq } from '#monitor/client/command/osd-last-stat-seq.ts'
import { findKnownCommand, withArguments } from '#monitor/client/command/registry.ts'
import { INITIAL_MGRSTAT_STATE } from '#service/mgrstat/state.ts'
import { parsedCommand } from '#tools/harness/service/command-of.ts'
import { replyOf } from '#tools/harness/service/completed.ts'
import { testContext, testSession } from '#tools/harness/service/context.ts'

describe('osd last-stat-seq', () => {
  const digest = { ...EMPTY_PG_MAP_DIGEST, osdLastSeq: [7n, 4_294_967_299n] }
  // The command reads nothing else of the monitor's state.
  const state = { services: { mgrstat: { ...INITIAL_MGRSTAT_STATE, digest } } }

  const reply = (id: number, format?: string): string | undefined => {
    const parsed = parsedCommand({
      prefix: 'osd last-stat-seq',
      id,
      ...(format === undefined ? {} : { format }),
    })
    const command = withArguments(
      expectDefined(findKnownCommand(parsed, RELEASE.pacific), 'the command'),
      parsed,
    )
    assert.ok(E.isRight(command))
    return replyOf(
      testContext({}),
      osdLastStatSeq.run(state as never, testContext({}), command.right, testSession()),
    ).data.toString()
  }

  it('returns the last number that the manager received from the OSD, or 0 for an unknown OSD', () => {
    assert.equal(reply(1), '4294967299\n')
    assert.equal(reply(2), '0\n')
  })

  it('returns no data in JSON format, like Ceph', () => {
    assert.equal(reply(1, 'json'), '')
  })
})
