/**
 * entity_addr_t and entity_addrvec_t in their modern form; the legacy forms are also read, and written only in the banners
 * of msgr v1.
 *
 * Grammar: entity_addr_t = u8 1, versioned 1/1 { u32 type, u32 nonce, u32 length, u16 family, family's bytes }
 *          | u8 0, u8, u16, u32 nonce, 128 bytes of sockaddr_storage (legacy).
 *          entity_addrvec_t = u8 2, array of entity_addr_t | a single entity_addr_t (legacy).
 * Source: ceph src/msg/msg_types.h, msg_types.cc.
 */
import { isIPv4, isIPv6, SocketAddress } from 'node:net'
import { expectDefined } from '#base/assert.ts'
import { copyOf } from '#base/unshared.ts'
import type { Reader } from '../reader.ts'
import { toBytes, type Writer } from '../writer.ts'

/** Address types. `cidr` denotes an address range, whose nonce is the prefix length. */
export const ADDR_TYPE = { none: 0, legacy: 1, msgr2: 2, any: 3, cidr: 4 } as const
export type AddrType = 'none' | 'legacy' | 'msgr2' | 'any'

const AF_INET = 2
const AF_INET6 = 10
const SOCKADDR_IN_BYTES = 16
const SOCKADDR_IN6_BYTES = 28
const LEGACY_SOCKADDR_BYTES = 128
export const LEGACY_ADDR_BYTES = 8 + LEGACY_SOCKADDR_BYTES

/** An entity_addr_t. `sockaddr` holds the wire bytes that follow the length field: u16 LE family, then the family's bytes. */
export interface EntityAddr {
  readonly type: number
  readonly nonce: number
  readonly sockaddr: Buffer
}

export type EntityAddrvec = readonly EntityAddr[]

export const BLANK_ADDR: EntityAddr = { type: 0, nonce: 0, sockaddr: Buffer.alloc(SOCKADDR_IN6_BYTES) }

export const decodeEntityAddr = (r: Reader): EntityAddr => decodeAfterMarker(r, r.u8())

const decodeAfterMarker = (r: Reader, marker: number): EntityAddr => {
  if (marker === 0) return decodeLegacy(r)
  if (marker !== 1) r.bad(`unknown entity_addr_t marker ${marker}`)
  return r.versioned(1, () => ({ type: r.u32(), nonce: r.u32(), sockaddr: copyOf(r.blob()) }))
}

const decodeLegacy = (r: Reader): EntityAddr => {
  r.u8()
  r.u16()
  const nonce = r.u32()
  const storage = r.raw(LEGACY_SOCKADDR_BYTES)
  if (r.failed) return BLANK_ADDR
  const family = storage.readUInt16BE(0)
  const bytes = family === AF_INET ? SOCKADDR_IN_BYTES : SOCKADDR_IN6_BYTES
  const sockaddr = copyOf(storage.subarray(0, bytes))
  sockaddr.writeUInt16LE(family, 0)
  return { type: ADDR_TYPE.legacy, nonce, sockaddr }
}

/** Decodes a legacy address of LEGACY_ADDR_BYTES: u32 type (always 0), u32 nonce, sockaddr_storage with a big-endian family. */
export const decodeLegacyAddr = (r: Reader): EntityAddr => {
  r.u8()
  return decodeLegacy(r)
}

export const encodeLegacyAddr = (w: Writer, addr: EntityAddr): void => {
  const storage = Buffer.alloc(LEGACY_SOCKADDR_BYTES)
  addr.sockaddr.copy(storage)
  storage.writeUInt16BE(familyOf(addr), 0)
  w.u32(0)
  w.u32(addr.nonce)
  w.raw(storage)
}

export const encodeEntityAddr = (w: Writer, addr: EntityAddr): void => {
  w.u8(1)
  w.versioned(1, 1, () => {
    w.u32(addr.type)
    w.u32(addr.nonce)
    w.blob(addr.sockaddr)
  })
}

export const decodeEntityAddrvec = (r: Reader): EntityAddrvec => {
  const marker = r.u8()
  return marker === 2 ? r.array(decodeEntityAddr) : [decodeAfterMarker(r, marker)]
}

export const encodeEntityAddrvec = (w: Writer, addrs: EntityAddrvec): void => {
  w.u8(2)
  w.array(addrs, encodeEntityAddr)
}

/** Encodes the single address that peers older than Nautilus expect for a daemon; blank if it has no v1 address. */
export const encodeOnlyLegacyAddr = (w: Writer, addrs: EntityAddrvec): void =>
  encodeEntityAddr(w, legacyAddr(addrs) ?? BLANK_ADDR)

/** Creates an address from an IPv4 or IPv6 string. Any other string fails an assertion. */
export const entityAddr = (type: AddrType, ip: string, port: number, nonce = 0): EntityAddr => ({
  type: ADDR_TYPE[type],
  nonce,
  sockaddr: isIPv4(ip) ? sockaddrIn(ip, port) : sockaddrIn6(ip, port),
})

const sockaddrIn = (ip: string, port: number): Buffer => {
  const bytes = Buffer.alloc(SOCKADDR_IN_BYTES)
  bytes.writeUInt16LE(AF_INET, 0)
  bytes.writeUInt16BE(port, 2)
  ip.split('.').forEach((octet, i) => bytes.writeUInt8(Number(octet), 4 + i))
  return bytes
}

const sockaddrIn6 = (ip: string, port: number): Buffer => {
  expectDefined(isIPv6(ip) || undefined, `an IP address instead of ${ip}`)
  const bytes = Buffer.alloc(SOCKADDR_IN6_BYTES)
  bytes.writeUInt16LE(AF_INET6, 0)
  bytes.writeUInt16BE(port, 2)
  const [head = '', tail = ''] = expandIpv4Tail(ip).split('::')
  const groups = (text: string): number[] => (text === '' ? [] : text.split(':').map((g) => parseInt(g, 16)))
  groups(head).forEach((g, i) => bytes.writeUInt16BE(g, 8 + 2 * i))
  groups(tail)
    .reverse()
    .forEach((g, i) => bytes.writeUInt16BE(g, 22 - 2 * i))
  return bytes
}

// Rewrites a trailing IPv4 address, as in ::ffff:1.2.3.4, as two hexadecimal groups.
const expandIpv4Tail = (ip: string): string =>
  ip.replace(/(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/, (_, a, b, c, d) => {
    const group = (hi: unknown, lo: unknown): string => (Number(hi) * 256 + Number(lo)).toString(16)
    return `${group(a, b)}:${group(c, d)}`
  })

const familyOf = (addr: EntityAddr): number => (addr.sockaddr.length >= 2 ? addr.sockaddr.readUInt16LE(0) : 0)

export const isBlankAddr = (addr: EntityAddr): boolean => {
  const family = familyOf(addr)
  return family !== AF_INET && family !== AF_INET6
}

/** Returns whether the IP is missing or all zeros, as for a monitor that has not reported its address yet. */
export const isBlankIp = (addr: EntityAddr): boolean => /^(0\.0\.0\.0|::)?$/.test(ipOf(addr))

export const portOf = (addr: EntityAddr): number =>
  isBlankAddr(addr) || addr.sockaddr.length < 4 ? 0 : addr.sockaddr.readUInt16BE(2)

export const withType = (addr: EntityAddr, type: AddrType): EntityAddr => ({
  ...addr,
  type: ADDR_TYPE[type],
})

export const withNonce = (addr: EntityAddr, nonce: number): EntityAddr => ({ ...addr, nonce })

/** Returns `addr` with another port; a blank address is returned unchanged. */
export const withPort = (addr: EntityAddr, port: number): EntityAddr => {
  if (isBlankAddr(addr) || addr.sockaddr.length < 4) return addr
  const sockaddr = copyOf(addr.sockaddr)
  sockaddr.writeUInt16BE(port, 2)
  return { ...addr, sockaddr }
}

/** Returns the IP address as text, without brackets; empty for a blank address. */
export const ipOf = (addr: EntityAddr): string => {
  const family = familyOf(addr)
  if (family === AF_INET && addr.sockaddr.length >= 8) {
    const [, , , , a, b, c, d] = addr.sockaddr
    return `${a}.${b}.${c}.${d}`
  }
  if (family === AF_INET6 && addr.sockaddr.length >= 24) {
    const groups = Array.from({ length: 8 }, (_, i) => addr.sockaddr.readUInt16BE(8 + 2 * i).toString(16))
    return new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address
  }
  return ''
}

const TYPE_PREFIX: ReadonlyMap<number, string> = new Map([
  [ADDR_TYPE.legacy, 'v1:'],
  [ADDR_TYPE.msgr2, 'v2:'],
  [ADDR_TYPE.any, ''],
  [ADDR_TYPE.cidr, 'cidr:'],
])

/** Prints `ip:port`. Source: ceph src/msg/msg_types.cc operator<< of sockaddr. */
export const printSockaddr = (addr: EntityAddr): string => {
  const ip = ipOf(addr)
  if (ip === '') return `(unrecognized address family ${familyOf(addr)})`
  return `${ip.includes(':') ? `[${ip}]` : ip}:${portOf(addr)}`
}

/** Prints `ip:port/nonce`, without the type. */
export const printAddrNoType = (addr: EntityAddr): string => `${printSockaddr(addr)}/${addr.nonce}`

/** Prints an address as `v2:127.0.0.1:3300/0`. Type any has no prefix, and type none is printed as `-`. */
export const printAddr = (addr: EntityAddr): string =>
  addr.type === ADDR_TYPE.none ? '-' : `${TYPE_PREFIX.get(addr.type) ?? '???:'}${printAddrNoType(addr)}`

/**
 * Prints a single address without brackets, several as `[v2:…,v1:…]`, and an empty vector as an empty string.
 * Source: ceph src/msg/msg_types.h operator<<.
 */
export const printAddrvec = (addrs: EntityAddrvec): string =>
  addrs.length < 2 ? addrs.map(printAddr).join('') : `[${addrs.map(printAddr).join(',')}]`

/**
 * Parses `[v2:1.2.3.4:3300/0,v1:1.2.3.4:6789/0]`, `v2:1.2.3.4:3300` or `1.2.3.4:3300`; returns undefined for malformed text. Brackets
 * around a single IPv6 address belong to that address and do not denote a vector.
 */
export const parseAddrvec = (text: string, defaultType: AddrType = 'msgr2'): EntityAddrvec | undefined => {
  const isVector = text.startsWith('[') && text.endsWith(']') && parseAddr(text) === undefined
  const inner = isVector ? text.slice(1, -1) : text
  const addrs = inner.split(',').map((part) => parseAddr(part.trim(), defaultType))
  return addrs.every((a) => a !== undefined) ? addrs : undefined
}

// An IPv6 address without brackets cannot have a port: it would be ambiguous where the port starts.
const ADDR_PATTERN =
  /^(?:(v1|v2|any):)?(?:(?:\[([0-9a-fA-F:.]+)\]|([0-9.]+))(?::(\d{1,5}))?|([0-9a-fA-F]*:[0-9a-fA-F:.]*))(?:\/(\d{1,10}))?$/

/** Parses one address of the form `v2:ip:port/nonce`; type, port and nonce are optional. */
export const parseAddr = (text: string, defaultType: AddrType = 'msgr2'): EntityAddr | undefined => {
  const match = ADDR_PATTERN.exec(text)
  if (match === null) return undefined
  const [, prefix, bracketed, ip4, portText, bare, nonceText] = match
  const ip6 = bracketed ?? bare
  const ip = ip6 ?? ip4 ?? ''
  const port = Number(portText ?? 0)
  const nonce = Number(nonceText ?? 0)
  if (!(bare === undefined && isIPv4(ip)) && !(ip6 !== undefined && isIPv6(ip))) return undefined
  if (port > 0xffff || nonce > 0xffffffff) return undefined
  const type: AddrType =
    prefix === 'v1' ? 'legacy' : prefix === 'v2' ? 'msgr2' : prefix === 'any' ? 'any' : defaultType
  return entityAddr(type, ip, port, nonce)
}

export const sameAddr = (a: EntityAddr, b: EntityAddr): boolean =>
  a === b || (a.type === b.type && a.nonce === b.nonce && a.sockaddr.equals(b.sockaddr))
export const sameAddrvec = (a: EntityAddrvec, b: EntityAddrvec): boolean =>
  a.length === b.length && a.every((addr, i) => b[i] !== undefined && sameAddr(addr, b[i]))

/** Compares addresses like memcmp of type LE, nonce LE, sockaddr. This order sorts maps and resolves connection races. */
export const compareAddr = (a: EntityAddr, b: EntityAddr): number => nativeBytes(a).compare(nativeBytes(b))

const nativeBytes = (addr: EntityAddr): Buffer =>
  toBytes((w) => {
    w.u32(addr.type)
    w.u32(addr.nonce)
    w.raw(addr.sockaddr)
  })

export const msgr2Addr = (addrs: EntityAddrvec): EntityAddr | undefined =>
  addrs.find((a) => a.type === ADDR_TYPE.msgr2)
export const legacyAddr = (addrs: EntityAddrvec): EntityAddr | undefined =>
  addrs.find((a) => a.type === ADDR_TYPE.legacy)
