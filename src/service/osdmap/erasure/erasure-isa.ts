/** The isa plugin. Source: ceph src/erasure-code/isa/ErasureCodeIsa.cc, ErasureCodePluginIsa.cc. */
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { Plugin } from './erasure-code.ts'
import type { Profile } from './profile-reader.ts'
import { buildErasureCode, type NumericFields, type Technique } from './technique.ts'

// The alignment of chunks: Ceph's EC_ISA_ADDRESS_ALIGNMENT.
const ALIGNMENT_BYTES = 32

const numericField = (numbers: NumericFields, name: string): number => numbers.get(name) ?? 0

const COMMON_TECHNIQUE = {
  defaults: [
    ['k', '7'],
    ['m', '3'],
  ],
  hasChunkAlignment: false,
  chunkBytes: (numbers: NumericFields, objectBytes: number) => {
    const chunk = Math.ceil(objectBytes / numericField(numbers, 'k'))
    return Math.ceil(chunk / ALIGNMENT_BYTES) * ALIGNMENT_BYTES
  },
} as const

// The limits of the Vandermonde matrix. Beyond them, some combinations of lost chunks cannot be recovered.
const VANDERMONDE_MAX = { k: 32, m: 4, kWithFour: 21 } as const

const vandermondeErrors = (numbers: NumericFields): readonly string[] => {
  const [k, m] = [numericField(numbers, 'k'), numericField(numbers, 'm')]
  return [
    ...(k > VANDERMONDE_MAX.k ? [`Vandermonde: m=${m} should be less/equal than 32 : revert to k=32`] : []),
    ...(m > VANDERMONDE_MAX.m
      ? [`Vandermonde: m=${m} should be less than 5 to guarantee an MDS codec: revert to m=4`]
      : []),
    ...(m >= VANDERMONDE_MAX.m && k > VANDERMONDE_MAX.kWithFour
      ? [`Vandermonde: k=${k} should be less than 22 to guarantee an MDS codec with m=4: revert to k=21`]
      : []),
  ]
}

const TECHNIQUES: ReadonlyMap<string, Technique> = new Map<string, Technique>([
  ['reed_sol_van', { ...COMMON_TECHNIQUE, errors: vandermondeErrors }],
  ['cauchy', { ...COMMON_TECHNIQUE, errors: () => [] }],
])

const CODING_CHUNKS_MAX = 32

const withCodingLimit = (technique: Technique): Technique => ({
  ...technique,
  errors: (numbers) =>
    numericField(numbers, 'm') > CODING_CHUNKS_MAX
      ? [
          `isa: m=${numericField(numbers, 'm')} should be less/equal than ${CODING_CHUNKS_MAX} : revert to m=${CODING_CHUNKS_MAX}`,
        ]
      : technique.errors(numbers),
})

/** Ceph's notice, if `release` replaces the profile's technique reed_sol_van with cauchy; otherwise undefined. */
export const cauchyNotice = (profile: Profile, release: number): string | undefined => {
  const [k = 0, m = 0] = COMMON_TECHNIQUE.defaults.map(([name, text]) => Number(profile.get(name) ?? text))
  const isVandermonde = (profile.get('technique') ?? 'reed_sol_van') === 'reed_sol_van'
  if (release < SINCE.isaSwitchesToCauchy || !isVandermonde || k > VANDERMONDE_MAX.k) return undefined
  const guarantee = 'to guarantee an MDS codec'
  if (m > VANDERMONDE_MAX.m)
    return `Vandermonde: m=${m} should be less than 5 ${guarantee}: switching to Cauchy technique`
  return m === VANDERMONDE_MAX.m && k > VANDERMONDE_MAX.kWithFour
    ? `Vandermonde: k=${k} should be less than 22 ${guarantee} with m=4: switching to Cauchy technique`
    : undefined
}

export const isa: Plugin = (reader, _load, release) => {
  const requested = reader.profile.get('technique') ?? 'reed_sol_van'
  const name = cauchyNotice(reader.profile, release) === undefined ? requested : 'cauchy'
  reader.profile.set('technique', name)
  const technique = TECHNIQUES.get(name)
  if (technique !== undefined)
    return buildErasureCode(reader, release >= SINCE.shardLimits ? withCodingLimit(technique) : technique)
  reader.addErrors(
    `technique=${name} is not a valid coding technique.  Choose one of the following: reed_sol_van,cauchy`,
  )
  return reader.failure(ERRNO.ENOENT)
}
