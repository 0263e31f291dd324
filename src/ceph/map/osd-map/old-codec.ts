/**
 * Encodes a full OSDMap for kernel clients that do not support the Nautilus encoding.
 *
 * Grammar: versioned 8/7 { client section versioned 6/1 }: each daemon has one address, and the section ends with
 *          crush_version. The kernel client reads no further, so the osd section and the checksum are omitted.
 * Source:  ceph src/osd/OSDMap.cc OSDMap::encode without SERVER_MIMIC; Linux net/ceph/osdmap.c osdmap_decode.
 */
import { encodeOnlyLegacyAddr } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { encodeUtime } from '#ceph/codec/type/utime.ts'
import { encodeUuid } from '#ceph/codec/type/uuid.ts'
import { memoizeEncoder, type Writer } from '#ceph/codec/writer.ts'
import { crushChunks } from './codec.ts'
import * as field from './field-codec.ts'
import type { OsdMap } from './osd-map.ts'
import { encodeOldPool } from './pool.ts'

const CLIENT_V = 6

// Encodes a map for old kernel clients. The result is cached, because all these clients need the same, newest map.
export const oldOsdMapBytes = memoizeEncoder((w, map: OsdMap) => encodeOldOsdMap(w, map))

const encodeOldOsdMap = (w: Writer, map: OsdMap): void =>
  w.versioned(8, 7, () =>
    w.versioned(CLIENT_V, 1, () => {
      encodeUuid(w, map.fsid)
      w.u32(map.epoch)
      encodeUtime(w, map.created)
      encodeUtime(w, map.modified)
      field.encodeByPool(w, map.pools, encodeOldPool)
      field.encodePoolNames(w, map.poolNames)
      w.i32(map.poolMax)
      w.u32(map.flags)
      w.i32(map.osds.length)
      w.array(map.osds, (out, osd) => out.u32(osd.state))
      w.array(map.osds, (out, osd) => out.u32(osd.weight))
      w.array(map.osds, (out, osd) => encodeOnlyLegacyAddr(out, unpackAddrs(osd.clientAddrs)))
      field.encodePgOsds(w, map.pgTemp)
      field.encodePgOsd(w, map.primaryTemp)
      w.array(map.hasPrimaryAffinity ? map.osds : [], (out, osd) => out.u32(osd.primaryAffinity))
      for (const chunk of crushChunks(map.crush)) w.raw(chunk)
      field.encodeProfiles(w, map.erasureCodeProfiles)
      field.encodePgOsds(w, map.pgUpmap)
      field.encodePgItems(w, map.pgUpmapItems)
      w.u32(map.crushVersion)
    }),
  )
