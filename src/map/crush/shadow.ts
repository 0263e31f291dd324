/**
 * Shadow trees: for every device class a copy of the hierarchy with only the devices of that class, so that a rule can take
 * `default~ssd`. They are rebuilt after every change; a copy that existed before keeps its id.
 *
 * Differs (output): in a weight set with several positions, Ceph gives the buckets in a shadow tree a weight only for the last
 * position; this monitor sets all positions.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::rebuild_roots_with_classes, device_class_clone, cleanup_dead_classes.
 */
import { known } from '../../base/assert.ts'
import { byNumber, sortedEntries } from '../../base/ordered.ts'
import { itemWeight, RULE_OP } from './crush-map.ts'
import type { CrushDraft } from './draft.ts'

/** Rebuilds all shadow trees of `draft`. */
export const rebuildShadows = (draft: CrushDraft): void => {
  draft.settleWeightSets()
  const before = draft.classBuckets
  dropDeadClasses(draft)
  for (const root of rootsOf(draft, true)) dropTree(draft, root)
  draft.classBuckets = new Map()
  const used = new Set([...before.values()].flatMap((classes) => [...classes.values()]))
  const sums = new Map<bigint, Map<number, readonly number[]>>()
  const copies = new Map<string, number>()
  for (const [id, name] of draft.itemNames) if (name.includes('~') && !copies.has(name)) copies.set(name, id)
  const rebuild = { draft, before, unused: unusedIds(draft, used), sums, copies }
  for (const root of rootsOf(draft, false))
    for (const [deviceClass] of sortedEntries(draft.classNames, byNumber))
      cloneForClass(rebuild, root, deviceClass)
}

const isShadow = (draft: CrushDraft, id: number): boolean => draft.itemNames.get(id)?.includes('~') ?? false

const rootsOf = (draft: CrushDraft, shadow: boolean): readonly number[] => {
  const contained = new Set<number>()
  for (const bucket of draft.buckets)
    for (const item of bucket?.items ?? []) if (item < 0) contained.add(item)
  return draft.buckets
    .flatMap((bucket) => (bucket === undefined ? [] : [bucket.id]))
    .filter((id) => !contained.has(id) && isShadow(draft, id) === shadow)
    .sort(byNumber)
}

const dropTree = (draft: CrushDraft, id: number): void => {
  const bucket = draft.bucket(id)
  if (bucket === undefined) return
  for (const item of bucket.items) if (item < 0) dropTree(draft, item)
  draft.dropBucket(id)
}

// Deletes the classes that neither a device nor a rule uses.
const dropDeadClasses = (draft: CrushDraft): void => {
  const taken = new Set(
    draft.rules.flatMap((rule) =>
      (rule?.steps ?? []).filter(({ op }) => op === RULE_OP.take).map(({ arg1 }) => arg1),
    ),
  )
  const living = new Set<number>()
  draft.deviceClasses.forEach((deviceClass, id) => id >= 0 && living.add(deviceClass))
  for (const classes of draft.classBuckets.values())
    for (const [deviceClass, copy] of classes) if (taken.has(copy)) living.add(deviceClass)
  for (const deviceClass of [...draft.classNames.keys()])
    if (!living.has(deviceClass)) draft.classNames.delete(deviceClass)
}

interface Rebuild {
  readonly draft: CrushDraft
  /** Bucket → class → the id that its copy had. */
  readonly before: ReadonlyMap<number, ReadonlyMap<number, number>>
  readonly unused: Iterator<number, never>
  /** Name → id of the copies so far. */
  readonly copies: Map<string, number>
  /** Weight set → copy → sums of its rows. */
  readonly sums: Map<bigint, Map<number, readonly number[]>>
}

const cloneForClass = (rebuild: Rebuild, originalId: number, deviceClass: number): number => {
  const { draft } = rebuild
  const name = `${draft.itemNames.get(originalId) ?? ''}~${draft.classNames.get(deviceClass) ?? ''}`
  const existing = rebuild.copies.get(name)
  if (existing !== undefined) return existing
  const original = known(draft.bucket(originalId), `CRUSH bucket ${originalId}`)
  const copied = original.items.flatMap((item, position) => {
    if (item >= 0)
      return draft.deviceClasses.get(item) === deviceClass
        ? [{ item, position, weight: itemWeight(original, position) }]
        : []
    const child = cloneForClass(rebuild, item, deviceClass)
    return [{ item: child, position, weight: draft.bucket(child)?.weight ?? 0 }]
  })
  const id = rebuild.before.get(originalId)?.get(deviceClass) ?? rebuild.unused.next().value
  // The items of a copy may have different weights, which a uniform bucket cannot store.
  draft.addBucket(original.type, [], id, original.alg === 'uniform' ? 'straw2' : original.alg)
  draft.fillBucket(
    id,
    copied.map(({ item, weight }) => [item, weight]),
  )
  rebuild.copies.set(name, id)
  draft.deviceClasses.set(id, deviceClass)
  draft.itemNames.set(id, name)
  const classes = draft.classBuckets.get(originalId) ?? new Map<number, number>()
  draft.classBuckets.set(originalId, classes.set(deviceClass, id))
  copyWeightSets(rebuild, originalId, id, copied)
  return id
}

// Ids that are free and that no earlier copy had, because that copy may need it again.
function* unusedIds(draft: CrushDraft, used: ReadonlySet<number>): Generator<number, never> {
  for (let id = -1; ; id--) if (draft.bucket(id) === undefined && !used.has(id)) yield id
}

const copyWeightSets = (
  { draft, sums }: Rebuild,
  originalId: number,
  copyId: number,
  copied: readonly { readonly item: number; readonly position: number }[],
): void => {
  for (const [set, args] of draft.chooseArgs) {
    const rows = args.get(-1 - originalId)?.weightSet ?? []
    if (rows.length === 0) continue
    const sumsOfSet = sums.get(set) ?? new Map<number, readonly number[]>()
    const weightSet = rows.map((row, i) =>
      copied.map(({ item, position }) =>
        item >= 0 ? (row[position] ?? 0) : (sumsOfSet.get(item)?.[i] ?? 0),
      ),
    )
    args.set(-1 - copyId, { weightSet, ids: [] })
    sumsOfSet.set(
      copyId,
      weightSet.map((row) => row.reduce((sum, weight) => (sum + weight) >>> 0, 0)),
    )
    sums.set(set, sumsOfSet)
  }
}
