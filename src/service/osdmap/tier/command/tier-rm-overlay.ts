/** `osd tier rm-overlay`, `remove-overlay`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { COMMAND_FLAG } from '#ceph/codec/type/mon-command.ts'
import { withOpsResent } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, prepared } from '#service/command/reply.ts'
import { nextPool, withPool } from '#service/osdmap/pending.ts'
import { checkRemoveTier, withPools } from '../tier.ts'

export const tierRmOverlay = serviceCommand({
  service: 'osdmap',
  signature: 'osd tier rm-overlay name=pool,type=CephPoolname ',
  help: 'remove the overlay pool for base pool <pool>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name } }) =>
    withPools(context, request, [name], (base) => {
      const text = `there is now (or already was) no overlay for '${base.name}'`
      if (base.pool.readTier < 0n) return replied(request, done(text))
      const refusal = checkRemoveTier(pendings, base, undefined)
      if (refusal !== undefined) return replied(request, refusal)
      const { epoch } = pendings.osdmap.inc
      const { pool } = base
      const tiers = new Set([pool.readTier, pool.writeTier].filter((id) => id >= 0n))
      const withTiers = [...tiers].reduce(
        (pending, id) => withPool(pending, id, withOpsResent(nextPool(context, pending, id), epoch)),
        pendings.osdmap,
      )
      const osdmap = withPool(withTiers, base.id, {
        ...withOpsResent(pool, epoch),
        readTier: -1n,
        writeTier: -1n,
      })
      return prepared(request, { osdmap }, done(text))
    }),
})

export const tierRemoveOverlay = {
  ...tierRmOverlay,
  signature: 'osd tier remove-overlay name=pool,type=CephPoolname ',
  help: 'remove the overlay pool for base pool <pool>',
  flags: COMMAND_FLAG.deprecated,
}
