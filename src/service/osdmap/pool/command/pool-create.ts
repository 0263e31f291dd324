/** `osd pool create`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { poolTypeName } from '#ceph/map/osd-map/constant.ts'
import { serviceCommand, type CommandUpdate } from '#service/command/command.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Context, Request, ServicePendings } from '#service/contract.ts'
import { ensureDefaultProfile, profileNameOf } from '#service/osdmap/erasure/default-profile.ts'
import { computeErasureSettings } from '#service/osdmap/erasure/erasure-pool.ts'
import {
  type NewPoolRequest,
  checkRuleExists,
  resolvePgCounts,
  planErasure,
  planNewPool,
  requestedPoolType,
  withNewPool,
} from '../new-pool.ts'
import { lookUpPool, checkReservedName } from '../pool-name.ts'
import { withDefaultEcOptimizations } from '../pool-setter.ts'

// Differs (accepts): `osd pool create` ignores the field `fast_read`, which Ceph reads although its signature lacks it; use
// `osd pool set`. It always stores `pg_num_max`, which Ceph 20 drops while require_osd_release is before quincy.
export const poolCreate = serviceCommand({
  service: 'osdmap',
  signature:
    'osd pool create name=pool,type=CephPoolname name=pg_num,type=CephInt,range=0,req=false name=pgp_num,type=CephInt,range=0,req=false name=pool_type,type=CephChoices,strings=replicated|erasure,req=false name=erasure_code_profile,type=CephString,req=false,goodchars=[A-Za-z0-9-_.] name=rule,type=CephString,req=false name=expected_num_objects,type=CephInt,range=0,req=false name=size,type=CephInt,range=0,req=false name=pg_num_min,type=CephInt,range=0,req=false name=pg_num_max,type=CephInt,range=0,req=false name=autoscale_mode,type=CephChoices,strings=on|off|warn,req=false name=bulk,type=CephBool,req=false name=target_size_bytes,type=CephInt,range=0,req=false name=target_size_ratio,type=CephFloat,range=0.0,req=false name=yes_i_really_mean_it,type=CephBool,req=false,since=18',
  help: 'create pool',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args }) => {
    const { pool: name, yes_i_really_mean_it: isConfirmed } = args
    const reservedNameResult = checkReservedName(context.release, name, isConfirmed)
    if (reservedNameResult !== undefined) return replied(request, reservedNameResult)
    const typeName = requestedPoolType(context, args)
    const existing = lookUpPool(context.services.osdmap.map, name)
    if (E.isRight(existing))
      return replied(
        request,
        poolTypeName(existing.right.pool.type) === typeName
          ? done(`pool '${name}' already exists`)
          : failed(ERRNO.EINVAL, `pool '${name}' cannot change to type ${typeName}`),
      )
    if (typeName === 'erasure') return createErasure(context, pendings, request, args)
    const pool = planNewPool(context, args)
    if (E.isLeft(pool)) return pool
    const osdmap = withNewPool(pendings.osdmap, context, name, pool.right)
    return prepared(request, { osdmap }, done(`pool '${name}' created`))
  },
})

/** Creates an erasure-coded pool. If the default profile or the pool's CRUSH rule does not exist, it is created and committed first. */
const createErasure = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  args: NewPoolRequest,
): CommandUpdate => {
  const profileProposal = ensureDefaultProfile(
    context,
    pendings.osdmap,
    profileNameOf(args.erasure_code_profile),
  )
  if (E.isLeft(profileProposal)) return profileProposal
  if (profileProposal.right !== undefined) return profileProposal.right
  const counts = checkRuleExists(context, args.rule) ?? resolvePgCounts(context, args)
  if (E.isLeft(counts)) return counts
  const settings = computeErasureSettings(context, pendings, args)
  if (E.isLeft(settings)) {
    const { left } = settings
    return 'first' in left
      ? { _tag: 'RetryAfterCommit', pendings: { osdmap: left.first } }
      : replied(request, left)
  }
  const pool = E.flatMap(planErasure(context, args, counts.right, settings.right), (planned) =>
    withDefaultEcOptimizations(planned, context),
  )
  if (E.isLeft(pool)) return pool
  const osdmap = withNewPool(pendings.osdmap, context, args.pool, pool.right)
  return prepared(request, { osdmap }, done(`pool '${args.pool}' created`))
}
