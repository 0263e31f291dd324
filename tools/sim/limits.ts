/**
 * Each seed makes some limits very small, so that a run of seconds reaches situations that production reaches once a year. A randomly
 * chosen limit is raised until the relations of src/daemon/limits.ts hold.
 */
import { violatedConstraint, LIMITS, type Limits } from '#daemon/limits.ts'
import type { Random } from '../harness/random.ts'

const KIB = 1024
/** The largest message of a simulation without large values is a VICTORY with the table of commands. */
const MARGIN_BYTES = 128 * KIB
/** Clients of a simulation ask for no longer output. */
const OUTPUT_BYTES = 128 * KIB
const RAISE = 1.1

/** Sets one limit, and names the range from which it is drawn. */
type Knob = readonly [set: (limits: Limits, value: number) => Limits, least: number, most: number]

const knob = <Part extends 'monitor' | 'net' | 'store' | 'events'>(
  part: Part,
  name: keyof Limits[Part],
  least: number,
  most: number,
): Knob => [(limits, value) => ({ ...limits, [part]: { ...limits[part], [name]: value } }), least, most]

/** Each comes after those that must fit into it. */
const KNOBS: readonly Knob[] = [
  knob('monitor', 'batchBytesMax', KIB / 4, 32 * KIB),
  knob('monitor', 'valueBytesMax', 128 * KIB, 256 * KIB),
  knob('monitor', 'shareBytesMax', KIB, 256 * KIB),
  knob('monitor', 'recentValuesBytesMax', KIB, 256 * KIB),
  knob('monitor', 'chunkBytesMax', KIB, 64 * KIB),
  knob('monitor', 'forwardWindow', 2, 64),
  knob('monitor', 'requestsMax', 8, 256),
  knob('net', 'ackBytesMax', KIB, 64 * KIB),
  knob('net', 'chunkBytes', KIB, 32 * KIB),
  knob('net', 'frameBytesMax', 256 * KIB, 512 * KIB),
  knob('net', 'frontBytesMax', 8 * KIB, 64 * KIB),
  knob('net', 'unsentBytesMax', 256 * KIB, 512 * KIB),
  knob('net', 'bufferedBytesMax', 256 * KIB, 1024 * KIB),
  knob('net', 'queueBytesMax', 256 * KIB, 1024 * KIB),
  knob('net', 'queueMessagesMax', 64, 512),
  knob('net', 'monFrameBytesMax', 256 * KIB, 2048 * KIB),
  knob('net', 'handshakesMax', 2, 16),
  knob('events', 'missesMax', 1, 8),
  knob('events', 'valuesMax', 1, 32),
  knob('events', 'laneEventsMax', 1, 16),
  knob('events', 'laneBytesMax', KIB, 256 * KIB),
  knob('events', 'rangeBytesMax', 32 * KIB, 128 * KIB),
  knob('store', 'loadedBytesMax', 128 * KIB, 256 * KIB),
  knob('store', 'blockCacheBytes', 256 * KIB, 512 * KIB),
  knob('store', 'memtableBytes', KIB, 256 * KIB),
  knob('store', 'groupBytesMax', KIB / 4, 64 * KIB),
  knob('store', 'deadBytesFree', KIB, 256 * KIB),
  knob('monitor', 'keysBytesMax', KIB / 4, 4 * KIB),
  [(limits, unwrittenBytesMax) => ({ ...limits, unwrittenBytesMax }), KIB, 64 * KIB],
  knob('monitor', 'repliesMax', 1, 64),
  knob('monitor', 'evictedSetBytes', 8, KIB),
  knob('monitor', 'stepItemsMax', 1, 16),
]

/** Ceph's timers, each with values on both sides of its default. Units: seconds, or a factor. */
const TIMERS: Readonly<Record<string, readonly string[]>> = {
  mon_lease: ['2', '10'],
  mon_lease_ack_timeout_factor: ['1.5', '4'],
  mon_accept_timeout_factor: ['1.5', '4'],
  mon_election_timeout: ['3', '10'],
  mon_probe_timeout: ['1', '5'],
  mon_tick_interval: ['1', '10'],
  paxos_propose_interval: ['0.1', '2'],
  paxos_min_wait: ['0.001', '0.2'],
  mon_timecheck_interval: ['2', '600'],
  mon_scrub_interval: ['5', '30'],
}

/** Options that set each timer with this chance. */
export const drawTimers = (random: Random, chance: number): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(TIMERS)
      .filter(() => random.chance(chance))
      .map(([name, values]) => [name, random.pick(values)]),
  )

/** Each limit is made small with this chance. A batch gets at least `batchBytesMin`. */
export const drawLimits = (random: Random, chance: number, batchBytesMin = 0): Limits => {
  if (chance === 0) return LIMITS
  let limits: Limits = { ...LIMITS, marginBytes: MARGIN_BYTES, outputBytes: OUTPUT_BYTES }
  const isValid = (drawn: Limits): boolean =>
    violatedConstraint(drawn) === undefined && drawn.monitor.batchBytesMax >= batchBytesMin
  for (const [set, least, most] of KNOBS) {
    if (!random.chance(chance)) continue
    // Small values are as likely as large ones.
    let value = Math.round(least * (most / least) ** random.next())
    while (value < LIMITS.net.monFrameBytesMax && !isValid(set(limits, value)))
      value = Math.ceil(value * RAISE)
    if (isValid(set(limits, value))) limits = set(limits, value)
  }
  return limits
}
