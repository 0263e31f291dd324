/**
 * Detects that a monitor's machine has moved to another IP address. A network that merely comes up late at boot must not be mistaken
 * for a move, so the configuration has to confirm it: the monmap's address is not on this machine, and the configuration no longer
 * contains that address but exactly one other address of this machine. The ports do not change.
 */
import * as E from 'fp-ts/lib/Either.js'
import { createServer } from 'node:net'
import {
  ADDR_TYPE,
  entityAddr,
  type EntityAddrvec,
  ipOf,
  isBlankIp,
  portOf,
} from '#ceph/codec/type/entity-addr.ts'
import type { Options } from '#ceph/config/options.ts'
import { listenAt } from '#io/net/early-port.ts'
import { localAddresses } from '#io/os/interfaces.ts'
import { ownAddrs } from '../conf/initial-monmap.ts'
import { withPublicAddr } from './public-network.ts'

type IsLocal = (ip: string) => Promise<boolean>

/**
 * Whether `ip` belongs to this machine. The interface list lacks some usable addresses, such as 127.0.0.2, so an unlisted address is
 * tested by binding to it, which is slower.
 */
export const isLocalIp: IsLocal = async (ip) => {
  if (localAddresses().some((local) => local.ip === ip)) return true
  const server = await listenAt(createServer(), ip, 0)
  if (E.isRight(server)) server.right.close()
  return E.isRight(server) || server.left.code !== 'EADDRNOTAVAIL'
}

/**
 * Returns the addresses that replace the monitor's addresses in the monmap; undefined when the monitor has not moved. `hosts` are the
 * addresses in mon_host.
 */
export const detectNewAddrs = async (
  monmapAddrs: EntityAddrvec,
  hosts: readonly EntityAddrvec[],
  options: Options,
  isLocal = isLocalIp,
): Promise<EntityAddrvec | undefined> => {
  const [oldAddr] = monmapAddrs
  // With public_bind_addr, the monmap's address is not expected on this machine: its traffic is forwarded to the bind address.
  const bindsElsewhere = !['', '-'].includes(options.string('public_bind_addr'))
  if (oldAddr === undefined || isBlankIp(oldAddr) || bindsElsewhere) return undefined
  const configuredAddrs = ownAddrs(options).filter((addr) => !isBlankIp(addr))
  if ([...configuredAddrs, ...hosts.flat()].some((addr) => ipOf(addr) === ipOf(oldAddr))) return undefined
  if (await isLocal(ipOf(oldAddr))) return undefined
  const ports = new Set(monmapAddrs.map(portOf))
  const hostAddrs = hosts.flat().filter((addr) => ports.has(portOf(addr)))
  const ips: string[] = []
  for (const ip of new Set((configuredAddrs.length > 0 ? configuredAddrs : hostAddrs).map(ipOf)))
    if (await isLocal(ip)) ips.push(ip)
  const [ip, ...more] = ips.length > 1 ? ips.filter((each) => each === ipInPublicNetwork(options)) : ips
  return ip === undefined || more.length > 0
    ? undefined
    : monmapAddrs.map((addr) =>
        entityAddr(addr.type === ADDR_TYPE.legacy ? 'legacy' : 'msgr2', ip, portOf(addr)),
      )
}

const ipInPublicNetwork = (options: Options): string | undefined => {
  const optionsWithAddr = withPublicAddr(options, localAddresses())
  const [addr] = E.isRight(optionsWithAddr) ? ownAddrs(optionsWithAddr.right) : []
  return addr === undefined ? undefined : ipOf(addr)
}
