import * as E from 'fp-ts/lib/Either.js'
import assert from 'node:assert/strict'
import { expectDefined } from '#base/assert.ts'
import { decodeWhole } from '#ceph/codec/reader.ts'
import { byPgKey, type PgKey, pgKey, sortedPgEntries } from '#ceph/codec/type/pg-key.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { applyIncremental } from '#ceph/map/osd-map/apply.ts'
import { osdMapBytes, osdMapOf, packedOsdMapOf } from '#ceph/map/osd-map/codec.ts'
import { encodePgOsds } from '#ceph/map/osd-map/field-codec.ts'
import { emptyIncremental, type Incremental } from '#ceph/map/osd-map/incremental.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { PackedPgMap } from '#ceph/map/osd-map/packed-pg-map.ts'
import {
  decodeOverrides,
  decodePackedOverrides,
  OSD_LIST,
  PACKED_SIZE_MIN,
} from '#ceph/map/osd-map/pg-overrides.ts'
import { projectedMap } from '#service/osdmap/projected.ts'
import { Random } from '#tools/harness/random.ts'
import { largeMap } from '#tools/harness/simulated/large-cluster.ts'

type Temps = ReadonlyMap<PgKey, readonly number[]>

const bytesOf = (map: Temps): Buffer => toBytes((w) => encodePgOsds(w, map))
const groupsOf = <V>(count: number, value: (seed: number) => V): Map<PgKey, V> =>
  new Map(Array.from({ length: count }, (_, seed) => [pgKey({ pool: 1n, seed }), value(seed)]))
const right = <A>(result: E.Either<unknown, A>): A => {
  assert.ok(E.isRight(result))
  return result.right
}

describe('a packed map of PGs', () => {
  it('has the entries and bytes of an ordinary map after any changes, and encodes only the changed entries and decodes none', () => {
    const random = new Random(1)
    const counts = { read: 0, written: 0 }
    const counted: typeof OSD_LIST = {
      ...OSD_LIST,
      at: (bytes, at) => (counts.read++, OSD_LIST.at(bytes, at)),
      encode: (w, osds) => {
        counts.written++
        OSD_LIST.encode(w, osds)
      },
    }
    const model = new Map<PgKey, readonly number[]>()
    let packed = expectDefined(PackedPgMap.of(counted, bytesOf(model)), 'an empty map')
    const group = (): PgKey =>
      pgKey({ pool: BigInt(random.below(3)), seed: random.pick([random.below(100), 2 ** 32 - 1]) })
    const groups = (): PgKey[] => Array.from({ length: random.pick([0, 1, 3, 100]) }, group)
    for (let epoch = 0; epoch < 500; epoch++) {
      const changes = new Map(groups().map((pg) => [pg, Array<number>(random.below(6)).fill(epoch - 9)]))
      const removed = groups()
      const [old, oldBytes] = [packed, bytesOf(model)]
      for (const [pg, osds] of changes) model.set(pg, osds)
      for (const pg of removed) model.delete(pg)
      Object.assign(counts, { read: 0, written: 0 })
      packed = expectDefined(packed.withChanges(changes, removed), 'a packed map')
      assert.deepEqual(counts, { read: 0, written: [...changes.keys()].filter((pg) => model.has(pg)).length })
      assert.deepEqual([packed.bytes, old.bytes], [bytesOf(model), oldBytes])
      const entries = [...model].sort(([a], [b]) => byPgKey(a, b))
      assert.deepEqual([[...packed], [...new Map(packed)], packed.size], [entries, entries, model.size])
      assert.deepEqual(
        [...packed.values()],
        [...packed.keys()].map((pg) => model.get(pg)),
      )
      for (const pg of groups())
        assert.deepEqual([packed.has(pg), packed.get(pg)], [model.has(pg), model.get(pg)])
    }
  })

  it('is decoded with the same entries or the same error as an ordinary one, whatever byte is wrong or missing', () => {
    const bytes = bytesOf(groupsOf(PACKED_SIZE_MIN, (seed) => [seed, 1]))
    const outcomes = (input: Buffer) =>
      [decodePackedOverrides, decodeOverrides].map((decode) =>
        E.map((map: Temps) => [[...map], map instanceof PackedPgMap ? map.bytes : bytesOf(map)])(
          decodeWhole((r) => decode(r, OSD_LIST), input),
        ),
      )
    for (let i = 0; i < 64; i++)
      for (const at of [i, bytes.length - 1 - i]) {
        const wrong = [1, 0x80].map((bit) => Buffer.from(bytes).fill((bytes[at] ?? 0) ^ bit, at, at + 1))
        for (const [packed, plain] of [...wrong, bytes.subarray(0, at)].map(outcomes))
          assert.deepEqual(packed, plain)
      }
  })
})

describe('the upmaps and temporary mappings of a large osdmap', () => {
  const MANY = 2 * PACKED_SIZE_MIN
  const plain: OsdMap = {
    ...largeMap(16, MANY),
    epoch: 5,
    pgTemp: groupsOf(MANY, (seed) => [seed % 16, 3]),
    primaryTemp: groupsOf(MANY, (seed) => seed % 16),
    pgUpmap: groupsOf(MANY, (seed) => [1, 2, seed % 16]),
    pgUpmapItems: groupsOf(MANY, (seed) => [[seed % 16, 1] as const, [2, 3] as const]),
    pgUpmapPrimaries: groupsOf(MANY, (seed) => seed % 7),
  }
  const NAMES = ['pgTemp', 'primaryTemp', 'pgUpmap', 'pgUpmapItems', 'pgUpmapPrimaries'] as const
  const packedNames = (map: OsdMap) => NAMES.filter((name) => map[name] instanceof PackedPgMap)
  const incOf = (map: OsdMap, change: Partial<Incremental>): Incremental => ({
    ...emptyIncremental(map.fsid, map.epoch + 1, map.modified),
    ...change,
  })

  it('are packed for a monitor and ordinary maps for other programs', () => {
    const packed = right(packedOsdMapOf(osdMapBytes(plain)))
    assert.deepEqual(packedNames(packed), NAMES)
    for (const name of NAMES) assert.deepEqual(new Map<PgKey, unknown>(packed[name]), plain[name])
    assert.deepEqual(packedNames(right(osdMapOf(osdMapBytes(plain)))), [])
    assert.deepEqual(packedNames(right(applyIncremental(plain, incOf(plain, {})))), [])
  })

  it('give the same bytes packed or not, as they grow, shrink and name a pool whose id does not fit a JavaScript number', () => {
    const huge = pgKey({ pool: 2n ** 63n, seed: 1 })
    const epochs: readonly (readonly [Partial<Incremental>, isPacked: boolean])[] = [
      [{ newPgTemp: groupsOf(3, () => [9]), oldPgUpmapItems: new Set(groupsOf(9, Number).keys()) }, true],
      [{ newPgTemp: new Map([[huge, [1]]]), newPrimaryTemp: groupsOf(5, () => -1) }, false],
      [{ newPgTemp: new Map([[huge, []]]) }, true],
      [{ newPgTemp: groupsOf(MANY - 1, () => []) }, false],
      [{ newPgTemp: groupsOf(MANY, () => [4, 5]) }, true],
    ]
    let [monitors, others] = [plain, plain]
    for (const [change, isPacked] of epochs) {
      const inc = incOf(others, change)
      monitors = projectedMap(monitors, inc)
      others = right(applyIncremental(others, inc))
      assert.deepEqual(osdMapBytes(monitors), osdMapBytes(others))
      assert.equal(monitors.pgTemp instanceof PackedPgMap, isPacked)
    }
  })

  it('are listed by pool and seed, also with pools above 32 bits', () => {
    for (const last of [7n, 2n ** 32n]) {
      const keys = [1n, 2n, last].flatMap((pool) => [9, 10, 2 ** 31].map((seed) => pgKey({ pool, seed })))
      const entries = keys.map((pg, i) => [pg, i] as const)
      assert.deepEqual([...sortedPgEntries(new Map(entries.toReversed()))], entries)
    }
  })
})
