/** How much work a request is expected to be, in the units of WORK_MAX in turn.ts. */
import type { Request } from '../../service/contract.ts'
import type { Waiter } from './state.ts'

/** Work for any request. */
export const REQUEST_WORK = 4
/** For each temporary mapping, CRUSH places the group. */
const PG_TEMP_WORK = 3
/** For each group of a beacon. */
const BEACON_GROUP_WORK = 1 / 16

/** A command that only reads may go through a whole map, or begin a long output. */
const QUERY_WORK = 40

/** The answer to an OSD has a record for each epoch in which snapshots were purged, up to a limit. */
const PURGED_EPOCH_WORK = 1 / 16
const PURGED_WORK_MAX = 200

const HEAVY_WORK_MIN = 100
const OSDS_PER_WORK = 25
const HEAVY = /^(osd (crush|new|create|destroy|purge|require-osd-release)|config reset)/

const mapWork = (osdCount: number): number => Math.max(HEAVY_WORK_MIN, osdCount / OSDS_PER_WORK)

/** The work of a command that copies the CRUSH map, or goes through the metadata or the options of all OSDs; 0 for other requests. */
export const heavyWorkOf = ({ command }: Request, osdCount: number): number =>
  command !== undefined && HEAVY.test(command.prefix) ? mapWork(osdCount) : 0

export const workOf = ({ until, request }: Waiter, osdCount: number): number => {
  const { message } = request
  // Most of those that wait to read change nothing: each OSD sends two when it starts. For the others, see `fitsIntoStep`.
  const heavy = until._tag === 'Readable' ? 0 : heavyWorkOf(request, osdCount)
  if (heavy > 0) return heavy
  if (message._tag === 'MMonCommand' && request.definition?.update === undefined) return QUERY_WORK
  if (message._tag === 'MMonGetOSDMap') return mapWork(osdCount)
  if (message._tag === 'MMonGetPurgedSnaps')
    return (
      REQUEST_WORK + Math.min(PURGED_WORK_MAX, PURGED_EPOCH_WORK * Math.max(0, message.last - message.start))
    )
  if (message._tag === 'MOSDPGTemp') return REQUEST_WORK + PG_TEMP_WORK * message.pgTemp.length
  if (message._tag === 'MOSDBeacon') return REQUEST_WORK + BEACON_GROUP_WORK * message.pgs.length
  return REQUEST_WORK
}
