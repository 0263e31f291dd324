/** `osd pool get-quota`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { printBytes, printCount } from '#base/si-units.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed } from '#service/command/reply.ts'
import { formatWithSuffix } from '#service/osdmap/output.ts'
import { lookUpPool } from '../pool-name.ts'

export const poolGetQuota = serviceCommand({
  service: 'osdmap',
  signature: 'osd pool get-quota name=pool,type=CephPoolname ',
  help: 'obtain object or byte limits for pool',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const namedPool = lookUpPool(services.osdmap.map, command.args.pool)
    if (E.isLeft(namedPool)) return namedPool.left
    const { id, name, pool } = namedPool.right
    const stats = services.mgrstat.digest.poolSums.get(Number(id))
    if (stats === undefined) return failed(ERRNO.ENOENT, `no stats for pool '${name}'`)
    const { numObjects, numBytes } = stats.stats
    return formatWithSuffix(
      command,
      () => ({
        pool_name: name,
        pool_id: id,
        quota_max_objects: pool.quotaMaxObjects,
        current_num_objects: numObjects,
        quota_max_bytes: pool.quotaMaxBytes,
        current_num_bytes: numBytes,
      }),
      () =>
        `quotas for pool '${name}':\n  max objects: ` +
        (pool.quotaMaxObjects === 0n
          ? 'N/A'
          : `${printCount(pool.quotaMaxObjects)} objects  (current num objects: ${numObjects} objects)`) +
        '\n  max bytes  : ' +
        (pool.quotaMaxBytes === 0n
          ? 'N/A'
          : `${printBytes(pool.quotaMaxBytes)}  (current num bytes: ${numBytes} bytes)`) +
        '\n',
      '\n',
    )
  },
})
