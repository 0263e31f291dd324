/** The log, config and kv services in one `Harness`, with the monitor and the client of their recorded transcripts. */
import { ALLOW_ALL } from '../../../src/auth/cap/mon-cap.ts'
import { ENTITY_TYPE } from '../../../src/codec/type/entity-name.ts'
import { entityAddr } from '../../../src/codec/type/entity-addr.ts'
import { emptyOsdMap } from '../../../src/map/osd-map/osd-map.ts'
import { defaultCrushMap } from '../../../src/map/crush/default-map.ts'
import type { ServiceEffect, Session } from '../../../src/service/contract.ts'
import { INITIAL_MGR_STATE } from '../../../src/service/mgr/state.ts'
import { INITIAL_OSDMAP_STATE } from '../../../src/service/osdmap/state.ts'
import { SERVICES } from '../../../src/service/registry.ts'
import { senderFieldsOf } from '../../../src/service/sender.ts'
import type { Op } from '../../../src/store/transaction.ts'
import { Harness, testContext } from '../../../tools/harness/service/context.ts'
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
    const before = this.context.committed.logm
    super.commit(ops)
    if (this.context.committed.logm !== before)
      this.effects.push(...(SERVICES.logm.afterRefresh?.(this.context, before) ?? []))
  }
}
