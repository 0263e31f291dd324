/**
 * `osd crush rm` and `unlink`: remove an item everywhere or only below an ancestor.
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { withEntry } from '#base/ordered.ts'
import { ERRNO } from '#ceph/errno.ts'
import { removeItem, removeItemUnder } from '#ceph/map/crush/remove.ts'
import { replied, done, failed, prepared } from '#service/command/reply.ts'
import type { Command, Context, Request, ServicePendings, UpdateResult } from '#service/contract.ts'
import { withInc } from '../pending.ts'
import { crushDraft, crushFailure, withCrush } from './crush-change.ts'

interface RemoveArgs {
  readonly name: string
  readonly ancestor: string | undefined
}

/** Creates the update handler of `rm` or `unlink`. With `unlinkOnly`, a bucket is removed from its parent but not deleted. */
export const createRemoveHandler =
  (unlinkOnly: boolean) =>
  (
    context: Context,
    pendings: ServicePendings,
    request: Request,
    { args: { name, ancestor } }: Command<RemoveArgs>,
  ): UpdateResult => {
    const draft = crushDraft(context, pendings)
    const id = draft.idOfName(name)
    if (id === undefined) return replied(request, done(`device '${name}' does not appear in the crush map`))
    const ancestorId = ancestor === undefined ? undefined : draft.idOfName(ancestor)
    if (ancestor !== undefined && ancestorId === undefined)
      return replied(
        request,
        failed(ERRNO.ENOENT, `ancestor item '${ancestor}' does not appear in the crush map`),
      )
    const removeResult =
      ancestorId !== undefined && ancestorId < 0
        ? removeItemUnder(draft, id, ancestorId, unlinkOnly)
        : removeItem(draft, id, unlinkOnly)
    if (E.isLeft(removeResult))
      return replied(
        request,
        removeResult.left === 'ENOENT'
          ? done(`item ${id} does not appear in that position`)
          : crushFailure(removeResult.left),
      )
    const nextPending = withCrush(pendings.osdmap, draft)
    const osdmap = unlinkOnly
      ? nextPending
      : withInc(nextPending, { newCrushNodeFlags: withEntry(nextPending.inc.newCrushNodeFlags, id, 0) })
    return prepared(request, { osdmap }, done(`removed item id ${id} name '${name}' from crush map`))
  }
