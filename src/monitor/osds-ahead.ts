/**
 * OSDs that have a newer osdmap than their leader. That never happens while a quorum runs, since a map is committed before any OSD
 * gets it: the monitors' store is an old backup, or the disk of a virtual machine that was rolled back. Once such a leader has
 * made more epochs than the OSDs know, they obey its map, and delete every pool that it lacks.
 *
 * So the leader makes no new osdmap while there is such an OSD. Commands are answered with the reason; messages wait.
 * `monclave_accept_older_osdmap` names the OSDs whose maps may be lost.
 *
 * Differs (safe): Ceph does not compare these epochs.
 * Source: ceph src/osd/OSD.cc OSD::handle_osd_map, OSD::ms_handle_connect, which sends an epoch in each new session.
 */
import { listOf } from '../base/text.ts'
import { osdExists } from '../map/osd-map/osd-map.ts'
import type { Request } from '../service/contract.ts'
import { olderOsdmap, type OsdsAhead } from '../service/health/older-osdmap.ts'
import { parseOsdId } from '../service/osdmap/osd/osd-id.ts'
import type { MonitorState } from './state.ts'
import type { Turn } from './turn.ts'

/** Records that an OSD has a newer map. The request must be one that only this OSD can send. */
export const noteNewerMap = (turn: Turn<'request'>, { session }: Request, epoch: bigint): void => {
  const { osdsAhead, services, phase } = turn.state
  const { map } = services.osdmap
  const osd = Number(session.num)
  if (phase !== 'leader' || !osdExists(map, osd)) return
  if (BigInt(osdsAhead.get(osd) ?? map.epoch) >= epoch) return
  turn.update({ osdsAhead: new Map(osdsAhead).set(osd, Number(epoch)) })
  turn.log(0, `osd.${osd} has osdmap ${epoch}, and the newest here is ${map.epoch}`)
}

/** The OSDs that are ahead and not accepted as such. */
export const osdsAheadOf = ({ osdsAhead, services, config }: MonitorState): OsdsAhead => {
  if (osdsAhead.size === 0) return osdsAhead
  const accepted = new Set(listOf(config.options.string('monclave_accept_older_osdmap')).map(parseOsdId))
  const { epoch } = services.osdmap.map
  return new Map([...osdsAhead].filter(([osd, its]) => its > epoch && !accepted.has(osd)))
}

/** Why no osdmap may be made now; undefined when it may. */
export const whyNoOsdmap = (state: MonitorState): string | undefined => {
  if (state.osdsAhead.size === 0) return undefined
  const ahead = osdsAheadOf(state)
  return ahead.size === 0
    ? undefined
    : `${olderOsdmap(ahead, state.services.osdmap.map.epoch)}: see ceph health detail`
}
