import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { formatJson } from '#base/json.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { digestJson } from '#ceph/map/pg-map-digest/dump.ts'
import { decodePgMapDigest } from '#ceph/map/pg-map-digest/pg-map-digest.ts'
import { fixture } from '#test/fixture/fixture.ts'

describe("the sums in the manager's digest", () => {
  it('are shown as by a real monitor', () => {
    const digest = decodeFrom(decodePgMapDigest, fixture('map/digest.bin'))
    assert.ok(E.isRight(digest))
    const shown: unknown = JSON.parse(formatJson(digestJson(digest.right), false))
    assert.deepEqual(shown, JSON.parse(fixture('map/digest.json').toString()))
  })
})
