/**
 * Checks of a session's capabilities. Messages (message-access.ts), subscriptions (`subscriptions` of each service) and
 * commands (the command table) declare the capability that they need as data; every check uses that data.
 */
import { isCapable } from '#ceph/auth/cap/mon-cap.ts'
import type { RequiredCap, Session } from '../contract.ts'

export const READ_MON: RequiredCap = { service: 'mon', perms: 'r' }

/** Whether the capabilities of `session` grant the required permission. `args` are the command's arguments; see capability-args.ts. */
export const isSessionCapable = (
  { identity, socketAddr }: Session,
  { service, perms, command }: RequiredCap,
  args?: ReadonlyMap<string, string>,
): boolean => {
  const request = {
    service,
    command,
    args,
    opR: perms.includes('r'),
    opW: perms.includes('w'),
    opX: perms.includes('x'),
    entity: identity.entityName,
    address: socketAddr,
  }
  if (identity.keyStatus === undefined) return isCapable(identity.caps, request)
  // New secrets, and what is granted after a key was replaced, are meant for the holder of the new key.
  const showsSecrets = service === 'auth' || (service === 'config-key' && !request.opW)
  return (
    !showsSecrets &&
    [identity.caps, identity.loginCaps ?? identity.caps].every((cap) => isCapable(cap, request))
  )
}
