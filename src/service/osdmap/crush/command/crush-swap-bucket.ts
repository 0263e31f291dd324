/**
 * `osd crush swap-bucket <source> <dest>`: exchanges the items and names of two buckets. Source: ceph src/mon/OSDMonitor.cc
 * OSDMonitor::prepare_command_impl.
 */
import * as E from 'fp-ts/lib/Either.js'
import { ERRNO, printErrno } from '#ceph/errno.ts'
import type { CrushDraft } from '#ceph/map/crush/draft.ts'
import { swapBuckets } from '#ceph/map/crush/swap.ts'
import { serviceCommand } from '#service/command/command.ts'
import { replied, failed } from '#service/command/reply.ts'
import type { UpdateResult } from '#service/contract.ts'
import { crushDraft, crushFailure, proposeCrush } from '../crush-change.ts'

const OVERRIDE_HINT = 'pass --yes-i-really-mean-it to proceed anyway'

export const crushSwapBucket = serviceCommand({
  service: 'osdmap',
  signature:
    'osd crush swap-bucket name=source,type=CephString,goodchars=[A-Za-z0-9-_.] name=dest,type=CephString,goodchars=[A-Za-z0-9-_.] name=yes_i_really_mean_it,type=CephBool,req=false',
  help: 'swap existing bucket contents from (orphan) bucket <source> and <target>',
  module: 'osd',
  perms: 'rw',
  update: (context, pendings, request, { args: { source, dest, yes_i_really_mean_it: isConfirmed } }) => {
    const draft = crushDraft(context, pendings)
    const refuse = (errno: typeof ERRNO.ENOENT | typeof ERRNO.EPERM, text: string): UpdateResult =>
      replied(request, failed(errno, text))
    const sourceId = draft.idOfName(source)
    const destId = draft.idOfName(dest)
    if (sourceId === undefined) return refuse(ERRNO.ENOENT, `source item ${source} does not exist`)
    if (destId === undefined) return refuse(ERRNO.ENOENT, `dest item ${dest} does not exist`)
    if (isConfirmed !== true && draft.parentOf(sourceId) !== undefined)
      return refuse(ERRNO.EPERM, `source item ${source} is not an orphan bucket; ${OVERRIDE_HINT}`)
    const algs = [algOf(draft, sourceId), algOf(draft, destId)] as const
    if (isConfirmed !== true && algs[0] !== algs[1])
      return refuse(
        ERRNO.EPERM,
        `source bucket alg ${algs[0]} != dest bucket alg ${algs[1]}; ${OVERRIDE_HINT}`,
      )
    const swapResult = swapBuckets(draft, sourceId, destId)
    return E.isLeft(swapResult)
      ? replied(
          request,
          crushFailure(
            swapResult.left,
            `failed to swap bucket contents: ${printErrno(ERRNO[swapResult.left])}`,
          ),
        )
      : proposeCrush(request, pendings, draft, `swapped bucket of ${source} to ${dest}`)
  },
})

const algOf = (draft: CrushDraft, id: number): string => draft.bucket(id)?.alg ?? 'unknown'
