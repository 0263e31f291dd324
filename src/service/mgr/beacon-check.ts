/**
 * Validates a manager's beacon. An invalid beacon changes nothing; parts that are invalid or too large are left out.
 *
 * Limits: NAME_CHARS_MAX characters per name, CLIENTS_MAX RADOS clients, BYTES_MAX for each stored part.
 * Differs (refuses): an invalid manager beacon, such as one in the name of another manager, is logged and ignored.
 */
import { memoize } from '#base/memo.ts'
import { oneLine } from '#base/text.ts'
import { encodeMonCommand, type MonCommand } from '#ceph/codec/type/mon-command.ts'
import { toBytes } from '#ceph/codec/writer.ts'
import type { MgrMap } from '#ceph/map/mgr-map/mgr-map.ts'
import { encodeModuleInfo, type ModuleInfo } from '#ceph/map/mgr-map/module-info.ts'
import type { MMgrBeacon } from '#ceph/message/mgr-beacon.ts'
import { parseSignature } from '../command/command-signature.ts'
import type { Session, Context } from '../contract.ts'
import { type Cut, fitting, fittingEntries, noteIfFewer } from '../message/cut.ts'
import { daemonNameOf } from '../message/sender.ts'

const NAME_CHARS_MAX = 255
const ERROR_CHARS_MAX = 1024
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
  if (m.available && m.serverAddrs.length === 0) return 'it is available, but has no address'
  const owner = m.gid === map.activeGid ? map.activeName : map.standbys.get(m.gid)?.name
  return owner === undefined || owner === m.name ? undefined : `its beacon has the global id of mgr.${owner}`
}

/** Each beacon repeats all modules with their options, so each list is encoded only once. */
export const bytesOfModules = memoize((modules: readonly ModuleInfo[]) =>
  toBytes((w) => w.array(modules, encodeModuleInfo)),
)

const moduleBytes = (module: ModuleInfo): number => toBytes((w) => encodeModuleInfo(w, module)).length

/** A module that is too large keeps its name, so that it can still be enabled and disabled. */
const fittingModules = (modules: readonly ModuleInfo[]): readonly ModuleInfo[] => {
  if (bytesOfModules(modules).length <= BYTES_MAX.modules) return modules
  const whole = new Set(fitting(modules, BYTES_MAX.modules, moduleBytes))
  const named = modules.map((module) =>
    whole.has(module)
      ? module
      : { ...module, errorString: oneLine(module.errorString, ERROR_CHARS_MAX), options: new Map() },
  )
  return fitting(named, 2 * BYTES_MAX.modules, moduleBytes)
}

/** The beacon with the parts that can be stored. Modules come from anywhere, and one of them must not cost the manager its role. */
export const cutBeacon = (m: MMgrBeacon): Cut<MMgrBeacon> => {
  const kept = {
    ...m,
    metadata: fittingEntries(m.metadata, BYTES_MAX.metadata),
    services: fittingEntries(m.services, BYTES_MAX.services),
    clients: m.clients.slice(0, CLIENTS_MAX),
    modules: fittingModules(m.modules),
    commandDescs: fitting(
      m.commandDescs.filter(isValidCommand),
      BYTES_MAX.commands,
      (command) => toBytes((w) => encodeMonCommand(w, command)).length,
    ),
  }
  const wholeModules =
    kept.modules === m.modules ? m.modules : kept.modules.filter((one) => m.modules.includes(one))
  const notes = [
    ...noteIfFewer('entries of metadata', m.metadata.size, kept.metadata.size),
    ...noteIfFewer('services', m.services.size, kept.services.size),
    ...noteIfFewer('clients', m.clients.length, kept.clients.length),
    ...noteIfFewer('descriptions of modules', m.modules.length, wholeModules.length),
    ...noteIfFewer('commands', m.commandDescs.length, kept.commandDescs.length),
  ]
  return { kept, notes }
}

const isValidCommand = ({ signature, module, perms }: MonCommand): boolean => {
  const { prefix, parameters } = parseSignature(signature)
  const hasValidParameters = parameters.every((parameter) => parameter.has('name') && parameter.has('type'))
  return prefix !== '' && hasValidParameters && module !== '' && /^[rwx]*$/.test(perms)
}
