/**
 * Decodes the binary osdmaps of release 13 and of early versions of 14, which a monitor does not accept. Their fields are a prefix of
 * those in ceph/map/osd-map/codec.ts and pool.ts.
 *
 * Source: ceph src/osd/OSDMap.cc OSDMap::encode; src/osd/osd_types.cc pg_pool_t::encode.
 */
import * as E from 'fp-ts/lib/Either.js'
import { CRC_SEED, crc32c } from '#ceph/codec/crc32c.ts'
import { decodeFrom, type Reader } from '#ceph/codec/reader.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import { decodeOsdMap, osdMapCrc } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { encodePgMergeMeta, NO_PG_MERGE } from '#ceph/map/osd-map/pg-merge-meta.ts'

const MIMIC_V = { client: 7, osd: 6, pool: 27 }
const NAUTILUS_V = { section: 9, pool: 29 }
/** The size of `fsid`, `epoch`, `created` and `modified`. */
const BYTES_BEFORE_POOLS = 16 + 4 + 8 + 8
/** Zeros for the fields that a section lacks: two times, or two empty tables. A decoder skips what is left over. */
const MISSING_FIELDS = Buffer.alloc(16)
const CRC_BYTES = 4

const upgradePool = (r: Reader, w: Writer): void =>
  r.versioned(NAUTILUS_V.pool, (structV) => {
    const fields = r.rest()
    w.versioned(structV === MIMIC_V.pool ? NAUTILUS_V.pool : structV, 5, () => {
      w.raw(fields)
      if (structV !== MIMIC_V.pool) return
      // The targets of pg_num and pgp_num, and pg_num_pending, equal the current values. Three epochs and the autoscale mode follow.
      for (const bytes of [fields.subarray(4, 12), fields.subarray(4, 8), Buffer.alloc(3 * 4 + 1)])
        w.raw(bytes)
      encodePgMergeMeta(w, NO_PG_MERGE)
    })
  })

const upgradeSection = (r: Reader, w: Writer, oldest: number, upgradeStart?: () => void): void =>
  r.versioned(NAUTILUS_V.section, (structV) => {
    if (structV < oldest || structV > NAUTILUS_V.section) r.bad(`section version ${structV}`)
    w.versioned(NAUTILUS_V.section, 1, () => {
      upgradeStart?.()
      w.raw(r.rest())
      w.raw(MISSING_FIELDS)
    })
  })

const upgrade = (r: Reader, w: Writer): void => {
  upgradeSection(r, w, MIMIC_V.client, () => {
    w.raw(r.raw(BYTES_BEFORE_POOLS))
    const count = r.count()
    w.u32(count)
    for (let i = 0; i < count && !r.failed; i++) {
      w.i64(r.i64())
      upgradePool(r, w)
    }
  })
  upgradeSection(r, w, MIMIC_V.osd)
  w.u32(r.u32())
}

/** Undefined unless the bytes are such a map, with a correct checksum. */
export const oldOsdMapOf = (bytes: Buffer): OsdMap | undefined => {
  if (bytes.length < CRC_BYTES || crc32c(CRC_SEED, bytes.subarray(0, -CRC_BYTES)) !== osdMapCrc(bytes))
    return undefined
  const upgraded = decodeFrom(
    (r) => r.versioned(8, () => toBytes((w) => w.versioned(8, 7, () => upgrade(r, w)))),
    bytes,
  )
  return E.getOrElseW(() => undefined)(E.flatMap(upgraded, (current) => decodeFrom(decodeOsdMap, current)))
}
