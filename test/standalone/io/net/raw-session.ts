/**
 * A peer whose bytes the test controls: it authenticates correctly, in crc mode, and then hands over the socket. From then
 * on only the test reads from it.
 */
import { randomBytes } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import type { AuthClient } from '#ceph/auth/contract.ts'
import { entityAddr, type EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { HandshakeAttempt } from '#io/net/attempt.ts'
import { Link } from '#io/net/link.ts'
import { crcFramer } from '#io/net/msgr2/crc-framing.ts'
import { encodeFrame, type Frame } from '#io/net/msgr2/frame.ts'
import { beginConnect, newSession } from '#io/net/msgr2/session.ts'
import { requestSession, applyReply, type OpeningParams } from '#io/net/msgr2/session-opening.ts'
import type { WireFrame } from '#io/net/msgr2/wire-frame.ts'
import { NET_LIMITS } from '#io/net/net-context.ts'
import { Pump } from '#io/net/pump.ts'
import { messageFrame } from '#io/net/ready-frame.ts'
import { createSocketPool } from '#io/net/socket-link.ts'
import { NODE_SCHEDULER } from '#io/net/system.ts'

/** The bytes of a frame whose segments may be anything. */
export const wireBytesOf = (frame: WireFrame): Buffer => {
  const out: Buffer[] = []
  crcFramer(1)(frame, out)
  return Buffer.concat(out)
}

export const frameBytesOf = (frame: Frame): Buffer => wireBytesOf(encodeFrame(frame))

export const messageBytesOf = (message: RawMessage): Buffer => frameBytesOf(messageFrame(message, 0n))

export const loopbackAddr = (port: number): EntityAddr => entityAddr('msgr2', '127.0.0.1', port)

const FEATURES = 0x3f01cfbdfffdffffn

/** Opens a session and returns its socket, paused. Rejects with the reason when the session fails. */
export const openRawSession = (
  port: number,
  authClient: AuthClient,
  timeoutMs = 10_000,
  ownType: number = ENTITY_TYPE.client,
): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const target = loopbackAddr(port)
    const socket = connect(port, '127.0.0.1')
    let session = { ...beginConnect(newSession([target]), BigInt(Date.now())), lossy: true }
    const opening: OpeningParams = {
      own: {
        addrs: [entityAddr('any', '127.0.0.1', 0, randomBytes(4).readUInt32LE(0))],
        num: -1n,
        featuresSupported: FEATURES,
        featuresRequired: 0n,
      },
      target,
      cookie: 1n,
      nextGlobalSeq: (above) => above + 1n,
    }
    new HandshakeAttempt({
      scheduler: NODE_SCHEDULER,
      id: 1,
      authClient,
      input: (peerAddr) => ({
        side: 'connecting',
        ownType,
        peerAddr,
        peerType: ENTITY_TYPE.mon,
        request: authClient.request,
      }),
      timeoutMs,
      makeLink: (handler) =>
        new Link(socket, {
          handler,
          pool: createSocketPool(new Pump(() => performance.now()), NET_LIMITS),
          peerAddr: target,
        }),
      host: {
        progressed: () => undefined,
        askAuth: () => undefined,
        askAuthMore: () => undefined,
        learnAddr: () => undefined,
        openSession: () => requestSession(session, opening).event,
        validateSession: (_, frame) => {
          const reply = applyReply(session, frame, opening)
          session = { ...reply.session, lossy: true }
          return reply.event
        },
        adopt: () => {
          socket.removeAllListeners('data')
          // The link resumes its socket after each frame.
          queueMicrotask(() => socket.pause())
          socket.on('error', () => undefined)
          resolve(socket)
        },
        failed: (_, reason) => reject(new Error(reason)),
      },
    })
  })

/** Resolves when the peer has closed the socket in any way; rejects after `timeoutMs`. Discards all bytes that arrive. */
export const closedByPeer = (socket: Socket, timeoutMs = 10_000): Promise<void> =>
  new Promise((resolve, reject) => {
    if (socket.destroyed || socket.readableEnded) return void resolve()
    const timer = setTimeout(
      () => reject(new Error(`the peer did not close within ${timeoutMs} ms`)),
      timeoutMs,
    )
    const done = (): void => {
      clearTimeout(timer)
      socket.destroy()
      resolve()
    }
    socket.on('error', done).on('end', done).on('close', done)
    socket.resume()
  })
