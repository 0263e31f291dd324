/**
 * Lists this machine's IP addresses. This calls libc, because Node.js omits interfaces that are down or have no carrier, such as a
 * direct cable to a machine that is off.
 *
 * Source: getifaddrs(3), netdevice(7) of Linux; libuv src/unix/linux.c uv__ifaddr_exclude.
 */
import koffi from 'koffi'
import { networkInterfaces } from 'node:os'
import { invariant } from '#base/assert.ts'
import { BLANK_ADDR, ipOf } from '#ceph/codec/type/entity-addr.ts'
import { printErrno } from '#ceph/errno.ts'
import { loadLibrary } from './ffi.ts'

export interface LocalAddress {
  readonly interfaceName: string
  readonly ip: string
  readonly isUp: boolean
  readonly hasCarrier: boolean
}

const IFF = { up: 0x1, running: 0x40 } as const
/** AF_INET and AF_INET6 → the size of their `sockaddr`. */
const SOCKADDR_BYTES: ReadonlyMap<number, number> = new Map([
  [2, 16],
  [10, 28],
])

type Pointer = bigint | null

/** The first fields of `struct ifaddrs`. */
interface Entry {
  readonly next: Pointer
  readonly name: string
  readonly flags: number
  readonly addr: Pointer
}

// The casts in this file give the result of `koffi.decode` the type that its second argument describes.
const bytesAt = (pointer: Pointer, length: number): Buffer =>
  Buffer.from(koffi.decode(pointer, 'uint8_t', length) as Uint8Array)

const addressOf = ({ name, flags, addr }: Entry): readonly LocalAddress[] => {
  const size = addr === null ? undefined : SOCKADDR_BYTES.get(bytesAt(addr, 2).readUInt16LE())
  if (size === undefined) return []
  const has = (flag: number): boolean => (flags & flag) !== 0
  const ip = ipOf({ ...BLANK_ADDR, sockaddr: bytesAt(addr, size) })
  return [
    {
      interfaceName: name,
      ip,
      isUp: has(IFF.up),
      hasCarrier: has(IFF.running),
    },
  ]
}

const runningAddresses = (): readonly LocalAddress[] =>
  Object.entries(networkInterfaces()).flatMap(([interfaceName, addrs = []]) =>
    addrs.map(({ address }) => ({
      interfaceName,
      ip: address,
      isUp: true,
      hasCarrier: true,
    })),
  )

/** Returns the addresses of all interfaces, in the kernel's order. Other systems than Linux have another `sockaddr`, and get Node's list. */
export const localAddresses = (): readonly LocalAddress[] => {
  if (process.platform !== 'linux') return runningAddresses()
  const libc = loadLibrary(null)
  const getifaddrs: (list: Pointer[]) => number = libc.func('getifaddrs', 'int', [koffi.out('void **')])
  const freeifaddrs: (list: Pointer) => void = libc.func('freeifaddrs', 'void', ['void *'])
  const entryType = koffi.struct({ next: 'void *', name: 'str', flags: 'unsigned int', addr: 'void *' })
  const list: [Pointer] = [null]
  const result = getifaddrs(list)
  invariant(result === 0, `unable to fetch interfaces and addresses: ${printErrno(-koffi.errno())}`)
  const entries: Entry[] = []
  for (let [pointer] = list; pointer !== null; pointer = entries.at(-1)?.next ?? null)
    entries.push(koffi.decode(pointer, entryType) as Entry)
  const addresses = entries.flatMap(addressOf)
  freeifaddrs(list[0])
  return addresses
}
