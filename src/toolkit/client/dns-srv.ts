/**
 * Finds monitors by DNS SRV records. `mon_dns_srv_name` is `SERVICE` or `SERVICE_DOMAIN`, and stands for `_SERVICE._tcp.DOMAIN`.
 *
 * Source: ceph src/mon/MonMap.cc MonMap::init_with_dns_srv, src/common/dns_resolve.cc DNSResolver::resolve_srv_hosts; resolv.conf(5).
 */
import * as E from 'fp-ts/lib/Either.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { promises as dns, type SrvRecord } from 'node:dns'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { monInfo } from '#ceph/map/mon-map/edit.ts'
import { MON_PORT, type MonInfo } from '#ceph/map/mon-map/mon-map.ts'
import { monAddrs } from '#daemon/conf/initial-monmap.ts'
import { trySystemCall } from '#io/os/system-error.ts'

/** The resolver's search list, which Node.js does not apply to SRV queries. */
export const searchDomains = (
  resolvConf: string,
  localDomain: string | undefined,
  host: string,
): readonly string[] => {
  const configured = [...resolvConf.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1)?.[1]
  const list = localDomain ?? configured ?? host.split('.').slice(1).join('.')
  return list.split(/\s+/).filter((domain) => domain !== '' && domain !== '.')
}

const systemSearchDomains = (): readonly string[] => {
  const file = trySystemCall(() => readFileSync('/etc/resolv.conf', 'utf8'))
  return searchDomains(E.isRight(file) ? file.right : '', process.env['LOCALDOMAIN'], hostname())
}

const monitorsOfRecord = async (
  { name, port, priority, weight }: SrvRecord,
  prefersIpv6: boolean,
): Promise<readonly MonInfo[]> => {
  const [first, second] = prefersIpv6 ? [dns.resolve6, dns.resolve4] : [dns.resolve4, dns.resolve6]
  const ips = await first(name).catch(() => second(name))
  // Many zones list only the port of msgr v1, even for monitors without that protocol. Port 0 stands for both standard ports.
  const addrs = ips.map((ip) => monAddrs(entityAddr('any', ip, port === MON_PORT.legacy ? 0 : port)))
  return addrs.map((publicAddrs) => ({ ...monInfo(name, publicAddrs), priority, weight }))
}

/** Returns at least one monitor. Records whose host has no address are skipped. Errors: the queries that have failed. */
export const findMonitorsBySrv = async (
  srvName: string,
  domains = systemSearchDomains(),
  prefersIpv6 = false,
): Promise<E.Either<string, readonly MonInfo[]>> => {
  const [service = ''] = srvName.split('_', 1)
  const domain = srvName.slice(service.length + 1)
  if (service === '') return E.left('mon_dns_srv_name names no service')
  const name = `_${service}._tcp${domain === '' ? '' : `.${domain}`}`
  const searched = domains.map((suffix) => `${name}.${suffix}`)
  const failures: string[] = []
  const attempt = async <A>(query: Promise<readonly A[]>): Promise<readonly A[]> => {
    const result = await TE.tryCatch(() => query, E.toError)()
    if (E.isRight(result)) return result.right
    failures.push(result.left.message)
    return []
  }
  for (const candidate of domain === '' ? [...searched, name] : [name, ...searched]) {
    const records = await attempt(dns.resolveSrv(candidate))
    const monitors = (
      await Promise.all(records.map((record) => attempt(monitorsOfRecord(record, prefersIpv6))))
    ).flat()
    if (monitors.length > 0) return E.right(monitors)
    // The records of a later domain would be those of another cluster.
    if (records.length > 0) break
  }
  return E.left(failures.join('; '))
}
