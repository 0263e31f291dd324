/** `osd tier set-overlay`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { withOpsResent } from '#ceph/map/osd-map/pool.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'
import { withPool } from '#service/osdmap/pending.ts'
import type { NamedPool } from '#service/osdmap/pool/pool-name.ts'
import { withPools } from '../tier.ts'

export const tierSetOverlay = serviceCommand({
  service: 'osdmap',
  signature: 'osd tier set-overlay name=pool,type=CephPoolname name=overlaypool,type=CephPoolname',
  help: 'set the overlay pool for base pool <pool> to be <overlaypool>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool, overlaypool } }) =>
    withPools(context, request, [pool, overlaypool], (base, overlay) => {
      const nameOf = (id: bigint): string => context.services.osdmap.map.poolNames.get(id) ?? '<unknown>'
      const text = `overlay for '${base.name}' is now (or already was) '${overlay.name}'`
      const earlyReply = overlayReply(base, overlay, text, nameOf)
      if (earlyReply !== undefined) return replied(request, earlyReply)
      const { osdmap } = pendings
      const { epoch } = osdmap.inc
      const withBase = withPool(osdmap, base.id, {
        ...withOpsResent(base.pool, epoch),
        readTier: overlay.id,
        writeTier: overlay.id,
      })
      const nextPending = withPool(withBase, overlay.id, withOpsResent(overlay.pool, epoch))
      const warning = overlay.pool.cacheMode === 0 ? ' (WARNING: overlay pool cache_mode is still NONE)' : ''
      return prepared(request, { osdmap: nextPending }, done(text + warning))
    }),
})

const overlayReply = (
  base: NamedPool,
  overlay: NamedPool,
  text: string,
  nameOf: (id: bigint) => string,
): CommandReply | undefined => {
  const { tiers, readTier } = base.pool
  if (!tiers.has(overlay.id))
    return failed(ERRNO.EINVAL, `tier pool '${overlay.name}' is not a tier of '${base.name}'`)
  if (readTier === overlay.id) return done(text)
  return readTier >= 0n
    ? failed(
        ERRNO.EINVAL,
        `pool '${base.name}' has overlay '${nameOf(readTier)}'; please remove-overlay first`,
      )
    : undefined
}
