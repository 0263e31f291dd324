/** The monitors' addresses and the client's key, from the client's configuration. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { expectDefined } from '#base/assert.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { type EntityAddr, legacyAddr, msgr2Addr } from '#ceph/codec/type/entity-addr.ts'
import { type EntityName, parseEntityName } from '#ceph/codec/type/entity-name.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { decodeMonMap, type MonInfo, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import { buildMonMap } from '#daemon/conf/initial-monmap.ts'
import type { LoadedOptions } from '#daemon/conf/load-options.ts'
import { now } from '#io/os/clock.ts'
import { readLimited } from '#io/os/read-file.ts'
import { type ClientKey, readClientKey } from './client-key.ts'
import { findMonitorsBySrv } from './dns-srv.ts'
import { configuredTimeouts, type LinkOptions, linkOptionsOf, type Timeouts } from './link-options.ts'

export interface MonAddress {
  /** For msgr v2, unless the monitor has only a v1 address. */
  readonly addr: EntityAddr
  /** A v1 address beside the one for msgr v2. */
  readonly legacyAddr: EntityAddr | undefined
  /** Monitors with lower values are tried first. */
  readonly priority: number
  /** Among monitors of the same priority, the relative chance of being tried first. */
  readonly weight: number
}

export interface MonTarget extends Timeouts, ClientKey {
  /** The monitors to try until one has sent the monmap. */
  readonly monitors: readonly MonAddress[]
  /** Whether the session ends with its first connection, instead of moving to another monitor. */
  readonly isPinned?: boolean
  /** Whether the session ends when no monitor listens any more, instead of waiting for one to return. */
  readonly endsWithCluster?: boolean
  readonly entityName: EntityName
  /** Bits of ENTITY_TYPE: the services for which tickets are requested. By default only `auth`. */
  readonly services?: number
  readonly link: LinkOptions
}

type Configuration = Pick<LoadedOptions, 'options' | 'conf'>

const NO_MONITORS =
  'no monitors specified to connect to: is there a ceph.conf with mon_host? (-c FILE, -d DIRECTORY)'

const readMonMap = (path: string): E.Either<string, MonMap> =>
  pipe(
    readLimited(path, 'input'),
    E.flatMap((bytes) => E.mapLeft(() => 'it is not a monmap')(decodeFrom(decodeMonMap, bytes))),
    E.mapLeft((why) => `unable to read/decode monmap from ${path}: ${why}`),
  )

/**
 * Returns at least one monitor, from the first of these sources: `mon_host_override`, the file in `monmap`, `mon_host`, the `[mon.*]`
 * sections, DNS. Errors: a message for the user.
 * Source: ceph src/mon/MonMap.cc MonMap::build_initial.
 */
export const findMonitors = ({ options, conf }: Configuration): TE.TaskEither<string, readonly MonInfo[]> => {
  const path = options.string('mon_host_override') === '' ? options.string('monmap') : ''
  const monmap = path === '' ? buildMonMap(options, conf, utimeOfMs(now())) : TE.fromEither(readMonMap(path))
  return TE.flatMap(monmap, ({ mons }) =>
    mons.size > 0
      ? TE.right<string, readonly MonInfo[]>([...mons.values()])
      : TE.mapLeft((why: string) => `${NO_MONITORS}\nDNS has none either: ${why}`)(() =>
          findMonitorsBySrv(options.string('mon_dns_srv_name'), undefined, options.bool('ms_bind_ipv6')),
        ),
  )
}

/**
 * The timeouts are `defaults`, unless the configuration sets them. `timeoutMs`, which the user has given explicitly, overrides both.
 * Errors: a message for the user.
 */
export const resolveMonTarget = (
  configuration: Configuration,
  defaults: Timeouts,
  timeoutMs?: number,
): TE.TaskEither<string, MonTarget> => {
  const { options } = configuration
  const name = options.expanded('$name')
  const entityName = expectDefined(parseEntityName(name), `an entity named ${name}`)
  const timeouts =
    timeoutMs === undefined
      ? configuredTimeouts(options, defaults)
      : { loginTimeoutMs: timeoutMs, replyTimeoutMs: timeoutMs }
  return pipe(
    TE.fromEither(linkOptionsOf(options)),
    TE.flatMapEither((link) =>
      E.map((key: ClientKey) => ({ ...timeouts, ...key, entityName, link }))(
        readClientKey(options, entityName, link.methods),
      ),
    ),
    TE.bind('monitors', () => TE.map(monAddressesOf)(findMonitors(configuration))),
  )
}

export const monAddressesOf = (
  mons: Iterable<Pick<MonInfo, 'publicAddrs' | 'priority' | 'weight'>>,
): readonly MonAddress[] =>
  [...mons].flatMap(({ publicAddrs, priority, weight }) => {
    const [v2, v1] = [msgr2Addr(publicAddrs), legacyAddr(publicAddrs)]
    const addr = v2 ?? v1
    return addr === undefined ? [] : [{ addr, legacyAddr: v2 && v1, priority, weight }]
  })
