/**
 * Validates a manager's beacon. An invalid beacon changes nothing.
 *
 * Limits: NAME_CHARS_MAX characters per name, CLIENTS_MAX RADOS clients, BYTES_MAX for each stored part.
 * Differs (refuses): an invalid manager beacon, such as one in the name of another manager, is logged and ignored.
 */
import { type Writer, toBytes } from '../../codec/writer.ts'
import { encodeStringMap } from '../../codec/type/string-map.ts'
import type { MgrMap } from '../../map/mgr-map/mgr-map.ts'
import { encodeModuleInfo } from '../../map/mgr-map/module-info.ts'
import { encodeMonCommand, type MonCommand } from '../../codec/type/mon-command.ts'
import type { MMgrBeacon } from '../../message/mgr-beacon.ts'
import { parseSignature } from '../command-signature.ts'
import type { Session, Context } from '../contract.ts'
import { daemonNameOf } from '../sender.ts'

const NAME_CHARS_MAX = 255
export const CLIENTS_MAX = 1024
/**
 * The size limits of a beacon's parts. The descriptions of Ceph's bundled modules total about 70 KiB; they are sent to every mgrmap
 * subscriber.
 */
export const BYTES_MAX = {
  metadata: 1 << 16,
  services: 1 << 16,
  modules: 1 << 21,
  commands: 1 << 21,
} as const

/** Returns an error if the sender of `m` is not the manager that the beacon claims to be from; otherwise undefined. */
export const beaconSenderError = (
  context: Context,
  map: MgrMap,
  session: Session,
  m: MMgrBeacon,
): string | undefined => {
  const id = daemonNameOf(session)
  if (m.fsid !== context.fsid) return `its beacon is for the cluster ${m.fsid}, this one is ${context.fsid}`
  if (m.name !== id) return `its beacon has the name of another manager`
  if (id === '' || id.length > NAME_CHARS_MAX)
    return `a manager's name must have 1 to ${NAME_CHARS_MAX} characters`
  if (m.gid === 0n) return 'its beacon has no global id'
  const owner = m.gid === map.activeGid ? map.activeName : map.standbys.get(m.gid)?.name
  return owner === undefined || owner === m.name ? undefined : `its beacon has the global id of mgr.${owner}`
}

/** Returns what is wrong with the content of `m`; undefined if it is valid. */
export const beaconContentError = (m: MMgrBeacon): string | undefined => {
  if (m.available && m.serverAddrs.length === 0) return 'it is available, but has no address'
  if (m.clients.length > CLIENTS_MAX) return `it has ${m.clients.length} clients, more than ${CLIENTS_MAX}`
  const parts: Readonly<Record<keyof typeof BYTES_MAX, (w: Writer) => void>> = {
    metadata: (w) => encodeStringMap(w, m.metadata),
    services: (w) => encodeStringMap(w, m.services),
    modules: (w) => w.array(m.modules, encodeModuleInfo),
    commands: (w) => w.array(m.commandDescs, encodeMonCommand),
  }
  for (const part of ['metadata', 'services', 'modules', 'commands'] as const) {
    const { length } = toBytes(parts[part])
    if (length > BYTES_MAX[part]) return `its ${part} take ${length} bytes, more than ${BYTES_MAX[part]}`
  }
  const invalidIndex = m.commandDescs.findIndex((command) => !isValidCommand(command))
  return invalidIndex < 0 ? undefined : `entry ${invalidIndex} of its command table is not a command`
}

const isValidCommand = ({ signature, module, perms }: MonCommand): boolean => {
  const { prefix, parameters } = parseSignature(signature)
  const hasValidParameters = parameters.every((parameter) => parameter.has('name') && parameter.has('type'))
  return prefix !== '' && hasValidParameters && module !== '' && /^[rwx]*$/.test(perms)
}
