/**
 * An address as a key of a JavaScript map: the hex text of the bytes that std::map compares. Keys sorted as text are in
 * Ceph's order, and `addrOfKey` restores the address.
 */
import { expectDefined } from '#base/assert.ts'
import { Reader } from '../reader.ts'
import { toBytes } from '../writer.ts'
import type { EntityAddr } from './entity-addr.ts'

declare const brand: unique symbol
export type AddrKey = string & { readonly [brand]: 'AddrKey' }

/**
 * Returns the map key of `addr`: the hex of u32 type LE, u32 nonce LE, sockaddr.
 * Source: ceph src/msg/msg_types.h operator< of entity_addr_t.
 */
export const addrKey = (addr: EntityAddr): AddrKey =>
  toBytes((w) => {
    w.u32(addr.type)
    w.u32(addr.nonce)
    w.raw(addr.sockaddr)
  }).toString('hex') as AddrKey

/** Inverse of `addrKey`. */
export const addrOfKey = (key: AddrKey): EntityAddr => {
  const bytes = Buffer.from(key, 'hex')
  expectDefined(bytes.length >= 8 || undefined, `an address key instead of ${key}`)
  const r = new Reader(bytes)
  return { type: r.u32(), nonce: r.u32(), sockaddr: r.rest() }
}

/** Compares two keys; hex text sorts in the same order as the bytes. */
export const byAddrKey = (a: AddrKey, b: AddrKey): number => (a < b ? -1 : a > b ? 1 : 0)
