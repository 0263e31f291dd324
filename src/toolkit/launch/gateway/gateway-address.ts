/** Where a gateway listens, and the names under which its clients know it. */
import { isIP, isIPv6 } from 'node:net'
import { hostname as machineName, networkInterfaces } from 'node:os'
import { HOST } from '../local-cluster.ts'
import type { GatewayOptions } from './gateway-options.ts'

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

/** The bucket that the gateway finds in a host name; empty if it takes the bucket from the path. */
const bucketOfHost = (domains: readonly string[], host: string): string => {
  const lower = host.toLowerCase()
  const domain = domains.toSorted().find((one) => `.${lower}`.endsWith(`.${one.toLowerCase()}`))
  return domain === undefined ? host : host.slice(0, Math.max(0, host.length - domain.length - 1))
}

/** Why a request to one of the host names that the gateway offers would reach another bucket than it names. */
export const hostNameProblem = (options: GatewayAddress, buckets: readonly string[]): string | undefined => {
  const domains = gatewayDomains({ hostname: options.hostname })
  const hidden = domains.find((domain) => bucketOfHost(domains, domain) !== '')
  if (hidden !== undefined)
    return `with the host name ${options.hostname ?? ''}, the gateway would take ${hidden} for the bucket ${bucketOfHost(domains, hidden)}; choose another name`
  for (const bucket of buckets) {
    const host = domains
      .map((domain) => `${bucket}.${domain}`)
      .find((one) => bucketOfHost(domains, one) !== bucket)
    if (host !== undefined)
      return `the bucket ${bucket} needs another name: requests to ${host} would reach other buckets, because the gateway uses that host name itself`
  }
  return undefined
}

/** The addresses that a wildcard stands for at present. */
export const wildcardAddresses = ({ address = HOST }: GatewayAddress): readonly string[] =>
  isWildcard(address)
    ? Object.values(networkInterfaces()).flatMap((entries = []) => entries.map((entry) => entry.address))
    : []
