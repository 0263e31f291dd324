import assert from 'node:assert/strict'
import { isMap } from '#base/shared-map.ts'
import { contextOf } from '#monitor/core/context.ts'
import { Turn } from '#monitor/core/turn.ts'
import { type Context, SERVICE_ORDER, type ServiceName } from '#service/contract.ts'
import { SERVICES } from '#service/registry.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const commandsOf = (n: number): readonly Readonly<Record<string, unknown>>[] => [
  { prefix: 'config-key set', key: `k${n % 3}`, val: `${n}` },
  { prefix: 'config-key set', key: 'config/osd/osd_max_backfills', val: `${n}` },
  { prefix: 'config set', who: 'osd', name: 'osd_max_scrubs', value: `${n}` },
  { prefix: 'config set', who: `osd.${n % 3}`, name: 'debug_ms', value: `${n % 100}` },
  { prefix: 'config set', who: `osd/host:h${n % 2}`, name: 'osd_max_scrubs', value: `${n}` },
  { prefix: 'config rm', who: `osd.${n % 3}`, name: 'debug_ms' },
  { prefix: 'config-key set', key: 'config/osd_max_backfills', val: `${n}` },
  { prefix: 'auth get-or-create', entity: `client.c${n}`, caps: ['mon', 'allow r'] },
  { prefix: 'osd create' },
  { prefix: n % 2 === 0 ? 'osd in' : 'osd out', ids: ['all'] },
  { prefix: 'osd pool create', pool: `p${n}`, pg_num: 1 },
  { prefix: 'osd crush add-bucket', name: `h${n}`, type: 'host' },
  { prefix: 'fs flag set', flag_name: 'enable_multiple', val: n % 2 === 0 ? 'true' : 'false' },
  { prefix: 'mon set-weight', name: 'b', weight: n },
  { prefix: 'health mute', code: `CODE_${n}`, sticky: true },
  { prefix: 'log', logtext: [`line ${n}`] },
]

/** Fields that describe the history of the state rather than its content. */
const HISTORY = new Set([
  'fresh',
  'previousMap',
  'previousVersion',
  'isReread',
  'inactiveSinceMs',
  'rotatedMs',
])

const plain = (value: unknown): unknown => {
  if (typeof value === 'function') return undefined
  if (isMap(value)) return new Map([...value].map(([key, item]) => [key, plain(item)]))
  if (typeof value !== 'object' || value === null || value instanceof Set || Buffer.isBuffer(value))
    return value
  if (Array.isArray(value)) return value.map(plain)
  const fields: Record<string, unknown> = {}
  for (const [key, item] of Object.entries(value)) if (!HISTORY.has(key)) fields[key] = plain(item)
  return fields
}

const fromScratch = <N extends ServiceName>(context: Context, name: N): Context['services'][N] =>
  SERVICES[name].updateFromPaxos(context, SERVICES[name].initial, 'everything')

describe('services that read only what a commit has changed', () => {
  it('have the state that they would read from scratch, after every commit', () => {
    const quorum = new SimulatedQuorum({ size: 3, seed: 5 })
    let commits = 0
    quorum.onStep = ({ state, name: mon }, before) => {
      if (
        state.paxos.stored.lastCommitted === before.paxos.stored.lastCommitted ||
        state.phase === 'synchronizing'
      )
        return
      commits++
      const context = contextOf(
        new Turn(state, { now: quorum.now, bootMs: 0, awakeMs: 0, entropy: Buffer.alloc(32) }),
      )
      for (const name of SERVICE_ORDER)
        assert.deepEqual(
          plain(state.services[name]),
          plain(fromScratch(context, name)),
          `${name} of mon.${mon}`,
        )
    }
    for (const { index } of quorum.mons) quorum.start(index)
    for (let n = 1; n <= 100; n++) {
      const { code, text } = quorum.ask(n % 3, quorum.random.pick(commandsOf(n)))
      assert.equal(code, 0, text)
    }
    assert.ok(commits > 150, `${commits} commits`)
  })
})
