/** Binds a monitor to each of its addresses, with the protocol that the address specifies. */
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
} from '#ceph/codec/type/entity-addr.ts'
import type { MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { NetError } from '#ceph/message/connection.ts'
import type { EarlyPort } from '#io/net/early-port.ts'
import type { Messenger } from '#io/net/messenger.ts'
import type { Scheduler } from '#io/net/system.ts'
import { describeSystemError } from '#io/os/system-error.ts'
import type { Logger } from '../log/logger.ts'
import type { MonitorSetup } from '../setup.ts'

interface ListenSetup extends Pick<MonitorSetup, 'bindAddrs' | 'earlyPorts' | 'options'> {
  readonly monmap: Pick<MonMap, 'ranks'>
  readonly logger: Pick<Logger, 'error'>
}

/** The warning for a monitor without a v2 address. See io/net/msgr1/upgrade.ts. */
const V1_ONLY_WARNING =
  "this monitor has only a v1 address, so it cannot form a quorum with Ceph's own monitors; if there are any, run " +
  "'ceph mon enable-msgr2' before you replace one"

/** Binds to `bindAddrs`, with retries, and closes the `earlyPorts` that are not among them. Errors: a message for the user. */
export const listenOn = (
  messenger: Pick<Messenger, 'bind'>,
  setup: ListenSetup,
  scheduler: Pick<Scheduler, 'after'>,
): TE.TaskEither<string, void> => {
  const { bindAddrs: addrs, monmap, earlyPorts = [], options, logger } = setup
  const [v2, v1] = [msgr2Addr(addrs), legacyAddr(addrs)]
  if (v2 === undefined && v1 === undefined)
    return TE.left(`no v2 or v1 address among ${printAddrvec(addrs)} to listen on`)
  return async () => {
    if (v2 === undefined && monmap.ranks.length > 1) logger.error(V1_ONLY_WARNING)
    const listenAddrs = addrs.filter(({ type }) => type === v2?.type || type === v1?.type)
    for (const earlyPort of earlyPorts) if (!listenAddrs.some(matchesPort(earlyPort))) await earlyPort.close()
    // Binding is retried because, during boot, the address may appear after the monitor has started. Source: ceph
    // src/msg/async/AsyncMessenger.cc Processor::bind.
    const [attemptsMax, seconds] = [options.int('ms_bind_retry_count'), options.int('ms_bind_retry_delay')]
    for (const addr of listenAddrs) {
      const bind = messenger.bind(
        addr,
        earlyPorts.find((port) => matchesPort(port)(addr)),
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

const matchesPort =
  ({ host, port }: EarlyPort) =>
  (addr: EntityAddr): boolean =>
    host === ipOf(addr) && port === portOf(addr)

const describeNetError = (error: NetError): string =>
  `unable to bind to ${printAddr(error.addr)}: ` +
  (error._tag === 'AddressInUse'
    ? '(98) Address already in use; another process listens there'
    : describeSystemError(error.cause))
