/**
 * Maps for Linux before 5.11, compared with those that a real monitor sent to such a client. Shortly before, the same
 * cluster had sent the same maps to a newer client; the only difference is an epoch that put an address on the blocklist.
 */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { expectDefined } from '#base/assert.ts'
import { decodeFrom, Reader } from '#ceph/codec/reader.ts'
import { decodeEntityAddr, entityAddr, printAddr } from '#ceph/codec/type/entity-addr.ts'
import { decodeUtime } from '#ceph/codec/type/utime.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { EMPTY_MDS_INFO, encodeOldMdsInfo } from '#ceph/map/fs-map/mds-info.ts'
import { decodeMonMap, monMapBytesFor } from '#ceph/map/mon-map/mon-map.ts'
import { decodeOsdMap } from '#ceph/map/osd-map/codec.ts'
import { oldOsdMapBytes } from '#ceph/map/osd-map/old-codec.ts'
import { decodeMessage, type Message } from '#ceph/message/message.ts'
import { ByteQueue } from '#io/net/byte-queue.ts'
import { recorded, unitsOf, type RecordedName } from '#test/standalone/io/net/msgr1/recorded.ts'

const BANNER_AND_REPLY_BYTES = 315
const OLD_FEATURES = 0x2f018fb86aa42adan
/** struct_v, compat version and length of an envelope. */
const ENVELOPE_BYTES = 6
/** fsid, epoch and the time of creation come before the time of the last change. */
const MODIFIED_AT = 16 + 4 + 8

const sentTo = <Tag extends Message['_tag']>(
  name: RecordedName,
  tag: Tag,
): Extract<Message, { readonly _tag: Tag }> => {
  const queue = new ByteQueue()
  queue.push(recorded(name, 's2c').subarray(BANNER_AND_REPLY_BYTES))
  for (const unit of unitsOf(queue)) {
    const message = unit._tag === 'MESSAGE' ? decodeMessage(unit.message) : undefined
    if (message !== undefined && E.isRight(message) && message.right._tag === tag)
      return message.right as Extract<Message, { readonly _tag: Tag }>
  }
  return assert.fail(`no ${tag}`)
}

const right = <A>(decoded: E.Either<unknown, A>): A => {
  assert(E.isRight(decoded))
  return decoded.right
}

describe('maps for Linux before 5.11', () => {
  it('include the monmap as Ceph encodes it', () => {
    const map = right(decodeFrom(decodeMonMap, sentTo('kernel-client', 'MMonMap').monmapBytes))
    const theirs = sentTo('kernel-client-old', 'MMonMap').monmapBytes
    assert.deepEqual(monMapBytesFor(map, OLD_FEATURES), theirs)
  })

  it('include the client section of the osdmap as Ceph encodes it', () => {
    const [[, newer]] = [...sentTo('kernel-client', 'MOSDMap').fulls] as [[number, Buffer]]
    const [[epoch, bytes]] = [...sentTo('kernel-client-old', 'MOSDMap').fulls] as [[number, Buffer]]
    const map = right(decodeFrom(decodeOsdMap, newer))
    assert(map.pools.size > 0 && map.osds.length > 0)
    const end = 2 * ENVELOPE_BYTES + bytes.readUInt32LE(ENVELOPE_BYTES + 2)
    const theirs = bytes.subarray(ENVELOPE_BYTES, end)
    const modified = right(decodeFrom(decodeUtime, theirs.subarray(ENVELOPE_BYTES + MODIFIED_AT)))
    const ours = oldOsdMapBytes({ ...map, epoch, modified })
    assert.deepEqual(ours.subarray(ENVELOPE_BYTES), theirs)
    // The envelope around both sections is the same but for its length.
    assert.deepEqual(expectDefined(ours.subarray(0, 2), 'versions'), bytes.subarray(0, 2))
  })

  it('give only the v1 address of an MDS, and no newer fields', () => {
    const [v2, v1] = [entityAddr('msgr2', '10.0.0.1', 6800), entityAddr('legacy', '10.0.0.1', 6801)]
    const info = { ...EMPTY_MDS_INFO, gid: 7n, name: 'x', addrs: [v2, v1] }
    const r = new Reader(toBytes((w) => encodeOldMdsInfo(w, info)))
    r.versioned(7, (structV) => {
      assert.equal(structV, 7)
      assert.deepEqual([r.u64(), r.string()], [7n, 'x'])
      // Rank, incarnation, state and its number.
      r.raw(20)
      assert.equal(printAddr(decodeEntityAddr(r)), 'v1:10.0.0.1:6801/0')
      // The time since which it is laggy, the rank and name that it stands by for, export targets, features, its file
      // system, and an obsolete flag.
      assert.equal(r.rest().length, 8 + 4 + 4 + 4 + 8 + 4 + 1)
    })
    assert(!r.failed)
  })
})
