/** A command-line tool's connection to a monitor, OSD or MDS, with one request in flight at a time. */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { authorizerNoneClient, monAuthorizerClient } from '#ceph/auth/cephx/client.ts'
import type { AuthClient } from '#ceph/auth/contract.ts'
import type { CryptoKey } from '#ceph/auth/crypto-key.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import type { EntityAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { releaseInfoOf, NEWEST_TESTED_RELEASE } from '#ceph/map/release.ts'
import { decodeMessage, type Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { WRONG_KEY } from '#io/net/peer-refusal.ts'
import { Messenger } from '#io/net/messenger.ts'
import { awakeMs, now } from '#io/os/clock.ts'

/** `refused`: the host is reachable, but nothing listens on the port. `silent`: a timeout, which proves nothing about the peer. */
export type RequestFailure = 'refused' | 'silent' | 'closed'

/** The identity with which the tool connects. */
export interface Caller {
  readonly type: number
  readonly addrs: EntityAddrvec
  readonly authorizer: (event: { readonly now: number; readonly entropy: Buffer }) => AuthClient | undefined
}

const TICKET_SECONDS = 3600
const ENTROPY_BYTES = 32

/** Returns the identity for connecting as a monitor outside the quorum. `key` is undefined in a cluster without cephx. */
export const monitorCaller = (
  key: CryptoKey | undefined,
  addrs: EntityAddrvec,
  modes: readonly number[],
): Caller => ({
  type: ENTITY_TYPE.mon,
  addrs,
  authorizer: (event) =>
    key === undefined
      ? authorizerNoneClient(MON_ENTITY, 0n, modes)
      : monAuthorizerClient(key, modes, TICKET_SECONDS, event),
})

export class PeerLink {
  /** Whether the peer has refused the caller's key. */
  isKeyRefused = false
  private readonly messenger: Messenger
  private readonly connection: number
  private listener: ((received: Message | RequestFailure) => void) | undefined

  constructor(caller: Caller, peer: { readonly type: number; readonly addrs: EntityAddrvec }) {
    this.messenger = new Messenger({
      entityType: caller.type,
      num: -1n,
      addrs: caller.addrs,
      // With fewer features, an OSD would leave the newer fields out of its maps.
      featuresSupported: releaseInfoOf(NEWEST_TESTED_RELEASE).connectionFeatures,
      featuresRequired: () => 0n,
      limits: { optionalCrcs: { data: true } },
      clock: { awakeMs, now },
      random: { bytes: randomBytes },
      log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
      authClientFor: () => caller.authorizer({ now: now(), entropy: randomBytes(ENTROPY_BYTES) }),
      onEvent: (event) => {
        if (event._tag === 'ConnectionClosed' || event._tag === 'RemoteReset') this.listener?.('closed')
        if (event._tag === 'PeerLost' && event.isRefused) this.listener?.('refused')
        if (event._tag === 'PeerLost') this.isKeyRefused = event.refusal?.endsWith(WRONG_KEY) === true
        if (event._tag !== 'MessageReceived') return
        const message = decodeMessage(event.message)
        if (E.isRight(message)) this.listener?.(message.right)
      },
    })
    this.connection = this.messenger.connectTo(peer)
  }

  /** Sends a message, and waits until `pick` extracts a reply from a received message. */
  ask<A>(
    message: RawMessage,
    timeoutMs: number,
    pick: (reply: Message) => A | undefined,
  ): Promise<E.Either<RequestFailure, A>> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.listener?.('silent'), timeoutMs)
      this.listener = (received) => {
        const reply = typeof received === 'string' ? undefined : pick(received)
        if (typeof received === 'string') resolve(E.left(received))
        else if (reply === undefined) return
        else resolve(E.right(reply))
        clearTimeout(timer)
        this.listener = undefined
      }
      this.messenger.send(this.connection, message)
    })
  }

  close(): Promise<void> {
    return this.messenger.shutdown()()
  }
}
