/**
 * FSMap and MDSMap subscriptions: `fsmap` sends the whole fsmap, `fsmap.user` the names of the file systems, `mdsmap.ID` the
 * MDSMap of one file system, and `mdsmap` the MDSMap of the default file system. An MDS that subscribes to `mdsmap` gets the map of the
 * file system that it serves; a standby gets a map that contains only itself.
 *
 * Source: ceph src/mon/MDSMonitor.cc MDSMonitor::check_sub.
 */
import * as E from 'fp-ts/lib/Either.js'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { parseInteger } from '#ceph/config/parse-number.ts'
import { type FsMap, fsMapBytes } from '#ceph/map/fs-map/fs-map.ts'
import { allDaemons, filesystemOfDaemon } from '#ceph/map/fs-map/fs-map-query.ts'
import { EMPTY_MDS_MAP, type MdsMap, mdsMapBytesFor } from '#ceph/map/fs-map/mds-map.ts'
import type { Message } from '#ceph/message/message.ts'
import type { Session, Subscription, SubscriptionReply, Context } from '../contract.ts'
import { visibleFsMap } from './fs-access.ts'

export const subscribeFsMap = (
  context: Context,
  session: Session,
  { what, start }: Subscription,
): SubscriptionReply | undefined => {
  const map = visibleFsMap(context.services.mdsmap.map, session)
  const message = buildMapMessage(context, session, what, map)
  if (message === undefined || message.epoch === 0 || BigInt(message.epoch) < start) return undefined
  return { messages: [message], next: BigInt(message.epoch) + 1n }
}

type MapMessage = Extract<Message, { readonly _tag: 'MFSMap' | 'MFSMapUser' | 'MMDSMap' }>

const buildMapMessage = (
  context: Context,
  session: Session,
  what: string,
  map: FsMap,
): MapMessage | undefined => {
  const { epoch, legacyClientFscid, filesystems } = map
  if (what === 'fsmap') return { _tag: 'MFSMap', epoch, fsmapBytes: fsMapBytes(map) }
  if (what === 'fsmap.user') {
    const names = [...filesystems.values()].map((fs) => ({ fscid: fs.fscid, name: fs.mdsMap.fsName }))
    return { _tag: 'MFSMapUser', epoch, legacyClientFscid, filesystems: names }
  }
  const mdsMap = session.sender.kind === 'mds' ? mapForDaemon(map, session) : mapForClient(map, what)
  return mdsMap === undefined ? undefined : mdsMapMessage(context, mdsMap, session)
}

export const mdsMapMessage = (
  { fsid }: Context,
  map: MdsMap,
  { features }: Session,
): Extract<MapMessage, { readonly _tag: 'MMDSMap' }> => ({
  _tag: 'MMDSMap',
  fsid,
  epoch: map.epoch,
  mdsmapBytes: mdsMapBytesFor(map, features),
  fsName: map.fsName,
})

const mapForDaemon = (map: FsMap, { addrs }: Session): MdsMap => {
  const info = allDaemons(map).findLast((daemon) => sameAddrvec(daemon.addrs, addrs))
  if (info === undefined) return { ...EMPTY_MDS_MAP, epoch: map.epoch }
  return (
    filesystemOfDaemon(map, info.gid)?.mdsMap ?? {
      ...EMPTY_MDS_MAP,
      epoch: map.standbyEpochs.get(info.gid) ?? map.epoch,
      mdsInfo: new Map([[info.gid, info]]),
    }
  )
}

const MDSMAP_ID_PREFIX = 'mdsmap.'

const mapForClient = ({ filesystems, legacyClientFscid }: FsMap, what: string): MdsMap | undefined => {
  const id = what.startsWith(MDSMAP_ID_PREFIX)
    ? parseInteger(what.slice(MDSMAP_ID_PREFIX.length))
    : E.right(BigInt(legacyClientFscid))
  return E.isLeft(id) ? undefined : filesystems.get(Number(id.right))?.mdsMap
}
