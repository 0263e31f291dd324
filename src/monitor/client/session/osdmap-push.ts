/** Sends each new osdmap to an OSD outside its subscription, so that it shares the map with other OSDs. */
import { publicBytes } from '#ceph/auth/entropy.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { isKnownSender, isUpAtSender } from '#service/osdmap/message/sender.ts'
import { sendInOrder } from './send-queue.ts'
import type { SessionState } from './state.ts'
import { osdmapsFrom } from './update.ts'

/** The maximum number of down OSDs that are sent a new map. The other OSDs get the map from them through heartbeats. */
export const DOWN_OSDS_NOTIFIED_MAX = 16

/**
 * Sends the newest map to one OSD that is up, which shares it with the others. OSDs have no standing subscription, so they would otherwise
 * learn of the map only from clients.
 *
 * Differs (safe): When none of the OSDs connected to a monitor is up, the monitor sends a new osdmap to some that were just marked
 * down. Ceph sends it to no OSD, so after `osd down all` running OSDs can stay down until their next beacon, five minutes later.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::share_map_with_random_osd; src/osd/OSD.cc OSD::heartbeat, which asks for
 * maps only while the OSD has no peers.
 */
export const shareOsdmap = (turn: Turn<'session'>): void => {
  const { sessions, services } = turn.state
  const { map } = services.osdmap
  // Start at a random session id, to avoid a scan of all sessions.
  const firstSessionId =
    publicBytes(turn.entropy, 'first session', 4).readUInt32LE() % ((sessions.lastKey ?? 0) + 1)
  const upOsdSession =
    firstUpOsd(map, sessions.values(firstSessionId)) ??
    (firstSessionId === 0 ? undefined : firstUpOsd(map, sessions.values()))
  // `osdmapSent` is not updated, because the OSD may lack earlier maps.
  for (const recipient of upOsdSession === undefined ? justDownOsds(map, sessions.values()) : [upOsdSession])
    for (const message of osdmapsFrom(turn, recipient, BigInt(map.epoch - 1)))
      sendInOrder(turn, recipient.id, message)
}

/** Sessions of OSDs that this epoch has marked down. */
const justDownOsds = (map: OsdMap, sessions: Iterable<SessionState>): readonly SessionState[] => {
  const found: SessionState[] = []
  for (const session of sessions) {
    if (session.sender.kind !== 'osd') continue
    const osd = session.sender.id
    if (map.osds[osd]?.info.downAt === map.epoch && isKnownSender(map, osd, { session })) found.push(session)
    if (found.length === DOWN_OSDS_NOTIFIED_MAX) break
  }
  return found
}

const firstUpOsd = (map: OsdMap, sessions: Iterable<SessionState>): SessionState | undefined => {
  for (const session of sessions)
    if (
      session.sender.kind === 'osd' &&
      session.identity.keyStatus !== 'removed' &&
      isUpAtSender(map, session.sender.id, { session })
    )
      return session
  return undefined
}
