/**
 * The clay plugin: arranges chunks in layers, which another plugin encodes.
 *
 * Source: ceph src/erasure-code/clay/ErasureCodeClay.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { ErasureCode, Plugin } from './erasure-code.ts'
import { chunkCountErrors, type Profile, type ProfileReader } from './profile-reader.ts'

interface ScalarPlugin {
  readonly techniques: readonly string[]
  /** End of the error message for an unsupported technique, spelled as in Ceph. */
  readonly choice: string
}

const SCALAR_PLUGINS: ReadonlyMap<string, ScalarPlugin> = new Map([
  [
    'jerasure',
    {
      techniques: ['reed_sol_van', 'reed_sol_r6_op', 'cauchy_orig', 'cauchy_good', 'liber8tion'],
      choice: " reed_sol_van', 'reed_sol_r6_op','cauchy_orig','cauchy_good','liber8tion'",
    },
  ],
  ['isa', { techniques: ['reed_sol_van', 'cauchy'], choice: "'reed_sol_van','cauchy'" }],
  ['shec', { techniques: ['single', 'multiple'], choice: "'single','multiple'" }],
])

// The maximum number of chunks, including the chunks that pad the last layer.
const CHUNKS_MAX = 254

const fieldOr = (profile: Profile, name: string, fallback: string): string => {
  const value = profile.get(name) ?? ''
  return value === '' ? fallback : value
}

export const clay: Plugin = (reader, load, release) => {
  const { profile } = reader
  const [k, m] = [reader.int('k', '4'), reader.int('m', '2')]
  reader.addErrors(...chunkCountErrors(k, m))
  const d = reader.int('d', String(k + m - 1))
  const scalar = scalarProfile(reader)
  if (scalar === undefined) return reader.failure()
  const [minD, blank] = release >= SINCE.clayDAboveK ? [k + 1, ''] : [k, ' ']
  if (d < minD || d > k + m - 1)
    reader.addErrors(`value of d ${d} must be within [${blank}${minD},${k + m - 1}]`)
  if (reader.hasErrors) return reader.failure()
  const chunksPerLayer = d - k + 1
  const layers = Math.ceil((k + m) / chunksPerLayer)
  const paddingChunks = layers * chunksPerLayer - (k + m)
  if (k + m + paddingChunks > CHUNKS_MAX) return reader.failure()
  reader.readRule()
  const layerCode = load(new Map([...scalar, ['k', String(k + paddingChunks)], ['m', String(m)]]))
  if (E.isLeft(layerCode)) return layerCode
  const pairCode = load(new Map([...scalar, ['k', '2'], ['m', '2']]))
  if (E.isLeft(pairCode)) return pairCode
  const alignment = alignmentOf(chunksPerLayer, layers, k, pairCode.right)
  if (alignment === 0) {
    reader.addErrors(`k=${k} m=${m} d=${d} gives too many sub-chunks`)
    return reader.failure()
  }
  return E.right({
    profile,
    dataChunks: k,
    codingChunks: m,
    chunkBytes: (bytes) => Math.trunc((Math.ceil(bytes / alignment) * alignment) / k),
  })
}

/** Returns the profile of the plugin that encodes the layers; undefined after an error. */
const scalarProfile = (reader: ProfileReader): Profile | undefined => {
  const plugin = fieldOr(reader.profile, 'scalar_mds', 'jerasure')
  const scalar = SCALAR_PLUGINS.get(plugin)
  if (scalar === undefined) {
    reader.addErrors("scalar_mds is not currently supported, use one of 'jerasure', 'isa', 'shec'")
    return undefined
  }
  const technique = fieldOr(reader.profile, 'technique', scalar.techniques[0] ?? '')
  if (!scalar.techniques.includes(technique)) {
    reader.addErrors(`technique ${technique}is not currently supported, use one of${scalar.choice}`)
    return undefined
  }
  return new Map([
    ['plugin', plugin],
    ['technique', technique],
    ['w', '8'],
    ...(plugin === 'shec' ? ([['c', '2']] as const) : []),
  ])
}

/**
 * Object sizes are padded to a multiple of this many bytes. Calculated in 32 bits, as in Ceph.
 *
 * Differs (safe): a clay erasure code profile whose sub-chunk count overflows 32 bits to 0 is refused; Ceph crashes.
 */
const alignmentOf = (chunksPerLayer: number, layers: number, k: number, pairCode: ErasureCode): number => {
  let subChunks = 1
  for (let layer = 0; layer < layers; layer++) subChunks = Math.imul(subChunks, chunksPerLayer)
  return Math.imul(Math.imul(subChunks, k), pairCode.chunkBytes(1)) >>> 0
}
