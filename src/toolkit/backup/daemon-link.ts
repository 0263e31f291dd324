/**
 * Sends requests to running daemons while no monitor runs. The cephx ticket is created from the rotating keys in the store, which are valid
 * for two to three hours.
 */
import * as E from 'fp-ts/lib/Either.js'
import { randomBytes } from 'node:crypto'
import { authorizerNoneClient, serviceAuthorizerClient } from '#ceph/auth/cephx/client.ts'
import { AUTH_METHOD } from '#ceph/auth/contract.ts'
import { NO_KEY } from '#ceph/auth/crypto-key.ts'
import { capsMapOf, keyMapOf } from '#ceph/auth/entity-auth.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { BLANK_ADDR, type EntityAddrvec, withNonce, withType } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import type { Options } from '#ceph/config/options.ts'
import type { Message } from '#ceph/message/message.ts'
import type { RawMessage } from '#ceph/message/raw.ts'
import { authOptions } from '#service/auth/auth-options.ts'
import { type Caller, PeerLink } from '../client/peer-link.ts'
import type { StoreContents } from './contents.ts'

const REPLY_MS_MAX = 3000

/** The auth entity for which tickets are issued. It needs no key, but it needs caps: OSDs of Ceph 20.2.4 reject a ticket without caps. */
const TICKET_HOLDER = keyMapOf([
  { name: MON_ENTITY, auth: { key: NO_KEY, caps: capsMapOf({ osd: 'allow r', mds: 'allow *' }) } },
])

/** Sends a message to a daemon, and returns the first reply that `pick` accepts; undefined if the daemon does not reply. */
export type QueryDaemon = <A>(
  peer: { readonly type: number; readonly addrs: EntityAddrvec },
  message: RawMessage,
  pick: (reply: Message) => A | undefined,
) => Promise<A | undefined>

/**
 * Returns a function that queries daemons. Each request uses a new connection, because an OSD tracks which maps it has already sent on a
 * connection.
 */
export const daemonClient =
  ({ monmap, keys }: StoreContents, options: Options): QueryDaemon =>
  async (peer, message, pick) => {
    const auth = authOptions(options, monmap.ciphers)
    const server = { data: { ...keys, secrets: TICKET_HOLDER }, keyring: TICKET_HOLDER }
    const caller: Caller = {
      type: ENTITY_TYPE.client,
      addrs: [withNonce(withType(BLANK_ADDR, 'any'), randomBytes(4).readUInt32LE())],
      authorizer: (event) =>
        auth.clusterMethods[0] === AUTH_METHOD.none
          ? authorizerNoneClient(MON_ENTITY, 0n, auth.monClusterModes)
          : serviceAuthorizerClient(server, auth, peer.type, event),
    }
    const link = new PeerLink(caller, peer)
    const reply = await link.ask(message, REPLY_MS_MAX, pick)
    await link.close()
    return E.isRight(reply) ? reply.right : undefined
  }
