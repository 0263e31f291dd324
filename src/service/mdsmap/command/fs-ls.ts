/** `fs ls`. Source: ceph src/mon/MDSMonitor.cc MDSMonitor::preprocess_command. */
import { serviceCommand } from '#service/command/command.ts'
import { formatted, streamed } from '#service/command/reply.ts'
import { visibleFsMap } from '../fs-access.ts'

export const fsLs = serviceCommand({
  service: 'mdsmap',
  signature: 'fs ls ',
  help: 'list filesystems',
  module: 'fs',
  perms: 'r',
  query: ({ services }, { session }, command) => {
    const maps = [...visibleFsMap(services.mdsmap.map, session).filesystems.values()].map((fs) => fs.mdsMap)
    const nameOf = (pool: bigint): string => services.osdmap.map.poolNames.get(pool) ?? ''
    const print = (): string =>
      maps
        .map(
          ({ fsName, metadataPool, dataPools }) =>
            `name: ${fsName}, metadata pool: ${nameOf(metadataPool)}, ` +
            `data pools: [${dataPools.map((pool) => `${nameOf(pool)} `).join('')}]\n`,
        )
        .join('')
    return streamed(
      formatted(
        command,
        () =>
          maps.map(({ fsName, metadataPool, dataPools }) => ({
            name: fsName,
            metadata_pool: nameOf(metadataPool),
            metadata_pool_id: metadataPool,
            data_pool_ids: dataPools,
            data_pools: dataPools.map(nameOf),
          })),
        () => (maps.length === 0 ? 'No filesystems enabled\n' : print()),
      ),
    )
  },
})
