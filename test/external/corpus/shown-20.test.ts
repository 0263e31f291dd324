/** Maps of release 20 as JSON, as its own programs print them. release-20.test.ts describes where the corpus is. */
import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { formatJson, type Json } from '#base/json.ts'
import { finishWork } from '#base/work.ts'
import { decodeFrom, type Reader } from '#ceph/codec/reader.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { decodeFsMap } from '#ceph/map/fs-map/fs-map.ts'
import { decodeMgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { decodeMonMap } from '#ceph/map/mon-map/mon-map.ts'
import { monMapJson } from '#ceph/map/mon-map/print.ts'
import { osdMapOf } from '#ceph/map/osd-map/codec.ts'
import { osdMapDump } from '#ceph/map/osd-map/dump.ts'
import { fsMapJson } from '#service/mdsmap/fs-map-text.ts'
import { mgrMapJson } from '#service/mgr/mgr-map-json.ts'

const { tentacle } = RELEASE
const directory = `${process.env['CEPH_OBJECT_CORPUS'] ?? ''}-20`

const shown =
  <A>(decode: (r: Reader) => A, json: (map: A) => Json) =>
  (bytes: Buffer): Json => {
    const map = decodeFrom(decode, bytes)
    assert.ok(E.isRight(map))
    return json(map.right)
  }

const SHOWN: Readonly<Record<string, (bytes: Buffer) => Json>> = {
  MonMap: shown(decodeMonMap, monMapJson),
  MgrMap: shown(decodeMgrMap, (map) => mgrMapJson(map, tentacle)),
  FSMap: shown(decodeFsMap, (map) => fsMapJson(map, tentacle)),
  OSDMap: (bytes) => {
    const map = osdMapOf(bytes)
    assert.ok(E.isRight(map))
    return finishWork(osdMapDump(map.right, tentacle))
  },
}

describe('maps of release 20, as its programs print them', () => {
  before(function () {
    if (!existsSync(directory)) this.skip()
  })

  for (const [type, json] of Object.entries(SHOWN))
    it(type, () => {
      const names = readdirSync(join(directory, type)).filter((name) => name.endsWith('.json'))
      assert.ok(names.length > 0)
      for (const name of names) {
        const bytes = readFileSync(join(directory, type, name.replace(/json$/, 'bin')))
        const recorded = readFileSync(join(directory, type, name), 'utf8')
        assert.deepEqual(JSON.parse(formatJson(json(bytes))), JSON.parse(recorded), name)
      }
    })
})
