/**
 * Sends the monitors' status and the cluster's health to the active manager as JSON, every few seconds and as soon as the
 * health changes. The timer runs while there are subscribers.
 *
 * Source: ceph src/mon/MgrMonitor.cc send_digests, check_sub, post_paxos_update; option mon_mgr_digest_period.
 */
import { formatJson } from '#base/json.ts'
import { wireBytes } from '#base/text.ts'
import { type Changes, hasChangedKey } from '#ceph/store/changes.ts'
import { contextOf } from '#monitor/core/context.ts'
import type { Turn } from '#monitor/core/turn.ts'
import { monStatusJson } from '#monitor/operator/status/mon-status.ts'
import { SERVICE_ORDER } from '#service/contract.ts'
import { healthOf } from '#service/health/gather.ts'
import { healthDetailText } from '#service/health/status.ts'
import { readOrLog } from '../request/rollback.ts'
import { sendInOrder } from './send-queue.ts'
import type { DigestHealth } from './state.ts'
import { storeSubscriptions } from './subscribers.ts'

export const MGR_DIGEST = 'mgrdigest'

const subscribersOf = ({ state }: Turn): readonly number[] =>
  [...(state.subscribers.mgr?.keys() ?? [])].filter(
    (connection) => state.sessions.get(connection)?.subscriptions.has(MGR_DIGEST) === true,
  )

/**
 * Sends the digest to all subscribers, and restarts the timer while there are any. Without a quorum it only restarts the
 * timer.
 */
export const sendMgrDigests = (turn: Turn<'session'>): void => {
  const subscribers = subscribersOf(turn)
  if (subscribers.length === 0) return
  const periodMs = turn.state.config.options.ms('mon_mgr_digest_period')
  turn.emit({ _tag: 'StartTimer', timer: 'mgrDigest', ms: periodMs })
  const { phase } = turn.state
  if (phase !== 'leader' && phase !== 'peon') return
  const digest = readOrLog(turn, 'the digest for the manager', () => ({
    monStatusJson: wireBytes(formatJson(monStatusJson(turn.state, turn), false)),
    healthJson: wireBytes(healthDetailText(healthOf(contextOf(turn)))),
  }))
  if (digest === undefined) return
  for (const connection of subscribers) {
    sendInOrder(turn, connection, { _tag: 'MMgrDigest', ...digest })
    const session = turn.state.sessions.get(connection)
    if (session?.subscriptions.get(MGR_DIGEST)?.onetime !== true) continue
    const subscriptions = new Map(session.subscriptions)
    subscriptions.delete(MGR_DIGEST)
    storeSubscriptions(turn, { ...session, subscriptions })
  }
  turn.update({ digestHealth: storedChecks(turn) })
}

const storedChecks = ({ state }: Turn): DigestHealth =>
  SERVICE_ORDER.map((service) => state.store.get('health', service))

/** After a commit: sends a digest when the health has changed. */
export const sendChangedHealth = (turn: Turn<'session'>, changes: Changes): void => {
  if (!hasChangedKey(changes, 'health')) return
  const before = turn.state.digestHealth
  const stored = storedChecks(turn)
  const areChecksUnchanged = stored.every((checks, i) => {
    const sentChecks = before[i]
    return (
      checks === sentChecks || (checks !== undefined && sentChecks !== undefined && checks.equals(sentChecks))
    )
  })
  if (!areChecksUnchanged && subscribersOf(turn).length > 0) turn.schedule('digest')
}
