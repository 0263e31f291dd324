/**
 * Budgets change nothing but time. Sessions subscribe to amounts on both sides of the budget of a step, with large and small chunks, and
 * with warm and cold caches. Each must get what Ceph sends at once: everything, by the names of its subscriptions, before its next reply.
 */
import * as fc from 'fast-check'
import assert from 'node:assert/strict'
import { STEP_ITEMS_MAX } from '#base/work.ts'
import type { Message } from '#ceph/message/message.ts'
import { MONITOR_LIMITS } from '#monitor/core/limits.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Prefix → the number of its keys. The subscriptions of other services sort before and after them. */
const KEY_COUNTS = new Map([
  ['a/', STEP_ITEMS_MAX - 1],
  ['b/', 1],
  ['c/', STEP_ITEMS_MAX],
  ['d/', 2 * STEP_ITEMS_MAX + 1],
  ['e/', 3],
])
const LOG_LINES = STEP_ITEMS_MAX + 1
const OSDMAPS = 6

/** Subscriptions that are answered with one message, by its kind. */
const MAPS: Readonly<Partial<Record<Message['_tag'], string>>> = {
  MConfig: 'config',
  MFSMap: 'fsmap',
  MMgrDigest: 'mgrdigest',
  MMgrMap: 'mgrmap',
  MMonMap: 'monmap',
}
const NAMES = [
  ...Object.values(MAPS),
  'log-info',
  'osdmap',
  ...[...KEY_COUNTS.keys()].map((one) => `kv:${one}`),
]

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${String(i).padStart(4, '0')}`)

/** What a message delivers, whatever its size. */
const itemsOf = (message: Message): readonly string[] => {
  if (message._tag === 'MKVData') return [...message.data.keys()]
  if (message._tag === 'MLog')
    return message.entries.map(({ msg }) => msg).filter((text) => text.startsWith('line'))
  if (message._tag === 'MOSDMap') return [...message.incrementals.keys()].map((epoch) => `osdmap ${epoch}`)
  return [MAPS[message._tag] ?? []].flat()
}

/** A digest also comes on a timer, and with that of each other subscriber. */
const deliveredBefore = (client: SimulatedClient, tid: bigint): readonly string[] => {
  const end = client.received.findIndex((one) => one.tid === tid && one.message._tag === 'MMonCommandAck')
  const items = client.received.splice(0, end).flatMap(({ message }) => itemsOf(message))
  return items.filter((item, i) => item !== 'mgrdigest' || items.indexOf(item) === i)
}

const SETTINGS = [
  { title: 'the default chunks and warm caches', missChance: 0, options: {}, limits: {} },
  {
    title: 'small chunks and cold caches',
    missChance: 0.02,
    options: { osd_map_message_max: '2' },
    limits: { keysBytesMax: 2000 },
  },
]

for (const { title, missChance, options, limits } of SETTINGS)
  describe(`with ${title}, a session`, () => {
    const quorum = new SimulatedQuorum({ size: 1, seed: 1, missChance, options })
    let lines: readonly string[] = []
    const keys = new Map([...KEY_COUNTS].map(([prefix, count]) => [`kv:${prefix}`, numbered(prefix, count)]))

    /** Returns the tid of the last reply. The simulated network may reorder the commands. */
    const runAll = (client: SimulatedClient, commands: readonly Record<string, unknown>[]): bigint => {
      const replies = () => client.received.filter(({ message }) => message._tag === 'MMonCommandAck')
      const count = replies().length + commands.length
      for (const command of commands) client.command(command)
      quorum.until(() => replies().length === count)
      return replies().at(-1)?.tid ?? 0n
    }
    const setting = (names: readonly string[]) =>
      names.map((key) => ({ prefix: 'config-key set', key, val: 'v' }))

    before(() => {
      quorum.startAll()
      const mon = quorum.mon(0)
      mon.state = { ...mon.state, config: { ...mon.state.config, limits: { ...MONITOR_LIMITS, ...limits } } }
      quorum.until(() => quorum.isQuorum(0))
      runAll(quorum.client(0), setting([...keys.values()].flat()))
      const watcher = quorum.client(0)
      watcher.subscribe('log-info', 0n)
      quorum.wait(100)
      runAll(
        quorum.client(0),
        numbered('line', LOG_LINES).map((line) => ({ prefix: 'log', logtext: [line] })),
      )
      for (let epoch = 2; epoch <= OSDMAPS; epoch++) quorum.ask(0, { prefix: 'osd setmaxosd', newmax: epoch })
      quorum.wait(3000)
      lines = watcher.all('MLog').flatMap(itemsOf)
      assert.equal(lines.length, LOG_LINES)
    })

    const subscribed = (names: readonly string[]): SimulatedClient => {
      const client = quorum.client(0)
      const startOf = (name: string): bigint => (name === 'osdmap' ? 2n : name === 'log-info' ? 1n : 0n)
      const what = new Map(names.map((name) => [name, { start: startOf(name), onetime: false }]))
      client.send({ _tag: 'MMonSubscribe', what, hostname: 'h' })
      quorum.wait(20)
      return client
    }
    const contentOf = (name: string): readonly string[] => {
      if (name === 'osdmap') return Array.from({ length: OSDMAPS - 1 }, (_, i) => `osdmap ${i + 2}`)
      return name === 'log-info' ? lines : (keys.get(name) ?? [name])
    }

    it('gets the whole content of any subscriptions, in their order and before a reply', async () => {
      const property = fc.property(fc.subarray(NAMES), (names) => {
        const client = subscribed(names)
        const delivered = deliveredBefore(client, runAll(client, [{ prefix: 'fsid' }]))
        quorum.leave(client)
        assert.deepEqual(delivered, names.toSorted().flatMap(contentOf))
      })
      await fc.assert(property, { numRuns: 25, examples: [[NAMES]] })
    })

    it('gets every change of a large commit before the reply, beside other subscribers', () => {
      const names = [...keys.keys()]
      const [other, client] = [subscribed(names), subscribed(names)]
      for (const one of [other, client]) deliveredBefore(one, runAll(one, [{ prefix: 'fsid' }]))
      const added = [...numbered('a/new', STEP_ITEMS_MAX + 1), 'b/new', 'e/new']
      assert.deepEqual(deliveredBefore(client, runAll(client, setting(added))).toSorted(), added)
      assert.deepEqual(deliveredBefore(other, runAll(other, [{ prefix: 'fsid' }])).toSorted(), added)
    })
  })
