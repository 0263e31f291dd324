/**
 * Picks a monitor's address by network: this machine must have an address in one of the networks of `public_network`, and
 * `public_network_interface` may limit the choice to some interfaces.
 *
 * Differs (accepts): `ceph-mon --mkfs --monmap FILE` ignores `public_network`, as the file contains the addresses; Ceph fails if this
 * machine has no address in the network.
 * Differs (safe): Of several addresses in `public_network`, a monitor prefers one whose interface has a carrier; Ceph takes the first.
 * Source: ceph src/common/pick_address.cc fill_in_one_address, grade_addr, find_ip_in_subnet_list; src/common/ipaddr.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { BlockList, isIP } from 'node:net'
import { splitOptionList } from '#base/text.ts'
import { isBlankIp, parseAddr } from '#ceph/codec/type/entity-addr.ts'
import type { Options } from '#ceph/config/options.ts'
import type { LocalAddress } from '#io/os/interfaces.ts'

/** Whether `public_addr` is set to an IP address. */
const hasAddr = (options: Options): boolean => {
  const addr = parseAddr(options.string('public_addr'), 'any')
  return addr !== undefined && !isBlankIp(addr)
}

const isLoopback = (ip: string): boolean => ip.startsWith('127.') || ip === '::1'

/**
 * Prefers an interface that is up, then an address that other machines can reach, then an interface with a carrier. A routed host has its
 * own address on the loopback device, so the kind of interface says nothing.
 */
const gradeOf = ({ isUp, ip, hasCarrier }: LocalAddress): number =>
  4 * Number(isUp) + 2 * Number(!isLoopback(ip)) + Number(hasCarrier)

/**
 * Returns `options` with `public_addr` filled in from `addresses`, if only the network is configured.
 *
 * Errors: Ceph's message, when a network is malformed or this machine has no address in any.
 */
export const withPublicAddr = (
  options: Options,
  addresses: readonly LocalAddress[],
): E.Either<string, Options> => {
  const networks = splitOptionList(options.string('public_network'))
  if (networks.length === 0 || hasAddr(options) || options.string('public_addrv') !== '')
    return E.right(options)
  // In a common list, an IPv6 network such as ::/0 would also contain IPv4 addresses.
  const allowed = { ipv4: new BlockList(), ipv6: new BlockList() }
  for (const network of networks)
    if (!addNetwork(allowed, network)) return E.left(`unable to parse network: ${network}`)
  const names = splitOptionList(options.string('public_network_interface'))
  const [chosen] = addresses
    .filter(({ interfaceName }) => names.length === 0 || names.includes(interfaceName))
    .filter(({ ip }) => !isLinkLocal(ip) && allowed[familyOf(ip)].check(ip, familyOf(ip)))
    .toSorted((a, b) => gradeOf(b) - gradeOf(a))
  return chosen === undefined
    ? E.left(
        `unable to find any IP address in networks '${options.string('public_network')}' interfaces '${options.string('public_network_interface')}'`,
      )
    : E.mapLeft(() => `unable to use ${chosen.ip}`)(options.with('override', 'public_addr', chosen.ip))
}

type Family = 'ipv4' | 'ipv6'

const familyOf = (ip: string): Family => (isIP(ip) === 4 ? 'ipv4' : 'ipv6')

const IP_BITS: ReadonlyMap<number, number> = new Map([
  [4, 32],
  [6, 128],
])

// Adds a CIDR network to its list; returns false if it is malformed. A prefix length that is too large is clamped to the address length.
const addNetwork = (lists: Readonly<Record<Family, BlockList>>, network: string): boolean => {
  const [, ip = '', prefix = ''] = /^([^/]+)\/(\d+)$/.exec(network) ?? []
  const bits = IP_BITS.get(isIP(ip))
  if (bits === undefined) return false
  lists[familyOf(ip)].addSubnet(ip, Math.min(Number(prefix), bits), familyOf(ip))
  return true
}

const isLinkLocal = (address: string): boolean => /^fe[89ab]/i.test(address)
