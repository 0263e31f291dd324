/** The osdmap changes of `mon disable_stretch_mode`. Source: ceph src/mon/OSDMonitor.cc OSDMonitor::try_disable_stretch_mode. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { CRUSH_ITEM_NONE, poolTypeOfRule } from '#ceph/map/crush/crush-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import { NO_STRETCH_MODE } from '#ceph/map/osd-map/osd-map.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { ruleIdOfName } from '../crush/crush-rule-start.ts'
import { nextPool, withInc, withPool } from '../pending.ts'
import { checkResizable, defaultMinSize, defaultReplicatedRule } from '../pool/pool-check.ts'
import type { OsdmapPending } from '../state.ts'

/**
 * Gives all pools the default size and the CRUSH rule `ruleName`, or the default rule if `ruleName` is empty.
 *
 * Differs (safe): A refused `mon disable_stretch_mode` changes nothing. When Ceph refuses the rule it has already reset some
 * pools, and commits them with the next osdmap.
 */
export const withStretchModeDisabled = (
  context: Context,
  pending: OsdmapPending,
  ruleName: string,
): E.Either<CommandReply, OsdmapPending> => {
  const { options } = context
  const { crush, pools, stretchMode } = context.services.osdmap.map
  const invalidArgs = (text: string) => E.left(failed(ERRNO.EINVAL, text))
  if (stretchMode.recovering !== 0)
    return E.left(failed(ERRNO.EBUSY, 'stretch mode is currently recovering and cannot be disabled'))
  const pendingWithoutStretch = withInc(pending, { changeStretchMode: true, newStretchMode: NO_STRETCH_MODE })
  if (pools.size === 0) return E.right(pendingWithoutStretch)
  const isDefault = ruleName === ''
  const crushRule = isDefault ? defaultReplicatedRule(context) : ruleIdOfName(crush, ruleName)
  if (crushRule === undefined)
    return invalidArgs(
      isDefault
        ? 'there is no default crush rule: specify a replicated rule'
        : `unrecognized crush rule ${ruleName}`,
    )
  const rule = crush.rules[crushRule]
  if (rule === undefined || poolTypeOfRule(rule) !== POOL_TYPE.replicated)
    return invalidArgs(`crush rule ${isDefault ? crushRule : ruleName} type does not match pool type`)
  if (!isDefault && [...pools.values()].some((pool) => pool.crushRule === crushRule))
    return invalidArgs("You can't disable stretch mode with the same crush rule you are using")
  const size = options.int('osd_pool_default_size')
  const poolSettings = {
    crushRule,
    size,
    minSize: defaultMinSize(options, size),
    peeringCrushBucketCount: 0,
    peeringCrushBucketTarget: 0,
    peeringCrushBucketBarrier: 0,
    peeringCrushMandatoryMember: CRUSH_ITEM_NONE,
  }
  const fixedSize = checkResizable(context.services.osdmap.map, poolSettings)
  if (fixedSize !== undefined) return E.left(fixedSize)
  return E.right(
    [...pools.keys()].reduce(
      (next, id) => withPool(next, id, { ...nextPool(context, next, id), ...poolSettings }),
      pendingWithoutStretch,
    ),
  )
}
