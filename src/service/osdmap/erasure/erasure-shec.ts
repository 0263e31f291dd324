/**
 * The shec plugin. In Ceph it reports invalid numeric fields to its log, not to the client.
 *
 * Source: ceph src/erasure-code/shec/ErasureCodeShec.cc, ErasureCodePluginShec.cc.
 */
import * as E from 'fp-ts/lib/Either.js'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { ERRNO } from '#ceph/errno.ts'
import type { Plugin } from './erasure-code.ts'
import type { Profile } from './profile-reader.ts'

const DEFAULTS = { k: 4, m: 3, c: 2, w: 8 } as const
const WORD_SIZES: readonly number[] = [8, 16, 32]
const INT_BYTES = 4
const LIMITS = { dataChunks: 12, chunks: 20 } as const

export const shec: Plugin = (reader) => {
  const { profile } = reader
  const technique = profile.get('technique') ?? 'multiple'
  profile.set('technique', technique)
  if (technique !== 'single' && technique !== 'multiple') {
    reader.addErrors(
      `technique=${technique} is not a valid coding technique. Choose one of the following: single, multiple `,
    )
    return reader.failure(ERRNO.ENOENT)
  }
  const chunks = parseChunkCounts(profile)
  if (chunks === undefined) return reader.failure()
  const wordBits = parseIntField(profile, 'w') ?? DEFAULTS.w
  const alignment = chunks.k * (WORD_SIZES.includes(wordBits) ? wordBits : DEFAULTS.w) * INT_BYTES
  reader.readRule()
  return E.right({
    profile,
    dataChunks: chunks.k,
    codingChunks: chunks.m,
    // The loss of more than c chunks can be repaired only in some combinations.
    canRepair: (lost) => (lost.length <= chunks.c ? true : undefined),
    chunkBytes: (bytes) => (Math.ceil(bytes / alignment) * alignment) / chunks.k,
  })
}

const parseIntField = (profile: Profile, name: string): number | undefined => {
  const number = parseInteger(profile.get(name) ?? '')
  return E.isRight(number) ? Number(number.right) : undefined
}

// Reads k, m and c, which must be given together or not at all. Returns undefined if they are invalid.
const parseChunkCounts = (profile: Profile): Readonly<Record<'k' | 'm' | 'c', number>> | undefined => {
  if (['k', 'm', 'c'].every((name) => !profile.has(name))) return DEFAULTS
  const [k, m, c] = ['k', 'm', 'c'].map((name) => parseIntField(profile, name))
  if (k === undefined || m === undefined || c === undefined) return undefined
  const isValid = c > 0 && c <= m && m <= k && k <= LIMITS.dataChunks && k + m <= LIMITS.chunks
  return isValid ? { k, m, c } : undefined
}
