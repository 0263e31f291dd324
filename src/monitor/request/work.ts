/** How much work a request is expected to be, in the units of WORK_MAX in turn.ts. */
import { parsePgKey, pgOfKey } from '../../codec/type/pg-key.ts'
import { POOL_TYPE } from '../../map/osd-map/constant.ts'
import { countInOsds, countOsds, type OsdMap } from '../../map/osd-map/osd-map.ts'
import type { Pool } from '../../map/osd-map/pool.ts'
import { POOL_OP } from '../../message/pool-op.ts'
import type { Command, Request } from '../../service/contract.ts'
import { isEveryOsd } from '../../service/osdmap/osd/osd-id.ts'
import type { Waiter } from './state.ts'

/** Work for any request. */
export const REQUEST_WORK = 4
/**
 * For CRUSH to place a copy or a shard while all OSDs are in. It tries again for each OSD that is out, up to a limit, which rules
 * for erasure codes raise.
 */
const PLACE_WORK = 1
const TRIES_MAX = { replicated: 15, erasure: 40 }
const PLACES_GROUP = /^(pg repeer|osd pg-)/
/** For each group of a beacon. */
const BEACON_GROUP_WORK = 1 / 16

/** A command that only reads may go through a whole map, or begin a long output. */
const QUERY_WORK = 40

/** The answer to an OSD has a record for each epoch in which snapshots were purged, up to a limit. */
const PURGED_EPOCH_WORK = 1 / 16
const PURGED_WORK_MAX = 200

const HEAVY_WORK_MIN = 100
const OSDS_PER_WORK = 25
/** Commands that copy the CRUSH map, go through all OSDs, sessions or mappings of groups, or read a file. */
const HEAVY = [
  /^osd (crush|setcrushmap)/,
  /^osd (new|create|destroy|purge|require-osd-release|set-require-min-compat-client|reweightn|setmaxosd)/,
  /^osd (pool rm|pool delete|rm-pg-upmap-primary-all)$/,
  /^(config reset|config assimilate-conf|auth import)/,
]

const MANY_OSDS = 100

const namesManyOsds = ({ fields }: Command): boolean => {
  const names = fields.get('ids') ?? fields.get('who')
  if (!Array.isArray(names)) return false
  return names.length >= MANY_OSDS || isEveryOsd(names.filter((name) => typeof name === 'string'))
}

const isHeavy = ({ command, message }: Request): boolean =>
  command === undefined
    ? message._tag === 'MPoolOp' && message.op === POOL_OP.DELETE
    : HEAVY.some((words) => words.test(command.prefix)) || namesManyOsds(command)

const mapWork = (map: OsdMap): number => Math.max(HEAVY_WORK_MIN, map.osds.length / OSDS_PER_WORK)

const placeWork = (map: OsdMap, pool: Pool | undefined): number => {
  if (pool === undefined) return 0
  const triesMax = pool.type === POOL_TYPE.erasure ? TRIES_MAX.erasure : TRIES_MAX.replicated
  return PLACE_WORK * pool.size * Math.min(triesMax, (countOsds(map) + 1) / (countInOsds(map) + 1))
}

const poolOfGroup = (map: OsdMap, { fields }: Command): Pool | undefined => {
  const pgid = fields.get('pgid')
  const key = typeof pgid === 'string' ? parsePgKey(pgid.toLowerCase()) : undefined
  return key === undefined ? undefined : map.pools.get(pgOfKey(key).pool)
}

/** 0 for a request whose update does not grow with the cluster. */
export const heavyWorkOf = (request: Request, map: OsdMap): number => (isHeavy(request) ? mapWork(map) : 0)

export const workOf = ({ until, request }: Waiter, map: OsdMap): number => {
  const { message, command } = request
  // Most of those that wait to read change nothing: each OSD sends two when it starts. For the others, see `fitsIntoStep`.
  const heavy = until._tag === 'Readable' ? 0 : heavyWorkOf(request, map)
  if (heavy > 0) return heavy
  if (message._tag === 'MMonCommand' && request.definition?.update === undefined) return QUERY_WORK
  if (message._tag === 'MMonGetOSDMap') return mapWork(map)
  if (message._tag === 'MMonGetPurgedSnaps')
    return (
      REQUEST_WORK + Math.min(PURGED_WORK_MAX, PURGED_EPOCH_WORK * Math.max(0, message.last - message.start))
    )
  if (message._tag === 'MOSDPGTemp')
    return message.pgTemp.reduce((sum, [{ pool }]) => sum + placeWork(map, map.pools.get(pool)), REQUEST_WORK)
  if (command !== undefined && PLACES_GROUP.test(command.prefix))
    return REQUEST_WORK + placeWork(map, poolOfGroup(map, command))
  if (message._tag === 'MOSDBeacon') return REQUEST_WORK + BEACON_GROUP_WORK * message.pgs.length
  return REQUEST_WORK
}
