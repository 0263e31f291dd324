import { memoizeEncoder } from '../codec/writer.ts'
import { decodeMgrMap, encodeMgrMap, type MgrMap } from '../map/mgr-map/mgr-map.ts'
import { messageCodec } from './codec.ts'

/** The map of the managers. Grammar: MgrMap. Source: ceph src/messages/MMgrMap.h. */
export interface MMgrMap {
  readonly _tag: 'MMgrMap'
  readonly map: MgrMap
}

// The MgrMap is encoded only once: it is sent in the session of every daemon and client, and describes hundreds of module options.
const encodeMgrMapOnce = memoizeEncoder(encodeMgrMap)

export const MMgrMap = messageCodec<MMgrMap>({
  name: 'MMgrMap',
  type: 0x704,
  version: 1,
  decode: (r) => ({ _tag: 'MMgrMap', map: decodeMgrMap(r) }),
  encode: (w, m) => w.raw(encodeMgrMapOnce(m.map)),
})
