/**
 * A monitor that is left out refers its clients to the members: it gives them the monmap, and then disconnects them. Without that, a
 * client that knows only this monitor's address would wait for ever.
 *
 * Over msgr v2 no message can be sent before a login, so the client logs in. This monitor's keys and maps may be out of date, so that
 * login yields no usable tickets for services, and its session can read only what `ceph ping` shows. The client must prove its key again at a
 * member. Over msgr v1 the monmap is sent instead of a login; see login.ts.
 *
 * Differs (accepts): A monitor that is left out gives a new client the monmap, and a random global id of at least 2^52. Of `ceph tell` it
 * runs `version` and `mon_status`. Outside a quorum, Ceph admits no new client, but gives known ones tickets by keys that may be outdated.
 * Source: ceph src/mon/MonClient.cc MonClient::handle_monmap, ms_handle_reset; Linux net/ceph/mon_client.c finish_auth.
 */
import type { AuthEvent, AuthServer, AuthStep } from '../../../auth/auth-server.ts'
import { generateKey } from '../../../auth/crypto-key.ts'
import { addSeconds, utimeOfMs } from '../../../codec/type/utime.ts'
import { ENTITY_TYPE } from '../../../codec/type/entity-name.ts'
import { monMapBytesFor } from '../../../map/mon-map/mon-map.ts'
import type { Request } from '../../../service/contract.ts'
import type { Turn } from '../../core/turn.ts'
import type { SessionState } from './state.ts'

/**
 * The lifetime of a session and of its tickets for services. A client discards the messages that it has not handled when its connection
 * is closed; and with expired tickets, it asks the member for new ones.
 */
export const REFERRAL_SECONDS = 1

/**
 * The server for logins at a monitor that is left out. It seals the tickets for services with a random key, which no daemon has. They
 * cannot be omitted, because librados then abandons the login. Source: ceph src/auth/cephx/CephxClientHandler.cc handle_response.
 */
export const referringServer = (server: AuthServer, { now, entropy }: AuthEvent): AuthServer => {
  const { keys, options } = server
  const created = utimeOfMs(now)
  const key = generateKey(entropy, 'referral', created, options.serviceCipher)
  const unknown = {
    secrets: new Map([[1n, { key, expiration: addSeconds(created, 2 * REFERRAL_SECONDS) }]]),
    maxId: 1n,
  }
  const rotating = new Map(
    [...keys.data.rotating].map(([service, secrets]) => [
      service,
      service === ENTITY_TYPE.auth ? secrets : unknown,
    ]),
  )
  return {
    ...server,
    keys: { ...keys, data: { ...keys.data, rotating } },
    options: { ...options, serviceTicketTtlSeconds: REFERRAL_SECONDS },
    assignsRandomIds: true,
  }
}

/**
 * Limits the outcome of a client's login. A client whose proof fails is disconnected and tries again, because its key may be newer than
 * this monitor's.
 */
export const asReferral = (step: AuthStep, isProof: boolean): AuthStep => {
  const { reply } = step
  if (reply._tag === 'AuthDone')
    return { ...step, reply: { ...reply, identity: { ...reply.identity, isReferral: true } } }
  return isProof && reply._tag === 'AuthBadMethod'
    ? { ...step, reply: { _tag: 'AuthDrop', reason: 'only a member of the quorum can refuse a key' } }
    : step
}

/** The part of a request that is served in such a session; undefined if none is. tell.ts limits the commands. */
export const referralPartOf = (request: Request): Request | undefined => {
  const { message } = request
  if (message._tag === 'MMonSubscribe') {
    const what = new Map([...message.what].filter(([name]) => name === 'monmap'))
    return { ...request, message: { ...message, what } }
  }
  return ['MMonGetMap', 'MPing', 'MCommand'].includes(message._tag) ? request : undefined
}

export const sendMonmap = (turn: Turn, connection: number, features: bigint): void =>
  turn.send(connection, { _tag: 'MMonMap', monmapBytes: monMapBytesFor(turn.state.monmap, features) })

/** Called before such a session is closed. Linux subscribes to the monmap only while its tickets last, so it may get the map unasked. */
export const endReferral = (turn: Turn, { id, subscriptions, features }: SessionState): void => {
  if (!subscriptions.has('monmap')) sendMonmap(turn, id, features)
}
