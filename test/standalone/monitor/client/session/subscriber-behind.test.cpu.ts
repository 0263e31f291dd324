import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { ENTITY_TYPE } from '#ceph/codec/type/entity-name.ts'
import { CLOG } from '#ceph/codec/type/log-entry.ts'
import { utimeOfMs } from '#ceph/codec/type/utime.ts'
import { Writer } from '#ceph/codec/writer.ts'
import { encodeMessage, type Message } from '#ceph/message/message.ts'
import { FSID } from '#tools/harness/service/context.ts'
import type { SimulatedClient } from '#tools/harness/simulated/simulated-client.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

const LINES = 1000
const SETTLE_MS = 3000

const formed = (options: Readonly<Record<string, string>> = {}): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 1, seed: 5, options })
  quorum.start(0)
  quorum.until(() => quorum.isQuorum(0) && quorum.mon(0).state.services.osdmap.map.epoch > 0)
  return quorum
}

const numbers = (from: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => from + i)

/** Commits the lines `line FIRST` and following. */
const writeLines = (quorum: SimulatedQuorum, first: number): void => {
  const entries = numbers(first, LINES).map((n) => ({
    name: { type: ENTITY_TYPE.client, id: 'admin' },
    rank: { type: ENTITY_TYPE.client, num: 1n },
    addrs: [],
    stamp: utimeOfMs(quorum.now),
    seq: BigInt(n + 1),
    prio: CLOG.info,
    msg: `line ${n}`,
    channel: 'cluster',
  }))
  const writer = quorum.client(0)
  writer.send({ _tag: 'MLog', version: 0n, fsid: FSID, entries })
  quorum.until(() => writer.all('MLogAck').length > 0)
}

const linesOf = (client: SimulatedClient): readonly number[] =>
  client
    .all('MLog')
    .flatMap(({ entries }) => entries.flatMap(({ msg }) => /^line (\d+)$/.exec(msg)?.[1] ?? []))
    .map(Number)

/** For each step that sends something to a client until the monitor is quiet: the messages. */
const sentInSteps = (quorum: SimulatedQuorum): readonly (readonly Message[])[] => {
  const steps: Message[][] = []
  quorum.onStep = () => steps.push([])
  quorum.onEffect = (_, effect) => {
    if (effect._tag === 'Send') steps.at(-1)?.push(effect.message)
  }
  quorum.wait(SETTLE_MS)
  return steps.filter(({ length }) => length > 0)
}

describe('a subscriber that lacks many versions', () => {
  for (const onetime of [false, true])
    it(`gets the whole cluster log in chunks${onetime ? ', though it has subscribed once' : ''}`, () => {
      const quorum = formed()
      for (let i = 0; i < 10; i++) writeLines(quorum, i * LINES)
      const client = quorum.client(0)
      client.subscribe('log-info', 1n, onetime)
      const counts = sentInSteps(quorum).map((messages) =>
        messages.reduce((sum, one) => sum + (one._tag === 'MLog' ? one.entries.length : 0), 0),
      )
      assert.ok(Math.max(...counts) < 5 * LINES, counts.join())
      // librados drops a message that is not newer than the last one.
      const versions = client.all('MLog').map(({ version }) => version)
      assert.ok(versions.every((version, i) => version > (versions[i - 1] ?? 0n)))
      writeLines(quorum, 10 * LINES)
      quorum.wait(SETTLE_MS)
      assert.deepEqual(linesOf(client), numbers(0, (onetime ? 10 : 11) * LINES))
    })

  it('gets each osdmap once and in order, also when further ones are committed meanwhile', () => {
    const quorum = formed({ osd_map_message_max: '3' })
    const commit = (i: number): unknown =>
      quorum.ask(0, { prefix: i % 2 === 0 ? 'osd set' : 'osd unset', key: 'noout' })
    for (let i = 0; i < 20; i++) commit(i)
    const client = quorum.client(0)
    client.subscribe('osdmap', 2n)
    quorum.client(0).command({ prefix: 'osd set', key: 'noin' })
    for (const messages of sentInSteps(quorum))
      assert.ok(messages.filter(({ _tag }) => _tag === 'MOSDMap').length <= 1)
    commit(0)
    quorum.wait(SETTLE_MS)
    const { epoch } = quorum.mon(0).state.services.osdmap.map
    const epochs = client.all('MOSDMap').flatMap(({ incrementals }) => [...incrementals.keys()])
    assert.deepEqual(epochs, numbers(2, epoch - 1))
  })

  it('gets the changes of config-key in chunks, and one large prefix per step', () => {
    const quorum = formed()
    quorum.ask(0, { prefix: 'config-key set', key: 'first', val: '' })
    const start = quorum.mon(0).state.services.kv.lastCommitted + 1n
    const writer = quorum.client(0)
    const keys = numbers(0, 8000).map((n) => `key/${n}`)
    const tids = keys.map((key) => writer.setKey(key, 'v'))
    quorum.until(() => writer.received.length === tids.length)
    const client = quorum.client(0)
    const what = new Map([
      ['kv:k', { start: 0n, onetime: false }],
      ['kv:ke', { start: 0n, onetime: false }],
      ['kv:key', { start, onetime: false }],
    ])
    client.send({ _tag: 'MMonSubscribe', what, hostname: 'h' })
    assert.equal(Math.max(...sentInSteps(quorum).map(({ length }) => length)), 1)
    const of = (prefix: string) => client.all('MKVData').filter((message) => message.prefix === prefix)
    for (const prefix of ['k', 'ke', 'key'])
      assert.deepEqual(
        of(prefix)
          .flatMap(({ data }) => [...data.keys()])
          .sort(),
        keys.toSorted(),
      )
    assert.ok(of('key').length > 1 && of('key').every(({ incremental }) => incremental))
  })

  it('is forgotten when it disconnects', () => {
    const quorum = formed()
    for (let i = 0; i < 4; i++) writeLines(quorum, i * LINES)
    const mon = quorum.mon(0)
    const client = quorum.client(0)
    client.subscribe('log-info', 1n)
    quorum.onStep = (_, before) => {
      if (mon.state.sendQueues.bySession.size > before.sendQueues.bySession.size)
        quorum.happen(mon, { _tag: 'ConnectionClosed', connection: client.connection, reason: 'left' })
    }
    quorum.wait(SETTLE_MS)
    assert.equal(client.all('MLog').length, 1)
    assert.equal(mon.state.sendQueues.bySession.size, 0)
  })
})

describe('the update for many subscribers', () => {
  it('is one shared message for all subscribers of the cluster log at a level', () => {
    const quorum = formed()
    const clients = numbers(0, 50).map(() => quorum.client(0))
    for (const client of clients) client.subscribe('log-info', 0n)
    quorum.wait(SETTLE_MS)
    const sent: Message[] = []
    quorum.onEffect = (_, effect) => {
      if (effect._tag === 'Send' && effect.message._tag === 'MLog') sent.push(effect.message)
    }
    writeLines(quorum, 0)
    quorum.wait(SETTLE_MS)
    assert.deepEqual([sent.length, new Set(sent).size], [clients.length, 1])
  })

  it('is a mgrmap that is encoded once', () => {
    const map = { ...formed().mon(0).state.services.mgr.map }
    const envelopes = mock.method(Writer.prototype, 'versioned')
    const fronts = numbers(0, 3).map(() => encodeMessage({ _tag: 'MMgrMap', map }, { tid: 0n }).front)
    const count = envelopes.mock.callCount()
    envelopes.mock.restore()
    assert.deepEqual([count, fronts[2]], [1, fronts[0]])
  })
})
