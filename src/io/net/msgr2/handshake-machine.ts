/**
 * The handshake of one socket, both sides: banner, HELLO, authentication, signatures, session. The machine decides what is
 * sent and in what order, and which frames are invalid. It delegates other decisions as effects, whose results come back as
 * events: whether to admit a peer (AskAuth), the next step of our own authentication (ContinueAuth, FinishAuth), the signatures of the
 * bytes so far (Sign), and which session a peer continues (OpenSession, ValidateSession).
 *
 * States have the names of ceph src/msg/async/ProtocolV2.h. AUTH_DECIDING, SIGNING and SESSION_DECIDING wait for a reply
 * from our own side. A frame that arrives in one of them, or out of order in any other state, ends the handshake.
 *
 * The machine is a table of functions, because an xstate machine would take a tenth of the CPU time of a login.
 */
import type { AuthClient } from '#ceph/auth/contract.ts'
import { AUTH_ROUNDS_MAX, SESSION_ROUNDS_MAX } from '../limit.ts'
import type { ControlFrame } from './frame.ts'
import type { HandshakeEvent, SessionFrame } from './handshake-event.ts'
import {
  isBannerCompatible,
  type HandshakeContext,
  type HandshakeEffect,
  type HandshakeInput,
  isModeUsable,
} from './handshake-setup.ts'
import { sameSignature } from './secure.ts'

type HandshakeState =
  | `BANNER_${'ACCEPTING' | 'CONNECTING'}`
  | `HELLO_${'ACCEPTING' | 'CONNECTING'}`
  | `AUTH_${'ACCEPTING' | 'ACCEPTING_MORE' | 'DECIDING' | 'CONNECTING'}`
  | 'SIGNING'
  | `AUTH_${'ACCEPTING' | 'CONNECTING'}_SIGN`
  | `SESSION_${'ACCEPTING' | 'CONNECTING' | 'RECONNECTING' | 'DECIDING'}`
  | 'READY'
  | 'CLOSED'

interface Snapshot {
  readonly value: HandshakeState
  readonly context: HandshakeContext
}

type Step = readonly [Snapshot, readonly HandshakeEffect[]]
type EventOf<Type extends HandshakeEvent['type']> = Extract<HandshakeEvent, { readonly type: Type }>
type Handler<Type extends HandshakeEvent['type']> = (context: HandshakeContext, event: EventOf<Type>) => Step
type Handlers = { readonly [Type in HandshakeEvent['type']]?: Handler<Type> }

const transition = (
  value: HandshakeState,
  context: HandshakeContext,
  ...effects: HandshakeEffect[]
): Step => [{ value, context }, effects]
const close = (context: HandshakeContext, reason: string): Step =>
  transition('CLOSED', context, { type: 'Close', params: { reason } })
const sendFrame = (frame: ControlFrame): HandshakeEffect => ({ type: 'SendFrame', params: { frame } })

const authRound = (value: HandshakeState, context: HandshakeContext, effect: HandshakeEffect): Step =>
  context.authRounds < AUTH_ROUNDS_MAX
    ? transition(value, { ...context, authRounds: context.authRounds + 1 }, effect)
    : close(context, 'too many rounds')

/** All session frames are validated in the same way. */
const validate = (context: HandshakeContext, { frame }: { readonly frame: SessionFrame }): Step => {
  const { peerType, sessionRounds } = context
  if (sessionRounds >= SESSION_ROUNDS_MAX) return close(context, 'too many rounds')
  const next = { ...context, sessionRounds: sessionRounds + 1 }
  return transition('SESSION_DECIDING', next, { type: 'ValidateSession', params: { frame, peerType } })
}

const onBanner =
  (value: HandshakeState): Handler<'BannerReceived'> =>
  (context, { banner }) => {
    if (!isBannerCompatible(banner))
      return close(context, 'peer requires messenger features that are not supported')
    const hello = { _tag: 'HELLO', entityType: context.ownType, peerAddr: context.peerAddr } as const
    return transition(value, context, { type: 'UseBanner', params: { banner } }, sendFrame(hello))
  }

const onBadMethod: Handler<'AuthBadMethodReceived'> = (context, { frame }) => {
  const { fallbackRequest: request } = context
  if (request === undefined || !frame.allowedMethods.includes(request.method))
    return close(
      context,
      `authentication refused: result ${frame.result}, ` +
        `methods [${frame.allowedMethods.join()}], modes [${frame.allowedModes.join()}]`,
    )
  return transition(
    'AUTH_CONNECTING',
    { ...context, request, fallbackRequest: undefined },
    { type: 'UseFallbackAuth', params: undefined },
    sendFrame({ _tag: 'AUTH_REQUEST', ...request }),
  )
}

const UNUSABLE_MODE = 'secure mode without a connection secret'

/** Switches to the negotiated mode and signs the transcript, once both sides have authenticated. */
const sign = (
  context: HandshakeContext,
  mode: number,
  secrets: { readonly sessionKey: Buffer | undefined; readonly connectionSecret: Buffer },
  ...leadingEffects: HandshakeEffect[]
): Step =>
  isModeUsable(mode, secrets.connectionSecret)
    ? transition(
        'SIGNING',
        context,
        ...leadingEffects,
        { type: 'UseSecret', params: { mode, secret: secrets.connectionSecret } },
        { type: 'Sign', params: { sessionKey: secrets.sessionKey } },
      )
    : close(context, UNUSABLE_MODE)

const onSignature =
  (value: HandshakeState, ...effects: HandshakeEffect[]): Handler<'AuthSignatureReceived'> =>
  (context, { frame }) =>
    sameSignature(frame.signature, context.expectedSignature)
      ? transition(value, context, ...effects)
      : close(context, 'signature of the handshake does not match')

const sendAndEnter =
  (value: HandshakeState, ...effects: HandshakeEffect[]) =>
  (context: HandshakeContext, { frame }: { readonly frame: ControlFrame }): Step =>
    transition(value, context, sendFrame(frame), ...effects)

const ADOPT: HandshakeEffect = { type: 'AdoptSession', params: undefined }

/** The events that each state expects; any other event ends the handshake. */
const STATES: Readonly<Record<HandshakeState, Handlers>> = {
  BANNER_ACCEPTING: { BannerReceived: onBanner('HELLO_ACCEPTING') },
  HELLO_ACCEPTING: {
    HelloReceived: (context, { frame }) =>
      transition('AUTH_ACCEPTING', { ...context, peerType: frame.entityType }),
  },
  AUTH_ACCEPTING: {
    AuthRequestReceived: (context, { frame }) => {
      const { peerType } = context
      return authRound('AUTH_DECIDING', context, { type: 'AskAuth', params: { peerType, request: frame } })
    },
  },
  AUTH_ACCEPTING_MORE: {
    AuthRequestMoreReceived: (context, { frame: { payload } }) =>
      authRound('AUTH_DECIDING', context, { type: 'AskAuthMore', params: { payload } }),
  },
  AUTH_DECIDING: {
    AuthRepliedMore: (context, { reply: { payload } }) =>
      transition('AUTH_ACCEPTING_MORE', context, sendFrame({ _tag: 'AUTH_REPLY_MORE', payload })),
    AuthRepliedBadMethod: (context, { reply }) =>
      transition('AUTH_ACCEPTING', context, sendFrame({ ...reply, _tag: 'AUTH_BAD_METHOD' })),
    AuthRepliedDrop: (context, { reply }) => close(context, reply.reason),
    AuthRepliedDone: (context, { reply }) => {
      const { globalId, mode, payload } = reply
      return sign(context, mode, reply, sendFrame({ _tag: 'AUTH_DONE', globalId, mode, payload }))
    },
  },

  BANNER_CONNECTING: { BannerReceived: onBanner('HELLO_CONNECTING') },
  HELLO_CONNECTING: {
    HelloReceived: (context, { frame }) =>
      frame.entityType === context.peerType
        ? transition(
            'AUTH_CONNECTING',
            context,
            { type: 'LearnAddr', params: { addr: frame.peerAddr } },
            sendFrame({ _tag: 'AUTH_REQUEST', ...context.request }),
          )
        : close(context, 'peer has an unexpected entity type'),
  },
  AUTH_CONNECTING: {
    AuthBadMethodReceived: onBadMethod,
    AuthReplyMoreReceived: (context, { frame: { payload } }) =>
      authRound('AUTH_CONNECTING', context, { type: 'ContinueAuth', params: { payload } }),
    AuthContinued: (context, { payload }) =>
      transition('AUTH_CONNECTING', context, sendFrame({ _tag: 'AUTH_REQUEST_MORE', payload })),
    AuthDoneReceived: (context, { frame }) =>
      context.request.modes.includes(frame.mode)
        ? transition('AUTH_CONNECTING', context, { type: 'FinishAuth', params: frame })
        : close(context, 'peer chose a mode that was not offered'),
    AuthFinished: (context, { mode, secrets }) => sign(context, mode, secrets),
  },

  SIGNING: {
    Signed: (context, { own, expected }) =>
      transition(
        context.side === 'accepting' ? 'AUTH_ACCEPTING_SIGN' : 'AUTH_CONNECTING_SIGN',
        { ...context, expectedSignature: expected },
        sendFrame({ _tag: 'AUTH_SIGNATURE', signature: own }),
      ),
  },
  AUTH_ACCEPTING_SIGN: { AuthSignatureReceived: onSignature('SESSION_ACCEPTING') },
  AUTH_CONNECTING_SIGN: {
    AuthSignatureReceived: onSignature('SESSION_DECIDING', { type: 'OpenSession', params: undefined }),
  },

  SESSION_ACCEPTING: { ClientIdentReceived: validate, SessionReconnectReceived: validate },
  SESSION_CONNECTING: {
    ServerIdentReceived: validate,
    IdentMissingFeaturesReceived: validate,
    WaitReceived: validate,
  },
  SESSION_RECONNECTING: {
    SessionReconnectOkReceived: validate,
    SessionRetryReceived: validate,
    SessionRetryGlobalReceived: validate,
    SessionResetReceived: validate,
    WaitReceived: validate,
  },
  SESSION_DECIDING: {
    IdentChosen: sendAndEnter('SESSION_CONNECTING'),
    ReconnectChosen: sendAndEnter('SESSION_RECONNECTING'),
    SessionRetryRequested: sendAndEnter('SESSION_ACCEPTING'),
    SessionAccepted: sendAndEnter('READY', ADOPT),
    SessionEstablished: (context) => transition('READY', context, ADOPT),
  },

  READY: {},
  CLOSED: {},
}

const closeOnUnexpected = (context: HandshakeContext, event: HandshakeEvent): Step => {
  if (event.type === 'AuthFailed' || event.type === 'SessionRefused') return close(context, event.reason)
  return close(
    context,
    event.type === 'HandshakeTimeout' ? 'handshake timed out' : `unexpected ${event.type}`,
  )
}

const NO_REQUEST: AuthClient['request'] = { method: 0, modes: [], payload: Buffer.alloc(0) }

/** Runs the handshake: `(snapshot, event) → [snapshot', effects]`. Events after its end have no effect. */
export const handshake = {
  initial: (input: HandshakeInput): Step =>
    transition(
      input.side === 'accepting' ? 'BANNER_ACCEPTING' : 'BANNER_CONNECTING',
      {
        side: input.side,
        ownType: input.ownType,
        peerAddr: input.peerAddr,
        peerType: input.side === 'connecting' ? input.peerType : 0,
        request: input.side === 'connecting' ? input.request : NO_REQUEST,
        fallbackRequest: input.side === 'connecting' ? input.fallbackRequest : undefined,
        expectedSignature: Buffer.alloc(0),
        authRounds: 0,
        sessionRounds: 0,
      },
      { type: 'SendBanner', params: undefined },
    ),
  next: (snapshot: Snapshot, event: HandshakeEvent): Step => {
    const { value, context } = snapshot
    if (value === 'READY' || value === 'CLOSED') return [snapshot, []]
    // The cast is safe: the table pairs each event with its handler, but indexing loses that relation.
    const handler = STATES[value][event.type] as Handler<HandshakeEvent['type']> | undefined
    return handler === undefined ? closeOnUnexpected(context, event) : handler(context, event)
  },
}
