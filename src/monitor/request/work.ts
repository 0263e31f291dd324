/** How much work a request is expected to be, in the units of WORK_MAX in turn.ts. */
import type { Request } from '../../service/contract.ts'
import type { Waiter } from './state.ts'

/** Work for any request. */
export const REQUEST_WORK = 4
/** For each temporary mapping, CRUSH places the group. */
const PG_TEMP_WORK = 3
/** For each group of a beacon. */
const BEACON_GROUP_WORK = 1 / 16

const HEAVY_WORK_MIN = 100
const OSDS_PER_WORK = 25
const HEAVY = /^(osd (crush|new|create|destroy|purge|require-osd-release)|config reset)/

/** The work of a command that copies the CRUSH map, or goes through the metadata or the options of all OSDs; 0 for other requests. */
export const heavyWorkOf = ({ command }: Request, osdCount: number): number =>
  command !== undefined && HEAVY.test(command.prefix) ? Math.max(HEAVY_WORK_MIN, osdCount / OSDS_PER_WORK) : 0

export const workOf = ({ until, request }: Waiter, osdCount: number): number => {
  const { message } = request
  // Most of those that wait to read change nothing: each OSD sends two when it starts. For the others, see `fitsIntoStep`.
  const heavy = until._tag === 'Readable' ? 0 : heavyWorkOf(request, osdCount)
  if (heavy > 0) return heavy
  if (message._tag === 'MOSDPGTemp') return REQUEST_WORK + PG_TEMP_WORK * message.pgTemp.length
  if (message._tag === 'MOSDBeacon') return REQUEST_WORK + BEACON_GROUP_WORK * message.pgs.length
  return REQUEST_WORK
}
