/** How much work a request is expected to be, in the units of WORK_MAX in turn.ts. */
import type { Waiter } from './state.ts'

/** Work for any request. */
export const REQUEST_WORK = 4
/** For each temporary mapping, CRUSH places the group. */
const PG_TEMP_WORK = 3
/** For each group of a beacon. */
const BEACON_GROUP_WORK = 1 / 16

/** A command that copies and encodes the CRUSH map, or reads a portion of the OSDs' metadata. */
const HEAVY_WORK = 100
const HEAVY = /^osd (crush|new|create|destroy|purge|require-osd-release)/

export const workOf = ({ until, request: { message, command } }: Waiter): number => {
  // Most of those that wait to read change nothing: each OSD sends two when it starts.
  if (command !== undefined && until._tag !== 'Readable' && HEAVY.test(command.prefix)) return HEAVY_WORK
  if (message._tag === 'MOSDPGTemp') return REQUEST_WORK + PG_TEMP_WORK * message.pgTemp.length
  if (message._tag === 'MOSDBeacon') return REQUEST_WORK + BEACON_GROUP_WORK * message.pgs.length
  return REQUEST_WORK
}
