/** `osd tier cache-mode`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import { ERRNO } from '#ceph/errno.ts'
import { CACHE_MODES, cacheModeName, POOL_FLAG } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { withPool } from '#service/osdmap/pending.ts'
import type { NamedPool } from '#service/osdmap/pool/pool-name.ts'
import { cacheModeNumber, withPools } from '../tier.ts'

type Mode = (typeof CACHE_MODES)[number]

const REMOVED_MODES: ReadonlySet<string> = new Set<Mode>(['forward', 'readforward'])
const WELL_SUPPORTED_MODES: ReadonlySet<string> = new Set<Mode>(['writeback', 'none', 'proxy', 'readproxy'])

/** Mode → the modes that it can change to while there are dirty objects. Modes not listed can change to any. */
const DIRTY_TRANSITIONS: ReadonlyMap<string, readonly Mode[]> = new Map<Mode, readonly Mode[]>([
  ['readforward', ['writeback', 'proxy', 'readproxy']],
  ['readproxy', ['readproxy', 'writeback', 'proxy']],
  ['proxy', ['proxy', 'writeback', 'readproxy']],
  ['forward', ['writeback', 'proxy', 'readproxy']],
])

export const tierCacheMode = serviceCommand({
  service: 'osdmap',
  signature:
    'osd tier cache-mode name=pool,type=CephPoolname name=mode,type=CephChoices,strings=writeback|proxy|readproxy|readonly|none name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'specify the caching mode for cache tier <pool>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, command) => {
    const { pool, mode: modeName, yes_i_really_mean_it: isConfirmed = false } = command.args
    return withPools(context, request, [pool], (tier) => {
      const mode = cacheModeNumber(modeName)
      if (tier.pool.tierOf < 0n)
        return replied(request, failed(ERRNO.EINVAL, `pool '${tier.name}' is not a tier`))
      if (mode === undefined)
        return replied(request, failed(ERRNO.EINVAL, `'${modeName}' is not a valid cache mode`))
      const refusal = checkMode(modeName, isConfirmed)
      if (refusal !== undefined) return replied(request, refusal)
      const text = `set cache-mode for pool '${tier.name}' to ${modeName}`
      if (tier.pool.cacheMode === mode) return replied(request, done(text))
      const transitionError = checkTransition(context, tier, modeName)
      if (transitionError !== undefined) return replied(request, transitionError)
      const osdmap = withPool(pendings.osdmap, tier.id, {
        ...tier.pool,
        cacheMode: mode,
        flags: tier.pool.flags | POOL_FLAG.INCOMPLETE_CLONES,
      })
      const base = context.services.osdmap.map.pools.get(tier.pool.tierOf)
      const isOverlay = base?.readTier === tier.id || base?.writeTier === tier.id
      const warning =
        modeName === 'none' && isOverlay ? ' (WARNING: pool is still configured as read or write tier)' : ''
      return prepared(request, { osdmap }, done(text + warning))
    })
  },
})

const checkMode = (mode: string, isConfirmed: boolean): CommandReply | undefined => {
  if (REMOVED_MODES.has(mode)) return failed(ERRNO.EPERM, `'${mode}' is no longer a supported cache mode`)
  return WELL_SUPPORTED_MODES.has(mode) || isConfirmed
    ? undefined
    : failed(
        ERRNO.EPERM,
        `'${mode}' is not a well-supported cache mode and may corrupt your data.  ` +
          'pass --yes-i-really-mean-it to force.',
      )
}

const checkTransition = (
  context: Context,
  { id, name, pool }: NamedPool,
  to: string,
): CommandReply | undefined => {
  const from = cacheModeName(pool.cacheMode)
  if (from === 'writeback' && to !== 'proxy' && to !== 'readproxy')
    return failed(
      ERRNO.EINVAL,
      `unable to set cache-mode '${to}' on a '${from}' pool; only 'proxy','readproxy' allowed.`,
    )
  const allowed: readonly string[] | undefined = DIRTY_TRANSITIONS.get(from)
  const stats = context.services.mgrstat.digest.poolSums.get(Number(id))?.stats
  return allowed?.includes(to) === false && (stats?.numObjectsDirty ?? 0n) > 0n
    ? failed(ERRNO.EBUSY, `unable to set cache-mode '${to}' on pool '${name}': dirty objects found`)
    : undefined
}
