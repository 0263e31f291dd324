/** The osdmap of the epoch that a command asks about. */
import * as E from 'fp-ts/lib/Either.js'
import { ForgetfulMap } from '../../base/forgetful-map.ts'
import { invariant, known } from '../../base/assert.ts'
import { packedOsdMapOf } from '../../map/osd-map/codec.ts'
import type { OsdMap } from '../../map/osd-map/osd-map.ts'
import type { Command, CommandReply, Context } from '../contract.ts'
import { ERRNO } from '../errno.ts'
import { failed } from '../reply.ts'
import { fullMapBytes } from './version.ts'

/** Maximum number of cached replies per map. */
const KEPT_REPLIES_MAX = 8

const keptReplies = new ForgetfulMap<OsdMap, Map<string, CommandReply>>()

/** The reply that `make` builds from `map`; for a command without arguments it is cached per map, format and `release`. */
export const oncePerMap = (
  map: OsdMap,
  command: Command,
  make: () => CommandReply,
  release = 0,
): CommandReply => {
  if (command.fields.size > 0) return make()
  const kept = keptReplies.get(map) ?? new Map<string, CommandReply>()
  keptReplies.set(map, kept)
  const name = `${release} ${command.prefix} ${command.format}`
  const reply = kept.get(name) ?? make()
  if (kept.size < KEPT_REPLIES_MAX) kept.set(name, reply)
  return reply
}

/** Calls `run` with the map of epoch `asked` (default: the newest) and a function that returns its bytes. */
export const withMapOfEpoch = (
  context: Context,
  asked: number | undefined,
  run: (map: OsdMap, bytes: () => Buffer) => CommandReply,
): CommandReply => {
  const { map } = context.committed.osdmap
  const epoch = asked ?? map.epoch
  if (epoch === map.epoch && epoch > 0)
    return run(map, () => known(fullMapBytes(context.store, epoch), `osdmap full_${epoch}`))
  const bytes = fullMapBytes(context.store, epoch)
  if (bytes === undefined) return failed(ERRNO.ENOENT, `there is no map for epoch ${epoch}`)
  const old = packedOsdMapOf(bytes)
  invariant(E.isRight(old), `osdmap full_${epoch} in the store cannot be decoded`)
  return run(old.right, () => bytes)
}
