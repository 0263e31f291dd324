/**
 * Removes OSDs. A destroyed OSD keeps its id and CRUSH location for a replacement; a purged OSD keeps nothing.
 * Source: ceph src/mon/OSDMonitor.cc prepare_command_osd_remove, prepare_command_osd_destroy, prepare_command_osd_purge.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { UUID_ZERO } from '#ceph/codec/type/uuid.ts'
import { ERRNO } from '#ceph/errno.ts'
import { removeItem } from '#ceph/map/crush/remove.ts'
import { OSD_STATE } from '#ceph/map/osd-map/constant.ts'
import { osdExists, osdIsDestroyed, osdIsUp, osdOf } from '#ceph/map/osd-map/osd-map.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { crushDraft, crushFailure, withCrush } from '../crush/crush-change.ts'
import { withInc } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'
import { removeOsdSecrets } from './osd-secret.ts'

/** Removes the OSD in the next epoch: clears its uuid, its metadata and, by toggling them in new_state, all its state bits. */
export const withoutOsd = (context: Context, pending: OsdmapPending, osd: number): OsdmapPending => ({
  ...withInc(pending, {
    newState: withEntry(pending.inc.newState, osd, osdOf(context.services.osdmap.map, osd).state),
    newUuid: withEntry(pending.inc.newUuid, osd, UUID_ZERO),
  }),
  metadata: withEntry(pending.metadata, osd, undefined),
})

interface RemovalArgs {
  readonly id: number
  readonly yes_i_really_mean_it: boolean | undefined
}

const CONFIRMATION_TEXT =
  "Are you SURE?  Did you verify with 'ceph osd safe-to-destroy'?  " +
  'This will mean real, permanent data loss, as well as deletion of cephx and lockbox keys. ' +
  'Pass --yes-i-really-mean-it if you really do.'

/** The error message when no OSD is given. */
export const NO_OSD_ID = 'no osd id specified'

/** The reply if the OSD must not or need not be removed; otherwise undefined. */
export const checkOsdRemoval = (
  { services }: Context,
  { id, yes_i_really_mean_it: isConfirmed }: RemovalArgs,
): CommandReply | undefined => {
  const { map } = services.osdmap
  if (isConfirmed !== true) return failed(ERRNO.EPERM, CONFIRMATION_TEXT)
  if (!osdExists(map, id)) return done(`osd.${id} does not exist`)
  return osdIsUp(map, id) ? failed(ERRNO.EBUSY, `osd.${id} is not \`down\`.`) : undefined
}

/** Marks the OSD as destroyed and removes its keys. */
export const destroyOsd = (
  context: Context,
  pendings: ServicePendings,
  id: number,
): Pick<ServicePendings, 'osdmap' | 'auth' | 'kv'> => {
  const { inc } = pendings.osdmap
  return {
    ...removeOsdSecrets(context, pendings, id, osdOf(context.services.osdmap.map, id).uuid),
    osdmap: withInc(pendings.osdmap, {
      newState: withEntry(inc.newState, id, OSD_STATE.DESTROYED),
      newUuid: withEntry(inc.newUuid, id, UUID_ZERO),
    }),
  }
}

/** Removes the OSD, its keys and its CRUSH entry. */
export const purgeOsd = (
  context: Context,
  pendings: ServicePendings,
  request: Request,
  id: number,
): UpdateResult => {
  const draft = crushDraft(context, pendings)
  const removeResult = removeItem(draft, id, false)
  if (E.isLeft(removeResult) && removeResult.left !== 'ENOENT')
    return replied(request, crushFailure(removeResult.left, `error removing osd.${id} from crush`))
  const isDestroyed = osdIsDestroyed(context.services.osdmap.map, id)
  const { osdmap, auth, kv } = isDestroyed ? pendings : destroyOsd(context, pendings, id)
  const pendingWithoutOsd = withCrush(withoutOsd(context, osdmap, id), draft)
  return prepared(request, { osdmap: pendingWithoutOsd, auth, kv }, done(`purged osd.${id}`))
}
