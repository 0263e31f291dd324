/**
 * Custom validators for the options that need more than a check of type and limits.
 *
 * Differs (safe): a name that is repeated in `rbd_default_features` or `rbd_qos_exclude_ops` counts once; Ceph adds its bit twice, which
 *          selects another feature.
 * Differs (output): when `injectargs` replaces an invalid RBD pool name by the default, Ceph's reply contains "Parse error"; this monitor's
 * does not.
 * Source: ceph src/common/options/rbd.yaml.in (validator); src/librbd/Features.cc; src/librbd/io/IoOperations.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parseSi } from './parse-number.ts'

interface ValidationResult {
  /** The normalized value; for an invalid text, only its valid part. */
  readonly text: string
  /** Ceph's message for an invalid text, which may be empty. */
  readonly error?: string
}

const NUMBER = /^[+-]?\d+$/

/**
 * Validates a bit mask, given as a number or as a list of `names`, which are in bit order. A number may have only the bits of `settableBits`.
 * An empty text means `emptyMask`.
 */
const bitMaskValidator =
  (names: string, settableBits: bigint, emptyMask: bigint) =>
  (rawText: string): ValidationResult => {
    const text = rawText.trim()
    const result = (mask: bigint, isValid: boolean): ValidationResult => ({
      text: String(mask),
      ...(isValid ? {} : { error: '' }),
    })
    if (text === '') return result(emptyMask, true)
    if (NUMBER.test(text)) return result(BigInt(text) & settableBits, (BigInt(text) & ~settableBits) === 0n)
    const bits = text.split(',').map((name) => names.split(' ').indexOf(name.trim()))
    const mask = bits.reduce((sum, bit) => (bit < 0 ? sum : sum | (1n << BigInt(bit))), 0n)
    return result(mask, !bits.includes(-1))
  }

const poolNameValidator =
  (fallback: string) =>
  (text: string): ValidationResult => ({ text: /^[^@/]+$/.test(text) ? text : fallback })

const validatePowerOfTwo = (text: string): ValidationResult => {
  const number = parseSi(text, false)
  if (E.isLeft(number)) return { text, error: number.left }
  const isPower = number.right > 0n && (number.right & (number.right - 1n)) === 0n
  return isPower ? { text } : { text, error: 'value must be a power of two' }
}

const RBD_FEATURE_NAMES =
  'layering striping exclusive-lock object-map fast-diff deep-flatten journaling data-pool operations migrating non-primary dirty-cache'

export const OPTION_RULES: ReadonlyMap<string, (text: string) => ValidationResult> = new Map([
  ['rbd_default_features', bitMaskValidator(RBD_FEATURE_NAMES, 0xffn, 61n)],
  ['rbd_qos_exclude_ops', bitMaskValidator('read write discard write_same compare_and_write', 0x1fn, 0n)],
  ['rbd_default_pool', poolNameValidator('rbd')],
  ['rbd_default_data_pool', poolNameValidator('')],
  ['rbd_discard_granularity_bytes', validatePowerOfTwo],
])
