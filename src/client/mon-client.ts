/** A one-shot monitor client: connects, authenticates, sends the message, waits for the reply, disconnects. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { randomBytes } from 'node:crypto'
import { entityClient } from '../auth/cephx/client.ts'
import { CON_MODE } from '../auth/contract.ts'
import type { CryptoKey } from '../auth/crypto-key.ts'
import { decodeFrom } from '../codec/reader.ts'
import { BLANK_ADDR, type EntityAddrvec, withNonce } from '../codec/type/entity-addr.ts'
import { ENTITY_TYPE, type EntityName } from '../codec/type/entity-name.ts'
import { FEATURES_16 } from '../codec/type/feature.ts'
import { decodeMonMap, type MonMap } from '../map/mon-map/mon-map.ts'
import { decodeMessage, encodeMessage, type Message } from '../message/message.ts'
import { MMonMap } from '../message/mon-map.ts'
import { Messenger } from '../net/messenger.ts'
import type { NetEvent } from '../net/contract.ts'
import type { NetLimits } from '../net/net-context.ts'
import { awakeMs, now } from '../node/os/clock.ts'

interface MonReply {
  /** 0 or a negative errno. */
  readonly code: number
  readonly text: string
  readonly data: Buffer
}

export interface MonTarget {
  readonly addrs: EntityAddrvec
  readonly entityName: EntityName
  readonly key: CryptoKey
  /** How long to wait for a reply. */
  readonly timeoutMs: number
}

interface Request {
  readonly fsid: string
  readonly command: Readonly<Record<string, unknown>>
  /** The command's input data, as from `ceph -i`. */
  readonly input: Buffer
  /** True for a command to this one monitor (`ceph tell`), false for one to the quorum. */
  readonly isTell: boolean
}

const ENTROPY_BYTES = 32
const TID = 1n

/** Sends a command to the monitor at `target`. Errors: why there was no reply. */
export const sendMonCommand = (
  target: MonTarget,
  { fsid, command, input, isTell }: Request,
): TE.TaskEither<string, MonReply> => {
  const fields = { fsid, cmd: [JSON.stringify(command)], data: input }
  const message: Message = isTell
    ? { _tag: 'MCommand', ...fields }
    : { _tag: 'MMonCommand', version: 0n, ...fields }
  return exchange(target, message, (reply) =>
    reply._tag === 'MMonCommandAck' || reply._tag === 'MCommandReply'
      ? { code: reply.result, text: reply.text, data: reply.data }
      : undefined,
  )
}

/** Fetches the monmap from the monitor at `target`. Errors: the reason for the failure. */
export const fetchMonMap = (target: MonTarget): TE.TaskEither<string, MonMap> =>
  pipe(
    exchange(target, { _tag: 'MMonGetMap' }, (reply) =>
      reply._tag === 'MMonMap' ? reply.monmapBytes : undefined,
    ),
    TE.flatMapEither((bytes) => E.mapLeft(() => 'the monmap is damaged')(decodeFrom(decodeMonMap, bytes))),
  )

/** Sends `message` and waits until `replyOf` finds the reply in a received message. */
const exchange =
  <A>(
    target: MonTarget,
    message: Message,
    replyOf: (message: Message) => A | undefined,
  ): TE.TaskEither<string, A> =>
  () =>
    new Promise<E.Either<string, A>>((resolve) => {
      const messenger = createClientMessenger(target, (event) => {
        const reply = extractReply(event, replyOf)
        if (reply !== undefined) finish(reply)
        else if (isRedirect(event)) send()
      })
      const timer = setTimeout(() => finish(E.left('no reply in time')), target.timeoutMs)
      const finish = (reply: E.Either<string, A>): void => {
        clearTimeout(timer)
        void messenger
          .shutdown()()
          .then(() => resolve(reply))
      }
      const connection = messenger.connectTo({ type: ENTITY_TYPE.mon, addrs: target.addrs })
      const send = (): void => messenger.send(connection, encodeMessage(message, { tid: TID }))
      send()
    })

/** Creates a client's messenger; `onEvent` receives the events of its connections to monitors. */
export const createClientMessenger = (
  { entityName, key }: Pick<MonTarget, 'entityName' | 'key'>,
  onEvent: (event: NetEvent) => void,
  limits: Partial<NetLimits> = {},
): Messenger =>
  new Messenger({
    entityType: ENTITY_TYPE.client,
    num: -1n,
    // The nonce lets monitors recognize that a repeated request comes from the same client; see monitor/request/once.ts.
    addrs: [withNonce(BLANK_ADDR, randomBytes(4).readUInt32LE())],
    featuresSupported: FEATURES_16,
    featuresRequired: () => 0n,
    clock: { awakeMs, now },
    random: { bytes: randomBytes },
    log: { debug: () => undefined, info: () => undefined, warn: () => undefined },
    authClientFor: () =>
      entityClient(
        {
          entityName,
          key,
          globalId: 0n,
          oldTicket: undefined,
          wantedServices: ENTITY_TYPE.auth,
        },
        [CON_MODE.secure, CON_MODE.crc],
        randomBytes(ENTROPY_BYTES),
      ),
    onEvent,
    // Monitors may be configured to send no data checksums.
    limits: { optionalCrcs: { data: true }, ...limits },
  })

/**
 * Whether the monitor replied to the command with a monmap, which tells the client to resend the command; see
 * monitor/request/forwarded-sender.ts.
 */
const isRedirect = (event: NetEvent): boolean =>
  event._tag === 'MessageReceived' && event.message.type === MMonMap.type && event.message.tid === TID

const extractReply = <A>(
  event: NetEvent,
  replyOf: (message: Message) => A | undefined,
): E.Either<string, A> | undefined => {
  if (event._tag === 'ConnectionClosed') return E.left(event.reason)
  if (event._tag !== 'MessageReceived') return undefined
  const message = decodeMessage(event.message)
  const reply = E.isLeft(message) ? undefined : replyOf(message.right)
  return reply === undefined ? undefined : E.right(reply)
}
