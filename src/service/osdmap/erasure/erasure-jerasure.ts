/**
 * The jerasure plugin.
 *
 * Source: ceph src/erasure-code/jerasure/ErasureCodeJerasure.cc, ErasureCodeJerasure.h, ErasureCodePluginJerasure.cc.
 */
import { ERRNO } from '#ceph/errno.ts'
import type { Plugin } from './erasure-code.ts'
import { buildErasureCode, type NumericFields, type Technique } from './technique.ts'

// The units of chunk alignment: Ceph's LARGEST_VECTOR_WORDSIZE and sizeof(int).
const VECTOR_BYTES = 16
const INT_BYTES = 4

const numericField = (numbers: NumericFields, name: string): number => numbers.get(name) ?? 0

const roundUp = (bytes: number, alignment: number): number => Math.ceil(bytes / alignment) * alignment

/** Creates a technique's function for the chunk size. A word consists of `w` packets of `packetBytes` bytes. */
const chunkBytes =
  (packetBytes: (numbers: NumericFields) => number): Technique['chunkBytes'] =>
  (numbers, objectBytes, perChunk) => {
    const k = numericField(numbers, 'k')
    const wordBytes = numericField(numbers, 'w') * packetBytes(numbers)
    if (perChunk) {
      const alignment =
        packetBytes(numbers) === 1 ? wordBytes * VECTOR_BYTES : roundUp(wordBytes, VECTOR_BYTES)
      return roundUp(Math.ceil(objectBytes / k), alignment)
    }
    const unit = (wordBytes * INT_BYTES) % VECTOR_BYTES === 0 ? INT_BYTES : VECTOR_BYTES
    return roundUp(objectBytes, k * wordBytes * unit) / k
  }

const defaultFields = (k: number, m: number, w: number): readonly (readonly [string, string])[] => [
  ['k', String(k)],
  ['m', String(m)],
  ['w', String(w)],
]
const PACKET_SIZE_DEFAULT = ['packetsize', '2048'] as const

const wordSizeErrors = (
  techniqueName: string,
  fallbackText: string,
  numbers: NumericFields,
): readonly string[] => {
  const w = numericField(numbers, 'w')
  return [8, 16, 32].includes(w)
    ? []
    : [`${techniqueName}: w=${w} must be one of {8, 16, 32} : revert to ${fallbackText}`]
}

const reedSolomon: Technique = {
  defaults: defaultFields(7, 3, 8),
  hasChunkAlignment: true,
  errors: (numbers) => wordSizeErrors('ReedSolomonVandermonde', '8', numbers),
  chunkBytes: chunkBytes(() => 1),
}

const raid6: Technique = {
  defaults: defaultFields(7, 2, 8),
  hasChunkAlignment: false,
  errors: (numbers) => {
    const m = numericField(numbers, 'm')
    return [
      ...(m === 2 ? [] : [`ReedSolomonRAID6: m=${m} must be 2 for RAID6: revert to 2`]),
      ...wordSizeErrors('ReedSolomonRAID6', '8 ', numbers),
    ]
  },
  chunkBytes: chunkBytes(() => 1),
}

const packetBytes = (numbers: NumericFields): number => numericField(numbers, 'packetsize')

// Differs (safe): invalid `w` and `packetsize` in a jerasure cauchy erasure code profile are refused; Ceph crashes.
const WORD_BITS_MAX = 32

// Returns how many distinct values of a w-bit word the code needs: k + m, one for each chunk. The precomputed matrices of cauchy_good
// for two coding chunks need only k + 1. Source: jerasure src/cauchy.c cauchy_original_coding_matrix, cbest_max_k.
const wordValuesNeeded = (numbers: NumericFields, hasPrecomputed: boolean): number =>
  numericField(numbers, 'k') +
  (hasPrecomputed && numericField(numbers, 'm') === 2 ? 1 : numericField(numbers, 'm'))

const cauchyTechnique = (hasPrecomputed: boolean): Technique => ({
  defaults: [...defaultFields(7, 3, 8), PACKET_SIZE_DEFAULT],
  hasChunkAlignment: true,
  errors: (numbers) => [
    ...(numericField(numbers, 'w') >= 1 && numericField(numbers, 'w') <= WORD_BITS_MAX
      ? []
      : [`w must be between 1 and ${WORD_BITS_MAX}`]),
    ...(packetBytes(numbers) >= 1 ? [] : ['packetsize must be >= 1']),
    ...(numericField(numbers, 'w') >= 1 &&
    wordValuesNeeded(numbers, hasPrecomputed) > 2 ** numericField(numbers, 'w')
      ? [
          `w=${numericField(numbers, 'w')} is too small for k=${numericField(numbers, 'k')} and m=${numericField(numbers, 'm')}`,
        ]
      : []),
  ],
  chunkBytes: chunkBytes(packetBytes),
})

const isPrime = (n: number): boolean => {
  for (let divisor = 2; divisor * divisor <= n; divisor++) if (n % divisor === 0) return false
  return n > 1
}

/** Creates a technique of the liberation family. `leadingErrors` returns the errors that are reported before the common ones. */
const liberationTechnique = (
  w: number,
  checkWordSize: (w: number) => readonly string[],
  leadingErrors: (numbers: NumericFields) => readonly string[] = () => [],
  needsAlignedPackets = true,
): Technique => ({
  defaults: [...defaultFields(2, 2, w), PACKET_SIZE_DEFAULT],
  hasChunkAlignment: false,
  errors: (numbers) => {
    const [k, width, packet] = [numericField(numbers, 'k'), numericField(numbers, 'w'), packetBytes(numbers)]
    return [
      ...leadingErrors(numbers),
      ...(k > width ? [`k=${k} must be less than or equal to w=${width}`] : []),
      ...checkWordSize(width),
      ...(packet <= 0 ? [`packetsize=${packet} must be set`] : []),
      ...(!needsAlignedPackets || packet % INT_BYTES === 0
        ? []
        : [`packetsize=${packet} must be a multiple of sizeof(int) = ${INT_BYTES}`]),
    ]
  },
  chunkBytes: chunkBytes(packetBytes),
})

// w=7 breaks the rule that w+1 is prime, but is accepted for compatibility with old data.
const blaumRothWordErrors = (w: number): readonly string[] =>
  w === 7 || (w > 2 && isPrime(w + 1)) ? [] : [`w=${w} must be greater than two and w+1 must be prime`]

const liberationWordErrors = (w: number): readonly string[] =>
  w > 2 && isPrime(w) ? [] : [`w=${w} must be greater than two and be prime`]

const liber8tionErrors = (numbers: NumericFields): readonly string[] => {
  const [m, w] = [numericField(numbers, 'm'), numericField(numbers, 'w')]
  return [
    ...(m === 2 ? [] : [`liber8tion: m=${m} must be 2 for liber8tion: revert to 2`]),
    ...(w === 8 ? [] : [`liber8tion: w=${w} must be 8 for liber8tion: revert to 8`]),
  ]
}

const TECHNIQUES: ReadonlyMap<string, Technique> = new Map([
  ['reed_sol_van', reedSolomon],
  ['reed_sol_r6_op', raid6],
  ['cauchy_orig', cauchyTechnique(false)],
  ['cauchy_good', cauchyTechnique(true)],
  ['liberation', liberationTechnique(7, liberationWordErrors)],
  ['blaum_roth', liberationTechnique(7, blaumRothWordErrors)],
  ['liber8tion', liberationTechnique(8, () => [], liber8tionErrors, false)],
])

export const jerasure: Plugin = (reader) => {
  const name = reader.profile.get('technique') ?? ''
  const technique = TECHNIQUES.get(name)
  if (technique !== undefined)
    return buildErasureCode(reader, technique, (chunks) =>
      mappingErrors(reader.profile.get('mapping') ?? '', chunks),
    )
  reader.addErrors(
    `technique=${name} is not a valid coding technique.  Choose one of the following: ${[...TECHNIQUES.keys()].join(', ')}`,
  )
  return reader.failure(ERRNO.ENOENT)
}

/** The error if `mapping` is set and its length is not `chunks`. `readCount`: how many times the plugin has read the mapping. */
export const mappingErrors = (mapping: string, chunks: number, readCount = 1): readonly string[] => {
  const mappedChunks = mapping.length * readCount
  return mappedChunks === 0 || mappedChunks === chunks
    ? []
    : [`mapping ${mapping} maps ${mappedChunks} chunks instead of the expected ${chunks} and will be ignored`]
}
