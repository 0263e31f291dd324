/**
 * CRUSH rule and sizes of a pool in the arguments of `osd pool stretch set` and `unset`.
 *
 * Differs (refuses): `osd pool stretch set` and `unset` refuse the sizes that `osd pool set` refuses, and are refused in stretch mode, where
 * every pool must span both sites.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { ERRNO } from '#ceph/errno.ts'
import { poolTypeOfRule } from '#ceph/map/crush/crush-map.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply, Context } from '#service/contract.ts'
import { ruleIdOfName } from '../crush/crush-rule-start.ts'
import { checkRuleFits } from './pool-check.ts'
import { setMinSize, setSize } from './pool-setter.ts'
import { type PoolChange, refuse, refuseInvalid } from './pool-variable.ts'

interface StretchArgs {
  readonly crush_rule: string
  readonly size: number
  readonly min_size: number
  readonly yes_i_really_mean_it?: boolean | undefined
}

export const refusalInStretchMode = ({ stretchMode }: OsdMap): CommandReply | undefined =>
  stretchMode.enabled
    ? failed(
        ERRNO.EINVAL,
        'in stretch mode, all pools span both sites; run ceph mon disable_stretch_mode first',
      )
    : undefined

/** Returns the pool with that rule and those sizes. Only a size that changes must pass the guards of `osd pool set`. */
export const withStretchArgs = (
  context: Context,
  poolId: bigint,
  pool: Pool,
  args: StretchArgs,
): PoolChange => {
  const { crush_rule: name, size, min_size: minSize, yes_i_really_mean_it: sure = false } = args
  const { crush } = context.services.osdmap.map
  if (name === '') return refuseInvalid('crush_rule must be provided')
  const crushRule = ruleIdOfName(crush, name)
  if (crushRule === undefined) return refuse(ERRNO.ENOENT, `crush rule ${name} does not exist`)
  const rule = crush.rules[crushRule]
  if (rule === undefined || poolTypeOfRule(rule) !== pool.type)
    return refuseInvalid(`crush rule ${crushRule} type does not match pool`)
  const inputOf = (n: number) => ({ context, poolId, sure, text: String(n), integer: E.right(BigInt(n)) })
  const withRule = { ...pool, crushRule }
  return pipe(
    size === pool.size ? E.right(withRule) : setSize(withRule, inputOf(size)),
    E.flatMap((next) => (minSize === next.minSize ? E.right(next) : setMinSize(next, inputOf(minSize)))),
    E.flatMap((next) => {
      const refusal = checkRuleFits(context, crushRule, pool.type, size)
      return refusal === undefined ? E.right(next) : E.left(refusal)
    }),
  )
}
