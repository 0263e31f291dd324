/** The input, context and effects of the handshake in `handshake-machine.ts`. */
import { CON_MODE, type AuthClient } from '#ceph/auth/contract.ts'
import type { EntityAddr } from '#ceph/codec/type/entity-addr.ts'
import { MSGR2_FEATURES_REQUIRED, MSGR2_FEATURES_SUPPORTED, type Banner } from './banner.ts'
import type { ControlFrame } from './frame.ts'
import type { SessionFrame } from './handshake-event.ts'
import { CONNECTION_SECRET_BYTES } from './secure.ts'

export type Side = 'accepting' | 'connecting'

export type HandshakeInput = {
  readonly ownType: number
  /** The remote address of the socket. */
  readonly peerAddr: EntityAddr
} & (
  | { readonly side: 'accepting' }
  /** `peerType` is the type that we expect, `request` our first authentication request. */
  | {
      readonly side: 'connecting'
      readonly peerType: number
      readonly request: AuthClient['request']
      readonly fallbackRequest?: AuthClient['request'] | undefined
    }
)

export interface HandshakeContext {
  readonly side: Side
  readonly ownType: number
  readonly peerAddr: EntityAddr
  /** The peer's entity type. Client side: the expected type. Server side: 0 until the peer's HELLO arrives. */
  readonly peerType: number
  readonly request: AuthClient['request']
  /** The request to send if the peer refuses `request`, and allows this one's method. */
  readonly fallbackRequest: AuthClient['request'] | undefined
  /** The signature that the peer must send after AUTH_DONE. */
  readonly expectedSignature: Buffer
  /** The authentication rounds and session rounds so far, limited by AUTH_ROUNDS_MAX and SESSION_ROUNDS_MAX. */
  readonly authRounds: number
  readonly sessionRounds: number
}

type FrameOf<Tag extends ControlFrame['_tag']> = Extract<ControlFrame, { readonly _tag: Tag }>

interface EffectParams {
  readonly SendBanner: undefined
  /** Sets the layout of all later frames, from the features in the peer's banner. */
  readonly UseBanner: { readonly banner: Banner }
  readonly SendFrame: { readonly frame: ControlFrame }
  /** Client side: the peer has reported our address as it sees it. */
  readonly LearnAddr: { readonly addr: EntityAddr }
  /** Server side: results in one of the AuthReplied… events, as does AskAuthMore. */
  readonly AskAuth: { readonly peerType: number; readonly request: FrameOf<'AUTH_REQUEST'> }
  readonly AskAuthMore: { readonly payload: Buffer }
  /** Client side: the authentication continues with the client's fallback. */
  readonly UseFallbackAuth: undefined
  /** Client side: results in AuthContinued or AuthFailed. */
  readonly ContinueAuth: { readonly payload: Buffer }
  /** Client side: results in AuthFinished or AuthFailed. */
  readonly FinishAuth: FrameOf<'AUTH_DONE'>
  /** In secure mode all frames from now on, in both directions, are encrypted. */
  readonly UseSecret: { readonly mode: number; readonly secret: Buffer }
  /** Computes the signatures, which results in Signed. The transcript can then be discarded. */
  readonly Sign: { readonly sessionKey: Buffer | undefined }
  /** Client side: chooses the frame that requests the session; results in IdentChosen, ReconnectChosen or SessionRefused. */
  readonly OpenSession: undefined
  /**
   * Validates the peer's frame. On the server side it results in SessionRetryRequested, SessionAccepted or SessionRefused; on the
   * client side in IdentChosen, ReconnectChosen, SessionEstablished or SessionRefused.
   */
  readonly ValidateSession: { readonly frame: SessionFrame; readonly peerType: number }
  /** The handshake is over and the socket belongs to the session. */
  readonly AdoptSession: undefined
  readonly Close: { readonly reason: string }
}

export type HandshakeEffect = {
  [Type in keyof EffectParams]: { readonly type: Type; readonly params: EffectParams[Type] }
}[keyof EffectParams]

// Whether the mode can be used with this secret. Secure mode needs keys, and some authentication methods provide no secret.
export const isModeUsable = (mode: number, secret: Buffer): boolean =>
  mode === CON_MODE.crc || (mode === CON_MODE.secure && secret.length >= CONNECTION_SECRET_BYTES)

export const isBannerCompatible = ({ required, supported }: Banner): boolean =>
  (required & ~MSGR2_FEATURES_SUPPORTED) === 0n && (MSGR2_FEATURES_REQUIRED & ~supported) === 0n
