/**
 * The encoding of a CRUSH map. It has no version header: fields missing at the end of a short map have their legacy values.
 *
 * Grammar: u32 magic, i32 slots for buckets, u32 slots for rules, i32 max_devices, bucket slots, rule slots,
 *          map i32 → string of types, of items, of rules, tunables, classes, choose_args, u32 msr_descents,
 *          u32 msr_collision_tries; the last two only for readers that support them, and never in a full OSDMap
 *          bucket = u32 0 | u32 alg, i32 id, u16 type, u8 alg, u8 hash, u32 weight, u32 size, i32 items, then by alg
 *          rule   = u32 0 | u32 1, u32 steps, u8 ruleset, u8 type, u8 min_size, u8 max_size, steps { u32 op, i32, i32 }
 * Source: ceph src/crush/CrushWrapper.cc CrushWrapper::encode, decode, decode_crush_bucket.
 */
import { expectDefined } from '#base/assert.ts'
import { byBigint, byNumber } from '#base/ordered.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import { markIfSkipped } from '#ceph/codec/unknown-fields.ts'
import { toBytes, type Writer } from '#ceph/codec/writer.ts'
import {
  BUCKET_ALG,
  type BucketAlg,
  type ChooseArg,
  type CrushBucket,
  type CrushMap,
  type CrushRule,
  type CrushTunables,
  usedDevicesOf,
  TUNABLES_LEGACY,
} from './crush-map.ts'

const CRUSH_MAGIC = 0x00010000
const BYTES_PER_SLOT_MIN = 4
const BYTES_PER_WEIGHT = 4
/** The size of the two MSR tunables. If fewer bytes remain, they are ignored. */
const MSR_BYTES = 8

export const decodeCrushMap = (r: Reader): CrushMap => markIfSkipped(r, () => decodeFields(r))

/** A CRUSH map has no version: it ends with its input, and each release appends its fields. */
const decodeFields = (r: Reader): CrushMap => {
  const magic = r.u32()
  if (magic !== CRUSH_MAGIC) r.bad('bad magic number')
  const bucketSlots = r.i32()
  const ruleSlots = r.u32()
  r.i32()
  const buckets = decodeSlots(r, bucketSlots, decodeBucket)
  const rules = decodeSlots(r, ruleSlots, decodeRule)
  const typeNames = decodeNames(r)
  const itemNames = decodeNames(r)
  const ruleNames = decodeNames(r)
  const tunables = decodeTunables(r)
  const hasClasses = r.remaining > 0
  const deviceClasses = hasClasses ? r.map(r.i32, r.i32) : new Map<number, number>()
  const classNames = hasClasses ? r.map(r.i32, r.string) : new Map<number, string>()
  const classBuckets = hasClasses
    ? r.map(r.i32, (item) => item.map(item.i32, item.i32))
    : new Map<number, Map<number, number>>()
  const chooseArgs =
    r.remaining > 0
      ? r.map(r.i64, (item) => decodeChooseArgs(item, buckets))
      : new Map<bigint, Map<number, ChooseArg>>()
  const msr = r.remaining >= MSR_BYTES ? { msrDescents: r.u32(), msrCollisionTries: r.u32() } : {}
  r.skipUnknown()
  return {
    // The encoded max_devices is ignored: as in Ceph, it is recomputed from the buckets and names.
    maxDevices: usedDevicesOf({ itemNames, buckets }),
    buckets,
    rules,
    typeNames,
    itemNames,
    ruleNames,
    tunables: { ...tunables, ...msr },
    deviceClasses,
    classNames,
    classBuckets,
    chooseArgs,
  }
}

const decodeSlots = <A>(
  r: Reader,
  count: number,
  decodeSlot: (r: Reader) => A | undefined,
): (A | undefined)[] => {
  if (count < 0 || count * BYTES_PER_SLOT_MIN > r.remaining) {
    r.fail({ _tag: 'TooManyElements', at: r.offset, count, have: r.remaining })
    return []
  }
  const out: (A | undefined)[] = []
  for (let left = count; left > 0 && !r.failed; left--) out.push(decodeSlot(r))
  return out
}

// Decodes an array of numbers like `Reader.array`, but for a count that was read earlier.
const decodeNumbers = (r: Reader, count: number, readNumber: () => number): number[] => {
  if (count * BYTES_PER_WEIGHT > r.remaining) {
    r.fail({ _tag: 'TooManyElements', at: r.offset, count, have: r.remaining })
    return []
  }
  const numbers = new Array<number>(count)
  for (let i = 0; i < count; i++) numbers[i] = readNumber()
  return numbers
}

const ALG_NAMES: ReadonlyMap<number, BucketAlg> = new Map(
  (Object.keys(BUCKET_ALG) as BucketAlg[]).map((name) => [BUCKET_ALG[name], name]),
)

const decodeBucket = (r: Reader): CrushBucket | undefined => {
  const slotAlg = r.u32()
  if (slotAlg === 0) return undefined
  const id = r.i32()
  const type = r.u16()
  const algNumber = r.u8()
  const hash = r.u8()
  const weight = r.u32()
  const size = r.u32()
  const items = decodeNumbers(r, size, r.i32)
  const alg = ALG_NAMES.get(algNumber)
  if (alg === undefined || slotAlg !== algNumber) r.bad(`unsupported bucket algorithm: ${slotAlg}`)
  const base = { id, type, hash, weight, items }
  switch (alg) {
    case undefined:
      return undefined
    case 'uniform':
      return { ...base, alg, itemWeight: r.u32() }
    case 'list': {
      const [itemWeights, sumWeights] = decodePairs(r, size)
      return { ...base, alg, itemWeights, sumWeights }
    }
    case 'tree':
      return { ...base, alg, nodeWeights: decodeNumbers(r, r.u8(), r.u32) }
    case 'straw': {
      const [itemWeights, straws] = decodePairs(r, size)
      return { ...base, alg, itemWeights, straws }
    }
    case 'straw2':
      // straw2 is the usual algorithm, and is built without an object spread, which takes several times as long.
      return { id, type, hash, weight, items, alg, itemWeights: decodeNumbers(r, size, r.u32) }
  }
}

const decodePairs = (r: Reader, count: number): readonly [number[], number[]] => {
  const flat = decodeNumbers(r, count * 2, r.u32)
  return [flat.filter((_, i) => i % 2 === 0), flat.filter((_, i) => i % 2 === 1)]
}

const decodeRule = (r: Reader): CrushRule | undefined => {
  if (r.u32() === 0) return undefined
  const stepCount = r.u32()
  const mask = { ruleset: r.u8(), type: r.u8(), minSize: r.u8(), maxSize: r.u8() }
  const flat = decodeNumbers(r, stepCount * 3, r.i32)
  const steps = Array.from({ length: flat.length / 3 }, (_, i) => ({
    op: (flat[3 * i] ?? 0) >>> 0,
    arg1: flat[3 * i + 1] ?? 0,
    arg2: flat[3 * i + 2] ?? 0,
  }))
  return { ...mask, steps }
}

// Decodes a map from ids to names. Old Ceph versions wrote 64-bit keys: the upper half decodes as an empty name, and the real name follows.
const decodeNames = (r: Reader): Map<number, string> =>
  r.map(r.i32, (item) => {
    const name = item.string()
    return name === '' ? item.string() : name
  })

const decodeTunables = (r: Reader): CrushTunables => {
  const legacy = TUNABLES_LEGACY
  const hasTunables = r.remaining > 0
  const readOrDefault = (read: () => number, defaultValue: number): number =>
    r.remaining > 0 ? read() : defaultValue
  return {
    chooseLocalTries: hasTunables ? r.u32() : legacy.chooseLocalTries,
    chooseLocalFallbackTries: hasTunables ? r.u32() : legacy.chooseLocalFallbackTries,
    chooseTotalTries: hasTunables ? r.u32() : legacy.chooseTotalTries,
    chooseleafDescendOnce: readOrDefault(r.u32, legacy.chooseleafDescendOnce),
    chooseleafVaryR: readOrDefault(r.u8, legacy.chooseleafVaryR),
    strawCalcVersion: readOrDefault(r.u8, legacy.strawCalcVersion),
    allowedBucketAlgs: readOrDefault(r.u32, legacy.allowedBucketAlgs),
    chooseleafStable: readOrDefault(r.u8, legacy.chooseleafStable),
    msrDescents: legacy.msrDescents,
    msrCollisionTries: legacy.msrCollisionTries,
  }
}

const decodeChooseArgs = (
  r: Reader,
  buckets: readonly (CrushBucket | undefined)[],
): Map<number, ChooseArg> => {
  const args = r.map(r.u32, (item) => ({
    weightSet: item.array((row) => row.array(row.u32)),
    ids: item.array(item.i32),
  }))
  const positions = Math.max(0, ...[...args.values()].map((arg) => arg.weightSet.length))
  const validArgs = new Map<number, ChooseArg>()
  for (const [index, arg] of args) {
    const bucket = buckets[index]
    if (index >= buckets.length) r.bad(`choose_args of bucket index ${index}`)
    if (bucket?.alg !== 'straw2') continue
    if (arg.ids.length > 0 && arg.ids.length !== bucket.items.length) r.bad(`choose_args ids of ${index}`)
    validArgs.set(
      index,
      arg.weightSet.length === positions ? { ...arg, weightSet: resizeWeightSet(arg, bucket) } : arg,
    )
  }
  return validArgs
}

// Pads or truncates each row of a weight set to one weight per item, as Ceph does when it decodes a map.
const resizeWeightSet = (arg: ChooseArg, bucket: CrushBucket): readonly (readonly number[])[] =>
  arg.weightSet.map((row) => bucket.items.map((_, i) => row[i] ?? 0))

export const encodeCrushMap = (w: Writer, map: CrushMap, hasMsr = false): void => {
  w.u32(CRUSH_MAGIC)
  w.i32(map.buckets.length)
  w.u32(map.rules.length)
  w.i32(map.maxDevices)
  for (const bucket of map.buckets) encodeBucket(w, bucket)
  for (const rule of map.rules) encodeRule(w, rule)
  for (const names of [map.typeNames, map.itemNames, map.ruleNames]) encodeNames(w, names)
  encodeTunables(w, map.tunables)
  encodeById(w, map.deviceClasses, i32)
  encodeNames(w, map.classNames)
  encodeById(w, map.classBuckets, (out, shadows) => out.map(shadows, byNumber, i32, i32))
  w.map(map.chooseArgs, byBigint, (out, id) => out.i64(id), encodeChooseArgs)
  if (!hasMsr) return
  w.u32(map.tunables.msrDescents)
  w.u32(map.tunables.msrCollisionTries)
}

const i32 = (w: Writer, n: number): void => w.i32(n)
const u32 = (w: Writer, n: number): void => w.u32(n)

const encodeNames = (w: Writer, names: ReadonlyMap<number, string>): void =>
  encodeById(w, names, (out, name) => out.string(name))

/** Like `w.map`, but without allocating a pair for each entry. */
const encodeById = <V>(
  w: Writer,
  map: ReadonlyMap<number, V>,
  encode: (w: Writer, value: V) => void,
): void => {
  w.u32(map.size)
  const ids = new Int32Array(map.size)
  let count = 0
  map.forEach((_, id) => (ids[count++] = id))
  for (const id of ids.sort()) {
    w.i32(id)
    encode(w, expectDefined(map.get(id), 'an id of 32 bits'))
  }
}

const encodeBucket = (w: Writer, bucket: CrushBucket | undefined): void => {
  if (bucket === undefined) return void w.u32(0)
  const alg = BUCKET_ALG[bucket.alg]
  w.u32(alg)
  w.i32(bucket.id)
  w.u16(bucket.type)
  w.u8(alg)
  w.u8(bucket.hash)
  w.u32(bucket.weight)
  w.array(bucket.items, i32)
  switch (bucket.alg) {
    case 'uniform':
      return void w.u32(bucket.itemWeight)
    case 'list':
      return void encodePairs(w, bucket.itemWeights, bucket.sumWeights)
    case 'tree':
      w.u8(bucket.nodeWeights.length)
      return void bucket.nodeWeights.forEach(w.u32)
    case 'straw':
      return void encodePairs(w, bucket.itemWeights, bucket.straws)
    case 'straw2':
      return void bucket.itemWeights.forEach(w.u32)
  }
}

const encodePairs = (w: Writer, a: readonly number[], b: readonly number[]): void =>
  a.forEach((n, i) => {
    w.u32(n)
    w.u32(b[i] ?? 0)
  })

const encodeRule = (w: Writer, rule: CrushRule | undefined): void => {
  w.u32(rule === undefined ? 0 : 1)
  if (rule === undefined) return
  w.u32(rule.steps.length)
  w.u8(rule.ruleset)
  w.u8(rule.type)
  w.u8(rule.minSize)
  w.u8(rule.maxSize)
  for (const { op, arg1, arg2 } of rule.steps) {
    w.u32(op)
    w.i32(arg1)
    w.i32(arg2)
  }
}

const encodeTunables = (w: Writer, t: CrushTunables): void => {
  w.u32(t.chooseLocalTries)
  w.u32(t.chooseLocalFallbackTries)
  w.u32(t.chooseTotalTries)
  w.u32(t.chooseleafDescendOnce)
  w.u8(t.chooseleafVaryR)
  w.u8(t.strawCalcVersion)
  w.u32(t.allowedBucketAlgs)
  w.u8(t.chooseleafStable)
}

const encodeChooseArgs = (w: Writer, args: ReadonlyMap<number, ChooseArg>): void => {
  const nonEmptyArgs = new Map([...args].filter(([, arg]) => arg.weightSet.length > 0 || arg.ids.length > 0))
  w.map(nonEmptyArgs, byNumber, u32, (out, arg) => {
    out.array(arg.weightSet, (row, weights) => row.array(weights, u32))
    out.array(arg.ids, i32)
  })
}

/** Encodes a map in the format of `ceph osd getcrushmap`. */
export const crushMapBytes = (map: CrushMap): Buffer => toBytes((w) => encodeCrushMap(w, map))
