/**
 * The daemons, pools and addresses of the cluster, as the status page shows them.
 *
 * Limits: each list has at most ROWS_MAX rows. OSDs are only counted here; osd-tree.ts lists them.
 */
import { type EntityAddrvec, printSockaddr } from '#ceph/codec/type/entity-addr.ts'
import { mdsStateName } from '#ceph/map/fs-map/mds-info.ts'
import { poolTypeName } from '#ceph/map/osd-map/constant.ts'
import type { ServiceStates } from '#service/contract.ts'
import type { ClusterView } from './page-data.ts'

const ROWS_MAX = 100

/** One item more than is shown, which tells that a list is cut. */
const first = <T>(items: Iterable<T>): readonly T[] => {
  const taken: T[] = []
  for (const item of items) if (taken.push(item) > ROWS_MAX) break
  return taken
}

const addressOf = ([addr]: EntityAddrvec): string => (addr === undefined ? '' : printSockaddr(addr))

/** The addresses in a value of `rgw_frontends`. Source: ceph doc/radosgw/frontends.rst. */
const frontendAddresses = (frontends = ''): string =>
  [...frontends.matchAll(/\b(ssl_)?(endpoint|port)=([^\s,]+)/g)]
    .map(([, ssl, kind, value = '']) => `http${ssl ? 's' : ''}://${kind === 'port' ? '*:' : ''}${value}`)
    .join(' ')

/** Gateways report to the manager. Without one, the monitors know only those that the configuration database names. */
const gateways = ({ mgrstat, config }: ServiceStates): ClusterView['daemons'] => {
  const reported = first(mgrstat.serviceMap.services.get('rgw')?.daemons ?? []).map(([id, { metadata }]) => ({
    name: `rgw.${metadata.get('id') ?? id}`,
    state: 'active',
    address: frontendAddresses(metadata.get('frontend_config#0')),
  }))
  const configured = config.map.byId.get('client.rgw')?.find(({ name }) => name === 'rgw_frontends')
  return reported.length > 0 || configured === undefined
    ? // A gateway that was restarted stays in the map for a minute.
      [...new Map(reported.map((row) => [`${row.name} ${row.address}`, row])).values()]
    : [{ name: 'rgw', state: 'configured', address: frontendAddresses(configured.value) }]
}

export const buildClusterView = (services: ServiceStates): ClusterView => {
  const [mgrmap, fsmap, osdmap] = [services.mgr.map, services.mdsmap.map, services.osdmap.map]
  const manager = { name: `mgr.${mgrmap.activeName}`, address: addressOf(mgrmap.activeAddrs) }
  const servers = first(fsmap.filesystems.values()).flatMap(({ mdsMap }) => first(mdsMap.mdsInfo.values()))
  const daemons = [
    ...(mgrmap.activeGid === 0n ? [] : [{ ...manager, state: mgrmap.available ? 'active' : 'starting' }]),
    ...first(mgrmap.services).map(([name, address]) => ({ name, state: 'module', address })),
    ...gateways(services),
    ...first(mgrmap.standbys.values()).map(({ name }) => ({
      name: `mgr.${name}`,
      state: 'standby',
      address: '',
    })),
    ...[...servers, ...first(fsmap.standbyDaemons.values())].map(({ name, state, addrs }) => ({
      name: `mds.${name}`,
      state: mdsStateName(state),
      address: addressOf(addrs),
    })),
  ]
  return {
    daemons: daemons.slice(0, ROWS_MAX),
    hasMoreDaemons: daemons.length > ROWS_MAX,
    poolCount: osdmap.pools.size,
    pools: first(osdmap.pools)
      .slice(0, ROWS_MAX)
      .map(([id, { type, size, pgNum, applicationMetadata }]) => ({
        name: osdmap.poolNames.get(id) ?? '',
        type: poolTypeName(type),
        size,
        pgs: pgNum,
        applications: [...applicationMetadata.keys()],
      })),
  }
}
