/**
 * An OSD whose boot was refused waits for ever, and sends it again only in a new session. So when a reason for refusals may have ended,
 * each monitor closes the sessions of the OSDs that are not up.
 *
 * Differs (safe): An OSD whose boot was refused boots as soon as `osd require-osd-release`, `osd set-allow-crimson` or the end of stretch
 * mode allows it. With Ceph's monitors it must be restarted.
 * Source: ceph src/osd/OSD.cc OSD::ms_handle_connect.
 */
import { hasChangedKey } from '#ceph/store/changes.ts'
import type { Refreshed } from '#monitor/core/task.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { isUpAtSender } from '#service/osdmap/message/sender.ts'
import { HELD_OSD_PREFIX } from '#service/osdmap/restored.ts'
import { trimSession } from './session.ts'

export const disconnectRefusedOsds = (turn: Turn<'session'>, { before, changes }: Refreshed): void => {
  const [old, { map }] = [before.osdmap.map, turn.state.services.osdmap]
  const mayAdmitMore =
    map.requireOsdRelease !== old.requireOsdRelease ||
    (map.allowCrimson === true && old.allowCrimson !== true) ||
    (old.stretchMode.enabled && !map.stretchMode.enabled) ||
    (changes !== 'everything' && hasChangedKey(changes, KV_PREFIX, HELD_OSD_PREFIX))
  if (!mayAdmitMore || old.epoch === 0) return
  for (const [connection, session] of turn.state.sessions)
    if (session.sender.kind === 'osd' && !isUpAtSender(map, session.sender.id, { session }))
      trimSession(turn, connection, 'the OSD may be waiting for a boot that was refused')
}
