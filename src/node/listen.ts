/** Where a monitor listens: on each of its addresses, with the protocol that the address names. */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import {
  ipOf,
  legacyAddr,
  msgr2Addr,
  portOf,
  printAddr,
  printAddrvec,
  type EntityAddr,
  type EntityAddrvec,
} from '../codec/type/entity-addr.ts'
import type { MonMap } from '../map/mon-map/mon-map.ts'
import type { NetError } from '../net/contract.ts'
import type { EarlyPort } from '../net/early-port.ts'
import type { Messenger } from '../net/messenger.ts'
import type { Scheduler } from '../net/system.ts'
import type { Logger } from './log/logger.ts'
import { describeSystemError } from './os/system-error.ts'
import type { MonitorSetup } from './setup.ts'

interface ListenSetup extends Pick<MonitorSetup, 'bindAddrs' | 'earlyPorts' | 'options'> {
  readonly monmap: Pick<MonMap, 'ranks'>
  readonly logger: Pick<Logger, 'error'>
}

/**
 * Why a monitor with `addrs` cannot be a member of `monmap`. A v1 address is enough for clients and daemons.
 *
 * Differs (refuses): monitors talk to each other over msgr v2 only, so one of several that has only a v1 address is refused, by
 * `--mkfs` and at its start.
 */
export const whyUnreachable = (addrs: EntityAddrvec, { ranks }: Pick<MonMap, 'ranks'>): string | undefined =>
  msgr2Addr(addrs) !== undefined || (legacyAddr(addrs) !== undefined && ranks.length <= 1)
    ? undefined
    : `no v2 address among ${printAddrvec(addrs)} to listen on, which monitors need to reach each other: for a new cluster, write ` +
      `each address without a port or as [v2:IP:3300,v1:IP:6789]; in an existing one, run 'ceph mon enable-msgr2' with Ceph's monitors`

/** Errors: a sentence. Closes those of `earlyPorts` that are not in `bindAddrs`. */
export const listenOn = (
  messenger: Pick<Messenger, 'bind'>,
  setup: ListenSetup,
  scheduler: Pick<Scheduler, 'after'>,
): TE.TaskEither<string, void> => {
  const { bindAddrs: addrs, monmap, earlyPorts = [], options, logger } = setup
  const why = whyUnreachable(addrs, monmap)
  if (why !== undefined) return TE.left(why)
  const [v2, v1] = [msgr2Addr(addrs), legacyAddr(addrs)]
  return async () => {
    const places = addrs.filter(({ type }) => type === v2?.type || type === v1?.type)
    for (const early of earlyPorts) if (!places.some(isAt(early))) await early.close()
    // At a boot, the address may appear after the monitor has started. Source: ceph src/msg/async/AsyncMessenger.cc Processor::bind.
    const [attemptsMax, seconds] = [options.int('ms_bind_retry_count'), options.int('ms_bind_retry_delay')]
    for (const addr of places) {
      const bind = messenger.bind(
        addr,
        earlyPorts.find((one) => isAt(one)(addr)),
      )
      for (let attempt = 1, bound = await bind(); E.isLeft(bound); attempt++, bound = await bind()) {
        if (attempt >= attemptsMax) return E.left(describeNetError(bound.left))
        logger.error(`${describeNetError(bound.left)}; trying again in ${seconds} s`)
        await new Promise<void>((resolve) => void scheduler.after(seconds * 1000, resolve))
      }
    }
    return E.right(undefined)
  }
}

const isAt =
  ({ host, port }: EarlyPort) =>
  (addr: EntityAddr): boolean =>
    host === ipOf(addr) && port === portOf(addr)

const describeNetError = (error: NetError): string =>
  `unable to bind to ${printAddr(error.addr)}: ` +
  (error._tag === 'AddressInUse'
    ? '(98) Address already in use; another process listens there'
    : describeSystemError(error.cause))
