/** Decodes the monmaps that peer monitors send, and refuses those that this monitor cannot use. */
import * as E from 'fp-ts/lib/Either.js'
import { RANK_MAX } from '../../base/brand.ts'
import { describeDecodeError } from '../../codec/error.ts'
import { decodeFrom } from '../../codec/reader.ts'
import { decodeMonMap, type MonMap } from '../../map/mon-map/mon-map.ts'
import type { Turn } from '../turn.ts'

/**
 * Decodes and validates a peer's monmap.
 *
 * Errors: the reason why the monmap is unusable: it cannot be decoded, belongs to another cluster, has too many monitors, or
 *         its ranks do not list every monitor exactly once.
 */
export const decodePeerMonmap = (turn: Turn, bytes: Buffer): E.Either<string, MonMap> => {
  const decoded = decodeFrom(decodeMonMap, bytes)
  if (E.isLeft(decoded)) return E.left(describeDecodeError(decoded.left))
  const { fsid, ranks, mons } = decoded.right
  if (fsid !== turn.state.config.fsid) return E.left(`it belongs to cluster ${fsid}`)
  if (new Set(ranks).size !== mons.size || ranks.length !== mons.size)
    return E.left('its ranks do not contain each monitor once')
  if (ranks.length > RANK_MAX + 1) return E.left(`it has more than ${RANK_MAX + 1} monitors`)
  return decoded
}
