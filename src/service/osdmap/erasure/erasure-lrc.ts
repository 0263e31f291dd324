/**
 * The lrc plugin: layers of other codes over the same chunks, so that a lost chunk is repaired from a few neighbours.
 *
 * A profile has either `k`, `m` and `l`, from which the layers are generated, or `mapping`, `layers` and optionally
 * `crush-steps`.
 *
 * Source: ceph src/erasure-code/lrc/ErasureCodeLrc.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import { SINCE } from '#ceph/map/release-rule.ts'
import type { CommandReply } from '#service/contract.ts'
import type { ErasureCode, Plugin, RuleStep } from './erasure-code.ts'
import { LRC_ERROR } from './lrc-error.ts'
import { parseLayers, type Layer } from './lrc-layer.ts'
import { parseRuleSteps } from './lrc-rule-step.ts'
import { CHUNKS_MAX, printProfile, type ProfileReader } from './profile-reader.ts'

const UNSET = -1
const GENERATED_FIELDS = ['mapping', 'layers', 'crush-steps'] as const

type Refusal = E.Either<CommandReply, never>

export const lrc: Plugin = (reader, load, release) => {
  const defaultSteps = expandKml(reader)
  if (E.isLeft(defaultSteps)) return defaultSteps
  const { profile } = reader
  reader.text('crush-root', 'default')
  reader.text('crush-device-class', '')
  const steps = parseRuleSteps(reader, defaultSteps.right)
  if (E.isLeft(steps)) return steps
  const layers = parseLayers(reader)
  if (E.isLeft(layers)) return layers
  const codes: ErasureCode[] = []
  for (const layer of layers.right) {
    const code = load(
      new Map([['plugin', release >= SINCE.isaLayers ? 'isa' : 'jerasure'], ...layer.profile]),
    )
    if (E.isLeft(code)) return code
    codes.push(code.right)
  }
  const mapping = profile.get('mapping')
  if (mapping === undefined)
    return failWith(
      reader,
      LRC_ERROR.MAPPING,
      `the 'mapping' profile is missing from ${printProfile(profile)}`,
    )
  const layerError = checkLayers(reader, mapping, layers.right)
  if (layerError !== undefined) return layerError
  // Fields that were generated from k, m and l are not stored in the profile.
  if (!['', String(UNSET)].includes(profile.get('l') ?? '')) {
    profile.delete('mapping')
    profile.delete('layers')
  }
  reader.readRule()
  const dataChunks = mapping.split('D').length - 1
  const [firstCode] = codes
  return E.right({
    profile,
    dataChunks,
    codingChunks: mapping.length - dataChunks,
    chunkBytes: (bytes) => firstCode?.chunkBytes(bytes) ?? 0,
    ruleSteps: steps.right,
    canRepair: (lost) => canRepair(layers.right, codes, lost),
  })
}

// The plugin tries each layer once, from the last to the first, so it gives up on some losses that a second pass could repair.
const canRepair = (
  layers: readonly Layer[],
  codes: readonly ErasureCode[],
  lost: readonly number[],
): boolean | undefined => {
  const unrepaired = layers.reduceRight((missing, { chunks }, i) => {
    const outside = missing.filter((chunk) => chunks[chunk] !== 'D' && chunks[chunk] !== 'c')
    return missing.length - outside.length <= (codes[i]?.codingChunks ?? 0) ? outside : missing
  }, lost)
  if (unrepaired.length > 0) return false
  return codes.every((code) => code.canRepair === undefined) ? true : undefined
}

const failWith = (reader: ProfileReader, errno: number, text: string): Refusal => {
  reader.addErrors(text)
  return reader.failure(errno)
}

const checkLayers = (
  reader: ProfileReader,
  mapping: string,
  layers: readonly Layer[],
): Refusal | undefined => {
  const text = reader.profile.get('layers') ?? ''
  if (layers.length === 0)
    return failWith(
      reader,
      LRC_ERROR.LAYERS_COUNT,
      `layers parameter has 0 which is less than the minimum of one. ${text}`,
    )
  const mismatchedLayer = layers.find(({ chunks }) => chunks.length !== mapping.length)
  if (mismatchedLayer !== undefined)
    return failWith(
      reader,
      LRC_ERROR.MAPPING_SIZE,
      `the first element of the array at position 0 (starting from zero)  is the string '${mismatchedLayer.chunks} ` +
        `found in the layers parameter ${text}. It is expected to be ${mapping.length} characters long ` +
        `but is ${mismatchedLayer.chunks.length} characters long instead `,
    )
  return mapping.length > CHUNKS_MAX
    ? failWith(reader, ERRNO.EINVAL, `there must be <= ${CHUNKS_MAX} chunks`)
    : undefined
}

const DEFAULT_STEPS: readonly RuleStep[] = [{ isLeaf: true, type: 'host', count: 0 }]

/** Generates `mapping` and `layers` from k, m and l if they are given, and returns the steps of the rule. */
const expandKml = (reader: ProfileReader): E.Either<CommandReply, readonly RuleStep[]> => {
  const { profile } = reader
  const numbers = ['k', 'm', 'l'].map((name) => reader.int(name, String(UNSET)))
  if (numbers.every((number) => number === UNSET))
    return reader.hasErrors ? reader.failure() : E.right(DEFAULT_STEPS)
  const [k = 0, m = 0, l = 0] = numbers
  const refuse = (errno: number, text: string): Refusal =>
    failWith(reader, errno, `${text} in ${printProfile(profile)}`)
  if (numbers.includes(UNSET))
    return refuse(LRC_ERROR.ALL_OR_NOTHING, 'All of k, m, l must be set or none of them')
  const conflictingField = GENERATED_FIELDS.find((name) => profile.has(name))
  if (conflictingField !== undefined)
    return refuse(LRC_ERROR.GENERATED, `The ${conflictingField} parameter cannot be set when k, m, l are set`)
  if (l === 0 || (k + m) % l !== 0) return refuse(LRC_ERROR.K_M_MODULO, 'k + m must be a multiple of l')
  const groups = (k + m) / l
  if (k % groups !== 0) return refuse(LRC_ERROR.K_MODULO, 'k must be a multiple of (k + m) / l')
  if (m % groups !== 0) return refuse(LRC_ERROR.M_MODULO, 'm must be a multiple of (k + m) / l')
  // Differs (safe): negative and huge numbers in an lrc erasure code profile are refused; Ceph crashes or exhausts memory.
  if (k < 0 || m < 0 || k + m + groups > CHUNKS_MAX)
    return failWith(reader, ERRNO.EINVAL, `k, m and l must make <= ${CHUNKS_MAX} chunks`)
  if (reader.hasErrors) return reader.failure()
  const shape = { k: k / groups, m: m / groups, l, groups: Math.max(0, groups) }
  profile.set('mapping', globalLayerChunks(shape, '_'))
  profile.set('layers', generatedLayers(shape))
  return E.right(generatedSteps(reader, l, groups))
}

interface GroupShape {
  /** Data and coding chunks of each group, without its local repair chunk. */
  readonly k: number
  readonly m: number
  readonly l: number
  readonly groups: number
}

const globalLayerChunks = ({ k, m, groups }: GroupShape, coding: string): string =>
  Array.from({ length: groups }, () => `${'D'.repeat(k)}${coding.repeat(m)}_`).join('')

// Generates the `layers` field: one layer over all chunks, then one layer for each group.
const generatedLayers = (shape: GroupShape): string => {
  const groups = Array.from({ length: shape.groups }, (_, i) => i)
  const layerOf = (group: number): string =>
    groups.map((i) => (i === group ? `${'D'.repeat(shape.l)}c` : '_'.repeat(shape.l + 1))).join('')
  return JSON.stringify([globalLayerChunks(shape, 'c'), ...groups.map(layerOf)].map((chunks) => [chunks, '']))
}

const generatedSteps = ({ profile }: ProfileReader, l: number, groups: number): readonly RuleStep[] => {
  const locality = profile.get('crush-locality') ?? ''
  const domain = profile.get('crush-failure-domain') ?? 'host'
  if (locality === '') return domain === '' ? DEFAULT_STEPS : [{ isLeaf: true, type: domain, count: 0 }]
  return [
    { isLeaf: false, type: locality, count: groups },
    { isLeaf: true, type: domain, count: l + 1 },
  ]
}
