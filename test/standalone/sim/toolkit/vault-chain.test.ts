import assert from 'node:assert/strict'
import { generateHybridIdentity, generateIdentity, identityToRecipient } from 'age-encryption'
import { Readable } from 'node:stream'
import { expectDefined } from '#base/assert.ts'
import { put } from '#ceph/store/transaction.ts'
import { FIRST_TIMELINE } from '#toolkit/backup/timeline.ts'
import { chainsOf } from '#toolkit/backup/vault/catalog.ts'
import { AbandonedTimelineError, ChainReader, ChainWriter } from '#toolkit/backup/vault/chain.ts'
import { withLockObject } from '#toolkit/backup/vault/lock-object.ts'
import type { StorageBackend } from '#toolkit/backup/vault/storage.ts'
import { FSID } from '#tools/harness/service/context.ts'
import { memoryPlace } from '#test/standalone/toolkit/backup/memory-place.ts'

const OTHER = '11111111-2222-4333-8444-555555555555'
const DAY_MS = 86_400_000
const FIRST_MS = Date.UTC(2026, 0, 1, 12)
const FIRST = [FIRST_TIMELINE]

describe('the chains of a vault', () => {
  const objects = new Map<string, Buffer>()
  const place = memoryPlace(objects)
  let identity: string
  let recipient: string
  const started = (changes: Partial<StorageBackend> = {}): ChainWriter =>
    new ChainWriter({ ...place, ...changes }, [recipient])
  const markOf = (day: number, version = day) => ({
    atMs: FIRST_MS + day * DAY_MS,
    version: BigInt(version),
    keyring: '',
  })
  const chains = () => chainsOf([...objects.keys()]).filter(({ fsid }) => fsid === FSID)
  const numbers = (): string =>
    chains()
      .map(({ timeline, version }) => `${timeline}/${version}`)
      .join(' ')

  beforeEach(async () => {
    objects.clear()
    identity = await generateIdentity()
    recipient = await identityToRecipient(identity)
  })

  it('have one writer in a bucket: another name is refused, and a restart fences the earlier process', async () => {
    const locked = (name: string): StorageBackend => withLockObject(place, name)
    const first = locked('attic')
    await first.write('o', Buffer.from('first'))
    await assert.rejects(async () => locked('cellar').claim?.(), /another vault .* name attic/)
    await locked('attic').write('o', Buffer.from('second'))
    await assert.rejects(first.write('o', Buffer.from('late')), /another vault/)
    await assert.rejects(first.remove('o'), /another vault/)
    await assert.rejects(async () => first.abortUploads?.(''), /another vault/)
    assert.equal(String(objects.get('o')), 'second')
    objects.delete('.lock')
    const racing = await Promise.allSettled(
      ['x', 'y'].map((name) => locked(name).write(name, Buffer.alloc(0))),
    )
    assert.equal(racing.filter(({ status }) => status === 'fulfilled').length, 1)
  })

  it('are removed after a month, except those of other clusters, and the newest stays readable', async () => {
    const writer = started()
    await writer.writeBase(OTHER, FIRST, [], markOf(0))
    for (let day = 0; day < 40; day++) {
      await writer.writeBase(FSID, FIRST, [], markOf(day))
      await writer.add([put('kv', `day ${day}`, Buffer.alloc(1))], markOf(day))
      await writer.removeOldChains(FSID)
    }
    const names = [...objects.keys()]
    assert.equal(names.filter((name) => name.startsWith(OTHER)).length, 1)
    assert.equal(names.filter((name) => name.startsWith(FSID)).length, 2 * (3 + 28))
    assert.match(names[1] ?? '', /2026-01-10T/)
    const keys: string[] = []
    await new ChainReader(place, [identity]).read(expectDefined(chains()[0], 'a chain'), (ops) =>
      keys.push(...ops.map(({ key }) => key)),
    )
    assert.deepEqual(keys, ['day 39'])
  })

  it('of an earlier timeline are kept', async () => {
    await started().writeBase(FSID, FIRST, [], markOf(0))
    for (let version = 1; version <= 6; version++)
      await started().writeBase(FSID, [...FIRST, 'a'], [], markOf(0, version))
    await started().removeOldChains(FSID)
    assert.equal(numbers(), '2/6 2/5 2/4 2/3 1/0')
  })

  it('keep their order when the clock goes back, also after a chain of an older release', async () => {
    objects.set(`${FSID}-2099-01-01T00-00-00.000Z.000000.age`, Buffer.alloc(0))
    await started().writeBase(FSID, FIRST, [], markOf(500, 1))
    await started().writeBase(FSID, FIRST, [], markOf(0, 2))
    assert.equal(numbers(), '1/2 1/1 1/0')
  })

  it('accept no abandoned timeline after a restart, even one that they never followed', async () => {
    await started().writeBase(FSID, [...FIRST, 'a', 'b'], [], markOf(0))
    for (const lineage of [FIRST, [...FIRST, 'a']])
      await assert.rejects(started().writeBase(FSID, lineage, [], markOf(9)), AbandonedTimelineError)
    assert.equal(numbers(), '3/0')
  })

  it('begin a timeline when the monitors were rolled back', async () => {
    for (const version of [50, 49, 20, 21]) await started().writeBase(FSID, FIRST, [], markOf(0, version))
    assert.equal(numbers(), '2/21 2/20 1/49 1/50')
  })

  it('count as written only when they read back and are listed', async () => {
    const base = (changes: Partial<StorageBackend>) => started(changes).writeBase(FSID, FIRST, [], markOf(0))
    await assert.rejects(
      base({ read: () => Readable.from(Buffer.from('<html>')) }),
      /reads back with other contents/,
    )
    assert.equal(objects.size, 0)
    await assert.rejects(base({ list: () => Promise.resolve([]) }), /is not listed/)
  })

  it('start over when their base has vanished', async () => {
    const writer = started()
    await writer.writeBase(FSID, FIRST, [], markOf(0))
    objects.clear()
    await assert.rejects(writer.add([], markOf(0.5, 1)), /000000\.age was written, but is not listed/)
    assert.ok(writer.needsBase(FIRST_MS))
  })

  it('start over when a change cannot be encoded, and are not read across a missing object', async () => {
    const writer = started()
    await writer.writeBase(FSID, FIRST, [], markOf(0))
    for (const version of [1, 2]) await writer.add([], markOf(0, version))
    const unreadable = Buffer.alloc(1)
    Object.defineProperty(unreadable, 'length', { get: () => assert.fail('out of memory') })
    await assert.rejects(writer.add([put('auth', 'a', unreadable)], markOf(0)), /out of memory/)
    assert.ok(writer.needsBase(FIRST_MS))
    objects.delete(expectDefined(chains()[0]?.objects[1], 'the first change'))
    await assert.rejects(
      new ChainReader(place, [identity]).read(expectDefined(chains()[0], 'a chain'), () => undefined),
      /000001\.age is missing/,
    )
  })

  it('are tried before the first write, which leaves no object', async () => {
    assert.equal(await started().prove(), undefined)
    assert.equal(objects.size, 0)
    const fails = () => Promise.reject(new Error('no link'))
    for (const step of ['claim', 'write', 'list'] as const)
      await assert.rejects(started({ [step]: fails }).prove(), /no link/)
    await assert.rejects(started({ read: () => Readable.from([]) }).prove(), /other contents/)
    await assert.rejects(started({ list: () => Promise.resolve([]) }).prove(), /is not listed/)
    assert.equal(await started({ remove: fails }).prove(), 'no link')
  })

  it('are written for post-quantum or for classic keys, but not for both', async () => {
    const postQuantum = await identityToRecipient(await generateHybridIdentity())
    const classic = 'age1wlrx5e28y868ngmskflas83pct2s99jhtras9lpn276uaqqynerqnnsrcq'
    for (const key of [postQuantum, classic]) await new ChainWriter(place, [key]).prove()
    await assert.rejects(
      new ChainWriter(place, [classic, postQuantum]).prove(),
      /give keys of one kind.*post-quantum and classic/,
    )
  })

  it('are not written for a hardware key alone, nor for a private key', () => {
    assert.throws(() => new ChainWriter(place, [identity]), /is not a public key/)
    assert.throws(() => new ChainWriter(place, ['age1tag1qq']), /cannot restore with a hardware key/)
  })
})
