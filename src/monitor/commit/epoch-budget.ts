/**
 * Limits the rate of osdmap epochs, because every OSD stores a full map for each. Clients have one account of epochs, and OSDs another. An
 * account holds as many epochs as make SAVED_BYTES of full maps, and gains one in each paxos_propose_interval. So a burst is committed at
 * once, and a sustained load gets Ceph's pace.
 *
 * A request that changes only the osdmap waits, unprepared, until its account has an epoch or somebody else opens one. No proposal is held
 * open, so other services never wait. An epoch is charged to all accounts that take part in it, but leaves no debt: a failure report waits
 * at most one interval after the OSDs' last epoch. Ticks and changes of several services never wait.
 *
 * Differs (timing): After a quiet time, up to 500 osdmap epochs follow each other without a pause. Then clients and OSDs each get one in
 * every paxos_propose_interval, of which Ceph makes one for both.
 * Source: ceph src/mon/PaxosService.cc PaxosService::should_propose.
 */
import type { Op } from '#ceph/store/transaction.ts'
import type { Request } from '#service/contract.ts'
import { TIMER_MARGIN_MS } from '#service/message/timeout-tick.ts'
import { limitsOf } from '../core/limits.ts'
import type { Turn } from '../core/turn.ts'
import { type Payer, PAYERS } from './epoch-accounts.ts'

const SAVED_BYTES = 20 * 1024 * 1024
const SAVED_EPOCHS_MIN = 10
const SAVED_EPOCHS_MAX = 500
/** An epoch with this many changes from OSDs is free. It may have ended at the limit of a batch, and Ceph would have taken the rest too. */
const FULL_EPOCH_STEPS = 500

export const payerOf = ({ session }: Request): Payer => (session.sender.kind === 'osd' ? 'osd' : 'client')

export const mayChangeOsdmap = ({ state, steadyMs }: Turn, payer: Payer): boolean =>
  state.dirty.has('osdmap') || steadyMs >= state.epochAccounts[payer].dueMs

export const countEpochStep = (turn: Turn<'commit'>, payer: Payer): void => {
  const { epochSteps } = turn.state
  turn.update({ epochSteps: { ...epochSteps, [payer]: epochSteps[payer] + 1 } })
}

/** Charges the epoch that is proposed with the operations `ops`, if there is one. */
export const chargeEpoch = (turn: Turn<'commit'>, ops: readonly Op[]): void => {
  const { steadyMs } = turn
  const { config, services, epochSteps } = turn.state
  if (epochSteps.client + epochSteps.osd === 0 || !config.options.bool('monclave_limit_epochs')) return
  const key = `full_${services.osdmap.map.epoch + 1}`
  const full = ops.find((op) => op.prefix === 'osdmap' && op.key === key)
  const fitting = Math.floor(SAVED_BYTES / (full?.type === 'put' ? full.value.length : 1))
  const intervalMs = config.options.ms('paxos_propose_interval')
  const { savedEpochsMax = SAVED_EPOCHS_MAX } = limitsOf(turn.state)
  const spanMs = intervalMs * Math.min(Math.max(fitting, SAVED_EPOCHS_MIN), savedEpochsMax)
  for (const payer of PAYERS) {
    if (epochSteps[payer] === 0 || (payer === 'osd' && epochSteps.osd >= FULL_EPOCH_STEPS)) continue
    const { epochAccounts } = turn.state
    const fullMs = Math.min(Math.max(epochAccounts[payer].fullMs, steadyMs) + intervalMs, steadyMs + spanMs)
    const dueMs = fullMs - spanMs + intervalMs
    turn.update({ epochAccounts: { ...epochAccounts, [payer]: { fullMs, dueMs } } })
    if (dueMs > steadyMs)
      turn.emit({ _tag: 'StartTimer', timer: `${payer}Epoch`, ms: dueMs - steadyMs + TIMER_MARGIN_MS })
  }
}
