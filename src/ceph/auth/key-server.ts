/**
 * Lookups in the cluster's keys. A monitor searches the committed keys first, then its own keyring file, which contains
 * the key of `mon.`.
 *
 * Source: ceph src/auth/cephx/CephxKeyServer.cc; src/auth/KeyRing.h.
 */
import * as E from 'fp-ts/lib/Either.js'
import { byBigint } from '#base/ordered.ts'
import { ENTITY_TYPE, type EntityName, entityTypeName } from '../codec/type/entity-name.ts'
import type { Utime } from '../codec/type/utime.ts'
import type { AuthCapsInfo } from './cephx/auth-ticket.ts'
import { type CryptoKey, generateKey } from './crypto-key.ts'
import { type EntityAuth, entryOf, type KeyMap } from './entity-auth.ts'
import type { KeyServerData, RotatingByService } from './key-server-data.ts'
import type { AuthOptions } from './options.ts'
import { currentSecret, NO_SECRETS, rotateSecrets, type ServiceSecret } from './rotating-secrets.ts'

export interface KeyServer {
  readonly data: KeyServerData
  /** The monitor's own keyring. */
  readonly keyring: KeyMap
}

/** The entity name that all monitors share. */
export const MON_ENTITY: EntityName = { type: ENTITY_TYPE.mon, id: '' }

/** Services that have rotating keys, in the order in which they are rotated. */
const ROTATING_SERVICES: readonly number[] = [
  ENTITY_TYPE.auth,
  ENTITY_TYPE.mon,
  ENTITY_TYPE.osd,
  ENTITY_TYPE.mds,
  ENTITY_TYPE.mgr,
]

/**
 * Returns the key with which monitors authenticate each other. `auth rotate mon.` commits a new key, which takes
 * precedence over the key in the keyring file if `isMonKeyCommitted` is set.
 *
 * Source: ceph src/mon/Monitor.cc Monitor::handle_auth_request (20).
 */
export const monKeyOf = (server: KeyServer, { isMonKeyCommitted }: AuthOptions): CryptoKey | undefined =>
  (isMonKeyCommitted ? authOf(server, MON_ENTITY) : entryOf(server.keyring, MON_ENTITY))?.key

export const authOf = (server: KeyServer, name: EntityName): EntityAuth | undefined =>
  entryOf(server.data.secrets, name) ?? entryOf(server.keyring, name)

/** Returns the stored capability of `name` for `service` (`mon`, `osd`, …), empty when it has none; undefined for an unknown entity. */
export const capsOf = (server: KeyServer, name: EntityName, service: string): Buffer | undefined => {
  const auth = authOf(server, name)
  return auth === undefined ? undefined : (auth.caps.get(service) ?? Buffer.alloc(0))
}

/** Returns the capability in a ticket for `serviceId`; empty for monitors, which look capabilities up themselves. */
export const ticketCapsOf = (
  server: KeyServer,
  name: EntityName,
  serviceId: number,
): AuthCapsInfo | undefined => {
  if (serviceId === ENTITY_TYPE.mon) return { allowAll: false, caps: Buffer.alloc(0) }
  const caps = capsOf(server, name, entityTypeName(serviceId))
  return caps === undefined ? undefined : { allowAll: false, caps }
}

/** Looks up a service's rotating key by the secret id in a ticket. A Left explains why the key is missing. */
export const serviceSecretById = (
  server: KeyServer,
  serviceId: number,
  secretId: bigint,
): E.Either<string, CryptoKey> => {
  const secrets = server.data.rotating.get(serviceId)?.secrets
  const found = secrets?.get(secretId)
  if (found !== undefined) return E.right(found.key)
  const name = `key ${secretId} of service ${entityTypeName(serviceId)}`
  const ids = [...(secrets?.keys() ?? [])].sort(byBigint)
  const [oldest] = ids
  if (oldest === undefined) return E.left(`${name}, and this service has no keys`)
  return E.left(
    `${name}, which ${secretId < oldest ? 'was rotated out' : 'is unknown'}; known keys: ${ids.join(', ')}`,
  )
}

const ttlOf = (options: AuthOptions, serviceId: number): number =>
  serviceId === ENTITY_TYPE.auth ? options.monTicketTtlSeconds : options.serviceTicketTtlSeconds

/** Returns the rotating key for a new ticket; undefined for a service without keys. */
export const currentServiceSecret = (
  server: KeyServer,
  options: AuthOptions,
  serviceId: number,
  now: Utime,
): ServiceSecret | undefined => {
  const rotating = server.data.rotating.get(serviceId)
  return rotating === undefined ? undefined : currentSecret(rotating, now, ttlOf(options, serviceId))
}

/**
 * Returns the rotating keys after every rotation that is due; undefined when no rotation is due. `timeOf` gives the time by which the keys
 * of a service are judged.
 *
 * Source: ceph src/auth/cephx/CephxKeyServer.cc KeyServer::prepare_rotating_update.
 */
export const rotateServices = (
  rotating: RotatingByService,
  options: AuthOptions,
  now: Utime,
  entropy: Buffer,
  timeOf: (serviceId: number, ttlSeconds: number) => Utime = () => now,
): RotatingByService | undefined => {
  const rotated = ROTATING_SERVICES.map((serviceId) => {
    const before = rotating.get(serviceId) ?? NO_SECRETS
    const ttlSeconds = ttlOf(options, serviceId)
    // One time for both dates of a key, because their distance limits the lifetime of its tickets.
    const time = timeOf(serviceId, ttlSeconds)
    const generate = (id: bigint): CryptoKey =>
      generateKey(entropy, `rotating ${serviceId} ${id}`, time, options.serviceCipher)
    const after = rotateSecrets(before, time, ttlSeconds, generate)
    return { serviceId, after, changed: after !== before }
  })
  if (!rotated.some(({ changed }) => changed)) return undefined
  return new Map([...rotating, ...rotated.map(({ serviceId, after }) => [serviceId, after] as const)])
}
