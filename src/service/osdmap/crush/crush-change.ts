/** Shared code of the commands that change the CRUSH map. */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import type { CrushMap } from '#ceph/map/crush/crush-map.ts'
import { CrushDraft, type CrushEditError } from '#ceph/map/crush/draft.ts'
import { findEncodingError } from '#ceph/map/crush/storable.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { CommandReply, Request, ServicePendings, UpdateResult, Context } from '#service/contract.ts'
import { nextCrush } from '../pending.ts'
import type { OsdmapPending } from '../state.ts'

/** Creates an editable copy of the next epoch's CRUSH map. */
export const crushDraft = (context: Context, pendings: ServicePendings): CrushDraft =>
  new CrushDraft(nextCrush(context.services.osdmap.map, pendings.osdmap))

/** `pending` with the draft as its CRUSH map. */
export const withCrush = (pending: OsdmapPending, draft: CrushDraft): OsdmapPending => ({
  ...pending,
  crush: draft.done(),
})

/** The reply to a command that sets an empty name. Ceph accepts such a name and then cannot read its own map. */
export const EMPTY_NAME_REPLY = failed(ERRNO.EINVAL, 'a name in the crush map cannot be empty')

export const refuseUnstorable = (crush: CrushMap | CrushDraft): CommandReply | undefined => {
  const reason = findEncodingError(crush)
  return reason === undefined ? undefined : failed(ERRNO.EINVAL, reason)
}

/** Proposes the draft and replies with `text`, or fails with EINVAL if the draft has an empty name or cannot be encoded. */
export const proposeCrush = (
  request: Request,
  pendings: ServicePendings,
  draft: CrushDraft,
  text = '',
): UpdateResult => {
  const refusal = draft.hasEmptyName() ? EMPTY_NAME_REPLY : refuseUnstorable(draft)
  return refusal === undefined
    ? prepared(request, { osdmap: withCrush(pendings.osdmap, draft) }, done(text))
    : replied(request, refusal)
}

export const missingItemReply = (name: string): CommandReply =>
  failed(ERRNO.ENOENT, `item ${name} does not exist`)

/** The reply to an edit that failed. */
export const crushFailure = (error: CrushEditError, text?: string): CommandReply =>
  failed(ERRNO[error], text ?? printErrno(ERRNO[error]))

/** Proposes the draft if the edit succeeded. */
export const proposeEdit = (
  request: Request,
  pendings: ServicePendings,
  draft: CrushDraft,
  edit: E.Either<CrushEditError, unknown>,
  text: string,
): UpdateResult =>
  E.isLeft(edit) ? replied(request, crushFailure(edit.left)) : proposeCrush(request, pendings, draft, text)
