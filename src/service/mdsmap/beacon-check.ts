/**
 * Validates an MDS daemon's beacon. An invalid beacon changes nothing.
 *
 * Limits: NAME_CHARS_MAX characters per name, DAEMONS_MAX daemons, METRICS_MAX health metrics; BYTES_MAX bounds the encoded metadata,
 *         health metrics and compat set.
 * Differs (refuses): an invalid MDS beacon, such as one in the name of another MDS, is logged and ignored.
 */
import { portOf } from '../../codec/type/entity-addr.ts'
import { encodeCompatSet } from '../../codec/type/compat-set.ts'
import { encodeStringMap } from '../../codec/type/string-map.ts'
import { toBytes } from '../../codec/writer.ts'
import type { FsMap } from '../../map/fs-map/fs-map.ts'
import { daemonOf } from '../../map/fs-map/fs-map-query.ts'
import { MDS_STATE } from '../../map/fs-map/mds-info.ts'
import { HEALTH } from '../../codec/type/health.ts'
import type { MMDSBeacon } from '../../message/mds-beacon.ts'
import type { Session, Context } from '../contract.ts'
import { mdsHealthBytes } from './reports.ts'
import { daemonNameOf } from '../sender.ts'

const NAME_CHARS_MAX = 255
const DAEMONS_MAX = 1024
const METRICS_MAX = 1024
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
  if (m.fs.length > NAME_CHARS_MAX) return `the name of its file system has ${m.fs.length} characters`
  if (m.health.length > METRICS_MAX)
    return `it has ${m.health.length} health reports, more than ${METRICS_MAX}`
  if (m.health.some(({ type, severity }) => type === 0 || severity > HEALTH.OK))
    return 'one of its health reports has no type or an unknown severity'
  const bytes: Readonly<Record<keyof typeof BYTES_MAX, number>> = {
    metadata: toBytes((w) => encodeStringMap(w, m.sysInfo)).length,
    health: mdsHealthBytes(m.health).length,
    compat: toBytes((w) => encodeCompatSet(w, m.compat)).length,
  }
  for (const part of ['metadata', 'health', 'compat'] as const)
    if (bytes[part] > BYTES_MAX[part])
      return `its ${part} takes ${bytes[part]} bytes, more than ${BYTES_MAX[part]}`
  return map.mdsRoles.size >= DAEMONS_MAX && !map.mdsRoles.has(m.globalId)
    ? `there are ${DAEMONS_MAX} MDS daemons already`
    : undefined
}
