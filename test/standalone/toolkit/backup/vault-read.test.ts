import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateIdentity, identityToRecipient } from 'age-encryption'
import { put } from '#ceph/store/transaction.ts'
import { KV_PREFIX } from '#service/kv/state.ts'
import { FIRST_TIMELINE } from '#toolkit/backup/timeline.ts'
import { ChainWriter } from '#toolkit/backup/vault/chain.ts'
import { readVault } from '#toolkit/backup/vault/read.ts'
import { openStorage } from '#toolkit/backup/vault/storage.ts'
import { SimulatedQuorum } from '#tools/harness/simulated/simulated-quorum.ts'

describe('a vault with two timelines', () => {
  let directory: string
  before(async () => (directory = await mkdtemp(join(tmpdir(), 'monclave-vault-'))))
  after(() => rm(directory, { recursive: true }))

  it('is read at its newest timeline by default; an older one is returned together with the newest', async () => {
    const [where, key] = [join(directory, 'vault'), join(directory, 'key')]
    const identity = await generateIdentity()
    await writeFile(key, identity)
    await mkdir(where)
    const place = await openStorage(where, {})
    await place.claim?.()
    const writer = new ChainWriter(place, [await identityToRecipient(identity)])
    const quorum = new SimulatedQuorum({ size: 1, seed: 1 })
    quorum.startAll()
    const { fsid } = quorum.mon(0).state.config
    for (const [val, lineage] of Object.entries({
      old: [FIRST_TIMELINE],
      new: [FIRST_TIMELINE, '1'.repeat(16)],
    })) {
      quorum.ask(0, { prefix: 'config-key set', key: 'k', val })
      const { store, paxos } = quorum.mon(0).state
      const ops = [...store.after(undefined)].map((entry) => put(...entry))
      await writer.writeBase(fsid, lineage, ops, {
        atMs: Math.floor(quorum.now),
        version: paxos.stored.lastCommitted,
        keyring: '',
      })
    }
    const valuesOf = async (timeline?: string): Promise<readonly string[]> => {
      const { store, later } = await readVault({ where, key, fsid, timeline }, () => undefined)
      return [store, ...later].map((one) => String(one.get(KV_PREFIX, 'k')))
    }
    assert.deepEqual([await valuesOf(), await valuesOf('1')], [['new'], ['old', 'new']])
  })
})
