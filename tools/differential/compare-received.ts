/** Compares what the subscribers of two clusters have received, field by field. */
import { type Difference, isRecord, type Mismatch, shown } from './compare.ts'
import { FEED_MASKS } from './feed.ts'
import type { Received } from './subscribers.ts'

/** Objects that were found equal. Most parts of a map outlast a step. */
const equals = new WeakMap<object, object>()

/** The paths have the keys, such as `.pools[3].size`. */
const differingFields = (ours: unknown, real: unknown, path: string): readonly Mismatch[] => {
  if (!isRecord(ours) || !isRecord(real) || ours['length'] !== real['length']) return [{ path, ours, real }]
  if (equals.get(ours) === real) return []
  const found = Object.keys({ ...ours, ...real }).flatMap((key) => {
    if (Object.is(ours[key], real[key])) return []
    const part = Array.isArray(ours) ? `[${key}]` : key.startsWith('[') ? key : `.${key}`
    return differingFields(ours[key], real[key], path + part)
  })
  if (found.length === 0) equals.set(ours, real)
  return found
}

/** The epoch and time of a map itself, and the epoch in a reply. */
const STAMP = /^(|\.status\.monmap|.*\.mdsMap|\[[^\]]*\])\.(epoch|modified|btime|lastChanged)$/

interface Field extends Mismatch {
  /** As in `Received`. */
  readonly name: string
}

const valuesOf = ({ ours, real }: Field): string => `ours ${shown(ours)}, Ceph ${shown(real)}`
const detailOf = (field: Field): string => `${valuesOf(field)}, at ${field.path} in ${field.name}`
const kindOf = ({ name, path }: Field): string =>
  `${name.replace(/ .*/, '')} ${path.replace(/\[.*?\]/gs, '[]')}`

/**
 * Reports each difference once, so that a sequence can continue after it.
 *
 * One monitor may create an epoch in which nothing changes; see service/osdmap/service.ts. The maps' own epochs then belong to
 * different steps, and so do later copies of them, such as `upThru`. That pair of steps counts as equal from then on.
 */
export class ReceivedComparison {
  private readonly known = new Set<string>()
  private ignoredPools: readonly number[] = []
  private before: Received = new Map()
  private latest: Received = new Map()
  private fields: readonly Field[] = []

  /**
   * The differences that are new since `accept`. A subscriber that one cluster has disconnected is left out: that depends on the
   * length of an election, and a daemon connects again only with its next step.
   */
  compare(ours: Received, real: Received): readonly Difference[] {
    this.latest = ours
    this.fields = [...ours]
      .filter(([name]) => real.has(name))
      .flatMap(([name, state]) => differingFields(state, real.get(name), '').map((m) => ({ ...m, name })))
      .filter((field) => !FEED_MASKS.some((mask) => mask.test(kindOf(field))))
      .filter(
        ({ name, path }) =>
          !name.startsWith('osd_pg_creates') || !this.ignoredPools.some((id) => path.startsWith(`[${id}.`)),
      )
      .filter((field) => !this.known.has(detailOf(field)) && !this.known.has(valuesOf(field)))
    const contents = this.fields.filter(({ path }) => !STAMP.test(path))
    const empty = new Set(this.fields.filter((field) => this.isEmptyEpoch(field)).map(valuesOf))
    // Different contents explain different stamps.
    const found = contents.length > 0 ? contents : this.fields.filter((field) => !empty.has(valuesOf(field)))
    return found.map((field) => ({ kind: `received ${kindOf(field)}`, detail: detailOf(field) }))
  }

  /** After the CRUSH maps have differed for a moment: the histories of these pools' PGs may differ for good. */
  ignoreCreations(pools: readonly number[]): void {
    this.ignoredPools = pools
  }

  /** Ends a step. */
  accept(): void {
    this.before = this.latest
    for (const field of this.fields)
      this.known.add(STAMP.test(field.path) ? valuesOf(field) : detailOf(field))
  }

  /** Whether the field is a stamp of an osdmap, fsmap and so on, in which the step has changed nothing else. */
  private isEmptyEpoch({ name, path }: Field): boolean {
    const map = STAMP.exec(path)?.[1]
    return (
      map !== undefined &&
      /^(osd|fs|mon|mgr)map /.test(name) &&
      differingFields(this.before.get(name), this.latest.get(name), '').every(
        (change) => STAMP.test(change.path) || !change.path.startsWith(map),
      )
    )
  }
}
