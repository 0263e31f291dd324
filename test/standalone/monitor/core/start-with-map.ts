import { osdMapBytes } from '#ceph/map/osd-map/codec.ts'
import type { OsdMap } from '#ceph/map/osd-map/osd-map.ts'
import { type Op, put, transactionOf } from '#ceph/store/transaction.ts'
import { firstStore } from '#tools/harness/simulated/simulated-mon.ts'
import type { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Starts all monitors of a new cluster whose first osdmap is `map`; their stores also contain `more`. */
export const startWithMap = (quorum: SimulatedQuorum, map: OsdMap, more: readonly Op[] = []): void => {
  const mkfs = transactionOf([put('mkfs', 'osdmap', osdMapBytes(map)), ...more])
  const store = firstStore(quorum.mons.map(({ name }) => name)).apply(mkfs)
  for (const { index } of quorum.mons) quorum.start(index, store)
}
