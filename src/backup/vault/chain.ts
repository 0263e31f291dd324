/**
 * A vault stores chains of objects. A chain begins with a base, a full copy of the replica, and each later object has the changes since
 * the previous object. catalog.ts defines their names.
 *
 * Grammar: object = age (gzip (Transaction)); the keys under the prefix `vault` describe the object itself.
 */
import { Decrypter, Encrypter } from 'age-encryption'
import * as E from 'fp-ts/lib/Either.js'
import { promisify } from 'node:util'
import { gunzipSync, gzip } from 'node:zlib'
import { decodeWhole } from '../../codec/reader.ts'
import { backupsToKeep } from '../make/keep.ts'
import { decodeTransaction, type Op, put, transactionBytes, transactionOf } from '../../store/transaction.ts'
import { expectDefined } from '../../base/assert.ts'
import { rethrowWithPrefix, messageOf } from '../errors.ts'
import { type Chain, chainName, chainsOf, objectName, timelineName, timelinesOf } from './catalog.ts'
import type { Place } from './place.ts'

const OWN = 'vault'
const FORMAT = '1'
const KEEP = { last: 3, hourly: 0, daily: 28 }
/** A chain ends after this many objects, which a restore must all read, or after a day. */
const OBJECTS_MAX = 5000
const DAY_MS = 86_400_000
const READ_AT_ONCE = 16
/** How often the writer lists its chain. */
const LIST_MS = 30_000

/** The state of the cluster after an object. */
export interface Mark {
  readonly atMs: number
  /** The Paxos version. */
  readonly version: bigint
  /** Text of the keyring with the monitors' key. */
  readonly keyring: string
}

/** The store belongs to a timeline that a restore or recovery has abandoned. */
export class AbandonedTimelineError extends Error {}

export class ChainWriter {
  private readonly place: Place
  private readonly encrypter = new Encrypter()
  private chain: { readonly name: string; readonly sinceMs: number; readonly length: number } | undefined
  private listedMs = 0
  /** The Paxos version of the last object written. */
  private version = 0n

  constructor(place: Place, recipients: readonly string[]) {
    this.place = place
    if (recipients.every((recipient) => /^age1tag(?:pq)?1/.test(recipient)))
      throw new Error(
        "Monclave cannot restore with a hardware key: add a --recipient that 'monclave vault key FILE' has printed",
      )
    for (const recipient of recipients)
      if (E.isLeft(E.tryCatch(() => this.encrypter.addRecipient(recipient), E.toError)))
        throw new Error(
          "a value of --recipient is not a public key: one begins with age1, and 'monclave vault key FILE' prints it",
        )
  }

  /** Whether the next object must be a base. That is also so after a failed write, which may or may not have been stored. */
  needsBase(now: number): boolean {
    return (
      this.chain === undefined ||
      this.chain.length >= OBJECTS_MAX ||
      Math.abs(now - this.chain.sinceMs) >= DAY_MS
    )
  }

  /**
   * Begins a new chain; returns its name. `announce` gets the size of its base before the upload. Rejects with Abandoned if the timeline
   * was abandoned.
   */
  async base(
    fsid: string,
    lineage: readonly string[],
    ops: readonly Op[],
    mark: Mark,
    announce?: (bytes: number) => void,
  ): Promise<string> {
    this.chain = undefined
    const names = await this.place.list(fsid)
    const timelines = timelinesOf(names)
    const current = expectDefined(timelines.at(-1), 'a timeline')
    const [newest] = chainsOf(names)
    const added = lineage.filter((id) => !timelines.some((one) => one.id === id))
    if (added.length === 0 && lineage.at(-1) !== current.id)
      throw new AbandonedTimelineError(
        `its timeline was abandoned by a restore or recovery, and the vault is on timeline ${current.number}: stop that monitor or, to go back to it, give the vault a new place`,
      )
    // Disks were rolled back, or the monitors started from a copy. A peon may be one commit behind.
    const isRolledBack =
      newest?.timeline === current.number &&
      [this.version, newest.version].some((had) => had > mark.version + 1n)
    let timeline = Math.max(current.number, newest?.timeline ?? 0)
    for (const id of added.length === 0 && isRolledBack ? [current.id] : added)
      await this.store(timelineName(fsid, { number: ++timeline, id }), Buffer.alloc(0))
    const name = chainName({
      fsid,
      timeline,
      sequence: (newest?.sequence ?? 0) + 1,
      version: mark.version,
      madeMs: mark.atMs,
    })
    this.chain = { name, sinceMs: mark.atMs, length: 0 }
    await this.add(ops, mark, announce)
    return name
  }

  async add(ops: readonly Op[], mark: Mark, announce?: (bytes: number) => void): Promise<void> {
    const { chain } = this
    if (chain === undefined) throw new Error('the chain has no base')
    this.chain = undefined
    const name = objectName(chain.name, chain.length)
    const own = Object.entries({ ...mark, name, format: FORMAT }).map(([key, value]) =>
      put(OWN, key, Buffer.from(String(value))),
    )
    const bytes = await this.encrypter.encrypt(
      await promisify(gzip)(transactionBytes(transactionOf([...own, ...ops]))),
    )
    announce?.(bytes.length)
    await this.store(name, bytes)
    this.version = mark.version
    if (chain.length === 0 || Math.abs(mark.atMs - this.listedMs) >= LIST_MS) {
      const missing = missingOf(chain.name, await this.place.list(chain.name), chain.length + 1)
      if (missing !== undefined) throw new Error(`${missing} was written, but is not listed`)
      this.listedMs = mark.atMs
    }
    this.chain = { ...chain, length: chain.length + 1 }
  }

  /** An object that does not read back is removed: it would hide the good state before it. */
  private async store(name: string, bytes: Uint8Array): Promise<void> {
    await this.place.write(name, bytes)
    try {
      if (!(await this.place.read(name)).equals(bytes))
        throw new Error(`${name} reads back with other contents`)
    } catch (error) {
      await this.place.remove(name).catch(rethrowWithPrefix(messageOf(error)))
      throw error
    }
  }

  /** Discards what a vault of this cluster had uploaded of an object when it was killed or disconnected. */
  async abortUploads(fsid: string): Promise<void> {
    await this.place.abortUploads?.(fsid)
  }

  /** Removes old chains of the newest timeline of this cluster, each from its end, so that what is left can still be read. */
  async removeOldChains(fsid: string): Promise<void> {
    const all = chainsOf(await this.place.list(fsid))
    const chains = all.filter(({ timeline }) => timeline === all[0]?.timeline)
    const kept = backupsToKeep(chains, KEEP)
    for (const { objects } of chains.filter((one) => !kept.includes(one) && one.name !== this.chain?.name))
      for (const name of objects.toReversed()) await this.place.remove(name)
  }
}

const missingOf = (chain: string, names: readonly string[], length: number): string | undefined => {
  const listed = new Set(names)
  return Array.from({ length }, (_, number) => objectName(chain, number)).find((name) => !listed.has(name))
}

export class ChainReader {
  private readonly place: Place
  private readonly decrypter = new Decrypter()

  constructor(place: Place, identities: readonly string[]) {
    this.place = place
    for (const identity of identities) this.decrypter.addIdentity(identity)
  }

  /** Calls `take` with the operations of each object, in order. */
  async read({ name, objects }: Chain, take: (ops: readonly Op[], count: number) => void): Promise<Mark> {
    const missing = missingOf(name, objects, objects.length)
    if (missing !== undefined)
      throw new Error(`${missing} is missing: to go back to the state before it, move the later objects away`)
    let mark: Mark | undefined
    for (let at = 0; at < objects.length; at += READ_AT_ONCE) {
      const read = await Promise.all(objects.slice(at, at + READ_AT_ONCE).map((one) => this.open(one)))
      for (const [i, object] of read.entries()) {
        take(object.ops, at + i + 1)
        mark = object.mark
      }
    }
    return expectDefined(mark, 'an object of a chain')
  }

  /** Reads only the last object. */
  async end({ objects }: Chain): Promise<Mark> {
    return (await this.open(expectDefined(objects.at(-1), 'an object of a chain'))).mark
  }

  private async open(name: string): ReturnType<typeof opened> {
    return opened(this.decrypter, name, await this.place.read(name))
  }
}

const opened = async (
  decrypter: Decrypter,
  name: string,
  bytes: Buffer,
): Promise<{ ops: readonly Op[]; mark: Mark }> => {
  const plain = await decrypter.decrypt(bytes).catch((error: unknown) => {
    throw new Error(`${name} is damaged, or not for this key: ${E.toError(error).message}`)
  })
  const transaction = decodeWhole(decodeTransaction, gunzipSync(plain))
  const ops = E.isRight(transaction) ? transaction.right.ops : []
  const own = new Map(
    ops.flatMap((op) =>
      op.prefix === OWN && op.type === 'put' ? [[op.key, op.value.toString()] as const] : [],
    ),
  )
  if (own.get('format') !== FORMAT)
    throw new Error(`${name} has a format that this version of Monclave does not know`)
  if (own.get('name') !== name)
    throw new Error(`${name} was written as ${own.get('name') ?? 'another object'}`)
  const mark = {
    atMs: Number(own.get('atMs')),
    version: BigInt(own.get('version') ?? 0),
    keyring: own.get('keyring') ?? '',
  }
  return { ops: ops.filter(({ prefix }) => prefix !== OWN), mark }
}
