import assert from 'node:assert/strict'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { EventEmitter, once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { put } from '#ceph/store/transaction.ts'
import { chainsOf } from '#toolkit/backup/vault/catalog.ts'
import { ChainReader, ChainWriter, READ_BACKS_MAX } from '#toolkit/backup/vault/chain.ts'
import { Replica } from '#toolkit/backup/vault/replica.ts'
import type { StorageBackend } from '#toolkit/backup/vault/storage.ts'
import { BufferedReplica, UNWRITTEN_BYTES_MAX, WriteQueue } from '#toolkit/backup/vault/write-queue.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { memoryPlace } from './memory-place.ts'

describe('the writes of a vault', () => {
  const objects = new Map<string, Buffer>()
  const place = memoryPlace(objects)
  let identity: string
  let copy: BufferedReplica
  let said: string[]
  const queueTo = async (changes: Partial<StorageBackend>): Promise<WriteQueue> => {
    const writer = new ChainWriter({ ...place, ...changes }, [await identityToRecipient(identity)])
    return new WriteQueue({ writer, keyring: '', say: (text) => said.push(text), sleep: () => setTimeout(0) })
  }
  /** Commits a key; resolves if this poll is written. */
  const poll = (queue: WriteQueue, key: string): Promise<void> =>
    new Promise((resolve) => {
      copy.commit([put('auth', key, Buffer.alloc(1))], copy.version + 1n)
      const onWritten = (error?: unknown): void => (error === undefined ? resolve() : undefined)
      queue.add({ copy, fsid: FSID, atMs: Date.UTC(2026, 0, 1), onWritten })
    })
  /** The keys in each object of each chain. */
  const written = async (): Promise<readonly string[]> => {
    const keys: string[] = []
    for (const chain of chainsOf([...objects.keys()]))
      await new ChainReader(place, [identity]).read(chain, (ops) =>
        keys.push(ops.map(({ key }) => key).join()),
      )
    return keys
  }

  beforeEach(async () => {
    objects.clear()
    identity = await generateIdentity()
    copy = new BufferedReplica(new Replica(), 0n)
    said = []
  })

  it('append what was committed during the upload of a base, without a further poll', async () => {
    const link = new EventEmitter()
    const [begun, opened] = [once(link, 'begun'), once(link, 'opened')]
    const queue = await queueTo({
      write: async (name, bytes) => {
        link.emit('begun')
        await opened
        await place.write(name, bytes)
      },
    })
    void poll(queue, 'a')
    await begun
    void poll(queue, 'b')
    const last = poll(queue, 'c')
    link.emit('opened')
    await last
    assert.deepEqual(await written(), ['a', 'b,c'])
  })

  it('are not repeated after an error that only an operator can end', async () => {
    const denied = Object.assign(new Error('No way'), { name: 'AccessDenied' })
    let writes = 0
    const queue = await queueTo({
      write: (name, bytes) =>
        ++writes === 1 ? Promise.reject(new Error('write', { cause: denied })) : place.write(name, bytes),
    })
    await new Promise((onWritten) => queue.add({ copy, fsid: FSID, atMs: 0, onWritten }))
    await setTimeout(50)
    assert.equal(writes, 1)
  })

  it('are repeated without a further poll, each base after aborting the uploads before it', async () => {
    const calls: string[] = []
    const queue = await queueTo({
      abortUploads: (start) => Promise.resolve(void calls.push(`abort ${start}`)),
      write: (name, bytes) =>
        calls.push('write') === 2 ? Promise.reject(new Error('no link')) : place.write(name, bytes),
    })
    await poll(queue, 'a')
    assert.deepEqual(calls, [`abort ${FSID}`, 'write', `abort ${FSID}`, 'write'])
    assert.deepEqual(await written(), ['a'])
  })

  // The calls: list, the timeline's write and read, the base's write, read and list, and a write and a read for each change.
  for (const first of [5, 6, 7, 8, 9, 10])
    for (const isStored of [false, true])
      it(`keep their chain in an outage from call ${first} on, whose writes ${isStored ? 'arrive' : 'are lost'}`, async () => {
        let calls = 0
        const call = (): void => assert.ok(++calls < first || calls > first + 30, 'no link')
        const queue = await queueTo({
          list: (start) =>
            Promise.resolve()
              .then(call)
              .then(() => place.list(start)),
          read: (name) => {
            call()
            return place.read(name)
          },
          write: async (name, bytes) => {
            if (!isStored) call()
            await place.write(name, bytes)
            if (isStored) call()
          },
        })
        for (const key of 'abcd') await poll(queue, key)
        assert.ok(calls > first + 30)
        assert.deepEqual(await written(), ['a', 'b', 'c', 'd'])
        assert.equal(said.filter((text) => text.startsWith('wrote the base')).length, 1)
      })

  for (const [failures, expected] of [
    [READ_BACKS_MAX - 1, ['a', 'b']],
    [READ_BACKS_MAX, ['a,b', 'a']],
  ] as const)
    it(`leave the objects ${expected.join(' and ')} if a listed change cannot be read ${failures} times`, async () => {
      let left = 0
      const queue = await queueTo({ read: (name) => (left-- > 0 ? assert.fail('EIO') : place.read(name)) })
      await poll(queue, 'a')
      left = failures
      await poll(queue, 'b')
      assert.deepEqual(await written(), expected)
    })

  it('continue without permission to abort uploads, and report that', async () => {
    await poll(await queueTo({ abortUploads: () => Promise.reject(new Error('denied')) }), 'a')
    assert.equal(said[0], 'denied')
    assert.deepEqual(await written(), ['a'])
  })

  it('need a new base when more changes wait than the limit allows', () => {
    const MIB = 2 ** 20
    const op = put('auth', 'a', Buffer.alloc(MIB))
    const waitingAfter = (count: number): number | undefined => {
      copy.takeUnwritten()
      for (let i = 0; i < count; i++) copy.commit([op], copy.version + 1n)
      return copy.takeUnwritten()?.length
    }
    const most = UNWRITTEN_BYTES_MAX / MIB - 1
    assert.equal(waitingAfter(most), most)
    assert.equal(waitingAfter(most + 1), undefined)
  })
})
