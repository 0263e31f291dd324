/** Effects that several services have in common, besides the replies to commands in reply.ts. */
import { refusal, AUTH_ERRNO } from '#ceph/auth/refusal.ts'
import type { LogLevel, QueryResult, Request, ServiceEffect, UpdateResult } from '../contract.ts'

/** Returns the effect that adds a line from this monitor to the cluster log. */
export const clusterLog = (level: LogLevel, text: string): ServiceEffect => ({
  _tag: 'ClusterLog',
  channel: 'cluster',
  level,
  text,
})

/** Completes a request without a reply: nothing changes, and a peon that forwarded the request drops it. */
export const ignoreRequest = (request: Request): Extract<QueryResult, { _tag: 'Replied' }> => ({
  _tag: 'Replied',
  effects: [{ _tag: 'NoReply', request }],
})

/** Also logs what was left out of a message whose other parts take effect; see cut.ts. */
export const withLeftOut = (
  request: Request,
  notes: readonly string[],
  result: UpdateResult,
): UpdateResult =>
  notes.length === 0 || !('effects' in result)
    ? result
    : { ...result, effects: [...notes.map((why) => malformed(request, why)), ...(result.effects ?? [])] }

const malformed = (request: Request, why: string): ServiceEffect => ({
  _tag: 'Refused',
  request,
  refusal: refusal('Malformed', AUTH_ERRNO.EINVAL, why),
})

/** Rejects a message that no healthy daemon sends: nothing changes, no reply is sent, and the reason is logged. */
export const rejectAsInvalid = (
  request: Request,
  why: string,
): Extract<UpdateResult, { _tag: 'Replied' }> => ({
  _tag: 'Replied',
  effects: [malformed(request, why), { _tag: 'NoReply', request }],
})
