/** Checks that the numbers in an edited CRUSH map fit their encoded fields; see codec.ts. */
import type { CrushMap } from './crush-map.ts'

const [U8_MAX, U16_MAX, I32_MAX] = [0xff, 0xffff, 0x7fff_ffff]

const rangeError = (subject: string, number: number, min: number, max: number): string | undefined =>
  number < min || number > max
    ? `a crush map cannot have ${subject} ${number}; the range is ${min} to ${max}`
    : undefined

/**
 * Returns the reason why the map cannot be encoded, or undefined if it can. This is checked early because the map is encoded only when
 * it is proposed, and a failure at that point would also affect the proposal's other changes.
 */
export const findEncodingError = ({
  buckets,
  rules,
  maxDevices,
}: Pick<CrushMap, 'buckets' | 'rules' | 'maxDevices'>): string | undefined => {
  let reason = rangeError('the device', maxDevices - 1, -1, I32_MAX - 1)
  for (const bucket of buckets) reason ??= rangeError('a bucket of type', bucket?.type ?? 0, 0, U16_MAX)
  for (const rule of rules) {
    if (rule === undefined) continue
    reason ??=
      rangeError('the rule', rule.ruleset, 0, U8_MAX) ??
      rangeError('a rule for size', rule.maxSize, 0, U8_MAX)
    for (const { arg1 } of rule.steps)
      reason ??= rangeError('a rule step with the number', arg1, -I32_MAX - 1, I32_MAX)
  }
  return reason
}
