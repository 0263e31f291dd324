/** Reads the monmap of any stored epoch. Source: ceph src/mon/MonmapMonitor.cc preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '../../codec/reader.ts'
import { decodeMonMap, type MonMap } from '../../map/mon-map/mon-map.ts'
import type { StoreView } from '../../store/view.ts'
import type { CommandReply, Context } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { failed } from '../reply.ts'

/** Undefined if the epoch is not stored, or cannot be decoded. */
export const storedMonmap = (store: StoreView, epoch: number): MonMap | undefined => {
  const bytes = store.get('monmap', String(epoch))
  const map = bytes === undefined ? undefined : decodeFrom(decodeMonMap, bytes)
  return map !== undefined && E.isRight(map) ? map.right : undefined
}

/** Returns the committed map of `epoch` (by default the newest); an error reply if the epoch is not stored. */
export const monmapOfEpoch = (
  context: Context,
  epoch: number | undefined,
): E.Either<CommandReply, MonMap> => {
  if (epoch === undefined || epoch === 0) return E.right(context.monmap)
  return E.fromNullable(failed(ERRNO.ENOENT, `there is no map for epoch ${epoch}`))(
    storedMonmap(context.store, epoch),
  )
}
