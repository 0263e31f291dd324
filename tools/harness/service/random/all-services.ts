/** All services of a leader in one `Harness`. */
import { expectDefined } from '#base/assert.ts'
import { RELEASE } from '#ceph/codec/type/release.ts'
import { UTIME_ZERO } from '#ceph/codec/type/utime.ts'
import { initialMonMap, monInfo } from '#ceph/map/mon-map/edit.ts'
import type { Message } from '#ceph/message/message.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { SERVICE_ORDER, type ServiceName, type ServiceStates, type Session } from '#service/contract.ts'
import { MESSAGE_RULES } from '#service/message/message-access.ts'
import { INITIAL_SERVICES, SERVICES } from '#service/registry.ts'
import { addrsOf } from '#tools/harness/simulated/simulated-peer.ts'
import { FSID, Harness, testContext, testOptions } from '../context.ts'

export interface Sent {
  readonly message: Message
  readonly session: Session
}

export const OSDMAP_EPOCHS_MIN = 2

const NEW_CLUSTER = testContext(INITIAL_SERVICES, {
  release: RELEASE.tentacle,
  monmap: initialMonMap(FSID, [monInfo('a', addrsOf(0))], UTIME_ZERO),
  options: testOptions({
    mon_allow_pool_delete: 'true',
    mon_min_osdmap_epochs: `${OSDMAP_EPOCHS_MIN}`,
    mon_osd_min_up_ratio: '0',
  }),
})

export class AllServices extends Harness<'osdmap'> {
  /** A new cluster, or with `store` a leader that has just read that store. */
  constructor(store?: StoreView, context = NEW_CLUSTER) {
    super(SERVICES.osdmap, { ...context, services: INITIAL_SERVICES }, SERVICE_ORDER)
    this.keepsLeaderState = true
    if (store === undefined) this.createInitial()
    else for (const name of SERVICE_ORDER) this.load(name, store)
  }

  get services(): ServiceStates {
    return this.context.services
  }

  override commit(ops: readonly Op[]): void {
    super.commit(ops)
    this.context = { ...this.context, monmap: this.services.monmap.map }
  }

  deliver({ message, session }: Sent): void {
    const name = expectDefined(MESSAGE_RULES[message._tag]?.service, `the service of ${message._tag}`)
    this.message(message, session, SERVICES[name])
  }

  tickAll(): void {
    for (const name of SERVICE_ORDER) this.tick(SERVICES[name])
  }

  private load<N extends ServiceName>(name: N, store: StoreView): void {
    const service = SERVICES[name]
    const state = service.updateFromPaxos({ ...this.context, store }, service.initial, 'everything')
    const services: ServiceStates = { ...this.services, [name]: state }
    const monmap = name === 'monmap' ? services.monmap.map : this.context.monmap
    this.context = { ...this.context, store, services, monmap }
  }
}
