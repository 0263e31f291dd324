/**
 * Identifies the sender of a forwarded request. A peon passes on the sender's entity name and mon caps, but a `ceph-mon` peon omits the
 * name when it forwards a request again after an election. Everything else in the MForward is only claimed by the sender, and many
 * entities have the same caps. So the leader does not guess the name: it makes the sender repeat the request.
 *
 * Ceph's clients and daemons repeat most messages only in a new session (service/message/message-resend.ts), which they open when their monitor
 * is missing from a monmap that they receive. So the reply is a redirect: the current monmap without that peon. The next monitor sends
 * the complete monmap, and handles the repeated request under the sender's name. Monclave's own clients repeat the request at once.
 *
 * Differs (safe): When a `ceph-mon` peon forwards a request again after an election, Ceph's leader handles it without the sender's name.
 *          This monitor instead makes the sender connect to another monitor and repeat the request there.
 * Source: ceph src/mon/Monitor.cc Monitor::resend_routed_requests; src/mon/MonClient.cc MonClient::handle_monmap.
 */
import { expectDefined } from '#base/assert.ts'
import { ALLOW_ALL, type MonCap } from '#ceph/auth/cap/mon-cap.ts'
import { MON_ENTITY } from '#ceph/auth/key-server.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { FEATURE, hasFeature } from '#ceph/codec/type/feature.ts'
import { removeMon } from '#ceph/map/mon-map/edit.ts'
import { monMapBytesFor } from '#ceph/map/mon-map/mon-map.ts'
import type { MForward } from '#ceph/message/forward.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { rankOfConnection } from '#monitor/quorum/peer.ts'
import type { Request, ServiceEffect } from '#service/contract.ts'
import { isResentInNewSession } from '#service/message/message-resend.ts'
import { claimOf, senderFieldsOf, NO_NAME, type Session } from '#service/message/sender.ts'
import { runServiceEffects } from './service-effect.ts'

export const forwardedSender = (
  m: MForward,
  globalId: bigint,
  caps: MonCap,
): Pick<Session, 'sender' | 'claimed' | 'identity'> => {
  const claimed = { type: m.clientType, num: m.embedded.src.num }
  const login = { globalId, globalIdStatus: 'NONE', caps } as const
  if (m.entityName.type !== NO_NAME.type)
    return senderFieldsOf(claimed, { entityName: m.entityName, ...login })
  // The peon's own request. A client with these capabilities gains nothing by this claim, because it may read the key `mon.`.
  if (claimed.type === ENTITY_TYPE.mon && m.clientCaps === ALLOW_ALL.text)
    return senderFieldsOf(claimed, { entityName: MON_ENTITY, ...login })
  return {
    sender: { kind: 'client' },
    claimed: claimOf(claimed),
    identity: { entityName: undefined, ...login },
  }
}

/**
 * Whether the request is handled without an entity name, because a redirect would not make the sender resend it. An MDS resends
 * MRemoveSnaps only with a new osdmap, and the Linux kernel client keeps its session whatever monmap it receives. The kernel client lacks
 * the feature SERVER_OCTOPUS, and its only command is `osd blocklist`. A false claim gains nothing here: the capabilities alone decide,
 * and no reply is looked up or stored.
 * Source: linux net/ceph/mon_client.c ceph_monc_handle_map, ceph_monc_blocklist_add.
 */
const runsWithoutName = ({ message, session }: Request): boolean =>
  message._tag === 'MRemoveSnaps' ||
  (message._tag === 'MMonCommand' &&
    !hasFeature(session.features, FEATURE.SERVER_OCTOPUS) &&
    message.cmd.some((text) => /"osd bl(?:ock|ack)list"/.test(text)))

export const redirect = (turn: Turn, request: Request): ServiceEffect => {
  const { monmap, routeBack } = turn.state
  const { connection } = expectDefined(routeBack.get(request.session.id), 'the route of a forwarded request')
  const peon = expectDefined(
    monmap.ranks[rankOfConnection(turn, connection)],
    'the peon that forwarded a request',
  )
  const monmapBytes = monMapBytesFor(removeMon(monmap, peon), request.session.features)
  return { _tag: 'Reply', request, message: { _tag: 'MMonMap', monmapBytes } }
}

/**
 * Rejects a forwarded request that lacks an entity name; returns false if the request must be handled instead. The sender is redirected
 * if it resends such a message in a new session. Other messages are dropped: beacons and reports are resent on a timer, and although an
 * OSD sends MOSDMarkMeDown and MOSDMarkMeDead only once, it stops or restarts even without a reply.
 */
export const rejectIfNameless = (turn: Turn<'request'>, request: Request): boolean => {
  if (request.session.identity.entityName !== undefined || runsWithoutName(request)) return false
  const { _tag } = request.message
  const isRedirected = isResentInNewSession(_tag)
  turn.log(
    1,
    `forwarded ${_tag} has no entity name: ${isRedirected ? 'redirecting its sender' : 'dropping it'}`,
  )
  runServiceEffects(turn, [isRedirected ? redirect(turn, request) : { _tag: 'NoReply', request }])
  return true
}
