/**
 * Validates an MDS daemon's beacon. An invalid beacon changes nothing; health metrics and metadata are cut to their limits.
 *
 * Limits: NAME_CHARS_MAX characters per name, DAEMONS_MAX daemons, METRICS_MAX health metrics; BYTES_MAX bounds the encoded metadata,
 *         health metrics and compat set.
 * Differs (refuses): an invalid MDS beacon, such as one in the name of another MDS, is logged and ignored.
 */
import { oneLine } from '#base/text.ts'
import { encodeCompatSet } from '#ceph/codec/type/compat-set.ts'
import { portOf } from '#ceph/codec/type/entity-addr.ts'
import { HEALTH } from '#ceph/codec/type/health.ts'
import type { MdsHealth } from '#ceph/codec/type/mds-health.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { FsMap } from '#ceph/map/fs-map/fs-map.ts'
import { daemonOf } from '#ceph/map/fs-map/fs-map-query.ts'
import { MDS_STATE } from '#ceph/map/fs-map/mds-info.ts'
import type { MMDSBeacon } from '#ceph/message/mds-beacon.ts'
import type { Session, Context } from '../contract.ts'
import { type Cut, fitting, fittingEntries, noteIfFewer } from '../message/cut.ts'
import { daemonNameOf } from '../message/sender.ts'
import { mdsHealthBytes } from './reports.ts'

const NAME_CHARS_MAX = 255
const DAEMONS_MAX = 1024
const METRICS_MAX = 1024
/** For the message and for the metadata of a metric, if the metrics exceed their limits. */
const METRIC_BYTES_MAX = 1024
const BYTES_MAX = { metadata: 1 << 16, health: 1 << 18, compat: 1 << 13 } as const

const STATES: ReadonlySet<number> = new Set(Object.values(MDS_STATE))

/** Returns why the beacon `m` is invalid; undefined if it is valid. */
export const beaconError = (
  context: Context,
  map: FsMap,
  session: Session,
  m: MMDSBeacon,
): string | undefined => {
  const id = daemonNameOf(session)
  if (m.fsid !== context.fsid) return `its beacon is for the cluster ${m.fsid}, this one is ${context.fsid}`
  if (m.name !== id) return 'its beacon has the name of another MDS'
  if (id === '' || id.length > NAME_CHARS_MAX) return `an MDS has a name of 1 to ${NAME_CHARS_MAX} characters`
  if (m.globalId === 0n) return 'its beacon has no global id'
  const owner = daemonOf(map, m.globalId)?.name ?? m.name
  if (owner !== m.name) return `its beacon has the global id of mds.${owner}`
  if (session.addrs.every((addr) => portOf(addr) === 0)) return 'it has no address with a port'
  if (!STATES.has(m.state)) return `${m.state} is not an MDS state`
  return beaconLimitError(map, m)
}

const beaconLimitError = (map: FsMap, m: MMDSBeacon): string | undefined => {
  const { length } = toBytes((w) => encodeCompatSet(w, m.compat))
  if (length > BYTES_MAX.compat) return `its compat takes ${length} bytes, more than ${BYTES_MAX.compat}`
  return map.mdsRoles.size >= DAEMONS_MAX && !map.mdsRoles.has(m.globalId)
    ? `there are ${DAEMONS_MAX} MDS daemons already`
    : undefined
}

/** An MDS may report a metric for each of thousands of clients. The first of each type is preferred, so that no health check is lost. */
const fittingHealth = (health: MdsHealth): MdsHealth => {
  const known = health.filter(({ type, severity }) => type !== 0 && severity <= HEALTH.OK)
  if (known.length <= METRICS_MAX && mdsHealthBytes(known).length <= BYTES_MAX.health) return known
  const short = known.map((metric) => ({
    ...metric,
    message: oneLine(metric.message, METRIC_BYTES_MAX),
    metadata: fittingEntries(metric.metadata, METRIC_BYTES_MAX),
  }))
  const firsts = new Set(new Map(short.toReversed().map((metric) => [metric.type, metric])).values())
  const preferred = [...firsts, ...short.filter((metric) => !firsts.has(metric))].slice(0, METRICS_MAX)
  const kept = new Set(fitting(preferred, BYTES_MAX.health, (metric) => mdsHealthBytes([metric]).length))
  return short.filter((metric) => kept.has(metric))
}

/** The beacon with the health metrics and metadata that can be stored. */
export const cutBeacon = (m: MMDSBeacon): Cut<MMDSBeacon> => {
  const [health, sysInfo] = [fittingHealth(m.health), fittingEntries(m.sysInfo, BYTES_MAX.metadata)]
  return {
    kept: { ...m, health, sysInfo },
    notes: [
      ...noteIfFewer('health metrics', m.health.length, health.length),
      ...noteIfFewer('entries of metadata', m.sysInfo.size, sysInfo.size),
    ],
  }
}
