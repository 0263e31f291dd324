/**
 * Parses the `layers` field of an lrc profile: `[["DDc_", "plugin=isa"], …]`, each with the roles of all chunks and its own profile.
 *
 * Source: ceph src/erasure-code/lrc/ErasureCodeLrc.cc layers_description, layers_parse, layers_init.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO } from '#ceph/errno.ts'
import type { CommandReply } from '#service/contract.ts'
import { isObject, parseProfileObject, parseProfile } from './erasure-profile.ts'
import { LRC_ERROR } from './lrc-error.ts'
import { printProfile, type Profile, type ProfileReader } from './profile-reader.ts'
import { isArray, readSpiritJson, type SpiritJson, spiritType, writeSpiritJson } from './spirit-json.ts'

export interface Layer {
  /** A character for each chunk: `D` is a data chunk of this layer, `c` a coding chunk; any other character means unused. */
  readonly chunks: string
  readonly profile: Profile
}

export const parseLayers = (reader: ProfileReader): E.Either<CommandReply, readonly Layer[]> => {
  const failWith = (errno: number, text: string): E.Either<CommandReply, never> => {
    reader.addErrors(text)
    return reader.failure(errno)
  }
  const text = reader.profile.get('layers')
  if (text === undefined)
    return failWith(LRC_ERROR.DESCRIPTION, `could not find 'layers' in ${printProfile(reader.profile)}`)
  const list = parseArrayField(reader, 'layers', text)
  if (E.isLeft(list)) return list
  const layers: Layer[] = []
  for (const [position, entry] of list.right.entries()) {
    const type = spiritType(entry)
    if (!isArray(entry))
      return failWith(
        LRC_ERROR.ARRAY,
        `each element of the array ${text} must be a JSON array but ${writeSpiritJson(entry)} ` +
          `at position ${position} is of type ${type} instead`,
      )
    const [chunks, options = ''] = entry
    if (chunks === undefined) continue
    const typeErrorText = (which: string, value: SpiritJson, expected: string): string =>
      `the ${which} element of the entry ${writeSpiritJson(value)} (first is zero) ${position} in ${text} ` +
      `is of type ${spiritType(value)} instead of ${expected}`
    if (typeof chunks !== 'string')
      return failWith(LRC_ERROR.STRING, typeErrorText('first', chunks, 'string'))
    if (typeof options !== 'string' && !isObject(options))
      return failWith(LRC_ERROR.CONFIG_OPTIONS, typeErrorText('second', options, 'string or object'))
    const profile = typeof options === 'string' ? parseProfile(options) : parseProfileObject(options)
    if (E.isLeft(profile)) return failWith(ERRNO.EINVAL, profile.left)
    layers.push({ chunks, profile: withLayerDefaults(profile.right, chunks) })
  }
  return E.right(layers)
}

/** Parses a profile field that must be a JSON array. */
export const parseArrayField = (
  reader: ProfileReader,
  name: string,
  text: string,
): E.Either<CommandReply, readonly SpiritJson[]> => {
  const json = readSpiritJson(text)
  if (E.isRight(json) && isArray(json.right)) return E.right(json.right)
  reader.addErrors(
    E.isLeft(json)
      ? `failed to parse ${name}='${text}' at ${json.left}`
      : `${name}='${text}' must be a JSON array but is of type ${spiritType(json.right)} instead`,
  )
  return reader.failure(E.isLeft(json) ? LRC_ERROR.PARSE_JSON : LRC_ERROR.ARRAY)
}

const withLayerDefaults = (profile: Profile, chunks: string): Profile => {
  const count = (part: string): string => String(chunks.split(part).length - 1)
  return new Map([['k', count('D')], ['m', count('c')], ['technique', 'reed_sol_van'], ...profile])
}
