/** The monitors' addresses and the client's key, from the client's configuration. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { readFileSync } from 'node:fs'
import { isUsableKey, parseCryptoKey } from '../auth/crypto-key.ts'
import { entryOf } from '../auth/entity-auth.ts'
import { msgr2Addr, type EntityAddrvec } from '../codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '../codec/type/entity-name.ts'
import { utimeOfMs } from '../codec/type/utime.ts'
import type { Options } from '../config/options.ts'
import { now } from '../node/os/clock.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import { buildMonMap } from './initial-monmap.ts'
import { readKeyring } from './keyring-file.ts'
import type { LoadedOptions } from './load-options.ts'
import { keyringPath } from './keyring-path.ts'
import type { MonTarget } from './mon-client.ts'

/**
 * Returns the monitors that a client can connect to, at least one; the client waits `timeoutMs` for each. Errors: a message for the user.
 */
export const resolveMonTargets = (
  { options, conf }: Pick<LoadedOptions, 'options' | 'conf'>,
  timeoutMs: number,
): TE.TaskEither<string, readonly MonTarget[]> =>
  pipe(
    TE.Do,
    TE.bind('key', () => TE.fromEither(readClientKey(options))),
    TE.bind('map', () => buildMonMap(options, conf, utimeOfMs(now()))),
    TE.flatMapEither(({ key, map }): E.Either<string, readonly MonTarget[]> => {
      const targets = map.ranks.flatMap((name) => {
        const addrs = v2Only(map.mons.get(name)?.publicAddrs ?? [])
        return addrs === undefined ? [] : [{ addrs, entityName: clientName(options), key, timeoutMs }]
      })
      return targets.length > 0
        ? E.right(targets)
        : E.left(
            'no monitors specified to connect to: is there a ceph.conf with mon_host? (-c FILE, -d DIRECTORY)',
          )
    }),
  )

export const v2Only = (addrs: EntityAddrvec): EntityAddrvec | undefined => {
  const addr = msgr2Addr(addrs)
  return addr === undefined ? undefined : [addr]
}

const clientName = (options: Options): MonTarget['entityName'] => ({
  type: ENTITY_TYPE.client,
  id: options.identity.id,
})

const parseClientKey = (text: string): E.Either<string, MonTarget['key']> => {
  const key = parseCryptoKey(text.trim())
  return key !== undefined && isUsableKey(key)
    ? E.right(key)
    : E.left('the option key or keyfile has no valid key: use the output of `ceph auth get-key`')
}

/** The options `key` and `keyfile` take precedence over the keyring. Source: ceph src/auth/KeyRing.cc KeyRing::from_ceph_context. */
const readClientKey = (options: Options): E.Either<string, MonTarget['key']> => {
  const [key, keyfile] = [options.string('key'), options.string('keyfile')]
  if (key !== '') return parseClientKey(key)
  if (keyfile !== '') {
    const text = trySystemCall(() => readFileSync(keyfile, 'utf8'))
    return E.isLeft(text) ? E.left(`keyfile ${keyfile}: ${text.left}`) : parseClientKey(text.right)
  }
  const path = keyringPath(options)
  if (path === undefined) return E.left(`unable to find a keyring on ${options.string('keyring')}`)
  const keyring = readKeyring(path)
  if (E.isLeft(keyring)) return keyring
  const entry = entryOf(keyring.right, clientName(options))
  return entry === undefined
    ? E.left(`${path} has no key for client.${options.identity.id}`)
    : E.right(entry.key)
}
