/** Applies recorded incrementals one after another and checks every checksum on the way. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { describeDecodeError, type DecodeError } from '#ceph/codec/error.ts'
import { TUNABLES_LEGACY } from '#ceph/map/crush/crush-map.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapBytes, osdMapCrc } from '#ceph/map/osd-map/codec.ts'
import { fullCrcOf, incrementalBytes, incrementalOf } from '#ceph/map/osd-map/incremental-codec.ts'
import { emptyOsdMap, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'

export const right = <A>(result: E.Either<DecodeError, A>): A => {
  if (E.isLeft(result)) assert.fail(describeDecodeError(result.left))
  return result.right
}

/** The map before the first epoch; the full map in the first incremental replaces all of it. */
export const beforeFirstEpoch = emptyOsdMap({ ...defaultCrushMap(), tunables: TUNABLES_LEGACY })

/** The map after all of `incrementals`. Each must encode again to the same bytes and produce its full_crc. */
export const applyAll = (incrementals: readonly Buffer[]): OsdMap =>
  incrementals.reduce((map, bytes) => {
    const inc = right(incrementalOf(bytes))
    assert.deepEqual(incrementalBytes(inc, fullCrcOf(bytes)), bytes, `incremental ${inc.epoch} re-encodes`)
    const next = right(applyIncremental(map, inc))
    assert.equal(osdMapCrc(osdMapBytes(next)), fullCrcOf(bytes), `full_crc of epoch ${inc.epoch}`)
    return next
  }, beforeFirstEpoch)
