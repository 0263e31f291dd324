/** States of a placement group as text. Source: ceph src/osd/osd_types.h PG_STATE_*, osd_types.cc pg_state_string. */
import { expectDefined } from '#base/assert.ts'

// The state bits and their names, in the order in which they appear in a state's text.
const STATE_NAMES: readonly (readonly [bit: number, name: string])[] = [
  [17, 'stale'],
  [0, 'creating'],
  [1, 'active'],
  [24, 'activating'],
  [2, 'clean'],
  [22, 'recovery_wait'],
  [28, 'recovery_toofull'],
  [14, 'recovering'],
  [30, 'forced_recovery'],
  [4, 'down'],
  [5, 'recovery_unfound'],
  [6, 'backfill_unfound'],
  [23, 'undersized'],
  [10, 'degraded'],
  [18, 'remapped'],
  [7, 'premerge'],
  [8, 'scrubbing'],
  [19, 'deep'],
  [11, 'inconsistent'],
  [12, 'peering'],
  [13, 'repair'],
  [15, 'backfill_wait'],
  [20, 'backfilling'],
  [31, 'forced_backfill'],
  [21, 'backfill_toofull'],
  [16, 'incomplete'],
  [25, 'peered'],
  [26, 'snaptrim'],
  [27, 'snaptrim_wait'],
  [29, 'snaptrim_error'],
  [32, 'failed_repair'],
  [33, 'laggy'],
  [34, 'wait'],
]

/** Formats a PG state, such as `active+clean`; `unknown` if no bit is set. */
export const pgStateName = (state: bigint): string => {
  const names = STATE_NAMES.filter(([bit]) => (state & (1n << BigInt(bit))) !== 0n).map(([, name]) => name)
  return names.length === 0 ? 'unknown' : names.join('+')
}

/** The bits 0 to 30 of a state such as `active+clean`. Other names are ignored. */
export const pgStateOfName = (text: string): number => {
  const names = text.split('+')
  return STATE_NAMES.reduce(
    (state, [bit, name]) => (bit <= 30 && names.includes(name) ? state | (1 << bit) : state),
    0,
  )
}

/** The bit mask of the state with this name. Only valid for bits 0 to 30. */
export const pgStateBit = (name: string): number =>
  1 <<
  expectDefined(
    STATE_NAMES.find(([, other]) => other === name),
    `a PG state ${name}`,
  )[0]
