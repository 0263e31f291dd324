/**
 * Placeholders for Paxos values, of which a log shows only the length. A value is called foreign when no log shows its proposal, so
 * that it is unknown which versions the value trims.
 */
import { version, type Version } from '#base/brand.ts'
import { proposedValue } from '#conformance/graph/paxos/value.ts'

/** How many of the last versions are remembered; older ones are foreign. Ceph keeps at most 1,000 by default. */
const VERSIONS_KEPT = 20_000n

export class LoggedValues {
  /** The highest version that a monitor has committed. */
  highest = 0n
  private readonly committed = new Map<bigint, Buffer>()
  private readonly sizes = new WeakMap<Buffer, number>()
  private readonly foreignValues = new WeakSet<Buffer>()

  /** Creates the placeholder for a proposed value. `trim`: the first version that is kept when the value is committed. */
  createProposed(trim: unknown): Buffer {
    const end = typeof trim === 'string' ? version(BigInt(trim)) : undefined
    return proposedValue(1, end === undefined ? undefined : { firstCommitted: end, end })
  }

  createForeign(trim?: unknown): Buffer {
    const value = this.createProposed(trim)
    this.foreignValues.add(value)
    return value
  }

  isForeign(value: Buffer): boolean {
    return this.foreignValues.has(value)
  }

  read(valueVersion: Version): Buffer {
    return this.committed.get(valueVersion) ?? this.createForeign()
  }

  /** Whether another value is known to be committed as this version. */
  conflicts(valueVersion: Version, value: Buffer): boolean {
    const old = this.committed.get(valueVersion) ?? value
    return old !== value && !this.isForeign(old) && !this.isForeign(value)
  }

  commit(valueVersion: Version, value: Buffer): void {
    if (!this.committed.has(valueVersion) || !this.isForeign(value)) this.committed.set(valueVersion, value)
    this.committed.delete(valueVersion - VERSIONS_KEPT)
    this.raiseHighest(valueVersion)
  }

  raiseHighest(valueVersion: bigint): void {
    if (valueVersion > this.highest) this.highest = valueVersion
  }

  /** The length of the value: the first length that was passed to this method for it. */
  sizeOf(value: Buffer, loggedSize: number): number {
    if (!this.sizes.has(value)) this.sizes.set(value, loggedSize)
    return this.sizes.get(value) ?? loggedSize
  }
}
