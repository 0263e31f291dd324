import { encodedOnce } from '../codec/writer.ts'
import { decodeMgrMap, encodeMgrMap, type MgrMap } from '../map/mgr-map/mgr-map.ts'
import { messageCodec } from './codec.ts'

/** The map of the managers. Grammar: MgrMap. Source: ceph src/messages/MMgrMap.h. */
export interface MMgrMap {
  readonly _tag: 'MMgrMap'
  readonly map: MgrMap
}

// Every daemon and client gets it in each session. It describes hundreds of options of the managers' modules.
const sharedBytes = encodedOnce(encodeMgrMap)

export const MMgrMap = messageCodec<MMgrMap>({
  name: 'MMgrMap',
  type: 0x704,
  version: 1,
  decode: (r) => ({ _tag: 'MMgrMap', map: decodeMgrMap(r) }),
  encode: (w, m) => w.raw(sharedBytes(m.map)),
})
