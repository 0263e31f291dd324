/** `osd crush weight-set create <pool> <flat|positional>`: positional sets have a weight for each replica position. */
import * as E from 'fp-ts/lib/Either.js'
import { RELEASE, releaseName } from '#ceph/codec/type/release.ts'
import { ERRNO } from '#ceph/errno.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import { crushDraft } from '../crush-change.ts'
import { checkWeightSetSupport, resolveWeightSetPool, proposeWeightSet } from '../weight-set.ts'

// Differs (safe): CRUSH buckets can be changed safely while weight sets exist; Ceph's monitor can abort on such a change.
export const crushWeightSetCreate = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush weight-set create name=pool,type=CephPoolname name=mode,type=CephChoices,strings=flat|positional',
  help: 'create a weight-set for a given pool',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { pool: name, mode } }) => {
    const { map } = context.services.osdmap
    const draft = crushDraft(context, pendings)
    const refusal = checkWeightSetSupport(draft)
    if (refusal !== undefined) return replied(request, refusal)
    const minClientRelease = map.requireMinCompatClient
    if (minClientRelease !== RELEASE.unknown && minClientRelease < RELEASE.luminous)
      return replied(
        request,
        failed(
          ERRNO.EPERM,
          `require_min_compat_client ${releaseName(minClientRelease)} < luminous, which is required for per-pool weight-sets. ` +
            "Try 'ceph osd set-require-min-compat-client luminous' before using the new interface",
        ),
      )
    const pool = resolveWeightSetPool(context, name)
    if (E.isLeft(pool)) return pool
    if (mode !== 'flat' && mode !== 'positional')
      return replied(request, failed(ERRNO.EINVAL, `unrecognized weight-set mode '${mode}'`))
    return proposeWeightSet(request, pendings, draft, {
      set: pool.right,
      positions: mode === 'flat' ? 1 : (map.pools.get(pool.right)?.size ?? 1),
      exists: `weight-set for pool '${name}' already created`,
    })
  },
})
