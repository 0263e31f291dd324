/**
 * Lowers the epochs of a cluster state (a world), so that it can be looked up in TLC's bounded state graph.
 *
 * Handlers only compare epochs, add one or two, and test for odd or even. So a world behaves the same when all its epochs
 * are lowered by the same even number. The first epoch is the exception, because a store without an epoch counts as 0: a
 * world with a 0 is not changed. test/standalone/conformance/rebase.test.cpu.ts checks this on worlds within the model's bounds and on
 * worlds far beyond them.
 */
import { epoch } from '#base/brand.ts'
import type { ElectionWorld } from './world.ts'

const epochsOf = (world: ElectionWorld): readonly number[] => [
  ...world.disk,
  ...world.mon.flatMap(({ mode, epoch: currentEpoch, storedEpoch }) =>
    mode === 'down' ? [] : [currentEpoch, storedEpoch],
  ),
  ...world.outbox.flatMap((box) => box.map(({ epoch: outboxEpoch }) => outboxEpoch)),
  ...world.net.flatMap((queues) =>
    queues.flatMap((queue) => queue.map(({ epoch: messageEpoch }) => messageEpoch)),
  ),
]

/** The even number by which a world's epochs can be lowered so that the smallest becomes 1 or 2; 0 when a store is empty. */
export const epochBaseOf = (world: ElectionWorld): number => {
  const minEpoch = Math.min(...epochsOf(world))
  return minEpoch === 0 ? 0 : minEpoch % 2 === 1 ? minEpoch - 1 : minEpoch - 2
}

/** The world with every epoch lowered by `base`. */
export const lowerEpochs = (world: ElectionWorld, base: number): ElectionWorld => {
  const lower = <A extends { readonly epoch: number }>(item: A): A => ({ ...item, epoch: item.epoch - base })
  return {
    ...world,
    disk: world.disk.map((diskEpoch) => diskEpoch - base),
    mon: world.mon.map((state) =>
      state.mode === 'down'
        ? state
        : {
            ...state,
            epoch: epoch(state.epoch - base),
            storedEpoch: epoch(state.storedEpoch - base),
            persistedEpoch: epoch(state.persistedEpoch - base),
          },
    ),
    outbox: world.outbox.map((box) => box.map(lower)),
    net: world.net.map((queues) => queues.map((queue) => queue.map(lower))),
  }
}
