/** Explains to the operator why a handshake that this monitor has begun with another monitor has failed. */
import { AUTH_METHOD, type AuthClient, CON_MODE } from '#ceph/auth/contract.ts'
import type { Frame } from './msgr2/frame.ts'

/** How far a handshake has come. */
interface HandshakeProgress {
  readonly request: AuthClient['request'] | undefined
  /** The peer's last frame. */
  readonly lastFrame: Frame | undefined
}

const namesOf = (table: Readonly<Record<string, number>>, ids: readonly number[]): string =>
  ids.map((id) => Object.keys(table).find((name) => table[name] === id) ?? id).join(' ') || 'nothing'

export const WRONG_KEY = "the key of mon. in this monitor's keyring is not the one that it accepts"

const describeBadMethod = (
  { method, modes }: AuthClient['request'],
  { result, allowedMethods, allowedModes }: Extract<Frame, { readonly _tag: 'AUTH_BAD_METHOD' }>,
): string => {
  const differs = (option: string, theirs: string, ours: string): string =>
    `its ${option} allows ${theirs}, and this monitor offers ${ours}`
  if (!allowedMethods.includes(method))
    return differs(
      'auth_cluster_required',
      namesOf(AUTH_METHOD, allowedMethods),
      namesOf(AUTH_METHOD, [method]),
    )
  if (!modes.some((mode) => allowedModes.includes(mode)))
    return differs('ms_mon_cluster_mode', namesOf(CON_MODE, allowedModes), namesOf(CON_MODE, modes))
  return `authentication fails with ${result}: ${WRONG_KEY}`
}

/**
 * Why the peer does not admit this monitor. `reason` is the messenger's own. Undefined if the failure says nothing about that: the peer is
 * unreachable or silent, or both have connected at the same time.
 */
export const peerRefusalOf = (
  { request, lastFrame }: HandshakeProgress,
  reason: string,
): string | undefined => {
  if (lastFrame === undefined) return /banner|msgr v1|messenger features/.test(reason) ? reason : undefined
  if (lastFrame._tag === 'WAIT' || reason.includes('timed out')) return undefined
  if (lastFrame._tag === 'AUTH_BAD_METHOD' && request !== undefined)
    return describeBadMethod(request, lastFrame)
  // A monitor gives no reason when it refuses the session.
  return lastFrame._tag === 'AUTH_SIGNATURE'
    ? 'it ends each connection after the login, as when its own address is not the one in this monmap'
    : reason
}
