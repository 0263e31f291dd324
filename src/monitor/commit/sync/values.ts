/**
 * Reads Paxos values with range scans, which use read-ahead. With point lookups, each cache miss would restart the step.
 */
import type { StoreView } from '#ceph/store/view.ts'
import { PAXOS_PREFIX } from '#consensus/paxos/state.ts'

/**
 * Yields the values of the versions `from` to `to`, stopping at the first gap. Keys are decimal, so only keys of equal length sort
 * correctly.
 */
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
