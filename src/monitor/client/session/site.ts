/** In stretch mode OSDs use the monitors of their own site; other monitors disconnect them. */
import type { Turn } from '#monitor/core/turn.ts'
import type { Session } from '#service/contract.ts'
import { mayServeOsd } from '#service/osdmap/stretch/site.ts'
import { trimSession } from './session.ts'

export const OTHER_SITE = 'the OSD must use a monitor of its own site'

// Differs (timing): In stretch mode, an OSD that is moved to another site is disconnected at its next message; Ceph checks once for each
// session.
export const isAtOtherSite = ({ state }: Turn, { sender, isRouted }: Session): boolean =>
  sender.kind === 'osd' &&
  !isRouted &&
  !mayServeOsd(state.services.osdmap.map, state.monmap, state.config.name, sender.id)

/** Closes the session of an OSD that belongs to another site. Returns whether it was closed. */
export const disconnectOtherSiteOsd = (turn: Turn<'session'>, session: Session): boolean => {
  if (!isAtOtherSite(turn, session)) return false
  trimSession(turn, session.id, OTHER_SITE)
  return true
}
