/** Effects that several services have in common, besides the answers to commands in reply.ts. */
import { refusal, RESULT } from '../auth/refusal.ts'
import type { LogLevel, QueryResult, Request, ServiceEffect, UpdateResult } from './contract.ts'

/** A line for the cluster log, in the name of this monitor. */
export const clusterLog = (level: LogLevel, text: string): ServiceEffect => ({
  _tag: 'ClusterLog',
  channel: 'cluster',
  level,
  text,
})

/** Ends a request without an answer: nothing changes, and a peon forgets it. */
export const ignored = (request: Request): Extract<QueryResult, { _tag: 'Answered' }> => ({
  _tag: 'Answered',
  effects: [{ _tag: 'NoReply', request }],
})

/** Ends a daemon's message that has invalid content: nothing changes, and the log says why. */
export const notBelieved = (request: Request, why: string): Extract<UpdateResult, { _tag: 'Answered' }> => ({
  _tag: 'Answered',
  effects: [
    { _tag: 'Refused', request, refusal: refusal('Malformed', RESULT.EINVAL, why) },
    { _tag: 'NoReply', request },
  ],
})
