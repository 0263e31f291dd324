/**
 * The outcome of an `fs` or `mds` command: a reply, and the new pending values if the command changes any.
 * A successful command creates a new epoch of the fsmap, even when it changes nothing.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::prepare_command.
 */
import type { ERRNO } from '#ceph/errno.ts'
import { replyEffect, done, failed } from '../command/reply.ts'
import type { CommandReply, Request, ServicePendings, UpdateResult } from '../contract.ts'
import { clusterLog } from '../proposal/effects.ts'

export interface Outcome {
  readonly reply: CommandReply
  readonly pendings?: ServicePendings
  /** Lines for the cluster log. */
  readonly log?: readonly string[]
}

export const refuse = (errno: (typeof ERRNO)[keyof typeof ERRNO], text: string): Outcome => ({
  reply: failed(errno, text),
})

export const noChange = (text = ''): Outcome => ({ reply: done(text) })

export const propose = (pendings: ServicePendings, text = '', log: readonly string[] = []): Outcome => ({
  reply: done(text),
  pendings,
  log,
})

/** Returns the pending values of the mdsmap and the osdmap that differ between `before` and `after`. */
export const changedPendings = (
  before: ServicePendings,
  after: ServicePendings,
): Partial<ServicePendings> => ({
  ...(after.mdsmap === before.mdsmap ? {} : { mdsmap: after.mdsmap }),
  ...(after.osdmap === before.osdmap ? {} : { osdmap: after.osdmap }),
})

export const toUpdateResult = (
  before: ServicePendings,
  request: Request,
  { reply, pendings, log = [] }: Outcome,
): UpdateResult => {
  const effects = log.map((text) => clusterLog('info', text))
  if (reply.code < 0) return { _tag: 'Replied', effects: [...effects, replyEffect(request, reply)] }
  const after = pendings ?? before
  return {
    _tag: 'Prepared',
    pendings: { ...changedPendings(before, after), mdsmap: after.mdsmap },
    effects,
    afterCommit: [replyEffect(request, reply)],
  }
}
