/** Reads many Paxos values. As a range they are read ahead; by their keys, each one that is not in memory would repeat the step. */
import { PAXOS_PREFIX } from '../../paxos/state.ts'
import type { StoreView } from '../../store/view.ts'

/** The values from..to, up to the first one that is missing. Keys are decimal, so only those of one length are in order. */
export function* paxosValues(
  store: StoreView,
  from: bigint,
  to: bigint,
): Generator<readonly [version: bigint, value: Buffer]> {
  for (let version = from; version <= to;) {
    const first = version
    for (const [key, value] of store.range(PAXOS_PREFIX, String(first))) {
      if (key !== String(version)) break
      yield [version, value]
      if (++version > to) return
    }
    if (version === first) return
  }
}
