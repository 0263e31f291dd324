/** An option of a TCP socket that Node.js does not expose. It is reached through libc, on Linux only. */
import koffi from 'koffi'
import { KERNEL_UNSENT_BYTES_MAX } from '../../net/limit.ts'
import type { Socket } from '../../net/system.ts'

/** Node.js does not expose the descriptor either. */
type NodeSocket = Socket & { readonly _handle?: { readonly fd?: number } | null }

const IPPROTO_TCP = 6
const TCP_NOTSENT_LOWAT = 25
const UNSENT_LIMIT_VALUE = Int32Array.of(KERNEL_UNSENT_BYTES_MAX)

let setsockopt: ((...args: readonly [number, number, number, Int32Array, number]) => number) | undefined

const descriptorOf = (socket: NodeSocket): number | undefined =>
  process.platform === 'linux' ? socket._handle?.fd : undefined

/**
 * Limits the kernel's send queue for a peer that reads slowly. By default that is up to 4 MB for each socket, so maps for a
 * thousand OSDs exhaust net.ipv4.tcp_mem, and Linux then drops the segments of all sockets, also those between monitors.
 * Bytes in flight do not count, so distant peers keep their throughput. If the kernel refuses the option, its default applies.
 *
 * Source: Linux Documentation/networking/ip-sysctl.rst, tcp_notsent_lowat and tcp_mem.
 */
export const limitSendQueue = (socket: NodeSocket): void => {
  const fd = descriptorOf(socket)
  if (fd === undefined) return
  setsockopt ??= koffi.load(null).func('int setsockopt(int, int, int, void *, uint32_t)')
  setsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, UNSENT_LIMIT_VALUE, UNSENT_LIMIT_VALUE.byteLength)
}
