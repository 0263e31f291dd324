/**
 * The schema of Ceph's options: names, types, defaults and limits, without descriptions. options.json contains the schema of 16.2.15, and
 * newer-options.json the changes of later releases. tools/capture/release.ts takes them from running monitors.
 */
import { expectDefined } from '#base/assert.ts'
import { memoizeByValue } from '#base/memo.ts'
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
  /** What point releases after the captured one have added. */
  readonly later?: readonly Option[]
}

/** Options that Ceph's monitor uses and Monclave ignores; test/standalone/ceph/config/inventory.test.ts checks the list. */
export const IGNORED_OPTIONS: ReadonlySet<string> = new Set(ignored)

const withIgnoredNote = (row: Option): Option =>
  IGNORED_OPTIONS.has(row.name) ? { ...row, desc: "Monclave's monitors ignore this option." } : row

// test/standalone/ceph/config/option.test.ts checks both files against these types: a check here would delay every start of a program.
const PACIFIC_ROWS = (table as readonly Option[]).map(withIgnoredNote)
const SCHEMA_CHANGES = Object.entries(changes as Readonly<Record<string, SchemaChange>>).map(
  ([release, change]) => ({
    release: Number(release),
    gone: change.gone,
    rows: change.rows.map(withIgnoredNote),
    later: change.later ?? [],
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

/** The options that exist in a cluster of `release`, as defined in that release. */
export const optionsForRelease = memoizeByValue((release: number): ReadonlyMap<string, Option> => {
  const table = new Map(PACIFIC_OPTIONS)
  for (const change of SCHEMA_CHANGES.filter(({ release: since }) => since <= release)) {
    for (const name of change.gone) table.delete(name)
    for (const row of change.rows) table.set(row.name, row)
  }
  for (const [name, option] of OWN_OPTIONS) table.set(name, option)
  return table
})

/** An option that only a later point release of `release` has, or that has more values there. Daemons may run such a version. */
export const laterOption = (release: number, name: string): Option | undefined =>
  SCHEMA_CHANGES.find((change) => change.release === release)?.later.find((row) => row.name === name)

/** Looks up the option `name`, and asserts that it exists. */
export const optionNamed = (name: string): Option =>
  expectDefined(OPTIONS.get(name), `an option named ${name}`)
