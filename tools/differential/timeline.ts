/**
 * Makes the maps of two clusters comparable, by replacing each epoch and time with the step at which it was set.
 *
 * The numbers themselves differ, because a monitor may commit one step in one epoch or in several. For example, if step 7 has
 * created the epochs 20 and 21 in one cluster and 18 in the other, then a pool's `lastChange` of 21 and 18 both become `step 7`.
 * Zero stays zero, and a value that step 7 has left alone keeps its earlier step.
 */
import { type EntityAddr, printAddr } from '#ceph/codec/type/entity-addr.ts'
import { msOfUtime, type Utime } from '#ceph/codec/type/utime.ts'
import { VOLATILE_TEXT } from './mask.ts'

/** For each counter, such as `osdmap`, the names of the fields that hold its values. */
export type EpochFields = Readonly<Record<string, RegExp>>

/** An expiry is rounded to this, because the clusters get a step at slightly different times. */
const EXPIRY_MINUTES = 10

const isUtime = (value: object): value is Utime => 'sec' in value && 'nsec' in value
const isAddr = (value: object): value is EntityAddr => 'sockaddr' in value

export class Timeline {
  /** The step to which new epochs and times belong. */
  step = 0
  /** For each counter, the step of each value. */
  private readonly epochs = new Map<string, number[]>()
  private readonly times = new Map<number, string>()
  /** Successive osdmaps share most of their objects. */
  private readonly converted = new WeakMap<object, unknown>()
  /** How often an epoch was looked up that no subscriber has received yet. */
  private futureCount = 0

  /** Records that `counter` has reached `epoch`. */
  reach(counter: string, epoch: number): void {
    const steps = this.epochs.get(counter) ?? []
    while (steps.length <= epoch) steps.push(this.step)
    this.epochs.set(counter, steps)
  }

  epoch(counter: string, epoch: number): string | 0 {
    const step = this.epochs.get(counter)?.[epoch]
    if (epoch === 0) return 0
    if (step !== undefined) return `step ${step}`
    this.futureCount++
    return 'a future epoch'
  }

  time(time: Utime): string | 0 {
    const ms = msOfUtime(time)
    if (ms === 0) return 0
    const minutes = EXPIRY_MINUTES * Math.round((ms - Date.now()) / (EXPIRY_MINUTES * 60_000))
    const label = this.times.get(ms) ?? `step ${this.step}${minutes === 0 ? '' : ` + ${minutes} min`}`
    this.times.set(ms, label)
    return label
  }

  /** A decoded value as JSON data. The keys of a Map are put in brackets; its values count as the field `name`. */
  comparable(value: unknown, fields: EpochFields, name = ''): unknown {
    if (typeof value === 'string') return value.replace(VOLATILE_TEXT, '*')
    if (typeof value === 'bigint') return String(value)
    if (typeof value === 'number') {
      const counter = Object.keys(fields).find((each) => fields[each]?.test(name))
      return counter === undefined ? value : this.epoch(counter, value)
    }
    if (typeof value !== 'object' || value === null) return value
    if (this.converted.has(value)) return this.converted.get(value)
    const before = this.futureCount
    const converted = this.convert(value, fields, name)
    // One session may receive an epoch before the session whose maps are counted, so such a result is provisional.
    if (this.futureCount === before) this.converted.set(value, converted)
    return converted
  }

  private convert(value: object, fields: EpochFields, name: string): unknown {
    const of = (part: unknown, key = name): unknown => this.comparable(part, fields, key)
    if (Buffer.isBuffer(value)) return of(value.toString('latin1'))
    if (isUtime(value)) return this.time(value)
    if (isAddr(value)) return of(printAddr(value))
    if (value instanceof Map)
      return Object.fromEntries([...value].map(([key, part]) => [`[${String(key)}]`, of(part)]))
    if (value instanceof Set) return [...value].map(String).sort()
    if (Array.isArray(value)) return value.map((part) => of(part))
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, of(part, key)]))
  }
}
