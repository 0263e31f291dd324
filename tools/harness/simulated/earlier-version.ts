/**
 * Stands in for a ceph-mon, or for a version of Monclave before 0.3.0. Such a monitor neither sends nor reads heartbeats and StoreInfo, so it
 * has no pre-vote, compares no histories, and takes every peer's store for intact.
 */
import { decodePeerMessage } from '#ceph/codec/type/peer-message.ts'
import type { Message } from '#ceph/message/message.ts'
import { decodeTransaction, erase, put, transactionBytes, transactionOf } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'
import { HISTORY_KEY } from '#monitor/quorum/admission/history.ts'
import type { step } from '#monitor/step.ts'
import { decoded } from '../decoded.ts'

const withoutAdditions = (message: Message): Message => {
  if (message._tag === 'MMonProbe' || message._tag === 'MMonElection') {
    const { storeInfo: _storeInfo, ...rest } = message
    return rest
  }
  if (message._tag !== 'MMonPing' || decodePeerMessage(message.padding)?._tag !== 'Heartbeat') return message
  const { padding: _padding, ...ping } = message
  return ping
}

export const asEarlierVersion =
  (run: typeof step): typeof step =>
  (before, event) => {
    const [state, effects] = run(
      before,
      event._tag === 'MessageReceived' ? { ...event, message: withoutAdditions(event.message) } : event,
    )
    const sent = effects.map((effect) =>
      effect._tag === 'Send' || effect._tag === 'SendToMon'
        ? { ...effect, message: withoutAdditions(effect.message) }
        : effect,
    )
    return [state, sent]
  }

/** The store as if only such monitors had ever led: the history is in neither its keys nor its Paxos values. */
export const withoutHistory = (store: StoreView): StoreView => {
  const values = [...store.range(PAXOS_PREFIX)]
    .filter(([key]) => /^\d+$/.test(key))
    .map(([version, value]) => {
      const ops = decoded(decodeTransaction, value).ops.filter(({ key }) => key !== HISTORY_KEY)
      return put(PAXOS_PREFIX, version, transactionBytes(transactionOf(ops)))
    })
  return store.apply(transactionOf([...values, erase('monmap', HISTORY_KEY)]))
}
