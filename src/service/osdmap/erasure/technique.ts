/** Shared code of the plugins jerasure and isa, which offer several techniques with a few numeric fields each. */
import * as E from 'fp-ts/lib/Either.js'
import type { CommandReply } from '#service/contract.ts'
import type { ErasureCode } from './erasure-code.ts'
import { chunkCountErrors, type ProfileReader } from './profile-reader.ts'

/** The numeric fields of a profile by name, as the plugin reads them. */
export type NumericFields = ReadonlyMap<string, number>

export interface Technique {
  /** Numeric fields with their defaults, in the order in which they are read. */
  readonly defaults: readonly (readonly [name: string, text: string])[]
  /** Whether the technique supports `jerasure-per-chunk-alignment`. */
  readonly hasChunkAlignment: boolean
  /** Validates the fields, and returns the error messages in Ceph's order. */
  readonly errors: (numbers: NumericFields) => readonly string[]
  readonly chunkBytes: (numbers: NumericFields, objectBytes: number, perChunk: boolean) => number
}

/** Validates a profile for `technique` and builds its erasure code. `mappingErrors` checks the `mapping` field against k + m. */
export const buildErasureCode = (
  reader: ProfileReader,
  technique: Technique,
  mappingErrors: (chunks: number) => readonly string[] = () => [],
): E.Either<CommandReply, ErasureCode> => {
  const numbers = new Map(technique.defaults.map(([name, fallback]) => [name, reader.int(name, fallback)]))
  const dataChunks = numbers.get('k') ?? 0
  const codingChunks = numbers.get('m') ?? 0
  reader.addErrors(
    ...mappingErrors(dataChunks + codingChunks),
    ...chunkCountErrors(dataChunks, codingChunks),
    ...technique.errors(numbers),
  )
  if (reader.hasErrors) return reader.failure()
  const alignment = technique.hasChunkAlignment
    ? reader.text('jerasure-per-chunk-alignment', 'false')
    : 'false'
  reader.readRule()
  const perChunk = alignment === 'yes' || alignment === 'true'
  return E.right({
    profile: reader.profile,
    dataChunks,
    codingChunks,
    chunkBytes: (bytes) => technique.chunkBytes(numbers, bytes, perChunk),
  })
}
