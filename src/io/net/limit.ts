/** Limits on what the messenger accepts from a peer and buffers for a peer. Each limit is enforced where its constant is used. */

/** The maximum size of a frame from a client or daemon, over all segments. Ceph has no such limit; a full map is far below it. */
export const FRAME_BYTES_MAX = 64 * 1024 * 1024
/** The maximum size of a frame from a monitor. Ceph's monitors send all Paxos values that a peer lacks in one message. */
export const MON_FRAME_BYTES_MAX = 1024 * 1024 * 1024
/** The maximum size of a frame during the handshake. Ticket blobs and IDENT frames are below 1 KiB. */
export const FRAME_BYTES_MAX_BEFORE_READY = 64 * 1024
/** The maximum number of bytes that a peer may send before AUTH_DONE; they are kept for AUTH_SIGNATURE. */
export const TRANSCRIPT_BYTES_MAX = 1024 * 1024
/** The maximum size of a message's front, except from a monitor and in a manager's report. The front is decoded in one go; bulk data belongs in the data part. */
export const FRONT_BYTES_MAX = 8 * 1024 * 1024
/** The maximum size of the banner's payload. It is two u64 today; a later revision may add fields. */
export const BANNER_PAYLOAD_BYTES_MAX = 1024
/** The maximum size of an authorizer in the legacy protocol; Ceph's are below 300 bytes. */
export const AUTHORIZER_BYTES_MAX = 4096
/** The maximum number of messages that a msgr v1 peer may send before it has logged in; a login takes two. */
export const LOGIN_MESSAGES_MAX = 16
/** The maximum number of addresses in one IDENT frame. */
export const ADDRS_MAX = 64
/** The maximum length of a method list or mode list in AUTH_REQUEST and AUTH_BAD_METHOD. */
export const AUTH_CHOICES_MAX = 64
/** The maximum number of AUTH_REQUEST and AUTH_REQUEST_MORE frames in one handshake; cephx needs two, a change of method two more. */
export const AUTH_ROUNDS_MAX = 8
/** The maximum number of CLIENT_IDENT and SESSION_RECONNECT frames in one handshake; a restart on both sides needs three. */
export const SESSION_ROUNDS_MAX = 16

/** The timeout for establishing a connection. Source: ceph ms_connection_ready_timeout. */
export const READY_TIMEOUT_MS = 10_000
/** A socket is closed after this time without a byte from the peer. Source: ceph ms_connection_idle_timeout. */
export const IDLE_TIMEOUT_MS = 900_000
/**
 * The timeout for the TCP connect. The kernel retransmits a lost SYN after 1, 2, 4 and more seconds, so a new attempt succeeds sooner once
 * the network works again.
 */
export const CONNECT_TIMEOUT_MS = 1500
/**
 * The interval of keepalives to a silent peer monitor; see the option `monclave_keepalive`. Two keepalives per second would double an idle
 * quorum's CPU time. In a busy quorum, lease timeouts detect an unresponsive member sooner.
 */
export const KEEPALIVE_MS = 2000
/** After this many keepalives without a reply, the socket to a peer monitor is replaced. */
export const KEEPALIVES_MAX = 1
/**
 * A keepalive waits behind a large message, and its receiver sends nothing until that message is complete. So the timeout grows by the time
 * that the message needs at this many bytes per second.
 */
export const LINK_RATE_MIN = 32 << 10
/**
 * The maximum extension of the keepalive timeout for a large message. It equals the default timeout for a store sync chunk.
 * Source: ceph mon_sync_timeout.
 */
export const TRANSFER_MS_MAX = 60_000
/** Delay between attempts to reach a lossless peer; it doubles each time. Source: ceph ms_initial_backoff. */
export const BACKOFF_MS_INITIAL = 200
/**
 * The longest delay between these attempts.
 *
 * Differs (timing): A monitor tries about once per second to reconnect to an unreachable peer monitor, so that it is back in the quorum
 * soon after a network failure. Ceph waits up to 15 seconds (ms_max_backoff).
 */
export const BACKOFF_MS_MAX = 1000

/** The maximum number of messages queued for one lossless peer: waiting to be sent, and sent but not acknowledged. */
export const QUEUE_MESSAGES_MAX = 65_536
/** The maximum number of payload bytes queued for one lossless peer. */
export const QUEUE_BYTES_MAX = 256 * 1024 * 1024
/**
 * If there is nothing else to send, an ACK frame follows after this delay, or after ACK_MESSAGES_MAX messages. Every message carries an
 * acknowledgement, and idle monitors send a lease every three seconds. One ACK per message would be a third of all frames, and each frame
 * wakes up two processes.
 */
export const ACK_DELAY_MS = 4000
export const ACK_MESSAGES_MAX = 32
/** Received bytes after which an ACK frame follows at once: until then they count towards the sender's queue. */
export const ACK_BYTES_MAX = 8 * 1024 * 1024
/** A large frame is encrypted and handed to its socket in chunks of this size. */
export const CHUNK_BYTES = 128 * 1024
/** How long a non-urgent message is held back, so that it can share a write with the next message to the same peer. */
export const COALESCE_DELAY_MS = 5
/**
 * The maximum of unsent bytes for a client or daemon. Its socket is paused at an eighth of this, and closed at the limit. The reply to
 * `ceph report` is 60 MB with 10,000 OSDs.
 */
export const UNSENT_BYTES_MAX = 128 * 1024 * 1024
/**
 * A separate limit for each of three totals: unsent bytes for all OSDs, unsent bytes for all other peers, and large incomplete frames.
 * Beyond it, OSDs or clients are paused. Only the key that buffers the most is counted while all others together have at most half of it.
 */
export const BUFFERED_BYTES_MAX = 160 * 1024 * 1024
/** After this time above BUFFERED_BYTES_MAX, or immediately at twice that limit, the sockets that buffer the most bytes are closed. */
export const STALL_TIMEOUT_MS = 5000
/** Above BUFFERED_BYTES_MAX, an OSD's socket is closed only when the OSD has read nothing for this time, or at three times that limit. */
export const OSD_STALL_TIMEOUT_MS = 15_000
/** TCP_NOTSENT_LOWAT for client and daemon sockets, on Linux: a socket is full once the kernel holds this many unsent bytes. */
export const KERNEL_UNSENT_BYTES_MAX = 64 * 1024
/** While this many sockets are full, large frames for further peers wait. A full socket counts for at most `BLOCKED_EXPIRY_MS`. */
export const BLOCKED_SOCKETS_MAX = 128
export const BLOCKED_EXPIRY_MS = 1000
/** The maximum number of established lossy connections. Authenticated monitors are not counted. */
export const CONNECTIONS_MAX = 16_384
/** The maximum number of concurrent handshakes. At the limit, a new socket waits, or evicts a silent peer; see handshakes.ts. */
export const HANDSHAKES_MAX = 1024
/** The maximum number of sockets waiting for their handshake to begin. At the limit, the oldest socket is closed. */
export const PENDING_SOCKETS_MAX = 4096

/** How long clients, large frames and handshakes are served before the sockets of peer monitors are polled again. */
export const TIME_SLICE_MS = 20
/** The socket of a client or daemon is paused when more than this many received bytes wait to be handled. */
export const UNREAD_BYTES_MAX = 64 * 1024
/** The maximum number of messages read ahead for one client or daemon. At the limit, its keepalives are no longer read or acknowledged. */
export const READ_AHEAD_MAX = 64

/**
 * Checksums for which a peer may send 0, as it does with ms_crc_data or ms_crc_header off. `header` concerns msgr v1 only. Other
 * values are still checked, and ours are always sent. Source: ceph src/msg/Message.cc, src/msg/async/frames_v2.cc.
 */
export interface OptionalCrcs {
  readonly data?: boolean
  readonly header?: boolean
}
