/** The messenger of a monitor client, with the client's identity. */
import { randomBytes, randomInt } from 'node:crypto'
import { expectDefined } from '#base/assert.ts'
import { entityClient, entityNoneClient, observed } from '#ceph/auth/cephx/client.ts'
import type { ServiceTicket } from '#ceph/auth/cephx/service-ticket.ts'
import { AUTH_METHOD, type AuthClient } from '#ceph/auth/contract.ts'
import { BLANK_ADDR, withNonce } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { NEWEST_TESTED_RELEASE, releaseInfoOf } from '#ceph/map/release.ts'
import type { AuthClientFor, NetEvent } from '#ceph/message/connection.ts'
import { Messenger } from '#io/net/messenger.ts'
import { awakeMs, now } from '#io/os/clock.ts'
import type { MonTarget } from './mon-target.ts'

const ENTROPY_BYTES = 32
/** Long enough for two retransmissions of a SYN. Other monitors are tried meanwhile. */
const CONNECT_TIMEOUT_MS = 5000

type Client = Pick<MonTarget, 'entityName' | 'key' | 'link' | 'services'>

/** A global id and its tickets, by service. With that of the service `auth`, the client can claim the id on another connection. */
export interface ClientIdentity {
  readonly globalId: bigint
  readonly tickets: ReadonlyMap<number, ServiceTicket>
}

/** Asks for a new global id. */
export const NEW_IDENTITY: ClientIdentity = { globalId: 0n, tickets: new Map() }

/** Returns the authentication of one connection: the client's first usable method, with the other as its fallback. */
export const createAuthClient = (
  { entityName, key, services = ENTITY_TYPE.auth, link: { methods, modes } }: Client,
  claimed: ClientIdentity,
  onLogin: (identity: ClientIdentity) => void,
): AuthClient => {
  const credentials = {
    entityName,
    globalId: claimed.globalId,
    oldTicket: claimed.tickets.get(ENTITY_TYPE.auth),
    wantedServices: services,
  }
  const [first, fallback] = methods.flatMap((method) => {
    if (method === AUTH_METHOD.none) return [entityNoneClient(entityName, credentials.globalId, modes)]
    return key === undefined ? [] : [entityClient({ ...credentials, key }, modes, randomBytes(ENTROPY_BYTES))]
  })
  return observed(
    { ...expectDefined(first, 'a usable authentication method'), fallback },
    ({ globalId, tickets = new Map() }) => onLogin({ globalId, tickets }),
  )
}

/** Creates a client's messenger. It calls `authClientFor` while it connects; `onEvent` receives the events of its connections. */
export const createClientMessenger = (
  client: Client,
  authClientFor: AuthClientFor,
  onEvent: (event: NetEvent) => void,
): Messenger =>
  new Messenger({
    entityType: ENTITY_TYPE.client,
    num: -1n,
    addrs: [withNonce(BLANK_ADDR, randomInt(1, 2 ** 32))],
    // Monitors refuse a client that lacks a feature of their osdmap, and leave the newer fields out of the maps for an old one.
    featuresSupported: releaseInfoOf(NEWEST_TESTED_RELEASE).connectionFeatures,
    featuresRequired: () => 0n,
    clock: { awakeMs, now },
    random: { bytes: randomBytes },
    log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
    authClientFor,
    onEvent,
    // Monitors may be configured to send no data checksums.
    limits: {
      optionalCrcs: { data: true, header: !client.link.hasHeaderCrc },
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      readyTimeoutMs: client.link.readyTimeoutMs,
    },
  })
