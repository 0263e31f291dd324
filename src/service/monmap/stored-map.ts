/** Reads the monmap of any stored epoch. Source: ceph src/mon/MonmapMonitor.cc preprocess_command. */
import * as E from 'fp-ts/lib/Either.js'
import { type DecodeError, describeDecodeError } from '#ceph/codec/error.ts'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { ERRNO } from '#ceph/errno.ts'
import { decodeMonMap, type MonMap } from '#ceph/map/mon-map/mon-map.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { failed } from '../command/reply.ts'
import type { CommandReply, Context } from '../contract.ts'

const readMonmap = (store: StoreView, epoch: number): E.Either<CommandReply, MonMap> => {
  const bytes = store.get('monmap', String(epoch))
  if (bytes === undefined) return E.left(failed(ERRNO.ENOENT, `there is no map for epoch ${epoch}`))
  return E.mapLeft((error: DecodeError) =>
    failed(ERRNO.EIO, `the stored monmap of epoch ${epoch} cannot be decoded: ${describeDecodeError(error)}`),
  )(decodeFrom(decodeMonMap, bytes))
}

/** For callers that can do without an old map. An adopted cluster may have its first maps in encodings that are no longer read. */
export const storedMonmap = (store: StoreView, epoch: number): MonMap | undefined =>
  E.getOrElseW(() => undefined)(readMonmap(store, epoch))

/** Returns the committed map of `epoch` (by default the newest); an error reply if the epoch is missing or damaged. */
export const monmapOfEpoch = (
  context: Context,
  epoch: number | undefined,
): E.Either<CommandReply, MonMap> => {
  if (epoch === undefined || epoch === 0) return E.right(context.monmap)
  return readMonmap(context.store, epoch)
}
