/** `osd erasure-code-profile rm`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { POOL_SUMMARIES } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import { withInc } from '#service/osdmap/pending.ts'
import { trashNote } from '#service/osdmap/pool/trash.ts'

const poolCounts = POOL_SUMMARIES.sums(({ type, erasureCodeProfile }) => [
  erasureCodeProfile,
  Number(type === POOL_TYPE.erasure),
])

export const poolsUsingProfile = (pools: ReadonlyMap<bigint, Pool>, profile: string): readonly bigint[] =>
  (poolCounts(pools).has(profile) ? [...pools] : [])
    .filter(
      ([, { type, erasureCodeProfile }]) => type === POOL_TYPE.erasure && erasureCodeProfile === profile,
    )
    .map(([id]) => id)

export const erasureCodeProfileRm = serviceCommand({
  service: 'osdmap',
  signature: 'osd erasure-code-profile rm name=name,type=CephString,goodchars=[A-Za-z0-9-_.]',
  help: 'remove erasure code profile <name>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { name } }) => {
    const { map } = context.services.osdmap
    const users = poolsUsingProfile(map.pools, name)
    const poolNames = users.map((id) => map.poolNames.get(id) ?? '')
    if (poolNames.length > 0)
      return replied(
        request,
        failed(
          ERRNO.EBUSY,
          `${poolNames.join(' ')} pool(s) are using the erasure code profile '${name}'${trashNote(map, users)}`,
        ),
      )
    if (!map.erasureCodeProfiles.has(name))
      return replied(request, done(`erasure-code-profile ${name} does not exist`))
    const osdmap = withInc(pendings.osdmap, { oldErasureCodeProfiles: [name] })
    return prepared(request, { osdmap }, done())
  },
})
