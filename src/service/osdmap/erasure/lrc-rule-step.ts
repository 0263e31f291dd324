/**
 * Parses the `crush-steps` field of an lrc profile: `[["choose", "rack", 2], ["chooseleaf", "host", 4]]`.
 *
 * Source: ceph src/erasure-code/lrc/ErasureCodeLrc.cc parse_rule, parse_rule_step.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { CommandReply } from '#service/contract.ts'
import type { RuleStep } from './erasure-code.ts'
import { LRC_ERROR } from './lrc-error.ts'
import { parseArrayField } from './lrc-layer.ts'
import type { ProfileReader } from './profile-reader.ts'
import { isArray, type SpiritJson, spiritType, writeSpiritJson } from './spirit-json.ts'

/** Returns the steps that the profile specifies, or `defaultSteps` if it has none. */
export const parseRuleSteps = (
  reader: ProfileReader,
  defaultSteps: readonly RuleStep[],
): E.Either<CommandReply, readonly RuleStep[]> => {
  const text = reader.profile.get('crush-steps')
  if (text === undefined) return E.right(defaultSteps)
  const list = parseArrayField(reader, 'crush-steps', text)
  if (E.isLeft(list)) return list
  const steps: RuleStep[] = []
  for (const [position, entry] of list.right.entries()) {
    if (!isArray(entry)) {
      reader.addErrors(
        `element of the array ${text} must be a JSON array but ${writeSpiritJson(entry)} ` +
          `at position ${position} is of type ${spiritType(entry)} instead`,
      )
      return reader.failure(LRC_ERROR.ARRAY)
    }
    const step = parseRuleStep(reader, text, entry)
    if (E.isLeft(step)) return step
    steps.push(step.right)
  }
  return E.right(steps)
}

const STEP_ELEMENTS = [
  { type: 'string', name: 'string', errno: LRC_ERROR.RULE_OP },
  { type: 'string', name: 'string', errno: LRC_ERROR.RULE_TYPE },
  { type: 'bigint', name: 'int', errno: LRC_ERROR.RULE_N },
] as const

const parseRuleStep = (
  reader: ProfileReader,
  text: string,
  entry: readonly SpiritJson[],
): E.Either<CommandReply, RuleStep> => {
  for (const [i, { type, name, errno }] of STEP_ELEMENTS.entries()) {
    const value = entry[i]
    if (value === undefined || typeof value === type) continue
    reader.addErrors(
      `element ${i} of the array ${writeSpiritJson(entry)} found in ${text} must be a JSON ${name} ` +
        `but is of type ${spiritType(value)} instead`,
    )
    return reader.failure(errno)
  }
  const [op, type, count] = entry
  return E.right({
    isLeaf: op === 'chooseleaf',
    type: typeof type === 'string' ? type : '',
    count: typeof count === 'bigint' ? Number(BigInt.asIntN(32, count)) : 0,
  })
}
