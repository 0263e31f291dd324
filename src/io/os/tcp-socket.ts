/** The options and counters of a TCP socket that Node.js does not expose. They are reached through libc, on Linux only. */
import type { TcpInfo } from '#ceph/message/connection.ts'
import { KERNEL_UNSENT_BYTES_MAX } from '../net/limit.ts'
import type { Server, Socket } from '../net/system.ts'
import { loadLibrary } from './ffi.ts'

/** Node.js does not expose the descriptor either. */
type NodeSocket = (Socket | Server) & { readonly _handle?: { readonly fd?: number } | null }

const IPPROTO_TCP = 6
const TCP_INFO = 11
const TCP_NOTSENT_LOWAT = 25
const UNSENT_LIMIT_VALUE = Int32Array.of(KERNEL_UNSENT_BYTES_MAX)

let setsockopt: ((...args: readonly [number, number, number, Int32Array, number]) => number) | undefined
let getsockopt: ((...args: readonly [number, number, number, Uint32Array, Uint32Array]) => number) | undefined

export const descriptorOf = (socket: NodeSocket): number | undefined =>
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
  setsockopt ??= loadLibrary(null).func('int setsockopt(int, int, int, void *, uint32_t)')
  setsockopt(fd, IPPROTO_TCP, TCP_NOTSENT_LOWAT, UNSENT_LIMIT_VALUE, UNSENT_LIMIT_VALUE.byteLength)
}

/** The first `bytes` of struct tcp_info; undefined if the kernel has fewer. */
const readTcpInfo = (socket: NodeSocket, bytes: number): Uint32Array | undefined => {
  const fd = descriptorOf(socket)
  if (fd === undefined) return undefined
  getsockopt ??= loadLibrary(null).func('int getsockopt(int, int, int, void *, void *)')
  const [info, length] = [new Uint32Array(bytes / 4), Uint32Array.of(bytes)]
  return getsockopt(fd, IPPROTO_TCP, TCP_INFO, info, length) === 0 && length[0] === bytes ? info : undefined
}

/** Byte offsets of the u32 fields that Ceph prints, by its names. Source: Linux include/uapi/linux/tcp.h; ceph src/common/tcp_info.cc. */
const PRINTED_OFFSETS = Object.entries({
  tcpi_rto_us: 8,
  tcpi_ato_us: 12,
  tcpi_snd_mss: 16,
  tcpi_rcv_mss: 20,
  tcpi_unacked: 24,
  tcpi_lost: 32,
  tcpi_retrans: 36,
  tcpi_pmtu: 60,
  tcpi_rtt_us: 68,
  tcpi_rttvar_us: 72,
  tcpi_total_retrans: 100,
  tcpi_last_data_sent_ms: 44,
  tcpi_last_ack_sent_ms: 48,
  tcpi_last_data_recv_ms: 52,
  tcpi_last_ack_recv_ms: 56,
})
const PRINTED_BYTES = 104
/** Numbered from 1. Source: Linux include/net/tcp_states.h. */
const TCP_STATES = [
  'established',
  'syn sent',
  'syn recv',
  'fin wait1',
  'fin wait2',
  'time wait',
  'close',
  'close wait',
  'last ack',
  'listen',
  'closing',
]
/** The bits of tcpi_options, lowest first. */
const TCP_OPTIONS = ['timestamps', 'sack', 'wscale', 'ecn', 'ecn seen', 'syn data']

export const tcpInfoOf = (socket: NodeSocket): TcpInfo | undefined => {
  const info = readTcpInfo(socket, PRINTED_BYTES)
  if (info === undefined) return undefined
  const [state = 0, , retransmits = 0, probes = 0, backoff = 0, options = 0] = new Uint8Array(info.buffer)
  return {
    tcpi_state: TCP_STATES[state - 1] ?? 'unknown',
    tcpi_retransmits: retransmits,
    tcpi_probes: probes,
    tcpi_backoff: backoff,
    ...Object.fromEntries(PRINTED_OFFSETS.map(([name, offset]) => [name, info[offset / 4] ?? 0])),
    tcpi_options: TCP_OPTIONS.filter((_, bit) => (options & (1 << bit)) !== 0),
  }
}
