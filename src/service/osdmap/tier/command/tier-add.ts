/** `osd tier add`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { withPool } from '#service/osdmap/pending.ts'
import type { NamedPool } from '#service/osdmap/pool/pool-name.ts'
import { checkBecomeTier, tierAddedText, countObjects, withPools } from '../tier.ts'

const FORCE_FLAG = '--force-nonempty'

export const tierAdd = serviceCommand({
  service: 'osdmap',
  signature:
    'osd tier add name=pool,type=CephPoolname name=tierpool,type=CephPoolname name=force_nonempty,type=CephChoices,strings=--force-nonempty,req=false,until=16 name=force_nonempty,type=CephBool,req=false,since=17',
  help: 'add the tier <tierpool> (the second one) to base pool <pool> (the first one)',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool, tierpool, force_nonempty: force } }) =>
    withPools(context, request, [pool, tierpool], (base, tier) => {
      const earlyReply =
        checkBecomeTier(context.services.osdmap.map, pendings, base, tier) ??
        checkTierPool(context, tier, force === true)
      if (earlyReply !== undefined) return replied(request, earlyReply)
      const { osdmap } = pendings
      const nextPending = withPool(
        withPool(osdmap, base.id, {
          ...base.pool,
          tiers: new Set([...base.pool.tiers, tier.id]),
          snapEpoch: osdmap.inc.epoch,
        }),
        tier.id,
        { ...tier.pool, tierOf: base.id },
      )
      return prepared(request, { osdmap: nextPending }, done(tierAddedText(base, tier)))
    }),
})

const checkTierPool = (
  context: Context,
  { id, name, pool }: NamedPool,
  force: boolean,
): CommandReply | undefined => {
  if (countObjects(context, id) !== 0n && !force)
    return failed(ERRNO.ENOTEMPTY, `tier pool '${name}' is not empty; ${FORCE_FLAG} to force`)
  if (pool.type === POOL_TYPE.erasure)
    return failed(ERRNO.ENOTSUP, `tier pool '${name}' is an ec pool, which cannot be a tier`)
  const hasSnaps = pool.removedSnaps.length > 0 || pool.snaps.size > 0
  return hasSnaps && !(force && context.options.bool('mon_debug_unsafe_allow_tier_with_nonempty_snaps'))
    ? failed(
        ERRNO.ENOTEMPTY,
        `tier pool '${name}' has snapshot state; it cannot be added as a tier without breaking the pool`,
      )
    : undefined
}
