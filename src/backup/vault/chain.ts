/**
 * What a vault keeps: chains of objects. A chain begins with a base, and each further object has the changes since the one before.
 * All functions reject with an Error for people.
 *
 * Grammar: name   = FSID "-" time of the base "." number of six digits ".age"
 *          object = age (gzip (Transaction)); the keys under the prefix `vault` describe the object itself.
 */
import { Decrypter, Encrypter } from 'age-encryption'
import * as E from 'fp-ts/lib/Either.js'
import { gunzipSync, gzipSync } from 'node:zlib'
import { decodeWhole } from '../../codec/reader.ts'
import { backupName, backupsOf, keptOf } from '../make/keep.ts'
import { decodeTransaction, type Op, put, transactionBytes, transactionOf } from '../../store/transaction.ts'
import type { Place } from './place.ts'

const NAME = /^(([\da-f-]{36})-.+Z)\.(\d{6})\.age$/
const OWN = 'vault'
const FORMAT = '1'
const KEEP = { last: 3, hourly: 0, daily: 28 }
/** A chain ends after so many objects, which a restore must all read, or after a day. */
const OBJECTS_MAX = 5000
const DAY_MS = 86_400_000
const READ_AT_ONCE = 16

/** The state of the cluster after an object. */
export interface Mark {
  readonly atMs: number
  /** Of Paxos. */
  readonly version: bigint
  /** Text of the keyring with the monitors' key. */
  readonly keyring: string
}

const nameOf = (chain: string, number: number): string => `${chain}.${String(number).padStart(6, '0')}.age`

const objectsIn = async (place: Place) =>
  (await place.list()).flatMap((name) => {
    const [, chain = '', fsid, number] = NAME.exec(name) ?? []
    return fsid === undefined ? [] : [{ name, chain, fsid, number: Number(number) }]
  })

export class ChainWriter {
  private readonly place: Place
  private readonly encrypter = new Encrypter()
  private chain: { readonly name: string; readonly sinceMs: number; readonly length: number } | undefined

  constructor(place: Place, recipients: readonly string[]) {
    this.place = place
    for (const recipient of recipients)
      if (E.isLeft(E.tryCatch(() => this.encrypter.addRecipient(recipient), E.toError)))
        throw new Error(
          "a value of --recipient is not a public key: one begins with age1, and 'monclave vault key FILE' prints it",
        )
  }

  /** Also after a failed write, which may or may not have arrived. */
  needsBase(now: number): boolean {
    return this.chain === undefined || this.chain.length >= OBJECTS_MAX || now - this.chain.sinceMs >= DAY_MS
  }

  /** Begins a new chain; returns its name. */
  async base(fsid: string, ops: readonly Op[], mark: Mark): Promise<string> {
    const name = backupName(fsid, mark.atMs)
    this.chain = { name, sinceMs: mark.atMs, length: 0 }
    await this.add(ops, mark)
    return name
  }

  async add(ops: readonly Op[], mark: Mark): Promise<void> {
    const { chain } = this
    if (chain === undefined) throw new Error('the chain has no base')
    this.chain = undefined
    const name = nameOf(chain.name, chain.length)
    const own = Object.entries({ ...mark, name, format: FORMAT }).map(([key, value]) =>
      put(OWN, key, Buffer.from(String(value))),
    )
    await this.place.write(
      name,
      await this.encrypter.encrypt(gzipSync(transactionBytes(transactionOf([...own, ...ops])))),
    )
    this.chain = { ...chain, length: chain.length + 1 }
  }

  /** Removes old chains of this cluster, each from its end, so that what is left can still be read. */
  async tidy(fsid: string): Promise<void> {
    const objects = await objectsIn(this.place)
    const chains = backupsOf(fsid, [...new Set(objects.map(({ chain }) => chain))])
    const kept = keptOf(chains, KEEP)
    const old = new Set(
      chains.filter((one) => !kept.includes(one) && one.name !== this.chain?.name).map(({ name }) => name),
    )
    for (const { name, chain } of objects.sort((a, b) => b.number - a.number))
      if (old.has(chain)) await this.place.remove(name)
  }
}

/** Gives `take` the operations of each object of the newest chain, in order. `fsid` chooses among several clusters. */
export const readChain = async (
  place: Place,
  { identity, fsid }: { readonly identity: string; readonly fsid: string | undefined },
  take: (ops: readonly Op[], count: number, total: number) => void,
): Promise<Mark> => {
  const objects = (await objectsIn(place)).filter((one) => fsid === undefined || one.fsid === fsid)
  const clusters = [...new Set(objects.map((one) => one.fsid))]
  if (clusters.length > 1)
    throw new Error(`it has the clusters ${clusters.join(', ')}: name one as fsid in ceph.conf`)
  const chain =
    objects
      .map((one) => one.chain)
      .sort()
      .at(-1) ?? ''
  const names = objects
    .filter((one) => one.chain === chain)
    .map(({ name }) => name)
    .sort()
  const gap = names.findIndex((name, number) => name !== nameOf(chain, number))
  if (gap >= 0)
    throw new Error(
      `${nameOf(chain, gap)} is missing: to go back to the state before it, move the later objects away`,
    )
  const decrypter = new Decrypter()
  decrypter.addIdentity(identity)
  let mark: Mark | undefined
  for (let at = 0; at < names.length; at += READ_AT_ONCE) {
    const read = await Promise.all(
      names.slice(at, at + READ_AT_ONCE).map(async (name) => opened(decrypter, name, await place.read(name))),
    )
    for (const [i, object] of read.entries()) {
      take(object.ops, at + i + 1, names.length)
      mark = object.mark
    }
  }
  if (mark === undefined) throw new Error(`it has no vault${fsid === undefined ? '' : ` of cluster ${fsid}`}`)
  return mark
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
