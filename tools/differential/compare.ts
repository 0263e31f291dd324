/** Compares the structured output of two clusters, except for what mask.ts lists. */
import { BACKPORTED_FIELD, EPOCH_FIELD, VOLATILE_FIELD, VOLATILE_TEXT } from './mask.ts'

/** Ceph writes numbers that JSON lacks. */
export const parseJson = (text: string): unknown => JSON.parse(text.replace(/":-?(inf|nan)\b/g, '":null'))

export interface Mismatch {
  /** Such as `.pools[].size`. */
  readonly path: string
  readonly ours: unknown
  readonly real: unknown
}

export interface Difference {
  /** Equal for differences that probably have one cause. */
  readonly kind: string
  readonly detail: string
}

export const shown = (value: unknown): string =>
  value === undefined ? 'nothing' : JSON.stringify(value).slice(0, 600)

/** Whether the value of a dump's field is left out of the comparison. */
export const isMasked = (name: string, value: unknown): boolean =>
  VOLATILE_FIELD.test(name) || (EPOCH_FIELD.test(name) && !/^"?0"?$/.test(String(value)))

export const parsed = (data: Buffer): unknown => {
  // Paths in capabilities keep their first slash here; see service/auth/fs-caps.ts.
  const text = data
    .toString()
    .replace(VOLATILE_TEXT, '*')
    .replace(BACKPORTED_FIELD, '')
    .replaceAll(' path=/', ' path=')
  // `osd blocklist ls` prints two arrays, in no order.
  if (/^\[.*"until"/.test(text)) return text.match(/\{.*?\}/g)?.sort()
  try {
    return parseJson(text)
  } catch {
    // Some commands print plain text in every format.
    return text
  }
}

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null

export const mismatches = (ours: unknown, real: unknown, path = ''): readonly Mismatch[] => {
  if (ours === real) return []
  // A hash set in Ceph.
  if (path.endsWith('.qdb_cluster'))
    return mismatches([ours].flat().sort().join(), [real].flat().sort().join(), `${path}[]`)
  if (!isRecord(ours) || !isRecord(real) || ours['length'] !== real['length']) return [{ path, ours, real }]
  const found: Mismatch[] = []
  for (const key of Object.keys(real))
    if (!(key in ours)) found.push({ path: `${path}.${key}`, ours: undefined, real: real[key] })
  for (const key of Object.keys(ours))
    if (ours[key] !== real[key] && !(key in real && isMasked(key, ours[key]) && isMasked(key, real[key])))
      found.push(...mismatches(ours[key], real[key], Array.isArray(ours) ? `${path}[]` : `${path}.${key}`))
  // Its fields make sense only together.
  return found.length > 0 && path.endsWith('.read_balance') ? [{ path, ours, real }] : found
}
