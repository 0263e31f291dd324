/**
 * The requests of one process that may change a service take effect in the order of their sending. So while one of them waits, for whatever
 * reason, the later ones wait behind it (waiter-table.ts). Nor is a later one answered from the committed state, which lacks the earlier one.
 *
 * Each kind of periodic message, such as a beacon, has an order of its own: a request that waits must not make its daemon look dead.
 * Source: `Drain` in spec/MonOsd.tla.
 */
import type { Request } from '#service/contract.ts'
import { MESSAGE_RULES } from '#service/message/message-access.ts'
import { mayBeLost } from '#service/message/message-resend.ts'
import { keyOf } from './request-table.ts'

/** Names the requests with which `request` keeps its order; undefined for a read. A forwarded request has a session of its own, so that is no identity. */
export const orderOf = ({ session, message: { _tag }, definition }: Request): string | undefined => {
  const rule = MESSAGE_RULES[_tag]
  const service = definition?.update === undefined ? rule?.service : definition.service
  if (service === undefined || rule?.isUnordered === true) return undefined
  const kind = mayBeLost(_tag) ? _tag : service
  return `${kind} ${keyOf(session)} ${session.identity.globalId} ${session.addrs[0]?.nonce ?? 0}`
}

/** Whether an OSD sends this request once, and then waits for a map that shows it. */
export const awaitsMap = ({ message: { _tag } }: Request): boolean =>
  MESSAGE_RULES[_tag]?.from === 'osd' && !mayBeLost(_tag)
