/**
 * The wire format of the admin socket. A client sends one request and reads one reply:
 *
 *   request = JSON text, then a NUL byte or a newline; at most REQUEST_BYTES_MAX including the terminator
 *           | a NUL byte and three more bytes: the legacy form, a big-endian command number
 *   reply   = u32 big-endian length, that many bytes; then the server closes
 *
 * Source: ceph src/common/admin_socket.cc AdminSocket::do_accept, AdminSocket::execute_command.
 */
import { textOf, wireBytes } from '#base/text.ts'
import { ERRNO, printErrno } from '#ceph/errno.ts'

/** The size of Ceph's buffer for a request. */
const REQUEST_BYTES_MAX = 1024

/** A client's request: the JSON object that it sent. */
export interface AdminRequest {
  readonly prefix: string
  /** Empty if the client did not send it. */
  readonly format: string
  /** All JSON members except `prefix` and `format`. */
  readonly args: ReadonlyMap<string, unknown>
  /** The whole request as received. */
  readonly text: string
}

/** The result of an admin command; `code` is 0 or a negative errno. */
export interface AdminReply {
  readonly code: number
  readonly text: string
  readonly data: Buffer
}

type RequestBytes =
  | { readonly _tag: 'Incomplete' }
  | { readonly _tag: 'TooLong' }
  | { readonly _tag: 'Complete'; readonly text: string }

const LEGACY_BYTES = 4
const LEGACY_PREFIXES: readonly string[] = ['0', 'perfcounters_dump', 'perfcounters_schema']

/** Extracts the request from the bytes received so far. Bytes after its terminator are ignored. */
export const extractRequest = (received: Buffer): RequestBytes => {
  if (received[0] === 0) return extractLegacyRequest(received)
  const end = received.findIndex((byte) => byte === 0 || byte === 0x0a)
  if (end >= REQUEST_BYTES_MAX || (end < 0 && received.length >= REQUEST_BYTES_MAX))
    return { _tag: 'TooLong' }
  return end < 0 ? { _tag: 'Incomplete' } : { _tag: 'Complete', text: textOf(received.subarray(0, end)) }
}

// Converts a legacy request to JSON. Only the last of its four bytes is read; an unknown number gives a prefix that matches no command.
const extractLegacyRequest = (received: Buffer): RequestBytes => {
  const commandNumber = received[LEGACY_BYTES - 1]
  if (commandNumber === undefined) return { _tag: 'Incomplete' }
  return { _tag: 'Complete', text: JSON.stringify({ prefix: LEGACY_PREFIXES[commandNumber] ?? 'foo' }) }
}

/** Parses a request; for an invalid one, returns the error reply to send. */
export const parseRequest = (text: string): AdminRequest | AdminReply => {
  const json = parseObject(text)
  if (json === undefined) return invalidRequestReply('invalid json')
  const { prefix = '', format = '', ...rest } = json
  if (typeof prefix !== 'string' || typeof format !== 'string')
    return invalidRequestReply('invalid json, missing format and/or prefix')
  return { prefix, format, args: new Map(Object.entries(rest)), text }
}

const parseObject = (text: string): Record<string, unknown> | undefined => {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : undefined
  } catch {
    return undefined
  }
}

/** Returns the reply to an invalid request: EINVAL with `text`. */
const invalidRequestReply = (text: string): AdminReply => ({
  code: -ERRNO.EINVAL,
  text,
  data: Buffer.alloc(0),
})

/** Encodes a reply. The protocol has no field for an error code, so an error is written as text before the output. */
export const encodeAdminReply = (reply: AdminReply): Buffer => {
  const errorText =
    reply.code < 0 ? wireBytes(`ERROR: ${printErrno(reply.code)}\n${reply.text}\n`) : Buffer.alloc(0)
  const length = Buffer.alloc(4)
  length.writeUInt32BE(errorText.length + reply.data.length)
  return Buffer.concat([length, errorText, reply.data])
}

/** Returns the payload of a complete reply; undefined while bytes are missing. */
export const extractReplyPayload = (received: Buffer): Buffer | undefined => {
  if (received.length < 4) return undefined
  const end = 4 + received.readUInt32BE(0)
  return received.length < end ? undefined : received.subarray(4, end)
}
