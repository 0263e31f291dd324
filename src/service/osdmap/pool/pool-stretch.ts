/** CRUSH rule and sizes of a pool in the arguments of `osd pool stretch set` and `unset`. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { type CrushMap, poolTypeOfRule } from '#ceph/map/crush/crush-map.ts'
import { POOL_TYPE } from '#ceph/map/osd-map/constant.ts'
import type { Pool } from '#ceph/map/osd-map/pool.ts'
import { failed } from '#service/command/reply.ts'
import type { CommandReply } from '#service/contract.ts'
import { ruleIdOfName } from '../crush/crush-rule-start.ts'

const SIZE_MAX = 10

interface StretchArgs {
  readonly crush_rule: string
  readonly size: number
  readonly min_size: number
}

export const readStretchArgs = (
  crush: CrushMap,
  { type, size: shards }: Pool,
  { crush_rule: name, size, min_size: minSize }: StretchArgs,
): E.Either<CommandReply, Pick<Pool, 'crushRule' | 'size' | 'minSize'>> => {
  const invalidArgs = (text: string) => E.left(failed(ERRNO.EINVAL, text))
  if (name === '') return invalidArgs('crush_rule must be provided')
  const crushRule = ruleIdOfName(crush, name)
  if (crushRule === undefined) return E.left(failed(ERRNO.ENOENT, `crush rule ${name} does not exist`))
  const rule = crush.rules[crushRule]
  if (rule === undefined || poolTypeOfRule(rule) !== type)
    return invalidArgs(`crush rule ${crushRule} type does not match pool`)
  if (size < 1 || size > SIZE_MAX) return invalidArgs(`pool size must be between 1 and ${SIZE_MAX}`)
  if (type === POOL_TYPE.erasure && size !== shards)
    return invalidArgs(`pool size must be ${shards}, the number of its shards`)
  return minSize < 1 || minSize > size
    ? invalidArgs(`pool min_size must be between 1 and size, which is set to ${size}`)
    : E.right({ crushRule, size, minSize })
}
