/**
 * Passes messages to their handlers, after the checks that do not depend on the contents of the message.
 *
 * Who may send a message, and with which capability, is defined by the table in service/message/message-access.ts.
 *
 * Source: ceph src/mon/Monitor.cc _ms_dispatch, dispatch_op, waitlist_or_zap_client.
 */
import { refusal, AUTH_ERRNO } from '#ceph/auth/refusal.ts'
import { monMapBytesFor } from '#ceph/map/mon-map/mon-map.ts'
import { SYNC_OP } from '#ceph/message/mon-sync.ts'
import { handlePaxos } from '#monitor/commit/paxos.ts'
import { handleScrub } from '#monitor/commit/scrub/scrub.ts'
import { handleGetChunk, handleGetCookie } from '#monitor/commit/sync/provider.ts'
import { handleSyncReply } from '#monitor/commit/sync/requester.ts'
import { sendBackToProbing } from '#monitor/commit/sync/send-back.ts'
import { contextOf } from '#monitor/core/context.ts'
import type { Owner } from '#monitor/core/state.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { countOsdRequest } from '#monitor/detection/peer/pace.ts'
import { handleTell, isTellDenied } from '#monitor/operator/tell/tell.ts'
import { abandonReusedNumber } from '#monitor/quorum/admission/intact.ts'
import { isRefused } from '#monitor/quorum/admission/refusal.ts'
import { handleTimecheck } from '#monitor/quorum/clock/timecheck.ts'
import { handleElection } from '#monitor/quorum/election/election-message.ts'
import { handleMonPing } from '#monitor/quorum/election/ping.ts'
import { recordPingReply } from '#monitor/quorum/lost-majority.ts'
import { handleProbe } from '#monitor/quorum/probe/probe-message.ts'
import type { Request, ServiceName } from '#service/contract.ts'
import { MESSAGE_RULES, messageRefusal } from '#service/message/message-access.ts'
import { printSender } from '#service/message/sender.ts'
import { poolOpDenial } from '#service/osdmap/pool/message/pool-op.ts'
import { epochsShownTo } from '#service/osdmap/restored.ts'
import { handleCommand, isCommandDenied, resumeCommand } from '../command/command.ts'
import { asAtLogin, recordMissed } from '../session/key-change.ts'
import { waitsUntilCurrent } from '../session/returning-client.ts'
import { sendInOrder } from '../session/send-queue.ts'
import { closeSession } from '../session/session.ts'
import { disconnectOtherSiteOsd } from '../session/site.ts'
import { handleSubscribe } from '../session/subscription.ts'
import { handleForward, handleRoute } from './forward.ts'
import { rejectIfNameless } from './forwarded-sender.ts'
import { readableFor, waitsToRead } from './may-read.ts'
import { handlePeerMessage } from './peer-message.ts'
import { dispatchToService } from './service-dispatch.ts'
import { runServiceEffects } from './service-effect.ts'
import { wait } from './waiter.ts'

/** Dispatches a new or resumed request. `session.id` is negative for a forwarded request and for the monitor's own requests. */
export const dispatch = (turn: Turn<Owner>, received: Request): void => {
  const request = withReportingRights(received)
  const { session, message } = request
  if (!session.isRouted && session.id >= 0 && !turn.state.sessions.has(session.id)) return
  countOsdRequest(turn, request)
  if (disconnectOtherSiteOsd(turn, session)) return
  const rule = MESSAGE_RULES[message._tag]
  if (rule === undefined) {
    turn.log(1, `dropping unexpected ${message._tag} from ${printSender(session)}`)
    return
  }
  if (rejectIfNameless(turn, request)) return
  const why = messageRefusal(rule, request)
  if (why !== undefined) {
    dropUnauthorized(turn, request, `${message._tag} -- dropping: ${why}`)
    if (rule.needs !== undefined) recordMissed(turn, session.id, message._tag, rule.needs)
    return
  }
  // Probes and election messages carry the sender's history, which their handlers compare again.
  const hasHistory = message._tag === 'MMonProbe' || message._tag === 'MMonElection'
  if (!hasHistory && isRefused(turn.state, turn.state.monConnections.get(session.id)?.addrs)) return
  if (message._tag === 'MMonPing' && handlePeerMessage(turn, session.id, message)) return
  if (message._tag === 'MPoolOp') {
    const denial = poolOpDenial(contextOf(turn), request, message)
    if (denial !== undefined) return void runServiceEffects(turn, [denial])
  }
  const awaitsSync =
    session.sender.kind !== 'mon' && turn.state.phase === 'synchronizing' && message._tag !== 'MPing'
  // A command that is denied does not wait, but goes on to its handler, which refuses it.
  const awaitsCurrency = typeof turn.state.sessions.get(session.id)?.currency === 'number'
  const isDenied = (awaitsSync || awaitsCurrency) && isDeniedCommand(turn, request)
  if (awaitsSync && !isDenied) wait(turn, { _tag: 'Quorum' }, request)
  else if (
    !handleBeforeReconnect(turn, request) &&
    !forceReconnect(turn, request) &&
    (isDenied || !waitsUntilCurrent(turn, request))
  ) {
    if (rule.service === undefined) handleMessage(turn, request)
    else dispatchToService(turn, rule.service, request)
  }
}

/** A daemon's reports about itself and its peers remain allowed after `auth caps`. Without them it would be replaced, or its PGs would stall. */
const withReportingRights = (request: Request): Request => {
  const { session, message } = request
  const rule = session.identity.loginCaps && MESSAGE_RULES[message._tag]
  return rule?.from === session.sender.kind && messageRefusal(rule, request) !== undefined
    ? { ...request, session: asAtLogin(session) }
    : request
}

const isDeniedCommand = (turn: Turn, request: Request): boolean => {
  const { session, message } = request
  if (message._tag === 'MCommand') return isTellDenied(session, message)
  return (
    message._tag === 'MMonCommand' && request.command === undefined && isCommandDenied(turn, request, message)
  )
}

/** Drops an unauthorized request. If a peon forwarded the request, NoReply makes the peon drop it too. */
const dropUnauthorized = (turn: Turn<Owner>, request: Request, why: string): void =>
  runServiceEffects(turn, [
    { _tag: 'Refused', request, refusal: refusal('NoCapability', AUTH_ERRNO.EACCES, why) },
    { _tag: 'NoReply', request },
  ])

/** Handles the messages that are exempt from `forceReconnect`. Returns true if the request was handled. */
const handleBeforeReconnect = (turn: Turn<Owner>, request: Request): boolean => {
  const { session, message } = request
  switch (message._tag) {
    case 'MPing':
    case 'MCommand':
      handleTell(turn, request)
      return true
    case 'MMonGetMap': {
      const monmapBytes = monMapBytesFor(turn.state.monmap, session.features)
      sendInOrder(turn, session.id, { _tag: 'MMonMap', monmapBytes }, request.tid)
      return true
    }
    default:
      return false
  }
}

/**
 * Disconnects a client that may be able to reclaim its global id without proof: the reconnect reveals whether the client does so.
 *
 * Source: option auth_expose_insecure_global_id_reclaim.
 */
const forceReconnect = (turn: Turn<Owner>, { session }: Request): boolean => {
  if (session.identity.globalIdStatus !== 'NEW_NOT_EXPOSED') return false
  if (!turn.state.config.options.bool('auth_expose_insecure_global_id_reclaim')) return false
  turn.emit({
    _tag: 'CloseConnection',
    connection: session.id,
    reason: 'may omit its old ticket; must reconnect',
  })
  closeSession(turn, session.id)
  return true
}

const SERVICE_BY_MAP_NAME: ReadonlyMap<string, ServiceName> = new Map([
  ['mdsmap', 'mdsmap'],
  ['fsmap', 'mdsmap'],
  ['osdmap', 'osdmap'],
  ['monmap', 'monmap'],
])

const handleGetVersion = (turn: Turn<Owner>, request: Request): void => {
  const { message, session, tid } = request
  if (message._tag !== 'MMonGetVersion') return
  const service = SERVICE_BY_MAP_NAME.get(message.what)
  if (service === undefined) {
    turn.log(0, `invalid map type ${message.what}`)
    return
  }
  if (waitsToRead(turn, request, readableFor(request, service))) return
  const epochs = turn.state.services[service]
  const { lastCommitted, firstCommitted } =
    service === 'osdmap' ? epochsShownTo(turn.state, session, epochs) : epochs
  sendInOrder(
    turn,
    session.id,
    {
      _tag: 'MMonGetVersionReply',
      handle: message.handle,
      version: lastCommitted,
      oldestVersion: firstCommitted,
    },
    tid,
  )
}

/** Handles messages that belong to no service. */
const handleMessage = (turn: Turn<Owner>, request: Request): void => {
  const { session, message } = request
  switch (message._tag) {
    case 'MMonSubscribe':
      handleSubscribe(turn, session.id, message)
      return
    case 'MMonCommand':
      if (request.command === undefined) handleCommand(turn, request, message)
      else resumeCommand(turn, request)
      return
    case 'MMonGetVersion':
      handleGetVersion(turn, request)
      return
    case 'MMonProbe':
      handleProbe(turn, session.id, message)
      return
    case 'MMonElection':
      handleElection(turn, session.id, message)
      return
    case 'MMonPaxos':
      if (!abandonReusedNumber(turn, session.id, message) && !sendBackToProbing(turn, session.id, message))
        handlePaxos(turn, session.id, message)
      return
    case 'MMonPing':
      handleMonPing(turn, session.id, message)
      recordPingReply(turn, session.id, message)
      return
    case 'MTimeCheck2':
      handleTimecheck(turn, session.id, message)
      return
    case 'MMonScrub':
      handleScrub(turn, session.id, message)
      return
    case 'MForward': {
      const forwarded = handleForward(turn, session.id, message, request.tid)
      if (forwarded !== undefined) turn.defer({ _tag: 'Dispatch', request: forwarded })
      return
    }
    case 'MRoute':
      handleRoute(turn, session.id, message)
      return
    case 'MMonSync':
      if (message.op === SYNC_OP.GET_COOKIE_FULL || message.op === SYNC_OP.GET_COOKIE_RECENT)
        handleGetCookie(turn, session.id, message)
      else if (message.op === SYNC_OP.GET_CHUNK) handleGetChunk(turn, session.id, message)
      else handleSyncReply(turn, session.id, message)
      return
    default:
      turn.log(1, `dropping unexpected ${message._tag} from ${printSender(session)}`)
  }
}
