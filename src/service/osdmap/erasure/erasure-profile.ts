/** Parses erasure code profiles in options and commands. */
import * as E from 'fp-ts/lib/Either.js'
import type { Profile } from './profile-reader.ts'
import { readSpiritJson, type SpiritJson, spiritType } from './spirit-json.ts'

/** Parses pairs such as `['k=2', 'm=1', 'flag']`; a key without `=` has the empty value. */
export const parseProfilePairs = (pairs: readonly string[]): Profile =>
  new Map(
    pairs.map((pair) => {
      const at = pair.indexOf('=')
      return at < 0 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)]
    }),
  )

/**
 * Parses the profile in `text`: pairs such as `plugin=jerasure k=2`, or a JSON object.
 *
 * Differs (safe): an erasure code profile in JSON with a non-string value is refused; Ceph crashes.
 * Source: ceph src/common/str_map.cc get_json_str_map.
 */
export const parseProfile = (text: string): E.Either<string, Profile> => {
  const json = readSpiritJson(text)
  if (E.isLeft(json)) return E.right(parseProfilePairs(text.split(/[\t\n ]+/).filter((pair) => pair !== '')))
  return isObject(json.right)
    ? parseProfileObject(json.right)
    : E.left(`${text} must be a JSON object but is of type ${spiritType(json.right)} instead`)
}

export const parseProfileObject = (fields: ReadonlyMap<string, SpiritJson>): E.Either<string, Profile> => {
  const profile = new Map<string, string>()
  for (const [name, value] of fields) {
    if (typeof value !== 'string') return E.left(`${name} must be a JSON string`)
    profile.set(name, value)
  }
  return E.right(profile)
}

export const isObject = (value: SpiritJson): value is ReadonlyMap<string, SpiritJson> => value instanceof Map
