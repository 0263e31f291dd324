/** The log, config and kv services in one `Harness`, with the monitor and the client of their recorded transcripts. */
import { ALLOW_ALL } from '#ceph/auth/cap/mon-cap.ts'
import { entityAddr } from '#ceph/codec/type/entity-addr.ts'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { defaultCrushMap } from '#ceph/map/crush/default-map.ts'
import { emptyOsdMap } from '#ceph/map/osd-map/osd-map.ts'
import type { Op } from '#ceph/store/transaction.ts'
import type { ServiceEffect, Session } from '#service/contract.ts'
import { senderFieldsOf } from '#service/message/sender.ts'
import { INITIAL_MGR_STATE } from '#service/mgr/state.ts'
import { INITIAL_OSDMAP_STATE } from '#service/osdmap/state.ts'
import { SERVICES } from '#service/registry.ts'
import { Harness, testContext } from '#tools/harness/service/context.ts'
import { monMapOf } from './small-monmap.ts'

const NAMES = ['logm', 'config', 'kv'] as const
const START_MS = Date.UTC(2026, 10, 23, 1, 2, 3)

export const SESSION = {
  id: 1,
  ...senderFieldsOf(
    { type: ENTITY_TYPE.client, num: -1n },
    {
      entityName: { type: ENTITY_TYPE.client, id: 'admin' },
      globalId: 4123n,
      globalIdStatus: 'NEW_OK',
      caps: ALLOW_ALL,
    },
  ),
  addrs: [entityAddr('any', '127.0.0.1', 0, 283593208)],
  socketAddr: entityAddr('any', '127.0.0.1', 0, 283593208),
  features: 0n,
  isRouted: false,
} satisfies Session

export class SmallMonitor<N extends (typeof NAMES)[number]> extends Harness<N> {
  /** The effects of the log service's commits, in order. */
  readonly effects: ServiceEffect[] = []

  /** `name` is the service under test. */
  constructor(name: N, fsid: string) {
    const osdmap = { ...INITIAL_OSDMAP_STATE, map: emptyOsdMap(defaultCrushMap()) }
    const context = testContext(
      { mgr: INITIAL_MGR_STATE, osdmap },
      {
        now: START_MS,
        // Apart from the time of day, so that code that confuses the two fails.
        steadyMs: START_MS + 86_400_000,
        fsid,
        self: { name: 'a', rank: 0, isLeader: true, addrs: [entityAddr('msgr2', '127.0.0.1', 21500)] },
        monmap: monMapOf(fsid),
        sessions: [SESSION],
      },
    )
    super(SERVICES[name], context, NAMES)
    this.session = SESSION
    this.createInitial()
  }

  override commit(ops: readonly Op[]): void {
    const before = this.context.services.logm
    super.commit(ops)
    if (this.context.services.logm !== before)
      this.effects.push(...(SERVICES.logm.afterRefresh?.(this.context, before) ?? []))
  }
}
