import assert from 'node:assert/strict'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { ChainWriter, readChain } from '../../src/backup/vault/chain.ts'
import type { Place } from '../../src/backup/vault/place.ts'
import { put } from '../../src/store/transaction.ts'
import { FSID } from '../service/context.ts'

const OTHER = '11111111-2222-4333-8444-555555555555'
const DAY_MS = 86_400_000
const FIRST_MS = Date.UTC(2026, 0, 1, 12)

describe('the chains of a vault', () => {
  it('are removed after a month, except those of other clusters, and the newest stays readable', async () => {
    const objects = new Map<string, Buffer>()
    const place: Place = {
      list: () => Promise.resolve([...objects.keys()]),
      read: (name) => Promise.resolve(objects.get(name) ?? Buffer.alloc(0)),
      write: (name, bytes) => Promise.resolve(void objects.set(name, Buffer.from(bytes))),
      remove: (name) => Promise.resolve(void objects.delete(name)),
    }
    const identity = await generateIdentity()
    const writer = new ChainWriter(place, [await identityToRecipient(identity)])
    const markOf = (day: number) => ({ atMs: FIRST_MS + day * DAY_MS, version: BigInt(day), keyring: '' })
    await writer.base(OTHER, [], markOf(0))
    for (let day = 0; day < 40; day++) {
      await writer.base(FSID, [], markOf(day))
      await writer.add([put('kv', `day ${day}`, Buffer.alloc(1))], markOf(day))
      await writer.tidy(FSID)
    }
    const names = [...objects.keys()]
    assert.equal(names.filter((name) => name.startsWith(OTHER)).length, 1)
    assert.equal(names.filter((name) => name.startsWith(FSID)).length, 2 * (3 + 28))
    assert.match(names[1] ?? '', /2026-01-10T/)
    const keys: string[] = []
    await readChain(place, { identity, fsid: FSID }, (ops) => keys.push(...ops.map(({ key }) => key)))
    assert.deepEqual(keys, ['day 39'])
  })
})
