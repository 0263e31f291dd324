/**
 * A vault stores chains of objects. A chain begins with a base, a full copy of the replica, and each later object contains the changes
 * since the previous object. catalog.ts defines their names, and object.ts their contents.
 */
import { Decrypter, Encrypter } from 'age-encryption'
import * as E from 'fp-ts/lib/Either.js'
import { createHash } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { expectDefined, invariant } from '#base/assert.ts'
import type { Op } from '#ceph/store/transaction.ts'
import { backupsToKeep } from '#daemon/backup/keep.ts'
import { rethrowWithPrefix, messageOf } from '../errors.ts'
import { type Chain, chainName, chainsOf, objectName, timelineName, timelinesOf } from './catalog.ts'
import { decodeObject, encodeObject, type ObjectMetadata } from './object.ts'
import type { StorageBackend } from './storage.ts'

const KEEP_RULES = { last: 3, hourly: 0, daily: 28 }
/** A new chain begins after this many objects or after a day, because a restore must read every object of a chain. */
const OBJECTS_MAX = 5000
/** The object with which a vault tries its storage. */
const PROBE_OBJECT = '.probe'
const DAY_MS = 86_400_000
const READ_CONCURRENCY = 16
/** The interval at which the writer lists its chain to verify that no object is missing. */
const LIST_INTERVAL_MS = 30_000
/** An object that is listed, but cannot be read back this many times, counts as damaged. */
export const READ_BACKS_MAX = 12

interface OpenChain {
  readonly name: string
  readonly sinceMs: number
  /** The number of verified objects. */
  length: number
}

/** The chain's next object, until it is verified. */
interface PendingObject {
  readonly chain: OpenChain
  readonly name: string
  readonly metadata: ObjectMetadata
  readonly sha256: Buffer
  /** Kept for another upload, which must be identical: the first may still arrive. A base is too large to keep. */
  readonly bytes: Buffer | undefined
  readBacks: number
}

/** The store belongs to a timeline that a restore or recovery has abandoned. */
export class AbandonedTimelineError extends Error {}

export class ChainWriter {
  private readonly storage: StorageBackend
  private readonly encrypter = new Encrypter()
  private chain: OpenChain | undefined
  private pending: PendingObject | undefined
  private listedAtMs = 0
  /** The Paxos version of the last object written. */
  private version = 0n

  constructor(storage: StorageBackend, recipients: readonly string[]) {
    this.storage = storage
    if (recipients.every((recipient) => /^age1tag(?:pq)?1/.test(recipient)))
      throw new Error(
        "Monclave cannot restore with a hardware key: add a --recipient that 'monclave vault key FILE' has printed, or for a post-quantum key 'age-keygen -pq'",
      )
    for (const recipient of recipients)
      if (E.isLeft(E.tryCatch(() => this.encrypter.addRecipient(recipient), E.toError)))
        throw new Error(
          "a value of --recipient is not a public key: a public key begins with age1, and 'monclave vault key FILE' prints it",
        )
  }

  /**
   * Encrypts, locks the storage, and writes, reads and lists one object, as for a chain. Rejects with the cause if a step fails. Returns
   * why the object cannot be removed, if so: that only keeps old chains from being removed.
   */
  async prove(): Promise<string | undefined> {
    const metadata = { atMs: 0, version: 0n, keyring: '' }
    const bytes = await buffer(encodeObject(this.encrypter, PROBE_OBJECT, [], metadata)).catch(
      rethrowWithPrefix(
        'nothing can be encrypted for these values of --recipient; give keys of one kind, and run a second vault for the others',
      ),
    )
    await this.storage.claim?.()
    await this.storage.write(PROBE_OBJECT, bytes)
    if (!bytes.equals(await buffer(this.storage.read(PROBE_OBJECT))))
      throw new Error(`${PROBE_OBJECT} reads back with other contents`)
    if (!(await this.storage.list(PROBE_OBJECT)).includes(PROBE_OBJECT))
      throw new Error(`${PROBE_OBJECT} was written, but is not listed`)
    return this.storage.remove(PROBE_OBJECT).then(() => undefined, messageOf)
  }

  /** Whether the next object must be a base. */
  needsBase(now: number): boolean {
    return (
      this.chain === undefined ||
      this.chain.length >= OBJECTS_MAX ||
      Math.abs(now - this.chain.sinceMs) >= DAY_MS
    )
  }

  /** Begins a new chain; returns its name. Rejects with AbandonedTimelineError if the timeline was abandoned. */
  async writeBase(
    fsid: string,
    lineage: readonly string[],
    ops: readonly Op[],
    metadata: ObjectMetadata,
  ): Promise<string> {
    this.endChain()
    const names = await this.storage.list(fsid)
    const timelines = timelinesOf(names)
    const current = expectDefined(timelines.at(-1), 'a timeline')
    const [newest] = chainsOf(names)
    const newTimelineIds = lineage.filter((id) => !timelines.some((one) => one.id === id))
    if (newTimelineIds.length === 0 && lineage.at(-1) !== current.id)
      throw new AbandonedTimelineError(
        `the monitor's timeline was abandoned by a restore or recovery, and the vault is on timeline ${current.number}: stop the monitor or, to keep using the abandoned timeline, use a new storage location for the vault`,
      )
    // A lower version than the vault's means that the monitors' disks were rolled back, or that the monitors started from a copy.
    // A difference of one is tolerated, because a peon may be one commit behind.
    const isRolledBack =
      newest?.timeline === current.number &&
      [this.version, newest.version].some((storedVersion) => storedVersion > metadata.version + 1n)
    let timeline = Math.max(current.number, newest?.timeline ?? 0)
    for (const id of newTimelineIds.length === 0 && isRolledBack ? [current.id] : newTimelineIds)
      await this.writeMarker(timelineName(fsid, { number: ++timeline, id }))
    const name = chainName({
      fsid,
      timeline,
      sequence: (newest?.sequence ?? 0) + 1,
      version: metadata.version,
      madeMs: metadata.atMs,
    })
    const base = objectName(name, 0)
    const [chunks, hash] = [encodeObject(this.encrypter, base, ops, metadata), createHash('sha256')]
    const hashChunks = async function* (): AsyncIterable<Uint8Array> {
      for await (const chunk of chunks) {
        hash.update(chunk)
        yield chunk
      }
    }
    await this.storage.write(base, hashChunks())
    this.chain = { name, sinceMs: metadata.atMs, length: 0 }
    this.pending = {
      chain: this.chain,
      name: base,
      metadata,
      sha256: hash.digest(),
      bytes: undefined,
      readBacks: 0,
    }
    await this.verify(this.pending)
    return name
  }

  /** Appends an object. After a failure of this method or of `writeBase`, call `resume` unless `needsBase`. */
  async add(ops: readonly Op[], metadata: ObjectMetadata): Promise<void> {
    const { chain } = this
    invariant(chain !== undefined && this.pending === undefined, 'the chain has no verified end')
    const name = objectName(chain.name, chain.length)
    const bytes = await buffer(encodeObject(this.encrypter, name, ops, metadata)).catch((error: unknown) => {
      this.endChain()
      throw error
    })
    this.pending = {
      chain,
      name,
      metadata,
      sha256: createHash('sha256').update(bytes).digest(),
      bytes,
      readBacks: 0,
    }
    await this.storage.write(name, bytes)
    await this.verify(this.pending)
  }

  /** Completes the object that an outage has interrupted, if any. Returns the chain's name if that object is its base. */
  async resume(): Promise<string | undefined> {
    const { pending } = this
    if (pending === undefined) return undefined
    const { chain, name, bytes } = pending
    const listed = await this.listChain(chain, bytes === undefined ? 1 : chain.length)
    if (bytes !== undefined && !listed.includes(name)) await this.storage.write(name, bytes)
    await this.verify(pending)
    return bytes === undefined ? chain.name : undefined
  }

  /** Writes an empty object, and checks that it exists. */
  private async writeMarker(name: string): Promise<void> {
    await this.storage.write(name, Buffer.alloc(0))
    await this.readBack({ name, sha256: createHash('sha256').digest(), readBacks: 0 })
  }

  private endChain(): void {
    this.chain = undefined
    this.pending = undefined
  }

  /** Lists the chain, and ends it unless its first `length` objects exist. */
  private async listChain({ name }: OpenChain, length: number): Promise<readonly string[]> {
    const listed = await this.storage.list(name)
    const missing = firstMissingObject(name, listed, length)
    if (missing === undefined) return listed
    this.endChain()
    throw new Error(`${missing} was written, but is not listed`)
  }

  private async verify(pending: PendingObject): Promise<void> {
    const { chain, metadata } = pending
    await this.readBack(pending)
    this.version = metadata.version
    if (chain.length === 0 || Math.abs(metadata.atMs - this.listedAtMs) >= LIST_INTERVAL_MS) {
      await this.listChain(chain, chain.length + 1)
      this.listedAtMs = metadata.atMs
    }
    chain.length++
    this.pending = undefined
  }

  private async readBack(pending: Pick<PendingObject, 'name' | 'sha256' | 'readBacks'>): Promise<void> {
    const { name, sha256 } = pending
    const hash = createHash('sha256')
    try {
      for await (const chunk of this.storage.read(name)) hash.update(chunk)
    } catch (error) {
      if (++pending.readBacks < READ_BACKS_MAX) throw error
      await this.discard(name, error)
    }
    if (!hash.digest().equals(sha256))
      await this.discard(name, new Error(`${name} reads back with other contents`))
  }

  /** Deletes a damaged last object, which would block a restore from the earlier objects, and rejects with `error`. */
  private async discard(name: string, error: unknown): Promise<never> {
    this.endChain()
    await this.storage.remove(name).catch(rethrowWithPrefix(messageOf(error)))
    throw error
  }

  /** Aborts this cluster's incomplete uploads, which a vault process leaves behind when it is killed or disconnected. */
  async abortUploads(fsid: string): Promise<void> {
    await this.storage.abortUploads?.(fsid)
  }

  /**
   * Removes old chains of this cluster's newest timeline. Each chain is deleted from its end, so that a partly deleted chain stays
   * readable.
   */
  async removeOldChains(fsid: string): Promise<void> {
    const all = chainsOf(await this.storage.list(fsid))
    const chains = all.filter(({ timeline }) => timeline === all[0]?.timeline)
    const kept = backupsToKeep(chains, KEEP_RULES)
    for (const { objects } of chains.filter((one) => !kept.includes(one) && one.name !== this.chain?.name))
      for (const name of objects.toReversed()) await this.storage.remove(name)
  }
}

const firstMissingObject = (chain: string, names: readonly string[], length: number): string | undefined => {
  const listed = new Set(names)
  return Array.from({ length }, (_, number) => objectName(chain, number)).find((name) => !listed.has(name))
}

export class ChainReader {
  private readonly storage: StorageBackend
  private readonly decrypter = new Decrypter()

  constructor(storage: StorageBackend, identities: readonly string[]) {
    this.storage = storage
    for (const identity of identities) this.decrypter.addIdentity(identity)
  }

  /**
   * Calls `onOps` with the operations of each object, in order, and with the number of objects so far. The base is delivered in
   * several calls, as it is read. If this method rejects, the caller must discard the operations that it has received.
   */
  async read(
    { name, objects }: Chain,
    onOps: (ops: readonly Op[], count: number) => void,
  ): Promise<ObjectMetadata> {
    const missing = firstMissingObject(name, objects, objects.length)
    if (missing !== undefined)
      throw new Error(
        `${missing} is missing: to restore the state before that object, move the later objects away`,
      )
    let metadata = await this.decryptObject(expectDefined(objects[0], 'the base of a chain'), (ops) =>
      onOps(ops, 1),
    )
    for (let at = 1; at < objects.length; at += READ_CONCURRENCY) {
      const batch = await Promise.all(
        objects.slice(at, at + READ_CONCURRENCY).map((one) => this.readWholeObject(one)),
      )
      for (const [i, object] of batch.entries()) {
        onOps(object.ops, at + i + 1)
        metadata = object.metadata
      }
    }
    return metadata
  }

  /** Returns the metadata of a chain's last object, without reading the other objects. */
  readLastMetadata({ objects }: Chain): Promise<ObjectMetadata> {
    return this.decryptObject(expectDefined(objects.at(-1), 'an object of a chain'), () => undefined)
  }

  private async readWholeObject(
    name: string,
  ): Promise<{ readonly ops: readonly Op[]; readonly metadata: ObjectMetadata }> {
    const batches: (readonly Op[])[] = []
    const metadata = await this.decryptObject(name, (ops) => batches.push(ops))
    return { ops: batches.flat(), metadata }
  }

  private decryptObject(name: string, onOps: (ops: readonly Op[]) => void): Promise<ObjectMetadata> {
    return decodeObject(this.decrypter, name, this.storage.read(name), onOps)
  }
}
