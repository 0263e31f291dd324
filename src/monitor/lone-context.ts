/** For programs that drive services without a monitor: the context of a leader that has no peers, no sessions and an empty store. */
import type { Options } from '#ceph/config/options.ts'
import { EMPTY_MON_MAP } from '#ceph/map/mon-map/mon-map.ts'
import { StoreView } from '#ceph/store/view.ts'
import type { Context } from '#service/contract.ts'
import { contextOf } from './core/context.ts'
import { Turn } from './core/turn.ts'
import { initialMonitor } from './start.ts'

export const loneContext = (name: string, options: Options, now: number): Context => {
  const config = {
    name,
    fsid: EMPTY_MON_MAP.fsid,
    addrs: [],
    hosts: [],
    location: undefined,
    options,
    keyring: new Map(),
    metadata: new Map(),
    startedMs: now,
    awakeOriginMs: now,
    trace: false,
  }
  const state = initialMonitor(config, StoreView.empty, EMPTY_MON_MAP)
  const stamp = { now, bootMs: 0, awakeMs: 0, entropy: Buffer.alloc(32) }
  return contextOf(new Turn({ ...state, phase: 'leader', rank: 0 }, stamp))
}
