import assert from 'node:assert/strict'
import * as E from 'fp-ts/lib/Either.js'
import { decodeFrom } from '#ceph/codec/reader.ts'
import { sameAddrvec } from '#ceph/codec/type/entity-addr.ts'
import { type MMonSync, SYNC_OP } from '#ceph/message/mon-sync.ts'
import { decodeTransaction, erase, putU64, transactionOf } from '#ceph/store/transaction.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

/** Few versions are kept and chunks are small, so that a copy is soon needed and takes several steps. */
const OPTIONS = {
  paxos_min: '5',
  paxos_trim_min: '3',
  paxos_max_join_drift: '4',
  mon_sync_max_payload_keys: '11',
}

/** Prefixes that must be the same everywhere; the others are each monitor's own. */
const SHARED = ['auth', 'config', 'kv', 'logm', 'mdsmap', 'mgr', 'mon_config_key', 'monmap', 'osdmap']

const contents = (quorum: SimulatedQuorum, index: number): readonly string[] => {
  const { store } = quorum.mon(index).state
  return SHARED.flatMap((prefix) =>
    [...store.range(prefix)].map(([key, value]) => `${prefix} ${key} ${value.toString('hex')}`),
  )
}

const formed = (seed: number, options: Readonly<Record<string, string>> = OPTIONS): SimulatedQuorum => {
  const quorum = new SimulatedQuorum({ size: 3, seed, options })
  quorum.startAll()
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(5000)
  return quorum
}

const writeMany = (quorum: SimulatedQuorum, count: number): void => {
  for (let i = 0; i < count; i++)
    quorum.ask(i % 2, { prefix: 'config-key set', key: `many-${i}`, val: 'x'.repeat(i) })
}

const rejoin = (quorum: SimulatedQuorum): void => {
  quorum.until(() => quorum.isQuorum(0, 1, 2))
  quorum.wait(8000)
  assert.ok(quorum.isQuorum(0, 1, 2))
  assert.deepEqual(contents(quorum, 2), contents(quorum, 0))
  const [copied, original] = [quorum.mon(2).state, quorum.mon(0).state]
  assert.equal(copied.paxos.stored.lastCommitted, original.paxos.stored.lastCommitted)
  assert.equal(copied.paxos.stored.firstCommitted, original.paxos.stored.firstCommitted)
  assert.equal(copied.store.u64('mon_sync', 'in_sync'), 0n)
}

const syncsOf = (quorum: SimulatedQuorum, kind: string): number =>
  quorum.log.filter((line) => line.includes(`store sync (${kind})`)).length

describe('a monitor that is behind', () => {
  it('receives the store in chunks, and its provider reads ahead after the last key of each chunk', () => {
    const quorum = formed(1)
    quorum.crash(2)
    writeMany(quorum, 30)
    const sent: string[] = []
    const ahead: string[] = []
    quorum.onEffect = (_mon, effect) => {
      if (effect._tag === 'ReadAhead') ahead.push(`${effect.prefix} ${effect.key}`)
      const message = effect._tag === 'Send' ? effect.message : undefined
      if (message?._tag === 'MMonSync' && message.op === SYNC_OP.CHUNK) sent.push(message.lastKey.join(' '))
    }
    quorum.start(2)
    rejoin(quorum)
    assert.ok(sent.length > 1)
    assert.deepEqual(ahead, sent)
  })

  it('copies the whole store when the others have trimmed the versions that it lacks', () => {
    const quorum = formed(1)
    quorum.crash(2)
    writeMany(quorum, 30)
    quorum.start(2)
    rejoin(quorum)
    assert.equal(syncsOf(quorum, 'full'), 1)
  })

  it('also receives the Paxos value of the version at which its copy starts, because ceph-mon applies it', () => {
    const quorum = formed(9)
    quorum.crash(2)
    writeMany(quorum, 30)
    const sent: MMonSync[] = []
    quorum.onEffect = ({ index }, effect) => {
      if (index !== 2 && effect._tag === 'Send' && effect.message._tag === 'MMonSync')
        sent.push(effect.message)
    }
    quorum.start(2)
    rejoin(quorum)
    const [cookie, first] = sent
    assert.ok(cookie?.op === SYNC_OP.COOKIE && first?.op === SYNC_OP.CHUNK)
    const chunk = decodeFrom(decodeTransaction, first.chunk)
    assert.ok(E.isRight(chunk))
    const keys = chunk.right.ops.flatMap((op) => (op.type === 'put' && op.prefix === 'paxos' ? op.key : []))
    assert.ok(keys.includes(cookie.lastCommitted.toString()), keys.join())
  })

  it('copies only the recent values when it lacks more than the leader would send', () => {
    const quorum = formed(2, { ...OPTIONS, paxos_min: '500' })
    quorum.crash(2)
    writeMany(quorum, 30)
    quorum.start(2)
    rejoin(quorum)
    assert.deepEqual([syncsOf(quorum, 'full'), syncsOf(quorum, 'recent')], [0, 1])
  })

  it('receives the missing values from the leader when there are only a few', () => {
    const quorum = formed(3, {})
    quorum.crash(2)
    writeMany(quorum, 5)
    quorum.start(2)
    rejoin(quorum)
    assert.deepEqual([syncsOf(quorum, 'full'), syncsOf(quorum, 'recent')], [0, 0])
  })

  it('copies the whole store when its disk was replaced', () => {
    const quorum = formed(4)
    quorum.crash(2)
    writeMany(quorum, 30)
    quorum.startEmpty(2)
    rejoin(quorum)
    assert.equal(syncsOf(quorum, 'full'), 1)
  })

  it('copies the store while clients continue to write', () => {
    const quorum = formed(5)
    quorum.crash(2)
    writeMany(quorum, 30)
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.phase === 'synchronizing')
    const clients = Array.from({ length: 10 }, () => quorum.client(0))
    const tids = clients.map((client, i) => {
      quorum.wait(3)
      return client.setKey(`meanwhile-${i}`, 'x')
    })
    rejoin(quorum)
    for (const [i, client] of clients.entries()) assert.equal(client.replies(tids[i]!).length, 1)
  })

  it('completes its copy although the others commit more than a chunk of data during each chunk', () => {
    const quorum = formed(5, { ...OPTIONS, paxos_min: '500', mon_sync_max_payload_keys: '1' })
    quorum.crash(2)
    writeMany(quorum, 30)
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.phase === 'synchronizing')
    let chunks = 0
    quorum.onStep = (mon, _before, event) => {
      if (mon.index !== 2 || event._tag !== 'MessageReceived' || event.message._tag !== 'MMonSync') return
      chunks++
      if (mon.state.phase === 'synchronizing') quorum.stop(2)
    }
    while (quorum.mon(2).state.phase === 'synchronizing') {
      assert.ok(chunks < 100, 'the copy does not end')
      const before = chunks
      writeMany(quorum, 2)
      quorum.resume(2)
      quorum.until(() => chunks > before)
    }
    quorum.resume(2)
    rejoin(quorum)
    assert.equal(syncsOf(quorum, 'recent'), 1)
  })

  it('copies a value with more operations than a call can have arguments', () => {
    const quorum = formed(5, { ...OPTIONS, paxos_min: '500' })
    quorum.crash(2)
    writeMany(quorum, 6)
    const leader = quorum.mon(0)
    const extraOps = Array.from({ length: 200_000 }, (_, i) => erase('osd_snap', `${i}`))
    leader.state = { ...leader.state, extraOps }
    writeMany(quorum, 2)
    quorum.start(2)
    rejoin(quorum)
    assert.equal(syncsOf(quorum, 'recent'), 1)
  })

  it('restarts its copy when it dies at any point during the copy', () => {
    for (let seed = 1; seed <= 5; seed++) {
      const quorum = formed(seed)
      quorum.crash(2)
      writeMany(quorum, 25)
      quorum.start(2)
      quorum.until(() => quorum.mon(2).state.phase === 'synchronizing')
      quorum.wait(seed * 23)
      quorum.crash(2)
      quorum.start(2)
      rejoin(quorum)
      // Only a timeout tells the provider that the process that copied from it has died.
      quorum.wait(130_000)
      assert.equal(quorum.mons.flatMap(({ state }) => [...state.sync.providers]).length, 0)
    }
  })

  it('copies from another monitor when its provider dies', () => {
    const quorum = formed(6)
    quorum.crash(2)
    writeMany(quorum, 30)
    quorum.start(2)
    quorum.until(() => quorum.mon(2).state.sync.requester !== undefined)
    const provider = quorum.mon(2).state.sync.requester!.provider
    const { index } = quorum.mons.find(({ addrs }) => sameAddrvec(addrs, provider))!
    quorum.crash(index)
    quorum.until(() => quorum.isQuorum(...[0, 1, 2].filter((i) => i !== index)), 200_000)
    quorum.startAll()
    rejoin(quorum)
  })

  /** The provider's first reply is on its way. */
  const copying = (seed: number): readonly [SimulatedQuorum, provider: number] => {
    const quorum = formed(seed)
    quorum.crash(2)
    writeMany(quorum, 30)
    let provider = -1
    quorum.onEffect = ({ index }, effect) => {
      if (effect._tag === 'Send' && effect.message._tag === 'MMonSync') provider = index
    }
    quorum.start(2)
    quorum.until(() => provider >= 0)
    quorum.onEffect = () => undefined
    return [quorum, provider]
  }

  const COPY_MS_MAX = 15_000

  it('soon retries when its provider has restarted, and its reply was lost', () => {
    const [quorum, provider] = copying(6)
    quorum.crash(provider)
    quorum.start(provider)
    quorum.until(() => quorum.isQuorum(0, 1, 2), COPY_MS_MAX)
  })

  it('soon retries when the first reply is silently lost', () => {
    const [quorum, provider] = copying(6)
    quorum.lose(2, provider)
    quorum.until(() => quorum.isQuorum(0, 1, 2), COPY_MS_MAX)
  })

  it('counts as empty after an interrupted copy, and copies again even from a monitor slightly ahead', () => {
    const quorum = new SimulatedQuorum({ size: 5, seed: 7, options: OPTIONS })
    quorum.startAll()
    quorum.until(() => quorum.isQuorum(0, 1, 2, 3, 4))
    quorum.wait(5000)
    quorum.crash(4)
    writeMany(quorum, 5)
    quorum.crash(3)
    quorum.until(() => quorum.isQuorum(0, 1, 2))
    writeMany(quorum, 30)
    quorum.start(4)
    quorum.until(() => quorum.mon(4).state.phase === 'synchronizing')
    quorum.until(() => quorum.mon(4).state.store.get('mon_config_key', 'many-3') !== undefined)
    assert.equal(quorum.mon(4).state.paxos.stored.lastCommitted, 0n)
    quorum.partition(3, 4)
    quorum.start(3)
    const [copying, behind] = [quorum.mon(4), quorum.mon(3)]
    quorum.until(() => quorum.log.filter((line) => line.includes('mon.e store sync')).length > 1, 200_000)
    quorum.until(() => copying.state.store.u64('mon_sync', 'in_sync') === 0n, 200_000)
    assert.deepEqual(contents(quorum, 4), contents(quorum, 3))
    assert.equal(copying.state.paxos.stored.lastCommitted, behind.state.paxos.stored.lastCommitted)
    quorum.heal()
    quorum.until(() => quorum.isQuorum(0, 1, 2, 3, 4))
  })

  it('starts again after a forced copy has emptied its store, although the monmap of mkfs is erased', () => {
    const quorum = formed(8, {})
    const stored = quorum.mon(2).state.store
    for (const index of [0, 1, 2]) quorum.crash(index)
    quorum.start(
      2,
      stored.apply(transactionOf([erase('mkfs', 'monmap'), putU64('mon_sync', 'force_sync', 1n)])),
    )
    quorum.wait(1000)
    assert.equal(quorum.mon(2).state.store.u64('monmap', 'last_committed'), 0n)
    quorum.crash(2)
    quorum.startAll()
    rejoin(quorum)
  })

  it('drops the request for a forced copy when the leader has sent it everything', () => {
    const quorum = formed(8, {})
    quorum.crash(2)
    const { disk } = quorum.mon(2)
    const ordered = transactionOf([putU64('mon_sync', 'force_sync', 1n)])
    quorum.start(2, disk.crash(quorum.random).apply(ordered))
    rejoin(quorum)
    assert.equal(syncsOf(quorum, 'recent'), 0)
    const last = quorum.mon(2).state.paxos.stored.lastCommitted
    assert.ok(last > 1n)
    quorum.crash(2)
    quorum.start(2)
    // The last commit may not have been fsynced when the power failed. A store marked for a copy would be empty.
    assert.ok(quorum.mon(2).state.paxos.stored.lastCommitted >= last - 1n)
    rejoin(quorum)
  })
})
