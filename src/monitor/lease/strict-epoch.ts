/** `strict_lease_epoch` in the store: the monitor's last quorum up to that election epoch has used the strict lease protocol. */
import type { Epoch } from '#base/brand.ts'
import { type Op, putU64 } from '#ceph/store/transaction.ts'
import type { MonitorState } from '../core/state.ts'
import { supportsStrictLeases } from './option.ts'

export const strictEpochOf = ({ store }: MonitorState): bigint => store.u64('monitor', 'strict_lease_epoch')

/** The next election is one epoch after `strict_lease_epoch`, the next quorum two. Source: `IsUnsure` in spec/MonQuorum.tla. */
export const mayHaveUsedCephLeases = (state: MonitorState): boolean =>
  state.store.u64('monitor', 'election_epoch') > strictEpochOf(state) + 1n

/**
 * The operations to write together with an election epoch that begins no quorum. Without them, a monitor that restarts after a failed
 * election would impose Ceph's timers on its peers. Source: `Noted` in spec/MonQuorum.tla.
 */
export const keepStrictEpoch = (state: MonitorState, epoch: Epoch): readonly Op[] => {
  const evenEpoch = BigInt(epoch - (epoch % 2))
  return supportsStrictLeases(state.config.options) &&
    !mayHaveUsedCephLeases(state) &&
    evenEpoch > strictEpochOf(state)
    ? [putU64('monitor', 'strict_lease_epoch', evenEpoch)]
    : []
}
