/**
 * Shadow trees: each device class has a copy of the hierarchy with only the devices of that class, so that a rule can take
 * `default~ssd`. They are rebuilt after every change; a copy that existed before keeps its id.
 *
 * Differs (output): the shadow buckets of device classes get weights for all positions of a weight set; in Ceph, only for the last
 * position.
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::rebuild_roots_with_classes, device_class_clone, cleanup_dead_classes.
 */
import { expectDefined } from '#base/assert.ts'
import { byNumber, sortedEntries } from '#base/ordered.ts'
import type { BucketContent } from './bucket.ts'
import { type CrushBucket, itemWeight, RULE_OP } from './crush-map.ts'
import type { CrushDraft } from './draft.ts'

/** Rebuilds all shadow trees of `draft`. This runs twice for each added OSD, so unchanged buckets are reused. */
export const rebuildShadows = (draft: CrushDraft): void => {
  draft.recomputeWeightSets()
  const previousShadowIds = draft.classBuckets
  const classOf = classesOfDevices(draft)
  dropUnusedClasses(draft)
  const old = new Map<number, CrushBucket>()
  for (const root of rootsOf(draft, true)) detachTree(draft, root, old)
  draft.classBuckets = new Map()
  const copies = new Map<string, number>()
  draft.itemNames.forEach((name, id) => {
    if (name.includes('~') && !old.has(id) && !copies.has(name)) copies.set(name, id)
  })
  const unused = generateUnusedIds(draft, previousShadowIds)
  const rebuild: RebuildState = {
    draft,
    before: previousShadowIds,
    classOf,
    old,
    unused,
    sums: new Map(),
    copies,
  }
  for (const root of rootsOf(draft, false))
    for (const [deviceClass] of sortedEntries(draft.classNames, byNumber))
      cloneForClass(rebuild, root, deviceClass)
  for (const id of old.keys()) if (draft.bucket(id) === undefined) draft.dropBucket(id)
}

/** The class id of each device, by device id. An array lookup takes a fraction of the time of a lookup in a large Map. */
const classesOfDevices = (draft: CrushDraft): RebuildState['classOf'] => {
  const classOf: (number | undefined)[] = []
  draft.deviceClasses.forEach((deviceClass, id) => {
    if (id >= 0) classOf[id] = deviceClass
  })
  return classOf
}

const isShadow = (draft: CrushDraft, id: number): boolean => draft.itemNames.get(id)?.includes('~') ?? false

const rootsOf = (draft: CrushDraft, shadow: boolean): readonly number[] => {
  const isContained = new Uint8Array(draft.buckets.length)
  for (const bucket of draft.buckets)
    if (bucket !== undefined) for (const item of bucket.items) if (item < 0) isContained[-1 - item] = 1
  const roots: number[] = []
  for (const bucket of draft.buckets)
    if (bucket !== undefined && isContained[-1 - bucket.id] !== 1 && isShadow(draft, bucket.id) === shadow)
      roots.push(bucket.id)
  return roots.sort(byNumber)
}

/** Moves the buckets of a shadow tree to `old`. Their names and classes are kept, because most of them will be recreated. */
const detachTree = (draft: CrushDraft, id: number, old: Map<number, CrushBucket>): void => {
  const bucket = draft.bucket(id)
  if (bucket === undefined) return
  for (const item of bucket.items) if (item < 0) detachTree(draft, item, old)
  old.set(id, bucket)
  draft.emptySlot(id)
}

// Deletes the classes that neither a device nor a rule uses.
const dropUnusedClasses = (draft: CrushDraft): void => {
  const takenRoots = new Set(
    draft.rules.flatMap((rule) =>
      (rule?.steps ?? []).filter(({ op }) => op === RULE_OP.take).map(({ arg1 }) => arg1),
    ),
  )
  const usedClasses = new Set<number>()
  draft.deviceClasses.forEach((deviceClass, id) => id >= 0 && usedClasses.add(deviceClass))
  for (const classes of draft.classBuckets.values())
    for (const [deviceClass, copy] of classes) if (takenRoots.has(copy)) usedClasses.add(deviceClass)
  for (const deviceClass of [...draft.classNames.keys()])
    if (!usedClasses.has(deviceClass)) draft.classNames.delete(deviceClass)
}

interface RebuildState {
  readonly draft: CrushDraft
  /** Bucket → class → the id that its shadow bucket had before the rebuild. */
  readonly before: ReadonlyMap<number, ReadonlyMap<number, number>>
  readonly classOf: readonly (number | undefined)[]
  /** The shadow buckets from before the rebuild, by id. */
  readonly old: ReadonlyMap<number, CrushBucket>
  readonly unused: Iterator<number, never>
  /** Name → id of the shadow buckets that exist so far. */
  readonly copies: Map<string, number>
  /** Weight set → shadow bucket id → the sum of each row of weights. */
  readonly sums: Map<bigint, Map<number, readonly number[]>>
}

const cloneForClass = (rebuild: RebuildState, originalId: number, deviceClass: number): number => {
  const { draft } = rebuild
  const name = `${draft.itemNames.get(originalId) ?? ''}~${draft.classNames.get(deviceClass) ?? ''}`
  const existingId = rebuild.copies.get(name)
  if (existingId !== undefined) return existingId
  const original = expectDefined(draft.bucket(originalId), `CRUSH bucket ${originalId}`)
  const content = buildShadowContent(rebuild, original, deviceClass)
  const id = rebuild.before.get(originalId)?.get(deviceClass) ?? rebuild.unused.next().value
  // The items of a copy may have different weights, which a uniform bucket cannot store.
  draft.putBucket(
    id,
    original.type,
    original.alg === 'uniform' ? 'straw2' : original.alg,
    content,
    rebuild.old.get(id),
  )
  rebuild.copies.set(name, id)
  draft.deviceClasses.set(id, deviceClass)
  if (draft.itemNames.get(id) !== name) draft.itemNames.set(id, name)
  draft.classBuckets.set(originalId, new Map(draft.classBuckets.get(originalId)).set(deviceClass, id))
  copyWeightSets(rebuild, originalId, id, content)
  return id
}

interface ShadowContent extends BucketContent {
  /** The position of each item in the original bucket. */
  readonly positions: readonly number[]
}

const buildShadowContent = (
  rebuild: RebuildState,
  original: CrushBucket,
  deviceClass: number,
): ShadowContent => {
  const items: number[] = []
  const weights: number[] = []
  const positions: number[] = []
  for (let position = 0; position < original.items.length; position++) {
    const originalItem = original.items[position] ?? 0
    if (originalItem >= 0 && rebuild.classOf[originalItem] !== deviceClass) continue
    const item = originalItem >= 0 ? originalItem : cloneForClass(rebuild, originalItem, deviceClass)
    items.push(item)
    weights.push(
      originalItem >= 0 ? itemWeight(original, position) : (rebuild.draft.bucket(item)?.weight ?? 0),
    )
    positions.push(position)
  }
  return { items, weights, positions }
}

// Yields the free bucket ids, except those of former shadow buckets, which may need their ids again.
function* generateUnusedIds(
  draft: CrushDraft,
  previousIds: RebuildState['before'],
): Generator<number, never> {
  const reservedIds = new Set<number>()
  for (const classes of previousIds.values()) for (const id of classes.values()) reservedIds.add(id)
  for (let id = -1; ; id--) if (draft.bucket(id) === undefined && !reservedIds.has(id)) yield id
}

const copyWeightSets = (
  { draft, sums }: RebuildState,
  originalId: number,
  copyId: number,
  { items, positions }: ShadowContent,
): void => {
  for (const [set, args] of draft.chooseArgs) {
    const rows = args.get(-1 - originalId)?.weightSet ?? []
    if (rows.length === 0) continue
    const sumsOfSet = sums.get(set) ?? new Map<number, readonly number[]>()
    const weightSet = rows.map((row, i) =>
      items.map((item, at) => (item >= 0 ? (row[positions[at] ?? 0] ?? 0) : (sumsOfSet.get(item)?.[i] ?? 0))),
    )
    args.set(-1 - copyId, { weightSet, ids: [] })
    sumsOfSet.set(
      copyId,
      weightSet.map((row) => row.reduce((sum, weight) => (sum + weight) >>> 0, 0)),
    )
    sums.set(set, sumsOfSet)
  }
}
