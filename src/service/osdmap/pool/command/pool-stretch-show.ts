/** `osd pool stretch show`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { isStretchPool } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { failed, formatted } from '#service/command/reply.ts'
import { lookUpPool } from '../pool-name.ts'

export const poolStretchShow = serviceCommand({
  service: 'osdmap',
  since: RELEASE.squid,
  signature: 'osd pool stretch show name=pool,type=CephPoolname',
  help: 'show all the stretch related information for the pool',
  module: 'osd',
  perms: 'r',
  query: ({ services }, _request, command) => {
    const { map } = services.osdmap
    const namedPool = lookUpPool(map, command.args.pool)
    if (E.isLeft(namedPool)) return namedPool.left
    const { id, name, pool } = namedPool.right
    if (!isStretchPool(pool)) return failed(ERRNO.ENOENT, `${name}  is not a stretch pool.`)
    const fields = new Map<string, string | number | bigint | boolean>([
      ['pool', name],
      ['pool_id', id],
      ['is_stretch_pool', true],
      ['peering_crush_bucket_count', pool.peeringCrushBucketCount],
      ['peering_crush_bucket_target', pool.peeringCrushBucketTarget],
      ['peering_crush_bucket_barrier', map.crush.typeNames.get(pool.peeringCrushBucketBarrier) ?? ''],
      ['crush_rule', map.crush.ruleNames.get(pool.crushRule) ?? ''],
      ['size', pool.size],
      ['min_size', pool.minSize],
    ])
    return formatted(
      command,
      () => fields,
      () => [...fields].map(([key, value]) => `${key}: ${value === true ? 1 : value}\n`).join(''),
    )
  },
})
