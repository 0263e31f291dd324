/** Compares the structured output of two clusters, except for what differs between any two: times, epochs, keys and ports. */

/** Ceph writes numbers that JSON lacks. */
export const parseJson = (text: string): unknown => JSON.parse(text.replace(/":-?(inf|nan)\b/g, '":null'))

export interface Mismatch {
  /** Such as `.pools[].size`. */
  readonly path: string
  readonly ours: unknown
  readonly real: unknown
}

export const VOLATILE_FIELD =
  /^(.*epoch|.*_last_committed|e|fsid|crush_version|last_change|up_from|up_thru|down_at|lost_at|last_clean_.*|incarnation|last_failure|laggy_.*|last_force_op_resend.*|.*uptime|quorum_age|version|new_removed_snaps|.*_since|last-seen|rotating_.*)$/
export const VOLATILE_TEXT =
  /\d{4}-\d\d-\d\dT[\d:.]+(\+0000|Z)?|A[Qg][\w+/]{36,}=*|127\.0\.0\.1:\d{5}|(?!0{8})[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|quorum-\w{6}/g

export const parsed = (data: Buffer): unknown => {
  const text = data.toString().replace(VOLATILE_TEXT, '*').replaceAll(' path=/', ' path=')
  // `osd blocklist ls` prints two arrays, in no order.
  if (/^\[.*"until"/.test(text)) return text.match(/\{.*?\}/g)?.sort()
  try {
    return parseJson(text)
  } catch {
    // Some commands print plain text in every format.
    return text
  }
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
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
    if (ours[key] !== real[key] && !(key in real && VOLATILE_FIELD.test(key)))
      found.push(...mismatches(ours[key], real[key], Array.isArray(ours) ? `${path}[]` : `${path}.${key}`))
  // Its fields make sense only together.
  return found.length > 0 && path.endsWith('.read_balance') ? [{ path, ours, real }] : found
}
