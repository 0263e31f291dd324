/** The events of a handshake: frames from the peer, and the results of effects requested by `handshake-machine.ts`. */
import type { AuthReply, AuthSecrets } from '#ceph/auth/contract.ts'
import type { Banner } from './banner.ts'
import type { ControlFrame, Frame } from './frame.ts'

type FrameOf<Tag extends ControlFrame['_tag']> = Extract<ControlFrame, { readonly _tag: Tag }>

// The frames that belong to a handshake, each with the name of its event.
const EVENT_OF_FRAME = {
  HELLO: 'HelloReceived',
  AUTH_REQUEST: 'AuthRequestReceived',
  AUTH_BAD_METHOD: 'AuthBadMethodReceived',
  AUTH_REPLY_MORE: 'AuthReplyMoreReceived',
  AUTH_REQUEST_MORE: 'AuthRequestMoreReceived',
  AUTH_DONE: 'AuthDoneReceived',
  AUTH_SIGNATURE: 'AuthSignatureReceived',
  CLIENT_IDENT: 'ClientIdentReceived',
  SERVER_IDENT: 'ServerIdentReceived',
  IDENT_MISSING_FEATURES: 'IdentMissingFeaturesReceived',
  SESSION_RECONNECT: 'SessionReconnectReceived',
  SESSION_RESET: 'SessionResetReceived',
  SESSION_RETRY: 'SessionRetryReceived',
  SESSION_RETRY_GLOBAL: 'SessionRetryGlobalReceived',
  SESSION_RECONNECT_OK: 'SessionReconnectOkReceived',
  WAIT: 'WaitReceived',
} as const

type EventOfFrame = typeof EVENT_OF_FRAME
type FrameEvent = {
  [Tag in keyof EventOfFrame]: { readonly type: EventOfFrame[Tag]; readonly frame: FrameOf<Tag> }
}[keyof EventOfFrame]

/** The frames with which the two sides agree on a session. */
export type SessionFrame = FrameOf<
  | 'CLIENT_IDENT'
  | 'SERVER_IDENT'
  | 'IDENT_MISSING_FEATURES'
  | 'SESSION_RECONNECT'
  | 'SESSION_RESET'
  | 'SESSION_RETRY'
  | 'SESSION_RETRY_GLOBAL'
  | 'SESSION_RECONNECT_OK'
  | 'WAIT'
>

type ReplyOf<Tag extends AuthReply['_tag']> = Extract<AuthReply, { readonly _tag: Tag }>

/** The result of AskAuth and AskAuthMore. */
type AuthRepliedEvent =
  | { readonly type: 'AuthRepliedMore'; readonly reply: ReplyOf<'AuthReplyMore'> }
  | { readonly type: 'AuthRepliedDone'; readonly reply: ReplyOf<'AuthDone'> }
  | { readonly type: 'AuthRepliedBadMethod'; readonly reply: ReplyOf<'AuthBadMethod'> }
  | { readonly type: 'AuthRepliedDrop'; readonly reply: ReplyOf<'AuthDrop'> }

export type HandshakeEvent =
  | { readonly type: 'BannerReceived'; readonly banner: Banner }
  | FrameEvent
  /** A frame that is only valid on an established connection. */
  | { readonly type: 'EarlyFrameReceived'; readonly frame: Frame }
  | AuthRepliedEvent
  /** The result of ContinueAuth. */
  | { readonly type: 'AuthContinued'; readonly payload: Buffer }
  /** The result of FinishAuth. */
  | { readonly type: 'AuthFinished'; readonly mode: number; readonly secrets: AuthSecrets }
  /** A result of ContinueAuth and FinishAuth: the peer is not authentic, or our key is wrong. */
  | { readonly type: 'AuthFailed'; readonly reason: string }
  /** The result of Sign: the signature to send, and the one to expect. */
  | { readonly type: 'Signed'; readonly own: Buffer; readonly expected: Buffer }
  /** Results of OpenSession and ValidateSession on the client side: the frame that requests the session. */
  | { readonly type: 'IdentChosen'; readonly frame: FrameOf<'CLIENT_IDENT'> }
  | { readonly type: 'ReconnectChosen'; readonly frame: FrameOf<'SESSION_RECONNECT'> }
  /** A result of ValidateSession on the client side: the validated frame has established the session. */
  | { readonly type: 'SessionEstablished' }
  /** A result of ValidateSession on the server side: the peer has to send another request. */
  | { readonly type: 'SessionRetryRequested'; readonly frame: SessionFrame }
  /** A result of ValidateSession on the server side: this frame establishes the session. */
  | { readonly type: 'SessionAccepted'; readonly frame: SessionFrame }
  /** A result of OpenSession and ValidateSession: the handshake ends without a session. */
  | { readonly type: 'SessionRefused'; readonly reason: string }
  | { readonly type: 'HandshakeTimeout' }

/** The event for a frame that arrived before the connection is established. */
export const toHandshakeEvent = (frame: Frame): HandshakeEvent =>
  frame._tag in EVENT_OF_FRAME
    ? // The cast is safe: the table pairs each tag with its event, but indexing loses that relation.
      ({ type: EVENT_OF_FRAME[frame._tag as keyof EventOfFrame], frame } as FrameEvent)
    : { type: 'EarlyFrameReceived', frame }

/** The event for the runtime's reply to an authenticating peer. */
export const authRepliedEvent = (reply: AuthReply): HandshakeEvent => {
  switch (reply._tag) {
    case 'AuthReplyMore':
      return { type: 'AuthRepliedMore', reply }
    case 'AuthDone':
      return { type: 'AuthRepliedDone', reply }
    case 'AuthBadMethod':
      return { type: 'AuthRepliedBadMethod', reply }
    case 'AuthDrop':
      return { type: 'AuthRepliedDrop', reply }
  }
}
