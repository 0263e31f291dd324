/** `osd pool ls [detail]`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command, src/osd/OSDMap.cc print_pools. */
import { byBigint, sortedEntries } from '#base/ordered.ts'
import { printPools } from '#ceph/map/osd-map/dump-plain.ts'
import { poolJson } from '#ceph/map/osd-map/dump-pool.ts'
import { readBalances } from '#ceph/map/osd-map/read-balance.ts'
import { serviceCommand } from '#service/command/command.ts'
import { formatted } from '#service/command/reply.ts'

export const poolLs = serviceCommand({
  service: 'osdmap',
  signature: 'osd pool ls name=detail,type=CephChoices,strings=detail,req=false',
  help: 'list pools',
  module: 'osd',
  perms: 'r',
  query: ({ services, release }, _request, command) => {
    const { map } = services.osdmap
    const isDetailed = command.args.detail === 'detail'
    const pools = sortedEntries(map.pools, byBigint).map(
      ([id, pool]) => [id, map.poolNames.get(id) ?? '<unknown>', pool] as const,
    )
    return formatted(
      command,
      () =>
        pools.map(([id, name, pool]) =>
          isDetailed
            ? { pool_id: id, pool_name: name, ...poolJson(pool, release, readBalances(map, release).get(id)) }
            : name,
        ),
      () => (isDetailed ? `${printPools(map, release)}\n` : pools.map(([, name]) => `${name}\n`).join('')),
    )
  },
})
