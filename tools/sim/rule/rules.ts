/** All rules that are checked after each step, for one timeline of a cluster: `recover` and `restore` begin a new one. */
import type { StoreView } from '#ceph/store/view.ts'
import { loadMonmap } from '#monitor/start.ts'
import { getOrThrow } from '#toolkit/backup/errors.ts'
import { assertReferences } from '#tools/harness/contract/reference.ts'
import { Agreement } from '#tools/harness/simulated/agreement.ts'
import type { Cluster } from '../system/cluster.ts'
import type { Watcher } from '../system/monitor.ts'
import { DiskRules } from './disk.ts'
import { LeaseRules } from './lease.ts'
import { MonmapRules } from './monmap.ts'
import { StoreRules } from './store.ts'
import { StormRules } from './storm.ts'

/** The timeline that a new one continues. */
export interface Fork {
  readonly former: Rules
  /** The last Paxos version that both have. */
  readonly version: bigint
  /** The first store of the new timeline. */
  readonly store: StoreView
}

export class Rules {
  readonly agreement = new Agreement()
  readonly leases: LeaseRules
  readonly disks: DiskRules
  readonly stores: StoreRules
  readonly monmaps = new MonmapRules()
  readonly watchers: readonly Watcher[]

  constructor(cluster: Cluster, fork?: Fork) {
    const { agreement } = this
    this.leases = new LeaseRules(cluster)
    this.disks = new DiskRules(cluster)
    this.stores = new StoreRules(agreement)
    if (fork !== undefined) {
      for (const [version, value] of fork.former.agreement.chosen)
        if (version <= fork.version) agreement.chosen.set(version, value)
      this.stores.inherit(fork.former.stores, fork.version, fork.store)
      this.monmaps.beginWith(getOrThrow(loadMonmap(fork.store)))
      this.expectInjected(fork.former.monmaps.injectedEpoch)
    }
    this.watchers = [
      { stepped: ({ name, state }, before) => agreement.check(name, before, state) },
      this.leases,
      this.disks,
      this.stores,
      this.monmaps,
      new StormRules(cluster),
      { stepped: ({ state }, before) => assertReferences(before, state) },
    ]
  }

  /** An operator has injected a monmap with this epoch; 0 for none. */
  expectInjected(epoch: number): void {
    this.monmaps.injectedEpoch = Math.max(this.monmaps.injectedEpoch, epoch)
    this.stores.hasInjections ||= epoch > 0
  }
}
