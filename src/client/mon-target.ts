/** The monitors' addresses and the client's key, from the client's configuration. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { readFileSync } from 'node:fs'
import { type CryptoKey, isUsableKey, parseCryptoKey } from '../auth/crypto-key.ts'
import { entryOf } from '../auth/entity-auth.ts'
import { msgr2Addr, type EntityAddr } from '../codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '../codec/type/entity-name.ts'
import { utimeOfMs } from '../codec/type/utime.ts'
import type { Options } from '../config/options.ts'
import { now } from '../node/os/clock.ts'
import { trySystemCall } from '../node/os/system-error.ts'
import { buildMonMap } from './initial-monmap.ts'
import { readKeyring } from './keyring-file.ts'
import type { LoadedOptions } from './load-options.ts'
import { keyringPath } from './keyring-path.ts'
import type { MonInfo } from '../map/mon-map/mon-map.ts'
import { findMonitorsBySrv } from './dns-srv.ts'

export interface MonAddress {
  /** For msgr v2. */
  readonly addr: EntityAddr
  /** Monitors with lower values are tried first. */
  readonly priority: number
}

export interface Timeouts {
  readonly loginTimeoutMs: number
  readonly replyTimeoutMs: number
}

export interface MonTarget extends Timeouts {
  /** The monitors to try until one has sent the monmap. */
  readonly monitors: readonly MonAddress[]
  /** Whether the session ends with its first connection, instead of moving to another monitor. */
  readonly isPinned?: boolean
  /** Whether the session ends when no monitor listens any more, instead of waiting for one to return. */
  readonly endsWithCluster?: boolean
  readonly entityName: EntityName
  readonly key: CryptoKey
}

type Configuration = Pick<LoadedOptions, 'options' | 'conf'>

const NO_MONITORS =
  'no monitors specified to connect to: is there a ceph.conf with mon_host? (-c FILE, -d DIRECTORY)'

/** Returns the monitors of the configuration, or else those in DNS; at least one. Errors: a message for the user. */
export const findMonitors = ({ options, conf }: Configuration): TE.TaskEither<string, readonly MonInfo[]> =>
  TE.flatMap(buildMonMap(options, conf, utimeOfMs(now())), ({ mons }) =>
    mons.size > 0
      ? TE.right<string, readonly MonInfo[]>([...mons.values()])
      : TE.mapLeft((why: string) => `${NO_MONITORS}\nDNS has none either: ${why}`)(() =>
          findMonitorsBySrv(options.string('mon_dns_srv_name')),
        ),
  )

/** Errors: a message for the user. */
export const resolveMonTarget = (
  configuration: Configuration,
  timeouts: Timeouts,
): TE.TaskEither<string, MonTarget> =>
  pipe(
    TE.right({ ...timeouts, entityName: clientName(configuration.options) }),
    TE.bind('key', () => TE.fromEither(readClientKey(configuration.options))),
    TE.bind('monitors', () => TE.map(monAddressesOf)(findMonitors(configuration))),
    TE.filterOrElse(
      ({ monitors }) => monitors.length > 0,
      () => 'the monitors have only v1 addresses in the configuration: add their v2 addresses to mon_host',
    ),
  )

/** Leaves out the monitors that have no v2 address. */
export const monAddressesOf = (
  mons: Iterable<Pick<MonInfo, 'publicAddrs' | 'priority'>>,
): readonly MonAddress[] =>
  [...mons].flatMap(({ publicAddrs, priority }) => {
    const addr = msgr2Addr(publicAddrs)
    return addr === undefined ? [] : [{ addr, priority }]
  })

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
