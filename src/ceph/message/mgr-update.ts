import { decodeStringMap, encodeStringMap } from '../codec/type/string-map.ts'
import { messageCodec } from './codec.ts'

/**
 * Replaces a daemon's metadata at the manager.
 *
 * Grammar: string daemon name, string service name, bool has metadata, [map string → string metadata, map string → string status]
 * Source: ceph src/messages/MMgrUpdate.h.
 */
export interface MMgrUpdate {
  readonly _tag: 'MMgrUpdate'
  readonly daemonName: string
  readonly serviceName: string
  readonly update: Readonly<Record<'metadata' | 'status', ReadonlyMap<string, string>>> | undefined
}

export const MMgrUpdate = messageCodec<MMgrUpdate>({
  name: 'MMgrUpdate',
  type: 0x70b,
  version: 2,
  compat: 1,
  decode: (r) => ({
    _tag: 'MMgrUpdate',
    daemonName: r.string(),
    serviceName: r.string(),
    update: r.bool() ? { metadata: decodeStringMap(r), status: decodeStringMap(r) } : undefined,
  }),
  encode: (w, { daemonName, serviceName, update }) => {
    w.string(daemonName)
    w.string(serviceName)
    w.bool(update !== undefined)
    if (update === undefined) return
    encodeStringMap(w, update.metadata)
    encodeStringMap(w, update.status)
  },
})
