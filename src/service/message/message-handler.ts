/**
 * Dispatches the non-command messages of a service: each message type has one handler, which receives the message with its precise type.
 */
import type { Message } from '#ceph/message/message.ts'
import type {
  Context,
  PaxosService,
  QueryResult,
  Request,
  ServiceName,
  ServicePendings,
  UpdateResult,
} from '../contract.ts'
import { ignoreRequest } from '../proposal/effects.ts'

// Method syntax makes the parameters bivariant, so a handler for one message type is assignable to `MessageHandler<Message>`.
export interface MessageHandler<M extends Message> {
  /** Runs on any monitor, with committed state. Without a query, every message goes to `update`. */
  query?(this: void, context: Context, request: Request, message: M): QueryResult
  /** Runs on the leader when `query` has returned NEEDS_UPDATE. */
  update?(this: void, context: Context, pendings: ServicePendings, request: Request, message: M): UpdateResult
}

export type MessageHandlers = { readonly [M in Message as M['_tag']]?: MessageHandler<M> }

export const NEEDS_UPDATE: QueryResult = { _tag: 'NeedsUpdate' }

/**
 * Builds a service's `preprocessQuery` and `prepareUpdate` from its handlers. A message without a handler gets no reply, and the peon
 * that forwarded it drops the request.
 */
export const dispatchMessages = (
  handlers: MessageHandlers,
): Pick<PaxosService<ServiceName>, 'preprocessQuery' | 'prepareUpdate'> => {
  const handlerOf = ({ message }: Request): MessageHandler<Message> | undefined => handlers[message._tag]
  return {
    preprocessQuery: (context, request) => {
      const handler = handlerOf(request)
      if (handler === undefined) return ignoreRequest(request)
      return handler.query?.(context, request, request.message) ?? NEEDS_UPDATE
    },
    prepareUpdate: (context, pendings, request) =>
      handlerOf(request)?.update?.(context, pendings, request, request.message) ?? ignoreRequest(request),
  }
}
