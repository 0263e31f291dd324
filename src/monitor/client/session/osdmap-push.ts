/** Osdmaps sent to a daemon outside its subscription: as the reply to its message, or so that it shares them with other OSDs. */
import { publicBytes } from '../../../auth/entropy.ts'
import type { OsdMap } from '../../../map/osd-map/osd-map.ts'
import type { Message } from '../../../message/message.ts'
import { isKnownSender, isUpAtSender } from '../../../service/osdmap/message/sender.ts'
import { SERVICES } from '../../../service/registry.ts'
import type { SessionState } from './state.ts'
import type { Turn } from '../../core/turn.ts'
import { contextOf } from '../../core/context.ts'

/**
 * Sends incrementals from `since` on to a session of this monitor, except those that the session was already sent. An OSD may
 * have received newer maps since it sent its request. Resending those could fill the MOSDMap before it reaches the map in which a booting
 * OSD is up, and the OSD would not request that map.
 *
 * Source: ceph src/mon/OSDMonitor.cc OSDMonitor::send_incremental; src/osd/OSD.cc OSD::handle_osd_map.
 */
export const sendOsdmaps = (turn: Turn<'session'>, connection: number, since: number): void => {
  const session = turn.state.sessions.get(connection)
  if (session === undefined) return
  const start = BigInt(Math.max(since, session.osdmapSent + 1))
  const messages = osdmapsFrom(turn, session, start)
  const updatedSession = { ...session, osdmapSent: maxOsdmapEpoch(messages, session.osdmapSent) }
  turn.update({ sessions: turn.state.sessions.with(connection, updatedSession) })
  for (const message of messages) turn.send(connection, message)
}

const osdmapsFrom = (turn: Turn, session: SessionState, start: bigint): readonly Message[] =>
  SERVICES.osdmap.subscribe?.(contextOf(turn), session, { what: 'osdmap', start, onetime: true })?.messages ??
  []

/** Returns the newest osdmap epoch in `messages`, or `before` if that is newer. */
export const maxOsdmapEpoch = (messages: readonly Message[], before: number): number =>
  messages.reduce(
    (newest, message) =>
      message._tag === 'MOSDMap'
        ? Math.max(newest, ...message.incrementals.keys(), ...message.fulls.keys())
        : newest,
    before,
  )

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
export const shareOsdmap = (turn: Turn): void => {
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
      turn.send(recipient.id, message)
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
    if (session.sender.kind === 'osd' && isUpAtSender(map, session.sender.id, { session })) return session
  return undefined
}
