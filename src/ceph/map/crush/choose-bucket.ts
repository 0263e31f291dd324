/**
 * How each bucket algorithm picks one of the bucket's items for an input `x` and a replica number `r`.
 * Source: ceph src/crush/mapper.c crush_bucket_choose and what it calls.
 */
import { expectDefined } from '#base/assert.ts'
import type { ChooseArg, CrushBucket } from './crush-map.ts'
import { hash3, hash4, hashEach } from './hash.ts'
import { crushLn, crushLnTable } from './ln.ts'

type BucketOf<Alg extends CrushBucket['alg']> = Extract<CrushBucket, { readonly alg: Alg }>

const itemAt = (bucket: CrushBucket, index: number): number =>
  bucket.items[index] ?? expectDefined<number>(undefined, `item ${index} of bucket ${bucket.id}`)

/**
 * Picks an item of `bucket`, which must not be empty, for input `x` and replica number `r`. `arg` replaces the weights and ids
 * of a straw2 bucket; `position` selects the row of its weight set.
 */
export const chooseFromBucket = (
  bucket: CrushBucket,
  x: number,
  r: number,
  arg: ChooseArg | undefined,
  position: number,
): number => {
  switch (bucket.alg) {
    case 'uniform':
      return chooseByPermutation(bucket, x, r)
    case 'list':
      return chooseFromList(bucket, x, r)
    case 'tree':
      return chooseFromTree(bucket, x, r)
    case 'straw':
      return chooseByStraw(bucket, x, r)
    case 'straw2':
      return chooseByStraw2(bucket, x, r, arg, position)
  }
}

/** Returns the item at index `r`, modulo the bucket's size, of the bucket's pseudo-random permutation for `x`. */
export const chooseByPermutation = (bucket: CrushBucket, x: number, r: number): number => {
  const size = bucket.items.length
  const index = r % size
  const order = [...bucket.items.keys()]
  for (let p = 0; p <= index && p < size - 1; p++) {
    const other = p + (hash3(x, bucket.id, p) % (size - p))
    ;[order[p], order[other]] = [order[other] ?? 0, order[p] ?? 0]
  }
  return itemAt(bucket, order[index] ?? 0)
}

// Tries the items from last to first. Each is chosen with a probability of its weight divided by the sum of the weights up to it.
const chooseFromList = (bucket: BucketOf<'list'>, x: number, r: number): number => {
  for (let i = bucket.items.length - 1; i >= 0; i--) {
    const draw = hash4(x, itemAt(bucket, i), r, bucket.id) & 0xffff
    const scaled = Math.floor((draw * (bucket.sumWeights[i] ?? 0)) / 0x10000)
    if (scaled < (bucket.itemWeights[i] ?? 0)) return itemAt(bucket, i)
  }
  return itemAt(bucket, 0)
}

// Tree nodes are numbered by in-order traversal: leaves are odd, and a node's height is its number of trailing zero bits.
const chooseFromTree = (bucket: BucketOf<'tree'>, x: number, r: number): number => {
  const weights = bucket.nodeWeights
  let node = weights.length >> 1
  while (node > 0 && node % 2 === 0) {
    const point = scaleByHash(weights[node] ?? 0, hash4(x, node, r, bucket.id))
    const step = (node & -node) >> 1
    node = point < (weights[node - step] ?? 0) ? node - step : node + step
  }
  return itemAt(bucket, node >> 1)
}

// Returns `weight` × `hash` / 2³², rounded down. Multiplying each half of the hash separately keeps the products exact in a
// double.
const scaleByHash = (weight: number, hash: number): number => {
  const low = Math.floor(((hash & 0xffff) * weight) / 0x10000)
  return Math.floor(((hash >>> 16) * weight + low) / 0x10000)
}

const chooseByStraw = (bucket: BucketOf<'straw'>, x: number, r: number): number => {
  let best = 0
  let bestDraw = -1
  bucket.items.forEach((item, i) => {
    const draw = (hash3(x, item, r) & 0xffff) * (bucket.straws[i] ?? 0)
    if (draw > bestDraw) {
      best = i
      bestDraw = draw
    }
  })
  return itemAt(bucket, best)
}

/**
 * The straw length (draw) of an item in a straw2 bucket. Truncating the floating-point quotient gives the same result as Ceph's
 * integer division, because the rounding error is too small to cross an integer.
 */
export const straw2Draw = (x: number, id: number, r: number, weight: number): number =>
  weight === 0 ? -Infinity : Math.trunc(crushLn(hash3(x, id, r) & 0xffff) / weight)

// eslint-disable-next-line no-restricted-syntax -- a scratch buffer, overwritten before each use
let hashes = new Uint16Array(0x100)

// Picks the item with the longest straw, or the first such item in a tie; see `straw2Draw`.
const chooseByStraw2 = (
  bucket: BucketOf<'straw2'>,
  x: number,
  r: number,
  arg: ChooseArg | undefined,
  position: number,
): number => {
  const rows = arg?.weightSet
  const weights =
    rows === undefined || rows.length === 0
      ? bucket.itemWeights
      : (rows[Math.min(position, rows.length - 1)] ?? bucket.itemWeights)
  const ids = arg !== undefined && arg.ids.length > 0 ? arg.ids : bucket.items
  const count = bucket.items.length
  if (hashes.length < count) hashes = new Uint16Array(count)
  const itemHashes = hashes
  const logarithms = crushLnTable()
  hashEach(x, ids, r, itemHashes)
  let best = 0
  let bestDraw = -Infinity
  for (let i = 0; i < count; i++) {
    const weight = weights[i] ?? 0
    if (weight === 0) continue
    // Truncation rounds a negative quotient up, so the truncated value exceeds `bestDraw` exactly when the quotient does.
    const quotient = (logarithms[itemHashes[i] ?? 0] ?? 0) / weight
    if (quotient > bestDraw) {
      best = i
      bestDraw = Math.ceil(quotient)
    }
  }
  return itemAt(bucket, best)
}
