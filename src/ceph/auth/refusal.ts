/**
 * Why a peer's authentication was refused, as reported to the operator. The peer gets only the error number, not the reason. No reason
 * contains a key or data derived from a key.
 */
export type RefusalKind =
  /** A normal part of the negotiation: the peer retries with another method. */
  | 'MethodNotAllowed'
  | 'ModeNotAllowed'
  | 'Malformed'
  | 'NotAMonitor'
  | 'UnknownEntity'
  | 'WrongKey'
  | 'BadTicket'
  | 'BadAuthorizer'
  | 'NoCapability'
  | 'NoServiceKeys'

export interface Refusal {
  readonly kind: RefusalKind
  /** A negative errno. */
  readonly result: number
  /** The reason, phrased so that it can follow `refused: ` in a message. */
  readonly why: string
}

export const refusal = (kind: RefusalKind, result: number, why: string): Refusal => ({ kind, result, why })

/** The negative errno values that replies to authentication requests can carry. */
export const AUTH_ERRNO = {
  EPERM: -1,
  EIO: -5,
  EACCES: -13,
  EINVAL: -22,
  EOPNOTSUPP: -95,
} as const
