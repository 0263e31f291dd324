/** Where a gateway listens, and the names under which its clients know it. */
import { isIP, isIPv6 } from 'node:net'
import { hostname as machineName, networkInterfaces } from 'node:os'
import type { GatewayOptions } from './gateway-options.ts'
import { HOST } from '../local-cluster.ts'

export type GatewayAddress = Pick<GatewayOptions, 'address' | 'hostname'>

const ANY_IPV4 = '0.0.0.0'

const isWildcard = (address: string): boolean => /^[0.:]+$/.test(address)

export const withPort = (host: string, port: number): string => `${isIPv6(host) ? `[${host}]` : host}:${port}`

/** The launcher and the command always use loopback. Source: ceph src/rgw/rgw_asio_frontend.cc, which makes IPv6 sockets IPv6-only. */
export const listeningAddresses = ({ address = HOST }: GatewayAddress): readonly string[] =>
  address === ANY_IPV4 ? [address] : [...new Set([HOST, address])]

/** What the user has named for other clients, with the preferred one first. */
export const externalHosts = ({ address = HOST, hostname }: GatewayAddress): readonly string[] => [
  ...(hostname === undefined ? [] : [hostname]),
  ...(address === HOST || isWildcard(address) ? [] : [address]),
]

/**
 * Certificates cannot have a wildcard directly below `localhost`. The gateway takes the first of its sorted domains that a name ends with,
 * so this one must sort before `localhost`. Source: ceph src/rgw/rgw_rest.cc rgw_find_host_in_domains.
 */
const LOCAL_DOMAIN = 'ceph.localhost'

/** The names below which a bucket is a host name. The gateway takes any other name for that of a bucket. */
export const gatewayDomains = ({ address = HOST, hostname }: GatewayAddress): readonly string[] => [
  ...new Set([
    LOCAL_DOMAIN,
    'localhost',
    ...(hostname === undefined || isIP(hostname) !== 0 ? [] : [hostname]),
    ...(address === HOST ? [] : [machineName()]),
  ]),
]

/** The addresses that a wildcard stands for at present. */
export const wildcardAddresses = ({ address = HOST }: GatewayAddress): readonly string[] =>
  isWildcard(address)
    ? Object.values(networkInterfaces()).flatMap((entries = []) => entries.map((entry) => entry.address))
    : []
