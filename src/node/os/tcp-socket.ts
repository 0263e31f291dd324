/** The options and counters of a TCP socket that Node.js does not expose. They are reached through libc, on Linux only. */
import { readFileSync } from 'node:fs'
import * as O from 'fp-ts/lib/Option.js'
import koffi from 'koffi'
import type { SegmentCounts } from '../../net/contract.ts'
import { KERNEL_UNSENT_BYTES_MAX } from '../../net/limit.ts'
import type { Socket } from '../../net/system.ts'

/** Node.js does not expose the descriptor either. */
type NodeSocket = Socket & { readonly _handle?: { readonly fd?: number } | null }

const IPPROTO_TCP = 6
const TCP_INFO = 11
const TCP_NOTSENT_LOWAT = 25
const UNSENT_LIMIT_VALUE = Int32Array.of(KERNEL_UNSENT_BYTES_MAX)
/** Byte offsets of u32 fields. Source: Linux include/uapi/linux/tcp.h, struct tcp_info. */
const TCP_INFO_OFFSET = { totalRetrans: 100, dataSegsOut: 156, dsackDups: 216 }
const TCP_INFO_BYTES = 220

let setsockopt: ((...args: readonly [number, number, number, Int32Array, number]) => number) | undefined
let getsockopt: ((...args: readonly [number, number, number, Uint32Array, Uint32Array]) => number) | undefined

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

/**
 * Reads the socket's counters; undefined if the kernel lacks one of them. A retransmission that the peer reports as a duplicate
 * (D-SACK, RFC 2883) does not count as a loss.
 */
export const countSegments = (socket: NodeSocket): SegmentCounts | undefined => {
  const fd = descriptorOf(socket)
  if (fd === undefined) return undefined
  getsockopt ??= koffi.load(null).func('int getsockopt(int, int, int, void *, void *)')
  const [info, length] = [new Uint32Array(TCP_INFO_BYTES / 4), Uint32Array.of(TCP_INFO_BYTES)]
  if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, info, length) !== 0 || length[0] !== TCP_INFO_BYTES)
    return undefined
  const field = (offset: number): number => info[offset / 4] ?? 0
  const { totalRetrans, dataSegsOut, dsackDups } = TCP_INFO_OFFSET
  return { sent: field(dataSegsOut), lost: field(totalRetrans) - field(dsackDups) }
}

/** Whether this machine is known to send D-SACKs. Source: Linux Documentation/networking/ip-sysctl.rst, tcp_dsack. */
export const hasDsack = (): boolean =>
  O.toUndefined(O.tryCatch(() => Number(readFileSync('/proc/sys/net/ipv4/tcp_dsack', 'utf8')) > 0)) ?? false
