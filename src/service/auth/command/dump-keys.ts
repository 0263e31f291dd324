/**
 * `auth dump-keys`: the types and creation times of all keys, and each entity's capabilities. Secrets are omitted.
 *
 * Source: ceph src/auth/cephx/CephxKeyServer.cc KeyServerData::dump (20).
 */
import type { Json } from '#base/json.ts'
import { byBigint, byBytes, byNumber, sortedEntries } from '#base/ordered.ts'
import { textOf } from '#base/text.ts'
import { type CryptoKey, NO_KEY } from '#ceph/auth/crypto-key.ts'
import type { KeyEntry } from '#ceph/auth/entity-auth.ts'
import { entriesInOrder } from '#ceph/auth/key-server-data.ts'
import type { RotatingSecrets } from '#ceph/auth/rotating-secrets.ts'
import { cryptoTypeName } from '#ceph/codec/type/crypto-type.ts'
import { type EntityName, entityTypeName } from '#ceph/codec/type/entity-name.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { printUtime } from '#ceph/codec/type/utime.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, jsonOutput, streamed, wantsJson } from '#service/command/reply.ts'

const nameJson = ({ type, id }: EntityName): Json => ({ type, type_str: entityTypeName(type), id })

const typeJson = ({ type, created }: CryptoKey): Json => ({
  type,
  type_str: cryptoTypeName(type),
  created: printUtime(created),
})

const secretJson = ({ name, auth }: KeyEntry): Json => ({
  entity: nameJson(name),
  auth: {
    key: typeJson(auth.key),
    pending_key: typeJson(auth.pendingKey ?? NO_KEY),
    caps: sortedEntries(auth.caps, byBytes).map(([service, caps]) => ({
      service_name: service,
      // The capability is printed as it is stored, with its length prefix.
      access_spec: textOf(caps),
    })),
  },
})

const rotatingJson = (service: number, { secrets, maxId }: RotatingSecrets): Json => ({
  entity: nameJson({ type: service, id: '*' }),
  secrets: {
    max_ver: maxId,
    keys: sortedEntries(secrets, byBigint).map(([id, { key, expiration }]) => ({
      id,
      expiring_key: { key: typeJson(key), expiration: printUtime(expiration) },
    })),
  },
})

export const authDumpKeys = serviceCommand({
  service: 'auth',
  signature: 'auth dump-keys',
  help: 'dump keys',
  module: 'auth',
  perms: 'rwx',
  since: RELEASE.squid,
  query: ({ services }, _request, command) => {
    if (!wantsJson(command))
      return failed(ERRNO.EINVAL, 'format type "plain" not supported by this command; try json')
    const { version, rotatingVersion, secrets, rotating } = services.auth.keys
    const reply = jsonOutput(command, {
      data: {
        version,
        rotating_version: rotatingVersion,
        secrets: entriesInOrder(secrets).map(secretJson),
        rotating_secrets: sortedEntries(rotating, byNumber).map(([service, serviceKeys]) =>
          rotatingJson(service, serviceKeys),
        ),
      },
    })
    return streamed(reply)
  },
})
