/** The light manager's side of its sessions with monitors: it logs them in, asks for reports, and discards these. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { openAuthorizer } from '#ceph/auth/cephx/authorizer.ts'
import { encodeServerChallenge } from '#ceph/auth/cephx/protocol.ts'
import { seal, USAGE } from '#ceph/auth/crypto.ts'
import { Reader } from '#ceph/codec/reader.ts'
import type { ConnectionId, NetEvent } from '#ceph/message/connection.ts'
import { decodeMessage, encodeMessage } from '#ceph/message/message.ts'
import type { MMgrConfigure } from '#ceph/message/mgr-configure.ts'
import type { DaemonSession } from '#toolkit/simulation/osd/daemon-session.ts'
import { serveClient } from '#toolkit/simulation/osd/serve-client.ts'

/** Source: ceph mgr_stats_period, mgr_stats_threshold. The queries are an empty map for OSDs, and none for file systems. */
const CONFIGURE: MMgrConfigure = {
  _tag: 'MMgrConfigure',
  statsPeriodSeconds: 5,
  statsThreshold: 5,
  queries: Buffer.alloc(5),
}
const ENTROPY_BYTES = 32
/** Monclave's monitors require a challenge. The response is not checked: a session gives access to nothing. */
const CHALLENGE = 1n

/** Returns the handler for the events of one link's messenger. */
export const managerServer = (): ((link: DaemonSession, event: NetEvent) => void) => {
  const challenged = new Map<ConnectionId, Extract<NetEvent, { _tag: 'AuthRequestReceived' }>>()
  return (link, event) => {
    if (event._tag === 'AuthRequestReceived') {
      const opened = openAuthorizer(new Reader(event.payload), link.secretOf, randomBytes(ENTROPY_BYTES))
      if (E.isLeft(opened)) return void serveClient(link, event)
      challenged.set(event.attempt, event)
      const { sessionKey } = opened.right.info
      const payload = seal(sessionKey, USAGE.authorizeChallenge, (w) => encodeServerChallenge(w, CHALLENGE))
      link.messenger.authReply(event.attempt, { _tag: 'AuthReplyMore', payload })
    } else if (event._tag === 'AuthRequestMoreReceived') {
      const request = challenged.get(event.attempt)
      challenged.delete(event.attempt)
      if (request !== undefined) serveClient(link, { ...request, payload: event.payload })
    } else if (event._tag === 'MessageReceived') {
      const message = decodeMessage(event.message)
      if (E.isRight(message) && message.right._tag === 'MMgrOpen')
        link.messenger.send(event.connection, encodeMessage(CONFIGURE, { tid: 0n }))
    }
  }
}
