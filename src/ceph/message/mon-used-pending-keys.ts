import { byBytes, sortedEntries } from '#base/ordered.ts'
import { decodeCryptoKey, encodeCryptoKey } from '../auth/crypto-key.ts'
import { indexUsedKeys, type UsedKeys } from '../auth/used-key.ts'
import { decodeEntityName, encodeEntityName } from '../codec/type/entity-name.ts'
import { messageCodec } from './codec.ts'
import { decodePaxosPrefix, encodePaxosPrefix } from './paxos-prefix.ts'

/**
 * A peon reports entities that have logged in with their pending keys; the leader promotes these keys. Since Tentacle.
 *
 * Grammar: paxos prefix, map EntityName → CryptoKey. Source: ceph src/messages/MMonUsedPendingKeys.h.
 */
export interface MMonUsedPendingKeys {
  readonly _tag: 'MMonUsedPendingKeys'
  readonly version: bigint
  readonly used: UsedKeys
}

export const MMonUsedPendingKeys = messageCodec<MMonUsedPendingKeys>({
  name: 'MMonUsedPendingKeys',
  type: 141,
  version: 1,
  decode: (r) => ({
    _tag: 'MMonUsedPendingKeys',
    version: decodePaxosPrefix(r),
    used: indexUsedKeys(r.array((item) => ({ name: decodeEntityName(item), key: decodeCryptoKey(item) }))),
  }),
  encode: (w, m) => {
    encodePaxosPrefix(w, m.version)
    w.array(sortedEntries(m.used, byBytes), (out, [, { name, key }]) => {
      encodeEntityName(out, name)
      encodeCryptoKey(out, key)
    })
  },
})
