/** The reasons against an all-clear. */

export interface Finding {
  /** Findings of one kind describe the same problem, possibly after different steps. */
  readonly kind: string
  readonly reason: string
  /** What would settle a doubt; undefined if data would become unavailable. */
  readonly remedy: string | undefined
  /** The number of PGs or OSDs concerned. */
  readonly count: number
}

export const harm = (reason: string, kind = reason, count = 1): Finding => ({
  kind,
  reason,
  remedy: undefined,
  count,
})

export const doubt = (reason: string, remedy: string, kind = reason, count = 1): Finding => ({
  kind,
  reason,
  remedy,
  count,
})

export const isHarm = ({ remedy }: Finding): boolean => remedy === undefined

/** The verdicts, best first. */
export const VERDICTS = ['available', 'cannot_tell', 'unavailable'] as const
export type Verdict = (typeof VERDICTS)[number]

export const verdictOf = (findings: readonly Finding[]): Verdict =>
  findings.some(isHarm) ? 'unavailable' : findings.length > 0 ? 'cannot_tell' : 'available'

export const REMEDY = {
  statistics:
    'add a current `ceph pg dump -f json` with --from, or ask the running cluster when its manager has all reports',
  recovery: 'put the step `wait` before it, or ask again when the PGs are active+clean',
  trial: 'try it on a test cluster with real OSDs and clients',
} as const
