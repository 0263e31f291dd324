/**
 * Whatever the vault calls up to date restores to the monitors' store, under any sequence of failures of its bucket. The commits are those
 * of all services. They also arrive while the vault waits for the bucket, and the vault is restarted between polls.
 */
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { expectDefined } from '#base/assert.ts'
import { type Op, put } from '#ceph/store/transaction.ts'
import type { StoreView } from '#ceph/store/view.ts'
import { ChainWriter, READ_BACKS_MAX } from '#toolkit/backup/vault/chain.ts'
import { withLockObject } from '#toolkit/backup/vault/lock-object.ts'
import { readVault } from '#toolkit/backup/vault/read.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import type { StorageBackend } from '#toolkit/backup/vault/storage.ts'
import { BufferedReplica, WriteQueue } from '#toolkit/backup/vault/write-queue.ts'
import { makeKey } from '#toolkit/backup/vault/vault.ts'
import { Random } from '#tools/harness/random.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { RandomCluster } from '#tools/harness/service/random/cluster.ts'
import { differences, differenceText } from '#tools/harness/service/random/differences.ts'

const SEEDS = 5 * Number(process.env['MONCLAVE_FUZZ_FACTOR'] ?? 1)
const POLLS = 14
const DAY_MS = 86_400_000
/** Failures come only in so many calls of one poll, after which it must succeed. */
const FAULTY_CALLS_MAX = 150

/** What a restore does not need: the log, what daemons report again, and the monitor's own records. */
const NOT_RESTORED = new Set(['logm', 'health', 'mds_health', 'mgrstat', 'monitor', 'paxos'])
/** Of these, a restore needs only the newest version. */
const WITHOUT_HISTORY = new Set(['kv', 'mdsmap', 'mgr', 'nvmeofgw'])

const contentsOf = (store: StoreView): ReadonlyMap<string, Buffer> => {
  const isNeeded = (prefix: string, key: string): boolean => {
    const last = store.u64(prefix, 'last_committed')
    if (prefix === 'osdmap') return key === `full_${last}`
    return (
      !NOT_RESTORED.has(prefix) && !(WITHOUT_HISTORY.has(prefix) && /^\d+$/.test(key) && key !== `${last}`)
    )
  }
  const entries = [...store.after(undefined)].filter(([prefix, key]) => isNeeded(prefix, key))
  return new Map(entries.map(([prefix, key, value]) => [`${prefix}/${key}`, value]))
}

class Monitors {
  /** The store at each version. */
  readonly stores: StoreView[]
  onCommit: (ops: readonly Op[], version: bigint) => void = () => undefined
  private readonly cluster: RandomCluster

  constructor(seed: number) {
    const cluster = new RandomCluster(seed)
    const commit = cluster.commit.bind(cluster)
    cluster.commit = (ops) => {
      commit(ops)
      this.onCommit(ops, BigInt(this.stores.push(cluster.context.store) - 1))
    }
    ;[this.cluster, this.stores] = [cluster, [cluster.context.store]]
  }

  work(steps: number): void {
    for (let step = 0; step < steps; step++) {
      const sent = this.cluster.step()
      if (sent !== undefined) this.cluster.deliver(sent)
    }
  }

  /** As after a full store sync. */
  newCopy(): BufferedReplica {
    const replica = new Replica()
    replica.applyOps([...this.cluster.context.store.after(undefined)].map((entry) => put(...entry)))
    const copy = new BufferedReplica(replica, BigInt(this.stores.length - 1))
    this.onCommit = (ops, version) => copy.commit(ops, version)
    return copy
  }
}

const FAULTS = ['outage', 'outage', 'no reply', 'late', 'lost', 'damaged', 'unreadable'] as const

class FailingBucket implements StorageBackend {
  readonly objects = new Map<string, Buffer>()
  readonly faults: string[] = []
  calls = 0
  onCall: () => void = () => undefined
  private readonly random: Random
  private readonly late: (() => unknown)[] = []
  private failures = { calls: 0, reads: 0 }

  constructor(random: Random) {
    this.random = random
  }

  async list(start: string): Promise<readonly string[]> {
    await this.begin('list')
    return [...this.objects.keys()].filter((name) => name.startsWith(start))
  }

  async *read(name: string): AsyncIterable<Uint8Array> {
    const fault = await this.begin('read')
    const bytes = this.objects.get(name) ?? assert.fail(`${name} does not exist`)
    yield bytes.subarray(0, 10)
    if (fault === 'no reply' || (name.endsWith('.age') && this.failures.reads-- > 0)) throw new Error('reset')
    yield bytes.subarray(10)
  }

  async write(name: string, content: Uint8Array | AsyncIterable<Uint8Array>): Promise<void> {
    const fault = await this.begin('write')
    const bytes = content instanceof Uint8Array ? Buffer.from(content) : await buffer(content)
    const store = (stored = bytes): unknown => this.objects.set(name, stored)
    // Only an operator can mend the lock.
    if (!name.endsWith('.age') || fault === undefined || fault === 'no reply' || fault === 'unreadable')
      store()
    else if (fault === 'damaged') store(bytes.subarray(0, -1))
    else if (fault === 'late') this.late.push(store)
    if (fault === 'no reply' || fault === 'late') throw new Error('timeout')
  }

  async remove(name: string): Promise<void> {
    const fault = await this.begin('remove')
    this.objects.delete(name)
    if (fault === 'no reply') throw new Error('timeout')
  }

  /** Rejects during an outage, and otherwise returns the fault of this call, if it has one. */
  private async begin(call: string): Promise<(typeof FAULTS)[number] | undefined> {
    const { random, failures } = this
    await Promise.resolve()
    this.onCall()
    if (random.chance(0.1)) this.late.shift()?.()
    if (failures.calls-- > 0) throw new Error('no link')
    if (++this.calls > FAULTY_CALLS_MAX || !random.chance(call === 'write' ? 0.3 : 0.08)) return undefined
    const fault = random.pick(FAULTS)
    this.faults.push(`${call}: ${fault}`)
    if (fault === 'unreadable') failures.reads = random.pick([1, READ_BACKS_MAX - 1, READ_BACKS_MAX])
    if (fault !== 'outage') return fault
    failures.calls = random.pick([0, 1, 2, 5, 2 * READ_BACKS_MAX])
    throw new Error('no link')
  }
}

describe('a vault whose bucket fails at random', function () {
  this.timeout(0) // Bounded by steps, however busy the machine is.
  let directory: string
  let recipient: string

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'vault-outage-'))
    recipient = await makeKey(join(directory, 'key'))
  })

  after(() => rmSync(directory, { recursive: true }))

  const restore = (objects: ReadonlyMap<string, Buffer>): ReturnType<typeof readVault> => {
    const where = join(directory, 'vault')
    rmSync(where, { recursive: true, force: true })
    mkdirSync(where)
    for (const [name, bytes] of objects) writeFileSync(join(where, name), bytes)
    return readVault({ where, key: join(directory, 'key'), fsid: FSID }, () => undefined)
  }

  for (let seed = 1; seed <= SEEDS; seed++)
    it(`restores to the monitors' store whenever it says that it is up to date: seed ${seed}`, async () => {
      const [random, monitors] = [new Random(seed), new Monitors(seed)]
      const bucket = new FailingBucket(random)
      const backend: StorageBackend = {
        list: (start) => bucket.list(start),
        read: (name) => bucket.read(name),
        write: (name, bytes) => bucket.write(name, bytes),
        remove: (name) => bucket.remove(name),
      }
      const start = (): WriteQueue => {
        const writer = new ChainWriter(withLockObject(backend, 'vault'), [recipient])
        return new WriteQueue({ writer, keyring: '', say: () => undefined, sleep: () => sleep(0) })
      }
      let [queue, copy, atMs] = [start(), monitors.newCopy(), Date.UTC(2026, 0, 1)]
      for (let count = 0; count < POLLS; count++) {
        if (random.chance(0.08)) queue = start()
        if (random.chance(0.08)) copy = monitors.newCopy()
        bucket.calls = 0
        let failures = 0
        const { promise, resolve, reject } =
          Promise.withResolvers<readonly [bigint, ReadonlyMap<string, Buffer>]>()
        let newest = 0
        const poll = (): void => {
          monitors.work(random.below(12))
          atMs += random.chance(0.04) ? DAY_MS : random.pick([400, 40_000])
          const [{ version }, number] = [copy, ++newest]
          const onWritten = (error?: unknown): void => {
            if (error !== undefined && ++failures > 4 * FAULTY_CALLS_MAX)
              reject(new Error('it never recovers', { cause: error }))
            if (error !== undefined || number < newest) return
            bucket.onCall = () => undefined
            resolve([version, new Map(bucket.objects)])
          }
          queue.add({ copy, fsid: FSID, atMs, onWritten })
        }
        bucket.onCall = () => (newest < 4 && random.chance(0.1) ? poll() : undefined)
        poll()
        const [version, objects] = await promise
        const { store } = await restore(objects)
        const expected = expectDefined(monitors.stores[Number(version)], 'the store of that poll')
        const found = differences(contentsOf(expected), contentsOf(store)).map(differenceText)
        assert.deepEqual(found.slice(0, 5), [], `poll ${count}, after ${bucket.faults.slice(-8).join(', ')}`)
      }
    })
})
