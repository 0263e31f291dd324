/**
 * A simulated OSD's replies to clients: it has no objects, and refuses writes. Without these replies, a client would wait forever.
 *
 * Grammar: MOSDOp = spg_t, u32 hash, u32 epoch, u32 flags, osd_reqid_t, trace, span (version 9), u32 incarnation, utime,
 *          object_locator_t, name, u16 count, count × ceph_osd_op, and more. MOSDOpReply as in `opReply`.
 * Source:  ceph src/messages/MOSDOp.h, MOSDOpReply.h; src/osdc/Objecter.cc handle_osd_op_reply, where attempt -1 matches any attempt.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { ALLOW_NOTHING } from '#ceph/auth/cap/mon-cap.ts'
import { openAuthorizer, writeAuthorizeReply } from '#ceph/auth/cephx/authorizer.ts'
import { AUTH_METHOD, type AuthReply, CON_MODE } from '#ceph/auth/contract.ts'
import { Reader } from '#ceph/codec/reader.ts'
import { encodeEversion, EVERSION_ZERO } from '#ceph/codec/type/eversion.ts'
import { decodeShardPgId, encodePgId } from '#ceph/codec/type/pg.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { NetEvent } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import type { DaemonSession } from './daemon-session.ts'

const OP = {
  type: 42,
  replyType: 43,
  replyVersion: 8,
  replyCompat: 2,
  firstVersionWithOtelSpan: 9,
  osdOpBytes: 38,
} as const
/** Source: ceph src/include/rados.h CEPH_OSD_FLAG_*, CEPH_OSD_OP_TYPE_*. */
const FLAG = { ack: 1, onDisk: 4, write: 0x20 } as const
const OP_TYPE = { mask: 0x0f00, pg: 0x0500 } as const
const TRACE_BYTES = 24
const INCARNATION_AND_TIME_BYTES = 4 + 8
const STRUCT_VERSION_ANY = 255
const CONNECTION_SECRET_BYTES = 64
const ENTROPY_BYTES = 32
const EMPTY_BUFFER = Buffer.alloc(0)

export const serveClient = (link: DaemonSession, event: NetEvent): void => {
  if (event._tag === 'AuthRequestReceived') link.messenger.authReply(event.attempt, authReply(link, event))
  if (event._tag !== 'MessageReceived') return
  const reply = event.message.type === OP.type ? opReply(event.message) : commandReply(event.message)
  if (reply !== undefined) link.messenger.send(event.connection, reply)
}

/**
 * Verifies a client's authorizer. No challenge is sent: a client that replays a recorded authorizer gains nothing, because every request
 * gets an error.
 */
const authReply = (
  { secretOf }: DaemonSession,
  { method, modes, payload }: Extract<NetEvent, { _tag: 'AuthRequestReceived' }>,
): AuthReply => {
  const allowedModes: readonly number[] = [CON_MODE.crc, CON_MODE.secure]
  const mode = modes.find((wanted) => allowedModes.includes(wanted))
  const authorizer = openAuthorizer(new Reader(payload), secretOf, randomBytes(ENTROPY_BYTES))
  if (method !== AUTH_METHOD.cephx || mode === undefined || E.isLeft(authorizer))
    return {
      _tag: 'AuthBadMethod',
      method,
      result: -ERRNO.EACCES,
      allowedMethods: [AUTH_METHOD.cephx],
      allowedModes,
    }
  const { ticket, sessionKey } = authorizer.right.info
  const connectionSecret = randomBytes(mode === CON_MODE.secure ? CONNECTION_SECRET_BYTES : 0)
  return {
    _tag: 'AuthDone',
    globalId: ticket.globalId,
    mode,
    payload: toBytes((w) => writeAuthorizeReply(w, authorizer.right, connectionSecret)),
    sessionKey: sessionKey.secret,
    connectionSecret,
    identity: {
      entityName: ticket.name,
      globalId: ticket.globalId,
      globalIdStatus: 'NONE',
      caps: ALLOW_NOTHING,
    },
  }
}

const opReply = (request: RawMessage): RawMessage => {
  const r = new Reader(request.front)
  const skipStruct = (): void => r.versioned(STRUCT_VERSION_ANY, () => undefined)
  const pg = decodeShardPgId(r)
  r.u32()
  const epoch = r.u32()
  const isWrite = (r.u32() & FLAG.write) !== 0
  skipStruct()
  r.skip(TRACE_BYTES)
  if (request.version >= OP.firstVersionWithOtelSpan) skipStruct()
  r.skip(INCARNATION_AND_TIME_BYTES)
  skipStruct()
  const name = r.blob()
  const ops = Array.from({ length: r.u16() }, () => r.raw(OP.osdOpBytes)).filter(() => !r.failed)
  // A listing gets EOPNOTSUPP, because `rados ls` crashes on ENOENT.
  const isListing = ops.some((op) => (op.readUInt16LE() & OP_TYPE.mask) === OP_TYPE.pg)
  const result = isWrite || isListing ? -ERRNO.EOPNOTSUPP : -ERRNO.ENOENT
  const front = toBytes((w) => {
    w.blob(name)
    encodePgId(w, pg)
    w.i64(BigInt(FLAG.ack | FLAG.onDisk))
    w.i32(result)
    encodeEversion(w, EVERSION_ZERO)
    w.u32(epoch)
    // Echo each operation, with its last field, payload_len, set to 0.
    w.array(ops, (_, op) => {
      w.raw(op.subarray(0, -4))
      w.u32(0)
    })
    // retry_attempt (-1 matches any), the rval of each operation, replay_version, user_version, and do_redirect (false).
    w.i32(-1)
    ops.forEach(() => w.i32(result))
    encodeEversion(w, EVERSION_ZERO)
    w.u64(0n)
    w.bool(false)
    w.raw(Buffer.alloc(TRACE_BYTES))
  })
  const header = { seq: 0n, type: OP.replyType, version: OP.replyVersion, compat: OP.replyCompat }
  return { ...request, ...header, front, middle: EMPTY_BUFFER, data: EMPTY_BUFFER }
}

const commandReply = (request: RawMessage): RawMessage | undefined => {
  const message = decodeMessage(request)
  if (E.isLeft(message) || message.right._tag !== 'MCommand') return undefined
  const fields = { result: -ERRNO.EOPNOTSUPP, text: 'a simulated OSD has no commands', data: EMPTY_BUFFER }
  return encodeMessage({ _tag: 'MCommandReply', ...fields }, request)
}
