/**
 * Pool settings that follow from an erasure code profile.
 * Source: ceph src/mon/OSDMonitor.cc prepare_pool_size, prepare_pool_stripe_width.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parseSize } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, ServicePendings, Context } from '#service/contract.ts'
import type { NewPoolRequest } from '../pool/new-pool.ts'
import { poolsWithRule, trashNote } from '../pool/trash.ts'
import type { OsdmapPending } from '../state.ts'
import { DEFAULT_PROFILE, profileNameOf } from './default-profile.ts'
import { supportsOptimizations } from './erasure-code.ts'
import { loadCommittedErasureCode, ensureErasureRule } from './erasure-rule.ts'
import type { Profile } from './profile-reader.ts'

export interface ErasurePoolSettings {
  readonly profileName: string
  readonly crushRule: number
  readonly size: number
  readonly minSize: number
  readonly stripeWidth: number
}

const U32_MAX = 0xffffffff

const STRIPE_UNIT_BYTES = { plain: 4096, optimized: 16_384 }

const defaultStripeUnit = ({ options, release }: Context, profile: Profile): number => {
  const configured = options.int('osd_pool_erasure_code_stripe_unit')
  if (configured !== 0 || release < SINCE.automaticStripeUnit) return configured
  const isOptimized = options.bool('osd_pool_default_flag_ec_optimizations') && supportsOptimizations(profile)
  return isOptimized ? STRIPE_UNIT_BYTES.optimized : STRIPE_UNIT_BYTES.plain
}

/** Returns the pool's settings, an error reply, or `first`: a change that creates the pool's CRUSH rule and must be committed first. */
export const computeErasureSettings = (
  context: Context,
  pendings: ServicePendings,
  { pool, erasure_code_profile: requestedProfile, rule = '' }: NewPoolRequest,
): E.Either<CommandReply | { readonly first: OsdmapPending }, ErasurePoolSettings> => {
  const profileName = profileNameOf(requestedProfile)
  const ruleName = rule !== '' ? rule : profileName === DEFAULT_PROFILE ? 'erasure-code' : pool
  const ruleResult = ensureErasureRule(context, pendings, ruleName, profileName)
  if (E.isLeft(ruleResult)) return ruleResult
  if (ruleResult.right.existed !== 'committed') return E.left({ first: ruleResult.right.osdmap })
  const { map } = context.services.osdmap
  // The rule has kept its name if its pool went into the trash in an older release.
  const note = trashNote(map, poolsWithRule(map, ruleResult.right.id))
  if (note !== '' && rule === '' && context.release >= SINCE.ruleRemovedWithPool)
    return E.left(
      failed(ERRNO.EEXIST, `crush rule ${ruleName} exists, and may not fit profile ${profileName}${note}`),
    )
  if (map.stretchMode.enabled)
    return E.left(failed(ERRNO.EINVAL, 'prepare_pool_size: we are in stretch mode; cannot create EC pools!'))
  const erasureCode = loadCommittedErasureCode(context, profileName)
  if (E.isLeft(erasureCode)) return erasureCode
  const { profile, dataChunks, codingChunks, chunkBytes } = erasureCode.right
  // Differs (safe): `osd pool create` refuses an erasure-coded pool whose profile has no coding chunks; Ceph crashes.
  if (codingChunks < 1) return E.left(failed(ERRNO.EINVAL, `profile ${profileName} has no coding chunks`))
  const stripeUnitText = profile.get('stripe_unit')
  const unit = stripeUnitText === undefined ? undefined : parseSize(stripeUnitText)
  const unitBytes =
    unit !== undefined && E.isRight(unit) ? Number(unit.right) : defaultStripeUnit(context, profile)
  const stripeWidth = dataChunks * chunkBytes(unitBytes * dataChunks)
  if (!(stripeWidth >= 0 && stripeWidth <= U32_MAX))
    return E.left(failed(ERRNO.EINVAL, `stripe width ${stripeWidth} is not between 0 and ${U32_MAX}`))
  return E.right({
    profileName,
    crushRule: ruleResult.right.id,
    size: dataChunks + codingChunks,
    minSize: dataChunks + Math.min(1, codingChunks - 1),
    stripeWidth,
  })
}
