/** Helpers for OSD messages: identify the sender, check its addresses against the osdmap, and reply with maps. */
import { invariant } from '#base/assert.ts'
import { type EntityAddrvec, legacyAddr, sameAddr, sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { unpackAddrs } from '#ceph/codec/type/packed-addrs.ts'
import { osdExists, osdIsUp, osdOf, type OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { QueryResult, Request, ServiceEffect, UpdateResult, Context } from '#service/contract.ts'

/** Returns the sender's OSD id. Only for message types that service/message/message-access.ts restricts to OSDs. */
export const osdOfRequest = ({ session: { sender } }: Pick<Request, 'session'>): number => {
  invariant(sender.kind === 'osd', 'the sender is not an OSD')
  return sender.id
}

/** Whether two address vectors are equal, or one consists of just the other's v1 address. Source: entity_addrvec_t::legacy_equals. */
export const sameLegacyAddrs = (a: EntityAddrvec, b: EntityAddrvec): boolean => {
  if (sameAddrvec(a, b)) return true
  const [onlyA] = a.length === 1 ? a : []
  const [onlyB] = b.length === 1 ? b : []
  const legacyA = legacyAddr(a)
  const legacyB = legacyAddr(b)
  return (
    (onlyA !== undefined && legacyA !== undefined && legacyB !== undefined && sameAddr(onlyA, legacyB)) ||
    (onlyB !== undefined && legacyB !== undefined && legacyA !== undefined && sameAddr(onlyB, legacyA))
  )
}

/** Whether the OSD is up in the map at the sender's address. */
export const isUpAtSender = (map: OsdMap, osd: number, { session }: Pick<Request, 'session'>): boolean =>
  osdIsUp(map, osd) && sameLegacyAddrs(unpackAddrs(osdOf(map, osd).clientAddrs), session.addrs)

/** Whether the OSD's last addresses in the map are the sender's, whether it is up or down. */
export const isKnownSender = (map: OsdMap, osd: number, { session }: Pick<Request, 'session'>): boolean =>
  osdExists(map, osd) && sameLegacyAddrs(unpackAddrs(osdOf(map, osd).clientAddrs), session.addrs)

type Replied = Extract<QueryResult, { readonly _tag: 'Replied' }>

/** Replies to the request with the maps from epoch `since` on. */
export const replyWithMaps = (
  request: Request,
  since: number,
  extraEffects: readonly ServiceEffect[] = [],
): Replied => ({ _tag: 'Replied', effects: [...extraEffects, { _tag: 'SendOsdmaps', request, since }] })

/** Proposes the pending changes; after the commit the sender gets the maps from `since` on. */
export const proposeWithMaps = (
  request: Request,
  pendings: Extract<UpdateResult, { readonly _tag: 'Prepared' }>['pendings'],
  since: number,
  effects: readonly ServiceEffect[] = [],
  extraEffects: readonly ServiceEffect[] = [],
): UpdateResult => ({
  _tag: 'Prepared',
  pendings,
  effects,
  afterCommit: [...extraEffects, { _tag: 'SendOsdmaps', request, since }],
})

/** Whether `fsid` is this cluster's fsid. */
export const isOwnFsid = (context: Context, fsid: string): boolean => fsid === context.fsid
