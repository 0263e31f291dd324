/**
 * Serializes any value of the monitor's state machine, with secrets redacted. An object that occurs twice is written once, because the
 * state machine compares parts of its state by identity. The writer and the reader are iterative: queues are linked lists, so recursion
 * over a long queue would overflow the stack.
 *
 * Grammar: value = item*, END. An item pushes a value onto a stack; OBJECT and INSTANCE first pop their parts.
 *          OBJECT is followed by the u32 index of its list of field names. INSTANCE is followed by the u32 index of a one-element list
 *          with its type name (value-kinds.ts), and by a u32 count of parts. NAMES defines the list with the next index.
 *          Objects and byte strings are numbered as they are pushed; BACK_REFERENCE is followed by such a number.
 */
import { invariant, expectDefined } from '#base/assert.ts'
import type { Reader } from '#ceph/codec/reader.ts'
import type { Writer } from '#ceph/codec/writer.ts'
import { withGatewayGroups } from './older-gateway-map.ts'
import { CURRENT_NAMES } from './older-names.ts'
import { withSender } from './older-session.ts'
import { redactInTransaction, isTransaction } from './redact.ts'
import { redactObject } from './redact-value.ts'
import { COMMAND_KIND, KINDS } from './value-kinds.ts'

const TAG = {
  end: 0,
  undefined: 1,
  null: 2,
  false: 3,
  true: 4,
  byte: 5,
  float: 6,
  u64: 7,
  bigint: 8,
  text: 9,
  bytes: 10,
  names: 11,
  object: 12,
  instance: 13,
  backReference: 14,
  u128: 15,
} as const

/** An object whose parts are being written. */
interface OpenObject {
  readonly value: object
  readonly tag: typeof TAG.object | typeof TAG.instance
  readonly names: readonly string[]
  readonly parts: readonly unknown[]
  at: number
}

/** Serializes one value incrementally. The value must not change between calls to `write`. */
export class ValueWriter {
  private readonly objectNumbers = new Map<object, number>()
  private readonly nameLists = new Map<string, number>()
  private readonly open: OpenObject[] = []
  private first: readonly [unknown] | undefined

  constructor(value: unknown) {
    this.first = [value]
  }

  /** Writes until `w` has `bytes` bytes; true when the value is complete. Errors: asserts on a function or an unknown class. */
  write(w: Writer, bytes = Infinity): boolean {
    if (this.first !== undefined) this.begin(w, this.first[0])
    this.first = undefined
    for (let top = this.open.at(-1); top !== undefined; top = this.open.at(-1)) {
      if (w.length >= bytes) return false
      if (top.at < top.parts.length) this.begin(w, top.parts[top.at++])
      else this.finish(w, top)
    }
    w.u8(TAG.end)
    return true
  }

  private begin(w: Writer, value: unknown): void {
    if (typeof value !== 'object' || value === null) {
      writePrimitive(w, value)
      return
    }
    const number = this.objectNumbers.get(value)
    if (number !== undefined) {
      w.u8(TAG.backReference)
      w.u32(number)
    } else if (Buffer.isBuffer(value)) {
      w.u8(TAG.bytes)
      writeCopy(w, value, (copy) => isTransaction(copy) && redactInTransaction(copy))
      this.objectNumbers.set(value, this.objectNumbers.size)
    } else this.open.push(openObject(value))
  }

  private finish(w: Writer, { value, tag, names, parts }: OpenObject): void {
    const nameListKey = `${names.length} ${names.join('\0')}`
    let number = this.nameLists.get(nameListKey)
    if (number === undefined) {
      number = this.nameLists.size
      this.nameLists.set(nameListKey, number)
      w.u8(TAG.names)
      w.array(names, (out, name) => out.string(name))
    }
    w.u8(tag)
    w.u32(number)
    if (tag === TAG.instance) w.u32(parts.length)
    this.objectNumbers.set(value, this.objectNumbers.size)
    this.open.pop()
  }
}

/** Writes `bytes` as a blob, and lets `hide` redact the written copy. */
export const writeCopy = (w: Writer, bytes: Buffer, hide: (copy: Buffer) => unknown): void => {
  w.u32(bytes.length)
  w.fixed(bytes.length, (out, at) => {
    out.set(bytes, at)
    hide(out.subarray(at, at + bytes.length))
  })
}

const isPlain = (value: object): value is Readonly<Record<string, unknown>> =>
  Object.getPrototypeOf(value) === Object.prototype

const openObject = (value: object): OpenObject => {
  if (isPlain(value) && COMMAND_KIND.partsOf(value) === undefined) {
    const redactedFields = redactObject(value)
    return {
      value,
      tag: TAG.object,
      names: Object.keys(redactedFields),
      parts: Object.values(redactedFields),
      at: 0,
    }
  }
  for (const { name, partsOf } of KINDS) {
    const parts = partsOf(value)
    if (parts !== undefined) return { value, tag: TAG.instance, names: [name], parts, at: 0 }
  }
  invariant(false, `an object of class ${value.constructor.name} cannot be recorded`)
}

const U64_END = 1n << 64n
const U128_END = 1n << 128n

const writeBigint = (w: Writer, value: bigint): void => {
  if (value < 0n || value >= U128_END) {
    w.u8(TAG.bigint)
    w.string(value.toString(16))
  } else if (value < U64_END) {
    w.u8(TAG.u64)
    w.u64(value)
  } else {
    // 128-bit values are common (each client write has such a fingerprint), so write two u64 instead of using the slow `toString`.
    w.u8(TAG.u128)
    w.u64(BigInt.asUintN(64, value))
    w.u64(value >> 64n)
  }
}

const writePrimitive = (w: Writer, value: unknown): void => {
  if (typeof value === 'number') {
    const isByte = Object.is(value, value & 0xff)
    w.u8(isByte ? TAG.byte : TAG.float)
    if (isByte) w.u8(value)
    else w.f64(value)
  } else if (typeof value === 'string') {
    w.u8(TAG.text)
    w.string(value)
  } else if (typeof value === 'bigint') {
    writeBigint(w, value)
  } else if (typeof value === 'boolean') w.u8(value ? TAG.true : TAG.false)
  else {
    invariant(value === undefined || value === null, `a ${typeof value} cannot be recorded`)
    w.u8(value === null ? TAG.null : TAG.undefined)
  }
}

export const writeValue = (w: Writer, value: unknown): void => {
  if (typeof value === 'object') new ValueWriter(value).write(w)
  else {
    writePrimitive(w, value)
    w.u8(TAG.end)
  }
}

/** Rebuilds an object of value-kinds.ts from its parts. */
export type KindBuilder = (name: string, parts: readonly unknown[]) => unknown

const makeKind: KindBuilder = (name, parts) =>
  expectDefined(
    KINDS.find((kind) => kind.name === name),
    `a builder for the kind ${name}`,
  ).make(parts)

/** Inverse of `writeValue`. Malformed input marks the reader `r` as failed. Asserts on an object that this release cannot rebuild. */
export const readValue = (r: Reader, rename = CURRENT_NAMES, make = makeKind): unknown => {
  const stack: unknown[] = []
  const numberedValues: unknown[] = []
  const nameLists: (readonly string[])[] = []
  const push = (value: unknown): void => {
    stack.push(value)
    numberedValues.push(value)
  }
  const pop = (count: number): readonly unknown[] => stack.splice(stack.length - count)
  for (let tag = r.u8(); tag !== TAG.end; tag = r.u8())
    if (tag === TAG.names) nameLists.push(r.array(r.string))
    else if (tag === TAG.backReference) stack.push(numberedValues[r.u32()])
    else if (tag === TAG.bytes) push(r.blob())
    else if (tag === TAG.instance) push(make(nameLists[r.u32()]?.[0] ?? '', pop(r.u32())))
    else if (tag === TAG.object) {
      const names = nameLists[r.u32()] ?? []
      const parts = pop(names.length)
      push(withGatewayGroups(withSender(Object.fromEntries(names.map((name, i) => rename(name, parts[i]))))))
    } else stack.push(readPrimitive(r, tag))
  if (stack.length !== 1) r.bad(`${stack.length} values instead of one`)
  return stack[0]
}

const readPrimitive = (r: Reader, tag: number): unknown => {
  switch (tag) {
    case TAG.null:
      return null
    case TAG.false:
    case TAG.true:
      return tag === TAG.true
    case TAG.byte:
      return r.u8()
    case TAG.float:
      return r.f64()
    case TAG.u64:
      return r.u64()
    case TAG.u128:
      return r.u64() | (r.u64() << 64n)
    case TAG.bigint: {
      const text = r.string()
      return text.startsWith('-') ? -BigInt(`0x0${text.slice(1)}`) : BigInt(`0x0${text}`)
    }
    case TAG.text:
      return r.string()
    default:
      if (tag !== TAG.undefined) r.bad(`unknown kind of value ${tag}`)
      return undefined
  }
}
