/**
 * The schema of Ceph's options: names, types, defaults and limits, without descriptions. options.json contains the schema of 16.2.15, and
 * newer-options.json the changes of later releases. Both are captured from running monitors; see tools/capture/option-table.ts and
 * newer-options.ts.
 */
import { expectDefined } from '../base/assert.ts'
import { memoizeByValue } from '../base/memo.ts'
import { RELEASE } from '../codec/type/release.ts'
import changes from './newer-options.json' with { type: 'json' }
import table from './options.json' with { type: 'json' }
import { BACKUP_OPTIONS, MONCLAVE_OPTIONS } from './own-option.ts'
import ignored from './without-effect.json' with { type: 'json' }

type OptionType =
  'bool' | 'int' | 'uint' | 'str' | 'float' | 'size' | 'secs' | 'millisecs' | 'addr' | 'addrvec' | 'uuid'

/** A parsed value: bigint for int, uint, size, secs and millisecs; number for float; string for str, addr, addrvec and uuid. */
export type OptionValue = bigint | number | boolean | string

export interface Option {
  readonly name: string
  readonly type: OptionType
  readonly level: 'basic' | 'advanced' | 'dev' | 'unknown'
  readonly default?: string
  /** Default in a daemon, if it differs from the general default. */
  readonly daemonDefault?: string
  readonly min?: string
  readonly max?: string
  readonly enumValues?: readonly string[]
  readonly flags?: readonly string[]
  readonly services?: readonly string[]
  readonly tags?: readonly string[]
  readonly seeAlso?: readonly string[]
  /** Description from a manager module or from this file; Ceph's own descriptions are not included. */
  readonly desc?: string
  readonly longDesc?: string
  /** May be changed while the daemon runs. */
  readonly runtime?: boolean
  /** Whether the option has a config observer in Ceph. For other options, Ceph warns that a change may need a restart. */
  readonly observed?: boolean
  /** Whether the value is a subsystem's debug level (log and gather level): `N` or `N/M`. */
  readonly subsystem?: boolean
}

/** Changes in a release: options that are new or changed, and names that no longer exist. */
interface SchemaChange {
  readonly gone: readonly string[]
  readonly rows: readonly Option[]
}

/** Options that Ceph's monitor uses and Monclave ignores; test/standalone/config/inventory.test.ts checks the list. */
export const IGNORED_OPTIONS: ReadonlySet<string> = new Set(ignored)

const withIgnoredNote = (row: Option): Option =>
  IGNORED_OPTIONS.has(row.name) ? { ...row, desc: "Monclave's monitors ignore this option." } : row

// test/standalone/config/option.test.ts checks both files against these types: a check here would delay every start of a program.
const PACIFIC_ROWS = (table as readonly Option[]).map(withIgnoredNote)
const SCHEMA_CHANGES = Object.entries(changes as Readonly<Record<string, SchemaChange>>).map(
  ([release, change]) => ({
    release: Number(release),
    gone: change.gone,
    rows: change.rows.map(withIgnoredNote),
  }),
)

const indexByName = (options: readonly Option[]): ReadonlyMap<string, Option> =>
  new Map(options.map((option) => [option.name, option]))

/** The options that no monitor of Ceph 16 to 20 has. */
export const OWN_OPTIONS = indexByName([...BACKUP_OPTIONS, ...MONCLAVE_OPTIONS])

/** Whether a section of ceph.conf or of the configuration database applies to any monitor. */
export const isMonitorSection = (section: string): boolean => /^(?:|global|mon|mon\..*)$/.test(section)

const PACIFIC_OPTIONS = indexByName(PACIFIC_ROWS)

/**
 * All options of all releases by name: those of release 16 in the order of Ceph's table, then those of later releases, then
 * Monclave's own. An option that release 16 has is defined as in that release.
 */
export const OPTIONS: ReadonlyMap<string, Option> = new Map([
  ...PACIFIC_OPTIONS,
  ...[...indexByName(SCHEMA_CHANGES.flatMap((change) => change.rows))].filter(
    ([name]) => !PACIFIC_OPTIONS.has(name),
  ),
  ...OWN_OPTIONS,
])

/**
 * Options of release 20 that were backported to release 19 in versions 19.2.1 to 19.2.7. Source: ceph doc/releases/squid.rst and the pull
 * requests that it links to.
 */
const BACKPORTED_TO_SQUID: ReadonlySet<string> = new Set([
  'mon_fsmap_prune_threshold',
  'mon_down_added_grace',
  'mon_stretch_max_bucket_weight_delta',
  'mon_auth_allow_insecure_key',
  'mon_auth_emergency_allowed_ciphers',
])

/** Returns the schema changes up to `release`. The changes of release 17 were not recorded: its options are nearly those of release 18. */
const schemaChangesUpTo = (release: number): readonly SchemaChange[] => {
  const recordedRelease = release === RELEASE.quincy ? RELEASE.reef : release
  return SCHEMA_CHANGES.filter(({ release: since }) => since <= recordedRelease)
}

/** The options that exist in a cluster of `release`, as defined in that release. */
export const optionsForRelease = memoizeByValue((release: number): ReadonlyMap<string, Option> => {
  const table = new Map(PACIFIC_OPTIONS)
  for (const change of schemaChangesUpTo(release)) {
    for (const name of change.gone) table.delete(name)
    for (const row of change.rows) table.set(row.name, row)
  }
  if (release === RELEASE.squid)
    for (const row of SCHEMA_CHANGES.flatMap((change) => change.rows).filter(({ name }) =>
      BACKPORTED_TO_SQUID.has(name),
    ))
      table.set(row.name, row)
  for (const [name, option] of OWN_OPTIONS) table.set(name, option)
  return table
})

/** Looks up the option `name`, and asserts that it exists. */
export const optionNamed = (name: string): Option =>
  expectDefined(OPTIONS.get(name), `an option named ${name}`)
