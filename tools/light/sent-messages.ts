/** Reads the recorded bytes of a connection in crc mode: who has connected, and what it has sent. */
import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { Reader } from '#ceph/codec/reader.ts'
import { decodeEntityName, printEntityName } from '#ceph/codec/type/entity-name.ts'
import { decodeMessage, type Message } from '#ceph/message/message.ts'
import { FrameReader } from '#io/net/msgr2/frame-reader.ts'

export interface SentMessages {
  /** `osd.0`; empty when the connection was closed before. */
  readonly entity: string
  readonly messages: readonly Message[]
}

export const sentMessages = (bytes: Buffer): SentMessages => {
  const reader = new FrameReader()
  reader.push(bytes)
  const banner = reader.banner()
  assert.ok(E.isRight(banner), 'no banner')
  reader.useRevision(1)
  reader.acceptMessages()
  const messages: Message[] = []
  let entity = ''
  while (banner.right !== undefined) {
    const frame = reader.next()
    assert.ok(E.isRight(frame), `no frame after ${messages.length} messages: is the connection in crc mode?`)
    if (frame.right === undefined) break
    if (frame.right._tag === 'AUTH_REQUEST') entity = entityOf(frame.right.payload)
    if (frame.right._tag === 'AUTH_SIGNATURE') reader.endTranscript()
    if (frame.right._tag !== 'MESSAGE') continue
    const message = decodeMessage(frame.right.message)
    assert.ok(E.isRight(message), `message of type ${frame.right.message.type} cannot be decoded`)
    messages.push(message.right)
  }
  return { entity, messages }
}

/** The payload begins with the mode, one byte. */
const entityOf = (payload: Buffer): string =>
  printEntityName(decodeEntityName(new Reader(payload.subarray(1))))
