import { messageCodec } from './codec.ts'
import { PRIORITY } from './raw.ts'

/** Requests the monmap; the reply is an MMonMap. No fields. Source: ceph src/messages/MMonGetMap.h. */
export interface MMonGetMap {
  readonly _tag: 'MMonGetMap'
}

export const MMonGetMap = messageCodec<MMonGetMap>({
  name: 'MMonGetMap',
  type: 5,
  version: 1,
  priority: PRIORITY.default,
  decode: () => ({ _tag: 'MMonGetMap' }),
  encode: () => undefined,
})
