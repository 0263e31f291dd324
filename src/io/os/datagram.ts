/**
 * Sends datagrams synchronously, to another program's UNIX socket or over UDP. This calls libc, because Node.js does not support UNIX
 * datagram sockets and sends UDP only asynchronously.
 *
 * Source: unix(7), ip(7), sendto(2) of Linux.
 */
import * as E from 'fp-ts/lib/Either.js'
import koffi from 'koffi'
import { printErrno } from '#ceph/errno.ts'
import { loadLibrary } from './ffi.ts'

const AF_UNIX = 1
const SOCK_DGRAM_CLOEXEC = 0o2_000_002
/** MSG_DONTWAIT | MSG_NOSIGNAL: a hung reader must not block the sender, and a closed socket must not raise a signal. */
const DONTWAIT_NOSIGNAL = 0x40 | 0x4000
/** The maximum path length in sockaddr_un, without the terminating NUL. */
const PATH_BYTES_MAX = 107

interface Sockets {
  readonly socket: (family: number, type: number, protocol: number) => number
  readonly sendto: (
    fd: number,
    bytes: Buffer,
    length: number,
    flags: number,
    addr: Buffer,
    addrLength: number,
  ) => number
  readonly close: (fd: number) => number
}

/** libc's socket functions, which are loaded on first use. */
let sockets: Sockets | undefined

const loadSocketFunctions = (): Sockets => {
  const libc = loadLibrary(null)
  return {
    socket: libc.func('socket', 'int', ['int', 'int', 'int']),
    sendto: libc.func('sendto', 'int64_t', ['int', 'void *', 'size_t', 'int', 'void *', 'uint32_t']),
    close: libc.func('close', 'int', ['int']),
  }
}

/** The address of the socket at `path`, as a Linux `sockaddr_un`. A path that begins with `@` is an abstract name, not a file. */
export const unixAddress = (path: string): E.Either<string, Buffer> => {
  const name = Buffer.from(path.replace(/^@/, '\0'))
  if (!/^[/@]./.test(path) || name.length > PATH_BYTES_MAX)
    return E.left(`${path} is not a valid socket address`)
  const family = Buffer.alloc(2)
  family.writeUInt16LE(AF_UNIX)
  return E.right(Buffer.concat([family, name]))
}

/** Sends one datagram to `address`, a Linux `sockaddr`. Errors: the errno of the failure. */
export const sendTo = (address: Buffer, bytes: Buffer): E.Either<number, void> => {
  sockets ??= loadSocketFunctions()
  const fd = sockets.socket(address.readUInt16LE(), SOCK_DGRAM_CLOEXEC, 0)
  if (fd < 0) return E.left(koffi.errno())
  const sent = sockets.sendto(fd, bytes, bytes.length, DONTWAIT_NOSIGNAL, address, address.length)
  const errno = koffi.errno()
  sockets.close(fd)
  return sent < 0 ? E.left(errno) : E.right(undefined)
}

/** Sends `text` as one datagram to the UNIX socket at `path`. Errors: why it was not delivered. */
export const sendDatagram = (path: string, text: string): E.Either<string, void> =>
  E.flatMap(unixAddress(path), (address) => E.mapLeft(printErrno)(sendTo(address, Buffer.from(text))))
