/**
 * The options that determine how a client reaches and authenticates to monitors. Ceph's intervals apply if the configuration sets
 * them; otherwise this client uses shorter ones.
 *
 * Source: ceph src/auth/AuthRegistry.cc, src/mon/MonClient.cc, src/librados/RadosClient.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { AUTH_METHOD, CON_MODE } from '#ceph/auth/contract.ts'
import { parseAuthMethods, parseConModes } from '#ceph/auth/options.ts'
import type { Options } from '#ceph/config/options.ts'
import { READY_TIMEOUT_MS } from '#io/net/limit.ts'
import { requiredMethods } from '#service/auth/auth-options.ts'

export interface LinkOptions {
  /** Both in order of preference. */
  readonly methods: readonly number[]
  readonly modes: readonly number[]
  /** The only rank to stay connected to; negative for any. */
  readonly targetRank: number
  readonly huntParallel: number
  /** After this time without a reply, further monitors are tried. The earlier attempts continue, as the link may only be slow. */
  readonly huntIntervalMs: number
  readonly keepaliveMs: number
  readonly silenceTimeoutMs: number
  readonly readyTimeoutMs: number
  readonly hasHeaderCrc: boolean
}

export interface Timeouts {
  readonly loginTimeoutMs: number
  readonly replyTimeoutMs: number
}

/** Node.js runs a longer timer at once. */
export const TIMER_MS_MAX = 2 ** 31 - 1
const INTERVAL_MS_MIN = 20

const isSet = (options: Options, name: string): boolean => options.values.has(name)

const intervalMs = (options: Options, name: string, defaultMs: number): number =>
  isSet(options, name) ? Math.min(Math.max(options.ms(name), INTERVAL_MS_MIN), TIMER_MS_MAX) : defaultMs

/** A timeout of 0 means none. */
const timeoutMs = (options: Options, name: string, defaultMs: number): number => {
  if (!isSet(options, name)) return defaultMs
  return options.ms(name) > 0 ? Math.min(options.ms(name), TIMER_MS_MAX) : TIMER_MS_MAX
}

export const configuredTimeouts = (options: Options, defaults: Timeouts): Timeouts => ({
  loginTimeoutMs: timeoutMs(options, 'client_mount_timeout', defaults.loginTimeoutMs),
  replyTimeoutMs: timeoutMs(options, 'rados_mon_op_timeout', defaults.replyTimeoutMs),
})

/** Errors: a message for the user, if the options allow no login at all. */
export const linkOptionsOf = (options: Options): E.Either<string, LinkOptions> => {
  const modeText = options.string('ms_mon_client_mode')
  const modes = parseConModes(modeText)
  if (modes.length === 0) return E.left(`ms_mon_client_mode is '${modeText}': set it to secure, crc or both`)
  const methodText = requiredMethods(options, 'auth_client_required')
  // Without a key, nothing can be encrypted.
  const methods = [...new Set(parseAuthMethods(methodText))].filter(
    (method) => method !== AUTH_METHOD.none || modes.includes(CON_MODE.crc),
  )
  if (methods.length === 0)
    return E.left(
      `auth_client_required is '${methodText}': set it to cephx, or to none with crc in ms_mon_client_mode`,
    )
  return E.right({
    methods,
    modes,
    targetRank: options.int('mon_client_target_rank'),
    huntParallel: options.int('mon_client_hunt_parallel') || Infinity,
    huntIntervalMs: intervalMs(options, 'mon_client_hunt_interval', 500),
    keepaliveMs: intervalMs(options, 'mon_client_ping_interval', 1000),
    silenceTimeoutMs: timeoutMs(options, 'mon_client_ping_timeout', 3000),
    readyTimeoutMs: timeoutMs(options, 'ms_connection_ready_timeout', READY_TIMEOUT_MS),
    hasHeaderCrc: options.bool('ms_crc_header'),
  })
}
