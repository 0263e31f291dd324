/**
 * Whether a monitor's machine has moved to another address. A network that is only late at a boot must not look like that, so
 * the operator has to have said it: the monmap's address is not on this machine, the configuration no longer names it, and it
 * names exactly one other address of this machine. Ports stay.
 */
import * as E from 'fp-ts/lib/Either.js'
import { createServer } from 'node:net'
import { networkInterfaces } from 'node:os'
import { ownAddrs } from '../client/initial-monmap.ts'
import {
  ADDR_TYPE,
  entityAddr,
  type EntityAddrvec,
  ipOf,
  isBlankIp,
  portOf,
} from '../codec/type/entity-addr.ts'
import type { Options } from '../config/options.ts'
import { listenAt } from '../net/early-port.ts'
import { withPublicAddr } from './public-network.ts'

type IsLocal = (ip: string) => Promise<boolean>

/** The list of interfaces lacks addresses that can be used, such as 127.0.0.2; trying takes longer. */
export const isLocalIp: IsLocal = async (ip) => {
  if (Object.values(networkInterfaces()).some((addrs) => addrs?.some(({ address }) => address === ip)))
    return true
  const server = await listenAt(createServer(), ip, 0)
  if (E.isRight(server)) server.right.close()
  return E.isRight(server) || server.left.code !== 'EADDRNOTAVAIL'
}

/** The addresses to use in place of `listed`; undefined when the monitor has not moved. `hosts` are those of mon_host. */
export const newAddrs = async (
  listed: EntityAddrvec,
  hosts: readonly EntityAddrvec[],
  options: Options,
  isLocal: IsLocal = isLocalIp,
): Promise<EntityAddrvec | undefined> => {
  const [old] = listed
  // With public_bind_addr, the monmap has an address that leads here from elsewhere.
  const bindsElsewhere = !['', '-'].includes(options.string('public_bind_addr'))
  if (old === undefined || isBlankIp(old) || bindsElsewhere) return undefined
  const given = ownAddrs(options).filter((addr) => !isBlankIp(addr))
  if ([...given, ...hosts.flat()].some((addr) => ipOf(addr) === ipOf(old))) return undefined
  if (await isLocal(ipOf(old))) return undefined
  const ports = new Set(listed.map(portOf))
  const named = hosts.flat().filter((addr) => ports.has(portOf(addr)))
  const ips: string[] = []
  for (const ip of new Set((given.length > 0 ? given : named).map(ipOf))) if (await isLocal(ip)) ips.push(ip)
  const [ip, ...more] = ips.length > 1 ? ips.filter((each) => each === inPublicNetwork(options)) : ips
  return ip === undefined || more.length > 0
    ? undefined
    : listed.map((addr) => entityAddr(addr.type === ADDR_TYPE.legacy ? 'legacy' : 'msgr2', ip, portOf(addr)))
}

const inPublicNetwork = (options: Options): string | undefined => {
  const placed = withPublicAddr(options, networkInterfaces())
  const [addr] = E.isRight(placed) ? ownAddrs(placed.right) : []
  return addr === undefined ? undefined : ipOf(addr)
}
