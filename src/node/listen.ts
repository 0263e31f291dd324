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
import type { NetError } from '../net/contract.ts'
import type { EarlyPort } from '../net/early-port.ts'
import type { Messenger } from '../net/messenger.ts'
import { describeSystemError } from './os/system-error.ts'

/**
 * Errors: a sentence. A v1 address is enough for clients and daemons, but monitors talk to each other over v2, so only the
 * sole monitor of a cluster may lack a v2 address. Closes those of `earlyPorts` that are not in `addrs`.
 */
export const listenOn = (
  messenger: Messenger,
  addrs: EntityAddrvec,
  isAlone: boolean,
  earlyPorts: readonly EarlyPort[] = [],
): TE.TaskEither<string, void> => {
  const [v2, v1] = [msgr2Addr(addrs), legacyAddr(addrs)]
  if (v2 === undefined && (v1 === undefined || !isAlone))
    return TE.left(`no v2 address among ${printAddrvec(addrs)} to listen on`)
  return async () => {
    const places = addrs.filter(({ type }) => type === v2?.type || type === v1?.type)
    for (const early of earlyPorts) if (!places.some(isAt(early))) await early.close()
    for (const addr of places) {
      const early = earlyPorts.find((one) => isAt(one)(addr))
      const bound = await messenger.bind(addr, early)()
      if (E.isLeft(bound)) return E.left(describeNetError(bound.left))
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
